//! Accounts: their profiles, credentials and sessions, and the settings and invitations of the
//! workspace.

use std::collections::BTreeSet;

use proto::v1::{
    AccountSignIn, CheckInvitationResponse, GetSessionResponse, GetSettingsResponse,
    GetTeamResponse, InvitationInfo, InvitationState, PersonInfo, Profile, ProfileDetails,
    SessionInfo, SignUpMode,
};
use rusqlite::{Connection, Row, params};

use crate::features::accounts::sign_up;
use crate::features::credentials::addresses;
use crate::features::retention::erased_accounts::Erased;
use crate::features::sessions::terms;
use crate::features::{invitations, settings, sign_in};
use crate::model::error::{Error, StorageError};
use crate::model::ids::{UserId, from_sql, to_sql};
use crate::model::roles::Role;
use crate::permissions::programs::{is_program, is_valid_session};
use crate::permissions::{Read, known_accounts, reader_role, share_a_room};
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::encoded;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

/// How a sign-in names an account.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccountKey {
    /// As the user typed it: a name, or a confirmed address.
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

/// Sessions and access tokens of a user.
const LISTED_MAX: i64 = limits::SESSIONS_MAX + limits::TOKENS_PER_PERSON_MAX;

/// The columns that [`profile_of`] reads, from the table `accounts a`.
pub(crate) const PROFILE_COLUMNS: &str = "a.role, a.password <> '', a.profile";

/// `first`: the position of [`PROFILE_COLUMNS`] in the row.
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

/// From a row with id, name, whether the account is active, and [`PROFILE_COLUMNS`].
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

/// Those among `users` that `caller` can see, by id.
fn some_people(
    connection: &Connection,
    caller: Caller,
    users: &[u64],
) -> Result<Vec<PersonInfo>, StorageError> {
    let only_shared_with = match caller {
        Caller::Gateway => None,
        Caller::User(caller) => match reader_role(connection, caller, Read::People)? {
            None => return Ok(Vec::new()),
            Some(role) => (!role.is_insider()).then_some(caller),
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

/// The time at which invitations are judged: the caller's, unless the log is ahead of it.
pub(crate) fn latest_time(connection: &Connection, now_ms: u64) -> rusqlite::Result<u64> {
    let applied: Option<i64> =
        connection.find_value("SELECT timestamp FROM applied WHERE id = 1", [])?;
    Ok(now_ms.max(applied.map_or(0, from_sql)))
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
                 WHERE s.token_hash = ?1 AND a.deactivated_slot = 0"
            ))?;
            let mut found = statement.query([token_hash])?;
            let Some(row) = found.next()? else {
                return Ok(None);
            };
            let user = UserId(from_sql(row.get(0)?));
            if !is_valid_session(connection, user, token_hash)? {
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

    /// `None` if the account does not exist, is deactivated, or was made for a program.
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
            // An address comes first, or anyone could take it as a name and lock its owner out.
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
                Some(found) if is_program(connection, found.user)? => Ok(None),
                Some(found) => Ok(Some(Credentials {
                    sign_in: sign_in::queries::of(connection, found.user)?,
                    ..found
                })),
                None => Ok(None),
            }
        })
    }

    /// A user's sessions, the newest first.
    pub fn sessions(&mut self, user: UserId) -> Result<View<Vec<SessionInfo>>, Error> {
        self.read(|connection| {
            if reader_role(connection, user, Read::Own)?.is_none() {
                return Ok(Vec::new());
            }
            let stored: Vec<SessionInfo> = connection.rows(
                "SELECT s.token_hash, s.created_ms, s.device, ifnull(t.scope, 0),
                        ifnull(t.until_ms, 0), ifnull(u.used_ms, 0)
                 FROM sessions s LEFT JOIN tokens t ON t.token_hash = s.token_hash
                 LEFT JOIN token_uses u ON u.token_hash = s.token_hash
                 WHERE s.user = ?1 ORDER BY s.created_slot DESC, s.token_hash LIMIT ?2",
                params![user, LISTED_MAX],
                |row| {
                    Ok(SessionInfo {
                        token_hash: row.get(0)?,
                        created_ms: from_sql(row.get(1)?),
                        device: row.get(2)?,
                        scope: row.get(3)?,
                        until_ms: from_sql(row.get(4)?),
                        used_ms: from_sql(row.get(5)?),
                    })
                },
            )?;
            let mut sessions = Vec::new();
            for session in stored {
                if is_valid_session(connection, user, &session.token_hash)? {
                    sessions.push(session);
                }
            }
            Ok(sessions)
        })
    }

    /// The accounts that `caller` can see, by id; at most [`limits::MEMBERS_LISTED_MAX`]. Guests
    /// and bots see those with whom they share a room.
    pub fn people(&mut self, caller: UserId) -> Result<View<Vec<PersonInfo>>, Error> {
        self.first_people(caller, limits::MEMBERS_LISTED_MAX as i64)
    }

    pub(crate) fn first_people(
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

    /// As [`Self::people`], but only those among `users`.
    pub fn some_people(
        &mut self,
        caller: Caller,
        users: &[u64],
    ) -> Result<View<Vec<PersonInfo>>, Error> {
        self.read(|connection| some_people(connection, caller, users))
    }

    /// The active account with this confirmed address, if it is the only one and `caller` can see it.
    /// `None` if the caller has no permission to search.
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

    /// The settings that need an account. Public rooms do not exist for guests and bots.
    pub fn team(&mut self, caller: UserId) -> Result<View<GetTeamResponse>, Error> {
        self.read(|connection| {
            let Some(role) = reader_role(connection, caller, Read::Own)? else {
                return Ok(GetTeamResponse::default());
            };
            let stored = settings::commands::read(connection)?;
            let mut default_rooms = Vec::new();
            for room in stored.default_rooms {
                if role.is_insider() && settings::commands::is_open_to_newcomers(connection, room)?
                {
                    default_rooms.push(room);
                }
            }
            Ok(GetTeamResponse {
                default_rooms,
                call_url: stored.call_url,
            })
        })
    }

    /// What a sign-up with this invitation would find at the time `now_ms`.
    pub fn check_invitation(
        &mut self,
        secret_hash: &[u8],
        now_ms: u64,
    ) -> Result<View<CheckInvitationResponse>, Error> {
        self.read(|connection| {
            let mut response = CheckInvitationResponse::default();
            let now_ms = latest_time(connection, now_ms)?;
            let Some(invitation) = invitations::commands::find(connection, secret_hash, now_ms)? else {
                return Ok(response);
            };
            // The same conditions as in `Context::may_still_invite`.
            let may_invite = connection.exists(
                "SELECT 1 FROM accounts a
                 WHERE a.id = ?1 AND a.role <= 2 AND a.deactivated_slot = 0
                   AND (?2 IS NULL OR EXISTS (SELECT 1 FROM members WHERE room = ?2 AND user = ?1))",
                params![invitation.inviter, invitation.room],
            )?;
            let settings = settings::commands::read(connection)?;
            let is_closed = settings.sign_up() == SignUpMode::Closed
                || settings.sign_in.as_ref().is_some_and(|one| one.passwords_off);
            response.set_state(match invitation.state {
                InvitationState::Valid if !may_invite => InvitationState::Revoked,
                InvitationState::Valid if is_closed => InvitationState::Closed,
                state => state,
            });
            if response.state() == InvitationState::Valid {
                response.set_role(invitation.role.to_wire());
                response.team = settings.team;
            }
            Ok(response)
        })
    }

    pub fn settings(&mut self) -> Result<View<GetSettingsResponse>, Error> {
        self.read(|connection| {
            let stored = settings::commands::read(connection)?;
            Ok(GetSettingsResponse {
                sign_up: stored.sign_up,
                team: stored.team.clone(),
                settings: Some(stored),
                providers: Vec::new(),
                has_accounts: connection.exists("SELECT 1 FROM accounts LIMIT 1", [])?
                    && !sign_up::awaits_owner(connection)?,
            })
        })
    }

    /// The valid invitations, the newest first. `None` if `caller` has no permission to see them.
    /// An invitation to a private room is listed without the room if `caller` is not in it.
    pub fn invitations(
        &mut self,
        caller: UserId,
    ) -> Result<View<Option<Vec<InvitationInfo>>>, Error> {
        self.invitations_at(caller, 0)
    }

    /// As [`Self::invitations`], without those that have expired at the time `now_ms`.
    pub fn invitations_at(
        &mut self,
        caller: UserId,
        now_ms: u64,
    ) -> Result<View<Option<Vec<InvitationInfo>>>, Error> {
        self.read(|connection| {
            if reader_role(connection, caller, Read::Invitations)?.is_none() {
                return Ok(None);
            }
            let now_ms = i64::try_from(latest_time(connection, now_ms)?).unwrap_or(i64::MAX);
            let invitations = connection.rows(
                // The same conditions as in `Context::may_still_invite`.
                "SELECT i.id, a.name, i.created_ms, i.uses_left, i.role,
                        iif(r.kind = 1 OR EXISTS (SELECT 1 FROM members m
                                                  WHERE m.room = i.room AND m.user = ?2),
                            i.room, 0),
                        ifnull(t.until_ms, 0), ifnull(t.unlimited, 0), ifnull(e.address, '')
                 FROM invitations i CROSS JOIN accounts a ON a.id = i.created_by
                 LEFT JOIN rooms r ON r.id = i.room
                 LEFT JOIN invitation_terms t ON t.invitation = i.id
                 LEFT JOIN invitation_addresses e ON e.invitation = i.id
                 WHERE i.uses_left > 0 AND a.role <= 2 AND a.deactivated_slot = 0
                   AND ifnull(t.until_ms, 0) NOT BETWEEN 1 AND ?3
                   AND (i.room = 0 OR EXISTS (SELECT 1 FROM members m
                                              WHERE m.room = i.room AND m.user = a.id))
                 ORDER BY i.id DESC LIMIT ?1",
                params![limits::INVITATIONS_LISTED_MAX as i64, caller, now_ms],
                |row| {
                    Ok(InvitationInfo {
                        invitation: from_sql(row.get(0)?),
                        created_by: row.get(1)?,
                        created_ms: from_sql(row.get(2)?),
                        uses_left: row.get(3)?,
                        role: row.get(4)?,
                        room: from_sql(row.get(5)?),
                        until_ms: from_sql(row.get(6)?),
                        unlimited: row.get(7)?,
                        address: row.get(8)?,
                    })
                },
            )?;
            Ok(Some(invitations))
        })
    }
}
