//! Whether an account has been erased. The erasure itself is in `features/retention`.

use rusqlite::Connection;

use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// How much of an account is erased.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Erased {
    Nothing,
    Account,
    AccountAndMessages,
}

impl Erased {
    pub(crate) fn of(connection: &Connection, user: UserId) -> rusqlite::Result<Self> {
        let query = "SELECT messages FROM erased_accounts WHERE user = ?1";
        Ok(match connection.find_value(query, [user])? {
            None => Self::Nothing,
            Some(false) => Self::Account,
            Some(true) => Self::AccountAndMessages,
        })
    }
}

impl Context<'_> {
    pub(crate) fn require_not_erased(&self, user: UserId) -> Result<(), CommandError> {
        match Erased::of(self.connection, user)? {
            Erased::Nothing => Ok(()),
            _ => Err(CommandRefusal::AccountErased.into()),
        }
    }
}
