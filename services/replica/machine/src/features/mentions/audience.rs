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

pub(crate) mod old_rules;

use std::collections::BTreeSet;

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

/// The accounts behind a text's mentions. Both sets may contain the author.
#[derive(Default)]
struct Resolved {
    /// The accounts that the text names, and [`WHOLE_ROOM`] for `@room`.
    named: BTreeSet<u64>,
    /// The members of `@here` and groups.
    expanded: BTreeSet<u64>,
    /// What an edit needs to know. `None` if the text has neither `@here` nor a group.
    calls: Option<StoredCalls>,
}

impl Mentioned {
    fn new(resolved: Resolved, author: UserId) -> Self {
        let Resolved {
            mut named,
            mut expanded,
            calls,
        } = resolved;
        let is_large = expanded.len() > limits::CALLED_MEMBERS_MAX;
        named.remove(&author.0);
        expanded.remove(&author.0);
        if is_large {
            // The bitmaps store only accounts. `@here` expands to `WHOLE_ROOM` beside `@room`, or in an
            // edit of a message that the old rules stored.
            named.extend(expanded.take(&WHOLE_ROOM));
        } else {
            named.append(&mut expanded);
        }
        Self {
            listed: Vec::from_iter(named),
            audience: Vec::from_iter(expanded),
            calls,
        }
    }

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
        let resolved = self.resolve(
            text,
            may_call_several,
            before.and_then(|before| before.here),
        )?;
        if !self.rules.has(Rule::EXACT_AUDIENCES) {
            return Ok(old_rules::mentioned(resolved, text.author, self.rules));
        }
        Ok(Mentioned::new(resolved, text.author))
    }

    /// Expands each mention. `here_before` is what `@here` selected in the text before an edit.
    fn resolve(
        &mut self,
        text: Text<'_>,
        may_call_several: bool,
        mut here_before: Option<Ids>,
    ) -> Result<Resolved, StorageError> {
        // Bots repeat what users wrote, such as a reminder or a slash command. If a bot's mentions included
        // users from its other rooms, a guest could use it to discover accounts and their ids.
        let members_only =
            self.rules.has(Rule::EXACT_NAMES) && self.known_account(text.author)?.role == Role::Bot;
        let mut resolved = Resolved::default();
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
                        resolved.named.insert(user);
                    }
                }
                _ if !may_call_several => {}
                Mention::Room => resolved.named.extend([WHOLE_ROOM]),
                Mention::Here => {
                    let here = match here_before.take() {
                        Some(here) => here,
                        None => Ids {
                            ids: self.here(text, names_room)?,
                        },
                    };
                    resolved.expanded.extend(&here.ids);
                    resolved.calls.get_or_insert_default().here = Some(here);
                }
                Mention::Group(group) => {
                    resolved
                        .expanded
                        .extend(self.group_members_in(text.room, group)?);
                    resolved.calls.get_or_insert_default();
                }
            }
        }
        Ok(resolved)
    }

    /// The members that `@here` selects: the online ones, or all if presence is unknown. `names_room`
    /// says that the text also has `@room`.
    fn here(&self, text: Text<'_>, names_room: bool) -> rusqlite::Result<Vec<u64>> {
        if !self.rules.has(Rule::EXACT_AUDIENCES) {
            return old_rules::here(self.connection, text, self.rules);
        }
        match text.online {
            Some(online) if online.ids.len() <= limits::ONLINE_USERS_MAX => {
                online_members(self.connection, text, online).map(Vec::from_iter)
            }
            _ if names_room => Ok(vec![WHOLE_ROOM]),
            // List the members one by one, because `WHOLE_ROOM` would also show a thread reply in the room.
            _ => self.other_active_members(text),
        }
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

/// The room's active members among the online users, without the author.
fn online_members(
    connection: &Connection,
    text: Text<'_>,
    online: &Ids,
) -> rusqlite::Result<BTreeSet<u64>> {
    let mut is_active_member = connection.prepare_cached(
        "SELECT 1 FROM members m CROSS JOIN accounts a ON a.id = m.user
         WHERE m.room = ?1 AND m.user = ?2 AND a.deactivated_slot = 0",
    )?;
    let mut members = BTreeSet::new();
    for user in &online.ids {
        if is_active_member.exists(params![text.room, to_sql(*user)])? {
            members.insert(*user);
        }
    }
    members.remove(&text.author.0);
    Ok(members)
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
