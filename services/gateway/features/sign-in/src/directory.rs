//! LDAP and Active Directory: finds a person's entry with the service account, and tries the password on it.
//!
//! Must hold: an empty password never reaches the directory, which may take it for an anonymous visit.
//! What a visitor types is a value in the filter, never a part of it, and must find exactly one entry.

mod connection;
pub(super) mod diagnosis;
mod entries;
mod groups;
mod logins;
mod messages;
mod ranges;
mod status;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use ldap3::SearchEntry;
use ops::clock::now_ms;
use proto::v1::{LdapDirectory, LinkedAccount, Provider};
use tokio::time::timeout;

use super::SignIn;
use super::admission::Person;
use super::clients::Client;
use super::trouble::{Trouble, shown};
use crate::limits::{DIRECTORY_READ_TIMEOUT, FILTER_DEPTH_MAX};
use frames::limits::{MAIL_ADDRESS_BYTES_MAX, PASSWORD_BYTES_MAX};
use frames::{Password, ProviderProblem};
use gateway_core::auth::rate_limiter::AttemptedAccount;
use gateway_core::errors::Error;

use connection::Connection;
use groups::Nesting;

/// The library's parser recurses, so the depth is checked first.
pub(super) fn is_filter(filter: &str) -> bool {
    let mut depths = filter.bytes().scan(0_usize, |depth, byte| {
        *depth = (*depth + usize::from(byte == b'(')).saturating_sub(usize::from(byte == b')'));
        Some(*depth)
    });
    depths.all(|depth| depth <= FILTER_DEPTH_MAX) && ldap3::parse_filter(filter).is_ok()
}

/// Identifies the entry whose password is checked.
#[derive(Clone, Copy)]
pub(super) enum Login<'a> {
    /// What a user has typed.
    Name(&'a str),
    /// The permanent id of a linked entry.
    Subject(&'a str),
}

/// A directory's answer to a password. Visitors must not learn which of the two failures it was.
pub(super) enum Verdict {
    Accepted(Box<Person>),
    /// A one-line message for admins that names the user and the reason.
    Rejected(String),
    Unknown,
}

impl Verdict {
    /// Names the entry by its own login, because a typed name may be a password in the wrong field.
    fn rejected(
        provider: &Provider,
        settings: &LdapDirectory,
        entry: &SearchEntry,
        reason: &str,
    ) -> Self {
        let login = entries::texts(entry, &settings.login_attribute)
            .first()
            .unwrap_or(&entry.dn);
        let (name, reason) = (
            &provider.name,
            shown(&format!("{login:.100}: {reason}"), provider),
        );
        tracing::info!(provider = name, reason, "an LDAP sign-in was rejected");
        Self::Rejected(reason)
    }
}

impl SignIn {
    /// The person with this name and password. `Ok(None)`: one of them is wrong, or this is no directory.
    pub(super) async fn ask_directory(
        &self,
        provider: &Provider,
        name: &str,
        password: &Password,
    ) -> Result<Option<Person>, Error> {
        match self
            .try_password(provider, Login::Name(name), password)
            .await?
        {
            Verdict::Accepted(person) => Ok(Some(*person)),
            Verdict::Rejected(_) | Verdict::Unknown => Ok(None),
        }
    }

    /// Whether the entry with this id has the password.
    pub(super) async fn is_password_of(
        &self,
        provider: &Provider,
        subject: &str,
        password: &Password,
    ) -> Result<bool, Error> {
        let verdict = self
            .try_password(provider, Login::Subject(subject), password)
            .await?;
        Ok(matches!(verdict, Verdict::Accepted(person) if person.subject == subject))
    }

    pub(super) async fn try_password(
        &self,
        provider: &Provider,
        login: Login<'_>,
        password: &Password,
    ) -> Result<Verdict, Error> {
        // Some servers read a password only up to a NUL.
        let is_bad_password =
            !(1..=PASSWORD_BYTES_MAX).contains(&password.0.len()) || password.0.contains('\0');
        let is_bad_name = matches!(login, Login::Name(name) if !(1..=MAIL_ADDRESS_BYTES_MAX).contains(&name.trim().len()));
        let Some(settings) = provider
            .directory()
            .filter(|_| !is_bad_password && !is_bad_name)
        else {
            return Ok(Verdict::Unknown);
        };
        let ask = |client| self.bind_user(client, provider, settings, login, password);
        let asked = self.clients.ask(provider, ask).await;
        asked.map_err(|trouble| trouble.into_error(provider))
    }

    async fn bind_user(
        &self,
        client: Arc<Client>,
        provider: &Provider,
        settings: &LdapDirectory,
        login: Login<'_>,
        password: &Password,
    ) -> Result<Verdict, Trouble> {
        let mut connection = Connection::open(&client, provider, settings).await?;
        connection.bind_service(settings).await?;
        let found = match login {
            Login::Name(name) => logins::find(&mut connection, provider, settings, name).await?,
            Login::Subject(subject) => {
                let (people, id) = (&settings.filter, entries::filter_value(subject));
                let filter = format!("(&{people}({}={id}))", settings.id_attribute);
                connection.first_two(settings, &filter).await?
            }
        };
        let (entry, mut person) = match self.bind_candidate(provider, settings, &found) {
            Ok(candidate) => candidate,
            Err(verdict) => {
                // The same round trip as for a wrong password.
                let no_one = format!("cn=no one,{}", settings.base_dn);
                return connection.bind(&no_one, "wrong").await.map(|_| verdict);
            }
        };
        if let Err(reason) = connection.bind(&entry.dn, &password.0).await? {
            return Ok(Verdict::rejected(provider, settings, entry, &reason));
        }
        let direct = groups::direct(provider, settings, entry);
        if !direct.is_empty() {
            // The user may see other groups than the service account, which the sync uses.
            connection.bind_service(settings).await?;
            groups::resolve(&mut connection, settings, &direct, &mut person).await?;
        }
        Ok(Verdict::Accepted(Box::new(person)))
    }

    /// The one entry on which the password may be tried.
    fn bind_candidate<'a>(
        &self,
        provider: &Provider,
        settings: &LdapDirectory,
        found: &'a [SearchEntry],
    ) -> Result<(&'a SearchEntry, Person), Verdict> {
        let entry = found.first().ok_or(Verdict::Unknown)?;
        let reject = |reason: &str| Verdict::rejected(provider, settings, entry, reason);
        if found.len() > 1 {
            return Err(reject("the username matches more than one LDAP entry"));
        }
        // Not every server checks this in a bind: OpenLDAP ignores `shadowExpire`, for example.
        if let Some(reason) = status::blocked(entry, now_ms()) {
            return Err(reject(reason));
        }
        let person = entries::person(provider, settings, entry)
            .ok_or_else(|| reject("the entry has no permanent id"))?;
        // A directory finds one entry by many spellings, which must not each get their own attempts.
        let key = format!("\0{} {}", provider.id, person.subject);
        let attempt = self
            .auth
            .rate_limiter
            .attempt_on(AttemptedAccount::Unknown(&key));
        attempt.map_err(|_| reject("too many attempts"))?;
        Ok((entry, person))
    }

    /// The linked people who are present, enabled and unexpired, by subject. Never a partial answer.
    pub(super) async fn read_directory(
        &self,
        provider: &Provider,
        settings: &LdapDirectory,
        linked: &HashMap<String, LinkedAccount>,
    ) -> Result<HashMap<String, Person>, Trouble> {
        let client = self.clients.of(provider).await?;
        let read = Box::pin(read_linked(&client, provider, settings, linked));
        timeout(DIRECTORY_READ_TIMEOUT, read)
            .await
            .map_err(|_| Trouble::timeout())?
    }
}

async fn read_linked(
    client: &Client,
    provider: &Provider,
    settings: &LdapDirectory,
    linked: &HashMap<String, LinkedAccount>,
) -> Result<HashMap<String, Person>, Trouble> {
    let mut connection = Connection::open(client, provider, settings).await?;
    connection.bind_service(settings).await?;
    let (mut present, mut their_groups) = (Vec::new(), HashSet::<groups::Group>::new());
    let (mut has_people, mut has_groups) = (false, false);
    let visit = |entry: SearchEntry| {
        let Some(person) = entries::person(provider, settings, &entry) else {
            return;
        };
        let direct = groups::direct(provider, settings, &entry);
        has_people = true;
        has_groups |=
            !direct.is_empty() || !entries::texts(&entry, &settings.groups_attribute).is_empty();
        if linked.contains_key(&person.subject) && status::blocked(&entry, now_ms()).is_none() {
            their_groups.extend(direct.iter().cloned());
            present.push((person, direct));
        }
    };
    connection.people(settings, &settings.filter, visit).await?;
    if !has_people {
        return Err(Trouble::new(
            ProviderProblem::NoPeople,
            "the filter matches no user with an id attribute",
        ));
    }
    if !has_groups && !groups::named(provider).is_empty() {
        let detail = format!("no entry has {}", settings.groups_attribute);
        return Err(Trouble::new(ProviderProblem::GroupsMissing, detail));
    }
    let nesting = Nesting::read(&mut connection, settings, Vec::from_iter(their_groups)).await?;
    let by_subject = present.into_iter().map(|(mut person, direct)| {
        nesting.apply(&direct, &mut person);
        (person.subject.clone(), person)
    });
    Ok(by_subject.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_a_name_out_of_the_structure_of_the_filter() {
        let settings = LdapDirectory {
            filter: "(objectClass=person)".to_owned(),
            login_attribute: "uid".to_owned(),
            ..LdapDirectory::default()
        };
        let filter = logins::filter(&Provider::default(), &settings, " *)(uid=\\\0@ ");
        assert_eq!(filter, r"(&(objectClass=person)(uid=\2a\29\28uid=\5c\00@))");
        assert!(is_filter(&filter));
    }

    #[test]
    fn refuses_broken_and_bottomless_filters() {
        assert!(!is_filter("(uid=ann"));
        assert!(!is_filter(&format!(
            "{}(a=b){}",
            "(!".repeat(20_000),
            ")".repeat(20_000)
        )));
    }
}
