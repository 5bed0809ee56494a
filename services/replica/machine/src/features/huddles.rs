//! Huddles: the start and end of calls. Gateways track the participants, outside the log.
//!
//! Must hold: a room has at most one running huddle. Tests: tests/suite/features/huddles.rs.

mod commands;
mod queries;
mod rows;
