//! Data directories and backups, created without running processes.

use std::path::Path;

use archive::{Audit, Backup, Manifest, PartialBackup, Plan, PlannedVoter};
use bytes::Bytes;
use machine::{Machine, snapshot};
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, Epoch, NodeId, Round, Slot, Timestamp};
use paxos::output::PersistOp;
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::{
    BackupHeader, Command, CreateAccount, CreateBot, CreateHook, CreateInvitation,
    CreateOutgoingHook, CreateToken, Genesis, GenesisVoter, SnapshotChunk, TokenScope,
};
use serde_json::json;
use uuid::Uuid;
use wal::Wal;

/// The ballot of all entries.
pub(crate) const BALLOT: Ballot = Ballot {
    epoch: Epoch(1),
    round: Round(1),
    node: NodeId(1),
};

/// `count` entries, each of which changes the state.
pub(crate) fn entries(count: u64) -> Vec<Entry> {
    let mut chain = Chain::GENESIS;
    (0..count)
        .map(|number| {
            let slot = Slot(Slot::FIRST.0 + number);
            let disk = Uuid::from_u128(u128::from(slot.0));
            let payload = machine::encode_register_node(disk, "host:1");
            let (kind, stamp) = (EntryKind::RegisterNode, Timestamp(slot.0));
            let entry = Entry::new(chain, slot, BALLOT, kind, stamp, payload);
            chain = entry.chain;
            entry
        })
        .collect()
}

/// An intact entry that does not continue the log.
pub(crate) fn unrelated(slot: Slot) -> Entry {
    let (kind, stamp) = (EntryKind::Noop, Timestamp(slot.0));
    Entry::new(Chain([7; 32]), slot, BALLOT, kind, stamp, Bytes::new())
}

/// The data directory of a stopped replica. All entries are in its log, the first `decided` are
/// known to be decided, and the first `applied` are in its state.
pub(crate) fn replica(directory: &Path, entries: &[Entry], applied: usize, decided: usize) {
    let mut wal = Wal::open(directory).unwrap();
    let (cluster_id, disk_id) = (Uuid::new_v4(), wal.identity().disk_id);
    let voters = [disk_id, Uuid::new_v4(), Uuid::new_v4()];
    let genesis = Genesis {
        cluster_id: cluster_id.to_string(),
        cluster_name: "lost".to_owned(),
        shard: 0,
        voters: (1..)
            .zip(voters)
            .map(|(node, disk)| GenesisVoter {
                node,
                disk_id: disk.to_string(),
                address: format!("127.0.0.1:{node}"),
            })
            .collect(),
        client_epoch: 0,
    };
    wal.install_genesis(&wal::Genesis {
        cluster_id,
        cluster_name: genesis.cluster_name.clone(),
        node_id: NodeId(1),
        bytes: genesis.encode_to_vec().into(),
    })
    .unwrap();
    wal.confirm_genesis().unwrap();
    let last = &entries[decided - 1];
    wal.commit(&[
        PersistOp::Accept(entries.to_vec()),
        PersistOp::Decided {
            slot: last.slot,
            chain: last.chain,
        },
    ])
    .unwrap();
    let mut machine = Machine::open(directory.join("state.db")).unwrap();
    machine.apply(&entries[..applied]).unwrap();
}

/// What a replica with the state in `directory` sends for a backup.
pub(crate) fn stream(directory: &Path) -> (BackupHeader, Vec<SnapshotChunk>) {
    let made = snapshot::make(&directory.join("state.db"), &directory.join("snapshot")).unwrap();
    let header = BackupHeader {
        cluster_id: Uuid::from_u128(9).to_string(),
        cluster_name: "home".to_owned(),
        shard: 0,
        node: 2,
        client_epoch: 5,
        version: "0".to_owned(),
        snapshot: Some(made.manifest().to_wire()),
    };
    let mut chunks: Vec<SnapshotChunk> = Vec::new();
    let mut offset = 0;
    while let Some(chunk) = made.chunk(offset, 16 * 1024).unwrap() {
        offset += chunk.bytes.len() as u64;
        chunks.push(SnapshotChunk {
            offset: chunk.offset,
            data: chunk.bytes,
            crc: chunk.crc,
        });
    }
    (header, chunks)
}

/// An owner with a password and a member without one, both signed in, and an invitation. The owner
/// has an access token (hash 3, 3 …), a bot (4, 4 …), a webhook (5, 5 …) and a slash command.
pub(crate) fn people() -> Vec<Entry> {
    let account = |number: u8, password: &str| {
        Body::CreateAccount(CreateAccount {
            name: format!("person {number}"),
            token_hash: vec![number; 32],
            password: password.to_owned(),
            trial: true,
            ..CreateAccount::default()
        })
    };
    let invitation = Body::CreateInvitation(CreateInvitation {
        secret_hash: vec![9; 32],
        uses: 3,
        role: 4,
        ..CreateInvitation::default()
    });
    let token = Body::CreateToken(CreateToken {
        token_hash: vec![3; 32],
        name: "script".to_owned(),
        scope: TokenScope::Read.into(),
        ..CreateToken::default()
    });
    let bot = Body::CreateBot(CreateBot {
        name: "Deploys".to_owned(),
        token_hash: vec![4; 32],
        ..CreateBot::default()
    });
    let hook = Body::CreateHook(CreateHook {
        name: "Alerts".to_owned(),
        secret_hash: vec![5; 32],
        room: 1,
        ..CreateHook::default()
    });
    let slash_command = Body::CreateOutgoingHook(CreateOutgoingHook {
        name: "Weather".to_owned(),
        url: "https://weather.example/".to_owned(),
        secret: "a secret of the team".to_owned(),
        command: "weather".to_owned(),
        ..CreateOutgoingHook::default()
    });
    let bodies = [
        (0, account(1, "$argon2id$x")),
        (0, account(2, "")),
        (1, invitation),
        (1, token),
        (1, bot),
        (1, hook),
        (1, slash_command),
    ];
    let commands = (1..).zip(bodies).map(|(cid, (author, body))| Command {
        cid: vec![cid; 16].into(),
        author,
        body: Some(body),
        ..Command::default()
    });
    let payload = machine::encode_batch(commands.collect());
    let (slot, kind, stamp) = (Slot::FIRST, EntryKind::Batch, Timestamp(1));
    vec![Entry::new(
        Chain::GENESIS,
        slot,
        BALLOT,
        kind,
        stamp,
        payload,
    )]
}

/// A backup of a state with `count` entries.
pub(crate) fn backup(target: &Path, count: u64) -> Backup {
    backup_of(target, &entries(count))
}

/// A backup of a state with these entries.
pub(crate) fn backup_of(target: &Path, entries: &[Entry]) -> Backup {
    let source = tempfile::tempdir().unwrap();
    let mut machine = Machine::open(source.path().join("state.db")).unwrap();
    machine.apply(entries).unwrap();
    let (header, chunks) = stream(source.path());
    let mut partial =
        PartialBackup::begin(target, Manifest::from_wire(&header, 1).unwrap()).unwrap();
    for chunk in chunks {
        partial.append(chunk).unwrap();
    }
    partial.finish_state().unwrap().publish().unwrap()
}

/// A cluster with `voters` voters, whose directories are in `root`.
pub(crate) fn plan(root: &Path, voters: u16) -> Plan {
    let voter = |number: u16| PlannedVoter {
        directory: root.join(format!("r{number}")),
        address: format!("127.0.0.1:{}", 2000 + number),
    };
    Plan {
        cluster_name: "new".to_owned(),
        shard: 0,
        restore_generation: 6,
        voters: (1..=voters).map(voter).collect(),
    }
}

pub(crate) fn audit() -> Audit {
    Audit {
        action: "restore",
        made_ms: 1,
        program: "test".to_owned(),
        user: "operator".to_owned(),
        host: "here".to_owned(),
        source: json!({}),
        new_cluster: json!(null),
    }
}
