//! The changes that one sync would make.

use std::collections::HashMap;

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{ApplyIdentity, Grants, GroupSources, HeldSync, LinkedAccount, Provider, Role};

use super::losses::{Losses, is_loss};
use crate::admission::Person;
use crate::trouble::Trouble;

#[derive(Default)]
pub(super) struct Plan {
    pub(super) losses: Losses,
    /// The commands for the accounts that lose access.
    removals: Vec<Body>,
    updates: Vec<Body>,
    /// The ids and names of the people for whom the provider gave no complete answer.
    unanswered: Vec<(u64, String)>,
    /// The people whom the provider did not confirm: their recheck failed, or they lose access.
    pub(super) unconfirmed: Vec<u64>,
    pub(super) failure: Option<Trouble>,
    /// As in `Provider`, including what this sync has seen. `None` for a directory.
    pub(super) refresh_groups: Option<GroupSources>,
}

impl Plan {
    pub(super) fn new(provider: &Provider) -> Self {
        Self {
            losses: Losses::new(provider),
            ..Self::default()
        }
    }

    /// Both maps are by subject.
    pub(super) fn for_directory(
        provider: &Provider,
        linked: &HashMap<String, LinkedAccount>,
        present: &HashMap<String, Person>,
    ) -> Self {
        let mut plan = Self::new(provider);
        for (subject, account) in linked {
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
        let (Some(identity), Some(has)) = (&account.identity, &account.grants) else {
            return;
        };
        if let Some(person) = person {
            self.losses.note_groups_of(person);
        }
        match person.filter(|person| !person.is_excluded(provider)) {
            Some(person) => {
                let command = person.command(provider, Occasion::Present);
                match &command.grants {
                    _ if !account.active => {}
                    Some(reported) => {
                        let gets = with_manual_grants(account, reported.clone());
                        self.losses.count_change(identity.user, has, &gets);
                    }
                    None => {
                        self.losses.count_unknown();
                        // Admins need to check only those who have something to lose.
                        if is_loss(has, &with_manual_grants(account, provider.default_grants())) {
                            self.add_unanswered(account);
                        }
                    }
                }
                if differs(account, &command) {
                    self.updates.push(Body::ApplyIdentity(command));
                }
            }
            None if account.active => {
                let gone = Person {
                    subject: identity.subject.clone(),
                    ..Person::default()
                };
                let command = Body::ApplyIdentity(gone.command(provider, Occasion::Absent));
                let is_excluded = person.is_some_and(|one| one.has_allowed_domain(provider));
                self.add_removal(account, command, is_excluded);
            }
            None => {}
        }
    }

    /// `is_excluded`: the provider still has the person, who is no longer in an allowed group.
    pub(super) fn add_removal(
        &mut self,
        account: &LinkedAccount,
        command: Body,
        is_excluded: bool,
    ) {
        if let (Some(identity), Some(has)) = (&account.identity, &account.grants) {
            self.losses.count_removal(identity.user, has, is_excluded);
            self.removals.push(command);
            self.unconfirmed.push(identity.user);
        }
    }

    /// Adds an account whose recheck failed.
    pub(super) fn add_failed(&mut self, account: &LinkedAccount) {
        self.add_unanswered(account);
        self.unconfirmed
            .extend(account.identity.as_ref().map(|one| one.user));
    }

    /// Names the account in the error for admins.
    pub(super) fn add_unanswered(&mut self, account: &LinkedAccount) {
        let identity = account.identity.clone().unwrap_or_default();
        let name = identity.state.unwrap_or_default().reported_name;
        self.unanswered.push((identity.user, name));
        if let Some(has) = &account.grants {
            self.losses.note_unanswered(has);
        }
    }

    pub(super) const fn unanswered_count(&self) -> usize {
        self.unanswered.len()
    }

    /// The people whose role and groups this sync does not confirm.
    pub(super) fn unconfirmed_grants(&self, is_held: bool) -> Vec<u64> {
        let waiting = self.losses.users.iter().filter(|_| is_held);
        let unanswered = self.unanswered.iter().map(|(id, _)| id);
        unanswered.chain(waiting).copied().collect()
    }

    /// What an owner must approve. An earlier hold stays if this sync learnt nothing about its people.
    pub(super) fn held(&self, provider: &Provider) -> Option<HeldSync> {
        let is_unanswered = |user: &u64| self.unanswered.iter().any(|(id, _)| id == user);
        self.losses.held(provider).or_else(|| {
            let earlier = provider.held_sync.clone();
            earlier.filter(|held| held.users.iter().all(is_unanswered))
        })
    }

    /// Describes the failures for admins.
    pub(super) fn problem(&self, provider: &Provider) -> Option<String> {
        let first = self.unanswered.chunks(5).next()?.iter();
        let names: Vec<_> = first
            .map(|(id, name)| format!("{name} (id {id})"))
            .collect();
        let (count, names) = (self.unanswered.len(), names.join(", "));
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
        self.removals.into_iter().chain(self.updates).collect()
    }
}

/// Adds the role and groups that an admin has given the account, which the provider cannot take away.
fn with_manual_grants(account: &LinkedAccount, mut grants: Grants) -> Grants {
    if let (Some(has), Some(granted)) = (&account.grants, &account.granted) {
        if !granted.covers_role(has.role) {
            grants.role = grants.role.min(has.role);
        }
        let manual = has.groups.iter().filter(|id| !granted.groups.contains(id));
        grants.groups.extend(manual);
        grants.groups.sort_unstable();
        grants.groups.dedup();
    }
    grants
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
        .is_some_and(|(has, reported)| {
            let is_news = account.granted.as_ref().is_some_and(|granted| {
                reported.role != 0 && reported.role != granted.role
                    || reported.groups != granted.groups
            });
            let grants = with_manual_grants(account, reported.clone());
            let keeps_role = grants.role == 0
                || grants.role == has.role
                || has.role == i32::from(Role::Owner)
                || grants.is_default_role && has.role == i32::from(Role::Guest);
            is_news || !keeps_role || grants.groups != has.groups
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
    use proto::v1::{GroupMapping, Identity, RoleMapping, SyncLoss};

    use super::*;

    const CREW: u64 = 7;

    /// That many people, their groups at the last sync, and their groups now. `None`: they have left.
    type Cohort<'a> = (u32, &'a str, Option<&'a str>);

    fn provider() -> Provider {
        let role = |group: &str, role: Role| RoleMapping {
            group: group.to_owned(),
            role: role.into(),
        };
        let crew = |group: &str| GroupMapping {
            group: group.to_owned(),
            id: CREW,
        };
        Provider {
            default_role: Role::Guest.into(),
            allowed_groups: ["staff", "temps"].map(str::to_owned).into(),
            roles: vec![
                role("it", Role::Admin),
                role("mods", Role::Moderator),
                role("staff", Role::Member),
                role("hired", Role::Member),
            ],
            groups: vec![crew("crew"), crew("pilots")],
            ..Provider::default()
        }
    }

    /// The plan for these people and `others` unchanged members.
    fn plan(provider: &Provider, others: u32, cohorts: &[Cohort<'_>]) -> Plan {
        let person = |groups: &str| Person {
            groups: Some(groups.split(' ').map(str::to_owned).collect()),
            ..Person::default()
        };
        let mut plan = Plan::new(provider);
        for (count, before, now) in cohorts.iter().chain(&[(others, "staff", Some("staff"))]) {
            let account = LinkedAccount {
                identity: Some(Identity::default()),
                active: true,
                grants: person(before).grants(provider),
                ..LinkedAccount::default()
            };
            for _ in 0..*count {
                plan.compare(provider, &account, now.map(person).as_ref());
            }
        }
        plan
    }

    fn held(others: u32, cohorts: &[Cohort<'_>]) -> Option<HeldSync> {
        plan(&provider(), others, cohorts).losses.held(&provider())
    }

    const fn unchanged(count: u32, groups: &str) -> Cohort<'_> {
        (count, groups, Some(groups))
    }

    #[test]
    fn holds_an_implausible_share_of_leavers() {
        for (left, others, is_held) in [
            (1, 0, false),
            (2, 0, true),
            (2, 1, false),
            (6, 1, true),
            (200, 800, false),
            (201, 799, true),
        ] {
            let found = held(others, &[(left, "staff", None)]);
            assert_eq!(found.is_some(), is_held, "{left} and {others}");
        }
    }

    #[test]
    fn holds_a_sweeping_loss_of_one_role_or_group_in_a_large_team() {
        let cases: [&[Cohort<'_>]; 9] = [
            &[(3, "staff it", Some("staff"))],
            &[
                (3, "staff it", Some("staff mods")),
                unchanged(9, "staff it"),
            ],
            &[(3, "staff it", None)],
            &[(2, "staff mods", Some("staff"))],
            &[(6, "staff crew", Some("staff renamed"))],
            &[
                (21, "staff crew", Some("staff")),
                unchanged(79, "staff crew"),
            ],
            // A renamed group that is only one of several ways to a group, a role or access.
            &[
                (2, "staff pilots", Some("staff")),
                unchanged(90, "staff crew"),
            ],
            &[(9, "temps hired", Some("temps"))],
            &[(9, "temps", Some("renamed"))],
        ];
        for cohorts in cases {
            assert!(held(1000, cohorts).is_some(), "{cohorts:?}");
        }
    }

    #[test]
    fn applies_everyday_changes_without_approval() {
        let cases: [&[Cohort<'_>]; 7] = [
            &[(1, "staff it crew", Some("staff"))],
            &[(2, "staff it", Some("staff")), unchanged(1, "staff it")],
            &[
                (20, "staff crew", Some("staff")),
                unchanged(80, "staff crew pilots"),
            ],
            &[(6, "staff crew", Some("staff pilots"))],
            &[(6, "staff", Some("staff it crew"))],
            &[(9, "temps", Some("alumni")), unchanged(1, "temps")],
            &[(9, "temps crew", None)],
        ];
        for cohorts in cases {
            assert_eq!(held(1000, cohorts), None, "{cohorts:?}");
        }
    }

    #[test]
    fn lists_each_kind_of_loss_and_counts_a_person_once() {
        let cohorts = [
            (3, "staff it crew", Some("staff")),
            unchanged(1, "staff crew"),
            (1, "staff", None),
        ];
        let found = held(95, &cohorts).unwrap();
        assert_eq!((found.affected, found.total, found.removed), (4, 100, 1));
        let loss = |id, affected, total| {
            vec![SyncLoss {
                id,
                affected,
                total,
            }]
        };
        assert_eq!(found.roles, loss(Role::Admin as u64, 3, 3));
        assert_eq!(found.groups, loss(CREW, 3, 4));
    }

    #[test]
    fn neither_counts_nor_changes_what_an_admin_has_given() {
        let provider = provider();
        let person = |groups: &str| Person {
            groups: Some(groups.split(' ').map(str::to_owned).collect()),
            ..Person::default()
        };
        let account = LinkedAccount {
            identity: Some(Identity::default()),
            active: true,
            grants: person("staff it crew").grants(&provider),
            granted: person("staff").grants(&provider),
            has_refresh_token: false,
        };
        // Once the provider confirms them, the replicas must record that they are the provider's.
        for (groups, commands) in [("staff", 0), ("staff it crew", 1)] {
            let mut plan = Plan::new(&provider);
            plan.compare(&provider, &account, Some(&person(groups)));
            assert!(plan.unconfirmed_grants(true).is_empty());
            assert_eq!(plan.into_commands().len(), commands, "{groups}");
        }
    }

    #[test]
    fn does_not_count_an_owner_as_demoted() {
        let grants = |role: Role| Grants {
            role: role.into(),
            ..Grants::default()
        };
        assert!(!is_loss(&grants(Role::Owner), &grants(Role::Member)));
        assert!(is_loss(&grants(Role::Moderator), &grants(Role::Member)));
    }

    #[test]
    fn an_approval_covers_only_the_losses_that_the_owner_saw() {
        let approved = Provider {
            approved_removals: 6,
            approved_sync: held(1, &[(6, "staff crew", Some("staff"))]),
            ..provider()
        };
        for (cohort, is_held) in [
            ((6, "staff crew", Some("staff")), false),
            ((5, "staff crew", Some("staff")), false),
            ((7, "staff crew", Some("staff")), true),
            ((6, "staff crew it", Some("staff")), true),
            ((6, "staff crew", None), true),
        ] {
            let found = plan(&approved, 1, &[cohort]).losses.held(&approved);
            assert_eq!(found.is_some(), is_held, "{cohort:?}");
        }
    }
}
