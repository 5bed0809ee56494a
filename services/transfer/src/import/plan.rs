//! Which account each person gets, and which room each room, and under what names.
//!
//! Must hold: a name alone matches no account, and a private history never goes into a public room.

use std::collections::{BTreeSet, HashMap};

use frames::{ImportMatched, ImportRenamed, ImportReport, RenamedKind};
use proto::limits::{DIRECT_MEMBERS_MAX, MAIL_ADDRESS_BYTES_MAX, TITLE_CHARS_MAX};
use proto::v1::import::Step;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{
    ImportPerson, ImportRoom, ImportedKey, Outline, OutlinePerson, OutlineRoom, PlanNamesRequest,
    Role,
};

use super::{Options, mapping};
use crate::source::{Access, Contents, Person, Room, RoomIndex, keys};
use crate::{Cluster, Error, outline};

/// Names of one request, which stays far below gRPC's limit.
const NAMES_PLANNED_MAX: usize = 10_000;
/// More than a name can have here.
const WANTED_CHARS_MAX: usize = 80;

/// The account of a person, or the room of a room.
pub(super) struct Target {
    pub(super) key: String,
    /// 0: it does not exist yet.
    pub(super) id: u64,
    /// An earlier step has imported it.
    pub(super) is_known: bool,
}

pub(super) struct Plan {
    pub(super) source: String,
    pub(super) outline: Outline,
    pub(super) known: HashMap<String, ImportedKey>,
    /// These have the order of [`Contents::people`].
    pub(super) people: Vec<Target>,
    pub(super) person_names: Vec<String>,
    /// These have the order of [`Contents::rooms`].
    pub(super) rooms: Vec<Target>,
    pub(super) room_names: Vec<String>,
    pub(super) access: Vec<Access>,
}

impl Plan {
    pub(super) fn make(
        cluster: &dyn Cluster,
        contents: &Contents,
        options: &Options,
    ) -> Result<Self, Error> {
        let source = options.valid_source()?.to_owned();
        let mut outline = outline(cluster, &format!("{source}/"))?;
        let known = outline
            .keys
            .drain(..)
            .map(|known| (known.key.clone(), known))
            .collect();
        let mut plan = Self {
            source,
            outline,
            known,
            people: Vec::new(),
            person_names: Vec::new(),
            rooms: Vec::new(),
            room_names: Vec::new(),
            access: Vec::new(),
        };
        plan.match_people(contents, options)?;
        contents.rooms.iter().for_each(|room| plan.add_room(room));
        plan.name_new_ones(cluster, contents)?;
        Ok(plan)
    }

    fn match_people(&mut self, contents: &Contents, options: &Options) -> Result<(), Error> {
        let mapped = mapping::read(&options.mapping, &contents.people, &self.outline.people)?;
        // `None`: several accounts have the address.
        let mut by_address: HashMap<String, Option<&OutlinePerson>> = HashMap::new();
        for account in self
            .outline
            .people
            .iter()
            .filter(|account| !account.address.is_empty())
        {
            by_address
                .entry(account.address.to_lowercase())
                .and_modify(|one| *one = None)
                .or_insert(Some(account));
        }
        for (index, person) in contents.people.iter().enumerate() {
            let key = keys::named(&self.source, "person", &person.id);
            let (known, mapped) = (self.known.get(&key), mapped.get(&index).copied());
            let same_address = || {
                by_address
                    .get(&person.address.to_lowercase())
                    .copied()
                    .flatten()
                    .filter(|_| person.role != Role::Bot)
            };
            let (id, name) = match (known, mapped.or_else(same_address)) {
                (Some(known), _) if mapped.is_some_and(|account| account.user != known.id) => {
                    return Err(Error::Input(format!(
                        "the mapping file names another account for {:?}, whom an earlier import has given the account {:?}: remove that line",
                        person.name, known.name
                    )));
                }
                (Some(known), _) => (known.id, known.name.clone()),
                (None, Some(account)) => (account.user, account.name.clone()),
                (None, None) => (0, line(&person.name, WANTED_CHARS_MAX)),
            };
            self.people.push(Target {
                key,
                id,
                is_known: known.is_some(),
            });
            self.person_names.push(name);
        }
        Ok(())
    }

    fn add_room(&mut self, room: &Room) {
        let without_account = room
            .members
            .iter()
            .filter(|member| self.people[**member].id == 0)
            .count();
        let (access, wanted) = match (room.access, self.accounts(room).len() + without_account) {
            (Access::Direct, 0 | 1) => (Access::Private, "notes"),
            (Access::Direct, count) if count > DIRECT_MEMBERS_MAX => (Access::Private, "group"),
            (access, _) => (access, room.name.as_str()),
        };
        // A room that has become private since an earlier export gets a second room; one that has become public stays
        // private.
        let private = keys::named(&self.source, "private room", &room.id);
        let key = match access == Access::Public && !self.known.contains_key(&private) {
            true => keys::named(&self.source, "room", &room.id),
            false => private,
        };
        let known = self.known.get(&key);
        self.room_names.push(known.map_or_else(
            || line(wanted, WANTED_CHARS_MAX),
            |known| known.name.clone(),
        ));
        self.rooms.push(Target {
            id: known.map_or(0, |known| known.id),
            is_known: known.is_some(),
            key,
        });
        self.access.push(access);
    }

    fn accounts(&self, room: &Room) -> BTreeSet<u64> {
        room.members
            .iter()
            .map(|member| self.people[*member].id)
            .filter(|id| *id != 0)
            .collect()
    }

    fn name_new_ones(&mut self, cluster: &dyn Cluster, contents: &Contents) -> Result<(), Error> {
        let people = (0..self.people.len())
            .filter(|at| self.people[*at].id == 0 && contents.people[*at].needs_account);
        let people: Vec<usize> = people.take(NAMES_PLANNED_MAX).collect();
        let [public, private] = [Access::Public, Access::Private].map(|access| {
            let rooms = (0..self.rooms.len())
                .filter(|at| !self.rooms[*at].is_known && self.access[*at] == access);
            rooms.take(NAMES_PLANNED_MAX).collect::<Vec<usize>>()
        });
        let wanted = |indexes: &[usize], names: &[String]| {
            indexes.iter().map(|at| names[*at].clone()).collect()
        };
        let request = PlanNamesRequest {
            people: wanted(&people, &self.person_names),
            public_rooms: wanted(&public, &self.room_names),
            private_rooms: wanted(&private, &self.room_names),
        };
        let Response::PlanNames(names) = cluster.read(Request::PlanNames(request))? else {
            return Err(Error::wrong_answer());
        };
        for (at, name) in people.into_iter().zip(names.people) {
            self.person_names[at] = name;
        }
        for (at, room) in public.into_iter().zip(names.public_rooms) {
            (self.room_names[at], self.rooms[at].id) = (room.name, room.empty_room);
        }
        for (at, name) in private.into_iter().zip(names.private_rooms) {
            self.room_names[at] = name;
        }
        Ok(())
    }

    pub(super) fn account(&self, id: u64) -> Option<&OutlinePerson> {
        let all = &self.outline.people;
        all.get(all.binary_search_by_key(&id, |one| one.user).ok()?)
    }

    pub(super) fn room(&self, id: u64) -> Option<&OutlineRoom> {
        let all = &self.outline.rooms;
        all.get(all.binary_search_by_key(&id, |one| one.room).ok()?)
    }

    /// A direct room has no name, so it is shown by its people.
    pub(super) fn shown_name<'a>(&'a self, contents: &'a Contents, room: RoomIndex) -> &'a str {
        match self.access[room] {
            Access::Direct => &contents.rooms[room].name,
            _ => &self.room_names[room],
        }
    }

    /// The part of the report that concerns people and rooms.
    pub(super) fn report(&self, contents: &Contents) -> ImportReport {
        let mut report = ImportReport::default();
        for ((person, target), name) in contents
            .people
            .iter()
            .zip(&self.people)
            .zip(&self.person_names)
        {
            report.contents.people += u64::from(person.is_listed);
            report.added.people += u64::from(person.is_listed && target.id == 0);
            if target.id != 0 && !target.is_known {
                report.matched.push(ImportMatched {
                    from: person.name.clone(),
                    to: name.clone(),
                });
            }
        }
        report.contents.rooms = self.rooms.len() as u64;
        report.added.rooms = self.rooms.iter().filter(|room| !room.is_known).count() as u64;
        report.renamed = self.renamed(contents, &report.matched);
        report
    }

    pub(super) fn renamed(
        &self,
        contents: &Contents,
        matched: &[ImportMatched],
    ) -> Vec<ImportRenamed> {
        let matched: BTreeSet<&str> = matched.iter().map(|one| one.to.as_str()).collect();
        let people = contents
            .people
            .iter()
            .zip(&self.person_names)
            .filter(|(person, to)| person.needs_account && !matched.contains(to.as_str()));
        let people =
            people.map(|(person, to)| (RenamedKind::Person, person.name.as_str(), to.as_str()));
        let rooms = contents.rooms.iter().enumerate().map(|(at, room)| {
            (
                RenamedKind::Room,
                room.name.as_str(),
                self.shown_name(contents, at),
            )
        });
        let changed = people.chain(rooms).filter(|(_, from, to)| from != to);
        changed
            .map(|(kind, from, to)| ImportRenamed {
                kind,
                from: from.to_owned(),
                to: to.to_owned(),
            })
            .collect()
    }

    pub(super) fn new_people(&self, contents: &Contents, options: &Options) -> Vec<Step> {
        let since_ms = contents
            .rooms
            .iter()
            .filter_map(|room| room.created_ms)
            .min()
            .unwrap_or(u64::MAX);
        let all = contents.people.iter().zip(&self.people);
        let step = |(person, target): (&Person, &Target)| {
            let is_address = person.address.contains('@')
                && person.address.len() <= MAIL_ADDRESS_BYTES_MAX
                && !person
                    .address
                    .contains(|c: char| c.is_control() || c.is_whitespace());
            Step::Person(ImportPerson {
                key: target.key.clone(),
                account: target.id,
                name: line(&person.name, WANTED_CHARS_MAX),
                role: if person.role == Role::Admin && !options.keep_roles {
                    Role::Member
                } else {
                    person.role
                }
                .into(),
                active: person.is_active,
                address: if is_address {
                    person.address.clone()
                } else {
                    String::new()
                },
                title: line(&person.title, TITLE_CHARS_MAX),
                since_ms,
            })
        };
        all.filter(|(person, target)| person.needs_account && !target.is_known)
            .map(step)
            .collect()
    }

    /// Every person has an account by now.
    pub(super) fn new_rooms(&self, contents: &Contents, options: &Options) -> Vec<Step> {
        let step = |(at, room): (usize, &Room)| {
            let creator = self.creator(room);
            Step::Room(ImportRoom {
                key: self.rooms[at].key.clone(),
                room: self.rooms[at].id,
                name: self.room_names[at].clone(),
                private: self.access[at] != Access::Public,
                people: if self.access[at] == Access::Direct {
                    self.accounts(room).into_iter().collect()
                } else {
                    Vec::new()
                },
                creator,
                creator_manages: options.keep_roles
                    && room.creator.is_some_and(|one| {
                        self.people[one].id == creator && room.members.contains(&one)
                    }),
                created_ms: room.created_ms.unwrap_or(u64::MAX),
            })
        };
        contents
            .rooms
            .iter()
            .enumerate()
            .filter(|(at, _)| !self.rooms[*at].is_known)
            .map(step)
            .collect()
    }

    /// The account in whose name the room is created, and its topic is set.
    pub(super) fn creator(&self, room: &Room) -> u64 {
        let candidates = room
            .creator
            .iter()
            .chain(&room.members)
            .map(|person| &self.people[*person])
            .chain(&self.people);
        candidates
            .map(|target| target.id)
            .chain(self.outline.people.iter().map(|account| account.user))
            .find(|id| *id != 0)
            .unwrap_or_default()
    }
}

/// One line of at most this many characters.
pub(super) fn line(text: &str, chars_max: usize) -> String {
    let words: Vec<&str> = text
        .split(char::is_control)
        .map(str::trim)
        .filter(|word| !word.is_empty())
        .collect();
    words
        .join(" ")
        .chars()
        .take(chars_max)
        .collect::<String>()
        .trim_end()
        .to_owned()
}
