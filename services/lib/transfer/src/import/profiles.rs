//! Reports the profile fields in the export that an imported account does not get.
//!
//! An import sets a profile only when it creates the account. An email address lets its owner claim the account and
//! read its private rooms, and an admin may have removed an address on purpose, so a later export never sets one.

use std::collections::HashSet;

use content::emoji::with_emoji;
use frames::FindingReason;
use proto::limits::{MAIL_ADDRESS_BYTES_MAX, TITLE_CHARS_MAX};
use proto::v1::{OutlinePerson, Role};

use super::plan::{Plan, line};
use crate::Error;
use crate::source::{Contents, Person};

pub(super) fn is_valid_address(address: &str) -> bool {
    address.contains('@')
        && address.len() <= MAIL_ADDRESS_BYTES_MAX
        && !address.contains(|c: char| c.is_control() || c.is_whitespace())
}

/// Must run before the import creates accounts, so that a dry run has the same findings.
pub(super) fn note_omissions(contents: &Contents, plan: &Plan) -> Result<(), Error> {
    let accounts = plan.outline.people.iter();
    let mut taken: HashSet<String> = accounts
        .map(|account| account.address.to_ascii_lowercase())
        .collect();
    for (index, person) in contents.people.iter().enumerate() {
        let account = plan.account(plan.people[index].id);
        let address = person.address.to_ascii_lowercase();
        let is_taken = match account {
            None if person.role != Role::Bot => !taken.insert(address),
            _ => taken.contains(&address),
        };
        let follows_export = account
            .is_none_or(|one| plan.created_account(index) && one.is_unclaimed && !one.is_erased);
        if plan.is_older || !follows_export || !person.is_active || person.role == Role::Bot {
            continue;
        }
        let name = account.map_or(&plan.person_names[index], |account| &account.name);
        let omissions = [
            omitted_address(person, account, is_taken),
            account.and_then(|account| omitted_title(person, account)),
            account.and_then(|account| omitted_membership(person, account)),
        ];
        for detail in omissions.into_iter().flatten() {
            contents.note(None, name, FindingReason::Omitted, &detail)?;
        }
    }
    Ok(())
}

fn omitted_address(
    person: &Person,
    account: Option<&OutlinePerson>,
    is_taken: bool,
) -> Option<String> {
    let address = &person.address;
    let reason = match account {
        _ if address.is_empty() => return None,
        Some(account) if account.address.eq_ignore_ascii_case(address) => return None,
        _ if !is_valid_address(address) => "it is invalid",
        _ if is_taken => "another account has it",
        Some(_) => "the account already exists",
        None => return None,
    };
    Some(format!(
        "the email address {address:?}, because {reason}: give this user a password reset link"
    ))
}

fn omitted_title(person: &Person, account: &OutlinePerson) -> Option<String> {
    let title = line(&person.title, TITLE_CHARS_MAX);
    let stored = account.details.as_ref().map_or("", |one| &one.title);
    // Earlier releases stored emoji names.
    (!title.is_empty() && with_emoji(&title) != with_emoji(stored))
        .then(|| format!("the title {title:?}, because the account already exists"))
}

/// An author who was missing from an earlier export's user list got a deactivated guest account.
fn omitted_membership(person: &Person, account: &OutlinePerson) -> Option<String> {
    (!account.active && account.role() == Role::Guest && person.role < Role::Guest).then(|| {
        format!(
            "the active membership of {:?}, because the account already exists as a deactivated \
             guest: an admin can reactivate it and change its role",
            person.name
        )
    })
}
