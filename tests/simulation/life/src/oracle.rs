//! Judges the answers to commands and to queries.

pub(crate) mod commands;
pub(crate) mod history;
pub(crate) mod queries;
pub(crate) mod retries;
pub(crate) mod sign_in;

use proto::v1::outcome::Result as Answer;
use proto::v1::{Outcome, RefusalCode};

/// The result of a command that was executed: neither refused, nor recognised as a retry.
pub(crate) fn accepted(outcome: &Outcome) -> Option<&Answer> {
    let result = outcome.result.as_ref();
    result.filter(|answer| !outcome.duplicate && !matches!(answer, Answer::Refusal(_)))
}

/// Whether the command was refused for its position in a producer session, and not for itself.
pub(crate) fn is_out_of_order(outcome: &Outcome) -> bool {
    let Some(Answer::Refusal(refusal)) = &outcome.result else {
        return false;
    };
    matches!(
        refusal.code(),
        RefusalCode::SequenceGap | RefusalCode::SequenceUsed | RefusalCode::SenderSessionClosed
    )
}
