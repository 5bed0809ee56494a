//! Reminders: direct messages of a bot to one user, at a time that this user has chosen.
//!
//! Must hold: each is sent once. The command that sends it deletes it. Tests:
//! tests/suite/commands/notifications/reminders.rs.

use proto::v1::{AddReminder, DeleteReminder, PostMessage, SendReminder, command};
use rusqlite::params;

use crate::commands::messages::require_text;
use crate::commands::notifications::require_gateway;
use crate::context::{Answer, Context};
use crate::error::CommandError;
use crate::ids::{EventId, UserId, from_sql, to_sql, to_sql_saturating};
use crate::refusal::CommandRefusal;
use crate::roles::Role;
use crate::rules::Rule;
use crate::storage::sql::Sql as _;
use crate::{Error, limits, names, permissions};

/// A value of `service_accounts.purpose`.
const REMINDERS: i64 = 1;

impl Context<'_> {
    pub(crate) fn add_reminder(
        &mut self,
        author: UserId,
        index: usize,
        command: &AddReminder,
    ) -> Result<Answer, CommandError> {
        require_text(&command.text)?;
        require_text(&message(&command.text))?;
        let waiting: i64 = self
            .connection
            .value("SELECT count(*) FROM reminders WHERE user = ?1", [author])?;
        if waiting >= limits::REMINDERS_PER_PERSON_MAX {
            return Err(CommandRefusal::TooManyReminders.into());
        }
        let id = EventId::new(self.slot, index as u64);
        let id = id.ok_or(Error::Unnumberable { slot: self.slot })?;
        let at_ms = match self.rules.has(Rule::FAR_REMINDERS) {
            true => to_sql_saturating(command.at_ms),
            false => to_sql(command.at_ms),
        };
        self.connection.run(
            "INSERT INTO reminders (id, user, at_ms, text) VALUES (?1, ?2, ?3, ?4)",
            params![id.to_sql(), author, at_ms, command.text],
        )?;
        Ok(Answer::done())
    }

    pub(crate) fn delete_reminder(
        &mut self,
        author: UserId,
        command: DeleteReminder,
    ) -> Result<Answer, CommandError> {
        self.connection.run(
            "DELETE FROM reminders WHERE id = ?1 AND user = ?2",
            params![to_sql(command.reminder), author],
        )?;
        Ok(Answer::done())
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
            [id, to_sql(self.timestamp.0)],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        let Some((user, text)) = due else {
            return Ok(Answer::done());
        };
        self.connection
            .run("DELETE FROM reminders WHERE id = ?1", [id])?;
        let user = UserId(from_sql(user));
        if !self.known_account(user)?.active {
            return Ok(Answer::done());
        }
        let bot = self.reminder_bot()?;
        // The bot can set a reminder like any account, but there is no direct room with oneself.
        if user == bot {
            return Ok(Answer::done());
        }
        let mut people = [user.0, bot.0];
        people.sort_unstable();
        let room = self.direct_room_of(bot, &people)?;
        let post = PostMessage {
            room: room.0,
            body: message(&text),
            shown_name: self.author_name(bot)?,
            ..PostMessage::default()
        };
        let body = command::Body::PostMessage(post.clone());
        self.permission = permissions::permission_for(&body, self.rules);
        self.post_message(bot, cid, post)
    }

    /// Created for the first reminder, with a name that is free.
    fn reminder_bot(&mut self) -> Result<UserId, CommandError> {
        let known: Option<i64> = self.connection.find_value(
            "SELECT user FROM service_accounts WHERE purpose = ?1",
            [REMINDERS],
        )?;
        if let Some(known) = known {
            return Ok(UserId(from_sql(known)));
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

/// The same in all languages.
fn message(text: &str) -> String {
    format!("⏰ {text}")
}
