//! Draws the parts of a command: accounts, rooms, numbers and texts. Each is sensible, or else odd.

use machine::limits::{CID_BYTES, MESSAGE_BYTES_MAX, PERSON_NAME_CHARS_MAX, ROOM_NAME_CHARS_MAX};
use machine::{RoomId, UserId};
use proto::v1::command::Body;
use proto::v1::{Command, Notice};
use simulator::environment::random::Random;

use crate::generator::{COMMON_WORD, DAY_MS, EDGES};
use crate::kind::Kind;
use crate::marks::mark;
use crate::team::{Account, GATEWAY, Message, Standing, Team};

/// Names that collide in one batch version or another, or with a name that the chat itself needs.
const PERSON_NAMES: [&str; 10] = [
    "Ann",
    "ANN",
    "Jos\u{e9}",
    "Jose\u{301}",
    "Jose",
    "日本",
    "room",
    "Reminders",
    "Reminders 2",
    "Ann Lee",
];
const ROOM_NAMES: [&str; 7] = [
    "lab",
    "LAB",
    "general",
    "Cluster",
    "k\u{fc}che",
    "ku\u{308}che",
    "@1,2",
];

/// Which accounts are sensible as the author of a command.
pub(super) type Fits = fn(&Account) -> bool;

pub(super) struct Draw<'a> {
    pub(super) random: &'a mut Random,
    pub(super) serial: &'a mut u64,
    pub(super) team: &'a Team,
    /// The probability of an odd value, in 1,000.
    pub(super) oddity: u64,
    pub(super) favourite: Standing,
    /// Of the entry that will contain the command.
    pub(super) slot: u64,
    pub(super) now_ms: u64,
}

impl Draw<'_> {
    /// A new command of this kind, or a retry of one that was sent.
    pub(super) fn command(&mut self, kind: Kind, sent: &[Command]) -> Command {
        let earlier = self.one_of(sent);
        if let Some(earlier) = earlier
            && self.odd()
        {
            return earlier.clone();
        }
        let (author, body) = self.body(kind);
        let mut command = match &body {
            // The cid of a cluster event follows from its content.
            Body::PostNotice(post) => match &post.notice {
                Some(Notice {
                    kind: Some(event), ..
                }) => machine::cluster_event_command(event.clone()),
                _ => Command::default(),
            },
            _ => Command {
                cid: self.unique_bytes(CID_BYTES).into(),
                address: self.word(&["", "192.0.2.1", "2001:db8::1"]),
                hourly_limits: self.chance(100).then_some(proto::v1::HourlyLimits {
                    rooms: 1,
                    members: 1,
                }),
                ..Default::default()
            },
        };
        (command.author, command.body) = (author, Some(body));
        if self.rare() {
            // The cid of another command, perhaps of the same author, or none at all.
            let other = earlier.filter(|_| self.random.per_mille(800));
            command.cid = other.map(|other| other.cid.clone()).unwrap_or_default();
        }
        command
    }

    pub(super) fn chance(&mut self, per_mille: u64) -> bool {
        self.random.per_mille(per_mille)
    }

    pub(super) fn odd(&mut self) -> bool {
        self.random.per_mille(self.oddity)
    }

    fn rare(&mut self) -> bool {
        self.random.per_mille(self.oddity / 4)
    }

    pub(super) fn one_of<'t, T>(&mut self, all: &'t [T]) -> Option<&'t T> {
        all.get(self.random.index(all.len().max(1)))
    }

    // Numbers.

    /// The number, or else a neighbour or an edge.
    pub(super) fn near(&mut self, number: u64) -> u64 {
        if !self.odd() {
            return number;
        }
        let edge = self.random.pick(&EDGES);
        let (below, above) = (number.wrapping_sub(1), number.wrapping_add(1));
        self.random.pick(&[below, above, edge, edge])
    }

    pub(super) fn near_u32(&mut self, number: u32) -> u32 {
        u32::try_from(self.near(u64::from(number))).unwrap_or(u32::MAX)
    }

    /// One of the ids, or a number near it.
    pub(super) fn id(&mut self, ids: &[u64]) -> u64 {
        let id = self.random.pick_any(ids).unwrap_or(0);
        self.near(id)
    }

    /// One of the values of an enum, or one that it may not have.
    pub(super) fn variant(&mut self, values: &[i32]) -> i32 {
        if self.odd() {
            return self.random.pick(&[0, 1, 6, 7, -1, i32::MAX, i32::MIN]);
        }
        self.random.pick(values)
    }

    /// A time in milliseconds since 1970, in the past or in the future.
    pub(super) fn time(&mut self) -> u64 {
        let now = self.now_ms;
        let times = [0, 1, now, now, now + 1000, now + DAY_MS];
        let time = self.random.pick(&times);
        self.near(time)
    }

    // Accounts and rooms.

    /// An account of any standing, or an id without an account.
    pub(super) fn anybody(&mut self) -> u64 {
        let standing = if self.chance(300) {
            self.favourite
        } else {
            self.random.pick(&Standing::ALL)
        };
        let team = self.team;
        let unknown = team.accounts.len() as u64 + 1;
        let mut users: Vec<u64> = team.accounts.keys().copied().collect();
        users.extend([GATEWAY, UserId::REPLICAS.0, unknown, 1 << 63]);
        let any = self.random.pick(&users);
        users.retain(|user| team.standing(*user) == standing);
        self.random.pick_any(&users).unwrap_or(any)
    }

    pub(super) fn or_anybody(&mut self, user: u64) -> u64 {
        if self.random.per_mille(2 * self.oddity) {
            return self.anybody();
        }
        user
    }

    /// An active account that fits, or else anybody.
    pub(super) fn account(&mut self, fits: Fits) -> u64 {
        let team = self.team;
        let users = team.accounts.keys().copied();
        let users: Vec<u64> = users.filter(|user| team.is(*user, fits)).collect();
        let user = self.random.pick_any(&users).unwrap_or(GATEWAY);
        self.or_anybody(user)
    }

    /// The account that a command of `author` concerns.
    pub(super) fn target(&mut self, author: u64) -> u64 {
        match self.random.index(10) {
            0 => author,
            1..4 => self.anybody(),
            _ => self.account(|_| true),
        }
    }

    /// An active account that fits and one of its rooms, or else any of both.
    pub(super) fn seat(&mut self, fits: Fits) -> (u64, u64) {
        let team = self.team;
        let mut rooms = Vec::new();
        for (id, room) in &team.rooms {
            if room.members.iter().any(|user| team.is(*user, fits)) {
                rooms.push(*id);
            }
        }
        let room = self.random.pick_any(&rooms).unwrap_or(RoomId::GENERAL.0);
        let user = self.member(room, fits);
        (user, if self.odd() { self.room() } else { room })
    }

    /// An active member of the room that fits, or else anybody.
    pub(super) fn member(&mut self, room: u64, fits: Fits) -> u64 {
        let team = self.team;
        let members = team.rooms.get(&room).map(|found| &found.members);
        let members = members.into_iter().flatten().copied();
        let members: Vec<u64> = members.filter(|user| team.is(*user, fits)).collect();
        match self.random.pick_any(&members) {
            Some(user) => self.or_anybody(user),
            None => self.account(fits),
        }
    }

    pub(super) fn room(&mut self) -> u64 {
        if self.rare() {
            return RoomId::CLUSTER.0;
        }
        let rooms: Vec<u64> = self.team.rooms.keys().copied().collect();
        self.id(&rooms)
    }

    /// Mostly one of the latest messages, so that the changes to one message add up.
    pub(super) fn message(&mut self) -> Message {
        let team = self.team;
        let latest = if self.chance(700) { 4 } else { usize::MAX };
        let messages = &team.messages[team.messages.len().saturating_sub(latest)..];
        let mut message = self.random.pick_any(messages).unwrap_or_default();
        message.seq = self.near(message.seq);
        message
    }

    // Secrets.

    pub(super) fn unique_bytes(&mut self, length: usize) -> Vec<u8> {
        *self.serial += 1;
        let mut bytes = self.serial.to_be_bytes().to_vec();
        bytes.resize(length, 0);
        bytes
    }

    /// A new hash, or else one that is too short or was used before.
    pub(super) fn hash(&mut self) -> Vec<u8> {
        if self.odd() {
            return self.secret().1;
        }
        let length = if self.rare() { 31 } else { 32 };
        self.unique_bytes(length)
    }

    /// An account, and the hash of one of its sessions, tokens or webhooks.
    pub(super) fn secret(&mut self) -> (u64, Vec<u8>) {
        let team = self.team;
        let secret = self.one_of(&team.secrets);
        secret.cloned().unwrap_or_default()
    }

    /// An account that fits, and the hash of the access token with which it makes a request. The hash
    /// is empty for a request from a device.
    pub(super) fn caller(&mut self, fits: Fits) -> (u64, Vec<u8>) {
        if self.odd() {
            let (user, hash) = self.secret();
            return (self.or_anybody(user), hash);
        }
        let team = self.team;
        let tokens = team.tokens.iter().filter(|(user, _)| team.is(*user, fits));
        let tokens: Vec<(u64, Vec<u8>)> = tokens.cloned().collect();
        if let Some(token) = self.one_of(&tokens)
            && self.chance(700)
        {
            return token.clone();
        }
        (self.account(fits), Vec::new())
    }

    /// Like [`Self::secret`], but often a token of a chain, whose end concerns others.
    pub(super) fn secret_to_end(&mut self) -> (u64, Vec<u8>) {
        let team = self.team;
        if let Some(token) = self.one_of(&team.tokens)
            && self.chance(500)
        {
            return token.clone();
        }
        self.secret()
    }

    pub(super) fn password(&mut self) -> String {
        self.marked("$argon2id$", machine::limits::PASSWORD_BYTES_MAX)
    }

    // Texts.

    pub(super) fn word(&mut self, words: &[&str]) -> String {
        self.random.pick(words).to_owned()
    }

    /// A text with a new mark, or else one at or beyond the limits of a field of this length.
    pub(super) fn marked(&mut self, prefix: &str, length_max: usize) -> String {
        if !self.odd() {
            *self.serial += 1;
            return format!("{prefix}{}", mark(*self.serial));
        }
        match self.random.index(6) {
            0 => "y".repeat(length_max),
            1 => "y".repeat(length_max + 1),
            2 => "\u{e9}".repeat(length_max / 2),
            _ => self.word(&["", " \n", "a\0b", "\u{202e}a", "\u{200d}", "'\"%_*", "../a"]),
        }
    }

    /// The text of a message or a reminder.
    pub(super) fn text(&mut self) -> String {
        let team = self.team;
        let mention = match self.random.index(8) {
            0 => self.word(&["@room ", "@room ", "@all ", "@here ", "@design "]),
            1..4 => {
                let account = team.accounts.get(&self.account(|_| true));
                format!("@{} ", account.map_or("", |found| found.name.as_str()))
            }
            4 => format!("{} ", super::pictures::LINK),
            _ => String::new(),
        };
        self.marked(&format!("{mention}{COMMON_WORD} "), MESSAGE_BYTES_MAX)
    }

    pub(super) fn person_name(&mut self) -> String {
        if self.odd() {
            let lengths = [0, PERSON_NAME_CHARS_MAX, PERSON_NAME_CHARS_MAX + 1];
            return "n".repeat(self.random.pick(&lengths));
        }
        if self.chance(250) {
            return self.word(&PERSON_NAMES);
        }
        *self.serial += 1;
        format!("Ann {}", self.serial)
    }

    pub(super) fn room_name(&mut self) -> String {
        if self.chance(200) {
            return self.word(&ROOM_NAMES);
        }
        self.marked("", ROOM_NAME_CHARS_MAX)
    }

    /// The second and the third differ only in a variation selector.
    pub(super) fn emoji(&mut self) -> String {
        if self.odd() {
            return self.word(&["", "ok", "👩\u{200d}👩\u{200d}👧"]);
        }
        self.word(&["👍", "\u{2764}\u{fe0f}", "\u{2764}", ":ship:"])
    }
}
