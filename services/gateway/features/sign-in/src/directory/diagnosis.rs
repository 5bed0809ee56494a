//! Tests the settings of a directory without anyone signing in.

use std::collections::HashSet;

use ldap3::SearchEntry;
use ops::clock::now_ms;
use proto::v1::{LdapDirectory, Provider};

use super::connection::Connection;
use super::{entries, groups, is_filter, logins, status};
use crate::admission::Person;
use crate::clients::Client;
use crate::trouble::{Checks, Trouble};
use frames::{ProviderProblem, ProviderStep};

/// The error belongs to the running step, and ends the test. `name`: a person to look up.
pub(crate) async fn run(
    client: &Client,
    provider: &Provider,
    name: Option<&str>,
    checks: &mut Checks<'_>,
) -> Result<(), Trouble> {
    let Some(settings) = provider.directory() else {
        return Ok(());
    };
    let mut connection = Connection::open(client, provider, settings).await?;
    checks.pass("", ProviderStep::ServiceAccount);
    connection.bind_service(settings).await?;
    checks.pass(&settings.bind_dn, ProviderStep::People);

    if !is_filter(&settings.filter) {
        return Err(Trouble::new(
            ProviderProblem::FilterInvalid,
            &settings.filter,
        ));
    }
    let (mut people, mut with_id, mut with_login) = (0_usize, 0_usize, 0_usize);
    let mut empty_groups = groups::named(provider);
    let mut direct = HashSet::<groups::Group>::new();
    let visit = |entry: SearchEntry| {
        people += 1;
        with_login += usize::from(!entries::texts(&entry, &settings.login_attribute).is_empty());
        if let Some(person) = entries::person(provider, settings, &entry) {
            with_id += 1;
            direct.extend(groups::direct(provider, settings, &entry));
            empty_groups.retain(|group| !person.is_in(group));
        }
    };
    connection.people(settings, &settings.filter, visit).await?;
    match (people, with_id, with_login) {
        (0, ..) => return Err(Trouble::new(ProviderProblem::NoPeople, &settings.filter)),
        (_, 0, _) => {
            return Err(Trouble::new(
                ProviderProblem::AttributeMissing,
                &settings.id_attribute,
            ));
        }
        (.., 0) => {
            return Err(Trouble::new(
                ProviderProblem::AttributeMissing,
                &settings.login_attribute,
            ));
        }
        _ => checks.pass(people, ProviderStep::Groups),
    }

    if !empty_groups.is_empty() {
        let (direct, mut anyone) = (Vec::from_iter(direct), Person::default());
        groups::resolve(&mut connection, settings, &direct, &mut anyone).await?;
        empty_groups.retain(|group| !anyone.is_in(group));
    }
    if !groups::named(provider).is_empty() {
        checks.note(match Vec::from_iter(empty_groups).join("; ") {
            none if none.is_empty() => Ok(none),
            missing => Err(Trouble::new(ProviderProblem::GroupsMissing, missing)),
        });
    }
    if let Some(name) = name.filter(|name| !name.trim().is_empty()) {
        checks.step = ProviderStep::Person;
        checks.note(look_up(&mut connection, provider, settings, name).await);
    }
    Ok(())
}

/// The distinguished name of the person, if they could sign in.
async fn look_up(
    connection: &mut Connection,
    provider: &Provider,
    settings: &LdapDirectory,
    name: &str,
) -> Result<String, Trouble> {
    let filter = logins::filter(provider, settings, name);
    let found = logins::find(connection, provider, settings, name).await?;
    match &found[..] {
        [] => Err(Trouble::new(ProviderProblem::PersonNotFound, filter)),
        [entry] => {
            let person = entries::person(provider, settings, entry);
            let mut person = person.ok_or_else(|| {
                Trouble::new(ProviderProblem::AttributeMissing, &settings.id_attribute)
            })?;
            if let Some(reason) = status::blocked(entry, now_ms()) {
                return Err(Trouble::new(ProviderProblem::PersonNotAllowed, reason));
            }
            let direct = groups::direct(provider, settings, entry);
            groups::resolve(connection, settings, &direct, &mut person).await?;
            let allowed = person.check_allowed(provider);
            allowed.map_err(|reason| Trouble::new(ProviderProblem::PersonNotAllowed, reason))?;
            Ok(entry.dn.clone())
        }
        [one, other, ..] => Err(Trouble::new(
            ProviderProblem::PersonAmbiguous,
            format!("{}; {}", one.dn, other.dn),
        )),
    }
}
