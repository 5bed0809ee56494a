//! Lists the files in a user's rooms with numbered pages, as Slack's `files.list` does.
//!
//! No index orders files by time, so a request merges the rooms' files from the newest message back. Slack's
//! pages need a total, so each request examines the same bounded number of files.

use std::collections::BTreeMap;

use proto::v1::list_shared_files_request::Type;
use proto::v1::{File, ListSharedFilesRequest, ListSharedFilesResponse, SharedFile};
use rusqlite::{Connection, params};

use crate::features::files::rows::from_row;
use crate::limits;
use crate::model::error::QueryError;
use crate::model::ids::{FileId, UserId, from_sql, to_sql};
use crate::permissions::{Read, reader_role};
use crate::shared::reader::Reader;
use crate::shared::validation::page_limit;
use crate::storage::sql::Sql as _;

/// The `seq` of a file's message, and the file's id.
type Position = (i64, i64);

impl Reader {
    /// See `ListSharedFilesRequest`.
    pub fn shared_files(
        &mut self,
        request: &ListSharedFilesRequest,
    ) -> Result<ListSharedFilesResponse, QueryError> {
        let limit = page_limit(request.limit, limits::BOT_PAGE_MAX)?;
        let view = self.read(|connection| {
            let role = reader_role(connection, UserId(request.user), Read::Room)?;
            Ok(role.map(|_| page(connection, request, limit)).transpose()?)
        })?;
        view.value.ok_or(QueryError::NotFound("person"))
    }
}

fn page(
    connection: &Connection,
    request: &ListSharedFilesRequest,
    limit: usize,
) -> rusqlite::Result<ListSharedFilesResponse> {
    // The members of a deleted room are removed in steps, so its name must exclude it.
    let mut rooms: Vec<u64> = connection.rows(
        "SELECT m.room FROM members m CROSS JOIN rooms r ON r.id = m.room
         WHERE m.user = ?1 AND r.name_folded NOT LIKE '+!%'",
        [UserId(request.user)],
        |row| row.get(0).map(from_sql),
    )?;
    rooms.retain(|room| [0, *room].contains(&request.room));
    let mut next = BTreeMap::new();
    for room in rooms {
        next.extend(file_before(connection, room, (i64::MAX, 0))?);
    }
    let mut page = ListSharedFilesResponse::default();
    for _ in 0..limits::BOT_FILES_EXAMINED_MAX {
        let Some(((_, position), shared)) = next.pop_last() else {
            break;
        };
        next.extend(file_before(connection, shared.room, position)?);
        if matches(request, &shared) {
            if page.total >= request.offset && page.files.len() < limit {
                page.files.push(shared);
            }
            page.total += 1;
        }
    }
    page.truncated = !next.is_empty();
    Ok(page)
}

/// The room's last file before `position`, with its time and position as the key.
fn file_before(
    connection: &Connection,
    room: u64,
    (seq, id): Position,
) -> rusqlite::Result<Option<((u64, Position), SharedFile)>> {
    connection.find_row(
        "SELECT name, size, media_type, width, height, blurhash, id, owner, created_ms, seq
         FROM files INDEXED BY files_by_message
         WHERE room = ?1 AND room > 0 AND seq <= ?2 AND (seq < ?2 OR id < ?3)
         ORDER BY seq DESC, id DESC LIMIT 1",
        params![to_sql(room), seq, id],
        |row| {
            let (id, created_ms) = (row.get(6)?, from_sql(row.get(8)?));
            let shared = SharedFile {
                file: Some(from_row(FileId(from_sql(id)), row)?),
                owner: from_sql(row.get(7)?),
                created_ms,
                room,
            };
            Ok(((created_ms, (row.get(9)?, id)), shared))
        },
    )
}

fn matches(request: &ListSharedFilesRequest, shared: &SharedFile) -> bool {
    let is_wanted = |file: &File| request.types().any(|wanted| has_type(file, wanted));
    [0, shared.owner].contains(&request.owner)
        && shared.created_ms >= request.since_ms
        && (request.before_ms == 0 || shared.created_ms < request.before_ms)
        && (request.types.is_empty() || shared.file.as_ref().is_some_and(is_wanted))
}

fn has_type(file: &File, wanted: Type) -> bool {
    let (_, extension) = file.name.rsplit_once('.').unwrap_or_default();
    match wanted {
        Type::Unspecified => false,
        Type::Image => file.media_type.starts_with("image/"),
        Type::Pdf => extension.eq_ignore_ascii_case("pdf"),
        Type::Zip => extension.eq_ignore_ascii_case("zip"),
    }
}
