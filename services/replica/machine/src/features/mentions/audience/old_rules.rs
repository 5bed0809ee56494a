//! How `@here` and groups worked before [`Rule::EXACT_AUDIENCES`], to replay old logs and to read the
//! messages that they stored.
//!
//! These rules replace a large or unknown audience with [`WHOLE_ROOM`].

use std::collections::BTreeSet;
use std::collections::btree_map::{BTreeMap, Entry};

use proto::v1::Ids;
use rusqlite::Connection;

use super::{Mentioned, Resolved, Text, online_members, stored};
use crate::features::mentions::rows::WHOLE_ROOM;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId};
use crate::model::rules::{Rule, Rules};

/// The limit on online users before [`Rule::HERE_IN_LARGE_TEAMS`].
const SMALL_TEAM_ONLINE_MAX: usize = 1000;

/// The members that `@here` selects.
pub(super) fn here(
    connection: &Connection,
    text: Text<'_>,
    rules: Rules,
) -> rusqlite::Result<Vec<u64>> {
    let is_for_large_teams = rules.has(Rule::HERE_IN_LARGE_TEAMS);
    Ok(match text.online {
        Some(online) if is_for_large_teams && online.ids.len() <= limits::ONLINE_USERS_MAX => {
            Vec::from_iter(online_members(connection, text, online)?)
        }
        Some(online) if online.ids.len() <= SMALL_TEAM_ONLINE_MAX => {
            or_whole_room(online_members(connection, text, online)?, text.author)
        }
        _ => vec![WHOLE_ROOM],
    })
}

/// Lists the mentioned accounts. With [`Rule::HERE_IN_LARGE_TEAMS`], a large audience is also stored for
/// [`Audiences`].
pub(super) fn mentioned(resolved: Resolved, author: UserId, rules: Rules) -> Mentioned {
    let Resolved {
        mut named,
        expanded,
        mut calls,
    } = resolved;
    if let Some(calls) = &mut calls
        && expanded.len() > limits::CALLED_MEMBERS_MAX
        && rules.has(Rule::HERE_IN_LARGE_TEAMS)
    {
        let ids: Vec<u64> = expanded.union(&named).copied().collect();
        calls.audience = (!ids.contains(&WHOLE_ROOM)).then_some(Ids { ids });
    }
    named.extend(or_whole_room(expanded, author));
    named.remove(&author.0);
    Mentioned {
        listed: Vec::from_iter(named),
        audience: Vec::new(),
        calls,
    }
}

/// The members without the author, or just [`WHOLE_ROOM`] if they are too many.
fn or_whole_room(mut members: BTreeSet<u64>, author: UserId) -> Vec<u64> {
    members.remove(&author.0);
    match members.len() <= limits::CALLED_MEMBERS_MAX {
        true => Vec::from_iter(members),
        false => vec![WHOLE_ROOM],
    }
}

/// Caches the real recipients of messages that were stored as mentioning the whole room only
/// because `@here` or a group had too many members.
#[derive(Default)]
pub(crate) struct Audiences(BTreeMap<(RoomId, Seq), Option<Ids>>);

impl Audiences {
    /// Whether the user is outside the message's real audience, and so must not be notified of the mention.
    pub(crate) fn excludes(
        &mut self,
        connection: &Connection,
        room: RoomId,
        message: Seq,
        user: u64,
    ) -> Result<bool, StorageError> {
        let audience = match self.0.entry((room, message)) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(unknown) => {
                unknown.insert(stored(connection, room, message)?.and_then(|calls| calls.audience))
            }
        };
        Ok(audience
            .as_ref()
            .is_some_and(|users| users.ids.binary_search(&user).is_err()))
    }
}
