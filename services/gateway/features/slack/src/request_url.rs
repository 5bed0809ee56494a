//! Request URLs: a bot receives events and calls as signed HTTP requests.
//!
//! [`job`] sends the events from one gateway, and `courier` sends the calls from every gateway. Admins
//! use [`settings`]. Tests: tests/api/bots/shared-cluster/request-url.test.mjs.

pub(crate) mod courier;
mod endpoint;
pub mod job;
mod outbox;
pub(crate) mod secrets;
pub mod settings;
