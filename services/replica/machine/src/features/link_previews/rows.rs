//! Reads the stored previews of a message.

use proto::v1::LinkPreviews;
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq};
use crate::storage::encoded;

pub(crate) fn read(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<LinkPreviews, StorageError> {
    let query = "SELECT previews FROM link_previews WHERE room = ?1 AND seq = ?2";
    Ok(encoded::read(connection, query, params![room, seq])?.unwrap_or_default())
}
