//! Finds the room that a user names.

use proto::names::{Target, number};

/// Finds the room for a name, or for an id such as `id:7`. Bare digits are a name.
pub(super) fn find_room<T>(
    text: &str,
    rooms: impl IntoIterator<Item = T>,
    key: impl Fn(&T) -> (u64, &str),
) -> Result<Option<T>, String> {
    let id = text.strip_prefix("id:").and_then(number);
    let target = id.map_or_else(|| Target::Name(text.trim_start_matches('#')), Target::Id);
    target
        .resolve(rooms, key)
        .map_err(|ambiguous| ambiguous.message(|id| format!("id:{id}")))
}
