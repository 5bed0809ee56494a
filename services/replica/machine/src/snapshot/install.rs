//! Replaces `state.db` by a verified snapshot.
//!
//! SQLite must never open the new file with the WAL or journal of the old one (condemned.rs). So
//! the old WAL is first checkpointed into the old file, which leaves that file complete. If the
//! file is too damaged for that, it is removed before its WAL.
//!
//! After a crash between two steps, `state.db` is the old state or the new one. If the old one was
//! damaged, it may be missing; the verified snapshot is then still there.

use std::path::Path;

use rusqlite::{Connection, OpenFlags};

use crate::model::error::Error;
use crate::snapshot::verify::Verified;
use crate::storage::condemned::{SIDE_FILES, remove_orphans, require_not_condemned};
use crate::storage::durable::with_suffix;
use crate::storage::{durable, schema};

/// Replaces `state` by the snapshot, durably. Both must be in the same file system, and no process
/// may have the state open: neither the machine nor a reader.
///
/// After an error the old state or the new one is there, whole, unless the old one was damaged and
/// has been removed. The call can be repeated. The file is never replaced if it belongs to another
/// application ([`Error::NotOurs`]) or to a newer version ([`Error::NewerFormat`]).
pub fn install(snapshot: Verified, state: &Path) -> Result<(), Error> {
    replace(snapshot.path(), state)?;
    tracing::info!(
        path = %state.display(), slot = %snapshot.manifest().applied.slot,
        "snapshot installed as the state"
    );
    Ok(())
}

/// Replaces `state` by a checked file that has no WAL.
pub(super) fn replace(snapshot: &Path, state: &Path) -> Result<(), Error> {
    let plan = Plan { snapshot, state };
    STEPS.iter().try_for_each(|step| step(&plan))
}

struct Plan<'a> {
    snapshot: &'a Path,
    state: &'a Path,
}

type Step = fn(&Plan<'_>) -> Result<(), Error>;

/// The steps of an installation, in order. A test simulates a crash after each of them.
const STEPS: [Step; 5] = [
    // Verification has read the file, but it may still be only in the page cache.
    |plan| durable::sync_file(plan.snapshot),
    |plan| detach_wal(plan.state),
    |plan| remove_orphans(plan.state),
    |plan| {
        durable::rename(plan.snapshot, plan.state)?;
        durable::sync_directory(durable::directory(plan.state))?;
        durable::sync_directory(durable::directory(plan.snapshot))
    },
    // Remove the download's progress file, which is now obsolete.
    |plan| durable::remove(&with_suffix(plan.snapshot, ".manifest")),
];

/// Gets rid of the old state's WAL by checkpointing it, or removes the state if it is damaged.
fn detach_wal(state: &Path) -> Result<(), Error> {
    if !durable::exists(state)? {
        return Ok(());
    }
    match checkpoint_and_close(state) {
        Ok(()) => Ok(()),
        Err(error) if error.is_replaceable() => {
            durable::remove(state)?;
            durable::sync_directory(durable::directory(state))
        }
        Err(error) => Err(error),
    }
}

/// Copies the WAL into the file and leaves WAL mode, which removes the WAL.
pub(super) fn checkpoint_and_close(state: &Path) -> Result<(), Error> {
    require_not_condemned(state)?;
    let failed = |source| Error::sqlite("close", state, source);
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(state, flags).map_err(failed)?;
    // A crash during the creation of the file leaves it empty.
    if !schema::is_blank(&connection, state)? {
        schema::require_format(&connection, state)?;
    }
    connection
        .pragma_update(None, "synchronous", "FULL")
        .map_err(failed)?;
    connection
        .pragma_update(None, "journal_mode", "DELETE")
        .map_err(failed)?;
    connection.close().map_err(|(_, source)| failed(source))?;
    for suffix in SIDE_FILES {
        let file = with_suffix(state, suffix);
        if durable::exists(&file)? {
            let source = std::io::Error::from(std::io::ErrorKind::ResourceBusy);
            return Err(Error::io(
                "replace, while it is open elsewhere,",
                state,
                source,
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use paxos::entry::{Chain, Entry, EntryKind};
    use paxos::ids::{Ballot, Slot, Timestamp};

    use super::*;
    use crate::snapshot::{condemn, make, set_aside, verify};
    use crate::{Applied, Machine, StateHash, encode_register_node};

    type Position = (Applied, StateHash);

    fn position(machine: &Machine) -> Position {
        (machine.applied().clone(), machine.state_hash().unwrap())
    }

    /// Applies `count` entries, each of which changes the state.
    fn advance(machine: &mut Machine, count: u64) {
        for _ in 0..count {
            let Applied { slot, chain, .. } = *machine.applied();
            let disk = uuid::Uuid::from_u128(u128::from(slot.0));
            let payload = encode_register_node(disk, "host:1");
            let (slot, kind) = (slot.next(), EntryKind::RegisterNode);
            let entry = Entry::new(chain, slot, Ballot::ZERO, kind, Timestamp(slot.0), payload);
            machine.apply(&[entry]).unwrap();
        }
    }

    /// What a killed process leaves: its files and the WAL, copied while they are in use.
    fn crash_image(from: &Path, to: &Path) {
        for entry in fs::read_dir(from).unwrap() {
            let entry = entry.unwrap();
            if entry.file_type().unwrap().is_file() {
                fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
            }
        }
        let _ = fs::remove_file(to.join("state.db-shm"));
    }

    /// Returns a directory with an old state and a newer snapshot, and the positions of both. The state's
    /// last entries are only in its WAL.
    fn prepared() -> (tempfile::TempDir, Position, Position) {
        let source = tempfile::tempdir().unwrap();
        let mut machine = Machine::open(source.path().join("state.db")).unwrap();
        advance(&mut machine, 3);
        drop(machine);
        let mut machine = Machine::open(source.path().join("state.db")).unwrap();
        advance(&mut machine, 3);
        let directory = tempfile::tempdir().unwrap();
        crash_image(source.path(), directory.path());
        let wal = fs::metadata(directory.path().join("state.db-wal")).unwrap();
        assert!(wal.len() > 0, "the old state needs its WAL");
        let old = position(&machine);
        advance(&mut machine, 5);
        let new = position(&machine);
        make(&source.path().join("state.db"), source.path()).unwrap();
        fs::copy(
            source.path().join("snapshot.db"),
            directory.path().join("state.db.part"),
        )
        .unwrap();
        fs::write(directory.path().join("state.db.part.manifest"), "x").unwrap();
        (directory, old, new)
    }

    fn run(directory: &Path, steps: usize) {
        let plan = Plan {
            snapshot: &directory.join("state.db.part"),
            state: &directory.join("state.db"),
        };
        for step in &STEPS[..steps] {
            step(&plan).unwrap();
        }
    }

    /// Property: a crash after any step leaves the old state or the new one, whole, and the
    /// installation can be repeated.
    #[test]
    fn survives_a_crash_after_any_step() {
        let mut has_new_state = Vec::new();
        for steps in 0..=STEPS.len() {
            let (directory, old, new) = prepared();
            let state = directory.path().join("state.db");
            run(directory.path(), steps);
            let crashed = tempfile::tempdir().unwrap();
            crash_image(directory.path(), crashed.path());
            let found = position(&Machine::open(crashed.path().join("state.db")).unwrap());
            assert!(
                found == old || found == new,
                "after step {steps}: {found:?}"
            );
            has_new_state.push(found == new);
            if directory.path().join("state.db.part").exists() {
                run(directory.path(), STEPS.len());
            }
            let machine = Machine::open(&state).unwrap();
            assert_eq!(position(&machine), new);
        }
        assert_eq!(has_new_state, [false, false, false, false, true, true]);
    }

    /// Property: if the old state is damaged, a crash after any step leaves the damaged file, none,
    /// or the new state, but never a file with the WAL of another one.
    #[test]
    fn replaces_a_damaged_state_despite_crashes() {
        for steps in 0..=STEPS.len() {
            let (directory, _, new) = prepared();
            let state = directory.path().join("state.db");
            let mut bytes = fs::read(&state).unwrap();
            bytes[..200].fill(0x5a);
            fs::write(&state, bytes).unwrap();
            // Only the `application_id` still identifies the file as a Chatterbox state.
            let mut bytes = fs::read(&state).unwrap();
            bytes[68..72].copy_from_slice(&crate::limits::APPLICATION_ID.to_be_bytes());
            fs::write(&state, bytes).unwrap();
            run(directory.path(), steps);
            match Machine::open(&state) {
                Err(error) => assert!(error.is_replaceable(), "after step {steps}: {error}"),
                Ok(machine) => {
                    let slot = machine.applied().slot;
                    assert!(slot == Slot::GENESIS || position(&machine) == new, "{slot}");
                    assert!(!state.with_extension("db-journal").exists());
                }
            }
            if directory.path().join("state.db.part").exists() {
                run(directory.path(), STEPS.len());
            }
            assert_eq!(position(&Machine::open(&state).unwrap()), new);
        }
    }

    /// Property: a state that is marked as damaged (condemned) cannot be opened, even if it seems
    /// intact. Replacing it, or moving it aside, removes the mark.
    #[test]
    fn replaces_a_condemned_state() {
        for steps in 0..=STEPS.len() {
            let (directory, _, new) = prepared();
            let state = directory.path().join("state.db");
            condemn(&state, &Error::damaged(&state, "a row contradicts another")).unwrap();
            let error = Machine::open(&state).unwrap_err();
            assert!(error.is_replaceable(), "{error}");
            assert!(error.to_string().contains("a row contradicts"), "{error}");
            run(directory.path(), steps);
            match Machine::open(&state) {
                Err(error) => assert!(error.is_replaceable(), "after step {steps}: {error}"),
                Ok(machine) => {
                    let slot = machine.applied().slot;
                    assert!(slot == Slot::GENESIS || position(&machine) == new, "{slot}");
                }
            }
            if directory.path().join("state.db.part").exists() {
                run(directory.path(), STEPS.len());
            }
            assert_eq!(position(&Machine::open(&state).unwrap()), new);
            let why = Error::BadManifest {
                found: "x".to_owned(),
            };
            condemn(&state, &why).unwrap();
            fs::write(with_suffix(&state, ".condemned"), "damaged").unwrap();
            let error = Machine::open(&state).unwrap_err();
            assert!(error.to_string().contains("cannot be read"), "{error}");
            set_aside(&state).unwrap();
            let machine = Machine::open(&state).unwrap();
            assert_eq!(machine.applied().slot, Slot::GENESIS);
        }
    }

    /// Property: a WAL or journal without its file is removed at open, so that a new state does not
    /// use it.
    #[test]
    fn removes_orphans() {
        let (directory, _, _) = prepared();
        let state = directory.path().join("state.db");
        fs::remove_file(&state).unwrap();
        fs::copy(
            directory.path().join("state.db-wal"),
            directory.path().join("state.db-journal"),
        )
        .unwrap();
        let machine = Machine::open(&state).unwrap();
        assert_eq!(machine.applied().slot, Slot::GENESIS);
        assert_eq!(machine.applied().chain, Chain::GENESIS);
    }

    /// Property: a state that is open elsewhere is not replaced.
    #[test]
    fn refuses_to_replace_an_open_state() {
        let (directory, old, new) = prepared();
        let state = directory.path().join("state.db");
        let machine = Machine::open(&state).unwrap();
        let part = Machine::open(directory.path().join("state.db.part")).unwrap();
        assert_eq!(position(&part), new);
        drop(part);
        let manifest = make(&state, directory.path()).unwrap().manifest().clone();
        let snapshot = directory.path().join("snapshot.db");
        let error = install(verify(&snapshot, &manifest).unwrap(), &state).unwrap_err();
        assert!(error.to_string().contains("locked"), "{error}");
        assert_eq!(position(&machine), old);
        drop(machine);
        install(verify(&snapshot, &manifest).unwrap(), &state).unwrap();
        assert_eq!(position(&Machine::open(&state).unwrap()), old);
    }

    /// Property: a state that is moved aside takes its WAL with it. Only the latest one is kept.
    #[test]
    fn keeps_one_damaged_state() {
        let (directory, old, _) = prepared();
        let state = directory.path().join("state.db");
        let aside = set_aside(&state).unwrap();
        assert_eq!(aside, directory.path().join("state.db.damaged"));
        assert!(!state.exists() && !state.with_extension("db-wal").exists());
        assert_eq!(
            position(&Machine::open(&aside).unwrap()),
            old,
            "with its WAL"
        );
        let mut machine = Machine::open(&state).unwrap();
        advance(&mut machine, 1);
        let second = position(&machine);
        drop(machine);
        assert_eq!(set_aside(&state).unwrap(), aside);
        assert_eq!(position(&Machine::open(&aside).unwrap()), second);
    }
}
