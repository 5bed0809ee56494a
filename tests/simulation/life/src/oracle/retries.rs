//! The invariant `once`: a retry gets the first answer, and posts no second message.

use std::collections::BTreeMap;

use proto::v1::command::Body;
use proto::v1::outcome::Result as Answer;
use proto::v1::{Command, Outcome};

use crate::oracle::accepted;
use crate::violation::{Checked, require};

/// The latest execution of each author and cid. The machine forgets the answers to some kinds of
/// commands, and executes a late retry of those again.
#[derive(Default, Debug)]
pub(crate) struct Answers(BTreeMap<(u64, Vec<u8>), (Outcome, Option<Body>)>);

impl Answers {
    pub(crate) fn check(&mut self, command: &Command, outcome: &Outcome) -> Checked {
        // The time until an hourly limit ends is not stored, and is shorter for a later retry.
        let mut outcome = outcome.clone();
        if let Some(Answer::Refusal(refusal)) = &mut outcome.result {
            refusal.retry_ms = 0;
        }
        let outcome = &outcome;
        let key = (outcome.author, outcome.cid.clone());
        if let Some((first, body)) = self.0.get(&key) {
            let is_conflict = *body != command.body
                && matches!(&outcome.result, Some(Answer::Refusal(error)) if error.reason == "cid_reused");
            let holds = if outcome.duplicate {
                first.slot == outcome.slot && (is_conflict || is_same(first, outcome))
            } else {
                !matches!(first.result, Some(Answer::MessagePosted(_)))
            };
            require(holds, "once", || {
                format!("the answer {first:?} became {outcome:?}")
            })?;
        }
        self.follow_rename(command, outcome);
        if !outcome.duplicate {
            self.0.insert(key, (outcome.clone(), command.body.clone()));
        }
        Ok(())
    }

    /// A retry gets the name that the account had at the end of the batch, so this updates the name
    /// in earlier answers of the same batch. `ChangeProfile` does not return the normalised name, so
    /// it leaves an empty one, which matches any.
    fn follow_rename(&mut self, command: &Command, outcome: &Outcome) {
        let (user, name) = match (&command.body, accepted(outcome)) {
            (Some(Body::ChangeProfile(change)), Some(_)) if !change.name.is_empty() => {
                (command.author, "")
            }
            (Some(Body::ApplyIdentity(_)), Some(Answer::AccountCreated(account))) => {
                (account.user, account.name.as_str())
            }
            _ => return,
        };
        for (earlier, _) in self.0.values_mut().filter(|one| one.0.slot == outcome.slot) {
            if let Some(Answer::AccountCreated(account)) = &mut earlier.result
                && account.user == user
            {
                name.clone_into(&mut account.name);
            }
        }
    }
}

/// An erased account has lost the name in its first answer.
fn is_same(first: &Outcome, again: &Outcome) -> bool {
    match (&first.result, &again.result) {
        (Some(Answer::AccountCreated(first)), Some(Answer::AccountCreated(again)))
            if first.name.is_empty() || again.name.starts_with("Former member ") =>
        {
            first.user == again.user
        }
        (first, again) => first == again,
    }
}
