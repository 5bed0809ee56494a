//! Draws the steps of imports, the commands of retention, and erasures.

use machine::limits::{CID_BYTES, FILE_NAME_BYTES_MAX, MAIL_ADDRESS_BYTES_MAX, TOPIC_CHARS_MAX};
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_access::Change;
use proto::v1::import_entry::Kind as Entry;
use proto::v1::{self, Role};

use crate::generator::DAY_MS;
use crate::generator::draw::Draw;
use crate::kind::Kind;
use crate::marks::mark;
use crate::team::{Account, GATEWAY};

impl Draw<'_> {
    pub(super) fn import(&mut self) -> (u64, Body) {
        let choice = if self.team.accounts.is_empty() {
            0
        } else {
            self.random.index(14)
        };
        let (owner, step) = match choice {
            0 => (0, Step::Person(self.imported_person())),
            1 => (0, Step::Room(self.imported_room())),
            2 => {
                let (owner, file) = self.complete_upload();
                let (key, emoji) = (
                    self.source_key("picture"),
                    self.word(&["", "", "ship", "No name"]),
                );
                (owner, Step::Picture(v1::ImportPicture { key, file, emoji }))
            }
            3..5 => self.imported_file(),
            5 => (self.any_account(), Step::Access(self.imported_access())),
            6 => (0, Step::Corrections(self.corrections())),
            _ => (0, Step::Entries(self.imported_entries())),
        };
        let step = (!self.odd()).then_some(step);
        (
            self.operator_or_owner(),
            Body::Import(v1::Import { owner, step }),
        )
    }

    pub(super) fn record_transfer(&mut self) -> (u64, Body) {
        let record = v1::RecordTransfer {
            kind: self.variant(&[0, 1, 2, 3, 4, 5, 6, 7, 11, 12]),
            detail: self.word(&["", "slack", "slack", "a\nb"]),
            ..Default::default()
        };
        let author = if self.chance(500) {
            self.anybody()
        } else {
            self.operator_or_owner()
        };
        (author, Body::RecordTransfer(record))
    }

    pub(super) fn set_retention(&mut self) -> (u64, Body) {
        let (author, room) = self.seat(Account::is_owner);
        let days = self.random.pick(&[0, 1, 1, 30]);
        let mut rule = v1::SetRetention {
            room: if self.chance(500) { room } else { 0 },
            days: self.near_u32(days),
            hold: self.chance(200),
            ..v1::SetRetention::default()
        };
        rule.days_only = rule.room != 0 && !rule.hold && self.chance(500);
        if self.chance(300) {
            rule = v1::SetRetention {
                hold: self.chance(500),
                ..v1::SetRetention::default()
            };
            match self.chance(500) {
                true => rule.user = self.anybody(),
                false => (rule.room, rule.hold_only) = (self.message().room, true),
            }
        }
        (author, Body::SetRetention(rule))
    }

    pub(super) fn expire_messages(&mut self) -> (u64, Body) {
        // The room 0 stands for erased accounts, deleted rooms and packing.
        let has_work = !self.team.history.erased.is_empty() || !self.team.deleted.is_empty();
        // A purge is rare, and would otherwise often wait until the run ends.
        let per_mille = if self.team.history.purged.is_empty() {
            400
        } else {
            800
        };
        let room = if has_work && self.chance(per_mille) {
            0
        } else {
            self.message().room
        };
        let step = v1::ExpireMessages {
            room: self.near(room),
        };
        (self.or_anybody(GATEWAY), Body::ExpireMessages(step))
    }

    pub(super) fn erase_account(&mut self) -> (u64, Body) {
        let author = self.account(Account::is_admin);
        let rooms = self.chance(400);
        let newest = self.team.rooms.values().rev().find(|room| room.creator > 1);
        let user = match newest {
            Some(room) if rooms => room.creator,
            _ => self.target(author),
        };
        let author = if self.chance(300) { user } else { author };
        let erase = v1::EraseAccount {
            user,
            messages: self.chance(600),
            session: self.session(author),
            rooms,
        };
        (author, Body::EraseAccount(erase))
    }

    fn operator_or_owner(&mut self) -> u64 {
        match self.team.accounts.is_empty() || self.chance(600) {
            true => GATEWAY,
            false => self.account(Account::is_owner),
        }
    }

    /// Few, so that steps are repeated.
    fn source_key(&mut self, kind: &str) -> String {
        match self.odd() {
            true => self.word(&["", "s/person0", "s/room0"]),
            false => format!("s/{kind}{}", self.random.index(4)),
        }
    }

    /// Deactivated and erased accounts have history, too.
    fn any_account(&mut self) -> u64 {
        let users: Vec<u64> = self.team.accounts.keys().copied().collect();
        self.id(&users)
    }

    fn imported_person(&mut self) -> v1::ImportPerson {
        let roles = [
            Role::Admin,
            Role::Member,
            Role::Member,
            Role::Guest,
            Role::Bot,
        ];
        let is_known = !self.team.accounts.is_empty() && self.chance(200);
        v1::ImportPerson {
            key: self.source_key("person"),
            account: if is_known { self.any_account() } else { 0 },
            name: self.person_name(),
            role: self.variant(&roles.map(|role| role as i32)),
            active: self.chance(800),
            address: self.marked("", MAIL_ADDRESS_BYTES_MAX),
            title: self.word(&["", "Baker"]),
            since_ms: self.earlier_time(),
        }
    }

    fn imported_room(&mut self) -> v1::ImportRoom {
        let count = self.random.pick(&[0, 0, 0, 2, 3]);
        let mut people: Vec<u64> = (0..count).map(|_| self.any_account()).collect();
        people.sort_unstable();
        v1::ImportRoom {
            key: self.source_key("room"),
            room: if self.chance(200) { self.room() } else { 0 },
            name: self.room_name(),
            private: self.chance(400),
            people,
            creator: self.any_account(),
            creator_manages: self.chance(500),
            created_ms: self.earlier_time(),
            retention_of: if self.chance(300) { self.room() } else { 0 },
        }
    }

    fn imported_access(&mut self) -> v1::ImportAccess {
        let change = match self.random.index(4) {
            0 => Change::LowerRole(self.variant(&[Role::Member as i32, Role::Guest as i32])),
            1 => Change::Deactivate(true),
            2 => Change::MakePrivate(v1::MakeRoomPrivate {
                room: self.room(),
                members: vec![self.any_account()],
            }),
            _ => Change::Markers(v1::ImportMarkers {
                keys: vec![self.source_key("marker")],
                value: self.earlier_time(),
            }),
        };
        v1::ImportAccess {
            change: (!self.odd()).then_some(change),
        }
    }

    /// What a user would do for an own upload.
    fn imported_file(&mut self) -> (u64, Step) {
        let kind = self
            .random
            .pick(&[Kind::CreateFile, Kind::AppendFile, Kind::DeleteFile]);
        match self.body(kind) {
            (owner, Body::CreateFile(file)) => (owner, Step::CreateFile(file)),
            (owner, Body::AppendFile(append)) => (owner, Step::AppendFile(append)),
            (owner, Body::DeleteFile(delete)) => (owner, Step::DeleteFile(delete)),
            (_, other) => unreachable!("{other:?} was drawn for {kind:?}"),
        }
    }

    fn corrections(&mut self) -> v1::ImportCorrections {
        let known: Vec<(u64, Vec<u8>)> = self.team.history.keys.keys().cloned().collect();
        let (room, key) = self.one_of(&known).cloned().unwrap_or_default();
        let text = self.word(&["corrected", "corrected for @room", ""]);
        v1::ImportCorrections {
            room: self.near(room),
            texts: vec![v1::ImportCorrection { key, text }],
        }
    }

    fn imported_entries(&mut self) -> v1::ImportEntries {
        let room = if self.chance(600) {
            self.message().room
        } else {
            self.room()
        };
        let count = self.random.pick(&[1, 2, 3, 5]);
        // One odd entry refuses all, so most steps have none.
        let oddity = self.oddity;
        self.oddity = if self.odd() { 3 * oddity } else { 0 };
        let entries = (0..count).map(|_| self.imported_entry(room)).collect();
        self.oddity = oddity;
        v1::ImportEntries { room, entries }
    }

    fn imported_entry(&mut self, room: u64) -> v1::ImportEntry {
        let known = self
            .team
            .history
            .keys
            .iter()
            .filter(|((of, _), _)| *of == room);
        let known: Vec<(Vec<u8>, u64)> = known
            .map(|((_, key), author)| (key.clone(), *author))
            .collect();
        let (target, target_author) = self.one_of(&known).cloned().unwrap_or_default();
        let (uploader, upload) = self.complete_upload();
        let has_upload = upload != 0 && self.chance(300);
        let anyone = self.any_account();
        let (author, kind) = match self.random.index(12) {
            0 if target_author != 0 => (target_author, Entry::Edit(self.text())),
            1 => (anyone, Entry::Reaction(self.emoji())),
            2 => (anyone, Entry::Pin(true)),
            3 if upload != 0 => (uploader, Entry::File(upload)),
            4 => (anyone, Entry::Member(self.chance(700))),
            5 if self.chance(300) => (anyone, Entry::Archive(true)),
            5 => (anyone, Entry::Topic(self.marked("", TOPIC_CHARS_MAX))),
            _ if has_upload => (uploader, Entry::Message(self.imported_message(upload))),
            _ => (anyone, Entry::Message(self.imported_message(0))),
        };
        let stands_alone = matches!(kind, Entry::Message(_)) && self.chance(600);
        let is_repeated = !target.is_empty() && self.chance(100);
        let length = if self.odd() { CID_BYTES - 1 } else { CID_BYTES };
        v1::ImportEntry {
            key: if is_repeated {
                target.clone()
            } else {
                self.unique_bytes(length)
            },
            author,
            at_ms: self.earlier_time(),
            target: if stands_alone { Vec::new() } else { target },
            kind: (!self.odd()).then_some(kind),
        }
    }

    /// `upload`: 0 for none. The message has it, or names it as missing so that a later entry can add it.
    fn imported_message(&mut self, upload: u64) -> v1::ImportedMessage {
        let mut message = v1::ImportedMessage {
            body: self.text(),
            also_in_room: self.chance(300),
            shown_name: self.word(&["", "Builds"]),
            ..Default::default()
        };
        let named = self.team.files.get(&upload).and_then(|file| file.mark);
        let name = match named {
            Some(_) if self.chance(500) => {
                message.files.push(upload);
                return message;
            }
            Some(number) => format!("file {}", mark(number)),
            None if self.chance(100) => self.marked("file ", FILE_NAME_BYTES_MAX),
            None => return message,
        };
        let reason = self.variant(&[0, 1, 2, 3]);
        message.missing_files.push(v1::MissingFile { name, reason });
        message
    }

    /// On either side of what the rules of retention keep.
    fn earlier_time(&mut self) -> u64 {
        let age_ms = self
            .random
            .pick(&[0, 1000, DAY_MS - 1000, 2 * DAY_MS, 400 * DAY_MS]);
        self.near(self.now_ms - age_ms)
    }
}
