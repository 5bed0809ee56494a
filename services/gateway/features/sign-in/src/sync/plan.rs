//! The changes that one sync would make, and whether they are plausible.

use std::collections::HashMap;

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{ApplyIdentity, HeldSync, LinkedAccount, Provider, Role};

use crate::admission::Person;
use crate::trouble::Trouble;
use frames::limits::HELD_SYNC_USERS_MAX;

#[derive(Default)]
pub(super) struct Plan {
    /// The active accounts that the provider has answered for.
    pub(super) checked: u32,
    /// The accounts that lose access, each with its command.
    pub(super) removals: Vec<(u64, Body)>,
    updates: Vec<Body>,
    /// The names of the people for whom the provider gave no complete answer.
    pub(super) unanswered: Vec<String>,
    pub(super) failure: Option<Trouble>,
}

impl Plan {
    /// Both maps are by subject.
    pub(super) fn for_directory(
        provider: &Provider,
        linked: &HashMap<String, LinkedAccount>,
        present: &HashMap<String, Person>,
    ) -> Self {
        let mut plan = Self::default();
        for (subject, account) in linked {
            plan.checked += u32::from(account.active);
            plan.compare(provider, account, present.get(subject));
        }
        plan
    }

    /// Adds a command if the account differs from the person. `None`: the person has left.
    pub(super) fn compare(
        &mut self,
        provider: &Provider,
        account: &LinkedAccount,
        person: Option<&Person>,
    ) {
        let Some(identity) = &account.identity else {
            return;
        };
        match person.filter(|person| !person.is_excluded(provider)) {
            Some(person) => {
                let command = person.command(provider, Occasion::Present);
                let roles = [&account.grants, &command.grants].map(|grants| {
                    grants
                        .as_ref()
                        .and_then(|one| Role::try_from(one.role).ok())
                });
                // A guest loses the public rooms, so a mass demotion needs approval too.
                if account.active
                    && matches!(
                        roles,
                        [
                            Some(Role::Admin | Role::Moderator | Role::Member),
                            Some(Role::Guest)
                        ]
                    )
                {
                    self.removals
                        .push((identity.user, Body::ApplyIdentity(command)));
                } else if differs(account, &command) {
                    self.updates.push(Body::ApplyIdentity(command));
                }
            }
            None if account.active => {
                let gone = Person {
                    subject: identity.subject.clone(),
                    ..Person::default()
                };
                self.removals.push((
                    identity.user,
                    Body::ApplyIdentity(gone.command(provider, Occasion::Absent)),
                ));
            }
            None => {}
        }
    }

    /// What to show an owner, if the plan needs more approval than it has.
    pub(super) fn held(&self, approved: u32) -> Option<HeldSync> {
        let (affected, total) = (self.removals.len() as u32, self.checked);
        let mut users: Vec<u64> = self.removals.iter().map(|(user, _)| *user).collect();
        users.sort_unstable();
        users.truncate(HELD_SYNC_USERS_MAX);
        (affected > approved && is_implausible(affected, total)).then_some(HeldSync {
            affected,
            total,
            users,
        })
    }

    /// Describes the failures for admins.
    pub(super) fn problem(&self, provider: &Provider) -> Option<String> {
        let (count, names) = (
            self.unanswered.len(),
            self.unanswered.chunks(5).next()?.join(", "),
        );
        let reason = match &self.failure {
            Some(trouble) => trouble.reason(provider),
            None => "the provider did not send their groups or email address".to_owned(),
        };
        Some(format!(
            "{count} of the linked accounts could not be rechecked: {reason}. Check {names}"
        ))
    }

    /// Removals come first, because they are urgent and free email addresses.
    pub(super) fn into_commands(self) -> Vec<Body> {
        let removals = self.removals.into_iter().map(|(_, body)| body);
        removals.chain(self.updates).collect()
    }
}

/// A renamed group or a wrong filter is more likely than a fifth of the team leaving between two syncs.
const fn is_implausible(affected: u32, total: u32) -> bool {
    affected >= 3 && affected > total / 5 || affected >= 2 && affected == total
}

fn differs(account: &LinkedAccount, wanted: &ApplyIdentity) -> bool {
    let Some(identity) = &account.identity else {
        return false;
    };
    if !account.active {
        return identity.is_absent;
    }
    let has_other_grants = account
        .grants
        .as_ref()
        .zip(wanted.grants.as_ref())
        .is_some_and(|(has, grants)| {
            let keeps_role = grants.role == 0
                || grants.role == has.role
                || has.role == i32::from(Role::Owner)
                || grants.is_default_role && has.role == i32::from(Role::Guest);
            !keeps_role || grants.groups != has.groups
        });
    has_other_grants
        || !wanted.address.is_empty() && wanted.address != identity.address
        || !wanted.name.is_empty()
            && identity
                .state
                .as_ref()
                .is_some_and(|state| state.reported_name != wanted.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_a_demotion_to_guest_as_a_removal() {
        let role = Role::Member.into();
        let provider = Provider {
            default_role: Role::Guest.into(),
            roles: vec![proto::v1::RoleMapping {
                group: "staff".to_owned(),
                role,
            }],
            ..Provider::default()
        };
        let account = LinkedAccount {
            identity: Some(Default::default()),
            active: true,
            grants: Some(proto::v1::Grants {
                role,
                ..Default::default()
            }),
            has_refresh_token: false,
        };
        for (group, removals) in [("staff", 0), ("renamed", 1)] {
            let (mut plan, groups) = (Plan::default(), Some(vec![group.to_owned()]));
            plan.compare(
                &provider,
                &account,
                Some(&Person {
                    groups,
                    ..Person::default()
                }),
            );
            assert_eq!(plan.removals.len(), removals);
        }
    }

    #[test]
    fn holds_an_implausible_share_until_that_many_are_approved() {
        for (affected, checked, approved, is_held) in [
            (1, 1, 0, false),
            (2, 2, 0, true),
            (2, 3, 0, false),
            (6, 7, 0, true),
            (6, 7, 5, true),
            (6, 7, 6, false),
            (200, 1000, 0, false),
            (201, 1000, 0, true),
        ] {
            let removals = vec![(1, Body::ApplyIdentity(ApplyIdentity::default())); affected];
            let plan = Plan {
                checked,
                removals,
                ..Plan::default()
            };
            assert_eq!(
                plan.held(approved).is_some(),
                is_held,
                "{affected} of {checked}"
            );
        }
    }
}
