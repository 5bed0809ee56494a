//! The limits of imports and exports.

use std::time::Duration;

/// One message, or one line, as in Mattermost.
pub(crate) const VALUE_BYTES_MAX: usize = 16 << 20;
/// As serde_json allows.
pub(crate) const NESTING_MAX: usize = 128;
/// Up to this size, an archive or an entry may be packed however well.
pub(crate) const UNPACKED_BYTES_FREE: u64 = 1 << 30;
/// How many times its packed size a larger entry may have.
pub(crate) const ENTRY_GROWTH_MAX: u64 = 10;
/// The same for an archive. Slack's JSON repeats the author's profile in every message, and so shrinks far more
/// than tenfold.
pub(crate) const ARCHIVE_GROWTH_MAX: u64 = 100;
/// Folders within folders.
pub(crate) const FOLDER_DEPTH_MAX: usize = 32;
/// A mapping file: a hundred thousand people.
pub const MAPPING_BYTES_MAX: usize = 8 << 20;
/// The name of a source.
pub(crate) const SOURCE_BYTES_MAX: usize = 40;
/// As for an uploaded profile photo.
pub(crate) const PROFILE_PICTURE_BYTES_MAX: u64 = 10 << 20;
/// As Mattermost allows.
pub(crate) const EMOJI_PICTURE_BYTES_MAX: u64 = 512 << 10;
/// The texts of one step. A slot has four times as much.
pub(crate) const STEP_BYTES_MAX: usize = 64 << 10;
/// The messages that are read from the scratch database at once.
pub(crate) const PAGE_MESSAGES_MAX: usize = 500;
pub(crate) const PAGE_BYTES_MAX: usize = 4 << 20;
/// A download ends if nothing arrives for this long.
pub(crate) const FETCH_STALL_TIMEOUT: Duration = Duration::from_secs(30);
pub(crate) const FETCH_TIMEOUT: Duration = Duration::from_secs(60 * 60);
/// Requests for one file while its server answers 429.
pub(crate) const FETCH_ATTEMPTS: u32 = 3;
pub(crate) const FETCH_PAUSE_MAX: Duration = Duration::from_secs(25);
pub(crate) const PROGRESS_PAUSE: Duration = Duration::from_millis(250);
/// The replies in one line of an export; a longer thread continues in the next. JSON can make a text six times
/// as long.
pub(crate) const THREAD_LINE_BYTES_MAX: usize = VALUE_BYTES_MAX / 2;
/// A larger picture is only named in the HTML of a room.
pub(crate) const EMBEDDED_PICTURE_BYTES_MAX: u64 = 2 << 20;
/// A cluster without a majority for this long ends an import or an export.
pub const OUTAGE_MAX: Duration = Duration::from_secs(120);

/// In an export of selected messages, a room continues on another page after this much HTML.
pub(crate) const HTML_PAGE_BYTES: usize = 2 << 20;
