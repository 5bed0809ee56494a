//! Account recovery: what an admin or an operator can do for an account that cannot sign in.
//!
//! Must hold: each step is in the audit log. Admins can recover only accounts that they manage, and never
//! their own, which would bypass their second factor. An admin never learns a link.

use proto::v1::restore_access::Change;
use proto::v1::{AuditAction, AuditRecord, Factors, RestoreAccess};

use crate::features::audit;
use crate::features::credentials::password_links::Origin;
use crate::features::credentials::{addresses, factors};
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::shared::context::Context;

impl Context<'_> {
    /// Runs one recovery step. Author 0 is an operator, whose certificate the leader has checked.
    pub(crate) fn restore_access(
        &mut self,
        author: UserId,
        command: RestoreAccess,
    ) -> Result<Answer, CommandError> {
        let (user, by_operator) = (UserId(command.user), author == NO_ONE);
        let change = command.change.ok_or(CommandRefusal::FactorInvalid)?;
        if !by_operator {
            self.require_role(author, None)?;
            let actor = self.known_account(author)?.role;
            let manages = user != author && actor.may_manage(self.other_account(user)?.role);
            if !manages || matches!(change, Change::MakeOwner(_)) {
                return Err(CommandRefusal::RoleTooLow.into());
            }
            self.require_confirmed(author, &command.session)?;
        }
        self.other_account(user)?;
        self.require_no_program(user)?;
        let about = AuditRecord {
            by_operator,
            ..audit::about(user)
        };
        match change {
            Change::PasswordLink(secret_hash) => {
                if !by_operator {
                    self.require_owner_for_password(author)?;
                }
                self.insert_password_link(author, user, &secret_hash, Origin::Helper)?;
                self.record(author, AuditAction::PasswordLinkCreated, about)?;
            }
            Change::MailedLink(link) => {
                let (address, _) = addresses::of(self.connection, user)?;
                if address.is_empty() || address != link.address {
                    return Err(CommandRefusal::NoMailedLink.into());
                }
                self.insert_password_link(author, user, &link.secret_hash, Origin::HelperMail)?;
                let detail = "emailed".to_owned();
                self.record(
                    author,
                    AuditAction::PasswordLinkCreated,
                    AuditRecord { detail, ..about },
                )?;
            }
            Change::ClearSecondFactor(_) => {
                if !factors::of(self.connection, user)?.has_any() {
                    return Err(CommandRefusal::NoSecondFactor.into());
                }
                self.store_factors(user, &Factors::default())?;
                // The lost device may still be signed in.
                self.end_sessions(author, user, &[])?;
                self.record(author, AuditAction::SecondFactorCleared, about)?;
            }
            Change::UnlinkProvider(provider) => self.unlink(author, user, provider, about)?,
            Change::MakeOwner(_) => self.make_owner(user, about)?,
        }
        if by_operator {
            // An operator must also be able to recover an owner whom an identity provider has
            // rejected.
            self.clear_rejections(user)?;
        }
        Ok(Answer::done())
    }

    fn make_owner(&mut self, user: UserId, about: AuditRecord) -> Result<(), CommandError> {
        if !self.known_account(user)?.active {
            self.store_active(NO_ONE, user, true)?;
            self.record_numbered(1, NO_ONE, AuditAction::Activated, about.clone())?;
        }
        if self.known_account(user)?.role != Role::Owner {
            self.store_role(user, Role::Owner)?;
            let granted = AuditRecord {
                role: Role::Owner.to_wire().into(),
                ..about
            };
            self.record(NO_ONE, AuditAction::RoleChanged, granted)?;
        }
        Ok(())
    }
}
