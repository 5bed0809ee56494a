//! Computes a slot's "reach": whether its messages may cause a push notification or an email. The tail
//! reports it, so that gateways need not read the state after every message.
//!
//! Must hold: every message that queries.rs or mail_queries.rs would list is reported. A false positive only
//! costs a read. Nothing here changes the state.
//! Tests: tests/suite/features/notifications/reach.rs.

use proto::v1::{MessageEvent, Reach, RoomEvent, effect, room_event};
use rusqlite::{Connection, params};

use crate::features::notifications::queries::with_keywords;
use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, UserId};
use crate::model::room_kind;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// The reach of the events that this slot has emitted so far.
    pub(crate) fn reach(&mut self) -> Result<Reach, StorageError> {
        let connection = self.connection;
        let (mut reach, mut audience) = (Reach::default(), None);
        for (ordinal, effect) in (0..).zip(&self.effects) {
            let Some(effect::Kind::Room(event)) = &effect.kind else {
                continue;
            };
            reach.last_event = EventId::new(self.slot, ordinal).map_or(0, EventId::number);
            match &event.kind {
                Some(room_event::Kind::Message(message)) if !message.imported => {
                    let kind = self.cache.room_kind(connection, RoomId(event.room))?;
                    let is_direct = kind == Some(room_kind::DIRECT);
                    reach.mail |=
                        is_direct || !message.mentions.is_empty() || !message.audience.is_empty();
                    let known = audience.map_or_else(|| Audience::read(connection), Ok)?;
                    audience = Some(known);
                    reach.push = reach.push
                        || known.may_be_notified(connection, event, message, is_direct)?;
                }
                // An edit sends no push notification. Report it anyway, so that the push job's
                // stored progress moves past the edited message. Otherwise the next gateway to run
                // the job would treat the new mention as part of the original text.
                Some(room_event::Kind::Edited(edit))
                    if !edit.mentions.is_empty() || !edit.audience.is_empty() =>
                {
                    (reach.push, reach.mail) = (true, true);
                }
                // The same applies to an edit that may add a keyword.
                Some(room_event::Kind::Edited(_)) => {
                    reach.push = reach.push || Audience::read(connection)?.has_keywords;
                }
                Some(room_event::Kind::ReactionRemoved(update))
                    if update.huddle.is_some_and(|huddle| !huddle.answered) =>
                {
                    reach.push = reach.push || Audience::read(connection)?.has_browsers;
                }
                _ => {}
            }
        }
        Ok(reach)
    }
}

/// Whether anyone uses push notifications or keywords. Read once for all messages of a slot.
#[derive(Clone, Copy)]
struct Audience {
    has_browsers: bool,
    has_keywords: bool,
}

impl Audience {
    fn read(connection: &Connection) -> rusqlite::Result<Self> {
        let has_browsers = connection.exists("SELECT 1 FROM push_subscriptions LIMIT 1", [])?;
        let has_keywords =
            has_browsers && connection.exists("SELECT 1 FROM notification_keywords LIMIT 1", [])?;
        Ok(Self {
            has_browsers,
            has_keywords,
        })
    }

    fn may_be_notified(
        self,
        connection: &Connection,
        event: &RoomEvent,
        message: &MessageEvent,
        is_direct: bool,
    ) -> Result<bool, StorageError> {
        if !self.has_browsers {
            return Ok(false);
        }
        if !message.mentions.is_empty() || !message.audience.is_empty() || message.reply_to != 0 {
            return Ok(true);
        }
        let notified_of_all = if is_direct {
            "SELECT 1 FROM members m CROSS JOIN push_subscriptions p ON p.user = m.user
             WHERE m.room = ?1 AND m.user <> ?2"
        } else {
            "SELECT 1 FROM notification_settings s CROSS JOIN push_subscriptions p ON p.user = s.user
             WHERE s.room = ?1 AND s.level = 1 AND s.user <> ?2"
        };
        let (room, author) = (RoomId(event.room), UserId(event.author));
        Ok(connection.exists(notified_of_all, params![room, author])?
            || self.has_keywords && !with_keywords(connection, &message.body)?.is_empty())
    }
}
