//! The public port: connections, the HTTP routes with their layers, and the files of the page.

// From the connection to the answer.
pub(crate) mod port;

mod client_limits;
mod request_limits;
pub(crate) mod routes;

mod health;
pub(super) mod page;
