//! The text that exports and hidden versions have for a poll, or for a lost message.

use proto::v1::{RoomEvent, room_event};
use rusqlite::Connection;

use crate::features::polls::{self, rows::PollId};
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq};
use crate::storage::losses;

/// The text in the place of a lost one, so that no export is silently incomplete.
const LOST_TEXT: &str = "(This message was lost because of disk damage on the server.)";

/// Gives a poll its result as its text, and a lost message or edit a text that says so.
pub(crate) fn write_out(
    connection: &Connection,
    event: &mut RoomEvent,
) -> Result<(), StorageError> {
    let (room, seq) = (RoomId(event.room), Seq(event.seq));
    match &mut event.kind {
        Some(room_event::Kind::Message(message)) => {
            if let Some(poll) = &message.poll {
                message.body = polls::queries::result_text(connection, PollId { room, seq }, poll)?;
            }
            if message.deleted && losses::is_lost_message(connection, room, seq)? {
                (message.body, message.deleted) = (LOST_TEXT.to_owned(), false);
            }
        }
        Some(room_event::Kind::Edited(edit))
            if edit.body.is_empty() && losses::is_lost(connection, room, seq)? =>
        {
            LOST_TEXT.clone_into(&mut edit.body);
        }
        _ => {}
    }
    Ok(())
}
