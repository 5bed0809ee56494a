//! Accounts, HTTP requests and WebSockets for all tests that need a client. The clients of the
//! scenarios, of the gateway's tests, of the chaos workload and of the benchmarks are layers on these.

mod account;
mod http;
mod socket;

pub use account::Account;
pub use http::{READ_TIMEOUT, ask, exchange, http, request};
pub use socket::{Closed, Socket, Stream};
