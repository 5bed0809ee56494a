//! Why a backup or a restore failed.

use std::io;
use std::path::PathBuf;

#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The target exists. Nothing is ever overwritten.
    #[error("{path} already exists: {remedy}")]
    Exists { path: PathBuf, remedy: &'static str },
    /// The directory is not a backup, or the backup was modified.
    #[error("{path} is not a usable backup: {found}")]
    NotABackup { path: PathBuf, found: String },
    /// The stream from a replica is not a valid backup.
    #[error("the replica did not send a valid backup: {0}")]
    InvalidStream(String),
    /// A key is invalid or does not fit. The text never contains the key, which could be private.
    #[error("{0}")]
    InvalidKey(String),
    #[error("FAILPOINTS has the invalid entry '{0}'; write NAME=ACTION, or unset it")]
    InvalidFailpoint(String),
    #[error("cannot create this cluster: {0}")]
    InvalidPlan(String),
    #[error("{directory} cannot be restored: {why}")]
    NotRescuable {
        directory: PathBuf,
        /// The reason, with what to do instead.
        why: String,
    },
    #[error("cannot {doing} {path}: {source}")]
    Io {
        /// The failed operation as a verb, such as `open`.
        doing: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    #[error(transparent)]
    State(#[from] machine::Error),
    #[error(transparent)]
    Log(#[from] wal::Error),
}
