//! Finds the users for whom an identity provider no longer vouches: no sync can recheck them, and they
//! have no session. They may have left, so they get no email notifications until they sign in again.
//!
//! Tests: tests/suite/features/sign_in/offboarding.rs.

use proto::v1::Provider;
use rusqlite::{Connection, params};

use crate::features::credentials::identities;
use crate::model::error::StorageError;
use crate::model::ids::{UserId, to_sql};
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// The enabled providers that decide who has access. Read once for all users of a query.
pub(crate) struct Unverified(Vec<Provider>);

impl Unverified {
    /// Reads the rows itself, because the feature `sign_in` depends on this one and on `notifications`.
    pub(crate) fn read(connection: &Connection) -> Result<Self, StorageError> {
        let query = "SELECT id FROM providers WHERE provider <> x''";
        let mut providers = Vec::new();
        for id in connection.rows(query, [], |row| row.get::<_, i64>(0))? {
            let query = "SELECT provider FROM providers WHERE id = ?1";
            let provider: Option<Provider> = encoded::read(connection, query, [id])?;
            providers.extend(provider.filter(|one| one.enabled && one.governs_accounts()));
        }
        Ok(Self(providers))
    }

    pub(crate) fn contains(&self, connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
        if self.0.is_empty() || has_session(connection, user)? {
            return Ok(false);
        }
        for identity in identities::of(connection, user)? {
            if let Some(provider) = self.0.iter().find(|one| one.id == identity.provider)
                && !can_recheck(connection, provider, user)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

impl Context<'_> {
    /// Wakes the email job if the session that is about to start may resume a user's emails.
    pub(crate) fn resume_emails(&mut self, user: UserId) -> rusqlite::Result<()> {
        self.jobs_changed |= !has_session(self.connection, user)?
            && !identities::of(self.connection, user)?.is_empty();
        Ok(())
    }
}

/// An access token does not count, because session timeouts do not apply to it.
fn has_session(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM sessions s WHERE s.user = ?1
           AND NOT EXISTS (SELECT 1 FROM tokens t WHERE t.token_hash = s.token_hash)",
        [user],
    )
}

fn can_recheck(
    connection: &Connection,
    provider: &Provider,
    user: UserId,
) -> rusqlite::Result<bool> {
    if provider.directory().is_some() {
        return Ok(provider.sync_minutes() > 0);
    }
    connection.exists(
        "SELECT 1 FROM identity_states WHERE provider = ?1 AND user = ?2 AND refresh_token <> ''",
        params![to_sql(provider.id), user],
    )
}
