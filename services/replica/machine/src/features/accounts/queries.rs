//! Finds accounts and their profiles, by id, email address or session.

use std::collections::BTreeSet;

use proto::v1 as pb;
use proto::v1::{
    GetSessionResponse, ListPeopleResponse, PersonInfo, Profile, ProfileDetails, Selection,
};
use rusqlite::{Connection, Row, params};

use crate::features::accounts::erased::Erased;
use crate::features::credentials::addresses;
use crate::features::sessions::terms;
use crate::limits::{self, PEOPLE_REQUESTED_MAX};
use crate::model::error::{Error, QueryError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::roles::Role;
use crate::permissions::bot_admins::is_suspended;
use crate::permissions::bots::{is_granted, sees_everyone};
use crate::permissions::programs::is_valid_session;
use crate::permissions::{Read, has_ended, known_accounts, reader_role, share_a_room};
use crate::shared::reader::{Caller, Reader, View};
use crate::shared::selection;
use crate::storage::encoded;
use QueryError::Invalid;

/// The columns that [`profile_of`] reads, from the table `accounts a`.
pub(crate) const PROFILE_COLUMNS: &str = "a.role, a.password <> '', a.profile";

/// Reads a profile from a row whose [`PROFILE_COLUMNS`] start at the index `first`.
pub(crate) fn profile_of(row: &Row<'_>, first: usize) -> Result<Profile, StorageError> {
    let number = row.get(first)?;
    let role = Role::from_number(number)
        .ok_or_else(|| StorageError::Damaged(format!("unknown role {number} of an account")))?;
    let details: ProfileDetails = encoded::decode(row.get_ref(first + 2)?)?;
    Ok(Profile {
        role: role.to_wire().into(),
        has_password: row.get(first + 1)?,
        colour: details.colour,
        status: details.status.clone(),
        details: Some(details),
    })
}

/// Reads a row with the id, the name, whether the account is active, and [`PROFILE_COLUMNS`].
fn person_of(connection: &Connection, row: &Row<'_>) -> Result<PersonInfo, StorageError> {
    let (user, active): (u64, bool) = (from_sql(row.get(0)?), row.get(2)?);
    let profile = profile_of(row, 3)?;
    Ok(PersonInfo {
        user,
        name: row.get(1)?,
        active,
        erased: !active && Erased::of(connection, UserId(user))? != Erased::Nothing,
        role: profile.role,
        colour: profile.colour,
        status: profile.status,
        details: profile.details,
    })
}

/// The `users` that `caller` can see, ordered by id.
pub(crate) fn some_people(
    connection: &Connection,
    caller: Caller,
    users: &[u64],
) -> Result<Vec<PersonInfo>, StorageError> {
    let only_shared_with = match caller {
        Caller::Gateway => None,
        Caller::User(caller) => match reader_role(connection, caller, Read::People)? {
            None => return Ok(Vec::new()),
            Some(role) => (!sees_everyone(connection, caller, role)?).then_some(caller),
        },
    };
    let mut statement = connection.prepare_cached(&format!(
        "SELECT a.id, a.name, a.deactivated_slot = 0, {PROFILE_COLUMNS}
                 FROM accounts a WHERE a.id = ?1"
    ))?;
    let mut people = Vec::new();
    for user in users.iter().copied().collect::<BTreeSet<u64>>() {
        let mut found = statement.query([to_sql(user)])?;
        let Some(row) = found.next()? else { continue };
        let is_visible = match only_shared_with {
            Some(caller) if caller.0 != user => share_a_room(connection, caller, UserId(user))?,
            _ => true,
        };
        if is_visible {
            people.push(person_of(connection, row)?);
        }
    }
    Ok(people)
}

impl Reader {
    /// Finds a session by the SHA-256 of its token. `None` if it does not exist or was revoked.
    pub fn session(
        &mut self,
        token_hash: &[u8],
    ) -> Result<View<Option<GetSessionResponse>>, Error> {
        self.read(|connection| {
            let mut statement = connection.prepare_cached(&format!(
                "SELECT s.user, a.name, {PROFILE_COLUMNS}, ifnull(t.scope, 0), ifnull(t.until_ms, 0)
                 FROM sessions s CROSS JOIN accounts a ON a.id = s.user
                 LEFT JOIN tokens t ON t.token_hash = s.token_hash
                 WHERE s.token_hash = ?1 AND a.deactivated_slot = 0
                   AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = a.id AND rejected = 1)"
            ))?;
            let mut found = statement.query([token_hash])?;
            let Some(row) = found.next()? else {
                return Ok(None);
            };
            let user = UserId(from_sql(row.get(0)?));
            if !is_valid_session(connection, user, token_hash)? || is_suspended(connection, user)? || has_ended(connection, user)? {
                return Ok(None);
            }
            Ok(Some(GetSessionResponse {
                user: user.0,
                name: row.get(1)?,
                profile: Some(profile_of(row, 2)?),
                scope: row.get(5)?,
                until_ms: from_sql(row.get(6)?),
                terms: terms::of(connection, user, token_hash)?,
            }))
        })
    }

    /// The accounts that `caller` can see, by id; at most [`limits::MEMBERS_LISTED_MAX`]. See
    /// `known_accounts`.
    pub fn people(&mut self, caller: UserId) -> Result<View<Vec<PersonInfo>>, Error> {
        self.first_people(caller, limits::MEMBERS_LISTED_MAX as i64)
    }

    pub(super) fn first_people(
        &mut self,
        caller: UserId,
        limit: i64,
    ) -> Result<View<Vec<PersonInfo>>, Error> {
        self.read(|connection| {
            let condition = known_accounts(connection, caller)?;
            let mut statement = connection.prepare_cached(&format!(
                "SELECT a.id, a.name, a.deactivated_slot = 0, {PROFILE_COLUMNS}
                 FROM accounts a
                 WHERE {condition} ORDER BY a.id LIMIT ?2"
            ))?;
            let mut found = statement.query(params![caller, limit])?;
            let mut people = Vec::new();
            while let Some(row) = found.next()? {
                people.push(person_of(connection, row)?);
            }
            Ok(people)
        })
    }

    /// Like [`Self::people`], but only those among `users`.
    pub fn some_people(
        &mut self,
        caller: Caller,
        users: &[u64],
    ) -> Result<View<Vec<PersonInfo>>, Error> {
        self.read(|connection| some_people(connection, caller, users))
    }

    /// The active account with this confirmed email address, if there is exactly one and `caller` can see it.
    /// `None` if the caller may not look up email addresses.
    pub fn person_by_address(
        &mut self,
        caller: UserId,
        address: &str,
    ) -> Result<View<Option<Vec<PersonInfo>>>, Error> {
        self.read(|connection| {
            if reader_role(connection, caller, Read::Addresses)?.is_none() {
                return Ok(None);
            }
            Ok(Some(
                match addresses::holders(connection, address, true)?[..] {
                    [user] => some_people(connection, Caller::User(caller), &[user.0])?,
                    _ => Vec::new(),
                },
            ))
        })
    }

    /// See [`pb::GetEmailAddressesRequest`].
    pub fn email_addresses(
        &mut self,
        request: &pb::GetEmailAddressesRequest,
    ) -> Result<pb::GetEmailAddressesResponse, QueryError> {
        if request.people.len() > PEOPLE_REQUESTED_MAX {
            return Err(Invalid(format!("people: at most {PEOPLE_REQUESTED_MAX}")));
        }
        let (bot, needed) = (UserId(request.user), pb::BotPermission::EmailAddresses);
        let view = self.read(|connection| {
            let mut found = Vec::new();
            if let Some(role) = reader_role(connection, bot, Read::Addresses)?
                && is_granted(connection, bot, role, needed)?
            {
                let visible = some_people(connection, Caller::User(bot), &request.people)?;
                for user in &request.people {
                    let is_shown = visible.iter().any(|one| one.user == *user && one.active);
                    found.push(match is_shown {
                        true => addresses::of(connection, UserId(*user))?.0,
                        false => String::new(),
                    });
                }
            }
            Ok(pb::GetEmailAddressesResponse { addresses: found })
        })?;
        Ok(view.value)
    }

    /// Lists the selected accounts. Only a search by name reads all accounts, and it decodes only the
    /// profiles that it returns.
    pub(crate) fn select_people(
        &mut self,
        user: UserId,
        selection: Option<&Selection>,
    ) -> Result<ListPeopleResponse, Error> {
        let (caller, max) = (Caller::User(user), limits::MEMBERS_LISTED_MAX);
        let candidates = match selection {
            None => self.first_people(user, max as i64 + 1)?,
            Some(selection) if !selection.ids.is_empty() => {
                self.some_people(caller, &selection.ids)?
            }
            Some(selection) if selection.text.is_empty() => self.first_people(
                user,
                i64::from(selection.offset) + i64::from(selection.limit) + 1,
            )?,
            Some(_) => {
                // Every account is a member of the cluster room, which reports on the replicas. So
                // its member list has all names.
                let names = self
                    .members(caller, RoomId::CLUSTER)?
                    .value
                    .unwrap_or_default();
                let (found, has_more) =
                    selection::select(names, selection, max, |one| (one.user, &one.name));
                let ids: Vec<u64> = found.iter().map(|one| one.user).collect();
                let mut people = self.some_people(caller, &ids)?.value;
                people.sort_by_cached_key(|one| ids.iter().position(|id| *id == one.user));
                return Ok(ListPeopleResponse { people, has_more });
            }
        };
        let (people, has_more) = selection::select(candidates.value, selection, max, |one| {
            (one.user, &one.name)
        });
        Ok(ListPeopleResponse { people, has_more })
    }
}

pub(crate) fn people(
    reader: &mut Reader,
    request: &pb::GetPeopleRequest,
) -> Result<pb::ListPeopleResponse, QueryError> {
    if request.people.len() > PEOPLE_REQUESTED_MAX {
        return Err(Invalid(format!("people: at most {PEOPLE_REQUESTED_MAX}")));
    }
    let caller = Caller::from_wire(request.user);
    let mut people = reader.some_people(caller, &request.people)?.value;
    if request.authors {
        let mut others = request.people.clone();
        others.retain(|user| people.iter().all(|person| person.user != *user));
        people.extend(reader.authors(UserId(request.user), &others)?.value);
    }
    Ok(pb::ListPeopleResponse {
        people,
        has_more: false,
    })
}
