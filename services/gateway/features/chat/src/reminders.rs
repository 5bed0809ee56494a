//! The caller's reminders.

pub mod job;

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, DeleteReminder, ListRemindersRequest, command};

use crate::Chat;
use frames::{AddReminder, MoveReminder, RemindOfMessage, ReminderEntry, RemindersAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, READ, TrustedOrigin, WRITE, path_id};
use gateway_shared::api::routes::{Routes, api_routes};

pub fn routes() -> Routes<Chat> {
    api_routes! {
        tag "account";
        get "/api/v1/reminders" => list, "getReminders", "List your reminders";
        post "/api/v1/reminders" => add, "createReminder", "Create a reminder";
        delete "/api/v1/reminders/{id}" => delete, "deleteReminder", "Delete a reminder",
            |op| op.path_text("id", LONG_ID);
        post "/api/v1/later/reminders" => remind_of_message,
            "remindOfMessage", "Create a reminder about a message",
            |op| op.fails(&[ErrorCode::NotFound, ErrorCode::NotMember]);
        patch "/api/v1/later/reminders/{id}" => change_time,
            "moveReminder", "Reschedule a reminder",
            |op| op.path_text("id", LONG_ID).fails(&[ErrorCode::NotFound]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
) -> Result<Json<RemindersAnswer>, Error> {
    let request = ListRemindersRequest {
        user: caller.user.id.0,
        ..Default::default()
    };
    let found = replicas.reads.query(request).await?.reminders;
    let reminders = found.into_iter().map(|one| ReminderEntry {
        id: one.reminder.to_string(),
        at_ms: one.at_ms,
        text: one.text,
    });
    let reminders = reminders.collect();
    Ok(Json(RemindersAnswer { reminders }))
}

async fn add(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    JsonBody(request): JsonBody<AddReminder>,
) -> Result<NoContent, Error> {
    let body = command::Body::AddReminder(v1::AddReminder {
        at_ms: request.at_ms,
        text: request.text,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn remind_of_message(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    JsonBody(request): JsonBody<RemindOfMessage>,
) -> Result<NoContent, Error> {
    let body = command::Body::RemindOfMessage(v1::RemindOfMessage {
        at_ms: request.at_ms,
        text: request.text,
        room: request.room.0,
        seq: request.seq.0,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn change_time(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<MoveReminder>,
) -> Result<NoContent, Error> {
    let body = command::Body::MoveReminder(v1::MoveReminder {
        reminder: path_id(&id, "reminder")?,
        at_ms: request.at_ms,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn delete(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let reminder = path_id(&id, "reminder")?;
    let body = command::Body::DeleteReminder(DeleteReminder { reminder });
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}
