//! Replaces the texts of an earlier import in place.
//!
//! Must hold: a correction changes only an imported text that readers currently see. It marks nothing as edited or
//! unread. Tests: tests/suite/features/transfer/corrections.rs.

use proto::v1::room_event::Kind;
use proto::v1::{ImportCorrection, ImportCorrections, RoomEvent};
use rusqlite::{Connection, params};

use crate::features::messages::commands::Target;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds;
use crate::shared::validation::is_line;
use crate::storage::import_runs::Growing;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(super) fn import_corrections(
        &mut self,
        importer: UserId,
        step: ImportCorrections,
    ) -> Result<Answer, CommandError> {
        if !self.rules.has(Rule::IMPORT_CORRECTIONS)
            || step.texts.len() > limits::IMPORT_EVENTS_MAX
            || step
                .texts
                .iter()
                .any(|one| one.text.len() > limits::MESSAGE_BYTES_MAX)
        {
            return Err(CommandRefusal::ImportInvalid.into());
        }
        let room = RoomId(step.room);
        let kind = self.cache.room_kind(self.connection, room)?;
        kind.filter(|kind| *kind != room_kind::SYSTEM)
            .ok_or(CommandRefusal::NoSuchRoom)?;
        let state = self.cache.known_room(self.connection, room)?;
        if room_kind::is_deleted(&state.key)
            || holds::stops_deletion(self.connection, self.rules, room)?
        {
            return Ok(Answer::room_changed(room));
        }
        let mut runs = Growing::at(self.connection, room, Seq(state.head))?;
        if self.revoke_exposing_token(importer, room, &[])? {
            return Ok(Answer::done());
        }
        for correction in step.texts {
            if let Some(seq) = self.correct(room, correction)? {
                runs.add(seq, None);
            }
        }
        runs.store(self.connection, room)?;
        Ok(Answer::room_changed(room))
    }

    /// Applies one correction. Returns the event that reports it, or `None` if nothing changed.
    fn correct(
        &mut self,
        room: RoomId,
        ImportCorrection { key, text }: ImportCorrection,
    ) -> Result<Option<Seq>, StorageError> {
        let seq = self.imported_seq(room, &key)?.unwrap_or_default();
        let event = lookup::event_at(self.connection, room, seq)?.unwrap_or_default();
        let Some(old) = current_text(self.connection, &event)?.filter(|old| *old != text) else {
            return Ok(None);
        };
        let message = match &event.kind {
            Some(Kind::Topic(_)) if !is_line(&text, limits::TOPIC_CHARS_MAX) => return Ok(None),
            // The topic was cleared when its author was erased, and must not come back.
            Some(Kind::Topic(_)) if old.is_empty() && self.rules.has(Rule::ROOM_PURGES) => {
                return Ok(None);
            }
            Some(Kind::Topic(_)) => None,
            Some(Kind::Edited(edit)) => Some(Seq(edit.target)),
            _ => Some(seq),
        };
        // When correcting an edit, also correct the original message if it has the same text. It
        // usually does, because an export has only the last version.
        let keep = self.keep_in(room)?;
        for seq in message
            .filter(|message| *message != seq)
            .into_iter()
            .chain([seq])
        {
            self.rewrite_event(self.event_id_at(room, seq)?, keep, |kind| match kind {
                Kind::Message(message) if message.body == old => message.body.clone_from(&text),
                Kind::Edited(edit) => edit.body.clone_from(&text),
                Kind::Topic(topic) => topic.topic.clone_from(&text),
                _ => {}
            })?;
        }
        let (author, at_ms) = (UserId(event.author), event.timestamp_ms);
        Ok(Some(match message {
            Some(seq) => self.emit_reload(&Target { room, seq, author }, at_ms)?,
            None => self.store_imported_topic(room, author, at_ms, text)?,
        }))
    }
}

/// The text of a message, an edit or a topic, unless it was replaced or deleted.
pub(super) fn current_text<'e>(
    connection: &Connection,
    event: &'e RoomEvent,
) -> rusqlite::Result<Option<&'e str>> {
    let room = RoomId(event.room);
    let last_edit = |message: u64| -> rusqlite::Result<Option<u64>> {
        let query = "SELECT edit_seq FROM message_states WHERE room = ?1 AND seq = ?2";
        let edit: Option<Option<i64>> =
            connection.find_value(query, params![room, Seq(message)])?;
        Ok(edit.flatten().map(from_sql))
    };
    let (text, is_current) = match &event.kind {
        Some(Kind::Message(message)) => (
            &message.body,
            !message.deleted && last_edit(event.seq)?.is_none(),
        ),
        Some(Kind::Edited(edit)) => (&edit.body, last_edit(edit.target)? == Some(event.seq)),
        Some(Kind::Topic(set)) => {
            let query = "SELECT 1 FROM rooms WHERE id = ?1 AND topic = ?2";
            (
                &set.topic,
                connection.exists(query, params![room, set.topic])?,
            )
        }
        _ => return Ok(None),
    };
    Ok(is_current.then_some(text.as_str()))
}
