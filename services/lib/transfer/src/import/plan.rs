//! Which account each person gets, and which room each room, and under what names.
//!
//! Must hold: a name alone matches no account, and a private history never goes into a public room.

use std::collections::{BTreeSet, HashMap};

use frames::{ImportMatched, ImportRenamed, ImportReport, RenamedKind};
use proto::limits::{DIRECT_MEMBERS_MAX, TITLE_CHARS_MAX};
use proto::v1::import::Step;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{
    ImportPerson, ImportRoom, ImportedKey, Outline, OutlinePerson, OutlineRoom, PlanNamesRequest,
    Role, RoomKind,
};

use super::{Options, mapping, profiles};
use crate::cluster::find;
use crate::source::mentions::Names;
use crate::source::{Access, Contents, Person, PersonIndex, Room, RoomIndex, keys};
use crate::{Cluster, Error, Format, outline};

/// Names of one request, which stays far below gRPC's limit.
const NAMES_PLANNED_MAX: usize = 10_000;
/// More than a name can have here.
const WANTED_CHARS_MAX: usize = 80;
/// The id of `general`, which is always public.
const GENERAL: u64 = 1;

/// The account of a person, or the room of a room.
pub(super) struct Target {
    pub(super) key: String,
    /// 0: it does not exist yet.
    pub(super) id: u64,
    /// An earlier step has imported it.
    pub(super) is_known: bool,
}

/// How a channel that not everyone may read gets its private room.
pub(super) struct Route {
    /// The channel is public, but only within a closed team.
    pub(super) is_team_only: bool,
    /// Its room is still public here, and this import makes it private.
    pub(super) makes_private: bool,
    /// The public room of an earlier import, which stays beside the private one; 0: none.
    pub(super) public_room: u64,
    /// The room of an earlier import was deleted here, so the channel is skipped.
    pub(super) is_deleted: bool,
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
    pub(super) routes: Vec<Route>,
    /// By the id of a room that an earlier step has imported.
    pub(super) channel_of: HashMap<u64, RoomIndex>,
    pub(super) public_teams: BTreeSet<String>,
    /// See [`Self::find_separate_teams`].
    separate_teams: BTreeSet<String>,
    /// A newer export was imported before, so this one says nothing about who has access now.
    pub(super) is_older: bool,
    pub(super) names: Names,
    /// As `names`, but without the renames since the first import.
    pub(super) first_names: Names,
}

/// The people and rooms that an import creates.
pub(super) struct Newcomers {
    people: Vec<PersonIndex>,
    rooms: Vec<RoomIndex>,
}

impl Plan {
    /// `owner`: a person and the owner's account, which count as a further line of the mapping file.
    pub(super) fn make(
        cluster: &dyn Cluster,
        contents: &Contents,
        options: &Options,
        owner: Option<(PersonIndex, u64)>,
    ) -> Result<Self, Error> {
        let source = options.valid_source()?.to_owned();
        let mut outline = outline(cluster, &format!("{source}/"))?;
        if outline.local_changes.is_none() {
            return Err(Error::Cluster(
                "the leader runs an earlier release: finish the upgrade, then import".to_owned(),
            ));
        }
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
            routes: Vec::new(),
            channel_of: HashMap::new(),
            public_teams: BTreeSet::new(),
            separate_teams: BTreeSet::new(),
            is_older: false,
            names: Names::default(),
            first_names: Names::default(),
        };
        plan.public_teams = plan.find_public_teams(contents, options)?;
        plan.is_older = !options.is_latest && plan.has_newer_export(contents);
        plan.match_people(contents, options, owner)?;
        if options.format == Format::Mattermost && !contents.is_ours {
            plan.separate_teams = plan.find_separate_teams(contents);
        }
        contents.rooms.iter().for_each(|room| plan.add_room(room));
        plan.name_new_ones(cluster, contents)?;
        plan.names = plan.mention_names(contents, true);
        plan.first_names = plan.mention_names(contents, false);
        Ok(plan)
    }

    /// Mentions use today's names, because someone else may have taken a name of the first import.
    fn mention_names(&self, contents: &Contents, with_renames: bool) -> Names {
        let mut names = Names::new(
            &self.person_names,
            &self.room_names,
            &self.access,
            &self.outline,
        );
        for (at, target) in self.people.iter().enumerate() {
            match self.account(target.id) {
                Some(account) if with_renames => names.rename_person(at, &account.name),
                None if !contents.people[at].needs_account => names.unlink_person(at),
                _ => {}
            }
        }
        for (at, target) in self.rooms.iter().enumerate() {
            if let Some(room) = self
                .room(target.id)
                .filter(|_| target.is_known && with_renames)
            {
                names.rename_room(at, &room.name);
            }
        }
        names
    }

    fn match_people(
        &mut self,
        contents: &Contents,
        options: &Options,
        owner: Option<(PersonIndex, u64)>,
    ) -> Result<(), Error> {
        let mut mapped = match &options.mapping {
            Some(bytes) => mapping::read(bytes, &contents.people, &self.outline.people)?,
            None => HashMap::new(),
        };
        if let Some((person, user)) = owner {
            let mut accounts = self.outline.people.iter();
            mapped.extend(
                accounts
                    .find(|one| one.user == user)
                    .map(|one| (person, one)),
            );
        }
        let emails = mapping::Emails::new(&contents.people, &self.outline.people);
        let key_of =
            |index: PersonIndex| keys::named(&self.source, "person", &contents.people[index].id);
        let account_of = |index: PersonIndex| {
            let known = self.known.get(&key_of(index)).map(|known| known.id);
            known.or_else(|| mapped.get(&index).map(|account| account.user))
        };
        let mut unconfirmed = Vec::new();
        for (index, person) in contents.people.iter().enumerate() {
            let key = key_of(index);
            let (known, mapped) = (self.known.get(&key), mapped.get(&index).copied());
            let mut matched = mapped;
            match known {
                _ if mapped.is_some() => {}
                None => matched = emails.account_for(index, &account_of)?,
                Some(known) if options.format == Format::Mattermost => {
                    emails.require_same_user(index, known.id, &account_of)?;
                    if known.created_account && emails.differ(index, known.id) {
                        unconfirmed.push(format!("{},id:{}", person.id, known.id));
                    }
                }
                Some(_) => {}
            }
            let (id, name) = match (known, matched) {
                (Some(known), _) if mapped.is_some_and(|account| account.user != known.id) => {
                    return Err(Error::Input(format!(
                        "the mapping file assigns another account to {:?}, but an earlier \
                         import already assigned the account {:?}: remove that line",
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
        if !unconfirmed.is_empty() {
            return Err(Error::Input(format!(
                "some usernames have different email addresses in the export and in Chatterbox. \
                 If a username has a new owner, rename that user and export again. Confirm the \
                 others with these lines in a mapping file: {}",
                unconfirmed.join("; ")
            )));
        }
        Ok(())
    }

    /// The closed teams that have no public room here, if earlier imports of this server brought members whom this
    /// export lacks. Mattermost can export one team at a time.
    fn find_separate_teams(&self, contents: &Contents) -> BTreeSet<String> {
        let people = self.people.iter().zip(&contents.people);
        let listed: BTreeSet<u64> = people
            .filter(|(_, person)| person.is_listed)
            .map(|(target, _)| target.id)
            .collect();
        let has_others = self
            .known
            .values()
            .filter(|known| known.is_account && !listed.contains(&known.id))
            .filter_map(|known| self.account(known.id))
            .any(|account| account.active && account.role() < Role::Guest);
        let closed = contents
            .teams
            .iter()
            .filter(|(_, team)| has_others && !team.is_open);
        let mut teams: BTreeSet<String> = closed.map(|(name, _)| name.clone()).collect();
        for room in &contents.rooms {
            let here = self
                .known
                .get(&self.room_keys(room)[0])
                .and_then(|known| self.room(known.id));
            if here.is_some_and(|here| here.kind() == RoomKind::Public) {
                teams.retain(|team| !room.teams.contains(team));
            }
        }
        teams
    }

    /// Whether some full members of the source could not read this public channel.
    pub(super) fn has_outsiders(&self, room: &Room) -> bool {
        room.outsider.is_some()
            || room.access == Access::Public && !room.teams.is_disjoint(&self.separate_teams)
    }

    /// Mattermost identifies channels by name. If `hr` is renamed and a new channel takes that name, the new members
    /// must not get the old room. The old channel's first message gives this away.
    pub(super) fn require_same_channels(
        &self,
        cluster: &dyn Cluster,
        contents: &Contents,
    ) -> Result<(), Error> {
        let (mut unconfirmed, mut keys) = (Vec::new(), Vec::new());
        for (room, target) in contents.rooms.iter().zip(&self.rooms) {
            let id = if target.is_known { target.id } else { 0 };
            let key = room.first_message.unwrap_or_default().1;
            if room.access != Access::Direct
                && !find(cluster, id, &[key])?.iter().any(|one| one.is_known)
            {
                unconfirmed.push((room, id));
                keys.push(key);
            }
        }
        for (room, id) in unconfirmed.iter().filter(|(_, id)| *id != 0) {
            let found = find(cluster, *id, &keys)?;
            let mut channels = unconfirmed.iter().zip(found);
            if let Some(((renamed, _), _)) =
                channels.find(|((other, _), found)| found.is_known && other.id != room.id)
            {
                return Err(Error::Input(format!(
                    "in an earlier import, the name {:?} belonged to the channel that is now {:?}: give the new channel an unused URL in Mattermost and export again",
                    room.id, renamed.id
                )));
            }
        }
        Ok(())
    }

    fn add_room(&mut self, room: &Room) {
        let without_account = room
            .members
            .iter()
            .filter(|member| self.people[**member].id == 0)
            .count();
        let is_team_only = self.has_outsiders(room) && room.teams.is_disjoint(&self.public_teams);
        let (access, wanted) = match (room.access, self.accounts(room).len() + without_account) {
            (Access::Direct, 0 | 1) => (Access::Private, "notes"),
            (Access::Direct, count) if count > DIRECT_MEMBERS_MAX => (Access::Private, "group"),
            _ if is_team_only => (Access::Private, room.name.as_str()),
            (access, _) => (access, room.name.as_str()),
        };
        // A room that has become private since an earlier export gets a second room; one that has become public stays
        // private.
        let [public, private] = self.room_keys(room);
        let earlier = self
            .known
            .get(&public)
            .and_then(|known| self.room(known.id));
        let earlier_id = earlier.map_or(0, |here| here.room);
        let was_made_private = earlier.is_some_and(|here| here.kind() == RoomKind::Private);
        // A second room would leave the history of a closed team open to the other teams.
        let makes_private = is_team_only
            && !self.is_older
            && earlier_id > GENERAL
            && !was_made_private
            && !self.known.contains_key(&private);
        // A second room would restore the history of a deleted one.
        let was_deleted = earlier.is_none() && self.known.contains_key(&public);
        let stays = access == Access::Public || was_deleted || makes_private || was_made_private;
        let (key, public_room) = match stays && !self.known.contains_key(&private) {
            true => (public, 0),
            false => (private, earlier_id),
        };
        let known = self.known.get(&key);
        let is_deleted = known.is_some_and(|known| self.room(known.id).is_none());
        self.routes.push(Route {
            is_team_only,
            makes_private,
            public_room,
            is_deleted,
        });
        for id in [public_room, known.map_or(0, |known| known.id)] {
            self.channel_of.insert(id, self.rooms.len());
        }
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

    /// The keys of a channel's public and private room.
    pub(super) fn room_keys(&self, room: &Room) -> [String; 2] {
        self.channel_keys(&room.id)
    }

    /// The rooms that hold a channel of this or an earlier export, the public one first.
    pub(super) fn rooms_of(&self, contents: &Contents, channel: &str) -> Vec<u64> {
        let keys = match contents.rooms_by_id.get(channel) {
            Some(room) => self.room_keys(&contents.rooms[*room]),
            None => self.channel_keys(channel),
        };
        keys.iter()
            .filter_map(|key| Some(self.room(self.known.get(key)?.id)?.room))
            .collect()
    }

    fn channel_keys(&self, id: &str) -> [String; 2] {
        ["room", "private room"].map(|kind| keys::named(&self.source, kind, id))
    }

    /// Whether an import of this source created the account for this person.
    pub(super) fn created_account(&self, person: PersonIndex) -> bool {
        self.known
            .get(&self.people[person].key)
            .is_some_and(|known| known.created_account)
    }

    fn accounts(&self, room: &Room) -> BTreeSet<u64> {
        room.members
            .iter()
            .map(|member| self.people[*member].id)
            .filter(|id| *id != 0)
            .collect()
    }

    fn name_new_ones(&mut self, cluster: &dyn Cluster, contents: &Contents) -> Result<(), Error> {
        let mut people = self.newcomers(contents).people;
        people.truncate(NAMES_PLANNED_MAX);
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
        report.renamed = self.renamed(contents, &self.newcomers(contents));
        report
    }

    pub(super) fn newcomers(&self, contents: &Contents) -> Newcomers {
        let is_new = |at: &usize| self.people[*at].id == 0 && contents.people[*at].needs_account;
        Newcomers {
            people: (0..self.people.len()).filter(is_new).collect(),
            rooms: (0..self.rooms.len())
                .filter(|at| !self.rooms[*at].is_known)
                .collect(),
        }
    }

    /// Only what this import creates can get another name. An existing account or room just keeps the one it has.
    pub(super) fn renamed(&self, contents: &Contents, new: &Newcomers) -> Vec<ImportRenamed> {
        let people = new.people.iter().map(|at| {
            let (from, to) = (&contents.people[*at].name, &self.person_names[*at]);
            (RenamedKind::Person, from.as_str(), to.as_str())
        });
        let rooms = new.rooms.iter().map(|at| {
            let from = contents.rooms[*at].name.as_str();
            (RenamedKind::Room, from, self.shown_name(contents, *at))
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
                active: person.is_active && !self.is_older,
                address: if profiles::is_valid_address(&person.address) {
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
    pub(super) fn new_rooms(&self, contents: &Contents) -> Vec<Step> {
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
                creator_manages: room.creator.is_some_and(|one| {
                    self.people[one].id == creator
                        && room.managers.contains(&one)
                        && room.members.contains(&one)
                }),
                created_ms: room.created_ms.unwrap_or(u64::MAX),
                retention_of: self.routes[at].public_room,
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
