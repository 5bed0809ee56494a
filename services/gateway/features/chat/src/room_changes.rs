//! Creating and changing rooms, their members, and the caller's own settings and read marker in them.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::limits::{ADDED_MEMBERS_MAX, MARKED_ROOMS_MAX};
use proto::v1::command::Body;
use proto::v1::{self, AddMembers, mark_rooms_read, outcome};

use crate::Chat;
use crate::requester::Requester;
use frames::ids::UserId;
use frames::{
    AddMember, AddPeople, ArchiveRoom, ClientFrame, Done, MarkRoomRead, MarkRoomsRead, NewRoom,
    NotificationSettings, OnlyCid, OpenDirectRoom, RenameRoom, SetRoomNotifications, SetTopic,
};
use gateway_core::errors::Error;
use gateway_core::limits::writes::{Exemption, exempt};
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin, WRITE, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::rooms::room_id;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        post "/api/v1/rooms" => create, "createRoom", "Create a room and join it",
            |op| op.frame("create").fails(&[NameTaken]);
        post "/api/v1/direct-rooms" => open_direct, "openDirectRoom",
            "Open a direct conversation, creating it if necessary",
            |op| op.frame("direct").fails(&[NotFound]);
        post "/api/v1/rooms/{room}/join" => join, "joinRoom", "Join a public room",
            |op| op.frame("join");
        post "/api/v1/rooms/{room}/leave" => leave, "leaveRoom", "Leave a room",
            |op| op.frame("leave").fails(&[NotMember]);
        post "/api/v1/rooms/{room}/members" => add_member, "addRoomMember", "Add a member to a room",
            |op| op.frame("invite").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/add-people" => add_people, "addRoomPeople", "Add several members to a room",
            |op| op.fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/members/{user}/remove" => remove_member,
            "removeRoomMember", "Remove a member from a room",
            |op| op.frame("remove").fails(&[NotMember, RoomArchived]);
        put "/api/v1/rooms/{room}/name" => rename, "renameRoom", "Rename a room",
            |op| op.frame("rename").fails(&[NotMember, RoomArchived, NameTaken]);
        put "/api/v1/rooms/{room}/topic" => set_topic, "setRoomTopic", "Set a room's topic",
            |op| op.frame("topic").fails(&[NotMember, RoomArchived]);
        put "/api/v1/rooms/{room}/archived" => archive, "archiveRoom",
            "Make a room read-only, or restore it",
            |op| op.frame("archive").fails(&[NotMember]);
        put "/api/v1/rooms/{room}/notifications" => set_notifications,
            "setRoomNotifications", "Replace your notification settings for a room",
            |op| op.frame("wish").fails(&[NotMember]);
        post "/api/v1/rooms/{room}/read" => mark_read, "markRoomRead",
            "Move your read marker in a room",
            |op| op.frame("read").fails(&[NotMember]);
        post "/api/v1/unread/read" => mark_rooms_read, "markRoomsRead",
            "Mark several rooms and their threads as read";
    }
}

async fn create(
    requester: Requester,
    JsonBody(NewRoom { cid, name, private }): JsonBody<NewRoom>,
) -> Result<Created<Done>, Error> {
    let Json(done) = requester
        .send(ClientFrame::Create { cid, name, private })
        .await?;
    Ok(Created(done))
}

async fn open_direct(
    requester: Requester,
    JsonBody(OpenDirectRoom { cid, people }): JsonBody<OpenDirectRoom>,
) -> Result<Json<Done>, Error> {
    requester.send(ClientFrame::Direct { cid, people }).await
}

async fn join(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester.send(ClientFrame::Join { cid, room }).await
}

async fn leave(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester.send(ClientFrame::Leave { cid, room }).await
}

async fn add_member(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(AddMember { cid, user }): JsonBody<AddMember>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester
        .send(ClientFrame::Invite { cid, room, user })
        .await
}

async fn add_people(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(AddPeople { cid, people }): JsonBody<AddPeople>,
) -> Result<NoContent, Error> {
    let room = room_id(&room)?.0;
    if !(1..=AddPeople::MAX).contains(&people.len()) {
        let message = format!("people: must list 1 to {} users", AddPeople::MAX);
        return Err(Error::bad_request(message));
    }
    // A command skips members, so the later ones are safe to repeat under new ids.
    let mut cid = Some(cid);
    for people in people.chunks(ADDED_MEMBERS_MAX) {
        let users = people.iter().map(|user| user.0).collect();
        let body = Body::AddMembers(AddMembers { room, users });
        match cid.take() {
            Some(cid) => replicas.submit(caller.user.id, cid, body).await?,
            None => replicas.submit_once(caller.user.id, body).await?,
        };
    }
    Ok(NoContent)
}

async fn remove_member(
    requester: Requester,
    Path((room, user)): Path<(String, String)>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<Done>, Error> {
    let (room, user) = (room_id(&room)?, UserId(path_id(&user, "person")?));
    requester
        .send(ClientFrame::Remove { cid, room, user })
        .await
}

async fn rename(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(RenameRoom { cid, name }): JsonBody<RenameRoom>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester
        .send(ClientFrame::Rename { cid, room, name })
        .await
}

async fn set_topic(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(SetTopic { cid, topic }): JsonBody<SetTopic>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester
        .send(ClientFrame::Topic { cid, room, topic })
        .await
}

async fn archive(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(ArchiveRoom { cid, archived }): JsonBody<ArchiveRoom>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester
        .send(ClientFrame::Archive {
            cid,
            room,
            archived,
        })
        .await
}

async fn set_notifications(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<SetRoomNotifications>,
) -> Result<Json<Done>, Error> {
    let settings = NotificationSettings {
        room: room_id(&room)?,
        level: request.level,
        favourite: request.favourite,
        muted_until_ms: request.muted_until_ms,
        hidden: false,
    };
    let cid = request.cid;
    requester
        .send(ClientFrame::SetNotifications { cid, settings })
        .await
}

async fn mark_read(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(MarkRoomRead { cid, seq, unread }): JsonBody<MarkRoomRead>,
) -> Result<Json<Done>, Error> {
    let room = room_id(&room)?;
    requester
        .send(ClientFrame::Read {
            cid,
            room,
            seq,
            unread,
        })
        .await
}

async fn mark_rooms_read(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    JsonBody(MarkRoomsRead { rooms }): JsonBody<MarkRoomsRead>,
) -> Result<NoContent, Error> {
    if !(1..=MarkRoomsRead::MAX).contains(&rooms.0.len()) {
        let message = format!("rooms: must list 1 to {} rooms", MarkRoomsRead::MAX);
        return Err(Error::bad_request(message));
    }
    let mut rooms = Vec::from_iter(rooms.0.iter().map(|(room, seq)| mark_rooms_read::Room {
        room: room.0,
        seq: seq.0,
    }));
    let mark = async move {
        while !rooms.is_empty() {
            let step = rooms[..rooms.len().min(MARKED_ROOMS_MAX)].to_vec();
            let count = step.len();
            let body = Body::MarkRoomsRead(v1::MarkRoomsRead { rooms: step });
            let done = match replicas.submit_once(caller.user.id, body).await? {
                outcome::Result::RoomChanged(next) => {
                    rooms.partition_point(|one| one.room < next.room)
                }
                _ => count,
            };
            rooms.drain(..done);
        }
        Ok(NoContent)
    };
    // hyper drops this handler with its connection, but closing the tab must not stop the work halfway.
    tokio::spawn(exempt(Exemption::ReadMarkers, mark))
        .await
        .map_err(|_| Error::internal("cannot mark the rooms as read"))?
}
