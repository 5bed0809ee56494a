//! Builds logs and commands, and applies them to a machine.

#![allow(dead_code, unreachable_pub, reason = "every test uses another part")]

pub mod bots;
pub mod history;
pub mod logs;
pub mod model;
pub mod sign_in;
pub mod team;
pub mod workspace;

use std::path::PathBuf;

use bytes::Bytes;
use machine::{AppliedEntry, Machine};
use paxos::config::Seal;
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, Epoch, NodeId, Slot, Timestamp};
use proto::v1::{
    AddReaction, AppendFile, Command, CreateAccount, CreateFile, CreateRoom, DeleteMessage,
    EditMessage, Effect, FileChunk, JoinRoom, LeaderElected, LeaveRoom, MarkRead, NodeHeard,
    NodeSilent, Outcome, PinMessage, PostMessage, Refusal, RefusalCode, RemoveReaction,
    RevokeSession, UnpinMessage, command::Body, effect, notice::Kind, outcome, room_event,
};
use rusqlite::types::Value;
use uuid::Uuid;

#[derive(Clone, Debug)]
pub struct Log {
    pub entries: Vec<Entry>,
    /// The leader's clock runs ahead by this much.
    pub later_ms: u64,
    /// The version of the next batches.
    pub version: u32,
    /// The time of the next batches. Without it, they have that of their entries.
    pub time: Option<proto::v1::BatchTime>,
    pub slot: Slot,
    pub chain: Chain,
}

impl Log {
    pub fn new() -> Self {
        Self {
            entries: Vec::new(),
            later_ms: 0,
            time: None,
            version: machine::limits::BATCH_VERSION,
            slot: Slot::GENESIS,
            chain: Chain::GENESIS,
        }
    }

    /// A log with one batch per element.
    pub fn of(batches: Vec<Vec<Command>>) -> Self {
        let mut log = Self::new();
        for batch in batches {
            log.batch(batch);
        }
        log
    }

    pub fn batch(&mut self, commands: Vec<Command>) -> Entry {
        let version = self.version;
        let payload = prost::Message::encode_to_vec(&proto::v1::Batch {
            version,
            commands,
            time: self.time,
        });
        self.push(EntryKind::Batch, payload.into())
    }

    /// A batch as the first release wrote it.
    pub fn released_batch(&mut self, commands: Vec<Command>) -> Entry {
        let version = machine::limits::BATCH_VERSION_OLDEST;
        let payload = prost::Message::encode_to_vec(&proto::v1::Batch {
            version,
            commands,
            time: None,
        });
        self.push(EntryKind::Batch, payload.into())
    }

    pub fn push(&mut self, kind: EntryKind, payload: Bytes) -> Entry {
        self.slot = self.slot.next();
        let timestamp = Timestamp(1_700_000_000_000 + self.later_ms + self.slot.0);
        let entry = Entry::new(
            self.chain,
            self.slot,
            Ballot::ZERO,
            kind,
            timestamp,
            payload,
        );
        self.chain = entry.chain;
        self.entries.push(entry.clone());
        entry
    }
}

/// A machine with its own directory and log.
pub struct Fixture {
    pub machine: Machine,
    pub log: Log,
    pub directory: tempfile::TempDir,
    next_cid: u64,
}

impl Fixture {
    pub fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let machine = Machine::open(directory.path().join("state.db")).unwrap();
        // Generated cids start above the numbers that tests choose themselves.
        Self {
            machine,
            log: Log::new(),
            directory,
            next_cid: 1_000_000,
        }
    }

    /// A fixture with these users in `general`. Their ids are 1, 2, 3 …
    pub fn with_people(names: &[&str]) -> Self {
        let mut fixture = Self::new();
        for name in names {
            let cid = fixture.fresh_cid();
            let answer = fixture.one(sign_up(cid, name, cid));
            assert!(
                matches!(answer, outcome::Result::AccountCreated(_)),
                "{answer:?}"
            );
        }
        fixture
    }

    pub fn path(&self) -> PathBuf {
        self.directory.path().join("state.db")
    }

    pub fn fresh_cid(&mut self) -> u64 {
        self.next_cid += 1;
        self.next_cid
    }

    pub fn apply(&mut self, commands: Vec<Command>) -> AppliedEntry {
        let entry = self.log.batch(commands);
        let mut applied = self.machine.apply(&[entry]).unwrap();
        assert_eq!(applied.len(), 1);
        applied.remove(0)
    }

    pub fn one_applied(&mut self, command: Command) -> (Outcome, Vec<Effect>) {
        let mut applied = self.apply(vec![command]);
        assert_eq!(applied.outcomes.len(), 1);
        (applied.outcomes.remove(0), applied.effects)
    }

    /// The effects that a gateway reads if it has missed everything after this slot.
    pub fn replayed_after(&self, slot: Slot) -> Vec<Effect> {
        let mut reader = self.machine.reader().unwrap();
        let page = reader.effects_between(slot, self.machine.applied().slot, 999);
        let slots = page.unwrap().value.slots.into_iter();
        slots.flat_map(|(_, effects)| effects).collect()
    }

    pub fn one(&mut self, command: Command) -> outcome::Result {
        self.one_applied(command).0.result.unwrap()
    }

    /// Applies a command with a new cid.
    pub fn fresh(&mut self, command: impl FnOnce(u64) -> Command) -> outcome::Result {
        let cid = self.fresh_cid();
        self.one(command(cid))
    }

    /// Uploads a complete file of 10 bytes.
    pub fn uploaded(&mut self, author: u64, name: &str) -> u64 {
        let file = CreateFile {
            name: name.to_owned(),
            size: 10,
            ..CreateFile::default()
        };
        let created = self.fresh(|cid| command(cid, author, Body::CreateFile(file)));
        let outcome::Result::FileCreated(created) = created else {
            panic!("{created:?}");
        };
        let chunk = FileChunk {
            sha256: vec![1; 32],
            size: 10,
            holders: Vec::new(),
        };
        let content = AppendFile {
            file: created.file,
            offset: 0,
            chunks: vec![chunk],
            media_type: String::new(),
        };
        self.fresh(|cid| command(cid, author, Body::AppendFile(content)));
        created.file
    }

    /// Applies a command that must be rejected, without an effect, and with the same answer to a retry.
    pub fn refused(&mut self, command: Command) -> Refusal {
        let (first, effects) = self.one_applied(command.clone());
        assert_eq!(effects, [], "a refusal has no effect");
        assert!(!first.duplicate);
        let (again, effects) = self.one_applied(command);
        assert_eq!(effects, []);
        assert_eq!(again.result, first.result);
        let Some(outcome::Result::Refusal(refusal)) = first.result else {
            panic!("not refused: {first:?}");
        };
        refusal
    }
}

/// Opens a state to change it as a bug would. A bug keeps the fingerprints true, so they are removed.
pub fn open_to_change(state: &std::path::Path) -> rusqlite::Connection {
    let connection = rusqlite::Connection::open(state).unwrap();
    connection.execute("DELETE FROM fingerprints", []).unwrap();
    connection
}

/// Runs the deep check for damage on whatever state a test has produced. In production, a valid
/// command that failed this check would make every replica throw its state away.
impl Drop for Fixture {
    fn drop(&mut self) {
        // A test closes the state by putting an empty machine in its place.
        let is_closed = self.machine.applied().slot == Slot::GENESIS;
        if !is_closed && !std::thread::panicking() {
            self.machine.reader().unwrap().check_deeply().unwrap();
        }
    }
}

pub fn cid(number: u64) -> Bytes {
    Bytes::copy_from_slice(&u128::from(number).to_be_bytes())
}

pub fn token(number: u64) -> Vec<u8> {
    let mut hash = [7; 32];
    hash[..8].copy_from_slice(&number.to_be_bytes());
    hash.to_vec()
}

pub fn command(number: u64, author: u64, body: Body) -> Command {
    Command {
        cid: cid(number),
        author,
        body: Some(body),
        ..Command::default()
    }
}

pub fn sign_up(number: u64, name: &str, token_number: u64) -> Command {
    let body = CreateAccount {
        name: name.to_owned(),
        token_hash: token(token_number),
        trial: true,
        ..CreateAccount::default()
    };
    command(number, 0, Body::CreateAccount(body))
}

pub fn revoke(number: u64, author: u64, token_number: u64) -> Command {
    let body = RevokeSession {
        token_hash: token(token_number),
    };
    command(number, author, Body::RevokeSession(body))
}

pub fn create_room(number: u64, author: u64, name: &str) -> Command {
    command(
        number,
        author,
        Body::CreateRoom(CreateRoom {
            name: name.to_owned(),
            private: false,
        }),
    )
}

pub fn join(number: u64, author: u64, room: u64) -> Command {
    command(number, author, Body::JoinRoom(JoinRoom { room }))
}

pub fn leave(number: u64, author: u64, room: u64) -> Command {
    command(number, author, Body::LeaveRoom(LeaveRoom { room }))
}

pub fn post(number: u64, author: u64, room: u64, body: &str) -> Command {
    reply(number, author, room, body, 0)
}

pub fn reply(number: u64, author: u64, room: u64, body: &str, reply_to: u64) -> Command {
    let body = PostMessage {
        room,
        body: body.to_owned(),
        reply_to,
        ..PostMessage::default()
    };
    command(number, author, Body::PostMessage(body))
}

pub fn edit(number: u64, author: u64, room: u64, seq: u64, body: &str) -> Command {
    let body = body.to_owned();
    let edit = EditMessage {
        room,
        seq,
        body,
        ..EditMessage::default()
    };
    command(number, author, Body::EditMessage(edit))
}

pub fn delete(number: u64, author: u64, room: u64, seq: u64) -> Command {
    let delete = DeleteMessage { room, seq };
    command(number, author, Body::DeleteMessage(delete))
}

pub fn react(number: u64, author: u64, room: u64, seq: u64, emoji: &str) -> Command {
    let emoji = emoji.to_owned();
    let react = AddReaction { room, seq, emoji };
    command(number, author, Body::AddReaction(react))
}

pub fn unreact(number: u64, author: u64, room: u64, seq: u64, emoji: &str) -> Command {
    let emoji = emoji.to_owned();
    let react = RemoveReaction { room, seq, emoji };
    command(number, author, Body::RemoveReaction(react))
}

pub fn pin(number: u64, author: u64, room: u64, seq: u64) -> Command {
    command(number, author, Body::PinMessage(PinMessage { room, seq }))
}

pub fn unpin(number: u64, author: u64, room: u64, seq: u64) -> Command {
    let unpin = UnpinMessage { room, seq };
    command(number, author, Body::UnpinMessage(unpin))
}

pub fn mark_read(number: u64, author: u64, room: u64, seq: u64) -> Command {
    let unread = false;
    command(
        number,
        author,
        Body::MarkRead(MarkRead { room, seq, unread }),
    )
}

pub fn mark_unread(number: u64, author: u64, room: u64, seq: u64) -> Command {
    let unread = true;
    command(
        number,
        author,
        Body::MarkRead(MarkRead { room, seq, unread }),
    )
}

/// Changes effects to what a later replay returns. Clears the texts and reactions of messages that
/// were deleted since. Also clears all mentions and followers, because a replay has the current
/// ones.
pub fn as_replayed(effects: &mut [Effect]) {
    use std::collections::BTreeSet;
    let deleted: BTreeSet<(u64, u64)> = room_effects(effects)
        .iter()
        .filter_map(|event| match &event.kind {
            Some(room_event::Kind::Deleted(deleted)) => Some((event.room, deleted.target)),
            _ => None,
        })
        .collect();
    for effect in effects {
        let Some(effect::Kind::Room(event)) = &mut effect.kind else {
            continue;
        };
        match &mut event.kind {
            Some(room_event::Kind::Message(message)) => {
                message.mentions.clear();
                message.followers.clear();
                if deleted.contains(&(event.room, event.seq)) {
                    message.body.clear();
                    message.deleted = true;
                }
            }
            Some(room_event::Kind::Edited(edited)) => {
                edited.mentions.clear();
                if deleted.contains(&(event.room, edited.target)) {
                    edited.body.clear();
                }
            }
            Some(
                room_event::Kind::ReactionAdded(reaction)
                | room_event::Kind::ReactionRemoved(reaction),
            ) if deleted.contains(&(event.room, reaction.target)) => reaction.emoji.clear(),
            _ => {}
        }
    }
}

/// The election of `node` in epoch 1, with the voters 1 to 3.
pub fn elected(round: u64, node: u64) -> Command {
    machine::cluster_event_command(Kind::Elected(LeaderElected {
        epoch: 1,
        round,
        node,
        previous: 0,
        gap_ms: 0,
        voters: vec![1, 2, 3],
    }))
}

pub fn node_unreachable(node: u64, for_ms: u64) -> Command {
    machine::cluster_event_command(Kind::Silent(NodeSilent { node, for_ms }))
}

pub fn node_reachable(node: u64, unreachable_slot: u64) -> Command {
    machine::cluster_event_command(Kind::Heard(NodeHeard {
        node,
        silent_slot: unreachable_slot,
        after_ms: 9_000,
        ends_outage: false,
    }))
}

/// The checksum of a row. Computed independently, to detect changes of the stored form.
pub fn row_crc(row: &[Value]) -> i32 {
    let bytes = |tag: u8, bytes: &[u8]| {
        let length = (bytes.len() as u64).to_le_bytes();
        [&[tag][..], &length, bytes].concat()
    };
    let columns = row.iter().map(|value| match value {
        Value::Null => vec![0],
        Value::Integer(number) => [&[1][..], &number.to_le_bytes()].concat(),
        Value::Text(text) => bytes(2, text.as_bytes()),
        Value::Blob(blob) => bytes(3, blob),
        Value::Real(_) => panic!("no table has floating-point numbers"),
    });
    crc32fast::hash(&columns.collect::<Vec<_>>().concat()).cast_signed()
}

/// The checksum of the `applied` row.
pub fn applied_crc(slot: u64, chain: &[u8], timestamp: u64, configuration: Option<&[u8]>) -> i32 {
    row_crc(&[
        Value::Integer(slot.cast_signed()),
        Value::Blob(chain.to_vec()),
        Value::Integer(timestamp.cast_signed()),
        configuration.map_or(Value::Null, |bytes| Value::Blob(bytes.to_vec())),
    ])
}

pub fn disk(number: u64) -> Uuid {
    Uuid::from_u128(u128::from(number) << 64 | 0xd15c)
}

/// The payload that registers a disk.
pub fn register(number: u64, address: &str) -> Bytes {
    machine::encode_register_node(disk(number), address)
}

pub fn seal(epoch: u64, voters: &[u64]) -> Seal {
    Seal {
        epoch: Epoch(epoch),
        starter: NodeId(voters[0]),
        voters: voters.iter().copied().map(NodeId).collect(),
    }
}

pub fn room_effects(effects: &[Effect]) -> Vec<&proto::v1::RoomEvent> {
    effects
        .iter()
        .filter_map(|effect| match &effect.kind {
            Some(effect::Kind::Room(event)) => Some(event),
            _ => None,
        })
        .collect()
}

pub fn user_effects(effects: &[Effect]) -> Vec<&proto::v1::UserEvent> {
    effects
        .iter()
        .filter_map(|effect| match &effect.kind {
            Some(effect::Kind::User(event)) => Some(event),
            _ => None,
        })
        .collect()
}

pub fn code(refusal: &Refusal) -> RefusalCode {
    refusal.code()
}
