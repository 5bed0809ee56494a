//! The people of a Slack export, and the workspaces that they and the channels belong to.
//!
//! Must hold: a person whom several lists name gets the lowest of their roles.

use std::collections::{BTreeMap, BTreeSet};

use content::emoji::with_emoji;
use content::payload::list;
use proto::v1::Role;
use serde_json::Value;

use super::{Reader, linked};
use crate::Error;
use crate::source::json::{self, first, string};
use crate::source::{Access, Person, PersonIndex, RoomIndex, paths};

/// The name under which `--public-team` finds the channels that several workspaces share.
const SHARED: &str = "multi-workspace";

/// The top folder of an Enterprise Grid export, which has each workspace in `teams/NAME/`.
pub(super) fn organisation_folder<'p>(folders: &BTreeSet<&'p str>) -> Option<&'p str> {
    folders.iter().copied().find_map(|folder| {
        let parent = paths::split(folder.trim_end_matches('/')).0;
        let (top, name) = paths::split(parent.trim_end_matches('/'));
        (name == "teams").then_some(top)
    })
}

fn workspace_name(folder: &str) -> String {
    paths::split(folder.trim_end_matches('/')).1.to_lowercase()
}

/// The ids of a user's Enterprise Grid and of their home workspace. Either may be empty.
fn origin(user: &Value) -> [&str; 2] {
    [
        first([
            string(&user["enterprise_user"], "enterprise_id"),
            string(user, "enterprise_id"),
        ]),
        string(user, "team_id"),
    ]
}

fn is_marked_external(user: &Value) -> bool {
    user["is_stranger"] == true || user["is_external"] == true
}

impl Reader<'_> {
    pub(super) fn people(
        &mut self,
        folders: &BTreeSet<&str>,
        organisation: Option<&str>,
    ) -> Result<(), Error> {
        let workspaces: Vec<&str> = folders
            .iter()
            .copied()
            .filter(|one| Some(*one) != organisation)
            .collect();
        let lists = workspaces
            .iter()
            .chain(&organisation)
            .map(|folder| format!("{folder}org_users.json"));
        let mut home = self.home_ids(workspaces.iter().chain(&organisation).copied())?;
        // Whether each person on the organisation's own list is active.
        let mut staff: BTreeMap<PersonIndex, bool> = BTreeMap::new();
        for path in lists {
            self.each_listed(&path, |reader, user| {
                if !is_marked_external(user) {
                    home.insert(string(user, "id").to_owned());
                }
                staff.insert(reader.person(user, &home), user["deleted"] != true);
            })?;
        }
        for folder in organisation.iter().chain(&workspaces) {
            self.each_listed(&format!("{folder}users.json"), |reader, user| {
                let (person, is_active) = (reader.person(user, &home), user["deleted"] != true);
                if Some(*folder) == organisation {
                    staff.entry(person).or_insert(is_active);
                } else if is_active {
                    reader
                        .contents
                        .team(&workspace_name(folder))
                        .members
                        .insert(person);
                }
            })?;
        }
        for (index, person) in self.contents.people.iter_mut().enumerate() {
            let mut teams = self.contents.teams.values();
            if let Some(is_active) = staff.get(&index) {
                person.is_active = *is_active;
            } else if person.role == Role::Admin
                && person.is_active
                && teams.any(|team| !team.members.contains(&index))
            {
                person.role = Role::Member;
            }
        }
        Ok(())
    }

    /// The ids of the exporting organisation and its workspaces. An export does not state them, so each list
    /// contributes the origin of most of its people. Admins count first, because partners can outnumber the staff.
    fn home_ids<'p>(
        &self,
        folders: impl Iterator<Item = &'p str>,
    ) -> Result<BTreeSet<String>, Error> {
        let mut home = BTreeSet::new();
        for entry in folders.filter_map(|folder| self.archive.find(&format!("{folder}users.json")))
        {
            let mut origins: Vec<([String; 2], (u64, u64))> = Vec::new();
            json::each(self.archive, entry, json::Layout::Array, |found| {
                let (user, ids) = (&found.value, origin(&found.value));
                if is_marked_external(user) || ids == ["", ""] || user["is_bot"] == true {
                    return Ok(());
                }
                let admins = u64::from(user["is_admin"] == true || user["is_owner"] == true);
                match origins.iter_mut().find(|(known, _)| *known == ids) {
                    Some((_, count)) => *count = (count.0 + admins, count.1 + 1),
                    None => origins.push((ids.map(str::to_owned), (admins, 1))),
                }
                Ok(())
            })?;
            let most = origins.into_iter().rev().max_by_key(|(_, count)| *count);
            home.extend(
                most.into_iter()
                    .flat_map(|(ids, _)| ids)
                    .filter(|id| !id.is_empty()),
            );
        }
        Ok(home)
    }

    /// `home`: the ids of the exporting organisation, of its workspaces, and of users known to belong to it.
    fn person(&mut self, value: &Value, home: &BTreeSet<String>) -> PersonIndex {
        let (id, profile) = (string(value, "id"), &value["profile"]);
        let is = |flags: &[&str]| flags.iter().any(|flag| value[*flag] == true);
        let names = [
            string(profile, "display_name"),
            string(profile, "real_name"),
            string(value, "real_name"),
            string(value, "name"),
            id,
        ];
        // Slack links to a drawn picture for everyone who has none.
        let has_own = profile["is_custom_image"] == true || profile["image_original"].is_string();
        let picture = first(["image_192", "image_72"].map(|size| string(profile, size)));
        let is_drawn =
            !has_own && (picture.contains("gravatar.com/") || picture.contains("/img/avatars"));
        let ids = origin(value);
        let is_external = is_marked_external(value)
            || ids != ["", ""] && !ids.into_iter().chain([id]).any(|id| home.contains(id));
        let mut person = Person {
            id: id.to_owned(),
            name: first(names).to_owned(),
            aliases: names.map(str::to_owned).into(),
            address: string(profile, "email").trim().to_owned(),
            title: with_emoji(string(profile, "title")),
            role: match () {
                () if is(&["is_bot", "is_app_user"]) || id == "USLACKBOT" => Role::Bot,
                () if is_external || is(&["is_restricted", "is_ultra_restricted"]) => Role::Guest,
                () if is(&["is_admin", "is_owner", "is_primary_owner"]) => Role::Admin,
                () => Role::Member,
            },
            is_active: !is(&["deleted"]),
            picture: (!picture.is_empty() && !is_drawn).then(|| linked(picture)),
            ..Person::default()
        };
        if let Some(earlier) = self.contents.people_by_id.get(id) {
            let earlier = &self.contents.people[*earlier];
            // Roles are ordered from the owner down.
            person.role = person.role.max(earlier.role);
            person.is_active |= earlier.is_active;
        }
        if is_external && person.role == Role::Guest {
            person.role_reason = "belongs to another organisation";
        }
        let updated = json::number(&value["updated"]).unwrap_or_default();
        self.contents.saw_time(updated.saturating_mul(1000));
        let index = self.contents.list_person(person);
        if let Some(bot) = profile["bot_id"].as_str().filter(|bot| !bot.is_empty()) {
            self.bots.insert(bot.to_owned(), index);
        }
        index
    }

    /// Records whose members can join a public channel that is listed in `folder`.
    pub(super) fn assign_workspaces(
        &mut self,
        room: RoomIndex,
        folder: &str,
        organisation: Option<&str>,
        channel: &Value,
    ) {
        let contents = &mut *self.contents;
        if contents.rooms[room].access == Access::Direct || channel["is_global_shared"] == true {
            return;
        }
        let members: Vec<PersonIndex> = list(channel, "members")
            .iter()
            .filter_map(|id| contents.people_by_id.get(id.as_str()?).copied())
            .collect();
        if Some(folder) != organisation {
            let name = workspace_name(folder);
            // Without a user list, only its channels show who is in a workspace.
            if organisation.is_some() && self.archive.find(&format!("{folder}users.json")).is_none()
            {
                contents.team(&name).members.extend(members);
            }
            if organisation.is_some() || contents.teams.contains_key(&name) {
                contents.team(&name);
                contents.rooms[room].teams.insert(name);
            }
            return;
        }
        // The export does not say which workspaces share the channel. A full member who is in only one workspace
        // proves that this one does.
        contents.team(SHARED);
        contents.rooms[room].teams.insert(SHARED.to_owned());
        for member in members {
            let mut teams = contents
                .teams
                .iter()
                .filter(|(_, team)| team.members.contains(&member));
            if let (Some((name, _)), None) = (teams.next(), teams.next())
                && matches!(contents.people[member].role, Role::Admin | Role::Member)
            {
                contents.rooms[room].teams.insert(name.clone());
            }
        }
    }
}
