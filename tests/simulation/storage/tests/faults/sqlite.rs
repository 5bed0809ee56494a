//! How SQLite syncs, which the crate `sqlite` decides.

use rusqlite::Connection;
use storage::{Disk, Event, files_synced};

/// Every message waits for this sync, and `fsync` would also wait for the time of the last change.
#[test]
fn commits_with_fdatasync() {
    let disk = Disk::empty().unwrap();
    let connection = Connection::open(disk.path().join("log.db")).unwrap();
    connection
        .execute_batch("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; CREATE TABLE t (x);")
        .unwrap();
    let is_sync = |event: &&Event| matches!(event, Event::Synced { .. });
    let syncs = || disk.events().iter().filter(is_sync).count();
    let (before, by_fsync) = (syncs(), files_synced());
    connection.execute("INSERT INTO t VALUES (1)", []).unwrap();
    assert!(syncs() > before, "a commit is synced");
    assert_eq!(files_synced(), by_fsync, "with fdatasync");
}
