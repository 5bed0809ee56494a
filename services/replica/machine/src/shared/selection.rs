//! Searches and pages the lists of people, members and rooms.

use proto::v1::{ListPeopleResponse, Selection};

use crate::model::error::Error;
use crate::model::fold::fold_for_search;
use crate::model::ids::{RoomId, UserId};
use crate::shared::reader::{Caller, Reader};

/// Returns the selected entries, and whether more match. `key` gives the id and the name of an entry.
pub(crate) fn select<T>(
    entries: Vec<T>,
    selection: Option<&Selection>,
    key: fn(&T) -> (u64, &str),
) -> (Vec<T>, bool) {
    let Some(selection) = selection else {
        return (entries, false);
    };
    let text = fold_for_search(selection.text.trim());
    let mut ranked: Vec<(u8, T)> = entries
        .into_iter()
        .filter(|entry| selection.ids.is_empty() || selection.ids.contains(&key(entry).0))
        .filter_map(|entry| Some((rank(key(&entry).1, &text)?, entry)))
        .collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    let mut rest = ranked
        .into_iter()
        .map(|(_, entry)| entry)
        .skip(selection.offset as usize);
    let page = rest.by_ref().take(selection.limit as usize).collect();
    (page, rest.next().is_some())
}

/// From best to worst: the whole name, its prefix, the prefix of a word, any part.
fn rank(name: &str, text: &str) -> Option<u8> {
    if text.is_empty() {
        return Some(0);
    }
    let name = fold_for_search(name);
    let ranks = name.match_indices(text).map(|(at, _)| match at {
        0 => u8::from(name != text),
        _ => 2 + u8::from(name[..at].ends_with(char::is_alphanumeric)),
    });
    ranks.min()
}

impl Reader {
    /// Only a search by name reads all accounts, and it skips the profiles of those that it does not return.
    pub(crate) fn select_people(
        &mut self,
        user: UserId,
        selection: Option<&Selection>,
    ) -> Result<ListPeopleResponse, Error> {
        let caller = Caller::User(user);
        let candidates = match selection {
            None => self.people(user)?,
            Some(selection) if !selection.ids.is_empty() => {
                self.some_people(caller, &selection.ids)?
            }
            Some(selection) if selection.text.is_empty() => self.first_people(
                user,
                i64::from(selection.offset) + i64::from(selection.limit) + 1,
            )?,
            Some(_) => {
                // Every account is a member of the cluster room.
                let names = self
                    .members(caller, RoomId::CLUSTER)?
                    .value
                    .unwrap_or_default();
                let (found, has_more) = select(names, selection, |one| (one.user, &one.name));
                let ids: Vec<u64> = found.iter().map(|one| one.user).collect();
                let mut people = self.some_people(caller, &ids)?.value;
                people.sort_by_cached_key(|one| ids.iter().position(|id| *id == one.user));
                return Ok(ListPeopleResponse { people, has_more });
            }
        };
        let (people, has_more) = select(candidates.value, selection, |one| (one.user, &one.name));
        Ok(ListPeopleResponse { people, has_more })
    }
}
