//! What is known about the team, and what each account may see.
//!
//! The generator takes its ids from here, and the oracle its table of permissions. That table is
//! written from docs/protocol.md and shares no code with the state machine. The team follows the
//! machine's answers and predicts none, so it may believe in more than exists: an ended session, or
//! an active account for a deleted webhook.

mod history;
mod learn;
mod read;
pub(crate) mod sign_in;

use std::collections::{BTreeMap, BTreeSet};

use machine::{RoomId, UserId};
use proto::v1::{BotPermission, Role, RoomKind};

use crate::marks::{Place, Places};

/// The author of a gateway's own commands, and the caller of its own queries.
pub(crate) const GATEWAY: u64 = 0;

#[derive(Default, Debug)]
pub(crate) struct Team {
    /// The batch version whose rules apply.
    pub(crate) version: u32,
    pub(crate) public_rooms_readable: bool,
    pub(crate) accounts: BTreeMap<u64, Account>,
    /// Without the cluster room.
    pub(crate) rooms: BTreeMap<u64, Room>,
    pub(crate) messages: Vec<Message>,
    /// Room and `seq` of each deleted message.
    pub(crate) deleted: BTreeSet<(u64, u64)>,
    /// The bots of deleted webhooks. A second deletion does not deactivate them again.
    pub(crate) deleted_hooks: BTreeSet<u64>,
    pub(crate) bot_permissions: BTreeMap<u64, Vec<BotPermission>>,
    /// For each bot with an unused OAuth code, the admin who gave consent.
    pub(crate) consents: BTreeMap<u64, u64>,
    /// The bot of each slash command.
    pub(crate) slash_commands: BTreeMap<String, u64>,
    /// The bytes of each stream, by the room and the `seq` of its message.
    pub(crate) streams: BTreeMap<(u64, u64), u64>,
    /// The id, bot and user of each view that was created.
    pub(crate) views: Vec<(u64, u64, u64)>,
    pub(crate) places: Places,
    /// The account and the hash of each session, token and incoming webhook.
    pub(crate) secrets: Vec<(u64, Vec<u8>)>,
    /// The account and the hash of each personal access token.
    pub(crate) tokens: Vec<(u64, Vec<u8>)>,
    /// The hash of the parent of each token that has one, by the hash of that token.
    pub(crate) parents: BTreeMap<Vec<u8>, Vec<u8>>,
    /// The id, the hash and the role of each invitation.
    pub(crate) invitations: Vec<(u64, Vec<u8>, Role)>,
    pub(crate) files: BTreeMap<u64, File>,
    /// The account and the time of each waiting reminder.
    pub(crate) reminders: BTreeMap<u64, (u64, u64)>,
    /// The room of each scheduled message, by its author and its id.
    pub(crate) scheduled: BTreeMap<(u64, Vec<u8>), u64>,
    /// The time of the last mail to each account that has an address.
    pub(crate) mails: BTreeMap<u64, u64>,
    /// The last holder of the lease for jobs, and when its lease ends.
    pub(crate) lease: (Vec<u8>, u64),
    /// The node and the slot of the latest report of an unreachable voter.
    pub(crate) silence: (u64, u64),
    /// The end date of each guest who has one.
    pub(crate) guest_ends: BTreeMap<u64, u64>,
    pub(crate) sign_in: sign_in::SignIn,
    pub(crate) history: history::History,
}

#[derive(Debug)]
pub(crate) struct Account {
    /// At its creation.
    pub(crate) name: String,
    pub(crate) purpose: Purpose,
    pub(crate) role: Role,
    pub(crate) active: bool,
    pub(crate) password_slot: u64,
}

/// What an account was created for. A change of its role does not change that.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    Person,
    Bot,
    Webhook,
    /// The account that sends reminders.
    Service,
}

#[derive(Default, Debug)]
pub(crate) struct Room {
    pub(crate) name: String,
    pub(crate) is_deleted: bool,
    pub(crate) creator: u64,
    /// The latest list that the machine has announced. `None`: the creator may be the only manager.
    pub(crate) managers: Option<Vec<u64>>,
    /// The bots of its webhooks.
    pub(crate) hooks: Vec<u64>,
    pub(crate) kind: RoomKind,
    pub(crate) members: BTreeSet<u64>,
}

#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Message {
    pub(crate) room: u64,
    pub(crate) seq: u64,
    pub(crate) author: u64,
    pub(crate) at_ms: u64,
    pub(crate) is_imported: bool,
    pub(crate) is_poll: bool,
    pub(crate) is_huddle: bool,
}

#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct File {
    /// The mark in its name.
    pub(crate) mark: Option<u64>,
    pub(crate) owner: u64,
    pub(crate) size: u64,
    pub(crate) received: u64,
    pub(crate) sent: bool,
}

/// What the author or the target of a command can be.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Standing {
    Owner,
    Admin,
    Moderator,
    Member,
    Guest,
    Bot,
    Webhook,
    Service,
    Deactivated,
    Gateway,
    Replicas,
    Unknown,
}

impl Standing {
    pub(crate) const ALL: [Self; 12] = [
        Self::Owner,
        Self::Admin,
        Self::Moderator,
        Self::Member,
        Self::Guest,
        Self::Bot,
        Self::Webhook,
        Self::Service,
        Self::Deactivated,
        Self::Gateway,
        Self::Replicas,
        Self::Unknown,
    ];
}

impl Account {
    pub(crate) fn is_owner(&self) -> bool {
        self.role == Role::Owner
    }

    pub(crate) fn is_admin(&self) -> bool {
        self.is_owner() || self.role == Role::Admin
    }

    pub(crate) fn is_moderator(&self) -> bool {
        self.is_admin() || self.role == Role::Moderator
    }

    pub(crate) fn is_insider(&self) -> bool {
        self.is_moderator() || self.role == Role::Member
    }
}

impl Team {
    pub(crate) fn new(version: u32) -> Self {
        Self {
            version,
            ..Self::default()
        }
    }

    pub(crate) fn standing(&self, user: u64) -> Standing {
        let Some(account) = self.accounts.get(&user) else {
            return match user {
                GATEWAY => Standing::Gateway,
                _ if user == UserId::REPLICAS.0 => Standing::Replicas,
                _ => Standing::Unknown,
            };
        };
        match (account.purpose, account.role) {
            _ if !account.active => Standing::Deactivated,
            (Purpose::Service, _) => Standing::Service,
            (Purpose::Webhook, _) => Standing::Webhook,
            (_, Role::Owner) => Standing::Owner,
            (_, Role::Admin) => Standing::Admin,
            (_, Role::Moderator) => Standing::Moderator,
            (_, Role::Member) => Standing::Member,
            (_, Role::Guest) => Standing::Guest,
            (_, Role::Bot | Role::Unspecified) => Standing::Bot,
        }
    }

    /// Whether the account exists, is active, and passes the test.
    pub(crate) fn is(&self, user: u64, test: fn(&Account) -> bool) -> bool {
        let account = self.accounts.get(&user);
        account.is_some_and(|account| account.active && test(account))
    }

    pub(crate) fn is_active(&self, user: u64) -> bool {
        self.is(user, |_| true)
    }

    pub(crate) fn is_granted(&self, user: u64, permission: BotPermission) -> bool {
        let granted = self.bot_permissions.get(&user);
        self.is(user, |account| account.role == Role::Bot)
            && granted.is_some_and(|granted| granted.contains(&permission))
    }

    /// Whether another gateway than this one holds the lease for jobs.
    pub(crate) fn is_leased_to_other(&self, holder: &[u8], now_ms: u64) -> bool {
        let (known, until_ms) = &self.lease;
        *until_ms > now_ms && known != holder
    }

    pub(crate) fn may_read(&self, user: u64, room: u64) -> bool {
        let found = self.rooms.get(&room);
        let is_member =
            found.is_some_and(|found| found.members.contains(&user) && !found.is_deleted);
        self.is_active(user) && (is_member || room == RoomId::CLUSTER.0)
    }

    pub(crate) fn may_be_manager(&self, user: u64, room: u64) -> bool {
        let is_listed = |room: &Room| match &room.managers {
            Some(managers) => managers.contains(&user),
            None => room.creator == user,
        };
        self.is(user, Account::is_moderator) || self.rooms.get(&room).is_some_and(is_listed)
    }

    /// As [`Self::may_read`], or as [`Self::may_see_room`] for the queries that preview public rooms.
    pub(crate) fn may_query(&self, user: u64, room: u64, query: &str) -> bool {
        let previews = ["history", "members", "related", "file", "search"].contains(&query)
            && self.is(user, Account::is_insider)
            || query == "members" && self.is_granted(user, BotPermission::People);
        self.may_read(user, room)
            || previews && self.public_rooms_readable && self.may_see_room(user, room)
    }

    /// Whether the room exists for the account.
    pub(crate) fn may_see_room(&self, user: u64, room: u64) -> bool {
        let found = self.rooms.get(&room);
        let is_public = found.is_some_and(|found| found.kind == RoomKind::Public);
        let may_join =
            self.is(user, Account::is_insider) || self.is_granted(user, BotPermission::PublicRooms);
        self.may_read(user, room) || (is_public && may_join)
    }

    pub(crate) fn may_see_account(&self, user: u64, other: u64) -> bool {
        let is_shared = |room: &Room| room.members.contains(&user) && room.members.contains(&other);
        self.is(user, Account::is_insider)
            || self.is_granted(user, BotPermission::People)
            || (self.is_active(user) && (user == other || self.rooms.values().any(is_shared)))
    }

    pub(crate) fn may_see_mark(&self, user: u64, mark: u64, query: &str) -> bool {
        self.places.of(mark).iter().any(|place| match *place {
            Place::Message { room, seq } if self.deleted.contains(&(room, seq)) => false,
            Place::Account(owner) if self.history.erased.contains_key(&owner) => false,
            _ if user == GATEWAY => true,
            Place::Message { room, .. } => self.may_query(user, room, query),
            Place::Room(room) => self.may_see_room(user, room),
            Place::Account(owner) | Place::UploadOfErased(owner) => user == owner,
            Place::Audit => self.is(user, Account::is_admin),
            Place::Team => self.is_active(user),
            Place::Public => true,
        })
    }
}
