//! The checks that need all records of a run, one file for each question.

mod changes;
mod logs;
mod markers;
mod messages;
mod order;
mod quorum;
mod rooms;
mod states;

use crate::facts::Facts;

/// What the clients alone can show.
pub(crate) fn judge_histories(facts: &mut Facts) {
    messages::judge(facts);
    changes::judge(facts);
    markers::judge(facts);
    rooms::judge(facts);
    order::judge(facts);
    quorum::judge(facts);
}

pub(crate) fn judge(facts: &mut Facts) {
    judge_histories(facts);
    logs::judge(facts);
    states::judge(facts);
}
