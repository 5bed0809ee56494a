//! The version and commit of the running binary.
//!
//! `main` sets the commit at run time, so that a new commit does not recompile the libraries.

use std::sync::{LazyLock, OnceLock};

pub const VERSION: &str = env!("CARGO_PKG_VERSION");

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Call this first in `main`. Later calls have no effect.
pub fn set_commit(commit: &'static str) {
    COMMIT.get_or_init(|| commit);
}

/// The abbreviated commit hash, or `unknown`. Show it only to operators and admins.
#[must_use]
pub fn commit() -> &'static str {
    COMMIT.get().copied().unwrap_or("unknown")
}

/// What `--version` prints after the name. Scripts expect one line, with the version as its second word.
#[must_use]
pub fn with_commit() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| format!("{VERSION} (commit {})", commit()));
    &TEXT
}
