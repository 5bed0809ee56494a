//! Reads a room's controls (who may post, and who may mention the whole room) and decides whom they
//! restrict. `features/rooms/controls.rs` changes them.

use proto::v1::RoomControls;
use rusqlite::Connection;

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::permissions::Allowed;
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// The room's controls. `None` if they were never changed.
pub(crate) fn of(
    connection: &Connection,
    room: RoomId,
) -> Result<Option<RoomControls>, StorageError> {
    let query = "SELECT controls FROM room_controls WHERE room = ?1";
    let Some(mut controls) = encoded::read::<RoomControls>(connection, query, [room])? else {
        return Ok(None);
    };
    (controls.creator, controls.group) = connection.row(
        "SELECT created_by, ifnull((SELECT user_group FROM followed_groups WHERE room = ?1), 0)
         FROM rooms WHERE id = ?1",
        [room],
        |row| Ok((from_sql(row.get(0)?), from_sql(row.get(1)?))),
    )?;
    Ok(Some(controls))
}

impl Context<'_> {
    /// The room's controls, if they restrict this account. A restricted account can never mention the whole
    /// room.
    pub(crate) fn restrictions(
        &mut self,
        user: UserId,
        room: RoomId,
    ) -> Result<Option<RoomControls>, StorageError> {
        if !self.cache.known_room(self.connection, room)?.has_controls {
            return Ok(None);
        }
        let role = self.known_account(user)?.role;
        let is_manager = self.is_manager(user, room)?;
        Ok(of(self.connection, room)?.filter(|controls| {
            (controls.announcement || controls.restrict_mentions)
                && !Allowed::Managers.includes(role, is_manager)
                && !controls.exempt.contains(&user.0)
        }))
    }

    /// Rejects a post that an announcement room or a block between two users forbids. `thread_only`
    /// says that the post appears only in a thread.
    pub(crate) fn require_may_post(
        &mut self,
        user: UserId,
        room: RoomId,
        thread_only: bool,
    ) -> Result<(), CommandError> {
        self.require_no_block(user, room)?;
        match self.restrictions(user, room)? {
            Some(controls) if controls.allow_replies && thread_only => Ok(()),
            Some(controls) if controls.announcement => Err(CommandRefusal::AnnouncementRoom.into()),
            _ => Ok(()),
        }
    }
}
