//! Commands that upload files, attach them to messages and delete them.
//!
//! The log has only the hashes of a file's chunks. A chunk is on the disks of a majority before its hash is
//! proposed, and [`FileChange`] tells the replica what to fetch and what to delete. A file belongs to one
//! message or another [`Place`], and is deleted with it.
//!
//! Must hold: nothing here depends on a file's content, or replicas that lack the content would
//! diverge.
//! Tests: tests/suite/features/files.rs.

use std::collections::BTreeSet;

use proto::v1::{AppendFile, CreateFile, DeleteFile, File, FileChunk, FileCreated, outcome};
use rusqlite::{Connection, Row, params};

use crate::features::files::rows::{Place, from_row};
use crate::limits;
use crate::model::applied::{Answer, ChunkHash, FileChange};
use crate::model::error::{CommandError, Error, StorageError};
use crate::model::ids::{EventId, FileId, RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The media type of a file that browsers must download and never display.
const UNKNOWN_TYPE: &str = "application/octet-stream";
/// The user id of the `file_usage` row with the total for all accounts.
const EVERYONE: UserId = UserId(0);

/// A file that no message contains yet.
struct Upload {
    file: File,
    received: u64,
    chunks: u64,
}

/// A file that is about to be deleted.
struct Deleted {
    id: FileId,
    owner: UserId,
    size: u64,
}

impl Deleted {
    fn from_row(row: &Row<'_>) -> rusqlite::Result<Self> {
        Ok(Self {
            id: FileId(from_sql(row.get(0)?)),
            owner: UserId(from_sql(row.get(1)?)),
            size: from_sql(row.get(2)?),
        })
    }

    fn remove(&self, connection: &Connection) -> rusqlite::Result<()> {
        connection.run("DELETE FROM file_chunks WHERE file = ?1", [self.id])?;
        connection.run("DELETE FROM files WHERE id = ?1", [self.id])?;
        change_file_usage(connection, self.owner, -self.size.cast_signed())
    }
}

impl Context<'_> {
    pub(crate) fn create_file(
        &mut self,
        author: UserId,
        index: usize,
        command: &CreateFile,
    ) -> Result<Answer, CommandError> {
        require_name(&command.name)?;
        if command.size > limits::FILE_BYTES_MAX {
            return Err(CommandRefusal::FileTooLarge.into());
        }
        let uploads: i64 = self.connection.value(
            "SELECT count(*) FROM files WHERE owner = ?1 AND room = 0",
            [author],
        )?;
        if from_sql(uploads) >= limits::UPLOADS_MAX {
            return Err(CommandRefusal::TooManyUploads.into());
        }
        for (user, bytes_max, refusal) in [
            (
                author,
                command.account_bytes_max,
                CommandRefusal::AccountQuota,
            ),
            (
                EVERYONE,
                command.total_bytes_max,
                CommandRefusal::TotalQuota,
            ),
        ] {
            let used = self.file_usage(user)?.saturating_add(command.size);
            if bytes_max > 0 && used > bytes_max {
                return Err(refusal.into());
            }
        }
        let id = EventId::new(self.slot, index as u64);
        let id = id.ok_or(Error::Unnumberable { slot: self.slot })?;
        // An invalid blurhash is dropped, not rejected: the image just has no placeholder.
        let is_valid = |hash: &str| hash.len() <= limits::BLURHASH_BYTES_MAX && hash.is_ascii();
        let blurhash = Some(command.blurhash.as_str())
            .filter(|hash| self.rules.has(Rule::PICTURE_PLACEHOLDERS) && is_valid(hash));
        self.connection.run(
            "INSERT INTO files (id, owner, name, size, received, chunks, media_type, width,
                                height, blurhash, created_ms, room, seq)
             VALUES (?1, ?2, ?3, ?4, 0, 0, ?5, ?6, ?7, ?8, ?9, 0, 0)",
            params![
                id.to_sql(),
                author,
                command.name,
                to_sql(command.size),
                UNKNOWN_TYPE,
                command.width,
                command.height,
                blurhash.unwrap_or_default(),
                to_sql(self.timestamp.0)
            ],
        )?;
        change_file_usage(self.connection, author, command.size.cast_signed())?;
        self.cache.forget_oldest_upload();
        let file = id.number();
        Ok(outcome::Result::FileCreated(FileCreated { file }).into())
    }

    pub(crate) fn append_file(
        &mut self,
        author: UserId,
        command: &AppendFile,
    ) -> Result<Answer, CommandError> {
        let id = FileId(command.file);
        let upload = self.upload(author, id)?;
        let Upload {
            file,
            received,
            chunks: known,
        } = upload.ok_or(CommandRefusal::NoSuchFile)?;
        let (chunks, end) = require_chunks(command)?;
        if received != command.offset {
            if self.has_chunks(id, command.offset, &chunks)? {
                return Ok(Answer::done());
            }
            return Err(CommandRefusal::FileOffset.into());
        }
        let count = known.saturating_add(chunks.len() as u64);
        if end > file.size || count > limits::FILE_CHUNKS_MAX as u64 {
            return Err(CommandRefusal::FileChunkInvalid.into());
        }
        let mut start = received;
        for (hash, size) in chunks {
            self.connection.run(
                "INSERT INTO file_chunks (file, start, size, sha256) VALUES (?1, ?2, ?3, ?4)",
                params![id, to_sql(start), size, hash],
            )?;
            start += u64::from(size);
            self.file_changes.push(FileChange::Added(id, hash));
        }
        let media_type = match command.offset {
            0 if !command.media_type.is_empty() => &command.media_type,
            _ => &file.media_type,
        };
        self.connection.run(
            "UPDATE files SET received = ?2, chunks = ?3, media_type = ?4 WHERE id = ?1",
            params![id, to_sql(end), to_sql(count), media_type],
        )?;
        Ok(Answer::done())
    }

    pub(crate) fn delete_file(
        &mut self,
        author: UserId,
        command: DeleteFile,
    ) -> Result<Answer, CommandError> {
        let id = FileId(command.file);
        if let Some(upload) = self.upload(author, id)? {
            let (owner, size) = (author, upload.file.size);
            self.remove_files(vec![Deleted { id, owner, size }])?;
        }
        Ok(Answer::done())
    }

    /// Checks that the files are distinct, complete uploads by the author, and returns them.
    pub(crate) fn files_to_send(
        &self,
        author: UserId,
        files: &[u64],
    ) -> Result<Vec<File>, CommandError> {
        if files.len() > limits::FILES_PER_MESSAGE_MAX {
            return Err(CommandRefusal::TooManyFiles.into());
        }
        let mut found: Vec<File> = Vec::with_capacity(files.len());
        for id in files {
            let is_new = found.iter().all(|file| file.file != *id);
            let upload = self.upload(author, FileId(*id))?.filter(|_| is_new);
            let upload = upload.ok_or(CommandRefusal::NoSuchFile)?;
            if upload.received < upload.file.size {
                return Err(CommandRefusal::FileIncomplete.into());
            }
            found.push(upload.file);
        }
        Ok(found)
    }

    /// Attaches uploads to a new message, which lets the message's readers read them.
    pub(crate) fn attach_files(
        &mut self,
        room: RoomId,
        seq: Seq,
        files: &[File],
    ) -> rusqlite::Result<()> {
        for file in files {
            self.connection.run(
                "UPDATE files SET room = ?2, seq = ?3 WHERE id = ?1",
                params![to_sql(file.file), room, seq],
            )?;
            self.cache.forget_oldest_upload();
        }
        Ok(())
    }

    pub(crate) fn is_complete_upload(&self, owner: UserId, id: FileId) -> rusqlite::Result<bool> {
        let upload = self.upload(owner, id)?;
        Ok(upload.is_some_and(|upload| upload.received >= upload.file.size))
    }

    /// Uses a complete upload for something other than a message, such as a profile photo.
    pub(crate) fn place_file(&mut self, id: FileId, place: Place) -> rusqlite::Result<()> {
        let (room, seq) = place.columns();
        self.cache.forget_oldest_upload();
        self.connection.run(
            "UPDATE files SET room = ?2, seq = ?3 WHERE id = ?1",
            params![id, room, seq],
        )
    }

    /// Deletes a file that [`Self::place_file`] has placed. Does nothing for the id 0.
    pub(crate) fn delete_placed_file(&mut self, id: FileId) -> Result<(), StorageError> {
        let files = self.connection.rows(
            "SELECT id, owner, size FROM files WHERE id = ?1 AND room < 0",
            [id],
            Deleted::from_row,
        )?;
        self.remove_files(files)
    }

    pub(crate) fn delete_files_of(&mut self, room: RoomId, seq: Seq) -> Result<(), StorageError> {
        self.remove_files(self.files_of(room, seq)?)
    }

    /// Takes a message's files away from its readers and from their owner's quota. They still count for the total.
    pub(crate) fn hide_files_of(&mut self, room: RoomId, seq: Seq) -> rusqlite::Result<()> {
        for file in self.files_of(room, seq)? {
            change_file_usage(self.connection, file.owner, -file.size.cast_signed())?;
            change_file_usage(self.connection, EVERYONE, file.size.cast_signed())?;
            self.place_file(file.id, Place::Hidden)?;
            self.connection
                .run("UPDATE files SET owner = 0 WHERE id = ?1", [file.id])?;
        }
        Ok(())
    }

    fn files_of(&self, room: RoomId, seq: Seq) -> rusqlite::Result<Vec<Deleted>> {
        self.connection.rows(
            "SELECT id, owner, size FROM files WHERE room = ?1 AND seq = ?2 AND room > 0",
            params![room, seq],
            Deleted::from_row,
        )
    }

    /// Deletes uploads that have waited too long for their message. Runs after the commands of each
    /// entry.
    pub(crate) fn delete_expired_uploads(&mut self) -> Result<(), StorageError> {
        let Some(oldest_ms) = self.cache.oldest_upload_ms(self.connection)? else {
            return Ok(());
        };
        let Some(expired_ms) = self.confirmed_ms.checked_sub(limits::UPLOAD_KEPT_MS) else {
            return Ok(());
        };
        if oldest_ms > expired_ms {
            return Ok(());
        }
        let expired = self.connection.rows(
            "SELECT id, owner, size FROM files WHERE room = 0 AND created_ms <= ?1
             ORDER BY created_ms, id LIMIT ?2",
            params![to_sql(expired_ms), limits::UPLOADS_EXPIRED_PER_ENTRY],
            Deleted::from_row,
        )?;
        self.remove_files(expired)
    }

    /// The author's upload with this id. `None` once a message or another `Place` uses the file.
    fn upload(&self, author: UserId, id: FileId) -> rusqlite::Result<Option<Upload>> {
        self.connection.find_row(
            "SELECT name, size, media_type, width, height, blurhash, received, chunks FROM files
             WHERE id = ?1 AND owner = ?2 AND room = 0",
            params![id, author],
            |row| {
                Ok(Upload {
                    file: from_row(id, row)?,
                    received: from_sql(row.get(6)?),
                    chunks: from_sql(row.get(7)?),
                })
            },
        )
    }

    /// Whether the file has exactly these chunks from `start` on.
    fn has_chunks(
        &self,
        id: FileId,
        mut start: u64,
        chunks: &[(ChunkHash, u32)],
    ) -> rusqlite::Result<bool> {
        for (hash, size) in chunks {
            let is_known = self.connection.exists(
                "SELECT 1 FROM file_chunks
                 WHERE file = ?1 AND start = ?2 AND size = ?3 AND sha256 = ?4",
                params![id, to_sql(start), size, hash],
            )?;
            if !is_known {
                return Ok(false);
            }
            start = start.saturating_add(u64::from(*size));
        }
        Ok(true)
    }

    fn remove_files(&mut self, files: Vec<Deleted>) -> Result<(), StorageError> {
        for file in files {
            file.remove(self.connection)?;
            self.cache.forget_oldest_upload();
            self.file_changes.push(FileChange::Deleted(file.id));
        }
        Ok(())
    }

    fn file_usage(&self, user: UserId) -> rusqlite::Result<u64> {
        let bytes: Option<i64> = self
            .connection
            .find_value("SELECT bytes FROM file_usage WHERE user = ?1", [user])?;
        Ok(bytes.map_or(0, from_sql))
    }
}

/// Removes a file while a new cluster's state is built from a snapshot. A message that refers to
/// the file still shows its name.
pub(crate) fn forget_file(connection: &Connection, id: FileId) -> rusqlite::Result<()> {
    let query = "SELECT id, owner, size FROM files WHERE id = ?1";
    let found = connection.find_row(query, [id], Deleted::from_row)?;
    found.map_or(Ok(()), |file| file.remove(connection))
}

fn change_file_usage(connection: &Connection, owner: UserId, bytes: i64) -> rusqlite::Result<()> {
    for user in BTreeSet::from([owner, EVERYONE]) {
        connection.run(
            "INSERT INTO file_usage (user, bytes) VALUES (?1, ?2)
             ON CONFLICT (user) DO UPDATE SET bytes = bytes + excluded.bytes",
            params![user, bytes],
        )?;
    }
    Ok(())
}

/// Rejects file names with path separators or control characters. Gateways sanitise names beforehand.
pub(crate) fn require_name(name: &str) -> Result<(), CommandRefusal> {
    let is_allowed = |c: char| !c.is_control() && !matches!(c, '/' | '\\');
    let has_length = (1..=limits::FILE_NAME_BYTES_MAX).contains(&name.len());
    if has_length && name.chars().all(is_allowed) {
        Ok(())
    } else {
        Err(CommandRefusal::FileNameInvalid)
    }
}

/// Validates the chunks. Returns them, and the offset at which the last one ends.
fn require_chunks(command: &AppendFile) -> Result<(Vec<(ChunkHash, u32)>, u64), CommandRefusal> {
    let mut end = command.offset;
    let mut chunks = Vec::with_capacity(command.chunks.len());
    for FileChunk { sha256, size, .. } in &command.chunks {
        let hash = ChunkHash::try_from(sha256.as_slice());
        let hash = hash.map_err(|_| CommandRefusal::FileChunkInvalid)?;
        if !(1..=limits::FILE_CHUNK_BYTES_MAX).contains(&(*size as usize)) {
            return Err(CommandRefusal::FileChunkInvalid);
        }
        end = end.saturating_add(u64::from(*size));
        chunks.push((hash, *size));
    }
    if chunks.is_empty() {
        return Err(CommandRefusal::FileChunkInvalid);
    }
    Ok((chunks, end))
}
