//! Reads files for users, and lists their chunks for replicas.
//!
//! Must hold: a user can read a file exactly as long as they can read what it belongs to, and no response
//! reveals that any other file exists.
//! Tests: tests/suite/features/files.rs.

use std::collections::BTreeSet;
use std::path::Path;

use proto::v1::GetFileResponse;
use rusqlite::{Connection, params};

use crate::features::files::rows::{self, Place, chunks_of};
use crate::limits;
use crate::model::applied::ChunkHash;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{FileId, UserId, from_sql, to_sql};
use crate::permissions::bots::sees_everyone;
use crate::permissions::{Read, reader_role, share_a_room};
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::sql::Sql as _;
use crate::storage::{open, schema};

/// A part of a file's content, as replicas store it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Chunk {
    pub file: FileId,
    /// Its position in the file.
    pub start: u64,
    pub hash: ChunkHash,
}

/// A file's content once no command can add to it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FinalContent {
    Deleted,
    /// The file is complete.
    Chunks(BTreeSet<ChunkHash>),
}

impl Reader {
    /// The file, if the user may read it. Only its owner can read an upload that is not sent yet.
    pub fn file(
        &mut self,
        user: UserId,
        file: FileId,
    ) -> Result<View<Option<GetFileResponse>>, Error> {
        self.read(|connection| readable_file(connection, user, file))
    }

    /// The size that the file has when it is complete; `None` if there is no such file.
    pub fn file_size(&mut self, file: FileId) -> Result<View<Option<u64>>, Error> {
        self.read(|connection| {
            let size = connection.find_value("SELECT size FROM files WHERE id = ?1", [file])?;
            Ok(size.map(from_sql))
        })
    }

    /// The final content of each of `files` that is complete or deleted, in the same order. The log
    /// will never add a chunk to these files.
    pub fn final_contents(
        &mut self,
        files: &[FileId],
    ) -> Result<Vec<(FileId, FinalContent)>, Error> {
        let View { applied, mut value } = self.read(|connection| {
            let mut found: Vec<(FileId, FinalContent)> = Vec::new();
            for file in files {
                found.extend(final_content(connection, *file)?.map(|content| (*file, content)));
            }
            Ok(found)
        })?;
        // A file that was created after the applied slot is missing, but not deleted.
        value.retain(|(file, _)| file.created_at() <= applied);
        Ok(value)
    }

    /// The next page of all files' chunks, ordered by file. `after` is the last chunk of the previous page.
    pub fn chunks(&mut self, after: Option<Chunk>, limit: u32) -> Result<View<Vec<Chunk>>, Error> {
        self.read(|connection| Ok(chunks(connection, after, limit)?))
    }
}

/// Like [`Reader::chunks`], for a copy of a snapshot, whose format may predate files.
pub fn chunks_of_copy(state: &Path, after: Option<Chunk>, limit: u32) -> Result<Vec<Chunk>, Error> {
    let connection = open::open_reader(state)?;
    if schema::format(&connection, state)? == limits::FORMAT_VERSION_OLDEST {
        return Ok(Vec::new());
    }
    let found = chunks(&connection, after, limit);
    found.map_err(|source| Error::sqlite("read", state, source))
}

fn chunks(
    connection: &Connection,
    after: Option<Chunk>,
    limit: u32,
) -> rusqlite::Result<Vec<Chunk>> {
    let (file, start) = after.map_or((0, 0), |last| (last.file.0, last.start));
    connection.rows(
        "SELECT file, start, sha256 FROM file_chunks WHERE (file, start) > (?1, ?2)
         ORDER BY file, start LIMIT ?3",
        params![to_sql(file), to_sql(start), limit],
        |row| {
            Ok(Chunk {
                file: FileId(from_sql(row.get(0)?)),
                start: from_sql(row.get(1)?),
                hash: row.get(2)?,
            })
        },
    )
}

fn final_content(connection: &Connection, file: FileId) -> rusqlite::Result<Option<FinalContent>> {
    let is_complete: Option<bool> =
        connection.find_value("SELECT received >= size FROM files WHERE id = ?1", [file])?;
    match is_complete {
        None => Ok(Some(FinalContent::Deleted)),
        Some(false) => Ok(None),
        Some(true) => {
            let hashes = connection
                .prepare_cached("SELECT sha256 FROM file_chunks WHERE file = ?1")?
                .query_map([file], |row| row.get(0))?
                .collect::<rusqlite::Result<BTreeSet<ChunkHash>>>()?;
            Ok(Some(FinalContent::Chunks(hashes)))
        }
    }
}

fn readable_file(
    connection: &Connection,
    user: UserId,
    id: FileId,
) -> Result<Option<GetFileResponse>, StorageError> {
    let found = connection.find_row(
        "SELECT name, size, media_type, width, height, blurhash, created_ms, owner, room, seq
         FROM files
         WHERE id = ?1",
        [id],
        |row| {
            let file = rows::from_row(id, row)?;
            let created_ms = from_sql(row.get(6)?);
            let place = Place::from_columns(row.get(8)?, row.get(9)?);
            Ok((
                file,
                created_ms,
                UserId(from_sql(row.get(7)?)),
                place,
                row.get(9)?,
            ))
        },
    )?;
    let Some((file, created_ms, owner, place, seq)) = found else {
        return Ok(None);
    };
    let may_read = match place {
        Place::Upload => owner == user,
        Place::Message(room) | Place::LinkPreview(room) => {
            readable_head(connection, Caller::User(user), room)?.is_ok()
        }
        Place::Profile => match reader_role(connection, user, Read::People)? {
            Some(role) => {
                sees_everyone(connection, user, role)?
                    || owner == user
                    || share_a_room(connection, user, owner)?
            }
            None => false,
        },
        // Everyone may read the logo, because the sign-in page shows it.
        Place::Logo => true,
        Place::Hidden => false,
        Place::Emoji => reader_role(connection, user, Read::Emoji)?.is_some(),
    };
    if !may_read {
        return Ok(None);
    }
    let (room, seq) = match place {
        Place::Message(room) => (room.0, from_sql(seq)),
        _ => (0, 0),
    };
    Ok(Some(GetFileResponse {
        room,
        seq,
        file: Some(file),
        chunks: chunks_of(connection, id)?,
        sent: place != Place::Upload,
        cacheable: matches!(place, Place::Profile | Place::Emoji),
        created_ms,
        lost_chunks: Vec::new(),
    }))
}
