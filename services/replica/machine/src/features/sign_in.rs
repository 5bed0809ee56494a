//! Ways to sign in beyond a name and a password.
//!
//! Gateways verify codes, signatures and tokens. These commands decide what that is worth, in the order
//! of the log, so that it counts once in the whole cluster. docs/adr/0027 has the reasons. Tests:
//! tests/suite/features/sign_in.

mod factors;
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

/// Gives the sessions and addresses of an earlier release their rows, at the slot from which
/// [`crate::model::rules::Rule::SIGN_IN`] applies.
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
