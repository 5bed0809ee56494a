//! The periodic comparison with each directory: it deactivates those who have left, and keeps roles,
//! groups and addresses.
//!
//! Must hold: only a complete and plausible answer changes anything. The accounts are read before the
//! directory, so that someone who signs in for the first time meanwhile is not missed there.

use std::collections::HashMap;
use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{
    ApplyIdentity, FinishComparison, JobKind, LdapDirectory, LinkedAccount, ListIdentitiesRequest,
    Provider, Role,
};
use tokio::time::timeout;

use super::connection::Connection;
use super::diagnosis::named_groups;
use super::entries;
use crate::features::sign_in::admission::Person;
use crate::features::sign_in::trouble::Trouble;
use crate::features::sign_in::{NO_USER, SignIn};
use crate::shared::errors::Error;
use crate::shared::jobs::{Attempt, Found, Kind, Pace, Subscriber};
use crate::shared::limits::sign_in::{COMPARISON_PACE, DIRECTORY_READ_TIMEOUT};
use frames::ProviderProblem;
use frames::limits::SIGN_INS_LISTED_MAX;

pub(crate) struct ComparisonJob(pub(crate) SignIn);

/// The state machine announces each change of a provider.
impl Subscriber for ComparisonJob {}

impl Kind for ComparisonJob {
    /// The provider and its version, so that mended settings need not wait for the next retry.
    type Key = (u64, u64);

    const KIND: JobKind = JobKind::Directory;
    const PACE: Pace = COMPARISON_PACE;

    async fn find(&self, _: bool) -> Result<Found<Self::Key>, Error> {
        let mut found = Found::default();
        for provider in self.0.setup().await?.providers {
            match provider.next_comparison_ms() {
                Some(at_ms) if at_ms <= now_ms() => found.due.push((provider.id, provider.version)),
                at_ms => found.next_ms = found.next_ms.into_iter().chain(at_ms).min(),
            }
        }
        Ok(found)
    }

    async fn attempt(&self, &(id, version): &Self::Key) -> Result<Attempt, Error> {
        let is_due = |one: &&Provider| {
            (one.id, one.version) == (id, version)
                && one
                    .next_comparison_ms()
                    .is_some_and(|at_ms| at_ms <= now_ms())
        };
        let providers = self.0.setup().await?.providers;
        let Some((provider, settings)) = providers
            .iter()
            .find(is_due)
            .and_then(|one| Some((one, one.directory()?)))
        else {
            return Ok(Attempt::Idle);
        };
        let linked = self.linked(id).await?;
        let read = timeout(
            DIRECTORY_READ_TIMEOUT,
            Box::pin(self.read(provider, settings, &linked)),
        )
        .await;
        let present = read.unwrap_or_else(|_| Err(Trouble::timeout()));
        let changes = match present.and_then(|present| changes(provider, &linked, &present)) {
            Ok(changes) => changes,
            Err(trouble) => {
                let error = format!(
                    "{}: {}. No account was changed.",
                    provider.name,
                    trouble.reason(provider)
                );
                return Ok(Attempt::Retry {
                    error,
                    after: Duration::ZERO,
                });
            }
        };
        for change in changes {
            self.submit(Body::ApplyIdentity(change)).await?;
        }
        self.submit(Body::FinishComparison(FinishComparison {
            provider: id,
            version,
        }))
        .await?;
        Ok(Attempt::Done(None))
    }
}

impl ComparisonJob {
    /// By subject.
    async fn linked(&self, provider: u64) -> Result<HashMap<String, LinkedAccount>, Error> {
        let (mut linked, mut after) = (HashMap::new(), String::new());
        loop {
            let request = ListIdentitiesRequest {
                provider,
                after: after.clone(),
            };
            let page = self.0.replicas().reads.query(request).await?.accounts;
            let is_last = page.len() < SIGN_INS_LISTED_MAX;
            for account in page {
                after = account
                    .identity
                    .as_ref()
                    .map(|one| one.subject.clone())
                    .unwrap_or_default();
                linked.insert(after.clone(), account);
            }
            if is_last {
                return Ok(linked);
            }
        }
    }

    /// The linked people who are in the directory, by subject.
    async fn read(
        &self,
        provider: &Provider,
        settings: &LdapDirectory,
        linked: &HashMap<String, LinkedAccount>,
    ) -> Result<HashMap<String, Person>, Trouble> {
        let client = self.0.clients.of(provider).await?;
        let mut connection = Connection::open(&client, provider, settings).await?;
        connection.bind_service(settings).await?;
        let (mut present, mut has_people, mut has_groups) = (HashMap::new(), false, false);
        let visit = |entry| {
            let Some(person) = entries::person(provider, settings, &entry) else {
                return;
            };
            has_people = true;
            has_groups |= person
                .groups
                .as_ref()
                .is_some_and(|groups| !groups.is_empty());
            if linked.contains_key(&person.subject) {
                present.insert(person.subject.clone(), person);
            }
        };
        connection.everyone(settings, visit).await?;
        if !has_people {
            return Err(Trouble::new(
                ProviderProblem::NoPeople,
                "the filter finds no one with an id",
            ));
        }
        if !has_groups && !named_groups(provider).is_empty() {
            let detail = format!("no entry has {}", settings.groups_attribute);
            return Err(Trouble::new(ProviderProblem::GroupsMissing, detail));
        }
        Ok(present)
    }

    /// A refusal concerns one account, such as the last owner, so the others go on.
    async fn submit(&self, body: Body) -> Result<(), Error> {
        match self.0.replicas().submit_once(NO_USER, body).await {
            Err(error) if error.is_temporary() => return Err(error),
            Err(refusal) => tracing::warn!(%refusal, "a change from a directory was refused"),
            Ok(_) => {}
        }
        Ok(())
    }
}

/// One command for each account that differs from its entry.
fn changes(
    provider: &Provider,
    linked: &HashMap<String, LinkedAccount>,
    present: &HashMap<String, Person>,
) -> Result<Vec<ApplyIdentity>, Trouble> {
    let (mut changes, mut active, mut absent) = (Vec::new(), 0, 0);
    for (subject, account) in linked {
        active += usize::from(account.active);
        match present
            .get(subject)
            .filter(|person| person.check_allowed(provider).is_ok())
        {
            Some(person) => {
                let command = person.command(provider, Occasion::Present);
                changes.extend(differs(account, &command).then_some(command));
            }
            None if account.active => {
                absent += 1;
                let gone = Person {
                    subject: subject.clone(),
                    ..Person::default()
                };
                changes.push(gone.command(provider, Occasion::Absent));
            }
            None => {}
        }
    }
    // A wrong base, filter or group is more likely than a whole team that has left.
    if absent == active && active > 1 {
        let detail = format!("none of the {active} linked people is found and allowed");
        return Err(Trouble::new(ProviderProblem::NoPeople, detail));
    }
    Ok(changes)
}

fn differs(account: &LinkedAccount, wanted: &ApplyIdentity) -> bool {
    let (Some(identity), Some(has), Some(grants)) =
        (&account.identity, &account.grants, &wanted.grants)
    else {
        return false;
    };
    if !account.active {
        return identity.is_absent;
    }
    let keeps_role = grants.role == 0
        || grants.role == has.role
        || has.role == i32::from(Role::Owner)
        || grants.is_default_role && has.role == i32::from(Role::Guest);
    !keeps_role
        || grants.groups != has.groups
        || !wanted.address.is_empty() && wanted.address != identity.address
}
