//! The jobs as admins see them: how the latest attempts have ended, and a test mail.

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::{FromRef, State};
use proto::v1::{self, GetJobsRequest, RecordTestMail, command};

use crate::features::link_previews;
use crate::features::notifications::http::{Senders, mail_address};
use crate::shared::describe::api_routes;
use crate::shared::errors::Error;
use crate::shared::extract::{Admin, JsonBody, TrustedOrigin};
use crate::shared::replicas::Replicas;
use crate::shared::state::SharedState;
use frames::{JobEntry, JobKind, JobsAnswer, SendTestMail, TestMailAnswer};

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S>
where
    Senders: FromRef<S>,
{
    api_routes! {
        tag "workspace";
        get "/api/v1/jobs" => list, "getJobs", "Get the status of background jobs";
        post "/api/v1/jobs/test-mail" => send_test_mail,
            "sendTestMail", "Send a test email";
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
    let can_preview = can_request && link_previews::is_enabled(&replicas).await?;
    let jobs = [
        (JobKind::Push, v1::JobKind::Push, can_request),
        (JobKind::Mail, v1::JobKind::Mail, can_mail),
        (JobKind::Webhook, v1::JobKind::Webhook, can_request),
        (JobKind::Reminder, v1::JobKind::Reminder, true),
        (JobKind::LinkPreview, v1::JobKind::LinkPreview, can_preview),
        (JobKind::Retention, v1::JobKind::Retention, true),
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

/// The command comes first, so that no mail leaves without an entry in the audit log.
async fn send_test_mail(
    State(replicas): State<Replicas>,
    State(senders): State<Senders>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<SendTestMail>,
) -> Result<Json<TestMailAnswer>, Error> {
    let email = mail_address(&request.email)?;
    let result = match &senders.mailer {
        Some(mailer) => {
            let body = command::Body::RecordTestMail(RecordTestMail {});
            replicas.submit(admin.user.id, request.cid, body).await?;
            mailer.send_test(&email, &request.language).await
        }
        None => Err("no mail server is configured: an operator must set smtp_url".to_owned()),
    };
    Ok(Json(TestMailAnswer {
        sent: result.is_ok(),
        error: result.err(),
    }))
}
