//! Reminders: direct messages that a bot sends to a user at a time that the user chose.
//!
//! Must hold: each reminder is sent once, because the command that sends it also deletes it. A reminder about
//! a message stores only its room and `seq`, so the room's permissions still protect the text.
//! Tests: tests/suite/features/later/reminders.rs, tests/suite/features/later.rs.

use proto::v1::{
    AddReminder, DeleteReminder, LaterNote, MoveReminder, PostMessage, RemindOfMessage,
    SendReminder,
};
use rusqlite::params;

use crate::features::later::queries::subject_of;
use crate::features::messages::commands::require_text;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::policy::POST_MESSAGE;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

/// The reminder bot's value in `service_accounts.purpose`.
const REMINDERS: i64 = 1;

impl Context<'_> {
    pub(crate) fn add_reminder(
        &mut self,
        author: UserId,
        command: &AddReminder,
    ) -> Result<Answer, CommandError> {
        require_text(&command.text)?;
        // Treat a past time as now. Otherwise the reminder would be sent before those of all other
        // users.
        let at_ms = match self.rules.has(Rule::PAST_REMINDERS) {
            true => command.at_ms.max(self.confirmed_ms),
            false => command.at_ms,
        };
        self.insert_reminder(author, at_ms, &command.text)?;
        Ok(Answer::done())
    }

    pub(crate) fn remind_of_message(
        &mut self,
        author: UserId,
        command: &RemindOfMessage,
    ) -> Result<Answer, CommandError> {
        let (room, seq) = self.require_readable_message(author, command.room, command.seq)?;
        self.require_future(command.at_ms)?;
        let id = self.insert_reminder(author, command.at_ms, command.text.trim())?;
        self.connection.run(
            "INSERT INTO reminder_subjects (reminder, room, seq) VALUES (?1, ?2, ?3)",
            params![id, room, seq],
        )?;
        Ok(Answer::done())
    }

    /// Stores a reminder and returns its id.
    fn insert_reminder(
        &mut self,
        user: UserId,
        at_ms: u64,
        text: &str,
    ) -> Result<i64, CommandError> {
        require_text(&message(text))?;
        let waiting: i64 = self
            .connection
            .value("SELECT count(*) FROM reminders WHERE user = ?1", [user])?;
        if waiting >= limits::REMINDERS_PER_PERSON_MAX {
            return Err(CommandRefusal::TooManyReminders.into());
        }
        let id = self.command_place()?;
        let at_ms = match self.rules.has(Rule::FAR_REMINDERS) {
            true => to_sql_saturating(at_ms),
            false => to_sql(at_ms),
        };
        self.connection.run(
            "INSERT INTO reminders (id, user, at_ms, text) VALUES (?1, ?2, ?3, ?4)",
            params![id, user, at_ms, text],
        )?;
        self.later_changed(user)?;
        Ok(id)
    }

    pub(crate) fn move_reminder(
        &mut self,
        author: UserId,
        command: MoveReminder,
    ) -> Result<Answer, CommandError> {
        let id = to_sql(command.reminder);
        if !self.has_reminder(author, id)? {
            return Err(CommandRefusal::NoSuchReminder.into());
        }
        self.require_future(command.at_ms)?;
        self.connection.run(
            "UPDATE reminders SET at_ms = ?2 WHERE id = ?1",
            [id, to_sql_saturating(command.at_ms)],
        )?;
        self.later_changed(author)?;
        Ok(Answer::done())
    }

    pub(crate) fn delete_reminder(
        &mut self,
        author: UserId,
        command: DeleteReminder,
    ) -> Result<Answer, CommandError> {
        let id = to_sql(command.reminder);
        if self.has_reminder(author, id)? {
            self.remove_reminder(id)?;
            self.note_discarded_text()?;
            self.later_changed(author)?;
        }
        Ok(Answer::done())
    }

    fn has_reminder(&self, user: UserId, id: i64) -> rusqlite::Result<bool> {
        self.connection.exists(
            "SELECT 1 FROM reminders WHERE id = ?1 AND user = ?2",
            params![id, user],
        )
    }

    fn remove_reminder(&self, id: i64) -> rusqlite::Result<()> {
        self.connection
            .run("DELETE FROM reminder_subjects WHERE reminder = ?1", [id])?;
        self.connection
            .run("DELETE FROM reminders WHERE id = ?1", [id])
    }

    pub(crate) fn send_reminder(
        &mut self,
        author: UserId,
        cid: &[u8],
        command: SendReminder,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let id = to_sql(command.reminder);
        let due: Option<(i64, String)> = self.connection.find_row(
            "SELECT user, text FROM reminders WHERE id = ?1 AND at_ms <= ?2",
            [id, to_sql(self.confirmed_ms)],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        let Some((user, text)) = due else {
            return Ok(Answer::done());
        };
        let note = subject_of(self.connection, id)?.map(|(room, seq)| LaterNote {
            room: room.0,
            seq: seq.0,
            ..LaterNote::default()
        });
        self.remove_reminder(id)?;
        self.notify_by_bot(UserId(from_sql(user)), cid, message(&text), note)
    }

    /// Sends the user a direct message from the reminder bot: a reminder, the failure of a scheduled
    /// message, or a problem of the cluster. Does nothing for a deactivated user.
    pub(crate) fn notify_by_bot(
        &mut self,
        user: UserId,
        cid: &[u8],
        text: String,
        note: Option<LaterNote>,
    ) -> Result<Answer, CommandError> {
        if !self.known_account(user)?.active {
            return Ok(Answer::done());
        }
        self.later_changed(user)?;
        let bot = self.reminder_bot()?;
        // The bot can set a reminder like any account, but must not be added to a room twice.
        if user == bot {
            return Ok(Answer::done());
        }
        let mut people = [user.0, bot.0];
        people.sort_unstable();
        let room = self.direct_room_of(bot, &people)?;
        let post = PostMessage {
            room: room.0,
            body: text,
            shown_name: self.author_name(bot)?,
            ..PostMessage::default()
        };
        self.with_permission(POST_MESSAGE, |context| {
            let extra = proto::v1::MessageEvent {
                later: note,
                ..Default::default()
            };
            context.append_message(bot, cid, post, extra)
        })
    }

    /// The user's direct room with the reminder bot, if there is one, and the bot's id.
    pub(crate) fn reminder_room(
        &self,
        user: UserId,
    ) -> Result<Option<(RoomId, UserId)>, CommandError> {
        let Some(bot) = self.known_reminder_bot()? else {
            return Ok(None);
        };
        let room = self.find_direct_room(&[user.min(bot).0, user.max(bot).0])?;
        Ok(room.map(|room| (room, bot)))
    }

    fn known_reminder_bot(&self) -> rusqlite::Result<Option<UserId>> {
        let query = "SELECT user FROM service_accounts WHERE purpose = ?1";
        let known: Option<i64> = self.connection.find_value(query, [REMINDERS])?;
        Ok(known.map(|known| UserId(from_sql(known))))
    }

    /// The reminder bot's account. It is created on first use, with a name that is not taken.
    fn reminder_bot(&mut self) -> Result<UserId, CommandError> {
        if let Some(known) = self.known_reminder_bot()? {
            return Ok(known);
        }
        let mut name = names::person("Reminders", self.rules)?;
        let mut number = 1;
        while self.is_name_taken(&name)? {
            number += 1;
            name = names::person(&format!("Reminders {number}"), self.rules)?;
        }
        let user = self.insert_account(&name, Role::Bot)?;
        self.connection.run(
            "INSERT INTO service_accounts (purpose, user) VALUES (?1, ?2)",
            [REMINDERS, to_sql(user.0)],
        )?;
        Ok(user)
    }
}

/// The text of a reminder's message. It adds only an emoji, so it needs no translation.
fn message(text: &str) -> String {
    match text {
        "" => "⏰".to_owned(),
        text => format!("⏰ {text}"),
    }
}
