//! Applies the role and group mappings of an identity provider.
//!
//! Must hold: a provider takes away only what it has granted or confirmed, and never changes an
//! owner's role. Tests: tests/suite/features/sign_in/grants.rs.

use prost::Message as _;
use proto::v1::{AuditAction, AuditRecord, Grants, Provider, TeamChanges};
use rusqlite::{Connection, params};

use crate::features::sign_in::at_provider;
use crate::features::sign_in::providers::mappable_role;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, UserId, to_sql};
use crate::model::roles::Role;
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// What the provider last granted the account. `None` before `Rule::CONFIRMED_GRANTS`, when every
/// mapped role and group counts as the provider's.
pub(super) fn granted(
    connection: &Connection,
    provider: u64,
    user: UserId,
) -> Result<Option<Grants>, StorageError> {
    let query = "SELECT granted FROM confirmations WHERE user = ?1 AND provider = ?2";
    encoded::read(connection, query, params![user, to_sql(provider)])
}

impl Context<'_> {
    /// Takes away everything that the provider has granted. The audit log shows `reason`.
    pub(super) fn withdraw_grants(
        &mut self,
        user: UserId,
        provider: &Provider,
        reason: &str,
    ) -> Result<(), CommandError> {
        let about = AuditRecord {
            reason: reason.to_owned(),
            ..at_provider(user, &provider.name)
        };
        self.grant(user, provider, &provider.default_grants(), false, about)
    }

    /// Applies the provider's role and groups. With `only_adds`, the account is not demoted or removed from
    /// groups.
    pub(super) fn grant(
        &mut self,
        user: UserId,
        provider: &Provider,
        grants: &Grants,
        only_adds: bool,
        about: AuditRecord,
    ) -> Result<(), CommandError> {
        let earlier = granted(self.connection, provider.id, user)?;
        let before = self.known_account(user)?.role;
        let may_demote = |one: &Grants| one.covers_role(before.to_wire().into());
        if let Some(role) = mappable_role(grants.role)
            && before != Role::Owner
            && !(before == Role::Guest && grants.is_default_role)
            && (role < before || role > before && !only_adds && earlier.iter().all(may_demote))
        {
            self.store_role(user, role)?;
            let granted = AuditRecord {
                role: role.to_wire().into(),
                ..about.clone()
            };
            self.record_numbered(3, NO_ONE, AuditAction::RoleChanged, granted)?;
        }
        let mapped = provider.mapped_groups();
        let mut has_changed = false;
        for &group in &mapped {
            let is_member = grants.groups.contains(&group);
            if is_member || !only_adds && earlier.iter().all(|one| one.groups.contains(&group)) {
                has_changed |= self.set_group_member(group, user, is_member)?;
            }
        }
        if has_changed {
            self.team_changes.include(&TeamChanges {
                groups: true,
                ..TeamChanges::default()
            });
            self.record_numbered(4, NO_ONE, AuditAction::GroupsMapped, about)?;
        }
        if let Some(mut granted) = earlier {
            // What a deleted mapping granted stays the provider's, in case the mapping returns.
            if mappable_role(grants.role).is_some() {
                granted.role = grants.role;
            }
            granted.groups.retain(|group| !mapped.contains(group));
            let confirmed = mapped.iter().filter(|group| grants.groups.contains(group));
            granted.groups.extend(confirmed);
            granted.groups.sort_unstable();
            self.connection.run(
                "UPDATE confirmations SET granted = ?3 WHERE user = ?1 AND provider = ?2",
                params![user, to_sql(provider.id), granted.encode_to_vec()],
            )?;
        }
        Ok(())
    }
}
