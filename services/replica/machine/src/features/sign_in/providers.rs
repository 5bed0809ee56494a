//! Commands that change the sign-in policy and the identity providers. Only owners may send them,
//! because a provider can sign in as anyone who is linked to it.
//!
//! Must hold: password sign-in is off only while a provider is enabled. No role mapping makes anyone an
//! owner.

use prost::Message as _;
use proto::v1::change_sign_in::Change;
use proto::v1::{AuditAction, AuditRecord, ChangeSignIn, Provider, SecondFactorRule, SignInPolicy};
use rusqlite::{Connection, params};

use crate::features::settings::rows::policy;
use crate::features::sign_in::{at_provider, offboarding};
use crate::features::{groups, settings};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::validation::is_line;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// The provider, without its mappings to groups that have been deleted.
pub(crate) fn find(connection: &Connection, id: u64) -> Result<Option<Provider>, StorageError> {
    let query = "SELECT provider FROM providers WHERE id = ?1 AND provider <> x''";
    let Some(mut provider): Option<Provider> = encoded::read(connection, query, [to_sql(id)])?
    else {
        return Ok(None);
    };
    for mapping in std::mem::take(&mut provider.groups) {
        if groups::rows::exists(connection, mapping.id)? {
            provider.groups.push(mapping);
        }
    }
    Ok(Some(provider))
}

/// All providers, ordered by id.
pub(crate) fn all(connection: &Connection) -> Result<Vec<Provider>, StorageError> {
    let query = "SELECT id FROM providers WHERE provider <> x'' ORDER BY id";
    let ids = connection.rows(query, [], |row| row.get(0).map(from_sql))?;
    let found = ids.into_iter().map(|id| find(connection, id).transpose());
    found.flatten().collect()
}

impl Context<'_> {
    pub(crate) fn change_sign_in(
        &mut self,
        author: UserId,
        command: ChangeSignIn,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        self.require_confirmed(author, &command.session)?;
        match command.change.ok_or(CommandRefusal::PolicyInvalid)? {
            Change::Policy(policy) => self.change_policy(author, policy)?,
            Change::Provider(provider) => self.save_provider(author, provider)?,
            Change::DeleteProvider(id) => self.delete_provider(author, id)?,
            Change::Sync(request) => self.request_sync(author, request)?,
        }
        Ok(Answer::done())
    }

    /// The provider, if it is enabled and still has the `version` of the settings that the gateway
    /// used. Otherwise rejects the command.
    pub(super) fn unchanged_provider(
        &self,
        id: u64,
        version: u64,
    ) -> Result<Provider, CommandError> {
        let found = find(self.connection, id)?.filter(|one| one.enabled && one.version == version);
        Ok(found.ok_or(CommandRefusal::ProviderChanged)?)
    }

    fn change_policy(&mut self, author: UserId, mut new: SignInPolicy) -> Result<(), CommandError> {
        let is_valid = SecondFactorRule::try_from(new.second_factor).is_ok()
            && is_minutes(new.session_minutes)
            && is_minutes(new.idle_minutes)
            && is_line(&new.help, limits::SIGN_IN_HELP_CHARS_MAX);
        if !is_valid {
            return Err(CommandRefusal::PolicyInvalid.into());
        }
        self.require_way_in(&new, 0)?;
        let before = policy(self.connection)?;
        new.idle_since_ms = match (before.idle_minutes, new.idle_minutes) {
            (_, 0) => 0,
            (0, _) => self.timestamp.0,
            _ => before.idle_since_ms,
        };
        let terms = |one: &SignInPolicy| (one.second_factor, one.session_minutes, one.idle_minutes);
        if terms(&before) != terms(&new) {
            self.revoke_expired()?;
            self.team_changes.sessions = true;
        }
        let mut settings = settings::rows::read(self.connection)?;
        settings.sign_in = Some(new);
        settings::rows::write(self.connection, &settings)?;
        self.revoke_disallowed(None)?;
        Ok(self.record(
            author,
            AuditAction::SignInPolicyChanged,
            AuditRecord::default(),
        )?)
    }

    fn save_provider(&mut self, author: UserId, mut new: Provider) -> Result<(), CommandError> {
        // Clear these fields before the size check, so that the check has the same result on older
        // replicas, which do not know them.
        (new.approved_sync, new.refresh_groups) = (None, None);
        (new.confirmed_ms, new.unconfirmed) = (0, Vec::new());
        let mut held = None;
        if !is_valid(&new) {
            return Err(CommandRefusal::ProviderInvalid.into());
        }
        for mapping in &new.groups {
            if !groups::rows::exists(self.connection, mapping.id)? {
                return Err(CommandRefusal::NoSuchGroup.into());
            }
        }
        if new.id == 0 {
            if all(self.connection)?.len() >= limits::PROVIDERS_MAX {
                return Err(CommandRefusal::TooManyProviders.into());
            }
            new.id = self.next_id("SELECT max(id) FROM providers")?;
        } else {
            let stored = find(self.connection, new.id)?.ok_or(CommandRefusal::NoSuchProvider)?;
            if stored.openid().is_some() != new.openid().is_some() {
                return Err(CommandRefusal::ProviderInvalid.into());
            }
            if stored.version != new.version {
                return Err(CommandRefusal::ProviderChanged.into());
            }
            if !new.enabled {
                self.require_way_in(&policy(self.connection)?, new.id)?;
            }
            let claims = [&stored, &new].map(|one| one.openid().map(|one| &one.groups_claim));
            if !offboarding::keeps_tokens(&stored, &new) {
                self.discard_tokens(new.id)?;
            } else if claims[0] == claims[1] {
                new.refresh_groups = stored.refresh_groups;
            }
            let checks = |one: &Provider| one.openid().is_some_and(|one| one.checks_second_factor);
            if checks(&stored) && !checks(&new) {
                self.distrust_second_factor_of(new.id)?;
            }
            if self.rules.has(Rule::SAFE_SYNCS) && new.enabled {
                // Keep a sync that awaits approval. Otherwise, until the next sync ends, sign-ins
                // would deactivate accounts without the owner's approval.
                if new.is_synced() || !stored.is_synced() {
                    held.clone_from(&stored.held_sync);
                }
                if new.is_synced() && stored.is_synced() {
                    new.confirmed_ms = stored.last_confirmed_ms();
                    new.unconfirmed = stored.unconfirmed;
                }
            }
        }
        if self.rules.has(Rule::SAFE_SYNCS) && new.is_synced() && new.confirmed_ms == 0 {
            new.confirmed_ms = self.timestamp.0;
        }
        (new.version, new.compared_ms) = (self.slot.0, 0);
        (new.held_sync, new.approved_removals, new.sync_request) = (held, 0, 0);
        self.store_provider(new.id, &new)?;
        Ok(self.record(
            author,
            AuditAction::ProviderSaved,
            at_provider(NO_ONE, &new.name),
        )?)
    }

    /// Deleting a provider that does not exist succeeds, too.
    fn delete_provider(&mut self, author: UserId, id: u64) -> Result<(), CommandError> {
        let Some(stored) = find(self.connection, id)? else {
            return Ok(());
        };
        self.require_way_in(&policy(self.connection)?, id)?;
        self.store_provider(id, &Provider::default())?;
        self.delete_identity_states(id)?;
        self.connection
            .run("DELETE FROM identities WHERE provider = ?1", [to_sql(id)])?;
        Ok(self.record(
            author,
            AuditAction::ProviderDeleted,
            at_provider(NO_ONE, &stored.name),
        )?)
    }

    /// Rejects a change that would leave no sign-in method. `without` is a provider that is being removed,
    /// or 0.
    fn require_way_in(&self, policy: &SignInPolicy, without: u64) -> Result<(), CommandError> {
        let remains = |one: &Provider| one.enabled && one.id != without;
        match !policy.passwords_off || all(self.connection)?.iter().any(remains) {
            true => Ok(()),
            false => Err(CommandRefusal::ProviderNeeded.into()),
        }
    }

    pub(crate) fn store_provider(&self, id: u64, provider: &Provider) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO providers (id, provider) VALUES (?1, ?2)",
            params![to_sql(id), provider.encode_to_vec()],
        )
    }
}

fn is_minutes(minutes: u32) -> bool {
    minutes == 0 || limits::SIGN_IN_MINUTES.contains(&minutes)
}

/// The role with this number, if a provider may assign it: admin to guest.
pub(super) fn mappable_role(number: i32) -> Option<Role> {
    Role::from_number(number.into()).filter(|role| (Role::Admin..=Role::Guest).contains(role))
}

/// Checks a provider's name, sizes, roles and sync interval. Only the gateway parses its URLs,
/// filters and certificates.
fn is_valid(provider: &Provider) -> bool {
    let lists = [
        provider.allowed_domains.len(),
        provider.allowed_groups.len(),
        provider.roles.len(),
        provider.groups.len(),
    ];
    provider.encoded_len() <= limits::PROVIDER_BYTES_MAX
        && provider.kind.is_some()
        && !provider.name.trim().is_empty()
        && is_line(&provider.name, limits::SIGN_IN_NAME_CHARS_MAX)
        && lists
            .iter()
            .all(|count| *count <= limits::PROVIDER_LIST_MAX)
        && mappable_role(provider.default_role).is_some_and(|role| role >= Role::Member)
        && provider
            .roles
            .iter()
            .all(|one| mappable_role(one.role).is_some())
        && is_minutes(provider.sync_minutes())
}
