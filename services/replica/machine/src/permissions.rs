//! The permissions of accounts, and the one that each read needs. policy.rs assigns them to commands.
//!
//! A permission says which accounts have it, and in which rooms it never applies. An exhaustive `match`
//! assigns permissions, so a new command or read does not compile without one. Two more rules apply: which
//! rooms an account can see ([`can_see_room`]), and which accounts an admin manages ([`Role::may_manage`]).
//! An admin can grant further permissions to [`bots`].
//!
//! Must hold: a right is checked when it is used, not when it was granted. For example, an admin
//! creates an invitation to a private room and is then removed from that room. The invitation must
//! stop working, or the admin could return with it under another name
//! (`Context::may_still_invite`). [`programs`] has the same rule for webhooks.
//!
//! Gateways do not link this crate. They check two permissions by role alone: who may stop replicas
//! in a demo (as [`Allowed::Admins`]), and who sees the presence of everyone (as
//! [`Allowed::Insiders`]).
//!
//! Tests: tests/suite/commands/permissions.rs repeats the table by hand and compares each cell with
//! the state machine. docs/protocol.md has it for client authors.

pub(crate) mod bot_admins;
pub(crate) mod bots;
pub(crate) mod programs;

use proto::v1::TeamSettings;
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{UserId, from_sql};
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::{Rule, Rules};
use crate::storage::sql::Sql as _;
use crate::storage::{clock, encoded};

/// Which accounts have a permission. Except for [`Self::Anonymous`], they must be active.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Allowed {
    /// Needs no account: for example a sign-up, or a command that a gateway or replica sends on its
    /// own behalf.
    Anonymous,
    AnyAccount,
    /// All except guests and bots.
    Insiders,
    /// Moderators and above, and the room's managers unless they are guests or bots.
    Managers,
    Moderators,
    Admins,
    Owners,
    Bots,
    AdminsAndBots,
    /// Like [`Self::Managers`], but the creator of the room keeps the right as a guest. See
    /// `released_permission` in policy.rs.
    ManagersAsReleased,
}

impl Allowed {
    /// Whether an account with this role has the permission. `is_manager` says that the account
    /// manages the room in question.
    pub(crate) const fn includes(self, role: Role, is_manager: bool) -> bool {
        match self {
            Self::Anonymous | Self::AnyAccount => true,
            Self::Insiders => role.is_insider(),
            Self::Managers => {
                Self::Moderators.includes(role, false) || is_manager && role.is_insider()
            }
            Self::Moderators => matches!(role, Role::Owner | Role::Admin | Role::Moderator),
            Self::Admins => matches!(role, Role::Owner | Role::Admin),
            Self::Owners => matches!(role, Role::Owner),
            Self::Bots => matches!(role, Role::Bot),
            Self::AdminsAndBots => matches!(role, Role::Owner | Role::Admin | Role::Bot),
            Self::ManagersAsReleased => Self::Moderators.includes(role, false) || is_manager,
        }
    }
}

/// Rooms in which a command is rejected, whatever the role.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Exclusion {
    Cluster,
    /// Rooms of which the account is not a member. Every account is a member of the cluster room.
    NonMember,
    Direct,
    Archived,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Permission {
    pub(crate) allowed: Allowed,
    /// Checked in this order. The first exclusion that applies determines the error.
    pub(crate) excluded: &'static [Exclusion],
    /// Whether a bot with the `ManageRooms` permission is treated as having the member role.
    pub(crate) managing_bots: bool,
}

impl Permission {
    pub(crate) const ANONYMOUS: Self = Self::new(Allowed::Anonymous, &[]);

    pub(crate) const fn new(allowed: Allowed, excluded: &'static [Exclusion]) -> Self {
        Self {
            allowed,
            excluded,
            managing_bots: false,
        }
    }
}

/// A read on behalf of a user.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Read {
    /// The user's own account, sessions and rooms, and the rooms that the user can join.
    Own,
    /// Accounts and group members. Guests, and bots without the `People` permission, see only
    /// accounts that share a room with them.
    People,
    /// Messages of all rooms that the user may read.
    Search,
    /// Events, messages and members of one room.
    Room,
    /// Public rooms that the user has not joined. See [`reads_public_rooms`].
    PublicRooms,
    /// Custom emoji and their files.
    Emoji,
    Invitations,
    Audit,
    /// The admin overview, and its tables of users and rooms.
    Administration,
    Storage,
    Jobs,
    /// How other accounts sign in.
    SignIns,
    /// The settings and reports of bots.
    Bots,
    /// Looking up an account by email address, among the accounts that [`Self::People`] shows.
    Addresses,
}

const fn allowed_to(read: Read) -> Allowed {
    match read {
        Read::Own | Read::People | Read::Search | Read::Room => Allowed::AnyAccount,
        Read::Emoji => Allowed::AnyAccount,
        Read::PublicRooms => Allowed::Insiders,
        Read::Invitations | Read::Audit | Read::Storage | Read::Jobs => Allowed::Admins,
        Read::Administration | Read::SignIns | Read::Bots => Allowed::Admins,
        Read::Addresses => Allowed::AdminsAndBots,
    }
}

/// Whether an account may know that a room exists. If not, every response must be the same as for an unknown
/// room id.
pub(crate) fn can_see_room(
    connection: &Connection,
    user: UserId,
    role: Role,
    kind: i64,
    is_member: bool,
) -> Result<bool, StorageError> {
    Ok(is_member
        || kind == room_kind::SYSTEM
        || kind == room_kind::PUBLIC && bots::sees_public_rooms(connection, user, role)?)
}

/// An SQL condition that is true for every account `a`. It uses `?1` so that it takes the same
/// parameters as the other conditions.
pub(crate) const ALL_ACCOUNTS: &str = "?1 = ?1";

/// An SQL condition for an account `a` that is account `?1`, or shares a room with it.
pub(crate) const ACCOUNTS_OF_SHARED_ROOMS: &str = "(a.id = ?1 OR a.id IN
    (SELECT o.user FROM members m CROSS JOIN members o ON o.room = m.room WHERE m.user = ?1))";

/// An SQL condition for the accounts `a` that account `?1` can see: all of them
/// ([`bots::sees_everyone`]), or those that share a room with it.
pub(crate) fn known_accounts(
    connection: &Connection,
    user: UserId,
) -> Result<&'static str, StorageError> {
    Ok(match reader_role(connection, user, Read::People)? {
        None => "?1 <> ?1",
        Some(role) if bots::sees_everyone(connection, user, role)? => ALL_ACCOUNTS,
        Some(_) => ACCOUNTS_OF_SHARED_ROOMS,
    })
}

pub(crate) fn share_a_room(
    connection: &Connection,
    one: UserId,
    other: UserId,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM members m CROSS JOIN members o ON o.room = m.room
         WHERE m.user = ?1 AND o.user = ?2 LIMIT 1",
        params![one, other],
    )
}

/// Returns `limit`, one user's share of a room-wide limit. Under the first release's rules, which
/// have no such share, returns `u64::MAX`.
pub(crate) const fn limit_per_person(limit: u64, rules: Rules) -> u64 {
    if rules.has(Rule::STRICT_PERMISSIONS) {
        limit
    } else {
        u64::MAX
    }
}

/// The user's role, if the account is active and may make this read. Otherwise `None`.
pub(crate) fn reader_role(
    connection: &Connection,
    user: UserId,
    read: Read,
) -> Result<Option<Role>, StorageError> {
    let number: Option<i64> = connection.find_value(
        "SELECT a.role FROM accounts a
         WHERE a.id = ?1 AND a.deactivated_slot = 0",
        [user],
    )?;
    let role = number.and_then(Role::from_number);
    Ok(role.filter(|role| allowed_to(read).includes(*role, false)))
}

/// Whether a guest's end date has come. The deactivation waits for the confirmed time, which is five minutes
/// behind after an outage, so sessions and sign-ins check this meanwhile.
pub(crate) fn has_ended(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    let query = "SELECT until_ms FROM guest_ends WHERE user = ?1";
    Ok(match connection.find_value(query, [user])? {
        Some(until_ms) => from_sql(until_ms) <= clock::read(connection)?.now_ms,
        None => false,
    })
}

/// Whether the user may read and search public rooms without joining them.
pub(crate) fn reads_public_rooms(
    connection: &Connection,
    user: UserId,
) -> Result<bool, StorageError> {
    Ok(are_public_rooms_readable(connection)?
        && reader_role(connection, user, Read::PublicRooms)?.is_some())
}

/// Whether the user may list the members of a public room that it can see but has not joined.
pub(crate) fn lists_public_members(
    connection: &Connection,
    user: UserId,
) -> Result<bool, StorageError> {
    let Some(role) = reader_role(connection, user, Read::People)? else {
        return Ok(false);
    };
    Ok(are_public_rooms_readable(connection)? && bots::sees_everyone(connection, user, role)?)
}

fn are_public_rooms_readable(connection: &Connection) -> Result<bool, StorageError> {
    let settings: Option<TeamSettings> =
        encoded::read(connection, "SELECT settings FROM settings WHERE id = 1", [])?;
    Ok(settings.is_some_and(|settings| settings.public_rooms_readable))
}
