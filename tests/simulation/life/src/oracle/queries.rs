//! The invariants `private`, `readable` and `ends-with-parent`: runs the queries of some accounts and
//! of the gateway.
//!
//! Every answer is searched for marks as a whole, in its debug output, so a new field is covered
//! without a change here.

use std::collections::BTreeMap;
use std::fmt::Debug;

use machine::search::{Index, Search};
use machine::{
    Caller, FileId, HistoryRange, QueryError, ReadRefusal, Reader, Related, RoomId, Seq, UserId,
};
use proto::v1::read_messages_request::Which;
use proto::v1::{
    AuditAction, ExportMessagesRequest, GetRetentionRequest, GetRoomTableRequest, HoldRoomFilter,
    ListHolds, ListMailAddressesRequest, ListNewsRequest, MessageBound, MessageKey, OutlineRequest,
    ReadMessagesRequest, SetRetention, TablePage, TransferRequest, transfer_request,
    transfer_response,
};
use simulator::environment::random::Random;

use crate::coverage::{Coverage, Goal};
use crate::generator::{COMMON_WORD, EDGES};
use crate::limits::{INSPECTED_ACCOUNTS_MAX, INSPECTED_ITEMS_MAX};
use crate::marks::{mark, marks_in};
use crate::replica::{Replica, all_effects};
use crate::team::{Account, GATEWAY, Purpose, Team};
use crate::violation::{Checked, require};

/// Queries that must have shown a mark to someone, or the search for leaks in them proves nothing.
pub(crate) const QUERIES_WITH_MARKS: [&str; 17] = [
    "history",
    "related",
    "threads",
    "mentions",
    "search",
    "file",
    "rooms",
    "sessions",
    "reminders",
    "audit",
    "hooks",
    "notifications",
    "tail",
    "export",
    "retention",
    "news",
    "messages",
];

struct Inspection<'a> {
    reader: Reader,
    team: &'a Team,
    coverage: &'a mut Coverage,
    random: Random,
}

pub(crate) fn inspect(
    replica: &mut Replica,
    team: &Team,
    coverage: &mut Coverage,
    seed: u64,
) -> Checked {
    replica.commit()?;
    let mut random = Random::new(seed);
    let mut index = Index::open(&replica.path())?;
    // An index that is behind must hide the same messages.
    if random.per_mille(800) {
        while !index.catch_up()?.is_complete() {}
    }
    let mut inspection = Inspection {
        reader: replica.reader()?,
        team,
        coverage,
        random,
    };
    let unknown = team.accounts.len() as u64 + 1;
    let users = team.accounts.keys().copied().chain([unknown]).collect();
    let users: Vec<u64> = inspection.some_of(users, INSPECTED_ACCOUNTS_MAX);
    for user in &users {
        inspection.account(*user)?;
    }
    inspection.descendants()?;
    super::sign_in::compare_accounts(&mut inspection.reader, team)?;
    for user in users {
        inspection.holds(user)?;
    }
    inspection.export()?;
    inspection.gateway()
}

impl Inspection<'_> {
    fn account(&mut self, user: u64) -> Checked {
        let rooms = self.team.rooms.keys().copied();
        let rooms = rooms.chain([0, RoomId::CLUSTER.0]).collect();
        for room in self.some_of(rooms, INSPECTED_ITEMS_MAX) {
            self.room(user, room)?;
        }
        self.directory(user)?;
        self.activity(user)?;
        self.news(user)?;
        self.belongings(user)?;
        self.administration(user)
    }

    fn room(&mut self, user: u64, room: u64) -> Checked {
        let (team, caller, id) = (self.team, Caller::User(UserId(user)), RoomId(room));
        let range = match self.cursor() {
            None => HistoryRange::Newest,
            Some(seq) if self.random.per_mille(500) => HistoryRange::Before(Seq(seq)),
            Some(seq) => HistoryRange::After(Seq(seq)),
        };
        let limit = self.limit();
        let history = self.reader.history(caller, id, range, limit)?.value;
        self.reads_room(user, room, "history", &history)?;
        let members = self.reader.members(caller, id)?.value;
        self.reads_room(user, room, "members", &members)?;
        for member in members.iter().flatten() {
            let may = team.may_see_account(user, member.user);
            allow(may, user, "members", &member.user)?;
        }
        let messages = team.messages.iter().filter(|one| one.room == room);
        let messages: Vec<u64> = messages.map(|one| one.seq).collect();
        let seq = Seq(self.random.pick_any(&messages).unwrap_or(u64::MAX));
        for which in [
            Related::Replies(seq, Seq(0)),
            Related::Versions(seq, Seq(0)),
            Related::Pinned,
            Related::WithFiles(Seq(u64::MAX)),
        ] {
            let related = self.reader.related(caller, id, which, limit)?.value;
            self.reads_room(user, room, "related", &related)?;
        }
        self.messages(user, room, seq)
    }

    /// The reads of Slack's API.
    fn messages(&mut self, user: u64, room: u64, seq: Seq) -> Checked {
        let key = MessageKey {
            seq: seq.0,
            ..MessageKey::default()
        };
        for which in [
            Which::One(key),
            Which::InRoom(true),
            Which::Thread(key),
            Which::Pinned(true),
        ] {
            let [oldest, latest] = [self.cursor(), self.cursor()].map(|second| {
                let seq_digits = 1;
                second.map(|second| MessageBound { second, seq_digits })
            });
            let request = ReadMessagesRequest {
                user,
                room,
                which: Some(which),
                oldest,
                latest,
                inclusive: false,
                oldest_first: latest.is_none(),
                with_public_rooms: false,
                cursor: self.cursor().unwrap_or(0),
                limit: 20,
            };
            let page = match self.reader.messages(&request) {
                Ok(page) => Ok(Some(page)),
                Err(QueryError::NotFound("message")) => Ok(None),
                Err(QueryError::NotMember) => Err(ReadRefusal::NotMember),
                Err(QueryError::State(error)) => return Err(error.into()),
                Err(_) => Err(ReadRefusal::NoSuchRoom),
            };
            self.reads_room(user, room, "messages", &page)?;
        }
        Ok(())
    }

    fn news(&mut self, user: u64) -> Checked {
        let request = ListNewsRequest {
            user,
            after: Some(self.cursor().unwrap_or(0)),
            limit: 200,
            since_ms: self.cursor().unwrap_or(0),
        };
        let page = match self.reader.news(&request) {
            Err(QueryError::State(error)) => return Err(error.into()),
            page => page.unwrap_or_default(),
        };
        let events = page.items.iter().flat_map(|item| &item.event);
        let rooms = events.flat_map(|one| &one.event).map(|event| event.room);
        for room in rooms.chain(page.rooms.iter().copied()) {
            allow(self.team.may_read(user, room), user, "news", &RoomId(room))?;
        }
        self.shows(user, "news", &page)
    }

    fn directory(&mut self, user: u64) -> Checked {
        let (team, id) = (self.team, UserId(user));
        let rooms = self.reader.rooms(id)?.value;
        self.shows(user, "rooms", &rooms)?;
        for listed in &rooms {
            allow(team.may_see_room(user, listed.room), user, "rooms", listed)?;
        }
        let state = self.reader.user_state(id)?.value;
        self.shows(user, "user state", &state)?;
        for joined in state.iter().flat_map(|state| &state.rooms) {
            allow(team.may_read(user, joined.room), user, "user state", joined)?;
            super::history::check_unread(team, user, joined)?;
        }
        let people = self.reader.people(id)?.value;
        self.shows(user, "people", &people)?;
        for person in &people {
            let may = team.may_see_account(user, person.user);
            allow(may, user, "people", person)?;
        }
        let everyone: Vec<u64> = team.accounts.keys().copied().collect();
        for person in self.reader.some_people(Caller::User(id), &everyone)?.value {
            let may = team.may_see_account(user, person.user);
            allow(may, user, "some people", &person)?;
        }
        let people = everyone.iter().copied().take(100).collect();
        let request = proto::v1::GetEmailAddressesRequest { user, people };
        let found = match self.reader.email_addresses(&request) {
            Err(QueryError::State(error)) => return Err(error.into()),
            found => found.unwrap_or_default().addresses,
        };
        for (person, address) in everyone.iter().zip(&found) {
            let may = team.is_granted(user, proto::v1::BotPermission::EmailAddresses)
                && team.may_see_account(user, *person);
            allow(may || address.is_empty(), user, "email addresses", address)?;
        }
        for group in self.reader.groups(id)?.value {
            let mut members = group.members.iter();
            let may = members.all(|member| team.may_see_account(user, *member));
            allow(may, user, "groups", &group)?;
        }
        for room in self.reader.team(id)?.value.default_rooms {
            allow(team.may_see_room(user, room), user, "team", &room)?;
        }
        Ok(())
    }

    /// The queries over all rooms.
    fn activity(&mut self, user: u64) -> Checked {
        let (team, id) = (self.team, UserId(user));
        let (cursor, limit) = (self.cursor(), self.limit());
        let threads = self.reader.threads(id, cursor, limit)?.value;
        self.shows(user, "threads", &threads)?;
        for message in threads.threads.iter().flat_map(|thread| &thread.message) {
            let room = message.room;
            allow(team.may_read(user, room), user, "threads", &room)?;
        }
        let mentions = self.reader.mentions(id, cursor, limit)?.value;
        self.shows(user, "mentions", &mentions)?;
        let mut search = Search {
            words: vec![COMMON_WORD.to_owned()],
            with_public_rooms: true,
            cursor,
            ..Search::default()
        };
        match self.random.index(8) {
            0 => (search.words, search.has_file) = (Vec::new(), true),
            1 => search.from = Some("ann".to_owned()),
            2 => search.in_room = Some("mark".to_owned()),
            3 => (search.words, search.with) = (Vec::new(), Some("ann".to_owned())),
            4 => search.before_ms = Some(self.random.pick(&EDGES)),
            _ => {}
        }
        let found = self.reader.search(id, &search, limit)?;
        self.shows(user, "search", &found)?;
        for (query, hits) in [("mentions", &mentions.hits), ("search", &found.hits)] {
            for hit in hits {
                let is_deleted = team.deleted.contains(&(hit.room, hit.seq));
                let may = team.may_query(user, hit.room, query) && !is_deleted;
                allow(may, user, query, hit)?;
            }
        }
        Ok(())
    }

    fn belongings(&mut self, user: u64) -> Checked {
        let id = UserId(user);
        let files = self.team.files.keys().copied().collect();
        for file in self.some_of(files, INSPECTED_ITEMS_MAX) {
            let found = self.reader.file(id, FileId(file))?.value;
            self.shows(user, "file", &found)?;
        }
        for (view, bot, owner) in self.some_of(self.team.views.clone(), INSPECTED_ITEMS_MAX) {
            let which = Some(proto::v1::get_views_request::Which::Id(view));
            let found = self
                .reader
                .views(&proto::v1::GetViewsRequest { user, which })?
                .value;
            let may = [bot, owner].contains(&user) && self.team.may_see_account(owner, bot);
            allow(may || found.views.is_empty(), user, "views", &found)?;
        }
        let sessions = self.reader.sessions(id)?.value;
        self.shows(user, "sessions", &sessions)?;
        let reminders = self.reader.reminders_of(id)?.value;
        self.shows(user, "reminders", &reminders)?;
        let later = self.reader.later(id, true)?;
        self.shows(user, "later", &later)?;
        let preferences = self.reader.notification_preferences(id)?.value;
        self.shows(user, "preferences", &preferences)
    }

    fn administration(&mut self, user: u64) -> Checked {
        let id = UserId(user);
        let (before, limit) = (self.cursor().unwrap_or(0), self.limit());
        let mut audit = self.reader.audit(id, before, limit)?.value;
        let is_owner = self.team.is(user, Account::is_owner);
        for entry in audit.iter_mut().flatten() {
            let record = entry.record.clone().unwrap_or_default();
            if let AuditAction::LegalHoldPlaced | AuditAction::LegalHoldLifted = record.action() {
                allow(is_owner || record.user == 0, user, "audit", &record)?;
            }
            // Owners learn the name of any room through its hold or its management.
            let named = "LEGAL_HOLD GUEST_ADDED MANAGER_ ROOM_RENAMED ROOM_ARCHIVED ROOM_REOPENED";
            if is_owner
                && named
                    .split(' ')
                    .any(|part| record.action().as_str_name().contains(part))
            {
                entry.room_name.clear();
            }
        }
        self.shows_admins(user, "audit", audit.as_ref())?;
        let storage = self.reader.storage(id)?.value;
        self.shows_admins(user, "storage", storage.as_ref())?;
        let page = Some(TablePage {
            limit: 100,
            ..TablePage::default()
        });
        let rooms = self.reader.room_table(&GetRoomTableRequest {
            user,
            page,
            ..GetRoomTableRequest::default()
        })?;
        self.shows_admins(user, "room table", rooms.as_ref())?;
        let request = GetRetentionRequest {
            user,
            now_ms: self.random.pick(&EDGES),
            preview: self.random.per_mille(500).then(|| SetRetention {
                room: self.random.between(0, 4),
                days: 1,
                ..SetRetention::default()
            }),
            holds: None,
            after_room: None,
        };
        let retention = self.reader.retention(&request)?.value;
        self.shows_admins(user, "retention", retention.as_ref())?;
        for listed in retention.iter().flat_map(|found| &found.rooms) {
            allow(
                self.team.may_see_room(user, listed.room),
                user,
                "retention",
                listed,
            )?;
        }
        let bots = self.reader.bots(Caller::User(id))?.value;
        self.shows_admins(user, "bots", bots.as_ref())?;
        let jobs = self.reader.jobs(Caller::User(id))?.value;
        self.shows_admins(user, "jobs", jobs.as_ref())?;
        // Admins see the addresses in it, which have marks.
        let sign_ins = self.reader.sign_ins(Caller::User(id), before, limit)?.value;
        self.shows_admins(user, "sign-ins", sign_ins.map(drop).as_ref())?;
        let invitations = self.reader.invitations(id)?.value;
        self.shows_admins(user, "invitations", invitations.as_ref())?;
        let incoming = self.reader.hooks(id, RoomId(0))?.value;
        self.shows_admins(user, "hooks", incoming.as_ref())?;
        let outgoing = self.reader.outgoing_hooks(Caller::User(id))?.value;
        self.shows_admins(user, "hooks", outgoing.as_ref())?;
        for one in outgoing.iter().flatten().filter(|one| one.room == 0) {
            allow(one.head == 0 && one.done == 0, user, "hooks", one)?;
        }
        let mut rooms: Vec<u64> = invitations.iter().flatten().map(|one| one.room).collect();
        rooms.extend(incoming.iter().flatten().map(|one| one.room));
        rooms.extend(outgoing.iter().flatten().map(|one| one.room));
        for room in rooms {
            let may = room == 0 || self.team.may_see_room(user, room);
            allow(may, user, "invitations or hooks", &room)?;
        }
        Ok(())
    }

    /// A token works only while its parent does, and so only while all its ancestors do.
    fn descendants(&mut self) -> Checked {
        let team = self.team;
        for (child_hash, parent_hash) in &team.parents {
            let child = self.reader.session(child_hash)?.value;
            let parent = self.reader.session(parent_hash)?.value;
            let (holds, goal) = match (&child, &parent) {
                (Some(child), Some(parent)) => {
                    let ends_in_time = (1..=parent.until_ms).contains(&child.until_ms);
                    (parent.until_ms == 0 || ends_in_time, Goal::ChildWorks)
                }
                (Some(_), None) => (false, Goal::ChildWorks),
                (None, Some(_)) => continue,
                (None, None) => (true, Goal::ChildEndedWithParent),
            };
            require(holds, "ends-with-parent", || {
                format!("the token {child:?} outlives its parent {parent:?}")
            })?;
            self.coverage.reach(goal);
        }
        Ok(())
    }

    /// An export has every room, but nothing that is deleted or erased.
    fn export(&mut self) -> Checked {
        use transfer_request::Kind as Request;
        let key_prefix = "s/".to_owned();
        let mut requests = vec![Request::Outline(OutlineRequest { key_prefix })];
        for room in self.some_of(
            self.team.rooms.keys().copied().collect(),
            INSPECTED_ITEMS_MAX,
        ) {
            let messages = self.team.messages.iter().filter(|one| one.room == room);
            let message = self
                .random
                .pick_any(&messages.copied().collect::<Vec<_>>())
                .unwrap_or_default();
            requests.push(Request::Messages(ExportMessagesRequest {
                room,
                head: self.random.pick(&[message.seq, u64::MAX]),
                after: self.cursor().unwrap_or(0),
                replies_to: self.random.pick(&[0, 0, message.seq]),
                with_replies: self.random.per_mille(500),
                with_files: self.random.per_mille(200),
                author: self.random.pick(&[0, 0, message.author]),
            }));
        }
        for request in requests {
            let answer = self.reader.transfer(TransferRequest {
                kind: Some(request),
            });
            require(answer.is_ok(), "no-error", || {
                format!("an export gets {answer:?}")
            })?;
            let mut answer = answer.unwrap_or_default();
            if let Some(transfer_response::Kind::Outline(outline)) = &mut answer.kind {
                super::history::check_erased(self.team, outline)?;
                // A provider can give any account the address that another one had.
                outline
                    .people
                    .iter_mut()
                    .for_each(|one| one.address.clear());
            }
            self.shows(GATEWAY, "export", &answer)?;
        }
        Ok(())
    }

    /// What a gateway reads for itself, or to pass it on to a user.
    fn gateway(&mut self) -> Checked {
        let team = self.team;
        let effects = all_effects(&mut self.reader)?;
        self.shows(GATEWAY, "tail", &effects)?;
        let mut counts = BTreeMap::<u64, u64>::new();
        for event in super::history::room_events(&effects) {
            let count = counts.entry(event.room).or_default();
            *count += 1;
            if *count < event.seq {
                self.coverage.reach(Goal::Packed);
            }
        }
        // After the first possible event, and so also those that count as sent.
        let page = self.reader.notifications(1)?.value;
        for one in page.iter().flat_map(|page| &page.notifications) {
            let may = team.may_read(one.user, one.room);
            allow(may, one.user, "notifications", &one.room)?;
            self.shows(one.user, "notifications", one)?;
        }
        let request = ListMailAddressesRequest {
            only_unread: self.random.per_mille(500),
            ..Default::default()
        };
        for one in self.reader.mail_addresses(&request)?.value {
            allow(team.is_active(one.user), one.user, "mail", &one)?;
        }
        let now_ms = self.random.pick(&EDGES);
        let due = self.reader.due_reminders(now_ms)?.value;
        self.shows(GATEWAY, "due reminders", &due)?;
        for (_, hash) in self.some_of(team.secrets.clone(), INSPECTED_ITEMS_MAX) {
            let session = self.reader.session(&hash)?.value.map(|found| found.user);
            let hook = self.reader.hook(&hash)?.value.map(|found| found.hook);
            for user in session.into_iter().chain(hook) {
                allow(team.is_active(user), user, "a secret", &"its account")?;
            }
        }
        // The gateway sends the messages of the room to every webhook in this list.
        let outgoing = self.reader.outgoing_hooks(Caller::Gateway)?.value;
        for one in outgoing.iter().flatten() {
            let may = one.room == 0 || team.may_read(one.hook, one.room);
            allow(may, one.hook, "outgoing hooks", &RoomId(one.room))?;
        }
        self.reader.settings()?;
        self.reader.nodes()?;
        Ok(())
    }

    /// Checks that the user may see every mark in the answer.
    fn shows(&mut self, user: u64, query: &'static str, answer: &impl Debug) -> Checked {
        let text = format!("{answer:?}");
        for number in marks_in(&text) {
            require(
                self.team.may_see_mark(user, number, query),
                "private",
                || {
                    let (word, places) = (mark(number), self.team.places.of(number));
                    format!(
                        "{query} shows user {user} the word {word}, whose places are {places:?}"
                    )
                },
            )?;
            self.coverage.reach(Goal::Shown(query));
        }
        Ok(())
    }

    fn holds(&mut self, user: u64) -> Checked {
        let list = ListHolds {
            after: self.cursor().unwrap_or(0),
            limit: 50,
            rooms: self.random.per_mille(700).then(HoldRoomFilter::default),
        };
        let request = GetRetentionRequest {
            user,
            holds: Some(list),
            ..GetRetentionRequest::default()
        };
        let found = self.reader.retention(&request)?.value;
        let Some(page) = found.and_then(|found| found.holds) else {
            return Ok(());
        };
        allow(self.team.is(user, Account::is_owner), user, "holds", &page)?;
        for one in &page.rooms {
            let is_right = self.team.rooms[&one.room].is_deleted == one.deleted
                && (!one.deleted || one.hold || one.person_hold)
                && (self.team.history.uncertain.contains(&one.room)
                    || self.team.is_held(one.room) == (one.hold || one.person_hold));
            require(is_right, "as-due", || {
                format!("the list of holds has {one:?}")
            })?;
        }
        Ok(())
    }

    fn shows_admins<T: Debug>(
        &mut self,
        user: u64,
        query: &'static str,
        answer: Option<&T>,
    ) -> Checked {
        let may = answer.is_none() || self.team.is(user, Account::is_admin);
        allow(may, user, query, &"what only admins may read")?;
        self.shows(user, query, &answer)
    }

    /// Checks the answer of a query about one room, including what a refusal reveals.
    fn reads_room<T: Debug>(
        &mut self,
        user: u64,
        room: u64,
        query: &'static str,
        answer: &Result<T, ReadRefusal>,
    ) -> Checked {
        let may_read = self.team.may_query(user, room, query);
        let refusal = match answer {
            Ok(found) => {
                allow(may_read, user, query, &RoomId(room))?;
                return self.shows(user, query, found);
            }
            Err(refusal) => *refusal,
        };
        let may = refusal == ReadRefusal::NoSuchRoom || self.team.may_see_room(user, room);
        allow(may, user, query, &(refusal, RoomId(room)))?;
        // The account of a program may have ended without an answer that names it.
        let is_person = self.team.is(user, |one| one.purpose == Purpose::Person);
        require(!(may_read && is_person), "readable", || {
            format!("{query} refuses user {user} the room {room}: {refusal:?}")
        })
    }

    fn some_of<T>(&mut self, mut all: Vec<T>, count: usize) -> Vec<T> {
        self.random.shuffle(&mut all);
        all.truncate(count);
        all
    }

    fn cursor(&mut self) -> Option<u64> {
        let edge = self.random.pick(&EDGES);
        self.random.per_mille(150).then_some(edge)
    }

    fn limit(&mut self) -> usize {
        self.random.pick(&[0, 1, 5, 20, 20, 20, 50, usize::MAX])
    }
}

fn allow(may: bool, user: u64, query: &str, shown: &impl Debug) -> Checked {
    require(may, "private", || {
        format!("{query} shows user {user} {shown:?}")
    })
}
