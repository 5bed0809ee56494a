//! Offboarding through OpenID Connect: refresh tokens, their rejection, and back-channel logout.
//!
//! A provider rejects a refresh token in the same way whether its user is disabled or the token has
//! merely expired. So a rejection revokes the account's access but does not deactivate it.
//!
//! Must hold: a rejected account starts no session until its rejection is cleared, normally by a
//! sign-in at that provider. A suspended account (confirmations.rs) also counts as rejected.
//! Tests: tests/suite/features/sign_in/offboarding.rs.

use proto::v1::report_identity::Report;
use proto::v1::{
    AccountCreated, AuditAction, IdentityState, Provider, ProviderLogout, ReportIdentity, outcome,
};
use rusqlite::{Connection, params};
use sha2::{Digest as _, Sha256};

use crate::features::accounts::profiles::has_other_owner;
use crate::features::credentials::identities;
use crate::features::settings::rows::policy;
use crate::features::sign_in::{at_provider, providers};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

pub(crate) fn state_of(
    connection: &Connection,
    provider: u64,
    user: UserId,
) -> rusqlite::Result<IdentityState> {
    let found = connection.find_row(
        "SELECT rejected, reported_name, assigned_name, refresh_token FROM identity_states
         WHERE provider = ?1 AND user = ?2",
        params![to_sql(provider), user],
        |row| {
            Ok(IdentityState {
                is_rejected: row.get(0)?,
                reported_name: row.get(1)?,
                assigned_name: row.get(2)?,
                refresh_token: row.get(3)?,
            })
        },
    )?;
    Ok(found.unwrap_or_default())
}

/// The refresh token to store. An oversized token is dropped, so the settings list the account as
/// one that syncs cannot check.
pub(super) fn storable(token: &str) -> String {
    match token.len() <= limits::REFRESH_TOKEN_BYTES_MAX {
        true => token.to_owned(),
        false => String::new(),
    }
}

/// Whether the stored refresh tokens can be kept after a change of the settings. Another issuer must not see
/// them, another client could not use them, and they would lack the claims of a new scope.
pub(super) fn keeps_tokens(stored: &Provider, new: &Provider) -> bool {
    let clients = [stored, new].map(|one| one.openid().map(|one| (&one.issuer, &one.client_id)));
    let [had, has] = [stored, new].map(|one| one.openid().map_or("", |one| one.scopes.as_str()));
    let has_scopes = has
        .split(' ')
        .all(|scope| had.split(' ').any(|one| one == scope));
    clients[0] == clients[1] && has_scopes && new.sync_minutes() > 0
}

impl Context<'_> {
    pub(crate) fn report_identity(
        &mut self,
        author: UserId,
        command: ReportIdentity,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let provider = providers::find(self.connection, command.provider)?;
        let provider = provider.ok_or(CommandRefusal::NoSuchProvider)?;
        let rotated = match command.report.ok_or(CommandRefusal::ProofInvalid)? {
            Report::Logout(logout) => return self.log_out(&provider, &command.subject, &logout),
            Report::Rotated(token) => Some(token),
            Report::Rejected(_) => None,
        };
        let identity = identities::find(self.connection, provider.id, &command.subject)?;
        let user = UserId(identity.ok_or(CommandRefusal::NoSuchPerson)?.user);
        let mut state = state_of(self.connection, provider.id, user)?;
        // Ignore a report about an old token: the user may have signed in again while the gateway was asking.
        if Sha256::digest(state.refresh_token.as_bytes())[..] != command.used_token_hash[..] {
            return Ok(Answer::done());
        }
        match rotated {
            Some(token) => {
                state.refresh_token = storable(&token);
                self.store_identity_state(provider.id, user, &state)?;
            }
            None => self.reject(&provider, user, state)?,
        }
        Ok(Answer::done())
    }

    fn reject(
        &mut self,
        provider: &Provider,
        user: UserId,
        mut state: IdentityState,
    ) -> Result<(), StorageError> {
        // The last owner keeps password sign-in, so that somebody can repair the provider's settings.
        state.is_rejected = self.known_account(user)?.role != Role::Owner
            || has_other_owner(self.connection, user)?;
        state.refresh_token.clear();
        self.store_identity_state(provider.id, user, &state)?;
        self.revoke_access(NO_ONE, user)?;
        self.jobs_changed = true;
        self.record(
            NO_ONE,
            AuditAction::AccessRevoked,
            at_provider(user, &provider.name),
        )
    }

    /// Handles a back-channel logout. It succeeds for an unknown user or session, because there is
    /// nothing to revoke.
    fn log_out(
        &mut self,
        provider: &Provider,
        subject: &str,
        logout: &ProviderLogout,
    ) -> Result<Answer, CommandError> {
        self.require_unused(logout.nonce.as_slice())?;
        self.store_nonces(logout.nonce.as_slice())?;
        let mut sessions: Vec<(u64, Vec<u8>)> = self.connection.rows(
            "SELECT s.user, s.token_hash FROM provider_sessions p
             CROSS JOIN sessions s ON s.token_hash = p.token_hash
             WHERE p.provider = ?1 AND p.sid_hash = ?2 ORDER BY p.token_hash",
            params![to_sql(provider.id), logout.provider_session],
            |row| Ok((from_sql(row.get(0)?), row.get(1)?)),
        )?;
        let identity = match (subject, sessions.first()) {
            ("", Some((user, _))) => {
                identities::find_for(self.connection, provider.id, UserId(*user))?
            }
            _ => identities::find(self.connection, provider.id, subject)?,
        };
        let Some(user) = identity.map(|one| UserId(one.user)) else {
            return Ok(Answer::done());
        };
        let state = state_of(self.connection, provider.id, user)?;
        // Without a refresh token, the gateway cannot ask whether the user was disabled or only
        // signed out. So treat the logout as a rejection.
        if state.refresh_token.is_empty()
            && (provider.sync_minutes() > 0 || logout.provider_session.is_empty())
        {
            self.reject(provider, user, state)?;
            return Ok(Answer::done());
        }
        sessions.retain(|(owner, _)| *owner == user.0);
        if logout.provider_session.is_empty() || sessions.len() > limits::COMMAND_EFFECTS_MAX {
            self.end_sessions(NO_ONE, user, &[])?;
            self.record(
                NO_ONE,
                AuditAction::AccessRevoked,
                at_provider(user, &provider.name),
            )?;
        } else if sessions.is_empty() {
            self.revoke_tickets(user)?;
        } else {
            for (_, hash) in sessions {
                self.end_session(user, &hash)?;
            }
        }
        let name = self.known_account(user)?.name.clone();
        Ok(outcome::Result::AccountCreated(AccountCreated { user: user.0, name }).into())
    }

    /// Rejects a sign-in that would bypass offboarding. `through` is the provider that verified it, if any.
    pub(super) fn require_provider_consent(
        &mut self,
        user: UserId,
        through: Option<u64>,
    ) -> Result<(), CommandError> {
        if !self.rules.has(Rule::MANAGED_IDENTITIES) {
            return Ok(());
        }
        // If a provider cannot recheck its users, the team's session lifetime offboards them sooner than
        // a suspension. That works only if the next sign-in has to go through the provider.
        let needs_token = policy(self.connection)?.session_minutes > 0
            && self.known_account(user)?.role != Role::Owner;
        let mut unchecked = Vec::new();
        for identity in identities::of(self.connection, user)? {
            let state = state_of(self.connection, identity.provider, user)?;
            let provider = providers::find(self.connection, identity.provider)?.unwrap_or_default();
            let is_unchecked = provider.enabled
                && provider.openid().is_some()
                && provider.governs_accounts()
                && state.refresh_token.is_empty();
            if state.is_rejected {
                return Err(CommandRefusal::ProviderSignInNeeded.into());
            }
            unchecked.extend(is_unchecked.then_some(Some(identity.provider)));
        }
        // A sign-in goes through only one provider, so any provider that cannot recheck the user is
        // enough.
        if needs_token && !unchecked.is_empty() && !unchecked.contains(&through) {
            return Err(CommandRefusal::ProviderSignInNeeded.into());
        }
        Ok(())
    }

    pub(super) fn store_provider_session(
        &self,
        token_hash: &[u8],
        provider: u64,
        sid_hash: &[u8],
    ) -> rusqlite::Result<()> {
        if !self.rules.has(Rule::MANAGED_IDENTITIES) || sid_hash.len() != limits::TOKEN_HASH_BYTES {
            return Ok(());
        }
        self.connection.run(
            "INSERT INTO provider_sessions (token_hash, provider, sid_hash) VALUES (?1, ?2, ?3)",
            params![token_hash, to_sql(provider), sid_hash],
        )
    }

    pub(super) fn store_identity_state(
        &self,
        provider: u64,
        user: UserId,
        state: &IdentityState,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO identity_states
               (provider, user, rejected, reported_name, assigned_name, refresh_token)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            params![
                to_sql(provider),
                user,
                state.is_rejected,
                state.reported_name,
                state.assigned_name,
                state.refresh_token
            ],
        )
    }

    pub(super) fn clear_rejections(&mut self, user: UserId) -> Result<(), StorageError> {
        for identity in identities::of(self.connection, user)? {
            self.clear_rejection(identity.provider, user)?;
        }
        Ok(())
    }

    /// Lets the account sign in again, and resumes its emails and webhooks.
    pub(super) fn clear_rejection(
        &mut self,
        provider: u64,
        user: UserId,
    ) -> Result<(), StorageError> {
        let mut state = state_of(self.connection, provider, user)?;
        if std::mem::take(&mut state.is_rejected) {
            self.skip_messages_of_suspended_hooks()?;
            self.store_identity_state(provider, user, &state)?;
            self.jobs_changed = true;
        }
        Ok(())
    }

    pub(super) fn discard_tokens(&self, provider: u64) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE identity_states SET refresh_token = '' WHERE provider = ?1",
            [to_sql(provider)],
        )
    }

    /// Deletes the identity states of a deleted provider. First deactivates its rejected accounts,
    /// whose passwords would otherwise work again.
    pub(super) fn delete_identity_states(&mut self, provider: u64) -> Result<(), StorageError> {
        let rejected: Vec<u64> = self.connection.rows(
            "SELECT user FROM identity_states WHERE provider = ?1 AND rejected = 1 ORDER BY user",
            [to_sql(provider)],
            |row| row.get(0).map(from_sql),
        )?;
        for user in rejected {
            self.mark_active(UserId(user), false)?;
        }
        self.connection.run(
            "DELETE FROM confirmations WHERE provider = ?1",
            [to_sql(provider)],
        )?;
        Ok(self.connection.run(
            "DELETE FROM identity_states WHERE provider = ?1",
            [to_sql(provider)],
        )?)
    }
}
