//! An operator's reset of an owner's password, for a team in which no other account may reset it.
//!
//! The command is a `ResetPassword` with the author 0. Before batch version 12 every release refuses it
//! alike, so it is safe in the log during an upgrade. Tests: tests/suite/commands/owner_password.rs.

use proto::v1::ResetPassword;

use crate::commands::accounts::profiles::require_new_password;
use crate::context::{Answer, Context};
use crate::error::CommandError;
use crate::ids::UserId;
use crate::refusal::CommandRefusal;
use crate::roles::Role;
use crate::rules::Rule;

/// No account has this id.
const OPERATOR: UserId = UserId(0);

impl Context<'_> {
    pub(crate) fn is_operator(&self, author: UserId) -> bool {
        author == OPERATOR && self.rules.has(Rule::OPERATOR_RESET)
    }

    /// Sets the password of an active owner, and ends the owner's sessions and mails.
    pub(crate) fn reset_owner_password(
        &mut self,
        command: &ResetPassword,
    ) -> Result<Answer, CommandError> {
        require_new_password(&command.password)?;
        let user = UserId(command.user);
        let account = self.other_account(user)?;
        if account.role != Role::Owner || !account.active {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        self.replace_password(OPERATOR, user, &command.password)
    }
}
