//! Stored password reset links, and whether they are still valid.

use rusqlite::{Connection, params};

use crate::features::settings::rows::policy;
use crate::model::error::StorageError;
use crate::model::ids::{UserId, from_sql, to_sql_saturating};
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

/// How a link reaches its user. The numbers are stored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Origin {
    Mail = 1,
    /// An owner or an operator passes the link on.
    Helper = 2,
    /// An admin has it emailed, and does not see it.
    HelperMail = 3,
}

/// A password reset link that is still valid.
pub(crate) struct Link {
    pub(crate) user: UserId,
    pub(crate) name: String,
    pub(crate) is_mailed: bool,
}

pub(crate) fn find(
    connection: &Connection,
    secret_hash: &[u8],
    now_ms: u64,
) -> Result<Option<Link>, StorageError> {
    let found = connection.find_row(
        "SELECT l.user, a.name, l.origin, a.role, iif(l.created_by = 0, 1, ifnull(c.role, 0))
         FROM password_links l CROSS JOIN accounts a ON a.id = l.user
         LEFT JOIN accounts c ON c.id = l.created_by AND c.deactivated_slot = 0
           AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = c.id AND rejected = 1)
         WHERE l.secret_hash = ?1 AND l.until_ms > ?2 AND a.deactivated_slot = 0",
        params![secret_hash, to_sql_saturating(now_ms)],
        |row| {
            let link = Link {
                user: UserId(from_sql(row.get(0)?)),
                name: row.get(1)?,
                is_mailed: row.get::<_, i64>(2)? != Origin::Helper as i64,
            };
            let roles = Role::from_number(row.get(3)?).zip(Role::from_number(row.get(4)?));
            Ok(roles.map(|roles| (link, roles)))
        },
    )?;
    // The query gives a link without a creator (from an operator, or sent by email) the owner role
    // as `author_role`.
    let Some((link, (role, author_role))) = found.flatten() else {
        return Ok(None);
    };
    let may_know_it = link.is_mailed
        || author_role == Role::Owner
        || !active_rules::stored(connection)?.has(Rule::NO_ESCALATION);
    let is_valid = may_know_it
        && author_role.may_manage(role)
        && policy(connection)?.allows_password(role.to_wire());
    Ok(is_valid.then_some(link))
}

impl Context<'_> {
    pub(crate) fn delete_password_links(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .run("DELETE FROM password_links WHERE user = ?1", [user])
    }
}
