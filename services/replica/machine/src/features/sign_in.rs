//! Signing in: passwords, two-factor authentication, identity providers and account recovery.
//!
//! Gateways verify codes, signatures and tokens ("proofs"). These commands decide, in log order,
//! what a verified proof allows, so that each proof is used only once in the whole cluster.
//! docs/adr/0027 has the reasons.
//! Tests: tests/suite/features/sign_in.

pub(crate) mod confirmations;
mod factors;
mod grants;
mod identities;
mod identity_profiles;
mod offboarding;
mod password_links;
mod passwords;
mod proofs;
pub(crate) mod providers;
pub(crate) mod queries;
mod recovery;
mod syncs;
mod tickets;

use proto::v1::AuditRecord;
use rusqlite::Connection;

use crate::model::ids::UserId;

/// Creates the `session_terms` and `account_addresses` rows for the data of an earlier release. Runs once,
/// when [`crate::model::rules::Rule::SIGN_IN`] takes effect.
pub(crate) fn adopt_earlier_state(connection: &Connection) -> rusqlite::Result<()> {
    connection.execute_batch(
        "INSERT OR IGNORE INTO session_terms (token_hash, created_ms, active_ms, confirmed_ms, strength)
         SELECT token_hash, created_ms, created_ms, 0, 0 FROM sessions
         WHERE token_hash NOT IN (SELECT token_hash FROM tokens)",
    )?;
    connection.execute_batch(
        "INSERT OR IGNORE INTO account_addresses (user, address, language)
         SELECT user, address, language FROM mail_addresses",
    )
}

fn at_provider(user: UserId, provider: &str) -> AuditRecord {
    AuditRecord {
        user: user.0,
        provider: provider.to_owned(),
        ..AuditRecord::default()
    }
}
