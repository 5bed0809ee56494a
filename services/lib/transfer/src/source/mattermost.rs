//! The lines of Mattermost's bulk format: teams, rooms, people and emoji. [`post`] reads the messages.

mod post;

use std::collections::{BTreeSet, HashMap};

use content::emoji::is_standard_name;
use content::payload::list;
use frames::{FindingReason, ImportStep};
use proto::limits::is_emoji_name;
use proto::v1::Role;
use proto::v1::missing_file::Reason;
use serde_json::Value;

use super::archive::Archive;
use super::json::{self, Layout, first, string};
use super::keys::Key;
use super::{
    Access, Content, Contents, Emoji, Person, PersonIndex, Room, RoomIndex, manifest, mentions,
    paths,
};
use crate::Error;
use crate::export::{GENERATOR, NO_ADDRESS};
use crate::progress::Progress;

/// Mattermost names a room by random letters and digits if its title has no Latin letters.
const ID_BYTES_MIN: usize = 16;

struct Reader<'a> {
    archive: &'a Archive,
    contents: &'a mut Contents,
    /// The folder of the lines, with its slash.
    folder: &'a str,
    /// Chatterbox has written the export, so it has the names as they were.
    is_ours: bool,
    /// The names of custom emoji, which count before equal names of Mattermost's table.
    custom_emoji: BTreeSet<String>,
    /// The key and time of the latest post, whose thread the next line may continue.
    last_root: Option<(Key, u64)>,
}

pub(super) fn read(
    archive: &Archive,
    contents: &mut Contents,
    progress: &mut Progress<'_>,
) -> Result<(), Error> {
    let entry = find_lines(archive)?;
    let (folder, name) = paths::split(archive.entries[entry].path());
    let mut reader = Reader {
        archive,
        contents,
        folder,
        is_ours: false,
        custom_emoji: BTreeSet::new(),
        last_root: None,
    };
    progress.begin(
        ImportStep::Reading,
        archive.entries[entry].size.saturating_mul(2),
    )?;
    // Posts come in a second pass, because other programs write people after the posts that name them.
    let (mut has_version, mut memberships) = (false, Vec::new());
    json::each(archive, entry, Layout::Lines, |found| {
        if !std::mem::replace(&mut has_version, true) {
            reader.version(name, &found.value)?;
        }
        reader.list(
            &format!("{name}, line {}", found.line),
            &found.value,
            &mut memberships,
        )?;
        progress.advance(found.bytes)
    })?;
    if !has_version {
        reader.version(name, &Value::Null)?;
    }
    if reader.is_ours {
        manifest::verify(archive, folder)?;
    }
    for (index, file) in archive.entries.iter().enumerate() {
        let top = file
            .path()
            .strip_prefix(folder)
            .and_then(|path| path.split_once('/'));
        if matches!(top, Some(("data" | "bulk-export-attachments", _))) {
            reader.contents.unused_files.insert(index);
        }
    }
    for (person, id, is_admin) in memberships {
        if let Some(room) = reader.contents.rooms_by_id.get(&id) {
            let room = &mut reader.contents.rooms[*room];
            room.members.insert(person);
            room.lacks_members = false;
            if is_admin {
                room.creator.get_or_insert(person);
                room.managers.push(person);
            }
        }
    }
    reader.tell_teams_apart();
    if !reader.is_ours {
        reader.convert_topics();
    }
    json::each(archive, entry, Layout::Lines, |found| {
        reader.conversation(&format!("{name}, line {}", found.line), &found.value)?;
        progress.advance(found.bytes)
    })
}

/// The `.jsonl` that is nearest to the top; one further down is an attachment.
fn find_lines(archive: &Archive) -> Result<usize, Error> {
    let all = archive
        .entries
        .iter()
        .enumerate()
        .filter(|(_, entry)| entry.path().to_lowercase().ends_with(".jsonl"));
    let mut all: Vec<_> = all
        .map(|(index, entry)| (entry.path().matches('/').count(), entry.path(), index))
        .collect();
    all.sort_unstable();
    match all.as_slice() {
        [] => Err(archive.foreign("Mattermost", "a .jsonl file")),
        [one, other, ..] if one.0 == other.0 => Err(Error::Input(format!(
            "the export has both {:?} and {:?}: specify one of them",
            one.1, other.1
        ))),
        [one, ..] => Ok(one.2),
    }
}

fn room_id(team: &str, name: &str) -> String {
    format!("{team}/{name}").to_lowercase()
}

fn has_role(value: &Value, role: &str) -> bool {
    string(value, "roles")
        .split_whitespace()
        .any(|one| one == role)
}

impl Reader<'_> {
    fn version(&mut self, name: &str, line: &Value) -> Result<(), Error> {
        self.is_ours = line["info"]["generator"] == GENERATOR;
        self.contents.is_ours = self.is_ours;
        if let Ok(created) = string(&line["info"], "created").parse::<jiff::Timestamp>() {
            self.contents
                .saw_time(created.as_millisecond().try_into().unwrap_or_default());
        }
        match (string(line, "type"), &line["version"]) {
            ("version", version) if json::number(version) == Some(1) => Ok(()),
            ("version", version) => Err(Error::Input(format!(
                "{name} uses version {version} of Mattermost's bulk format, but only version 1 \
                 is supported"
            ))),
            _ => Err(Error::Input(format!(
                "{name} is not a Mattermost export, because it does not start with a version \
                 line; use the file created by `mmctl export`"
            ))),
        }
    }

    /// Reads a line unless it belongs to a conversation.
    fn list(
        &mut self,
        place: &str,
        line: &Value,
        memberships: &mut Vec<(PersonIndex, String, bool)>,
    ) -> Result<(), Error> {
        let kind = string(line, "type");
        let value = &line[kind];
        let name = first([string(value, "username"), string(value, "name")]);
        match kind {
            // The type "O" alone does not let anyone join.
            "team" => {
                self.contents.team(name).is_open =
                    value["allow_open_invite"] == true && value["type"] != "I"
            }
            "version" | "post" | "direct_channel" | "direct_post" => {}
            "channel" | "user" | "bot" | "emoji" if name.is_empty() => {
                self.contents
                    .note(None, place, FindingReason::Malformed, "it has no name")?
            }
            "channel" => self.channel(name, value),
            "user" | "bot" => {
                let person = self.person(name, kind == "bot", value)?;
                for team in list(value, "teams") {
                    self.contents
                        .team(string(team, "name"))
                        .members
                        .insert(person);
                    let rooms = list(team, "channels").iter();
                    memberships.extend(rooms.map(|room| {
                        (
                            person,
                            room_id(string(team, "name"), string(room, "name")),
                            has_role(room, "channel_admin"),
                        )
                    }));
                }
            }
            "emoji" => {
                if is_emoji_name(name) && !is_standard_name(name) {
                    self.custom_emoji.insert(name.to_owned());
                }
                let picture = self.content(string(value, "image"))?;
                self.contents.emoji.push(Emoji {
                    name: name.to_owned(),
                    picture,
                });
            }
            _ => self
                .contents
                .note(None, place, FindingReason::NotAMessage, kind)?,
        }
        Ok(())
    }

    fn channel(&mut self, name: &str, value: &Value) {
        let is_id =
            name.len() >= ID_BYTES_MIN && name.bytes().all(|byte| byte.is_ascii_alphanumeric());
        let title = if self.is_ours || is_id {
            string(value, "display_name")
        } else {
            ""
        };
        let is_archived = json::number(&value["deleted_at"]).is_some_and(|at| at > 0);
        self.contents.team(string(value, "team"));
        self.contents.list_room(Room {
            id: room_id(string(value, "team"), name),
            name: first([title, name]).to_owned(),
            access: if value["type"] == "O" {
                Access::Public
            } else {
                Access::Private
            },
            topic: mentions::cleaned(&super::topic_with_purpose(
                string(value, "header"),
                string(value, "purpose"),
            )),
            is_archived,
            lacks_members: is_archived,
            teams: [string(value, "team").to_lowercase()].into(),
            ..Room::default()
        });
    }

    fn person(
        &mut self,
        username: &str,
        is_bot: bool,
        value: &Value,
    ) -> Result<PersonIndex, Error> {
        // Only the users that shared channels bring from another server have a colon: `name:server`.
        let is_remote = username.contains(':') && !is_bot;
        let teams = list(value, "teams");
        let is_guest = has_role(value, "system_guest")
            || teams.iter().any(|team| has_role(team, "team_guest"));
        let deactivated_ms = json::number(&value["delete_at"]).unwrap_or_default();
        self.contents.saw_time(deactivated_ms);
        let shown = first([string(value, "nickname"), string(value, "display_name")]);
        let address = string(value, "email").trim();
        let person = Person {
            id: username.to_lowercase(),
            name: first([if self.is_ours { shown } else { "" }, username]).to_owned(),
            aliases: vec![
                shown.to_owned(),
                format!(
                    "{} {}",
                    string(value, "first_name"),
                    string(value, "last_name")
                ),
            ],
            address: if address.ends_with(NO_ADDRESS) {
                ""
            } else {
                address
            }
            .to_owned(),
            title: self.plain(string(value, "position")),
            role: match () {
                () if is_bot => Role::Bot,
                () if is_guest || is_remote => Role::Guest,
                () if has_role(value, "system_admin") => Role::Admin,
                () => Role::Member,
            },
            role_reason: if is_remote {
                "belongs to another server"
            } else {
                ""
            },
            is_active: deactivated_ms == 0,
            picture: match string(value, "profile_image") {
                "" => None,
                path => Some(self.content(path)?),
            },
            ..Person::default()
        };
        Ok(self.contents.list_person(person))
    }

    /// Puts the team before each name that several teams have.
    fn tell_teams_apart(&mut self) {
        let team = |room: &Room| room.id.split('/').next().unwrap_or_default().to_owned();
        let mut teams: HashMap<String, BTreeSet<String>> = HashMap::new();
        for room in &self.contents.rooms {
            teams
                .entry(room.name.clone())
                .or_default()
                .insert(team(room));
        }
        for room in self
            .contents
            .rooms
            .iter_mut()
            .filter(|room| teams[&room.name].len() > 1)
        {
            room.name = format!("{}-{}", team(room), room.name);
        }
    }

    fn conversation(&mut self, place: &str, line: &Value) -> Result<(), Error> {
        let kind = string(line, "type");
        let value = &line[kind];
        let room = match kind {
            "post" => self
                .contents
                .rooms_by_id
                .get(&room_id(string(value, "team"), string(value, "channel")))
                .copied(),
            "direct_channel" | "direct_post" => self.direct_room(value),
            _ => return Ok(()),
        };
        match room {
            None => self.contents.note_loss(
                None,
                place,
                FindingReason::UnknownRoom,
                first([
                    string(value, "channel"),
                    "it specifies neither a channel nor members",
                ]),
                u64::from(kind != "direct_channel") + list(value, "replies").len() as u64,
            ),
            Some(room) if kind == "direct_channel" => match string(value, "header").trim() {
                "" => Ok(()),
                _ => self.contents.note(
                    Some(room),
                    place,
                    FindingReason::Omitted,
                    "the header of a direct conversation",
                ),
            },
            Some(room) => self.thread(room, place, value),
        }
    }

    fn direct_room(&mut self, value: &Value) -> Option<RoomIndex> {
        let people = ["members", "participants", "channel_members"]
            .into_iter()
            .flat_map(|field| list(value, field));
        let names =
            people.filter_map(|person| person.as_str().or_else(|| person["username"].as_str()));
        let members: BTreeSet<PersonIndex> = names.map(|name| self.user(name)).collect();
        (!members.is_empty()).then(|| self.contents.direct_room(members))
    }

    fn user(&mut self, username: &str) -> PersonIndex {
        self.contents
            .person(&username.to_lowercase(), || username.to_owned())
    }

    /// Mattermost writes the path of a file without the folder `data`, and other programs with it.
    fn content(&self, path: &str) -> Result<Content, Error> {
        let normal = paths::normal(path);
        if paths::leaves_the_archive(&normal) {
            return Err(Error::Input(format!(
                "the path {path:?} points outside the export: move the file into the export's \
                 `data` directory, and use a path relative to that directory"
            )));
        }
        let in_data = format!("data/{normal}");
        let found = [
            in_data.as_str(),
            normal.as_str(),
            normal.trim_start_matches("data/"),
        ]
        .into_iter()
        .find_map(|path| self.archive.find(&format!("{}{path}", self.folder)));
        match found {
            Some(entry) => self
                .archive
                .verify(entry)
                .map(|()| Content::Included(entry)),
            None => Ok(Content::Absent(Reason::NotIncluded.into())),
        }
    }
}
