//! Looks up the room that a request names.

use proto::v1::{ListRoomsRequest, Selection};

use crate::api::extract::path_id;
use frames::ErrorCode::{NotMember, RoomArchived};
use frames::RoomSummary;
use frames::ids::{RoomId, UserId};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

pub fn room_id(room: &str) -> Result<RoomId, Error> {
    path_id(room, "room").map(RoomId)
}

/// Selects one room, because the whole list can include every public room of the team.
pub fn request_for(user: UserId, room: RoomId) -> ListRoomsRequest {
    let selection = Selection {
        ids: vec![room.0],
        limit: 1,
        ..Default::default()
    };
    ListRoomsRequest {
        user: user.0,
        selection: Some(selection),
        ..Default::default()
    }
}

/// A room in which the user can write, for what reaches a program without a command in the log.
pub async fn writable(
    replicas: &Replicas,
    user: UserId,
    room: RoomId,
) -> Result<RoomSummary, Error> {
    let found = replicas.reads.query(request_for(user, room)).await?;
    let room = found.rooms.into_iter().next().map(convert::summary);
    let room = room.ok_or_else(|| Error::no_such("room"))?;
    if !room.joined {
        return Err(Error::new(NotMember, "join the room first"));
    }
    if room.about.archived {
        return Err(Error::new(RoomArchived, "the room is archived"));
    }
    Ok(room)
}
