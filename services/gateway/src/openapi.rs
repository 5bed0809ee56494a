//! The description of the HTTP API for programs, as [OpenAPI 3.1](https://spec.openapis.org/oas/v3.1.0).
//!
//! Must hold: `openapi.json` matches the routes and the types of their bodies. A test in the module
//! `description` compares them, and writes the file with `UPDATE=1`.

#[cfg(test)]
#[cfg(feature = "openapi")]
mod description;
#[cfg(test)]
mod reasons;
#[cfg(test)]
#[cfg(feature = "openapi")]
mod variants;

use axum::http::header;
use axum::response::{IntoResponse as _, Response};

use crate::server::page;
use gateway_core::state::BaseState;
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<BaseState> {
    api_routes! {
        tag "cluster";
        get "/api/v1/openapi.json" => openapi, "getDescription", "Get this OpenAPI description",
            |op| op.responds(200, "OK", &["application/json"]);
        get "/api/v1/docs" => page::api_docs, "showDescription",
            "Open the interactive API reference",
            |op| op.responds(200, "OK", &["text/html"]);
    }
}

async fn openapi() -> Response {
    let kind = [(header::CONTENT_TYPE, "application/json")];
    (kind, include_str!("openapi.json")).into_response()
}
