//! Judges the answers to commands and to queries.

pub(crate) mod commands;
pub(crate) mod history;
pub(crate) mod manageable;
pub(crate) mod preserved;
pub(crate) mod queries;
pub(crate) mod retries;
pub(crate) mod sign_in;

use proto::v1::Outcome;
use proto::v1::outcome::Result as Answer;

/// The result of a command that was executed: neither refused, nor recognised as a retry.
pub(crate) fn accepted(outcome: &Outcome) -> Option<&Answer> {
    let result = outcome.result.as_ref();
    result.filter(|answer| !outcome.duplicate && !matches!(answer, Answer::Refusal(_)))
}
