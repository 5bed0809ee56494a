//! Reads the running huddles.

use proto::v1::{GetHuddleRequest, GetHuddleResponse, HuddleMode, ListHuddlesResponse};

use crate::features::huddles::rows;
use crate::features::settings;
use crate::model::error::QueryError;
use crate::model::ids::{RoomId, UserId, to_sql_saturating};
use crate::model::roles::Role;
use crate::permissions::{Read, reader_role};
use crate::shared::authorization::joined_head;
use crate::shared::blocking;
use crate::shared::reader::{Caller, Reader};

impl Reader {
    /// The huddle of a room, for its members.
    pub fn huddle(&mut self, request: GetHuddleRequest) -> Result<GetHuddleResponse, QueryError> {
        let (user, room) = (
            UserId(request.user),
            RoomId(to_sql_saturating(request.room).cast_unsigned()),
        );
        let view = self.read(|connection| {
            if let Err(refusal) = joined_head(connection, Caller::User(user), room)? {
                return Ok(Err(refusal));
            }
            let mode = settings::rows::read(connection)?.huddles();
            let may_join = mode != HuddleMode::Off
                && reader_role(connection, user, Read::Room)? != Some(Role::Bot)
                && rows::is_archived(connection, room)? == Some(false)
                && !blocking::is_closed(connection, room)?;
            Ok(Ok(GetHuddleResponse {
                running: rows::running(connection, room)?.filter(|_| may_join),
                mode: mode.into(),
            }))
        })?;
        Ok(view.value?)
    }

    /// All running huddles, for the job that ends them.
    pub fn huddles(&mut self) -> Result<ListHuddlesResponse, QueryError> {
        let running = self.read(|connection| Ok(rows::all(connection)?))?.value;
        Ok(ListHuddlesResponse { running })
    }
}
