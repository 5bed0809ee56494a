//! The limits of link previews.

use std::time::Duration;

use gateway_shared::jobs::Pace;

/// The first picture of a page may be gone, or in a format that the gateway does not decode.
pub(crate) const LINK_PICTURES_TRIED_MAX: usize = 3;
pub(crate) const LINK_PREVIEW_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    // Messages, each with up to three links.
    parallel_max: 16,
    // The pictures also wait for their turn in the process of previews, and for the replicas.
    timeout: Duration::from_secs(120),
    retry_pause_min: Duration::from_secs(5),
    retry_pause_max: Duration::from_secs(300),
};
