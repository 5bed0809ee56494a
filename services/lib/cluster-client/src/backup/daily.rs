//! Where a server keeps its daily backups, and how many.

use std::path::{Path, PathBuf};

use anyhow::Context as _;

use crate::local::plan::PACKAGE_DATA;
use crate::local::server_file::Local;
use crate::local::settings::{BACKUPS, KEEP};

pub const KEEP_DEFAULT: usize = 14;
/// In the data directory, unless a setting or the package chooses another place.
pub const DIRECTORY: &str = "backups";

pub fn directory(data: &Path, local: Option<&Local>) -> PathBuf {
    match local.and_then(|local| local.value(BACKUPS)) {
        Some(chosen) => chosen.into(),
        None if data == Path::new(PACKAGE_DATA) => "/var/backups/chatterbox".into(),
        None => data.join(DIRECTORY),
    }
}

/// 0 turns the daily backups off.
pub fn keep(local: Option<&Local>) -> anyhow::Result<usize> {
    let chosen = local.and_then(|local| local.value(KEEP));
    chosen
        .map_or(Ok(KEEP_DEFAULT), str::parse)
        .context("the setting keep must be a number of backups")
}

/// Exists while the server's last backup has failed, and says why.
pub fn error_file(data: &Path) -> PathBuf {
    data.join("backup-error.txt")
}

/// The name of a backup that is made at this time, such as `2026-12-20T03-00-00Z`. Colons would need
/// quotes in a shell and are invalid on other file systems.
pub fn name(time: std::time::SystemTime) -> String {
    humantime::format_rfc3339_seconds(time)
        .to_string()
        .replace(':', "-")
}
