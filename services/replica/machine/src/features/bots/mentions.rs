//! Locates the mentions in a text, so that a gateway can replace them with Slack's ids.

use paxos::ids::Slot;
use proto::names::has_at_sign;
use proto::v1::mention_span::Of;
use proto::v1::{FindMentionsRequest, FindMentionsResponse, LinkedEvent, MentionSpan};
use rusqlite::{Connection, params};

use crate::features::mentions::parse::{Mention, Mentionable};
use crate::model::error::{QueryError, StorageError};
use crate::model::ids::{EventId, UserId, to_sql};
use crate::model::roles::Role;
use crate::model::rules::Rules;
use crate::permissions::bots::sees_everyone;
use crate::permissions::{Read, reader_role, share_a_room};
use crate::shared::reader::Reader;
use crate::storage::schema;
use crate::storage::sql::Sql as _;

impl Reader {
    /// See `FindMentionsRequest`.
    pub fn find_mentions(
        &mut self,
        request: &FindMentionsRequest,
    ) -> Result<FindMentionsResponse, QueryError> {
        let user = UserId(request.user);
        let view = self.read(|connection| {
            if reader_role(connection, user, Read::People)?.is_none() {
                return Ok(None);
            }
            let next = Slot(schema::read_applied(connection)?.slot.0 + 1);
            let mut mentions = spans(connection, user, &request.text, next)?;
            retain_visible(connection, user, &mut mentions, false)?;
            Ok(Some(FindMentionsResponse { mentions }))
        })?;
        view.value.ok_or(QueryError::NotFound("person"))
    }
}

/// The mentions in a text that `author` wrote in the slot `written`.
pub(super) fn spans(
    connection: &Connection,
    author: UserId,
    text: &str,
    written: Slot,
) -> Result<Vec<MentionSpan>, StorageError> {
    if !has_at_sign(text) {
        return Ok(Vec::new());
    }
    let mentionable = Mentionable {
        connection,
        event: EventId::last_of(written),
        only_shared_with: (!sees_all(connection, author)?).then_some(author),
        rules: Rules::CURRENT,
    };
    let found = mentionable.spans(text)?.into_iter();
    let spans = found.filter_map(|(span, mention)| {
        let of = match mention {
            Mention::Account(user) => Of::User(user),
            Mention::Room => Of::Room(true),
            Mention::Here => Of::Here(true),
            Mention::Group(group) => Of::Group(group),
        };
        Some(MentionSpan {
            start: u32::try_from(span.start).ok()?,
            end: u32::try_from(span.end).ok()?,
            of: Some(of),
        })
    });
    Ok(spans.collect())
}

/// Removes the mentions of groups that `reader` cannot list. In a bot's message, also removes the
/// mentions of accounts that `reader` cannot see: the reader may have written the text, as with a
/// reminder, and must not learn from it who shares a room with the bot.
pub(super) fn hide_unseen_mentions(
    connection: &Connection,
    reader: UserId,
    linked: &mut LinkedEvent,
) -> Result<(), StorageError> {
    if let Some(root) = &mut linked.root {
        hide_unseen_mentions(connection, reader, root)?;
    }
    retain_visible(connection, reader, &mut linked.mentions, linked.by_bot)
}

fn retain_visible(
    connection: &Connection,
    reader: UserId,
    mentions: &mut Vec<MentionSpan>,
    checks_accounts: bool,
) -> Result<(), StorageError> {
    if mentions.is_empty() || sees_all(connection, reader)? {
        return Ok(());
    }
    for span in std::mem::take(mentions) {
        let is_visible = match span.of {
            Some(Of::User(user)) if checks_accounts => {
                share_a_room(connection, reader, UserId(user))?
            }
            Some(Of::Group(group)) => connection.exists(
                "SELECT 1 FROM group_members g CROSS JOIN members m CROSS JOIN members o
                 WHERE g.user_group = ?1 AND m.user = ?2 AND o.room = m.room AND o.user = g.user
                 LIMIT 1",
                params![to_sql(group), reader],
            )?,
            _ => true,
        };
        mentions.extend(is_visible.then_some(span));
    }
    Ok(())
}

fn sees_all(connection: &Connection, user: UserId) -> Result<bool, StorageError> {
    role_of(connection, user)?.map_or(Ok(false), |role| sees_everyone(connection, user, role))
}

pub(super) fn role_of(connection: &Connection, user: UserId) -> rusqlite::Result<Option<Role>> {
    let role = connection.find_value("SELECT role FROM accounts WHERE id = ?1", [user])?;
    Ok(role.and_then(Role::from_number))
}
