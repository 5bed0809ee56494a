//! The steps of an import and of retention, and the reads that show their results.

use machine::search::{Index, Search};
use machine::{AppliedEntry, Caller, HistoryRange, Role, RoomId, Seq, UserId};
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use crate::support::sign_in::{Answer, NO_ONE, OWNER, Team};
use crate::support::{cid, command, reply};

pub const GENERAL: u64 = 1;
pub const DAY_MS: u64 = 24 * 60 * 60 * 1000;
/// More than 1,000 days before the first entry of a log.
pub const LONG_AGO_MS: u64 = 1_600_000_000_000;

pub fn import(owner: u64, step: Step) -> Body {
    let step = Some(step);
    Body::Import(Import { owner, step })
}

pub fn entries(room: u64, entries: Vec<ImportEntry>) -> Body {
    import(0, Step::Entries(ImportEntries { room, entries }))
}

pub fn person(key: &str, name: &str) -> ImportPerson {
    ImportPerson {
        key: key.to_owned(),
        name: name.to_owned(),
        role: Role::Member.to_wire().into(),
        active: true,
        ..ImportPerson::default()
    }
}

pub fn room(key: &str, name: &str) -> ImportRoom {
    ImportRoom {
        key: key.to_owned(),
        name: name.to_owned(),
        creator: OWNER,
        created_ms: LONG_AGO_MS,
        ..ImportRoom::default()
    }
}

/// An import entry. `key` identifies it, and is also its time in milliseconds after
/// [`LONG_AGO_MS`]. `target` is the key of the entry that it refers to, or 0.
pub fn entry(key: u64, author: u64, target: u64, kind: Kind) -> ImportEntry {
    ImportEntry {
        key: cid(key).to_vec(),
        author,
        at_ms: LONG_AGO_MS + key,
        target: if target == 0 {
            Vec::new()
        } else {
            cid(target).to_vec()
        },
        kind: Some(kind),
    }
}

pub fn text(body: &str) -> ImportedMessage {
    ImportedMessage {
        body: body.to_owned(),
        ..ImportedMessage::default()
    }
}

pub fn said(key: u64, author: u64, body: &str) -> ImportEntry {
    entry(key, author, 0, Kind::Message(text(body)))
}

pub fn retention(room: u64, days: u32, hold: bool) -> Body {
    Body::SetRetention(SetRetention {
        room,
        days,
        hold,
        ..SetRetention::default()
    })
}

pub fn hold_room(room: u64, hold: bool) -> Body {
    Body::SetRetention(SetRetention {
        room,
        hold,
        hold_only: true,
        ..SetRetention::default()
    })
}

pub fn hold_person(user: u64, hold: bool) -> Body {
    Body::SetRetention(SetRetention {
        user,
        hold,
        ..SetRetention::default()
    })
}

pub fn all_time() -> MessageSelection {
    MessageSelection {
        before_ms: u64::MAX,
        ..MessageSelection::default()
    }
}

pub fn expire(room: u64) -> Body {
    Body::ExpireMessages(ExpireMessages { room })
}

impl Team {
    /// Applies a command that must be accepted.
    #[track_caller]
    pub fn applied(&mut self, author: u64, body: Body) -> AppliedEntry {
        let cid = self.fixture.fresh_cid();
        let applied = self.fixture.apply(vec![command(cid, author, body)]);
        let result = &applied.outcomes[0].result;
        assert!(
            !matches!(result, Some(outcome::Result::Refusal(_))),
            "{result:?}"
        );
        applied
    }

    /// Imports a person, and returns the account's id and name.
    pub fn import_person(&mut self, person: ImportPerson) -> Answer<(u64, String)> {
        match self.answer(NO_ONE, import(0, Step::Person(person)))? {
            outcome::Result::AccountCreated(account) => Ok((account.user, account.name)),
            other => panic!("{other:?}"),
        }
    }

    pub fn import_room(&mut self, room: ImportRoom) -> Answer<u64> {
        self.room_of(NO_ONE, import(0, Step::Room(room)))
    }

    pub fn direct_room(&mut self, author: u64, other: u64) -> u64 {
        let people = vec![other];
        self.room_of(author, Body::OpenDirectRoom(OpenDirectRoom { people }))
            .unwrap()
    }

    pub fn new_room(&mut self, author: u64, name: &str, private: bool) -> u64 {
        let name = name.to_owned();
        self.room_of(author, Body::CreateRoom(CreateRoom { name, private }))
            .unwrap()
    }

    fn room_of(&mut self, author: u64, body: Body) -> Answer<u64> {
        match self.answer(author, body)? {
            outcome::Result::RoomChanged(changed) => Ok(changed.room),
            other => panic!("{other:?}"),
        }
    }

    /// Imports the entries, in as many commands as it takes.
    #[track_caller]
    pub fn import(&mut self, room: u64, all: impl IntoIterator<Item = ImportEntry>) {
        let all: Vec<ImportEntry> = all.into_iter().collect();
        for some in all.chunks(machine::limits::IMPORT_EVENTS_MAX) {
            self.applied(NO_ONE, entries(room, some.to_vec()));
        }
    }

    /// Posts a message, and returns its `seq`. `root`: the message that it answers, or 0.
    #[track_caller]
    pub fn say(&mut self, author: u64, room: u64, body: &str, root: u64) -> u64 {
        match self
            .fixture
            .fresh(|cid| reply(cid, author, room, body, root))
        {
            outcome::Result::MessagePosted(posted) => posted.seq,
            other => panic!("{other:?}"),
        }
    }

    /// All events of the room, read through `history`.
    pub fn events(&self, room: u64) -> Vec<RoomEvent> {
        let (mut reader, mut events) = (self.reader(), Vec::new());
        loop {
            let range = HistoryRange::After(Seq(events.len() as u64));
            let page = reader.history(Caller::Gateway, RoomId(room), range, usize::MAX);
            let page = page.unwrap().value.unwrap();
            events.extend(page.events);
            if events.len() as u64 == page.head.0 {
                return events;
            }
        }
    }

    pub fn head(&self, room: u64) -> u64 {
        self.events(room).len() as u64
    }

    pub fn messages(&self, room: u64) -> Vec<MessageEvent> {
        let kinds = self.events(room).into_iter().map(|event| event.kind);
        let messages = kinds.filter_map(|kind| match kind {
            Some(room_event::Kind::Message(message)) => Some(message),
            _ => None,
        });
        messages.collect()
    }

    /// The current texts of the messages that are not deleted.
    pub fn texts(&self, room: u64) -> Vec<String> {
        let kept = self.messages(room).into_iter().filter(|one| !one.deleted);
        kept.map(|message| message.body).collect()
    }

    /// The room as the user receives it on connecting.
    pub fn joined(&self, user: u64, room: u64) -> JoinedRoom {
        let state = self
            .reader()
            .user_state(UserId(user))
            .unwrap()
            .value
            .unwrap();
        state
            .rooms
            .into_iter()
            .find(|one| one.room == room)
            .unwrap()
    }

    /// Brings the index up to date, and counts the messages with this word that the owner finds.
    pub fn hits(&self, word: &str) -> usize {
        let mut index = Index::open(&self.fixture.path()).unwrap();
        while !index.catch_up().unwrap().is_complete() {}
        let search = Search {
            words: vec![word.to_owned()],
            ..Search::default()
        };
        self.reader()
            .search(UserId(OWNER), &search, 50)
            .unwrap()
            .hits
            .len()
    }

    pub fn transfer(&self, kind: transfer_request::Kind) -> transfer_response::Kind {
        let request = TransferRequest { kind: Some(kind) };
        self.reader().transfer(request).unwrap().kind.unwrap()
    }

    pub fn outline(&self, key_prefix: &str) -> Outline {
        let key_prefix = key_prefix.to_owned();
        match self.transfer(transfer_request::Kind::Outline(OutlineRequest {
            key_prefix,
        })) {
            transfer_response::Kind::Outline(outline) => outline,
            other => panic!("{other:?}"),
        }
    }

    /// All pages of an owner's export.
    pub fn versions(&self, selection: MessageSelection) -> Vec<Versions> {
        let (mut pages, mut from) = (Vec::new(), None);
        loop {
            let request = VersionsRequest {
                selection: Some(selection.clone()),
                slot: u64::MAX,
                from,
            };
            let transfer_response::Kind::Versions(page) =
                self.transfer(transfer_request::Kind::Versions(request))
            else {
                panic!("the answer has another kind");
            };
            from = page.next;
            pages.push(page);
            if from.is_none() {
                return pages;
            }
        }
    }

    /// A line for each version in an owner's export.
    pub fn exported(&self, selection: MessageSelection) -> Vec<String> {
        use room_event::Kind;
        let line = |version: Version| {
            let event = version.event.unwrap();
            let text = match event.kind.unwrap() {
                Kind::Message(MessageEvent { body, .. })
                | Kind::Edited(EditedEvent { body, .. }) => body,
                Kind::Topic(set) => set.topic,
                Kind::ReactionAdded(reaction) => format!("+{}", reaction.emoji),
                Kind::ReactionRemoved(reaction) => format!("-{}", reaction.emoji),
                _ => return format!("deleted by {}", event.author),
            };
            text + if version.hidden { " (hidden)" } else { "" }
        };
        let pages = self.versions(selection).into_iter();
        pages.flat_map(|page| page.versions).map(line).collect()
    }

    pub fn kept(&self, room: u64) -> Vec<String> {
        self.exported(MessageSelection {
            rooms: vec![room],
            ..all_time()
        })
    }

    pub fn has_file(&self, file: u64) -> bool {
        let size = self.reader().file_size(machine::FileId(file));
        size.unwrap().value.is_some()
    }

    /// The retention settings and counts. `None` if the user may not read them.
    pub fn retention(
        &self,
        user: u64,
        preview: Option<SetRetention>,
    ) -> Option<GetRetentionResponse> {
        let now_ms = self.now_ms();
        let request = GetRetentionRequest {
            user,
            now_ms,
            preview,
            ..GetRetentionRequest::default()
        };
        self.reader().retention(&request).unwrap().value
    }

    pub fn due_rooms(&self) -> Vec<u64> {
        self.retention(NO_ONE, None).unwrap().due_rooms
    }

    /// Expires messages as the gateway's retention job does, and returns the number of steps.
    pub fn run_retention(&mut self) -> usize {
        self.fixture.apply(Vec::new());
        for steps in 0..100 {
            let Some(room) = self.due_rooms().pop() else {
                return steps;
            };
            assert_eq!(self.room_of(NO_ONE, expire(room)), Ok(room));
        }
        panic!("the steps do not end");
    }

    /// Returns the words that the files of the state or of its index contain, in upper or lower case.
    pub fn stored<'w>(&mut self, words: &[&'w str]) -> Vec<&'w str> {
        let mut index = Index::open(&self.fixture.path()).unwrap();
        while !index.catch_up().unwrap().is_complete() {}
        while index.compact().unwrap() {}
        assert!(index.truncate_wal().unwrap());
        assert!(self.fixture.machine.truncate_wal().unwrap());
        let files = std::fs::read_dir(self.fixture.directory.path()).unwrap();
        let bytes = files.flat_map(|file| std::fs::read(file.unwrap().path()).unwrap_or_default());
        let all = String::from_utf8_lossy(&bytes.collect::<Vec<u8>>()).to_ascii_lowercase();
        words
            .iter()
            .copied()
            .filter(|word| all.contains(&word.to_ascii_lowercase()))
            .collect()
    }
}
