//! The audit log, for admins: pages of it, and a file for auditors.

mod csv;

use std::io;
use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::header;
use axum::response::IntoResponse;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::ListAuditRequest;
use serde::Deserialize;

use crate::app::{App, Identity};
use crate::shared::errors::Error;
use crate::shared::extract::Admin;
use crate::shared::limits::{AUDIT_READ, AUDIT_READS_MAX, HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX};
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::ReplicaClient;
use frames::ids::{Slot, UserId};
use frames::{AuditAction, AuditAnswer, AuditEntry};

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct AuditParams {
    before: u64,
    limit: Option<u32>,
    /// Who did it, or whom it concerned.
    person: Option<u64>,
    action: Option<AuditAction>,
}

type QueryResult = Result<Query<AuditParams>, QueryRejection>;

fn parse_query(query: QueryResult) -> Result<AuditParams, Error> {
    let Query(params) = query.map_err(|rejection| Error::bad_request(rejection.body_text()))?;
    Ok(params)
}

impl AuditParams {
    fn limit(&self) -> Result<usize, Error> {
        let limit = self.limit.unwrap_or(HISTORY_PAGE_DEFAULT);
        if (1..=HISTORY_PAGE_MAX).contains(&limit) {
            return Ok(limit as usize);
        }
        Err(Error::bad_request(format!(
            "limit: 1 to {HISTORY_PAGE_MAX} are allowed"
        )))
    }

    fn selects(&self, entry: &AuditEntry) -> bool {
        let concerns = |person| {
            let user = entry.user.as_ref();
            entry.author.id == UserId(person) || user.is_some_and(|user| user.id == UserId(person))
        };
        self.person.is_none_or(concerns) && self.action.is_none_or(|action| entry.action == action)
    }
}

/// `GET /api/v1/audit`.
pub(crate) async fn list(
    State(app): State<Arc<App>>,
    Admin(admin): Admin,
    query: QueryResult,
) -> Result<Json<AuditAnswer>, Error> {
    let params = parse_query(query)?;
    let limit = params.limit()?;
    let mut next = Some(params.before);
    let mut entries = Vec::new();
    for _ in 0..AUDIT_READS_MAX {
        let Some(before) = next else { break };
        let found;
        (found, next) = read(&app, &admin, before).await?;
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

/// `GET /api/v1/audit.csv`: the whole log. It is read while the client receives it.
pub(crate) async fn download(
    State(app): State<Arc<App>>,
    Admin(admin): Admin,
    query: QueryResult,
) -> Result<impl IntoResponse, Error> {
    let params = parse_query(query)?;
    // Errors of the first read still have a status.
    let (first, next) = read(&app, &admin, params.before).await?;
    let others = stream::try_unfold(next, move |next| {
        let (app, admin) = (Arc::clone(&app), admin.clone());
        async move {
            match next {
                Some(before) => read(&app, &admin, before).await.map(Some),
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
    Ok((headers, Body::from_stream(body)))
}

/// The newest entries below `before`, or of all if it is 0, and where the next ones begin.
async fn read(
    app: &App,
    admin: &Identity,
    before: u64,
) -> Result<(Vec<AuditEntry>, Option<u64>), Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListAuditRequest {
        shard: SHARD,
        min_slot: min_slot.0,
        user: admin.user.id.0,
        before,
        limit: AUDIT_READ,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_audit(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let found = answer.map_err(|status| Error::from_admin_status(&status))?;
    let is_full = found.entries.len() >= AUDIT_READ as usize;
    let next = found.entries.last().map(|last| last.id);
    let entries = found.entries.into_iter().map(AuditEntry::from_wire);
    Ok((entries.collect(), next.filter(|_| is_full)))
}
