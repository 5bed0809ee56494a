//! Decides whom a message mentions, by expanding `@here` and groups into accounts. In identifiers,
//! to "call" someone means to mention them.
//!
//! Unread counts, notifications and emails then treat these accounts as if each had been mentioned
//! by name. Large audiences are stored as bitmaps (blocks.rs).
//!
//! Must hold: `@here` and groups mention only active members of the room, so that an event reveals no account
//! that a guest may not see. An edit keeps the members that `@here` originally selected, and lets a bot
//! mention several members only if it has the permission or the previous text did.
//! Tests: tests/suite/features/mentions.rs.

use std::collections::BTreeSet;
use std::collections::btree_map::{BTreeMap, Entry};

use prost::Message as _;
use proto::names::has_at_sign;
use proto::v1::{BotPermission, Ids, StoredCalls};
use rusqlite::{Connection, params};

use crate::features::mentions::blocks;
use crate::features::mentions::parse::{Mention, Mentionable};
use crate::features::mentions::rows::{self, WHOLE_ROOM};
use crate::limits;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::permissions::bots::is_granted;
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

const RELEASED_ONLINE_USERS_MAX: usize = 1000;

/// A message's text, with what is needed to resolve its mentions.
#[derive(Clone, Copy)]
pub(crate) struct Text<'a> {
    pub(crate) author: UserId,
    pub(crate) room: RoomId,
    pub(crate) body: &'a str,
    /// The users who are online, as in `PostMessage`.
    pub(crate) online: Option<&'a Ids>,
}

/// The accounts that a text notifies, without its author.
#[derive(Default)]
pub(crate) struct Mentioned {
    /// Ascending. May begin with [`WHOLE_ROOM`].
    pub(crate) listed: Vec<u64>,
    /// The members of `@here` and groups, ascending, if they are too many for `listed`.
    pub(crate) audience: Vec<u64>,
    calls: Option<StoredCalls>,
}

impl Mentioned {
    /// Stores the mentions. The message's event must exist, and its earlier mentions must have been deleted.
    pub(crate) fn store(
        &self,
        connection: &Connection,
        room: RoomId,
        message: Seq,
    ) -> rusqlite::Result<()> {
        rows::store(connection, room, message, &self.listed)?;
        blocks::store(connection, room, message, &self.audience)?;
        let Some(calls) = &self.calls else {
            return Ok(());
        };
        connection.run(
            "INSERT INTO message_calls (room, seq, calls) VALUES (?1, ?2, ?3)",
            params![room, message, calls.encode_to_vec()],
        )
    }
}

impl Context<'_> {
    /// The mentions of a message that is about to be posted. The caller stores them. Keywords and groups
    /// count only if `may_call_several` is set, or if the author is a bot that may notify everyone.
    pub(crate) fn mentions_of_new_message(
        &mut self,
        text: Text<'_>,
        may_call_several: bool,
    ) -> Result<Mentioned, StorageError> {
        if !has_at_sign(text.body) {
            return Ok(Mentioned::default());
        }
        let may_call_several = may_call_several || self.is_notifying_bot(text)?;
        self.called_accounts(text, may_call_several, None)
    }

    /// Whether the author is a bot that may notify everyone. A text without `@` reads no row.
    fn is_notifying_bot(&mut self, text: Text<'_>) -> Result<bool, StorageError> {
        let role = self.known_account(text.author)?.role;
        Ok(has_at_sign(text.body)
            && is_granted(
                self.connection,
                text.author,
                role,
                BotPermission::NotifyEveryone,
            )?)
    }

    /// Rejects a new message with `@room` or `@here` if the room's settings forbid them. A bot's
    /// message is rejected only with `calls_room` (see `PostMessage`) or the permission to notify
    /// everyone, because otherwise these keywords notify no one.
    pub(crate) fn require_allowed_mentions(
        &mut self,
        author: UserId,
        room: RoomId,
        body: &str,
        calls_room: bool,
    ) -> Result<(), CommandError> {
        let text = Text {
            author,
            room,
            body,
            online: None,
        };
        if self.restricted_mentions(text)?.is_empty()
            || !calls_room
                && self.known_account(author)?.role == Role::Bot
                && !self.is_notifying_bot(text)?
        {
            return Ok(());
        }
        Err(CommandRefusal::RoomMentionRestricted.into())
    }

    fn restricted_mentions(&mut self, text: Text<'_>) -> Result<Vec<Mention>, StorageError> {
        if !has_at_sign(text.body) || self.restrictions(text.author, text.room)?.is_none() {
            return Ok(Vec::new());
        }
        let mut mentions = self.parse_mentions(text)?;
        mentions.retain(|mention| matches!(mention, Mention::Room | Mention::Here));
        Ok(mentions)
    }

    fn parse_mentions(&mut self, text: Text<'_>) -> Result<Vec<Mention>, StorageError> {
        let mentionable = Mentionable {
            connection: self.connection,
            event: self.next_event_id()?,
            only_shared_with: match has_at_sign(text.body) {
                true => self.only_shared_rooms(text.author)?,
                false => Some(text.author),
            },
            rules: self.rules,
        };
        Ok(mentionable.find(text.body)?)
    }

    /// Replaces the mentions of an edited message, and returns them.
    pub(crate) fn replace_mentions(
        &mut self,
        text: Text<'_>,
        message: Seq,
    ) -> Result<Mentioned, CommandError> {
        let room = text.room;
        let calls = stored(self.connection, room, message)?;
        let is_bot = self.known_account(text.author)?.role == Role::Bot;
        // Skip the lookup if the new text cannot have mentions.
        let had_room = has_at_sign(text.body)
            && self.connection.exists(
                "SELECT 1 FROM mentions WHERE user = ?1 AND room = ?2 AND seq = ?3",
                params![to_sql(WHOLE_ROOM), room, message],
            )?;
        let may_call_several = !is_bot
            || !self.rules.has(Rule::NO_ROOM_CALL_BY_EDIT)
            || calls.is_some()
            || had_room
            || self.is_notifying_bot(text)?;
        // An edit may keep a restricted mention, but not add one.
        let is_new = |mention: &Mention| match mention {
            Mention::Here => calls.as_ref().is_none_or(|calls| calls.here.is_none()),
            _ => !had_room || calls.as_ref().is_some_and(|calls| calls.audience.is_some()),
        };
        if may_call_several && self.restricted_mentions(text)?.iter().any(is_new) {
            return Err(CommandRefusal::RoomMentionRestricted.into());
        }
        let mentioned = self.called_accounts(text, may_call_several, calls)?;
        rows::delete(self.connection, room, message)?;
        mentioned.store(self.connection, room, message)?;
        Ok(mentioned)
    }

    /// Resolves the text's mentions to accounts. For an edit, `before` is what the previous text stored.
    fn called_accounts(
        &mut self,
        text: Text<'_>,
        may_call_several: bool,
        before: Option<StoredCalls>,
    ) -> Result<Mentioned, StorageError> {
        // Bots repeat what users wrote, such as a reminder or a slash command. If a bot's mentions included
        // users from its other rooms, a guest could use it to discover accounts and their ids.
        let members_only =
            self.rules.has(Rule::EXACT_NAMES) && self.known_account(text.author)?.role == Role::Bot;
        let mut called_before = before.and_then(|before| before.here);
        let mut calls: Option<StoredCalls> = None;
        let (mut called, mut expanded) = (BTreeSet::new(), BTreeSet::new());
        let mentions = self.parse_mentions(text)?;
        let names_room = mentions.iter().any(|one| matches!(one, Mention::Room));
        for mention in mentions {
            match mention {
                Mention::Account(user) => {
                    if !members_only
                        || self
                            .cache
                            .is_member(self.connection, text.room, UserId(user))?
                    {
                        called.insert(user);
                    }
                }
                _ if !may_call_several => {}
                Mention::Room => called.extend([WHOLE_ROOM]),
                Mention::Here => {
                    let here = match called_before.take() {
                        Some(here) => here,
                        None => self.online_members(text, names_room)?,
                    };
                    expanded.extend(&here.ids);
                    calls.get_or_insert_default().here = Some(here);
                }
                Mention::Group(group) => {
                    expanded.extend(self.group_members_in(text.room, group)?);
                    calls.get_or_insert_default();
                }
            }
        }
        let mut audience = Vec::new();
        if expanded.len() > limits::CALLED_MEMBERS_MAX {
            if self.rules.has(Rule::EXACT_AUDIENCES) {
                expanded.remove(&text.author.0);
                // An edit can inherit `WHOLE_ROOM` from an `@here` that an earlier release stored.
                called.extend(expanded.take(&WHOLE_ROOM));
                audience = std::mem::take(&mut expanded).into_iter().collect();
            } else if let Some(calls) = &mut calls
                && self.rules.has(Rule::HERE_IN_LARGE_TEAMS)
            {
                let ids: Vec<u64> = expanded.union(&called).copied().collect();
                calls.audience = (!ids.contains(&WHOLE_ROOM)).then_some(Ids { ids });
            }
        }
        called.extend(within_limit(expanded, text.author));
        called.remove(&text.author.0);
        Ok(Mentioned {
            listed: called.into_iter().collect(),
            audience,
            calls,
        })
    }

    /// The members that `@here` selects. If presence is unknown, it selects all members. They are
    /// then listed one by one, because `WHOLE_ROOM` would also show a thread reply in the room.
    /// `names_room` says that the text also has `@room`, so that `WHOLE_ROOM` can be used.
    fn online_members(&self, text: Text<'_>, names_room: bool) -> rusqlite::Result<Ids> {
        let online = text.online.map(|online| &online.ids);
        let limit = match self.rules.has(Rule::HERE_IN_LARGE_TEAMS) {
            true => limits::ONLINE_USERS_MAX,
            false => RELEASED_ONLINE_USERS_MAX,
        };
        let Some(online) = online.filter(|ids| ids.len() <= limit) else {
            let ids = match self.rules.has(Rule::EXACT_AUDIENCES) && !names_room {
                true => self.other_active_members(text)?,
                false => vec![WHOLE_ROOM],
            };
            return Ok(Ids { ids });
        };
        let mut is_active_member = self.connection.prepare_cached(
            "SELECT 1 FROM members m CROSS JOIN accounts a ON a.id = m.user
             WHERE m.room = ?1 AND m.user = ?2 AND a.deactivated_slot = 0",
        )?;
        let mut members = BTreeSet::new();
        for user in online {
            if is_active_member.exists(params![text.room, to_sql(*user)])? {
                members.insert(*user);
            }
        }
        members.remove(&text.author.0);
        let ids = match self.rules.has(Rule::HERE_IN_LARGE_TEAMS) {
            true => members.into_iter().collect(),
            false => within_limit(members, text.author),
        };
        Ok(Ids { ids })
    }

    /// The active members of a group who are in the room.
    fn group_members_in(&self, room: RoomId, group: u64) -> rusqlite::Result<Vec<u64>> {
        self.connection.rows(
            "SELECT g.user FROM group_members g
             CROSS JOIN members m ON m.room = ?1 AND m.user = g.user
             CROSS JOIN accounts a ON a.id = g.user
             WHERE g.user_group = ?2 AND a.deactivated_slot = 0",
            params![room, to_sql(group)],
            |row| row.get(0).map(from_sql),
        )
    }

    fn other_active_members(&self, text: Text<'_>) -> rusqlite::Result<Vec<u64>> {
        self.connection.rows(
            "SELECT m.user FROM members m CROSS JOIN accounts a ON a.id = m.user
             WHERE m.room = ?1 AND m.user <> ?2 AND a.deactivated_slot = 0 ORDER BY m.user",
            params![text.room, text.author],
            |row| row.get(0).map(from_sql),
        )
    }
}

fn stored(
    connection: &Connection,
    room: RoomId,
    message: Seq,
) -> Result<Option<StoredCalls>, StorageError> {
    encoded::read(
        connection,
        "SELECT calls FROM message_calls WHERE room = ?1 AND seq = ?2",
        params![room, message],
    )
}

/// Caches the real recipients of messages that were stored as mentioning the whole room only
/// because `@here` or a group had too many members. That happened before [`Rule::EXACT_AUDIENCES`].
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

/// The members without the author, or just `WHOLE_ROOM` if they are too many. Under
/// [`Rule::EXACT_AUDIENCES`], large audiences are stored as bitmaps instead.
fn within_limit(mut members: BTreeSet<u64>, author: UserId) -> Vec<u64> {
    members.remove(&author.0);
    match members.len() <= limits::CALLED_MEMBERS_MAX {
        true => members.into_iter().collect(),
        false => vec![WHOLE_ROOM],
    }
}
