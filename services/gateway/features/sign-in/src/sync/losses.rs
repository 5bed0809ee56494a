//! Counts what a sync would take away, and decides whether an owner must approve it.
//!
//! Each role and each group is also measured on its own, because demoting all 3 admins of a team of 1,000
//! is a sweeping change. One person's loss is not, unless the provider's silence may hide more of the same.

use std::collections::{BTreeMap, BTreeSet};

use proto::v1::{Grants, GroupMapping, HeldSync, Provider, Role, RoleMapping, SyncLoss};

use crate::admission::Person;
use frames::limits::HELD_SYNC_USERS_MAX;

#[derive(Clone, Copy, Default)]
struct Share {
    affected: u32,
    total: u32,
}

impl Share {
    fn count(&mut self, is_affected: bool) {
        self.affected += u32::from(is_affected);
        self.total += 1;
    }

    /// A renamed group or a wrong filter is more likely than a fifth leaving between two syncs.
    const fn is_implausible(self) -> bool {
        let Self { affected, total } = self;
        affected >= 3 && affected > total / 5 || affected >= 2 && affected == total
    }
}

/// Counts each active account that the provider has answered for once.
#[derive(Default)]
pub(super) struct Losses {
    checked: u32,
    /// The accounts that lose anything.
    pub(super) users: Vec<u64>,
    /// How many lose all access.
    removed: u32,
    /// How many of the removed still exist at the provider, but are in no allowed group.
    excluded: u32,
    /// What the accounts have that could lose something, but for which the provider gave no answer.
    unanswered: Vec<Grants>,
    /// The admins who are demoted or removed.
    admins: Share,
    /// The demotions, by present role.
    roles: BTreeMap<u64, Share>,
    groups: BTreeMap<u64, Share>,
    /// The provider's groups that the settings name, and in which nobody has been seen.
    empty_groups: BTreeSet<String>,
}

impl Losses {
    pub(super) fn new(provider: &Provider) -> Self {
        let roles = provider.roles.iter().map(|one| &one.group);
        let groups = provider.groups.iter().map(|one| &one.group);
        let named = provider.allowed_groups.iter().chain(roles).chain(groups);
        Self {
            empty_groups: named.cloned().collect(),
            ..Self::default()
        }
    }

    pub(super) fn note_groups_of(&mut self, person: &Person) {
        self.empty_groups.retain(|group| !person.is_in(group));
    }

    /// Counts an account whose groups are unknown. It must not dilute the share of a role or group.
    pub(super) const fn count_unknown(&mut self) {
        self.checked += 1;
    }

    pub(super) fn note_unanswered(&mut self, has: &Grants) {
        self.unanswered.push(has.clone());
    }

    pub(super) fn count_removal(&mut self, user: u64, has: &Grants, is_excluded: bool) {
        self.count_grants(has, has, true);
        self.users.push(user);
        self.removed += 1;
        self.excluded += u32::from(is_excluded);
    }

    /// Counts an account that keeps its access.
    pub(super) fn count_change(&mut self, user: u64, has: &Grants, gets: &Grants) {
        self.count_grants(has, gets, false);
        self.users.extend(is_loss(has, gets).then_some(user));
    }

    fn count_grants(&mut self, has: &Grants, gets: &Grants, is_removed: bool) {
        self.checked += 1;
        let is_demoted = is_demotion(has, gets);
        if has.role == i32::from(Role::Admin) {
            self.admins.count(is_demoted || is_removed);
        }
        let role = self.roles.entry(role_id(has.role)).or_default();
        role.count(is_demoted);
        for id in &has.groups {
            let group = self.groups.entry(*id).or_default();
            group.count(!gets.groups.contains(id));
        }
    }

    /// What to show an owner, if the losses need an approval that the provider does not have.
    pub(super) fn held(&self, provider: &Provider) -> Option<HeldSync> {
        let mut users = self.users.clone();
        users.sort_unstable();
        users.truncate(HELD_SYNC_USERS_MAX);
        let held = HeldSync {
            affected: self.users.len() as u32,
            total: self.checked,
            users,
            removed: self.removed,
            roles: listed(&self.roles),
            groups: listed(&self.groups),
        };
        let everyone = Share {
            affected: held.affected,
            total: held.total,
        };
        let mut shares = [&everyone, &self.admins]
            .into_iter()
            .chain(self.roles.values())
            .chain(self.groups.values());
        let is_sweeping = shares.any(|one| one.is_implausible()) || self.has_lost_group(provider);
        (is_sweeping && !is_approved(&held, provider)).then_some(held)
    }

    /// Whether several people lose something that an empty group used to grant. This finds a renamed
    /// group whose members are only a small share of all who have the same access, role or group.
    ///
    /// One loss suffices if an unanswered account may share it. Otherwise a provider that answers for one
    /// person in each sync would empty the role or group one person at a time.
    fn has_lost_group(&self, provider: &Provider) -> bool {
        let is_lost = |group: &String, affected: u32, may_share: &dyn Fn(&Grants) -> bool| {
            self.empty_groups.contains(group)
                && (affected >= 2 || affected == 1 && self.unanswered.iter().any(may_share))
        };
        let affected =
            |shares: &BTreeMap<u64, Share>, id| shares.get(&id).map_or(0, |one| one.affected);
        let loses_access = |group: &String| is_lost(group, self.excluded, &|_| true);
        let loses_role = |one: &RoleMapping| {
            let affected = affected(&self.roles, role_id(one.role));
            is_lost(&one.group, affected, &|has| has.role == one.role)
        };
        let loses_group = |one: &GroupMapping| {
            let affected = affected(&self.groups, one.id);
            is_lost(&one.group, affected, &|has| has.groups.contains(&one.id))
        };
        provider.allowed_groups.iter().any(loses_access)
            || provider.roles.iter().any(loses_role)
            || provider.groups.iter().any(loses_group)
    }
}

/// Whether an account would lose its role or a group.
pub(super) fn is_loss(has: &Grants, gets: &Grants) -> bool {
    is_demotion(has, gets) || has.groups.iter().any(|id| !gets.groups.contains(id))
}

/// A higher number is a lower role, and 0 leaves the role as it is. Owners are never demoted.
fn is_demotion(has: &Grants, gets: &Grants) -> bool {
    gets.role > has.role && has.role != i32::from(Role::Owner)
}

fn role_id(role: i32) -> u64 {
    role.unsigned_abs().into()
}

fn listed(shares: &BTreeMap<u64, Share>) -> Vec<SyncLoss> {
    let lost = shares.iter().filter(|(_, share)| share.affected > 0);
    lost.map(|(&id, &Share { affected, total })| SyncLoss {
        id,
        affected,
        total,
    })
    .collect()
}

/// An approval covers each kind of loss up to the number that the owner saw. Otherwise, approving that six
/// people leave a group could let an outage revoke the access of six others.
fn is_approved(held: &HeldSync, provider: &Provider) -> bool {
    let covers = |approved: &[SyncLoss], losses: &[SyncLoss]| {
        losses.iter().all(|loss| {
            approved
                .iter()
                .any(|one| one.id == loss.id && one.affected >= loss.affected)
        })
    };
    // Before batch version 14, the replicas store only the number.
    held.affected <= provider.approved_removals
        && provider.approved_sync.as_ref().is_none_or(|approved| {
            held.removed <= approved.removed
                && covers(&approved.roles, &held.roles)
                && covers(&approved.groups, &held.groups)
        })
}
