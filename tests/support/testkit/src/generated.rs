//! Keeps a committed file equal to what the code generates.

use std::fs;
use std::path::Path;

/// Fails unless the file contains `wanted`. With `UPDATE` set, writes the file first. `update` is the
/// command that does so, and a relative `path` starts at the tested crate.
#[track_caller]
#[expect(clippy::expect_used, reason = "a failed write fails the test")]
pub fn assert_generated(path: impl AsRef<Path>, wanted: &str, update: &str) {
    let path = path.as_ref();
    if std::env::var_os("UPDATE").is_some() {
        fs::write(path, wanted).expect("cannot write the generated file");
    }
    assert!(
        fs::read_to_string(path).is_ok_and(|committed| committed == wanted),
        "{} is stale: run `{update}`",
        path.display()
    );
}
