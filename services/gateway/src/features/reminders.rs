//! The caller's reminders.

pub(crate) mod job;

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use proto::v1::{self, DeleteReminder, command};
use uuid::Uuid;

use crate::app::App;
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, JsonBody, TrustedOrigin};
use crate::shared::replicas::router::accepted;
use frames::ids::Cid;
use frames::{AddReminder, ErrorCode, ReminderEntry, RemindersAnswer};

/// `GET /api/v1/reminders`.
pub(crate) async fn list(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
) -> Result<Json<RemindersAnswer>, Error> {
    let found = job::list(&app, caller.user.id, 0).await?;
    let reminders = found.into_iter().map(|one| ReminderEntry {
        id: one.reminder.to_string(),
        at_ms: one.at_ms,
        text: one.text,
    });
    let reminders = reminders.collect();
    Ok(Json(RemindersAnswer { reminders }))
}

/// `POST /api/v1/reminders`.
pub(crate) async fn add(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<AddReminder>,
) -> Result<StatusCode, Error> {
    let body = command::Body::AddReminder(v1::AddReminder {
        at_ms: request.at_ms,
        text: request.text,
    });
    accepted(
        app.router
            .execute(caller.user.id, request.cid, body)
            .await?,
    )?;
    Ok(StatusCode::NO_CONTENT)
}

/// `DELETE /api/v1/reminders/{id}`.
pub(crate) async fn delete(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
) -> Result<StatusCode, Error> {
    let reminder = id
        .parse()
        .map_err(|_| Error::new(ErrorCode::NotFound, "there is no such reminder"))?;
    let body = command::Body::DeleteReminder(DeleteReminder { reminder });
    let cid = Cid(Uuid::now_v7());
    accepted(app.router.execute(caller.user.id, cid, body).await?)?;
    Ok(StatusCode::NO_CONTENT)
}
