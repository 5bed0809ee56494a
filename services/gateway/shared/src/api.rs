//! What features need to add routes to the HTTP API.

pub mod answers;
#[cfg(feature = "openapi")]
pub mod describe;
pub mod extract;
pub mod routes;
pub mod validate;
