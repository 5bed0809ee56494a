//! Queries for accounts' credentials and sign-in methods, for gateways, admins and operators.
//! Tests: tests/suite/features/sign_in.

use proto::v1 as pb;
use proto::v1::get_credentials_request::Of;
use proto::v1::{
    AccountSignIn, CheckPasswordLinkResponse, Grants, LinkedAccount, Provider, SignInSummary,
};
use rusqlite::{Connection, Row, params};

use crate::features::credentials::{addresses, factors, identities, password_links};
use crate::features::groups;
use crate::features::sign_in::{grants, offboarding, providers, tickets};
use crate::model::error::{Error, QueryError, StorageError};
use crate::model::ids::{UserId, from_sql, to_sql, to_sql_saturating};
use crate::permissions::programs::is_program;
use crate::permissions::{Read, has_ended, reader_role};
use crate::shared::reader::{Caller, Reader, View, latest_time};
use crate::storage::sql::Sql as _;
use crate::{limits, names};
use QueryError::{Invalid, NotFound};

/// How a sign-in identifies an account.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccountKey {
    /// What the user typed: a name, or a confirmed email address.
    Name(String),
    User(UserId),
}

/// What a sign-in is verified against. Not `Debug`, because it contains the password's hash.
#[derive(Clone, PartialEq)]
pub struct Credentials {
    pub user: UserId,
    pub name: String,
    /// A PHC string; empty if no password is set.
    pub password: String,
    /// The slot at which the password was set; 0 if none is set.
    pub password_slot: u64,
    pub sign_in: AccountSignIn,
}

pub(super) fn of(connection: &Connection, user: UserId) -> Result<AccountSignIn, StorageError> {
    let (address, language) = addresses::of(connection, user)?;
    let mut identities = identities::of(connection, user)?;
    for identity in &mut identities {
        identity.state = Some(offboarding::state_of(connection, identity.provider, user)?);
    }
    Ok(AccountSignIn {
        factors: Some(factors::of(connection, user)?),
        address,
        language,
        identities,
        role: connection.value("SELECT role FROM accounts WHERE id = ?1", [user])?,
        tickets: tickets::of(connection, user)?,
    })
}

impl Reader {
    /// All identity providers, including their secrets.
    pub fn providers(&mut self) -> Result<View<Vec<Provider>>, Error> {
        self.read(providers::all)
    }

    /// The account that a password reset link is for. `None` unless the link is valid at the time `now_ms`.
    pub fn check_password_link(
        &mut self,
        secret_hash: &[u8],
        now_ms: u64,
    ) -> Result<View<Option<CheckPasswordLinkResponse>>, Error> {
        self.read(|connection| {
            let now_ms = latest_time(connection, now_ms)?;
            let link = password_links::find(connection, secret_hash, now_ms)?;
            Ok(link.map(|link| CheckPasswordLinkResponse {
                user: link.user.0,
                name: link.name,
            }))
        })
    }

    /// A page of the accounts that are linked to the provider, ordered by subject (the user's id at
    /// the provider), starting after the subject `after`.
    pub fn linked_accounts(
        &mut self,
        provider: u64,
        after: &str,
    ) -> Result<View<Vec<LinkedAccount>>, Error> {
        self.read(|connection| {
            let mapped = providers::find(connection, provider)?.unwrap_or_default().mapped_groups();
            let mut members = Vec::new();
            for &group in &mapped {
                members.push((group, groups::rows::members_of(connection, group)?));
            }
            let mut accounts = connection.rows(
                "SELECT i.provider, i.subject, i.user, i.address, i.absent, a.deactivated_slot = 0, a.role
                 FROM identities i CROSS JOIN accounts a ON a.id = i.user
                 WHERE i.provider = ?1 AND i.subject > ?2 ORDER BY i.subject LIMIT ?3",
                params![to_sql(provider), after, limits::SIGN_INS_LISTED_MAX as i64],
                |row| {
                    let mut identity = identities::from_row(row)?;
                    let mut state = offboarding::state_of(connection, provider, UserId(identity.user))?;
                    let has_refresh_token = !std::mem::take(&mut state.refresh_token).is_empty();
                    identity.state = Some(state);
                    let groups = members.iter();
                    let groups = groups.filter(|(_, users)| users.binary_search(&identity.user).is_ok());
                    let grants = Grants {
                        is_default_role: false,
                        role: row.get(6)?,
                        groups: groups.map(|(group, _)| *group).collect(),
                    };
                    Ok(LinkedAccount {
                        identity: Some(identity),
                        active: row.get(5)?,
                        grants: Some(grants),
                        has_refresh_token,
                        granted: None,
                    })
                },
            )?;
            for account in &mut accounts {
                let user = UserId(account.identity.as_ref().map_or(0, |one| one.user));
                account.granted = grants::granted(connection, provider, user)?;
                if let Some(granted) = &mut account.granted {
                    granted.groups.retain(|group| mapped.contains(group));
                }
            }
            Ok(accounts)
        })
    }

    /// Counts the provider's accounts that have access but no refresh token.
    pub fn unchecked_accounts(&mut self, provider: u64) -> Result<View<u32>, Error> {
        self.read(|connection| {
            Ok(connection.value(
                "SELECT count(*) FROM identities i CROSS JOIN accounts a ON a.id = i.user
                 WHERE i.provider = ?1 AND a.deactivated_slot = 0 AND NOT EXISTS (
                   SELECT 1 FROM identity_states s WHERE s.provider = ?1 AND s.user = i.user
                     AND (s.rejected = 1 OR s.refresh_token <> ''))",
                [to_sql(provider)],
            )?)
        })
    }

    /// The sign-in methods of up to `limit` users with an id above `after`, without integrations. `None` if
    /// the caller may not see them.
    pub fn sign_ins(
        &mut self,
        caller: Caller,
        after: u64,
        limit: usize,
    ) -> Result<View<Option<Vec<SignInSummary>>>, Error> {
        self.read(|connection| {
            if let Caller::User(user) = caller
                && reader_role(connection, user, Read::SignIns)?.is_none()
            {
                return Ok(None);
            }
            let mut statement = connection.prepare_cached(
                "SELECT id, name, deactivated_slot = 0, password <> '' FROM accounts
                 WHERE id > ?1 ORDER BY id",
            )?;
            let mut rows = statement.query([to_sql_saturating(after)])?;
            let mut people = Vec::new();
            while people.len() < limit
                && let Some(row) = rows.next()?
            {
                people.extend(summary(connection, row)?);
            }
            Ok(Some(people))
        })
    }

    /// For operators: the sign-in methods of the user with this name, even if deactivated.
    pub fn sign_in_by_name(&mut self, name: &str) -> Result<View<Option<SignInSummary>>, Error> {
        self.read(|connection| {
            let mut statement = connection.prepare_cached(
                "SELECT id, name, deactivated_slot = 0, password <> '' FROM accounts
                 WHERE name_folded IN (?1, ?2) ORDER BY name_folded = ?1 DESC",
            )?;
            let mut rows = statement.query(names::keys(name))?;
            rows.next()?
                .map_or(Ok(None), |row| summary(connection, row))
        })
    }

    /// The account's credentials. `None` if it does not exist, is deactivated, or belongs to an integration.
    pub fn credentials(&mut self, key: &AccountKey) -> Result<View<Option<Credentials>>, Error> {
        let columns = "SELECT a.id, a.name, a.password, a.password_slot
             FROM accounts a
             WHERE a.deactivated_slot = 0";
        let credentials = |row: &Row<'_>| {
            Ok(Credentials {
                user: UserId(from_sql(row.get(0)?)),
                name: row.get(1)?,
                password: row.get(2)?,
                password_slot: from_sql(row.get(3)?),
                sign_in: AccountSignIn::default(),
            })
        };
        self.read(|connection| {
            // Try the email address first, or anyone could take an address as their name and lock its owner
            // out.
            let by_address = match key {
                AccountKey::Name(typed) => {
                    match addresses::holders(connection, typed.trim(), true)?[..] {
                        [user] => Some(AccountKey::User(user)),
                        _ => None,
                    }
                }
                AccountKey::User(_) => None,
            };
            let found: Option<Credentials> = match by_address.as_ref().unwrap_or(key) {
                AccountKey::Name(name) => connection.find_row(
                    &format!(
                        "{columns} AND a.name_folded IN (?1, ?2) ORDER BY a.name_folded = ?1 DESC"
                    ),
                    names::keys(name),
                    credentials,
                )?,
                AccountKey::User(user) => {
                    connection.find_row(&format!("{columns} AND a.id = ?1"), [user], credentials)?
                }
            };
            match found {
                Some(found)
                    if is_program(connection, found.user)?
                        || has_ended(connection, found.user)? =>
                {
                    Ok(None)
                }
                Some(found) => Ok(Some(Credentials {
                    sign_in: of(connection, found.user)?,
                    ..found
                })),
                None => Ok(None),
            }
        })
    }
}

/// Reads the columns id, name, whether the account is active, and whether it has a password. `None` for an
/// integration.
fn summary(connection: &Connection, row: &Row<'_>) -> Result<Option<SignInSummary>, StorageError> {
    let user = UserId(from_sql(row.get(0)?));
    if is_program(connection, user)? {
        return Ok(None);
    }
    let sign_in = of(connection, user)?;
    Ok(Some(SignInSummary {
        user: user.0,
        name: row.get(1)?,
        role: sign_in.role,
        active: row.get(2)?,
        has_password: row.get(3)?,
        has_second_factor: sign_in.has_second_factor(),
        providers: sign_in.identities.iter().map(|one| one.provider).collect(),
        is_rejected: sign_in
            .identities
            .iter()
            .filter_map(|one| one.state.as_ref())
            .any(|one| one.is_rejected),
        address: sign_in.address,
    }))
}

pub(crate) fn credentials(
    reader: &mut Reader,
    request: pb::GetCredentialsRequest,
) -> Result<pb::GetCredentialsResponse, QueryError> {
    let key = match request.of {
        Some(Of::Name(name)) => AccountKey::Name(name),
        Some(Of::User(user)) => AccountKey::User(UserId(user)),
        None => {
            return Err(Invalid(
                "the `of` field is missing: specify a name or a user".to_owned(),
            ));
        }
    };
    let credentials = reader.credentials(&key)?.value.ok_or(NotFound("person"))?;
    Ok(pb::GetCredentialsResponse {
        user: credentials.user.0,
        name: credentials.name,
        password: credentials.password,
        password_slot: credentials.password_slot,
        sign_in: Some(credentials.sign_in),
    })
}
