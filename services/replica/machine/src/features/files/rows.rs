//! Reads stored files and their chunks.

use proto::v1::{File, FileChunk};
use rusqlite::{Connection, Row};

use crate::model::ids::{FileId, RoomId, from_sql, to_sql};
use crate::storage::sql::Sql as _;

/// What a file belongs to, which determines its readers. Only uploads expire, and only they count
/// against [`crate::limits::UPLOADS_MAX`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Place {
    Upload,
    Message(RoomId),
    /// Its owner's profile photo.
    Profile,
    Emoji,
    /// The team logo.
    Logo,
    /// The image of a link preview. It is not listed among the room's files.
    LinkPreview(RoomId),
    /// A file of a deleted message, which a legal hold keeps. It has no owner and no readers.
    Hidden,
}

impl Place {
    /// Decodes the columns `room` and `seq` of the table `files`.
    pub(crate) fn from_columns(room: i64, seq: i64) -> Self {
        match room {
            0 => Self::Upload,
            -1 => Self::Profile,
            -2 => Self::Emoji,
            -3 => Self::LinkPreview(RoomId(from_sql(seq))),
            -4 => Self::Logo,
            -5 => Self::Hidden,
            room => Self::Message(RoomId(from_sql(room))),
        }
    }

    /// The columns `room` and `seq`. `Context::attach_files` adds the `seq` of a message.
    pub(super) fn columns(self) -> (i64, i64) {
        match self {
            Self::Upload => (0, 0),
            Self::Message(room) => (to_sql(room.0), 0),
            Self::Profile => (-1, 0),
            Self::Emoji => (-2, 0),
            Self::LinkPreview(room) => (-3, to_sql(room.0)),
            Self::Logo => (-4, 0),
            Self::Hidden => (-5, 0),
        }
    }
}

/// Reads the columns `name, size, media_type, width, height, blurhash`.
pub(crate) fn from_row(id: FileId, row: &Row<'_>) -> rusqlite::Result<File> {
    Ok(File {
        file: id.0,
        name: row.get(0)?,
        size: from_sql(row.get(1)?),
        media_type: row.get(2)?,
        width: row.get(3)?,
        height: row.get(4)?,
        blurhash: row.get(5)?,
    })
}

pub(crate) fn chunks_of(connection: &Connection, id: FileId) -> rusqlite::Result<Vec<FileChunk>> {
    connection.rows(
        "SELECT sha256, size FROM file_chunks WHERE file = ?1 ORDER BY start",
        [id],
        |row| {
            Ok(FileChunk {
                sha256: row.get(0)?,
                size: row.get(1)?,
                holders: Vec::new(),
            })
        },
    )
}
