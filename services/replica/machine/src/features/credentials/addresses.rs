//! The confirmed email address with which an account signs in and resets its password.
//!
//! It is separate from the address for notifications, so that unsubscribing does not disable password reset.
//!
//! Must hold: if two active accounts have the same address, it identifies neither account.

use rusqlite::{Connection, params};

use crate::features::credentials::password_links::Origin;
use crate::limits;
use crate::model::ids::{UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The email address and the language of its emails; both are empty if there is none.
pub(crate) fn of(connection: &Connection, user: UserId) -> rusqlite::Result<(String, String)> {
    let found = connection.find_row(
        "SELECT address, language FROM account_addresses WHERE user = ?1",
        [user],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    Ok(found.unwrap_or_default())
}

/// Up to two accounts with this email address, ignoring ASCII case.
pub(crate) fn holders(
    connection: &Connection,
    address: &str,
    only_active: bool,
) -> rusqlite::Result<Vec<UserId>> {
    connection.rows(
        "SELECT m.user FROM account_addresses m CROSS JOIN accounts a ON a.id = m.user
         WHERE m.address = ?1 COLLATE NOCASE AND (a.deactivated_slot = 0 OR NOT ?2) LIMIT 2",
        params![address, only_active],
        |row| Ok(UserId(from_sql(row.get(0)?))),
    )
}

/// Validates an email address and its language. Checks only length and characters, because the
/// gateway parses addresses. Accepts an empty address.
pub(crate) fn require_valid(address: &str, language: &str) -> Result<(), CommandRefusal> {
    let is_valid = address.len() <= limits::MAIL_ADDRESS_BYTES_MAX
        && language.len() <= limits::LANGUAGE_BYTES_MAX
        && !address.chars().any(char::is_control);
    is_valid
        .then_some(())
        .ok_or(CommandRefusal::MailAddressInvalid)
}

impl Context<'_> {
    /// Replaces the address, or removes it if `address` is empty. Revokes reset links sent to the old
    /// address.
    pub(crate) fn store_address(
        &self,
        user: UserId,
        address: &str,
        language: &str,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "DELETE FROM password_links WHERE user = ?1 AND origin <> ?2",
            params![user, Origin::Helper as i64],
        )?;
        if address.is_empty() {
            return self
                .connection
                .run("DELETE FROM account_addresses WHERE user = ?1", [user]);
        }
        self.connection.run(
            "INSERT OR REPLACE INTO account_addresses (user, address, language) VALUES (?1, ?2, ?3)",
            params![user, address, language],
        )
    }
}
