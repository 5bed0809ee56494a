//! Mails about unread messages: their addresses, and which gateway sends the next one.
//!
//! The next mail is about the messages after `mail_addresses.sent_ms`. That time is stored negated
//! if no mail went out at it, so that the pause between two mails does not apply: after an address
//! was confirmed, and after a mail could not be sent. Tests: tests/suite/commands/notifications.rs.

use proto::v1::{ClaimMail, MailAddress, SetMailAddress};
use rusqlite::{Connection, OptionalExtension as _, params};

use crate::commands::notifications::require_gateway;
use crate::context::{Answer, Context};
use crate::error::CommandError;
use crate::ids::{UserId, from_sql, to_sql};
use crate::limits;
use crate::permissions::programs::is_program;
use crate::refusal::CommandRefusal;

impl Context<'_> {
    pub(crate) fn set_mail_address(
        &mut self,
        author: UserId,
        command: &SetMailAddress,
    ) -> Result<Answer, CommandError> {
        let SetMailAddress { address, language } = command;
        let is_valid = address.len() <= limits::MAIL_ADDRESS_BYTES_MAX
            && language.len() <= limits::LANGUAGE_BYTES_MAX
            && !address.chars().any(char::is_control);
        if !is_valid {
            return Err(CommandRefusal::MailAddressInvalid.into());
        }
        self.require_no_program(author)?;
        self.delete_mail_address(author)?;
        let mut sent_ms = to_sql(self.timestamp.0);
        if self.rules.include_version_12() {
            sent_ms = sent_ms.wrapping_neg();
            // This ends the links that were sent to confirm an address: they name the version of
            // the profile.
            self.profile_changed(author)?;
        }
        if !address.is_empty() {
            self.connection
                .prepare_cached(
                    "INSERT INTO mail_addresses (user, address, language, sent_ms)
                     VALUES (?1, ?2, ?3, ?4)",
                )?
                .execute(params![to_sql(author.0), address, language, sent_ms])?;
        }
        Ok(Answer::done())
    }

    pub(crate) fn delete_mail_address(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .prepare_cached("DELETE FROM mail_addresses WHERE user = ?1")?
            .execute([to_sql(user.0)])?;
        Ok(())
    }

    pub(crate) fn claim_mail(
        &mut self,
        author: UserId,
        command: ClaimMail,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let user = to_sql(command.user);
        let sent_ms: Option<i64> = self
            .connection
            .prepare_cached("SELECT sent_ms FROM mail_addresses WHERE user = ?1")?
            .query_row([user], |row| row.get(0))
            .optional()?;
        if sent_ms.map(i64::unsigned_abs) != Some(command.sent_ms) {
            return Err(CommandRefusal::NotificationsClaimed.into());
        }
        let gives_back = command.unsent_since_ms != 0 && self.rules.include_version_12();
        let stored = match gives_back {
            true => to_sql(command.unsent_since_ms.min(command.sent_ms)).wrapping_neg(),
            false => to_sql(self.timestamp.0),
        };
        self.connection
            .prepare_cached("UPDATE mail_addresses SET sent_ms = ?2 WHERE user = ?1")?
            .execute([user, stored])?;
        Ok(Answer::done())
    }
}

/// All of them, or that of one user.
pub(crate) fn addresses(
    connection: &Connection,
    of: Option<UserId>,
) -> rusqlite::Result<Vec<MailAddress>> {
    let (first, last) = of.map_or((0, i64::MAX), |user| (to_sql(user.0), to_sql(user.0)));
    let stored: Vec<MailAddress> = connection
        .prepare_cached(
            "SELECT m.user, m.address, m.language, m.sent_ms
             FROM mail_addresses m CROSS JOIN accounts a ON a.id = m.user
             WHERE m.user BETWEEN ?1 AND ?2 AND a.deactivated_slot = 0",
        )?
        .query_map([first, last], |row| {
            let sent_ms: i64 = row.get(3)?;
            Ok(MailAddress {
                user: from_sql(row.get(0)?),
                address: row.get(1)?,
                language: row.get(2)?,
                sent_ms: sent_ms.unsigned_abs(),
                skips_pause: sent_ms < 0,
            })
        })?
        .collect::<rusqlite::Result<_>>()?;
    let mut addresses = Vec::new();
    for address in stored {
        if !is_program(connection, UserId(address.user))? {
            addresses.push(address);
        }
    }
    Ok(addresses)
}
