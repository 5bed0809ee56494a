//! The invariants `counts-once`, `second-factor` and `as-granted`.

use machine::{Caller, Reader};
use proto::v1::command::Body;
use proto::v1::proof::Second;
use proto::v1::{Command, Outcome, Proof};

use crate::oracle::accepted;
use crate::team::Team;
use crate::team::sign_in::Factors;
use crate::violation::{Checked, brief, require};

/// `team`: as it was before the command.
pub(crate) fn check(team: &Team, command: &Command, outcome: &Outcome) -> Checked {
    let (Some(body), Some(_)) = (&command.body, accepted(outcome)) else {
        return Ok(());
    };
    let (author, found) = (command.author, || format!("accepted: {}", brief(command)));
    require(!is_replay(team, author, body), "counts-once", found)?;
    require(
        !skips_second_factor(team, author, body),
        "second-factor",
        found,
    )
}

/// Whether the command offers something that has counted already, or that the account does not have.
pub(crate) fn is_replay(team: &Team, author: u64, body: &Body) -> bool {
    let known = &team.sign_in;
    let proof = match body {
        Body::UsePasswordLink(link) => return known.links.get(&link.secret_hash) != Some(&false),
        Body::StartSession(start) => &start.proof,
        Body::ConfirmSession(confirm) => &confirm.proof,
        _ => return false,
    };
    let Some(Proof { second, nonces, .. }) = proof else {
        return false;
    };
    let factors = known.factors.get(&author).cloned().unwrap_or_default();
    nonces.iter().any(|nonce| known.nonces.contains(nonce))
        || match second {
            Some(Second::TotpStep(step)) => factors.step.is_none_or(|last| *step <= last),
            Some(Second::RecoveryHash(hash)) => !factors.codes.contains(hash),
            Some(Second::Passkey(used)) => !factors.passkeys.contains(&used.id),
            None => false,
        }
}

pub(crate) fn skips_second_factor(team: &Team, author: u64, body: &Body) -> bool {
    let is_without = match body {
        Body::CreateSession(_) => true,
        Body::StartSession(start) => start.proof.iter().all(|proof| proof.second.is_none()),
        _ => false,
    };
    is_without
        && team
            .sign_in
            .factors
            .get(&author)
            .is_some_and(Factors::has_any)
}

/// Compares each person with what the accepted commands have made of them.
pub(super) fn compare_accounts(reader: &mut Reader, team: &Team) -> Checked {
    for person in reader
        .sign_ins(Caller::Gateway, 0, usize::MAX)?
        .value
        .iter()
        .flatten()
    {
        let has_factor = team
            .sign_in
            .factors
            .get(&person.user)
            .is_some_and(Factors::has_any);
        let account = team.accounts.get(&person.user);
        let expected = account.map(|one| (one.role as i32, one.active, has_factor));
        let is_equal = expected == Some((person.role, person.active, person.has_second_factor));
        require(is_equal, "as-granted", || {
            format!("{person:?} instead of {expected:?}")
        })?;
    }
    Ok(())
}
