//! The limit on open files, which limits connections as well.
//!
//! Shells and systemd start programs with a soft limit of 1024, for the sake of old programs that
//! use `select`. The hard limit is usually far higher, and a process may raise its soft limit to it.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Raises the soft limit to the hard one.
pub(super) fn raise_limit() {
    let limit = getrlimit(Resource::Nofile);
    // If it fails, the soft limit stays.
    let _ = setrlimit(
        Resource::Nofile,
        Rlimit {
            current: limit.maximum,
            ..limit
        },
    );
}

/// How many files this process may open. `None`: there is no limit.
#[must_use]
pub fn open_file_limit() -> Option<u64> {
    getrlimit(Resource::Nofile).current
}
