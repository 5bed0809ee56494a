//! The state machine's file after a failed sync.
//!
//! A failed sync ends the process, and the next process reads data from the page cache that the
//! disk may not have. Whatever it then reports as durable must survive a power loss, because the
//! log drops the rows.

use std::collections::HashMap;
use std::path::Path;

use fastrand::Rng;
use machine::{Applied, Error, Machine, StateHash, encode_register_node};
use paxos::entry::{Entry, EntryKind};
use paxos::ids::{Ballot, Slot, Timestamp};
use storage::{Disk, Fault, FaultKind, Loss, Medium};
use uuid::Uuid;

/// Slots that a process applies between two checkpoints.
const SLOTS: u64 = 4;

/// The state after each slot.
type States = HashMap<Slot, StateHash>;

fn state(directory: &Path) -> Result<Machine, Error> {
    Machine::open(directory.join("state.db"))
}

/// Applies the next slots, each in its own transaction.
fn advance(machine: &mut Machine, states: &mut States) -> Result<(), Error> {
    for _ in 0..SLOTS {
        let Applied { slot, chain, .. } = *machine.applied();
        let payload = encode_register_node(Uuid::from_u128(u128::from(slot.0)), "host:1");
        let (slot, kind) = (slot.next(), EntryKind::RegisterNode);
        let entry = Entry::new(chain, slot, Ballot::ZERO, kind, Timestamp(slot.0), payload);
        machine.apply(&[entry])?;
        states.insert(slot, machine.state_hash()?);
    }
    Ok(())
}

/// Runs one process until its first error. It makes the state durable with and without a
/// checkpoint.
fn run(directory: &Path, states: &mut States, durable: &mut Slot) -> Result<(), Error> {
    let mut machine = state(directory)?;
    let mut work = || {
        for is_copied in [false, true, true, false] {
            advance(&mut machine, states)?;
            *durable = machine.checkpoint_durable()?.slot;
            if is_copied {
                machine.finish_checkpoint()?;
            }
        }
        advance(&mut machine, states)
    };
    let result = work();
    // As if killed: closing the file would sync it.
    std::mem::forget(machine);
    result
}

/// The simulated disk after everything that was recorded.
fn medium(disk: &Disk) -> Medium {
    let mut medium = disk.initial().clone();
    disk.events().iter().for_each(|event| medium.apply(event));
    medium
}

/// After a power loss, the durable slots are there and the state is one of those that existed.
fn check(medium: &Medium, states: &States, durable: Slot, random: &mut Rng) -> Result<(), String> {
    for loss in Loss::ALL {
        let (image, _) = medium.after_power_loss(loss, random);
        let directory = storage::temp_directory().unwrap();
        image.write_to(directory.path()).unwrap();
        let found = state(directory.path()).map_err(|error| format!("{loss:?}: {error}"))?;
        let slot = found.applied().slot;
        if slot < durable {
            return Err(format!("{loss:?}: {durable} was durable, {slot} is there"));
        }
        let hash = found.state_hash().map_err(|error| error.to_string())?;
        if slot > Slot::GENESIS && states.get(&slot) != Some(&hash) {
            return Err(format!("{loss:?}: the state at {slot} is a different one"));
        }
    }
    Ok(())
}

/// Whichever sync fails, what the next process reports as durable survives a power loss. So does,
/// at every moment, what the first process reported.
#[test]
fn keeps_durable_state_after_failed_sync() {
    let mut fault = Fault {
        from: 0,
        kind: FaultKind::SyncError,
        lasting: false,
    };
    let mut reported = 0;
    loop {
        let mut random = Rng::with_seed(fault.from);
        let (mut states, mut durable) = (States::new(), Slot::GENESIS);
        let disk = Disk::empty().unwrap();
        disk.inject(fault);
        // An error may be ignored if it causes no loss.
        let ended = run(disk.path(), &mut states, &mut durable);
        reported += usize::from(ended.is_err());
        let Some(call) = disk.failed_call() else {
            break;
        };
        let what = format!("sync {} of {}", call.number, call.name);

        let next = Disk::after_kill(medium(&disk)).unwrap();
        let before = durable;
        run(next.path(), &mut states, &mut durable).unwrap();
        let mut at = next.initial().clone();
        for (number, event) in next.events().iter().enumerate() {
            if number % 16 == 0 {
                check(&at, &states, before, &mut random)
                    .unwrap_or_else(|why| panic!("{what}, event {number} of the next: {why}"));
            }
            at.apply(event);
        }
        check(&at, &states, durable, &mut random).unwrap_or_else(|why| panic!("{what}: {why}"));
        fault.from = call.number + 1;
    }
    assert!(reported > 8, "only {reported} failed syncs were reported");
}
