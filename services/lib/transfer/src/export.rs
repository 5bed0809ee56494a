//! Writes the chat, a room, selected messages or one person's data, as of one slot and while the chat goes on.
//!
//! Must hold: every room is read up to the head that it had in one outline. Only a deletion reaches back, because
//! its text is gone.

mod bulk;
mod html;
mod markdown;
mod messages;
mod own;
pub(crate) mod packer;
mod selection;
mod slugs;

pub use bulk::{Exported, Team};
pub use html::{room, room_for_operator};
pub use own::Own;
pub use selection::{Selected, Wanted};

/// The `generator` of our exports.
pub(crate) const GENERATOR: &str = "chatterbox";
/// Mattermost needs an address of everyone. No mail can reach this domain (RFC 2606).
pub(crate) const NO_ADDRESS: &str = "@chatterbox.invalid";

/// RFC 3339, in UTC.
fn time(at_ms: u64) -> String {
    jiff::Timestamp::from_millisecond(at_ms.try_into().unwrap_or_default())
        .unwrap_or_default()
        .to_string()
}
