//! Erases the texts of deleted messages from the events.
//!
//! A message can have any number of edits: a bot that updates a status line every few seconds makes
//! hundreds of thousands. Erasing them in one command would block the replica. So a deletion erases
//! only the message's own text, and queues the message in `texts_to_forget`. Each log entry then
//! erases at most [`limits::ERASED_EDITS_PER_ENTRY`] edits and reactions of queued messages.
//!
//! Must hold: no read returns the text of an edit whose message is in `texts_to_forget` (event_rows.rs,
//! search/document.rs) except an owner's export under a legal hold, and no erased text stays in a free part of
//! the file (open.rs).
//! Tests: tests/suite/commands/limits.rs, tests/suite/storage/erasure.rs.

use proto::v1::MessageEvent;
use rusqlite::params;

use crate::features::messages::commands::Target;
use crate::features::messages::exported_text::write_out;
use crate::features::messages::streams;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, to_sql};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds::Keep;
use crate::storage::event_kind::room_event_kind::{EDITED, REACTION_ADDED, REACTION_REMOVED};
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, lookup, losses};

/// The kinds of events that are erased with their message.
const CHANGES: [i64; 3] = [EDITED, REACTION_ADDED, REACTION_REMOVED];

impl Context<'_> {
    /// Erases a message's text, blocks and stream, and queues its edits and reactions for erasure.
    /// `mark` changes what remains of the message.
    pub(crate) fn erase_texts(
        &mut self,
        target: &Target,
        keep: Keep,
        mark: impl FnOnce(&mut MessageEvent),
    ) -> Result<(), StorageError> {
        let (room, seq) = (target.room, target.seq);
        if keep.covers(self.connection, target.author)?
            && let Some(mut event) = lookup::event_at(self.connection, room, seq)?
        {
            // The hidden version is the text as it is exported, because the votes of a poll are deleted.
            write_out(self.connection, &mut event)?;
            self.store_hidden(seq, target.author, &event)?;
        }
        let mut was_lost = false;
        self.rewrite_message(room, seq, Keep::Nothing, |message| {
            // Only the placeholder of a lost message is deleted a second time.
            was_lost = message.deleted;
            message.body.clear();
            message.blocks.clear();
            message.poll = None;
            message.huddle = None;
            message.files.clear();
            message.missing_files.clear();
            (message.deleted, message.lost) = (true, false);
            mark(message);
        })?;
        if was_lost {
            losses::forget_message(self.connection, room, seq)?;
        }
        streams::end(self.connection, room, seq)?;
        if !self.rules.has(Rule::GRADUAL_ERASURE) {
            // The first release erases all edits at once.
            for (edit, _) in self.changes_after(room, seq, 0, -1)? {
                self.rewrite_event(edit, keep, event_rows::erase_change)?;
            }
            return Ok(());
        }
        if !self.changes_after(room, seq, 0, 1)?.is_empty() {
            self.connection.run(
                "INSERT OR REPLACE INTO texts_to_forget (room, seq, after) VALUES (?1, ?2, 0)",
                params![room, seq],
            )?;
            self.cache.set_has_texts_to_forget(true);
        }
        Ok(())
    }

    /// Erases the next batch from `texts_to_forget`. Runs after the commands of each entry.
    pub(crate) fn erase_next_texts(&mut self) -> Result<(), StorageError> {
        let mut left = limits::ERASED_EDITS_PER_ENTRY;
        while left > 0 && self.cache.has_texts_to_forget(self.connection)? {
            let next: Option<(i64, i64, i64)> = self.connection.find_row(
                "SELECT room, seq, after FROM texts_to_forget ORDER BY room, seq LIMIT 1",
                [],
                |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
            )?;
            let Some((room, seq, after)) = next else {
                self.cache.set_has_texts_to_forget(false);
                break;
            };
            let message = (RoomId(room.cast_unsigned()), Seq(seq.cast_unsigned()));
            let edits = self.changes_after(message.0, message.1, after, left as i64)?;
            let keep = self.keep_in(message.0)?;
            for (edit, _) in &edits {
                self.rewrite_event(*edit, keep, event_rows::erase_change)?;
            }
            match edits.last() {
                Some((_, last)) if edits.len() == left => {
                    self.connection.run(
                        "UPDATE texts_to_forget SET after = ?3 WHERE room = ?1 AND seq = ?2",
                        [room, seq, *last],
                    )?;
                }
                _ => {
                    self.connection.run(
                        "DELETE FROM texts_to_forget WHERE room = ?1 AND seq = ?2",
                        [room, seq],
                    )?;
                }
            }
            left -= edits.len();
        }
        // More may be left, and an idle team creates no further entries, so wake the retention job to create
        // them.
        self.jobs_changed |= left == 0;
        Ok(())
    }

    /// The `eid` and `seq` of a message's changes whose `seq` is above `after`. A `limit` of -1 means all.
    fn changes_after(
        &self,
        room: RoomId,
        seq: Seq,
        after: i64,
        limit: i64,
    ) -> rusqlite::Result<Vec<(i64, i64)>> {
        let kinds = match self.rules.has(Rule::COMPLETE_DELETION) {
            true => &CHANGES[..],
            false => &CHANGES[..1],
        };
        let mut changes: Vec<(i64, i64)> = Vec::new();
        for kind in kinds {
            changes.extend(self.connection.rows(
                "SELECT eid, seq FROM events
                 WHERE room = ?1 AND reply_to = ?2 AND kind = ?3 AND seq > ?4 ORDER BY seq LIMIT ?5",
                params![room, seq, kind, after, limit],
                |row| Ok((row.get::<_, i64>(0)?, row.get::<_, i64>(1)?)),
            )?);
        }
        changes.sort_unstable();
        changes.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
        Ok(changes)
    }

    /// Records the deletion of a text that has no event, such as a reminder or a scheduled message,
    /// so that replicas wipe it from their logs.
    pub(crate) fn note_discarded_text(&self) -> rusqlite::Result<()> {
        if !self.rules.has(Rule::COMPLETE_DELETION) {
            return Ok(());
        }
        self.connection.run(
            "DELETE FROM discarded_texts WHERE at_ms < ?1
             AND slot IN (SELECT slot FROM discarded_texts ORDER BY slot LIMIT 2)",
            [to_sql(
                self.confirmed_ms.saturating_sub(limits::DISCARDS_KEPT_MS),
            )],
        )?;
        self.connection.run(
            "INSERT OR IGNORE INTO discarded_texts (slot, at_ms) VALUES (?1, ?2)",
            [self.slot.0, self.timestamp.0].map(to_sql),
        )
    }
}
