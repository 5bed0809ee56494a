//! Resolves nested and primary groups in Active Directory, which `memberOf` leaves out.
//!
//! `tokenGroups` would list them, but takes one request per user and omits distribution groups. So we read
//! the groups' own entries, one nesting level at a time. Sign-in and sync both do this, so they agree.

use std::collections::{BTreeSet, HashMap, HashSet};

use ldap3::{SearchEntry, ldap_escape};
use proto::v1::{LdapDirectory, Provider};

use super::connection::Connection;
use super::entries::{self, PRIMARY_GROUP, SID};
use crate::admission::Person;
use crate::trouble::Trouble;

const MEMBER_OF: &str = "memberOf";
/// Keeps a filter far below the request size that servers accept.
const GROUPS_PER_SEARCH: usize = 100;

/// The groups that the settings name.
pub(super) fn named(provider: &Provider) -> BTreeSet<&str> {
    let roles = provider.roles.iter().map(|one| &one.group);
    let mapped = provider.groups.iter().map(|one| &one.group);
    provider
        .allowed_groups
        .iter()
        .chain(roles)
        .chain(mapped)
        .map(String::as_str)
        .collect()
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Group {
    Dn(String),
    Sid(Vec<u8>),
}

impl Group {
    fn filter(&self) -> String {
        match self {
            Self::Dn(dn) => format!("(distinguishedName={})", ldap_escape(dn.as_str())),
            Self::Sid(sid) => format!("({SID}={})", entries::escape_bytes(sid)),
        }
    }

    /// Distinguished names are case-insensitive.
    fn key(&self) -> Self {
        match self {
            Self::Dn(dn) => Self::Dn(dn.to_lowercase()),
            Self::Sid(_) => self.clone(),
        }
    }
}

fn member_of(entry: &SearchEntry) -> impl Iterator<Item = Group> {
    entries::texts(entry, MEMBER_OF)
        .iter()
        .cloned()
        .map(Group::Dn)
}

/// A SID ends with a relative id of four bytes. The rest names the domain, which user and group share.
fn primary(user: &SearchEntry) -> Option<Group> {
    let relative_id: u32 = entries::texts(user, PRIMARY_GROUP).first()?.parse().ok()?;
    let (domain, _) = entries::bytes(user, SID)?.split_last_chunk::<4>()?;
    Some(Group::Sid(
        [domain, &relative_id.to_le_bytes()[..]].concat(),
    ))
}

/// A user's direct groups. Empty if there is nothing to resolve: the server is not Active Directory, or the
/// settings do not use its groups.
pub(super) fn direct(
    provider: &Provider,
    settings: &LdapDirectory,
    user: &SearchEntry,
) -> Vec<Group> {
    let are_used =
        || settings.groups_attribute.eq_ignore_ascii_case(MEMBER_OF) && !named(provider).is_empty();
    match primary(user) {
        Some(primary) if are_used() => member_of(user).chain([primary]).collect(),
        _ => Vec::new(),
    }
}

/// Maps a group's key to the groups that contain it, and a SID to its group's name. It may have cycles.
pub(super) struct Nesting(HashMap<Group, Vec<Group>>);

impl Nesting {
    /// Reads these groups and every group that contains one of them.
    pub(super) async fn read(
        connection: &mut Connection,
        settings: &LdapDirectory,
        mut level: Vec<Group>,
    ) -> Result<Self, Trouble> {
        // The search base often contains only the users.
        let base = entries::domain_of(&settings.base_dn);
        let (mut parents, mut requested) = (HashMap::new(), HashSet::new());
        while !level.is_empty() {
            level.retain(|group| requested.insert(group.key()));
            let mut next = Vec::new();
            for batch in level.chunks(GROUPS_PER_SEARCH) {
                let any: String = batch.iter().map(Group::filter).collect();
                for entry in connection
                    .find(base, &format!("(|{any})"), &[MEMBER_OF, SID])
                    .await?
                {
                    let group = Group::Dn(entry.dn.clone());
                    next.extend(member_of(&entry));
                    parents.insert(group.key(), Vec::from_iter(member_of(&entry)));
                    if let Some(sid) = entries::bytes(&entry, SID) {
                        parents.insert(Group::Sid(sid.to_vec()), vec![group]);
                    }
                }
            }
            level = next;
        }
        Ok(Self(parents))
    }

    /// Gives a person their direct groups and every group that contains one of them.
    pub(super) fn apply(&self, direct: &[Group], person: &mut Person) {
        if direct.is_empty() {
            return;
        }
        let (mut open, mut seen, mut names) = (Vec::from_iter(direct), HashSet::new(), Vec::new());
        while let Some(group) = open.pop() {
            if seen.insert(group) {
                open.extend(self.0.get(&group.key()).into_iter().flatten());
                if let Group::Dn(dn) = group {
                    names.push(dn.clone());
                }
            }
        }
        person.groups = Some(names);
    }
}

/// Reads and applies the nesting for one person.
pub(super) async fn resolve(
    connection: &mut Connection,
    settings: &LdapDirectory,
    direct: &[Group],
    person: &mut Person,
) -> Result<(), Trouble> {
    Nesting::read(connection, settings, direct.to_vec())
        .await?
        .apply(direct, person);
    Ok(())
}
