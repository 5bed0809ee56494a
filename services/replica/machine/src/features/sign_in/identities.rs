//! Links accounts to identities at identity providers, and applies the changes that a provider reports.
//!
//! Must hold: an account is found by the user's id at the provider, never by name. An email address
//! links an account only if both the provider and this server have verified it, and never links an
//! owner. A provider never changes an owner's role or deactivates the last owner, and it
//! reactivates only the accounts that it deactivated.

use proto::v1::apply_identity::Occasion;
use proto::v1::{
    AccountCreated, ApplyIdentity, AuditAction, AuditRecord, Identity, Provider, outcome,
};
use rusqlite::params;

use crate::features::credentials::{addresses, identities};
use crate::features::sign_in::providers::mappable_role;
use crate::features::sign_in::{at_provider, offboarding, providers};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::names::free;
use crate::permissions::programs::is_program;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

const GROUPS_UNKNOWN: &str = "the identity provider did not send the user's groups";

impl Context<'_> {
    pub(crate) fn apply_identity(
        &mut self,
        author: UserId,
        command: &ApplyIdentity,
    ) -> Result<Answer, CommandError> {
        let occasion = Occasion::try_from(command.occasion).ok();
        let is_valid = (1..=limits::SUBJECT_BYTES_MAX).contains(&command.subject.len())
            && (occasion != Some(Occasion::Unconfirmed) || self.rules.has(Rule::CONFIRMED_GRANTS));
        let occasion = occasion
            .filter(|_| is_valid)
            .ok_or(CommandRefusal::ProofInvalid)?;
        addresses::require_valid(&command.address, "")?;
        match occasion {
            Occasion::Link => {
                self.require_no_program(author)?;
                self.require_confirmed(author, &command.session)?;
            }
            _ => require_gateway(author)?,
        }
        let provider = self.unchanged_provider(command.provider, command.version)?;
        let known = identities::find(self.connection, provider.id, &command.subject)?;
        let first_effect = self.effects.len();
        let is_new = known.is_none();
        let identity = match (occasion, known) {
            (Occasion::Link, Some(known)) if known.user != author.0 => {
                return Err(CommandRefusal::IdentityTaken.into());
            }
            (_, Some(known)) => known,
            (Occasion::Link, None) => self.link(author, author, &provider, command)?,
            (Occasion::SignIn, None) => self.admit_newcomer(&provider, command)?,
            (_, None) => return Err(CommandRefusal::NoSuchPerson.into()),
        };
        let user = UserId(identity.user);
        if occasion == Occasion::Absent {
            self.deactivate_absent(user, &provider)?;
        } else if occasion == Occasion::Unconfirmed {
            self.suspend_unconfirmed(user, &provider, command)?;
            self.sync_group_rooms(first_effect)?;
        } else {
            self.follow_provider(&identity, &provider, command, is_new)?;
            self.sync_group_rooms(first_effect)?;
        }
        let name = self.known_account(user)?.name.clone();
        Ok(outcome::Result::AccountCreated(AccountCreated { user: user.0, name }).into())
    }

    /// Handles a first sign-in: links the account that has the user's email address, or creates one.
    fn admit_newcomer(
        &mut self,
        provider: &Provider,
        command: &ApplyIdentity,
    ) -> Result<Identity, CommandError> {
        let rejects_strangers = command.rejects_strangers && self.rules.has(Rule::CONFIRMED_GRANTS);
        let links_by_address =
            provider.links_by_address && !(rejects_strangers && provider.trusts_addresses);
        // Include deactivated accounts, or their users could come back under a new name.
        let mut holders = Vec::new();
        for holder in addresses::holders(self.connection, &command.address, false)? {
            // Skip an account that is already linked to this provider: it has a different subject
            // (user id) there, so it is another person (OpenID Connect Core, section 5.7).
            if !self.rules.has(Rule::MANAGED_IDENTITIES)
                || identities::find_for(self.connection, provider.id, holder)?.is_none()
            {
                holders.push(holder);
            }
        }
        match holders[..] {
            [] => {}
            [holder] => {
                let account = self.known_account(holder)?;
                let (is_active, is_owner) = (account.active, account.role == Role::Owner);
                let is_linked =
                    identities::find_for(self.connection, provider.id, holder)?.is_some();
                // An earlier release let integrations have an email address.
                let is_linkable = !is_owner && !is_linked && !is_program(self.connection, holder)?;
                return match (is_active, links_by_address && is_linkable) {
                    (false, _) => Err(CommandRefusal::AccountDeactivated.into()),
                    (true, false) => Err(CommandRefusal::LinkNeeded.into()),
                    (true, true) => self.link(NO_ONE, holder, provider, command),
                };
            }
            _ => return Err(CommandRefusal::LinkNeeded.into()),
        }
        if !provider.creates_accounts || rejects_strangers {
            return Err(CommandRefusal::NoAccountForPerson.into());
        }
        let granted = command
            .grants
            .as_ref()
            .and_then(|one| mappable_role(one.role));
        let role = granted.or_else(|| mappable_role(provider.default_role));
        let role = role.unwrap_or(Role::Guest);
        let name = free::person(self.connection, &command.name, self.rules, |_| false)?;
        let user = self.insert_account(&name, role)?;
        self.join_default_rooms(user, role)?;
        let identity = self.link(user, user, provider, command)?;
        let signed_up = AuditRecord {
            role: role.to_wire().into(),
            ..at_provider(NO_ONE, &provider.name)
        };
        self.record(user, AuditAction::SignedUp, signed_up)?;
        Ok(identity)
    }

    fn link(
        &self,
        author: UserId,
        user: UserId,
        provider: &Provider,
        command: &ApplyIdentity,
    ) -> Result<Identity, CommandError> {
        if identities::find_for(self.connection, provider.id, user)?.is_some() {
            return Err(CommandRefusal::IdentityTaken.into());
        }
        self.connection.run(
            "INSERT INTO identities (provider, subject, user, address, absent) VALUES (?1, ?2, ?3, '', 0)",
            params![to_sql(provider.id), command.subject, user],
        )?;
        self.record(
            author,
            AuditAction::ProviderLinked,
            at_provider(user, &provider.name),
        )?;
        Ok(Identity {
            provider: provider.id,
            subject: command.subject.clone(),
            user: user.0,
            ..Identity::default()
        })
    }

    /// Removes the link between the account and the provider. Also succeeds if there is none.
    pub(super) fn unlink(
        &mut self,
        author: UserId,
        user: UserId,
        provider: u64,
        about: AuditRecord,
    ) -> Result<(), CommandError> {
        if identities::find_for(self.connection, provider, user)?.is_none() {
            return Ok(());
        }
        let stored = providers::find(self.connection, provider)?.unwrap_or_default();
        // Otherwise a user could keep a mapped group for good by unlinking the provider.
        if author == user && self.rules.has(Rule::CONFIRMED_GRANTS) {
            let first_effect = self.effects.len();
            self.withdraw_grants(user, &stored, "the user unlinked the identity provider")?;
            self.sync_group_rooms(first_effect)?;
        }
        self.connection.run(
            "DELETE FROM identities WHERE user = ?1 AND provider = ?2",
            params![user, to_sql(provider)],
        )?;
        self.clear_rejection(provider, user)?;
        for statement in [
            "DELETE FROM identity_states WHERE user = ?1 AND provider = ?2",
            "DELETE FROM confirmations WHERE user = ?1 AND provider = ?2",
        ] {
            self.connection
                .run(statement, params![user, to_sql(provider)])?;
        }
        let provider = stored.name;
        Ok(self.record(
            author,
            AuditAction::ProviderUnlinked,
            AuditRecord { provider, ..about },
        )?)
    }

    fn deactivate_absent(&mut self, user: UserId, provider: &Provider) -> Result<(), CommandError> {
        if !self.known_account(user)?.active {
            return Ok(());
        }
        self.require_other_owner(user)?;
        self.store_active(NO_ONE, user, false)?;
        self.connection.run(
            "UPDATE identities SET absent = 1 WHERE user = ?1 AND provider = ?2",
            params![user, to_sql(provider.id)],
        )?;
        Ok(self.record(
            NO_ONE,
            AuditAction::Deactivated,
            at_provider(user, &provider.name),
        )?)
    }

    /// Updates the account from what the provider reports. Rejects a deactivated account unless the
    /// provider deactivated it. A new link is never rejected here, which matters because its rows
    /// are already written.
    fn follow_provider(
        &mut self,
        identity: &Identity,
        provider: &Provider,
        command: &ApplyIdentity,
        is_new: bool,
    ) -> Result<(), CommandError> {
        let user = UserId(identity.user);
        let about = at_provider(user, &provider.name);
        let confirms =
            self.rules.has(Rule::CONFIRMED_GRANTS) && command.occasion() != Occasion::Present;
        // In batch version 14, a sign-in removes nothing while a sync waits for approval.
        let only_adds = self.rules.has(Rule::SAFE_SYNCS)
            && !confirms
            && provider.held_sync.is_some()
            && command.occasion() != Occasion::Present
            && !is_new
            && self.known_account(user)?.active;
        if !self.known_account(user)?.active {
            if !identity.is_absent {
                return Err(CommandRefusal::AccountDeactivated.into());
            }
            self.store_active(NO_ONE, user, true)?;
            self.record_numbered(1, NO_ONE, AuditAction::Activated, about.clone())?;
        }
        if self.rules.has(Rule::MANAGED_IDENTITIES) {
            if confirms {
                self.confirm_link(provider, user)?;
                // The expiry job may have had nothing to wait for.
                self.jobs_changed |= is_new;
            } else if command.occasion() != Occasion::Present {
                self.clear_rejection(provider.id, user)?;
            }
            let mut state = offboarding::state_of(self.connection, provider.id, user)?;
            if !command.refresh_token.is_empty() && provider.sync_minutes() > 0 {
                state.refresh_token = offboarding::storable(&command.refresh_token);
            }
            self.follow_name(user, &mut state, &command.name, is_new, about.clone())?;
            self.store_identity_state(provider.id, user, &state)?;
            self.confirm_user(provider, user)?;
        }
        self.follow_address(identity, &command.address, about.clone())?;
        match &command.grants {
            Some(grants) => self.grant(user, provider, grants, only_adds, about),
            None if confirms => self.withdraw_grants(user, provider, GROUPS_UNKNOWN),
            None => Ok(()),
        }
    }

    /// Handles a sign-in that did not show an allowed group or domain. The provider may be
    /// misconfigured, so the account is only suspended.
    fn suspend_unconfirmed(
        &mut self,
        user: UserId,
        provider: &Provider,
        command: &ApplyIdentity,
    ) -> Result<(), CommandError> {
        let reason = "a sign-in did not confirm an allowed group or domain";
        let mut state = offboarding::state_of(self.connection, provider.id, user)?;
        // Some providers answer a refresh with the claims of its sign-in. With the old token, the next
        // sync would then restore the old groups.
        if !state.refresh_token.is_empty() {
            state.refresh_token = offboarding::storable(&command.refresh_token);
            self.store_identity_state(provider.id, user, &state)?;
        }
        self.withdraw_grants(user, provider, reason)?;
        match self.known_account(user)?.role {
            Role::Owner => Ok(()),
            _ => self.suspend_account(0, provider, user, reason),
        }
    }
}
