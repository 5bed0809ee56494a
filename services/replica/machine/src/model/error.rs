//! Errors, worded for the operator who has to act on them.
//!
//! `state.db` can always be rebuilt, so unlike `log.db` it may be moved away: the replica creates a
//! new one from its log or from another replica.

use std::io;
use std::path::{Path, PathBuf};

use paxos::entry::Chain;
use paxos::ids::{Epoch, Slot};
use proto::Reason;

use crate::model::failure::{Failure, Step};
use crate::model::refusal::{CommandRefusal, ReadRefusal};

/// The kind of an [`Error::Damaged`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DamageKind {
    /// SQLite rejects a page, so no statement can use it.
    BadPage,
    /// The pages can be read, but have other rows than were written. No later read would notice.
    WrongRows,
    Other,
}

/// Why the state machine cannot be used, or cannot continue.
///
/// An error of [`crate::Machine`] stops the replica, unless it is [`Error::Failed`]; a command that is merely
/// invalid gets a `Refusal` instead. An error of [`crate::snapshot`] aborts the operation and leaves the
/// state as it was.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    #[error(
        "this binary includes SQLite {found}, but state.db needs 3.51.3 or later (earlier versions \
         may corrupt a WAL): rebuild with rusqlite's `bundled` feature"
    )]
    SqliteTooOld { found: &'static str },
    /// The file belongs to another application.
    #[error(
        "{path} is not a Chatterbox state file ({found}): check that the right directory is \
         mounted; it was not changed"
    )]
    NotOurs { path: PathBuf, found: String },
    /// The file was written by a newer version.
    #[error(
        "{path} has format {found}, but this version supports formats up to {known}: start the \
         version that wrote it, or a later one"
    )]
    NewerFormat {
        path: PathBuf,
        found: i32,
        /// The highest format that this binary can read.
        known: i32,
    },
    /// The file is older than the first release. There is no migration, because it can be rebuilt.
    #[error(
        "{path} has format {found}, but this version needs format {needed} or later: move \
         state.db, state.db-wal and state.db-shm aside (not log.db) and restart the replica; it \
         will rebuild its state from its log or from another replica"
    )]
    OlderFormat {
        path: PathBuf,
        found: i32,
        /// The oldest format that this binary can read.
        needed: i32,
    },
    /// An unreleased build wrote the file. It is not replaced automatically, because the other replicas have
    /// the same format and the log may not be enough to rebuild it.
    #[error(
        "{path} has the unreleased format {found}, which this version cannot migrate: keep using \
         the build that wrote it, or restore a backup made by a released version"
    )]
    UnreleasedFormat { path: PathBuf, found: i32 },
    /// A checksum fails, SQLite finds the file malformed, or two rows contradict each other.
    #[error("{path} is damaged ({found})")]
    Damaged {
        path: PathBuf,
        kind: DamageKind,
        found: String,
    },
    /// A step of an entry fails, because of a bug or because this file is damaged. Only other replicas
    /// can tell which.
    #[error("{0}")]
    Failed(Failure),
    /// Another process wrote to the file while this one had it open.
    #[error(
        "{path} is at slot {found}, but this process left it at slot {expected}: another process \
         is writing to it; stop that process, because two replicas must never share a directory"
    )]
    ForeignWriter {
        path: PathBuf,
        expected: Slot,
        found: Slot,
    },
    /// The entries do not continue the applied prefix: a bug of the caller.
    #[error("cannot apply the entry of slot {found}: the next slot is {expected}")]
    Gap { expected: Slot, found: Slot },
    /// The entry comes from a different log than the applied prefix.
    #[error(
        "divergence at slot {slot}: the entry's chain {found} does not follow the applied prefix \
         {applied}; keep all files of this replica and compare with the others; if a backup of \
         log.db or state.db was restored, that is the cause"
    )]
    Diverged {
        slot: Slot,
        /// The entry's chain hash, a running hash of the log up to that entry.
        found: Chain,
        /// The chain hash of the applied prefix.
        applied: Chain,
    },
    #[error(
        "the seal at slot {slot} cannot be read: start a version that supports it; entries cannot \
         be skipped"
    )]
    UnreadableSeal { slot: Slot },
    /// A `Seal`, the entry that changes the voters, does not begin the epoch after the active one.
    /// So it belongs to a different log.
    #[error(
        "the seal at slot {slot} begins epoch {found}, but the applied prefix ends in epoch \
         {active}: two histories; keep all files of this replica and compare with the others; \
         if a backup of log.db or state.db was restored, that is the cause"
    )]
    EpochOutOfOrder {
        slot: Slot,
        /// The epoch in which the applied prefix ends.
        active: Epoch,
        /// The epoch that the `Seal` begins.
        found: Epoch,
    },
    #[error("the entry at slot {slot} cannot be decoded ({source}); entries cannot be skipped")]
    Unreadable {
        slot: Slot,
        source: prost::DecodeError,
    },
    #[error(
        "the entry at slot {slot} has version {found}, but this binary supports only versions 1 to \
         {known} (except 8 to 10): start a version that supports it; entries cannot be skipped"
    )]
    UnknownVersion { slot: Slot, found: u32, known: u32 },
    #[error(
        "the kind of the entry at slot {slot} is unknown: start a version that supports it; \
         entries cannot be skipped"
    )]
    UnknownKind { slot: Slot },
    #[error(
        "command {index} of the batch at slot {slot} is unknown: start a version that supports it; \
         entries cannot be skipped"
    )]
    UnknownCommand {
        slot: Slot,
        /// The position in the batch, from 0.
        index: usize,
    },
    /// The slot, or the number of its effects, exceeds the range of event ids.
    #[error("the effects of slot {slot} cannot be numbered: too many, or the slot is too high")]
    Unnumberable { slot: Slot },
    /// The search index cannot be used. One connection reads both files, so SQLite does not tell which one failed.
    #[error(
        "cannot read {path} or the state that it indexes ({found}); the search index will be rebuilt"
    )]
    SearchIndex {
        path: PathBuf,
        found: String,
        /// SQLite has read a corrupt page, as opposed to a transient error.
        is_damaged: bool,
    },
    #[error(
        "{path}: no space left; nothing is lost; free some space (not log.db*), or enlarge the \
         volume, and start the replica again"
    )]
    NoSpace { path: PathBuf },
    /// The manifest is invalid: a correct replica of this version would not have sent it.
    #[error(
        "invalid snapshot manifest ({found}): use the version that made this snapshot or backup, or \
         try another one"
    )]
    BadManifest { found: String },
    #[error("cannot append the chunk at offset {offset} ({found}): request it again")]
    BadChunk { offset: u64, found: &'static str },
    #[error(
        "{path} does not match the manifest of its snapshot ({found}): use another snapshot or backup"
    )]
    BadSnapshot { path: PathBuf, found: String },
    /// The file system failed.
    #[error("cannot {doing} {path}: {source}")]
    Io {
        /// The failed operation, as a verb that the error message puts before the path.
        doing: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    /// SQLite failed for a reason without a variant of its own.
    #[error("cannot {doing} {path}: {source}")]
    Sqlite {
        /// The failed operation, as a verb that the error message puts before the path.
        doing: &'static str,
        path: PathBuf,
        source: rusqlite::Error,
    },
}

impl Error {
    /// An [`Error::Damaged`] of the kind [`DamageKind::Other`].
    pub fn damaged(path: impl Into<PathBuf>, found: impl ToString) -> Self {
        let (path, kind, found) = (path.into(), DamageKind::Other, found.to_string());
        Self::Damaged { path, kind, found }
    }

    pub(crate) fn bad_page(path: impl Into<PathBuf>) -> Self {
        Self::Damaged {
            path: path.into(),
            kind: DamageKind::BadPage,
            found: "a page fails its checksum or is malformed".to_owned(),
        }
    }

    pub(crate) fn wrong_rows(path: &Path, found: String) -> Self {
        let (path, kind) = (path.to_path_buf(), DamageKind::WrongRows);
        Self::Damaged { path, kind, found }
    }

    /// Whether the file may be moved aside and rebuilt from the log or a snapshot. That is not
    /// allowed if the wrong directory may be mounted, a newer binary wrote the file, or the log
    /// itself is in doubt.
    #[must_use]
    pub const fn is_replaceable(&self) -> bool {
        matches!(self, Self::Damaged { .. } | Self::OlderFormat { .. })
    }

    /// Whether a read has failed because of this replica's disk, so that another replica can answer it.
    #[must_use]
    pub fn is_storage_damage(&self) -> bool {
        match self {
            Self::Damaged { .. } => true,
            Self::SearchIndex { is_damaged, .. } => *is_damaged,
            Self::Sqlite { source, .. } => {
                source.sqlite_error_code() == Some(rusqlite::ErrorCode::SystemIoFailure)
            }
            _ => false,
        }
    }

    pub(crate) fn io(doing: &'static str, path: &Path, source: io::Error) -> Self {
        let path = path.to_path_buf();
        match source.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Self::NoSpace { path },
            _ => Self::Io {
                doing,
                path,
                source,
            },
        }
    }

    pub(crate) fn sqlite(doing: &'static str, path: &Path, source: rusqlite::Error) -> Self {
        use rusqlite::ErrorCode;
        let path = path.to_path_buf();
        match source.sqlite_error_code() {
            Some(ErrorCode::DiskFull) => Self::NoSpace { path },
            Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase) => Self::bad_page(path),
            Some(ErrorCode::CannotOpen) if matches!(path.try_exists(), Ok(false)) => {
                Self::damaged(path, "the file is missing")
            }
            Some(ErrorCode::SystemIoFailure) if is_short_read(&source) => {
                Self::damaged(path, "its WAL is truncated or missing")
            }
            // A value or a row that this binary never writes.
            None if is_contradiction(&source) => Self::damaged(path, source),
            Some(ErrorCode::ConstraintViolation) => Self::damaged(path, source),
            _ => Self::Sqlite {
                doing,
                path,
                source,
            },
        }
    }
}

fn is_short_read(error: &rusqlite::Error) -> bool {
    error.sqlite_extended_error_code() == Some(rusqlite::ffi::SQLITE_IOERR_SHORT_READ)
}

const fn is_contradiction(error: &rusqlite::Error) -> bool {
    use rusqlite::Error as E;
    matches!(
        error,
        E::QueryReturnedNoRows
            | E::FromSqlConversionFailure(..)
            | E::IntegralValueOutOfRange(..)
            | E::InvalidColumnType(..)
    )
}

/// An error inside a transaction, where the file's path is unknown. [`StorageError::at`] adds the path before
/// the error leaves the crate.
#[derive(Debug)]
pub(crate) enum StorageError {
    Sqlite(rusqlite::Error),
    /// Two rows contradict each other.
    Damaged(String),
    /// An error that needs no path added.
    Other(Error),
}

impl StorageError {
    /// Like [`StorageError::at`], for an error in this step. Errors that a bug can cause become a
    /// [`Failure`].
    pub(crate) fn in_step(self, step: Step, path: &Path) -> Error {
        use rusqlite::ErrorCode as Code;
        let what = match &self {
            Self::Damaged(found) => found.clone(),
            Self::Other(error @ Error::Unnumberable { .. }) => error.to_string(),
            Self::Sqlite(source) => match source.sqlite_error_code() {
                // `Unknown` is SQLite's code for an invalid statement.
                None
                | Some(
                    Code::ConstraintViolation
                    | Code::TooBig
                    | Code::TypeMismatch
                    | Code::ParameterOutOfRange
                    | Code::Unknown,
                ) => source.to_string(),
                Some(_) => return self.at("write", path),
            },
            Self::Other(_) => return self.at("write", path),
        };
        Error::Failed(Failure::new(step, &what))
    }

    pub(crate) fn at(self, doing: &'static str, path: &Path) -> Error {
        match self {
            Self::Sqlite(source) => Error::sqlite(doing, path, source),
            Self::Damaged(found) => Error::damaged(path, found),
            Self::Other(error) => error,
        }
    }
}

impl From<rusqlite::Error> for StorageError {
    fn from(source: rusqlite::Error) -> Self {
        Self::Sqlite(source)
    }
}

impl From<Error> for StorageError {
    fn from(error: Error) -> Self {
        Self::Other(error)
    }
}

/// Why a command has no [`Answer`](crate::model::applied::Answer).
#[derive(Debug)]
pub(crate) enum CommandError {
    /// The command is rejected, and the client gets this error.
    Refused(CommandRefusal),
    /// The command could not be applied. This stops the replica, unless a majority fails in the
    /// same way and skips the command (failure.rs).
    Storage(StorageError),
}

impl From<CommandRefusal> for CommandError {
    fn from(refusal: CommandRefusal) -> Self {
        Self::Refused(refusal)
    }
}

impl<E: Into<StorageError>> From<E> for CommandError {
    fn from(cause: E) -> Self {
        Self::Storage(cause.into())
    }
}

/// Why a query has no response.
#[derive(Debug, thiserror::Error)]
pub enum QueryError {
    /// The request is invalid. The text names the field and its valid values.
    #[error("{0}")]
    Invalid(String),
    /// There is no such item, or the caller must not know that it exists.
    #[error("no such {0}")]
    NotFound(&'static str),
    #[error("not a member of the room")]
    NotMember,
    #[error("your role does not allow this")]
    RoleTooLow,
    /// Reading the state failed. The request is not at fault, so another replica may be able to
    /// answer.
    #[error(transparent)]
    State(#[from] Error),
}

impl QueryError {
    /// The reason that clients get. `None` if the error code says everything.
    #[must_use]
    pub fn reason(&self) -> Option<Reason> {
        match self {
            Self::NotFound(what) => Reason::not_found(what),
            Self::NotMember => Some(Reason::NOT_MEMBER),
            Self::RoleTooLow => Some(Reason::INSUFFICIENT_ROLE),
            Self::Invalid(_) | Self::State(_) => None,
        }
    }
}

impl From<ReadRefusal> for QueryError {
    fn from(refusal: ReadRefusal) -> Self {
        match refusal {
            ReadRefusal::NoSuchRoom => Self::NotFound("room"),
            ReadRefusal::NotMember => Self::NotMember,
        }
    }
}

impl Error {
    /// The problem that a check found, without the recovery advice in the full error message.
    #[must_use]
    pub fn finding(&self) -> String {
        match self {
            Self::Damaged { found, .. } => found.clone(),
            other => other.to_string(),
        }
    }
}
