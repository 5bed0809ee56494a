//! Fetches the rest of an attribute with many values.
//!
//! Active Directory sends the first values under a name such as `memberOf;range=0-1499`. The client then asks
//! for `memberOf;range=1500-*`, and so on, until the range in the answer ends with `*`.

use ldap3::SearchEntry;

use super::connection::Connection;
use crate::limits::DIRECTORY_ENTRIES_MAX;
use crate::trouble::Trouble;
use frames::ProviderProblem;

/// The attribute's name, the index of the first value, and whether this is the last range.
fn parse(description: &str) -> Option<(&str, usize, bool)> {
    let (name, option) = description.split_once(';')?;
    let option = option.to_ascii_lowercase();
    let (first, last) = option.strip_prefix("range=")?.split_once('-')?;
    Some((name, first.parse().ok()?, last == "*"))
}

pub(super) fn is_partial(entry: &SearchEntry) -> bool {
    entry.attrs.keys().any(|key| parse(key).is_some())
}

/// Stores all values under the attribute's plain name. A gap is an error, because a missing group would
/// take access away.
pub(super) async fn complete(
    connection: &mut Connection,
    entry: &mut SearchEntry,
) -> Result<(), Trouble> {
    for description in Vec::from_iter(entry.attrs.keys().cloned()) {
        let Some((name, _, mut is_last)) = parse(&description) else {
            continue;
        };
        let mut values = entry.attrs.remove(&description).unwrap_or_default();
        while !is_last {
            let wanted = format!("{name};range={}-*", values.len());
            let answer = connection.read(&entry.dn, &wanted).await?;
            is_last = answer
                .and_then(|answer| append(&mut values, answer))
                .ok_or_else(|| {
                    let detail = format!("the server did not send {wanted} of {}", entry.dn);
                    Trouble::new(ProviderProblem::Incomplete, detail)
                })?;
        }
        entry.attrs.insert(name.to_owned(), values);
    }
    Ok(())
}

/// Returns whether that was the last range, or `None` if the answer does not continue `values`.
fn append(values: &mut Vec<String>, answer: SearchEntry) -> Option<bool> {
    let (is_last, more) = answer.attrs.into_iter().find_map(|(description, more)| {
        let (_, first, is_last) = parse(&description)?;
        (first == values.len() && !more.is_empty()).then_some((is_last, more))
    })?;
    values.extend(more);
    (values.len() <= DIRECTORY_ENTRIES_MAX).then_some(is_last)
}
