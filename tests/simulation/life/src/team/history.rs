//! Follows imports, the rules of retention, and erased accounts.

use std::collections::{BTreeMap, BTreeSet};

use machine::RoomId;
use proto::v1::import::Step;
use proto::v1::import_access::Change;
use proto::v1::outcome::Result as Answer;
use proto::v1::{AccountCreated, EraseAccount, ImportPerson, Role, RoomKind, SetRetention};

use crate::marks::Place;
use crate::team::{Account, Message, Purpose, Room, Team};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

#[derive(Default, Debug)]
pub(crate) struct History {
    /// The room and the key of each imported message, with its author.
    pub(crate) keys: BTreeMap<(u64, Vec<u8>), u64>,
    /// By room; 0 is the team.
    pub(crate) rules: BTreeMap<u64, SetRetention>,
    /// The erased accounts, and whether their messages go, too.
    pub(crate) erased: BTreeMap<u64, bool>,
    /// The erased accounts whose rooms go, too.
    pub(crate) purged: BTreeSet<u64>,
    /// Rooms whose period or hold depends on the order of commands and departures within one entry.
    pub(crate) uncertain: BTreeSet<u64>,
    /// The rooms whose own hold is from before batch version 15, and stops expiry.
    frozen: BTreeSet<u64>,
    held: BTreeMap<u64, PersonHold>,
    /// The accounts that an import has created.
    created: BTreeSet<u64>,
    /// The keys of the imported rooms.
    room_keys: BTreeSet<String>,
}

/// A legal hold on an account.
#[derive(Default, Debug)]
struct PersonHold {
    /// Where it was placed.
    slot: u64,
    /// The rooms that the account has left since.
    left: BTreeSet<u64>,
}

impl History {
    pub(crate) fn is_account_held(&self, user: u64) -> bool {
        self.held.contains_key(&user)
    }

    pub(super) fn learn_departure(&mut self, user: u64, room: u64, slot: u64) {
        if let Some(hold) = self.held.get_mut(&user) {
            hold.left.insert(room);
            if hold.slot == slot {
                self.uncertain.insert(room);
            }
        }
    }
}

impl Team {
    pub(crate) fn is_held(&self, room: u64) -> bool {
        let covers = |(user, hold): (&u64, &PersonHold)| {
            hold.left.contains(&room) || self.rooms[&room].members.contains(user)
        };
        self.history.rules.get(&room).is_some_and(|rule| rule.hold)
            || self.history.held.iter().any(covers)
    }

    pub(crate) fn is_due(&self, message: &Message, now_ms: u64) -> bool {
        let rules = [message.room, 0].map(|room| self.history.rules.get(&room));
        let rule = rules.into_iter().flatten().find(|rule| rule.days > 0);
        let is_stopped = self.history.frozen.contains(&message.room)
            || self.version < 15 && self.is_held(message.room);
        !is_stopped
            && rule.is_some_and(|rule| message.at_ms + u64::from(rule.days) * DAY_MS < now_ms)
    }

    pub(super) fn learn_retention(&mut self, mut rule: SetRetention, slot: u64) {
        if rule.user != 0 && rule.hold {
            let left = BTreeSet::new();
            self.history
                .held
                .entry(rule.user)
                .or_insert(PersonHold { slot, left });
        } else if rule.user != 0 {
            self.history.held.remove(&rule.user);
        } else {
            let stored = self
                .history
                .rules
                .get(&rule.room)
                .map_or(0, |rule| rule.days);
            if rule.days_only {
                rule.hold = self
                    .history
                    .rules
                    .get(&rule.room)
                    .is_some_and(|rule| rule.hold);
            }
            if rule.hold_only {
                rule.days = stored;
            } else if rule.room != 0 && rule.days == 0 && stored > 0 {
                // The period stays if the author cannot see the room, and members are known only between
                // two entries.
                self.history.uncertain.insert(rule.room);
            }
            if !rule.hold {
                self.history.frozen.remove(&rule.room);
            } else if self.version < 15 {
                self.history.frozen.insert(rule.room);
            }
            self.history.rules.insert(rule.room, rule);
        }
    }

    /// For an accepted step. `owner`: the account that it names.
    pub(super) fn learn_import(&mut self, owner: u64, step: &Step, answer: &Answer) {
        match (step, answer) {
            (Step::Person(person), Answer::AccountCreated(account)) => {
                self.learn_imported_person(person, account);
            }
            (Step::Room(new), Answer::RoomChanged(changed)) => {
                let kind = match (new.room, new.people.is_empty(), new.private) {
                    (0, false, _) => RoomKind::Direct,
                    (0, true, true) => RoomKind::Private,
                    _ => RoomKind::Public,
                };
                self.learn_empty_room(changed.room, kind);
                let is_new = self.history.room_keys.insert(new.key.clone());
                if is_new
                    && kind == RoomKind::Private
                    && new.retention_of != 0
                    && let Some(rule) = self.history.rules.get(&new.retention_of).copied()
                {
                    if self.history.frozen.contains(&new.retention_of) {
                        self.history.frozen.insert(changed.room);
                    }
                    self.history.rules.insert(
                        changed.room,
                        SetRetention {
                            room: changed.room,
                            ..rule
                        },
                    );
                }
            }
            (Step::CreateFile(file), Answer::FileCreated(created)) => {
                self.learn_upload(owner, created.file, file);
            }
            (Step::AppendFile(append), _) => self.learn_content(append),
            (Step::Picture(picture), _) => self.learn_picture(picture.file, Place::Team),
            (Step::Access(access), Answer::Done(_)) => {
                self.learn_access(owner, access.change.as_ref())
            }
            _ => {}
        }
    }

    fn learn_access(&mut self, user: u64, change: Option<&Change>) {
        let follows_imports =
            self.history.created.contains(&user) && self.accounts[&user].role != Role::Owner;
        match change {
            Some(Change::LowerRole(role)) if follows_imports => {
                let role = Role::try_from(*role).unwrap_or_default();
                self.change(user, |account| account.role = account.role.max(role));
            }
            Some(Change::Deactivate(_)) if follows_imports => {
                self.change(user, |account| account.active = false)
            }
            Some(Change::MakePrivate(step)) => {
                if let Some(room) = self.rooms.get_mut(&step.room)
                    && room.kind == RoomKind::Public
                {
                    room.kind = RoomKind::Private;
                }
            }
            _ => {}
        }
    }

    pub(super) fn learn_erasure(&mut self, erase: &EraseAccount) {
        *self.history.erased.entry(erase.user).or_default() |= erase.messages;
        if erase.rooms {
            self.history.purged.insert(erase.user);
        }
        self.sign_in.factors.remove(&erase.user);
        self.change(erase.user, |account| account.active = false);
    }

    fn learn_imported_person(&mut self, person: &ImportPerson, found: &AccountCreated) {
        if self.accounts.contains_key(&found.user) {
            return;
        }
        let role = Role::try_from(person.role).unwrap_or_default();
        let account = Account {
            name: found.name.clone(),
            purpose: if role == Role::Bot {
                Purpose::Bot
            } else {
                Purpose::Person
            },
            role,
            active: person.active,
            password_slot: 0,
        };
        self.accounts.insert(found.user, account);
        self.history.created.insert(found.user);
        self.places.add(&person.address, Place::Account(found.user));
        self.sign_in
            .addresses
            .insert(found.user, person.address.clone());
        self.learn_empty_room(RoomId::GENERAL.0, RoomKind::Public);
    }

    /// Only the event of a member names the kind of a room.
    fn learn_empty_room(&mut self, room: u64, kind: RoomKind) {
        self.rooms.entry(room).or_insert_with(|| Room {
            kind,
            ..Room::default()
        });
    }
}
