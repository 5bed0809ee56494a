//! Counts the accounts that can sign in to a restored cluster.

use std::path::Path;

use rusqlite::Connection;

use crate::features::credentials::factors;
use crate::features::settings::rows::policy;
use crate::features::sign_in::providers;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{UserId, from_sql};
use crate::storage::open;
use crate::storage::sql::Sql as _;

/// Counts active accounts, excluding bots.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Access {
    pub accounts: u64,
    /// Accounts without a password, a passkey or a usable identity provider.
    pub without_sign_in: u64,
    pub owners_with_sign_in: u64,
}

impl Access {
    /// `state` is a file of the current format.
    pub fn of(state: &Path) -> Result<Self, Error> {
        let connection = open::open_reader(state)?;
        let read = || -> Result<Self, StorageError> {
            let can_sign_in = sign_in_condition(&connection)?;
            let count = |condition: &str| {
                let query = format!(
                    "SELECT count(*) FROM accounts WHERE deactivated_slot = 0 AND role <> 6 AND {condition}"
                );
                connection.value(&query, []).map(from_sql)
            };
            Ok(Self {
                accounts: count("1")?,
                without_sign_in: count(&format!("NOT ({can_sign_in})"))?,
                owners_with_sign_in: count(&format!("role = 1 AND ({can_sign_in})"))?,
            })
        };
        read().map_err(|error| error.at("read", state))
    }
}

/// An SQL condition for a row of `accounts`: the user has a sign-in method that `StartSession` accepts.
fn sign_in_condition(connection: &Connection) -> Result<String, StorageError> {
    let providers = providers::all(connection)?;
    let enabled = providers.iter().filter(|one| one.enabled);
    let enabled: Vec<String> = enabled.map(|one| one.id.to_string()).collect();
    let mut with_passkey = Vec::new();
    for user in connection.rows("SELECT user FROM second_factors", [], |row| row.get(0))? {
        if !factors::of(connection, UserId(from_sql(user)))?
            .passkeys
            .is_empty()
        {
            with_passkey.push(user.to_string());
        }
    }
    let (enabled, with_passkey) = (enabled.join(","), with_passkey.join(","));
    let passwords_off = u8::from(policy(connection)?.passwords_off);
    Ok(format!(
        "id IN (SELECT user FROM identities WHERE provider IN ({enabled}))
         OR (password <> '' OR id IN ({with_passkey})) AND (role = 1 OR NOT {passwords_off})
         OR id IN ({with_passkey}) AND id NOT IN (SELECT user FROM identities)"
    ))
}
