//! Commands that set retention policies and delete expired messages, for the team or for a room.
//!
//! Must hold: the entry's confirmed time decides what has expired, so all replicas delete the same
//! messages at the same slot. Each `ExpireMessages` command (a "step") deletes a bounded number of
//! messages, with one event per room. A deleted message keeps its `seq`, and a retry of the command
//! that posted it still gets the stored answer.
//! Tests: tests/suite/features/retention.rs.

use std::collections::BTreeMap;

use proto::v1::{AuditAction, AuditRecord, DeletedEvent, ExpireMessages, SetRetention, room_event};
use rusqlite::{Connection, params};

use crate::features::messages::commands::Target;
use crate::features::retention::rows::{self, RoomRule};
use crate::features::{audit, settings};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The messages that one step deletes.
#[derive(Default)]
pub(super) struct Portion {
    /// Each list ascends by `seq`.
    by_room: BTreeMap<RoomId, Vec<Target>>,
    messages: usize,
    files: usize,
}

impl Portion {
    pub(super) fn add(&mut self, connection: &Connection, target: Target) -> rusqlite::Result<()> {
        let query = "SELECT count(*) FROM files WHERE room = ?1 AND seq = ?2 AND room > 0";
        self.files += connection.value::<u32>(query, params![target.room, target.seq])? as usize;
        self.messages += 1;
        self.by_room.entry(target.room).or_default().push(target);
        Ok(())
    }

    /// Adds the room's next messages from before this time, and returns whether there were any.
    pub(super) fn add_due(
        &mut self,
        connection: &Connection,
        room: RoomId,
        before_ms: u64,
    ) -> rusqlite::Result<bool> {
        let due = rows::due(connection, room, before_ms, limits::EXPIRED_MESSAGES_MAX)?;
        for &(seq, author) in &due {
            self.add(connection, Target { room, seq, author })?;
            if self.is_full() {
                break;
            }
        }
        Ok(!due.is_empty())
    }

    pub(super) fn rooms(&self) -> usize {
        self.by_room.len()
    }

    /// Whether the step has reached a limit. Rooms are limited because each one emits an event.
    pub(super) fn is_full(&self) -> bool {
        self.messages >= limits::EXPIRED_MESSAGES_MAX
            || self.files >= limits::EXPIRED_FILES_MAX
            || self.rooms() >= limits::COMMAND_EFFECTS_MAX
    }
}

impl Context<'_> {
    pub(crate) fn set_retention(
        &mut self,
        author: UserId,
        command: SetRetention,
    ) -> Result<Answer, CommandError> {
        let SetRetention {
            room, days, hold, ..
        } = command;
        let (user, hold_only, days_only) = match self.rules.has(Rule::LEGAL_HOLDS) {
            true => (command.user, command.hold_only, command.days_only),
            false => (0, false, false),
        };
        let is_valid = match (user, room) {
            (0, 1..) if days_only => !hold && !hold_only,
            _ if days_only => false,
            (0, 0) => !hold && !hold_only,
            (0, _) => !hold_only || days == 0,
            _ => room == 0 && days == 0,
        };
        if days > limits::RETENTION_DAYS_MAX || !is_valid {
            return Err(CommandRefusal::RetentionInvalid.into());
        }
        self.require_role(author, None)?;
        if user != 0 {
            return self.set_account_hold(author, UserId(user), hold);
        }
        let mut records = 0;
        let days = if room == 0 {
            let mut settings = settings::rows::read(self.connection)?;
            settings.retention_days = days;
            settings::rows::write(self.connection, &settings)?;
            days
        } else {
            let room = RoomId(room);
            let days = self.permitted_days(author, room, (!hold_only).then_some(days))?;
            let hold = hold || days_only && RoomRule::of(self.connection, room)?.hold;
            let has_hold_changed = self.store_room_rule(room, RoomRule { days, hold })?;
            if has_hold_changed && self.rules.has(Rule::LEGAL_HOLDS) {
                self.record_hold(author, hold, audit::in_room(room))?;
                records += 1;
            }
            days
        };
        // Scripts written for earlier releases detect a hold by this audit entry.
        if !hold_only {
            let changed = AuditRecord {
                room,
                detail: match hold {
                    true => "hold".to_owned(),
                    false => days.to_string(),
                },
                ..AuditRecord::default()
            };
            self.record_numbered(records, author, AuditAction::RetentionChanged, changed)?;
        }
        Ok(Answer::done())
    }

    /// The room's new retention period, in days. An owner can place a legal hold on a room that
    /// they cannot see, but must not shorten its retention with the same command. So such a room
    /// keeps its period, and a `wanted` value other than 0 is rejected.
    fn permitted_days(
        &mut self,
        author: UserId,
        room: RoomId,
        wanted: Option<u32>,
    ) -> Result<u32, CommandError> {
        let stored = RoomRule::of(self.connection, room)?.days;
        match self.visible_room(author, room.0) {
            Ok(RoomId::CLUSTER) => Err(CommandRefusal::ClusterRoom.into()),
            Ok(_) => Ok(wanted.unwrap_or(stored)),
            Err(CommandError::Refused(_))
                if self.rules.has(Rule::LEGAL_HOLDS) && wanted.unwrap_or(0) == 0 =>
            {
                self.require_holdable(room)?;
                Ok(stored)
            }
            Err(error) => Err(error),
        }
    }

    /// Stores the room's policy. Returns whether that placed or lifted its hold.
    fn store_room_rule(&self, room: RoomId, rule: RoomRule) -> rusqlite::Result<bool> {
        let was_held = RoomRule::of(self.connection, room)?.hold;
        if was_held && !rule.hold {
            self.resume_after_hold()?;
        }
        let kind = match self.rules.has(Rule::HIDDEN_VERSIONS) {
            true => rows::HOLD_ONLY_HIDES,
            false => rows::HOLD_STOPS_EXPIRY,
        };
        // A hold that stays keeps its kind.
        self.connection.run(
            "INSERT INTO room_retention (room, days, hold) VALUES (?1, ?2, ?3)
             ON CONFLICT (room) DO UPDATE SET days = ?2, hold = iif(hold > 0 AND ?3 > 0, hold, ?3)",
            params![room, rule.days, if rule.hold { kind } else { 0 }],
        )?;
        if rule == RoomRule::default() {
            self.connection
                .run("DELETE FROM room_retention WHERE room = ?1", [room])?;
        }
        Ok(was_held != rule.hold)
    }

    pub(crate) fn expire_messages(
        &mut self,
        author: UserId,
        command: ExpireMessages,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let room = RoomId(command.room);
        let answer = |has_work| match has_work {
            true => Answer::room_changed(room),
            false => Answer::done(),
        };
        if room == RoomId(0) {
            // Room 0 stands for all other background work. Texts queued for erasure count as work,
            // because the cleanup after this entry erases some (messages/erasure.rs). The release follows
            // the erasures, because it would delete the names that they still need.
            let has_work = self.expire_next_guest()?
                || self.sync_group_rooms(self.effects.len())?
                || self.continue_purge()?
                || self.continue_room_deletion()?
                || self.erase_next_traces()?
                || self.cache.has_texts_to_forget(self.connection)?
                || self.continue_release()?
                || self.pack_next_threads()?;
            return Ok(answer(has_work));
        }
        let mut portion = Portion::default();
        let has_work = portion.add_due(self.connection, room, self.due_before_ms(room)?)?;
        self.expire(portion)?;
        Ok(answer(has_work))
    }

    /// Like [`RoomRule::due_before_ms`], at the time of this entry.
    pub(crate) fn due_before_ms(&self, room: RoomId) -> Result<u64, StorageError> {
        let team_days = settings::rows::read(self.connection)?.retention_days;
        let rule = RoomRule::of(self.connection, room)?;
        Ok(rule.due_before_ms(
            self.connection,
            self.rules,
            room,
            team_days,
            self.confirmed_ms,
        )?)
    }

    /// Deletes the messages, with one event for each room.
    pub(super) fn expire(&mut self, portion: Portion) -> Result<(), CommandError> {
        for (room, targets) in portion.by_room {
            let Some(first) = targets.first() else {
                continue;
            };
            let deleted = DeletedEvent {
                target: first.seq.0,
                expired: targets.iter().map(|target| target.seq.0).collect(),
            };
            let rev =
                self.emit_room_event(room, first.author, room_event::Kind::Deleted(deleted))?;
            let keep = self.keep_in(room)?;
            for target in &targets {
                let none_before = !self.connection.exists(
                    "SELECT 1 FROM events INDEXED BY messages_by_room
                     WHERE room = ?1 AND seq < ?2 AND kind = 1 AND deleted = 0",
                    params![room, target.seq],
                )?;
                self.erase_texts(target, keep, |message| {
                    (message.expired, message.none_before) = (true, none_before);
                })?;
                self.delete_belongings(target, rev, NO_ONE, keep)?;
            }
        }
        Ok(())
    }
}
