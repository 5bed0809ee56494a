//! The description of the HTTP API for programs, as [OpenAPI 3.1](https://spec.openapis.org/oas/v3.1.0).
//!
//! Must hold: `openapi.json` matches the routes and the types of their bodies. A test in the module
//! `description` compares them, and writes the file with `UPDATE=1`.

use axum::http::header;
use axum::response::IntoResponse;

#[cfg(test)]
mod description;
#[cfg(test)]
mod limits;
#[cfg(test)]
mod names;
#[cfg(test)]
mod routes;
#[cfg(test)]
mod variants;

/// `GET /api/v1/openapi.json`.
pub(crate) async fn openapi() -> impl IntoResponse {
    let kind = [(header::CONTENT_TYPE, "application/json")];
    (kind, include_str!("openapi.json"))
}
