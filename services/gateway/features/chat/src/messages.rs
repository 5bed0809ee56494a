//! Posting and changing messages, and following and reading their threads.

use axum::Json;
use axum::extract::Path;
use axum::response::NoContent;
use proto::v1::{Outcome, outcome};

use crate::Chat;
use crate::requester::Requester;
use frames::ids::{MsgNo, RoomId, Seq, Slot};
use frames::{
    ClientFrame, Done, EditMessage, FollowThread, MarkThreadRead, NewMessage, OnlyCid, PinMessage,
    Posted, React,
};
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::{JsonBody, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::rooms::room_id;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        post "/api/v1/rooms/{room}/messages" => post, "postMessage", "Post a message",
            |op| op.frame("send").fails(&[NotMember, RoomArchived]);
        patch "/api/v1/rooms/{room}/messages/{seq}" => edit, "editMessage", "Edit your own message",
            |op| op.frame("edit").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/delete" => delete,
            "deleteMessage", "Delete your own message",
            |op| op.frame("delete").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/remove" => remove,
            "removeMessage", "Delete another user's message, as a moderator",
            |op| op.frame("take_away").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/react" => react,
            "reactToMessage", "Add or remove your reaction",
            |op| op.frame("react").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/pin" => pin, "pinMessage", "Pin or unpin a message",
            |op| op.frame("pin").fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/read" => mark_thread_read,
            "markThreadRead", "Move your read marker in a thread",
            |op| op.frame("read_thread").fails(&[NotMember]);
        post "/api/v1/rooms/{room}/messages/{seq}/follow" => follow,
            "followThread", "Follow or unfollow a thread",
            |op| op.frame("follow").fails(&[NotMember]);
    }
}

pub(crate) fn message_id((room, seq): &(String, String)) -> Result<(RoomId, Seq), Error> {
    Ok((room_id(room)?, Seq(path_id(seq, "message")?)))
}

async fn post(
    requester: Requester,
    Path(room): Path<String>,
    JsonBody(message): JsonBody<NewMessage>,
) -> Result<Created<Posted>, Error> {
    let frame = ClientFrame::Send {
        cid: message.cid,
        room: room_id(&room)?,
        body: message.body,
        reply_to: message.reply_to,
        also_in_room: message.also_in_room,
        traceparent: None,
        files: message.files,
    };
    posted(requester.execute(frame).await?)
}

/// The response to a request that posts a message.
pub(crate) fn posted(outcome: Outcome) -> Result<Created<Posted>, Error> {
    let (slot, dup) = (Slot(outcome.slot), outcome.duplicate);
    match accepted(outcome)? {
        outcome::Result::MessagePosted(posted) => {
            let posted = Posted {
                seq: Seq(posted.seq),
                msg_no: MsgNo(posted.msg_no),
                slot,
                ts: posted.timestamp_ms,
                dup,
            };
            Ok(Created(posted))
        }
        _ => Err(Error::reused_cid()),
    }
}

async fn edit(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(EditMessage { cid, body }): JsonBody<EditMessage>,
) -> Result<Json<Done>, Error> {
    let (room, seq) = message_id(&path)?;
    requester
        .send(ClientFrame::Edit {
            cid,
            room,
            seq,
            body,
        })
        .await
}

async fn delete(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<Done>, Error> {
    let (room, seq) = message_id(&path)?;
    requester.send(ClientFrame::Delete { cid, room, seq }).await
}

async fn remove(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<Done>, Error> {
    let (room, seq) = message_id(&path)?;
    requester
        .send(ClientFrame::RemoveMessage { cid, room, seq })
        .await
}

async fn react(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(React { cid, emoji, on }): JsonBody<React>,
) -> Result<Json<Done>, Error> {
    let (room, seq) = message_id(&path)?;
    requester
        .send(ClientFrame::React {
            cid,
            room,
            seq,
            emoji,
            on,
        })
        .await
}

async fn pin(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(PinMessage { cid, on }): JsonBody<PinMessage>,
) -> Result<Json<Done>, Error> {
    let (room, seq) = message_id(&path)?;
    requester
        .send(ClientFrame::Pin { cid, room, seq, on })
        .await
}

async fn mark_thread_read(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(MarkThreadRead { cid, seq, unread }): JsonBody<MarkThreadRead>,
) -> Result<NoContent, Error> {
    let (room, thread) = message_id(&path)?;
    accepted(
        requester
            .execute(ClientFrame::ReadThread {
                cid,
                room,
                thread,
                seq,
                unread,
            })
            .await?,
    )?;
    Ok(NoContent)
}

async fn follow(
    requester: Requester,
    Path(path): Path<(String, String)>,
    JsonBody(FollowThread { cid, on }): JsonBody<FollowThread>,
) -> Result<NoContent, Error> {
    let (room, thread) = message_id(&path)?;
    accepted(
        requester
            .execute(ClientFrame::Follow {
                cid,
                room,
                thread,
                on,
            })
            .await?,
    )?;
    Ok(NoContent)
}
