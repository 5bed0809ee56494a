//! The report of a chaos run and its chart, drawn from made-up records.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test may panic")]

mod chart;
mod fixture;
mod report;
