//! The version and commit of the running binary.
//!
//! `main` sets the commit at run time, so that a new commit does not recompile the libraries.

use std::sync::{LazyLock, OnceLock};

pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The commit, and whether this is the quick build.
static BUILD: OnceLock<(&str, bool)> = OnceLock::new();

/// Call this first in `main`. Later calls have no effect.
pub fn set_build(commit: &'static str, is_quick: bool) {
    BUILD.get_or_init(|| (commit, is_quick));
}

/// The abbreviated commit hash, or `unknown`. Show it only to operators and admins.
#[must_use]
pub fn commit() -> &'static str {
    BUILD.get().map_or("unknown", |(commit, _)| commit)
}

/// Whether this is the build of `make up` and the tests, which is mostly unoptimised.
#[must_use]
pub fn is_quick_build() -> bool {
    BUILD.get().is_some_and(|(_, is_quick)| *is_quick)
}

/// What `--version` prints after the name. Scripts expect one line, with the version as its second word.
#[must_use]
pub fn with_commit() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| match BUILD.get() {
        Some((commit, true)) => format!("{VERSION} (commit {commit}), quick build"),
        _ => format!("{VERSION} (commit {})", commit()),
    });
    &TEXT
}
