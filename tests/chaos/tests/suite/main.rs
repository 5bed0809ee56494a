//! The report of a chaos run, drawn from made-up records.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test may panic")]

mod fixture;
mod report;
