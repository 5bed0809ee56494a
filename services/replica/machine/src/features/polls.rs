//! Polls: messages whose options the members of a room vote for.
//!
//! Must hold: a poll's tally equals a recount of `poll_votes`, and no event, query or export tells who has voted in
//! an anonymous poll. Only the voter can read their own choices.
//! Tests: tests/suite/features/polls.rs.

pub(crate) mod commands;
pub(crate) mod queries;
pub(crate) mod rows;
