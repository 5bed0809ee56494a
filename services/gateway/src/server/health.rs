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
    let view = app.replicas.cluster.view();
    let problem = view
        .lasting_send_problem()
        .map(|problem| problem.to_string());
    let generation = [(
        proto::GENERATION_HEADER,
        view.restore_generation.to_string(),
    )];
    (generation, health(app.unready_reason(), problem)).into_response()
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
