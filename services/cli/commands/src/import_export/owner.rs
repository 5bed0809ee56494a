//! Asks the operator which user of the export the owner is.

use std::io::{self, IsTerminal as _, Write as _};

use cluster_client::terminal::Output;
use frames::OwnerCandidate;
use transfer::Error;
use transfer::import::{Mode, OwnerQuestion};

use super::bar;
use super::report::visible;

/// The answer, and the value of `--owner`, for an owner who is not in the export.
const NONE: &str = "none";
const LISTED_MAX: usize = 9;

/// `flag`: the value of `--owner`.
pub(super) fn answer(
    OwnerQuestion { owner, candidates }: OwnerQuestion,
    flag: Option<&str>,
    mode: Mode,
) -> Result<Option<String>, Error> {
    if let Some(flag) = flag {
        return Ok(user_in(flag));
    }
    let Some(first) = candidates.first().filter(|_| mode != Mode::Check) else {
        return Ok(None);
    };
    bar::clear();
    if mode == Mode::Import && io::stdin().is_terminal() && io::stderr().is_terminal() {
        return ask(&owner, &candidates);
    }
    let remedy = format!(
        "add --owner with the owner's user id, name or email address in the export, or \
         --owner {NONE} if the owner is not in it"
    );
    let problem = match first.same_name {
        true => format!(
            "the owner {owner:?} seems to be {} in the export, and would get a second account",
            describe(first)
        ),
        false => format!("the owner {owner:?} matches no user in the export"),
    };
    // Without a namesake, the owner is often an account of the IT department, and scripts must keep working.
    if first.same_name && mode == Mode::Import {
        return Err(Error::Input(format!("{problem}: {remedy}")));
    }
    Output::stderr_line(&format!("warning: {problem}: {remedy}"));
    Ok(None)
}

fn user_in(answer: &str) -> Option<String> {
    (!answer.eq_ignore_ascii_case(NONE)).then(|| answer.to_owned())
}

fn ask(owner: &str, candidates: &[OwnerCandidate]) -> Result<Option<String>, Error> {
    Output::stderr_line(&format!(
        "Which of these people is the owner {owner:?}? The owner's account gets their messages and rooms."
    ));
    let listed = &candidates[..candidates.len().min(LISTED_MAX)];
    for (number, candidate) in (1..).zip(listed) {
        Output::stderr_line(&format!("  {number}  {}", describe(candidate)));
    }
    if candidates.len() > listed.len() {
        Output::stderr_line(&format!("  and {} more", candidates.len() - listed.len()));
    }
    loop {
        write!(
            io::stderr(),
            "Type a number, any user's name or email address, or {NONE}: "
        )
        .unwrap_or_default();
        let Some(Ok(line)) = io::stdin().lines().next() else {
            return Err(Error::Stopped);
        };
        let typed = line.trim();
        let mut numbered = (1_usize..).zip(listed);
        match numbered.find(|(number, _)| typed.parse() == Ok(*number)) {
            Some((_, chosen)) => return Ok(Some(chosen.id.clone())),
            None if typed.is_empty() => {}
            None => return Ok(user_in(typed)),
        }
    }
}

fn describe(candidate: &OwnerCandidate) -> String {
    let details = [&candidate.full_name, &candidate.email, &candidate.id].map(String::as_str);
    let details: Vec<&str> = details.into_iter().filter(|one| !one.is_empty()).collect();
    visible(&format!("{} ({})", candidate.name, details.join(", ")))
}
