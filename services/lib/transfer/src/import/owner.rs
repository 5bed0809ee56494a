//! Asks which user of the export the owner is.
//!
//! A new owner has no confirmed email address, so nothing matches their account. They would get a second one, and
//! no later import can merge the two.

use std::cmp::Reverse;

use frames::OwnerCandidate;
use proto::v1::{OutlinePerson, Role};

use super::plan::Plan;
use super::{Options, mapping};
use crate::Error;
use crate::source::{Contents, Person, PersonIndex};

#[derive(Debug)]
pub struct OwnerQuestion {
    /// The name of the owner's account; empty if the cluster has no owner.
    pub owner: String,
    /// The users who would get a new account, the likeliest first. Empty if the owner is already matched.
    pub candidates: Vec<OwnerCandidate>,
}

/// Answers with a user of the export, named as in a mapping file, or with `None` if the owner is not among them.
pub type AskOwner<'a> = &'a mut dyn FnMut(OwnerQuestion) -> Result<Option<String>, Error>;

/// The answer as a line of the mapping: the person, and the owner's account.
pub(super) fn ask(
    contents: &Contents,
    plan: &Plan,
    options: &Options,
    ask: AskOwner<'_>,
) -> Result<Option<(PersonIndex, u64)>, Error> {
    let owner = plan.outline.people.iter().find(|one| match options.owner {
        Some(user) => one.user == user,
        None => one.active && one.role() == Role::Owner,
    });
    let question = OwnerQuestion {
        owner: owner.map(|one| one.name.clone()).unwrap_or_default(),
        candidates: owner
            .map(|one| candidates(contents, plan, one))
            .unwrap_or_default(),
    };
    let Some(answer) = ask(question)? else {
        return Ok(None);
    };
    let refuse = |why: &str| Error::Input(format!("the owner cannot be {answer:?}: {why}"));
    let owner = owner.ok_or_else(|| {
        refuse("the server has no owner yet. Create one with `chatterbox setup-link`")
    })?;
    let person = mapping::person_named(&contents.people, &answer).map_err(|why| refuse(&why))?;
    match plan.account(plan.people[person].id) {
        Some(other) if other.user != owner.user => Err(refuse(&format!(
            "that user already has the account {:?}",
            other.name
        ))),
        _ => Ok(Some((person, owner.user))),
    }
}

fn candidates(contents: &Contents, plan: &Plan, owner: &OutlinePerson) -> Vec<OwnerCandidate> {
    if plan.people.iter().any(|target| target.id == owner.user) {
        return Vec::new();
    }
    let people = contents.people.iter().zip(&plan.people);
    let mut people: Vec<(Likeness, &Person)> = people
        .filter(|(person, target)| {
            target.id == 0 && person.needs_account && person.role != Role::Bot
        })
        .map(|(person, _)| (likeness(&owner.name, person), person))
        .collect();
    // Roles are ordered from the owner down, and it takes an admin to create an export.
    people.sort_by_cached_key(|(likeness, person)| {
        let name = person.name.to_lowercase();
        (Reverse(*likeness), !person.is_active, person.role, name)
    });
    let candidate = |(likeness, person): (Likeness, &Person)| {
        // The first alias of several words is the full name, where the export has one.
        let mut aliases = person.aliases.iter().map(|alias| alias.trim());
        let full_name = aliases.find(|alias| alias.contains(' ') && *alias != person.name);
        OwnerCandidate {
            id: person.id.clone(),
            name: person.name.clone(),
            full_name: full_name.unwrap_or_default().to_owned(),
            email: person.address.clone(),
            same_name: likeness == Likeness::SameName,
        }
    };
    people.into_iter().map(candidate).collect()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    None,
    /// `Ann` and `Ann Lee`.
    SharedWord,
    /// `Ann Lee` and `ann.lee`.
    SameName,
}

fn likeness(owner: &str, person: &Person) -> Likeness {
    let owner = words(owner);
    let mailbox = person.address.split('@').next().unwrap_or_default();
    let aliases = person.aliases.iter().map(String::as_str);
    let names = aliases.chain([person.name.as_str(), mailbox]).map(words);
    let compare = |name: Vec<String>| match () {
        () if !name.is_empty() && name.concat() == owner.concat() => Likeness::SameName,
        () if name.iter().any(|word| owner.contains(word)) => Likeness::SharedWord,
        () => Likeness::None,
    };
    names.map(compare).max().unwrap_or(Likeness::None)
}

fn words(name: &str) -> Vec<String> {
    let words = name.split(|c: char| !c.is_alphanumeric());
    let words = words.filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect()
}
