//! Looks up the room that a request names.

use proto::v1::ListRoomsRequest;

use crate::api::extract::path_id;
use frames::ErrorCode::{NotMember, RoomArchived};
use frames::RoomSummary;
use frames::ids::{RoomId, Slot, UserId};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

pub fn room_id(room: &str) -> Result<RoomId, Error> {
    path_id(room, "room").map(RoomId)
}

/// The rooms that the user is a member of or can join.
pub(crate) async fn summaries(
    replicas: &Replicas,
    user: UserId,
    min_slot: Slot,
) -> Result<Vec<RoomSummary>, Error> {
    let request = ListRoomsRequest {
        user: user.0,
        ..Default::default()
    };
    let found = replicas.reads.query_at(min_slot, request).await?;
    Ok(found.rooms.into_iter().map(convert::summary).collect())
}

/// A room in which the user can write, for what reaches a program without a command in the log.
pub async fn writable(
    replicas: &Replicas,
    user: UserId,
    room: RoomId,
) -> Result<RoomSummary, Error> {
    let mut rooms = summaries(replicas, user, Slot(0)).await?.into_iter();
    let room = rooms.find(|found| found.id == room);
    let room = room.ok_or_else(|| Error::no_such("room"))?;
    if !room.joined {
        return Err(Error::new(NotMember, "join the room first"));
    }
    if room.about.archived {
        return Err(Error::new(RoomArchived, "the room is archived"));
    }
    Ok(room)
}
