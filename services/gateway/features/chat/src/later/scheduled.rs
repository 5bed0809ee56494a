//! The requests about the caller's scheduled messages. The job of reminders sends them.

use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, command, outcome};

use crate::Chat;
use frames::ids::{Cid, MsgNo, Seq, Slot};
use frames::{ChangeScheduled, Posted, ScheduleMessage, SendScheduledNow};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;
use gateway_core::validate;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::credentials::tokens::parent_hash;

#[cfg(feature = "openapi")]
use frames::ErrorCode;

/// The errors of posting a message.
#[cfg(feature = "openapi")]
const REFUSALS: &[ErrorCode] = &[
    ErrorCode::NotFound,
    ErrorCode::NotMember,
    ErrorCode::RoomArchived,
    ErrorCode::RateLimited,
];

pub(super) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "account";
        post "/api/v1/later/scheduled" => schedule,
            "scheduleMessage", "Schedule a message", |op| op.fails(REFUSALS);
        patch "/api/v1/later/scheduled/{id}" => change,
            "changeScheduledMessage", "Change the time or text of a scheduled message",
            |op| op.path_text("id", ANY_TEXT).fails(REFUSALS);
        delete "/api/v1/later/scheduled/{id}" => delete,
            "deleteScheduledMessage", "Delete a scheduled message",
            |op| op.path_text("id", ANY_TEXT).fails(&[ErrorCode::NotFound]);
        post "/api/v1/later/scheduled/{id}/send" => send_now,
            "sendScheduledMessage", "Send a scheduled message now",
            |op| op.path_text("id", ANY_TEXT).fails(REFUSALS);
    }
}

fn scheduled_id(text: &str) -> Result<Vec<u8>, Error> {
    let id = Cid::parse(text).ok_or_else(|| Error::no_such("scheduled message"))?;
    Ok(id.0.as_bytes().to_vec())
}

/// An empty text is valid with files, which the state machine checks.
fn validate_body(body: &str) -> Result<(), Error> {
    if body.is_empty() {
        return Ok(());
    }
    validate::body(body)
}

async fn schedule(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    JsonBody(request): JsonBody<ScheduleMessage>,
) -> Result<NoContent, Error> {
    validate_body(&request.body)?;
    validate::also_in_room(request.also_in_room, request.reply_to)?;
    let body = command::Body::ScheduleMessage(v1::ScheduleMessage {
        room: request.room.0,
        body: request.body,
        reply_to: request.reply_to.map_or(0, |seq| seq.0),
        also_in_room: request.also_in_room,
        files: request.files.iter().map(|file| file.0).collect(),
        at_ms: request.at_ms,
        blocks: String::new(),
        token_hash: parent_hash(&caller),
    });
    match replicas.submit(caller.user.id, request.cid, body).await? {
        outcome::Result::Done(_) => Ok(NoContent),
        _ => Err(Error::reused_cid()),
    }
}

async fn change(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ChangeScheduled>,
) -> Result<NoContent, Error> {
    validate_body(request.body.as_deref().unwrap_or_default())?;
    let body = command::Body::ChangeScheduled(v1::ChangeScheduled {
        id: require_new_cid(&id, request.cid)?,
        // On the wire 0 keeps the time, but a client that sends 0 names a time in the past.
        at_ms: request.at_ms.map_or(0, |at_ms| at_ms.max(1)),
        body: request.body,
        remove_files: request.remove_files,
        token_hash: parent_hash(&caller),
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

/// Returns the id. As the `cid` of a request, it would get the stored answer to the scheduling.
fn require_new_cid(id: &str, cid: Cid) -> Result<Vec<u8>, Error> {
    let id = scheduled_id(id)?;
    if id == cid.0.as_bytes() {
        return Err(Error::reused_cid());
    }
    Ok(id)
}

async fn delete(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let id = scheduled_id(&id)?;
    let body = command::Body::DeleteScheduled(v1::DeleteScheduled { id });
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}

async fn send_now(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SendScheduledNow>,
) -> Result<Created<Posted>, Error> {
    let (user, cid) = (caller.user.id, request.cid);
    let id = require_new_cid(&id, cid)?;
    let body = command::Body::SendScheduledNow(v1::SendScheduledNow { id, online: None });
    let outcome = replicas.router.execute(user, cid, body).await?;
    let (slot, dup) = (Slot(outcome.slot), outcome.duplicate);
    let outcome::Result::MessagePosted(posted) = accepted(outcome)? else {
        return Err(Error::reused_cid());
    };
    Ok(Created(Posted {
        seq: Seq(posted.seq),
        msg_no: MsgNo(posted.msg_no),
        slot,
        ts: posted.timestamp_ms,
        dup,
    }))
}
