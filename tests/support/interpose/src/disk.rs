//! Makes the writes and syncs of regular files slow, hang or fail. Reads are not affected.
//!
//! The file `INTERPOSE_DISK` has one value: 0 for a healthy disk, a positive number for the
//! milliseconds that each sync takes in addition, [`HUNG`] or [`REJECTING`].

use std::thread::sleep;
use std::time::Duration;

use crate::calls::disk_control;

/// Writes and syncs block until the value changes.
const HUNG: i64 = -1;
/// Writes and syncs fail with `EIO`.
const REJECTING: i64 = -2;
const POLL_INTERVAL: Duration = Duration::from_millis(10);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operation {
    Write,
    Sync,
}

/// Blocks for as long as the disk would. Returns `false` if the operation must fail.
pub(crate) fn admit(operation: Operation) -> bool {
    let Some(control) = disk_control() else {
        return true;
    };
    loop {
        match control.get(0) {
            HUNG => sleep(POLL_INTERVAL),
            REJECTING => return false,
            ms @ 1.. if operation == Operation::Sync => {
                sleep(Duration::from_millis(ms.unsigned_abs()));
                return true;
            }
            _ => return true,
        }
    }
}
