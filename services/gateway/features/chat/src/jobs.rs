//! The jobs as admins see them: how the latest attempts have ended.

use axum::Json;
use axum::extract::State;
use proto::v1::{self, GetJobsRequest};

use crate::Chat;
use frames::{JobEntry, JobKind, JobsAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::Admin;
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::outgoing::Senders;
use gateway_shared::team::has_link_previews;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/jobs" => list, "getJobs", "Get the status of background jobs";
    }
}

async fn list(
    State(replicas): State<Replicas>,
    State(senders): State<Senders>,
    Admin(admin): Admin,
) -> Result<Json<JobsAnswer>, Error> {
    let user = admin.user.id.0;
    let found = replicas.reads.query_as_admin(GetJobsRequest { user });
    let statuses = found.await?.jobs.unwrap_or_default().statuses;
    let (can_mail, can_request) = (senders.mailer.is_some(), senders.outgoing.is_some());
    let can_preview = can_request && has_link_previews(&replicas).await?;
    let jobs = [
        (JobKind::Push, v1::JobKind::Push, can_request),
        (JobKind::Mail, v1::JobKind::Mail, can_mail),
        (JobKind::Webhook, v1::JobKind::Webhook, can_request),
        (JobKind::Reminder, v1::JobKind::Reminder, true),
        (JobKind::LinkPreview, v1::JobKind::LinkPreview, can_preview),
        (JobKind::Retention, v1::JobKind::Retention, true),
        (JobKind::Bot, v1::JobKind::Bot, can_request),
        (JobKind::Huddle, v1::JobKind::Huddle, true),
    ];
    let jobs = jobs.map(|(kind, stored, enabled)| {
        let status = statuses.iter().find(|status| status.kind() == stored);
        let status = status.cloned().unwrap_or_default();
        JobEntry {
            kind,
            enabled,
            succeeded_ms: Some(status.succeeded_ms).filter(|ms| *ms > 0),
            failed_ms: Some(status.failed_ms).filter(|ms| *ms > 0),
            error: Some(status.error).filter(|error| !error.is_empty()),
        }
    });
    Ok(Json(JobsAnswer { jobs: jobs.into() }))
}
