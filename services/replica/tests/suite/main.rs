//! Replicas inside the test process, with real files and gRPC on loopback.

#![allow(
    clippy::expect_used,
    reason = "a test that meets the unexpected has failed"
)]

mod changes;
mod cluster;
mod cluster_events;
mod health;
mod queries;
mod start;
mod support;
mod watch_status;
