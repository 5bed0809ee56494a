//! The problems of the cluster: for Administration, for an uptime checker, and for the owners.
//!
//! `check` gets the list, `watch` decides which problems have lasted, and `announce` tells the owners. This is no
//! job of the runner, because the runner's lease needs a quorum, and its loss is the worst problem.
//! Tests: tests/api/servers/problems.test.mjs and tests/servers/problems.test.mjs.

mod announce;
mod check;
mod watch;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;

pub use self::watch::Watch;
use crate::Notifications;
use frames::{Health, ProblemsAnswer};
use gateway_shared::api::extract::Admin;
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<Notifications> {
    api_routes! {
        tag "cluster";
        get "/api/v1/problems" => list, "getProblems", "List the problems of the cluster";
    }
}

async fn list(State(state): State<Notifications>, _: Admin) -> Json<ProblemsAnswer> {
    let problems = state.problems.current().await;
    Json(ProblemsAnswer { problems })
}

/// `GET /health/cluster`. Anyone may call it, so it names no problem.
pub async fn health(State(watch): State<Watch>) -> (StatusCode, Json<Health>) {
    let (code, status, reason) = match watch.is_failing() {
        true => (
            StatusCode::SERVICE_UNAVAILABLE,
            "unavailable",
            Some("the cluster has a problem: see `chatterbox status`".to_owned()),
        ),
        false => (StatusCode::OK, "ok", None),
    };
    let health = Health {
        status: status.to_owned(),
        reason,
        cannot_send: None,
    };
    (code, Json(health))
}
