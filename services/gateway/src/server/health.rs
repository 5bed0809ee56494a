//! The health checks of this gateway, for load balancers.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};

use frames::Health;
use gateway_core::app::App;

/// `GET /health/live`: the process responds.
pub(crate) async fn live() -> Response {
    health(None, None)
}

/// `GET /health/ready`: the gateway can serve requests.
pub(crate) async fn ready(State(app): State<Arc<App>>) -> Response {
    let problem = app.replicas.cluster.view().lasting_send_problem();
    health(
        app.unready_reason(),
        problem.map(|problem| problem.to_string()),
    )
}

fn health(reason: Option<String>, cannot_send: Option<String>) -> Response {
    let (code, status) = match reason {
        None => (StatusCode::OK, "ok"),
        Some(_) => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
    };
    (
        code,
        Json(Health {
            status: status.to_owned(),
            reason,
            cannot_send,
        }),
    )
        .into_response()
}
