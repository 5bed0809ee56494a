//! Finds the users who could read a public channel. In the source, "public" covers one team or workspace;
//! here it covers everyone except guests and bots.

use std::collections::{BTreeSet, HashMap};

use proto::v1::Role;

use super::{Access, Contents, PersonIndex};

/// A Mattermost team or a Slack workspace.
#[derive(Debug, Default)]
pub(crate) struct Team {
    /// Every full member of the server can join without an invitation.
    pub(crate) is_open: bool,
    pub(crate) members: BTreeSet<PersonIndex>,
}

impl Contents {
    pub(super) fn team(&mut self, name: &str) -> &mut Team {
        self.teams.entry(name.to_lowercase()).or_default()
    }

    /// Sets the `outsider` of each public channel.
    pub(super) fn apply_team_boundaries(&mut self) {
        let readers = self.public_readers();
        let mut outsiders: HashMap<BTreeSet<String>, Vec<PersonIndex>> = HashMap::new();
        for room in &mut self.rooms {
            if room.access != Access::Public || room.teams.is_empty() {
                continue;
            }
            let could_join = |person: &PersonIndex| {
                let mut teams = room.teams.iter().filter_map(|name| self.teams.get(name));
                teams.any(|team| team.is_open || team.members.contains(person))
            };
            let outsiders = outsiders.entry(room.teams.clone()).or_insert_with(|| {
                readers
                    .iter()
                    .copied()
                    .filter(|one| !could_join(one))
                    .collect()
            });
            room.outsider = outsiders
                .iter()
                .copied()
                .find(|one| !room.members.contains(one));
            // No one could ever open a private room without members.
            if room.outsider.is_some() && room.members.is_empty() {
                room.members
                    .extend(readers.iter().copied().filter(could_join));
            }
        }
    }

    /// The people who can read public rooms after the import. A member who could enter no team becomes a guest,
    /// because otherwise one leftover account would make every room private.
    fn public_readers(&mut self) -> Vec<PersonIndex> {
        let in_teams: BTreeSet<PersonIndex> = self
            .teams
            .values()
            .flat_map(|team| &team.members)
            .copied()
            .collect();
        let all_are_closed = self.teams.values().all(|team| !team.is_open);
        let mut readers = Vec::new();
        for (index, person) in self.people.iter_mut().enumerate() {
            if !person.is_active || !matches!(person.role, Role::Admin | Role::Member) {
                continue;
            }
            if in_teams.contains(&index) || !all_are_closed {
                readers.push(index);
            } else if person.role == Role::Member && !in_teams.is_empty() {
                (person.role, person.role_reason) =
                    (Role::Guest, "belongs to no team or workspace");
            }
        }
        readers
    }
}
