//! Shrinks a failing life by delta debugging: first its steps, then the commands of each batch.
//!
//! Accounts, rooms and events are numbered by counting, so a step stays if a later one depends on
//! its number, even if it has no other part in the failure.

use proto::v1::Command;

use crate::limits::SHRINK_RUNS_MAX;
use crate::step::{Content, Proposal, Step};

/// `fails` must hold for `steps`, and holds for the result.
pub(crate) fn shrink(steps: Vec<Step>, mut fails: impl FnMut(&[Step]) -> bool) -> Vec<Step> {
    let mut runs = 0;
    let mut still_fails = |steps: &[Step]| {
        runs += 1;
        runs <= SHRINK_RUNS_MAX && fails(steps)
    };
    let mut steps = minimize(steps, &mut still_fails);
    for index in 0..steps.len() {
        let Some(Step::Propose(Proposal {
            content: Content::Batch(batch),
            ..
        })) = steps.get(index)
        else {
            continue;
        };
        let commands = minimize(batch.commands.clone(), |commands: &[Command]| {
            still_fails(&with_commands(&steps, index, commands))
        });
        steps = with_commands(&steps, index, &commands);
    }
    minimize(steps, &mut still_fails)
}

fn with_commands(steps: &[Step], index: usize, commands: &[Command]) -> Vec<Step> {
    let mut steps = steps.to_vec();
    if let Some(Step::Propose(proposal)) = steps.get_mut(index)
        && let Content::Batch(batch) = &mut proposal.content
    {
        batch.commands = commands.to_vec();
    }
    steps
}

/// Removes halves, quarters and so on, until no single item can be removed. It works from the end,
/// because an item depends only on earlier ones.
fn minimize<T: Clone>(mut items: Vec<T>, mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut size = items.len().div_ceil(2);
    while size > 0 {
        let before = items.len();
        let mut end = before;
        while end > 0 {
            let start = end.saturating_sub(size);
            let candidate = [&items[..start], &items[end..]].concat();
            if fails(&candidate) {
                items = candidate;
            }
            end = start;
        }
        if size > 1 || items.len() == before {
            size /= 2;
        }
    }
    items
}
