//! Backups, and clusters restored from them.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use archive::{
    Access, Backup, Error, FileId, Manifest, PartialBackup, Source, create_cluster,
    next_restore_generation,
};
use machine::{Machine, Reader};
use paxos::entry::EntryKind;
use paxos::ids::NodeId;
use prost::Message as _;
use proto::v1::Genesis;
use wal::{AppliedState, Wal};

use crate::support::{audit, backup, backup_of, entries, people, plan, stream, unrelated};

fn flip(path: &Path, at: usize) {
    let mut bytes = fs::read(path).unwrap();
    bytes[at] ^= 1;
    fs::write(path, bytes).unwrap();
}

/// A backup has the manifest that the replica sent, also after it was read from disk.
#[test]
fn reads_back_the_manifest() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b"), 20);
    let opened = Backup::open(made.directory()).unwrap();
    assert_eq!(opened.manifest(), made.manifest());
    opened.check().unwrap();
    let manifest = opened.manifest();
    assert_eq!(manifest.snapshot.applied.slot, entries(20)[19].slot);
    assert_eq!((manifest.restore_generation, manifest.node), (5, 2));
    let names = fs::read_dir(made.directory()).unwrap();
    assert_eq!(names.count(), 3, "no temporary files are left");
}

/// Nothing is overwritten, and an incomplete backup never gets its final name.
#[test]
fn publishes_only_complete_backups() {
    let root = tempfile::tempdir().unwrap();
    let target = root.path().join("b");
    let source = tempfile::tempdir().unwrap();
    drop(Machine::open(source.path().join("state.db")).unwrap());
    let (header, mut chunks) = stream(source.path());
    let manifest = Manifest::from_wire(&header, 1).unwrap();
    let mut partial = PartialBackup::begin(&target, manifest.clone()).unwrap();
    let second = PartialBackup::begin(&target, manifest.clone());
    assert!(
        matches!(second, Err(Error::Exists { .. })),
        "one backup at a time"
    );
    let mut bad = chunks[0].clone();
    bad.crc ^= 1;
    assert!(partial.append(bad).is_err());
    let last = chunks.pop().unwrap();
    for chunk in &chunks {
        partial.append(chunk.clone()).unwrap();
    }
    assert!(partial.finish_state().is_err(), "a chunk is missing");
    assert!(!target.exists() && !root.path().join("b.partial").exists());
    let mut partial = PartialBackup::begin(&target, manifest.clone()).unwrap();
    for chunk in chunks.into_iter().chain([last]) {
        partial.append(chunk).unwrap();
    }
    partial.finish_state().unwrap().publish().unwrap();
    let again = PartialBackup::begin(&target, manifest);
    assert!(
        matches!(again, Err(Error::Exists { .. })),
        "not overwritten"
    );
}

#[test]
fn refuses_directory_in_place_of_file() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b"), 1);
    let state = made.directory().join("state.db");
    fs::remove_file(&state).unwrap();
    fs::create_dir(&state).unwrap();
    let refused = Backup::open(made.directory()).unwrap_err().to_string();
    assert!(refused.contains("state.db is not a file"), "{refused}");
}

/// A backup with a flipped bit in any of its files is never used, and the error names the file.
#[test]
fn refuses_damaged_backup() {
    let root = tempfile::tempdir().unwrap();
    for (number, name) in ["state.db", "backup.json", "SHA256SUMS"].iter().enumerate() {
        let made = backup(&root.path().join(format!("b{number}")), 40);
        let path = made.directory().join(name);
        let length = usize::try_from(fs::metadata(&path).unwrap().len()).unwrap();
        for at in [length / 3, length / 2] {
            flip(&path, at);
            let refused = Backup::open(made.directory()).and_then(|found| found.check());
            let error = refused.expect_err(name).to_string();
            assert!(
                error.contains(made.directory().to_str().unwrap()),
                "{error}"
            );
            flip(&path, at);
        }
        Backup::open(made.directory()).unwrap().check().unwrap();
        fs::remove_file(&path).unwrap();
        let error = Backup::open(made.directory()).unwrap_err().to_string();
        assert!(error.contains(name), "{error}");
    }
    let made = backup(&root.path().join("late"), 40);
    flip(&made.directory().join("state.db"), 30_000);
    let target = root.path().join("new");
    let refused = create_cluster(&made.source(), &plan(&target, 3), &audit(), |_| {});
    assert!(matches!(refused, Err(Error::State(_))), "{refused:?}");
    assert!(!target.join("r1/log.db").exists());
}

/// A restore creates the data directories of one new cluster that is still bootstrapping. Each has
/// the state and a log that begins after it, and accepts the next entry.
#[test]
fn starts_new_cluster_after_the_backup() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b"), 20);
    let target = root.path().join("new");
    let cluster = create_cluster(&made.source(), &plan(&target, 3), &audit(), |_| {}).unwrap();
    let last = entries(20).pop().unwrap();
    let mut hashes = Vec::new();
    for (index, disk) in cluster.disks.iter().enumerate() {
        let directory = target.join(format!("r{}", index + 1));
        let mut wal = Wal::open(&directory).unwrap();
        let identity = wal.identity().clone();
        let stored = identity.genesis.unwrap();
        assert_eq!((identity.disk_id, identity.confirmed), (*disk, false));
        assert_eq!(stored.cluster_id, cluster.cluster_id);
        assert_eq!(stored.node_id, NodeId(index as u64 + 1));
        let genesis = Genesis::decode(stored.bytes.as_ref()).unwrap();
        assert_eq!((genesis.client_epoch, genesis.voters.len()), (6, 3));
        let state = directory.join("state.db");
        let mut machine = Machine::open(&state).unwrap();
        let applied = machine.applied().clone();
        assert_eq!((applied.slot, applied.chain), (last.slot, last.chain));
        assert_eq!(applied.configuration, None);
        assert!(
            Reader::open(&state)
                .unwrap()
                .nodes()
                .unwrap()
                .value
                .is_empty()
        );
        hashes.push(machine.state_hash().unwrap());
        let position = AppliedState {
            slot: applied.slot,
            chain: applied.chain,
            timestamp: applied.timestamp,
            configuration: None,
        };
        let restored = wal.restore(&position).unwrap().restored;
        assert_eq!(
            (restored.decided, restored.compacted_to),
            (last.slot, last.slot)
        );
        assert!(restored.undecided.is_empty());
        let mut next = unrelated(last.slot.next());
        next = paxos::entry::Entry::new(
            last.chain,
            next.slot,
            next.ballot,
            EntryKind::Noop,
            next.timestamp,
            next.payload,
        );
        machine.apply(&[next]).unwrap();
        assert!(directory.join("origin.json").exists() && !directory.join(".new").exists());
    }
    assert!(hashes.iter().all(|hash| *hash == hashes[0]), "{hashes:?}");
}

/// Two clusters restored from the same backup differ, and existing directories are never changed.
#[test]
fn creates_distinct_clusters_in_empty_directories() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b"), 3);
    let one = create_cluster(
        &made.source(),
        &plan(&root.path().join("1"), 1),
        &audit(),
        |_| {},
    )
    .unwrap();
    let two = create_cluster(
        &made.source(),
        &plan(&root.path().join("2"), 1),
        &audit(),
        |_| {},
    )
    .unwrap();
    assert_ne!(one.cluster_id, two.cluster_id);
    assert_ne!(one.disks, two.disks);
    let over = create_cluster(
        &made.source(),
        &plan(&root.path().join("1"), 3),
        &audit(),
        |_| {},
    );
    assert!(matches!(over, Err(Error::Exists { .. })), "{over:?}");
    assert!(!root.path().join("1/r2").exists(), "nothing was created");
    // The mount point of a new volume.
    let volume = root.path().join("3/r1");
    fs::create_dir_all(volume.join("lost+found")).unwrap();
    create_cluster(
        &made.source(),
        &plan(&root.path().join("3"), 1),
        &audit(),
        |_| {},
    )
    .unwrap();
    assert!(volume.join("log.db").exists());
    for voters in [0, 8] {
        let bad = create_cluster(
            &made.source(),
            &plan(&root.path().join("4"), voters),
            &audit(),
            |_| {},
        );
        assert!(matches!(bad, Err(Error::InvalidPlan(_))), "{bad:?}");
    }
    assert!(next_restore_generation(5, 0) > 5);
    assert_eq!(next_restore_generation(5, 1_764_000_000_123), 1_764_000_000);
}

fn modes(path: &Path, found: &mut Vec<(PathBuf, u32)>) {
    let mode = fs::metadata(path).unwrap().permissions().mode();
    found.push((path.to_path_buf(), mode & 0o777));
    if path.is_dir() {
        for entry in fs::read_dir(path).unwrap() {
            modes(&entry.unwrap().path(), found);
        }
    }
}

/// Only the owner can read what users wrote, in a backup and in a new cluster. That holds for any
/// umask and for directories that existed before.
#[test]
fn restricts_backup_and_new_cluster_to_their_owner() {
    rustix::process::umask(rustix::fs::Mode::empty());
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("above/b"), 3);
    let volume = root.path().join("new/r1");
    fs::create_dir_all(&volume).unwrap();
    create_cluster(
        &made.source(),
        &plan(&root.path().join("new"), 2),
        &audit(),
        |_| {},
    )
    .unwrap();
    let mut found = Vec::new();
    modes(&root.path().join("above"), &mut found);
    modes(&root.path().join("new/r2"), &mut found);
    for entry in fs::read_dir(&volume).unwrap() {
        modes(&entry.unwrap().path(), &mut found);
    }
    assert!(found.len() > 10, "{found:?}");
    for (path, mode) in found {
        assert_eq!(mode & 0o077, 0, "{}: {mode:o}", path.display());
    }
}

/// The name of a backup may end with a slash.
#[test]
fn accepts_trailing_slash() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b/"), 3);
    made.check().unwrap();
    assert!(root.path().join("b/state.db").exists());
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 1);
}

/// A restore reports who can sign in. It can revoke all access, with the same result on every replica.
#[test]
fn ends_sessions_and_suspends_integrations_on_request() {
    let root = tempfile::tempdir().unwrap();
    let made = backup_of(&root.path().join("b"), &people());
    for end_sessions in [false, true] {
        let source = Source {
            changes: archive::Changes {
                end_sessions,
                ..Default::default()
            },
            ..made.source()
        };
        let target = root.path().join(format!("new-{end_sessions}"));
        let created = create_cluster(&source, &plan(&target, 3), &audit(), |_| {}).unwrap();
        let expected = Access {
            accounts: 2,
            without_sign_in: 1,
            owners_with_sign_in: 1,
        };
        assert_eq!(created.access, expected);
        let mut hashes = Vec::new();
        for replica in ["r1", "r2", "r3"] {
            let state = target.join(replica).join("state.db");
            hashes.push(Machine::open(&state).unwrap().state_hash().unwrap());
            let machine = Machine::open(&state).unwrap();
            let mut reader = machine.reader().unwrap();
            let personal = reader.session(&[3; 32]).unwrap().value;
            assert_eq!(personal.is_none(), end_sessions);
            assert_eq!(
                reader.session(&[4; 32]).unwrap().value.is_none(),
                end_sessions
            );
            assert_eq!(reader.hook(&[5; 32]).unwrap().value.is_none(), end_sessions);
        }
        assert!(hashes.iter().all(|hash| *hash == hashes[0]), "{hashes:?}");
    }
}

/// A failed restore leaves no directory that a replica would start on, so no cluster can form
/// without its state. The next restore can use the same directories.
#[test]
fn leaves_no_replica_after_failed_restore() {
    let root = tempfile::tempdir().unwrap();
    let made = backup(&root.path().join("b"), 3);
    let source = Source {
        state: root.path().join("no such file"),
        ..made.source()
    };
    let target = root.path().join("new");
    assert!(create_cluster(&source, &plan(&target, 2), &audit(), |_| {}).is_err());
    assert!(!target.join("r1/log.db").exists() && !target.join("r2/log.db").exists());
    let running = std::fs::File::open(target.join("r2/.new")).unwrap();
    running.lock().unwrap();
    let again = || create_cluster(&made.source(), &plan(&target, 2), &audit(), |_| {});
    let beside = again().unwrap_err().to_string();
    assert!(beside.contains("another restore"), "{beside}");
    drop(running);
    again().unwrap();
    assert!(target.join("r2/log.db").exists());
}

/// Without `lost.txt`, a restore would take the lost files for deleted ones.
#[test]
fn notices_a_damaged_or_removed_list_of_skipped_files() {
    let root = tempfile::tempdir().unwrap();
    drop(Machine::open(root.path().join("state.db")).unwrap());
    let (header, chunks) = stream(root.path());
    let manifest = Manifest::from_wire(&header, 1).unwrap();
    let mut partial = PartialBackup::begin(&root.path().join("backup"), manifest).unwrap();
    for chunk in chunks {
        partial.append(chunk).unwrap();
    }
    let mut partial = partial.finish_state().unwrap();
    partial.note_missing([FileId(4)]);
    partial.note_lost(FileId(6));
    let backup = partial.publish().unwrap();
    assert_eq!(backup.deleted_files().unwrap(), [FileId(4)]);

    let damages: [fn(&Path); 2] = [|path| flip(path, 0), |path| fs::remove_file(path).unwrap()];
    for name in ["files/missing.txt", "files/lost.txt"] {
        let path = backup.directory().join(name);
        let intact = fs::read(&path).unwrap();
        for damage in damages {
            damage(&path);
            let error = backup.check().unwrap_err().to_string();
            assert!(
                error.contains(&format!("{name} is missing or corrupt")),
                "{error}"
            );
            assert!(backup.deleted_files().is_err());
            fs::write(&path, &intact).unwrap();
        }
    }

    // Version 1.1.0 wrote no checksums for the lists.
    let path = backup.directory().join(Backup::SUMS);
    let sums = fs::read_to_string(&path).unwrap();
    let released: String = sums.split_inclusive('\n').take(2).collect();
    fs::write(&path, released).unwrap();
    let backup = Backup::open(backup.directory()).unwrap();
    backup.check().unwrap();
    assert_eq!(backup.deleted_files().unwrap(), [FileId(4)]);
}
