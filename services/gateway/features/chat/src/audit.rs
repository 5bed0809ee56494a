//! The audit log, for admins: pages of it, and a file for auditors.

mod csv;

use std::io;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse as _, Response};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::ListAuditRequest;
use proto::v1::record_transfer::Kind;
use serde::Deserialize;

use crate::Chat;
use crate::limits::{AUDIT_READ, AUDIT_READS_MAX};
use frames::ids::UserId;
use frames::{AuditAction, AuditAnswer, AuditEntry};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Limit, Params};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::audit::record_read;
use gateway_shared::limits::{HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/audit" => list,
            "getAudit", "List audit log entries, newest first";
        get "/api/v1/audit.csv" => download,
            "getAudit.csv", "Download the whole audit log as CSV",
            |op| op.without(&["before", "limit"]).responds(200, "A CSV file in UTF-8", &["text/csv"]);
    }
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct AuditParams {
    /// The `next` value from the previous page.
    before: u64,
    limit: Limit<HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX>,
    /// Returns only actions that this user performed or was affected by.
    person: Option<u64>,
    /// Returns only entries with this action. See `AuditAction`.
    #[cfg_attr(feature = "openapi", schemars(with = "Option<String>"))]
    action: Option<AuditAction>,
}

impl AuditParams {
    fn selects(&self, entry: &AuditEntry) -> bool {
        let concerns = |person| {
            let mut users = entry.user.iter().chain(&entry.added).chain(&entry.removed);
            entry.author.id == UserId(person) || users.any(|user| user.id == UserId(person))
        };
        self.person.is_none_or(concerns) && self.action.is_none_or(|action| entry.action == action)
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
    Params(params): Params<AuditParams>,
) -> Result<Json<AuditAnswer>, Error> {
    let limit = params.limit.get()? as usize;
    let mut next = Some(params.before);
    let mut entries = Vec::new();
    for _ in 0..AUDIT_READS_MAX {
        let Some(before) = next else { break };
        let found;
        (found, next) = read(&replicas, &admin, before).await?;
        entries.extend(found.into_iter().filter(|entry| params.selects(entry)));
        if entries.len() > limit {
            entries.truncate(limit);
            next = entries.last().and_then(|last| last.id.parse().ok());
        }
        if entries.len() == limit {
            break;
        }
    }
    let next = next.map(|before| before.to_string());
    Ok(Json(AuditAnswer { entries, next }))
}

/// The whole log. It is read while the client receives it.
async fn download(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
    Params(params): Params<AuditParams>,
) -> Result<Response, Error> {
    // Errors of the first read still have a status.
    let (first, next) = read(&replicas, &admin, params.before).await?;
    record_read(&replicas, &admin, Kind::ExportAudit, None).await?;
    let others = stream::try_unfold(next, move |next| {
        let (replicas, admin) = (replicas.clone(), admin.clone());
        async move {
            match next {
                Some(before) => read(&replicas, &admin, before).await.map(Some),
                None => Ok(None),
            }
        }
    });
    let pages = stream::once(async { Ok(first) }).chain(others);
    let rows = pages.map_ok(move |page| {
        let selected = page.iter().filter(|entry| params.selects(entry));
        selected.map(csv::row).collect::<String>()
    });
    let head = stream::once(async { Ok(csv::HEAD.to_owned()) });
    // Ends the connection, so that browsers report an incomplete file.
    let body = head
        .chain(rows)
        .map_err(|error| io::Error::other(error.message));
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (
            header::CONTENT_DISPOSITION,
            "attachment; filename=\"audit-log.csv\"",
        ),
    ];
    Ok((headers, Body::from_stream(body)).into_response())
}

/// The newest entries below `before`, or of all if it is 0, and where the next ones begin.
async fn read(
    replicas: &Replicas,
    admin: &Identity,
    before: u64,
) -> Result<(Vec<AuditEntry>, Option<u64>), Error> {
    let request = ListAuditRequest {
        user: admin.user.id.0,
        before,
        limit: AUDIT_READ,
    };
    let found = replicas.reads.query_as_admin(request).await?;
    let is_full = found.entries.len() >= AUDIT_READ as usize;
    let next = found.entries.last().map(|last| last.id);
    let entries = found.entries.into_iter().map(AuditEntry::from_wire);
    Ok((entries.collect(), next.filter(|_| is_full)))
}
