//! The layout of an export of Slack: its lists of people, rooms and emoji, and a folder for each room.

mod attachments;
mod files;
mod message;
mod people;
mod text;
mod unlisted;

use std::collections::{BTreeSet, HashMap, HashSet};

use content::payload::list;
use frames::{FindingReason, ImportStep};
use proto::v1::Role;
use serde_json::Value;

use super::archive::Archive;
use super::json::{self, Layout, first, string};
use super::{Access, Content, Contents, Emoji, PersonIndex, Room, RoomIndex, paths};
use crate::Error;
use crate::progress::Progress;
use files::UPLOADS;

const ROOMS: [(&str, Access); 4] = [
    ("channels.json", Access::Public),
    ("groups.json", Access::Private),
    ("dms.json", Access::Direct),
    ("mpims.json", Access::Direct),
];
/// Slack writes `created: 1` where it has no time.
const CREATED_MIN: u64 = 1_000_000_000;

/// A conversation of Slack. Several of them can be one direct room.
#[derive(Clone)]
struct Channel {
    id: String,
    room: RoomIndex,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum FolderMatch {
    Id,
    Name,
    LowerCase,
}

struct Reader<'a> {
    archive: &'a Archive,
    contents: &'a mut Contents,
    /// By the id of the channel.
    rooms: HashMap<String, RoomIndex>,
    /// The channels that a folder's path can mean.
    folders: HashMap<(FolderMatch, String), Vec<Channel>>,
    /// The id of a channel and the `ts` of a message.
    pins: HashSet<(String, String)>,
    /// By `bot_id`.
    bots: HashMap<String, PersonIndex>,
    /// The first name that the messages give to each `bot_id`.
    bot_names: HashMap<String, String>,
    /// The entry of the archive, by the id of a file.
    uploads: HashMap<&'a str, usize>,
}

pub(super) fn read(
    archive: &Archive,
    contents: &mut Contents,
    progress: &mut Progress<'_>,
) -> Result<(), Error> {
    // Enterprise Grid has several workspaces, each in a folder with lists of its own.
    let paths = archive
        .entries
        .iter()
        .map(|entry| paths::split(entry.path()));
    let lists = paths.filter(|(folder, name)| {
        !folder.contains(UPLOADS) && ROOMS.iter().any(|(list, _)| list == name)
    });
    let workspaces: BTreeSet<&str> = lists.map(|(folder, _)| folder).collect();
    if workspaces.is_empty() {
        return Err(archive.foreign("Slack", "channels.json"));
    }
    progress.begin(
        ImportStep::Reading,
        archive.entries.iter().map(|entry| entry.size).sum(),
    )?;
    let uploads = files::by_id(archive, &workspaces)?;
    contents.unused_files.extend(uploads.values());
    let mut reader = Reader {
        archive,
        contents,
        rooms: HashMap::new(),
        folders: HashMap::new(),
        pins: HashSet::new(),
        bots: HashMap::new(),
        uploads,
        bot_names: HashMap::new(),
    };
    let organisation = people::organisation_folder(&workspaces);
    reader.people(&workspaces, organisation)?;
    let mut members = Vec::new();
    for workspace in &workspaces {
        for (name, access) in ROOMS {
            reader.each_listed(&format!("{workspace}{name}"), |reader, value| {
                let (room, ids) = reader.room(workspace, access, value);
                reader.assign_workspaces(room, workspace, organisation, value);
                members.push((room, ids));
            })?;
        }
        reader.emoji(workspace)?;
    }
    for index in 0..archive.entries.len() {
        reader.entry(index, progress)?;
    }
    reader.name_bots();
    reader.add_included_photos()?;
    reader.convert_topics();
    // A member who is not listed and has written nothing gets no account.
    for (room, ids) in members {
        let room = &mut contents.rooms[room];
        for id in ids {
            match contents.people_by_id.get(&id) {
                Some(person) if contents.people[*person].needs_account => {
                    room.members.extend([*person])
                }
                _ => room.unlisted_members.push(id),
            }
        }
    }
    Ok(())
}

impl Reader<'_> {
    /// Reads a list, if the export has it.
    fn each_listed(
        &mut self,
        path: &str,
        mut take: impl FnMut(&mut Self, &Value),
    ) -> Result<(), Error> {
        let Some(entry) = self.archive.find(path) else {
            return Ok(());
        };
        json::each(self.archive, entry, Layout::Array, |found| {
            if string(&found.value, "id").is_empty() {
                return self.contents.note(
                    None,
                    &format!("{path}, line {}", found.line),
                    FindingReason::Malformed,
                    "it has no id",
                );
            }
            take(self, &found.value);
            Ok(())
        })
    }

    /// Returns the ids of the members.
    fn room(&mut self, workspace: &str, access: Access, value: &Value) -> (RoomIndex, Vec<String>) {
        let (id, name) = (
            string(value, "id"),
            first([string(value, "name"), string(value, "id")]),
        );
        let members: Vec<String> = list(value, "members")
            .iter()
            .filter_map(|id| Some(id.as_str()?.to_owned()))
            .collect();
        let creator = self
            .contents
            .people_by_id
            .get(string(value, "creator"))
            .copied();
        let room = match access {
            Access::Direct if !members.is_empty() => {
                let people = members.iter().map(|id| self.user(id, "")).collect();
                self.contents.direct_room(people)
            }
            _ => self.contents.list_room(Room {
                id: id.to_owned(),
                name: name.to_owned(),
                access: if access == Access::Public
                    && ["is_private", "is_im", "is_mpim"]
                        .iter()
                        .all(|flag| value[*flag] != true)
                {
                    access
                } else {
                    Access::Private
                },
                topic: super::topic_with_purpose(
                    string(&value["topic"], "value"),
                    string(&value["purpose"], "value"),
                ),
                is_archived: value["is_archived"] == true,
                creator,
                managers: Vec::from_iter(creator),
                created_ms: json::number(&value["created"])
                    .filter(|at| *at >= CREATED_MIN)
                    .map(|at| at.saturating_mul(1000)),
                // Slack lists no members of some archived channels.
                lacks_members: members.is_empty()
                    && (value["is_archived"] == true || !value["members"].is_array()),
                ..Room::default()
            }),
        };
        self.rooms.insert(id.to_owned(), room);
        self.contents
            .rooms_by_id
            .entry(id.to_owned())
            .or_insert(room);
        self.pins.extend(
            list(value, "pins")
                .iter()
                .map(|pin| (id.to_owned(), string(pin, "id").to_owned())),
        );
        let channel = Channel {
            id: id.to_owned(),
            room,
        };
        for (exact, folder) in [(FolderMatch::Id, id), (FolderMatch::Name, name)] {
            let folder = paths::normal(&format!("{workspace}{folder}")) + "/";
            for key in [
                (FolderMatch::LowerCase, folder.to_lowercase()),
                (exact, folder),
            ] {
                let channels = self.folders.entry(key).or_default();
                channels.retain(|other| other.room != room);
                channels.push(channel.clone());
            }
        }
        (room, members)
    }

    /// The person with this id. `name`: what a message calls someone who is not listed.
    fn user(&mut self, id: &str, name: &str) -> PersonIndex {
        let unknown = || format!("Former member {id}");
        let index = self.contents.person(id, unknown);
        let person = &mut self.contents.people[index];
        if !name.is_empty() && !person.is_listed && person.name == unknown() {
            name.clone_into(&mut person.name);
        }
        if id == "USLACKBOT" && !person.is_listed {
            (person.name, person.role) = ("Slackbot".to_owned(), Role::Bot);
        }
        index
    }

    /// Slack exports no emoji. Tools add the answer of `emoji.list`, or a folder with the pictures.
    fn emoji(&mut self, workspace: &str) -> Result<(), Error> {
        let mut pictures = std::collections::BTreeMap::new();
        let folder = format!("{workspace}emoji/");
        for (index, entry) in self.archive.entries.iter().enumerate() {
            if let Some((name, end)) = entry
                .path()
                .strip_prefix(&folder)
                .and_then(|name| name.rsplit_once('.'))
                && end != "json"
            {
                self.archive.verify(index)?;
                pictures.insert(name.to_owned(), Content::Included(index));
            }
        }
        if let Some(entry) = self.archive.find(&format!("{workspace}emoji.json")) {
            let mut listed = 0;
            json::each(self.archive, entry, Layout::Lines, |found| {
                let all = found.value["emoji"]
                    .as_object()
                    .or_else(|| found.value.as_object());
                let all = all
                    .into_iter()
                    .flatten()
                    .filter_map(|(name, target)| Some((name, target.as_str()?)))
                    .filter(|(_, target)| target.contains(':'));
                let (aliases, links): (Vec<_>, Vec<_>) =
                    all.partition(|(_, target)| target.starts_with("alias:"));
                listed += aliases.len() + links.len();
                for (name, url) in links {
                    pictures.entry(name.clone()).or_insert_with(|| linked(url));
                }
                for (name, target) in aliases {
                    let picture = pictures.get(target.trim_start_matches("alias:")).cloned();
                    pictures.extend(picture.map(|picture| (name.clone(), picture)));
                }
                Ok(())
            })?;
            if listed == 0 {
                self.contents.note(
                    None,
                    self.archive.entries[entry].path(),
                    FindingReason::Omitted,
                    "the file lists no emoji: it must map each name to a URL or to alias:NAME",
                )?;
            }
        }
        self.contents.emoji.extend(
            pictures
                .into_iter()
                .map(|(name, picture)| Emoji { name, picture }),
        );
        Ok(())
    }

    /// Reads an entry of the archive if it has the messages of a day.
    fn entry(&mut self, index: usize, progress: &mut Progress<'_>) -> Result<(), Error> {
        let entry = &self.archive.entries[index];
        let (folder, name) = paths::split(entry.path());
        let folders = || entry.readings.iter().map(|path| paths::split(path).0);
        let keys = [FolderMatch::Id, FolderMatch::Name]
            .into_iter()
            .flat_map(|exact| folders().map(move |folder| (exact, folder.to_owned())));
        let channels = keys
            .chain(folders().map(|folder| (FolderMatch::LowerCase, folder.to_lowercase())))
            .find_map(|key| self.folders.get(&key))
            .cloned()
            .unwrap_or_default();
        let is_day = is_day(name);
        if is_day && channels.len() > 1 {
            let ids: Vec<&str> = channels.iter().map(|one| one.id.as_str()).collect();
            return Err(Error::Input(format!(
                "the directory {folder:?} matches several channels: rename it to its channel's \
                 id, one of {ids:?}"
            )));
        }
        if folder.contains(UPLOADS) || !is_day && files::id(entry.path()).is_some() {
            return progress.advance(entry.size);
        }
        let mut channel = channels.into_iter().next();
        match &channel {
            Some(channel) if !is_day && name.ends_with(".json") => {
                self.skip_file(Some(channel.room), index, "the file name is not a date")?
            }
            // The comments on a canvas or a list.
            None if is_day && folder.contains("FC:") => {
                self.skip_file(None, index, "comments on a canvas")?
            }
            _ if is_day => {
                let place = &entry.path()[paths::split(folder.trim_end_matches('/')).0.len()..];
                let mut rest = entry.size;
                json::each(self.archive, index, Layout::Array, |found| {
                    rest = rest.saturating_sub(found.bytes);
                    let channel =
                        channel.get_or_insert_with(|| self.unlisted_channel(folder, &found.value));
                    self.infer_membership(channel.room, &found.value);
                    self.message(channel, place, found.line, found.value)?;
                    progress.advance(found.bytes)
                })?;
                return progress.advance(rest);
            }
            _ => {}
        }
        progress.advance(entry.size)
    }

    /// Reports a JSON file that is not imported, with the number of its messages.
    fn skip_file(&self, room: Option<RoomIndex>, index: usize, detail: &str) -> Result<(), Error> {
        let mut count = 0;
        // Such a file need not be a list of messages at all.
        json::each(self.archive, index, Layout::Array, |found| {
            count += u64::from(message::has_content(&found.value));
            Ok(())
        })
        .unwrap_or_default();
        let path = self.archive.entries[index].path();
        self.contents
            .note_loss(room, path, FindingReason::NotAMessage, detail, count)
    }
}

fn is_day(name: &str) -> bool {
    name.strip_suffix(".json")
        .is_some_and(|day| day.len() == 10 && day.parse::<jiff::civil::Date>().is_ok())
}

fn linked(url: &str) -> Content {
    Content::Linked {
        url: url.to_owned(),
        size: 0,
        media_type: String::new(),
    }
}
