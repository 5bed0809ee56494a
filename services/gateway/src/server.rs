//! The HTTP routes with their middleware, and the web app's files.

mod client_limits;
mod device_cookie;
mod request_limits;
pub(crate) mod routes;

mod health;
pub(super) mod page;
