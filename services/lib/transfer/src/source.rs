//! Reads an export into [`Contents`], which no longer depend on its format.

pub(crate) mod archive;
mod json;
pub(crate) mod keys;
mod manifest;
mod mattermost;
pub(crate) mod mentions;
mod paths;
mod slack;
pub(crate) mod spool;
mod teams;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::Path;

use frames::{FindingReason, ImportFinding};
use proto::v1::Role;
use serde::{Deserialize, Serialize};

use crate::Error;
use crate::progress::Progress;
use archive::Archive;
use keys::Key;
use spool::Spool;
use teams::Team;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    Slack,
    Mattermost,
}

impl Format {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Slack => "slack",
            Self::Mattermost => "mattermost",
        }
    }
}

/// A position in [`Contents::people`].
pub(crate) type PersonIndex = usize;
/// A position in [`Contents::rooms`].
pub(crate) type RoomIndex = usize;

#[derive(Debug, Default)]
pub(crate) struct Person {
    /// The export's permanent name for the person.
    pub(crate) id: String,
    pub(crate) name: String,
    /// Further names by which a mapping file can mean the person.
    pub(crate) aliases: Vec<String>,
    pub(crate) address: String,
    pub(crate) title: String,
    pub(crate) role: Role,
    /// Why `role` is lower than the one that the export states; empty if it is not.
    pub(crate) role_reason: &'static str,
    pub(crate) is_active: bool,
    /// The export's list of people has the person.
    pub(crate) is_listed: bool,
    /// Someone who is neither listed nor more than mentioned gets no account.
    pub(crate) needs_account: bool,
    pub(crate) picture: Option<Content>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Access {
    #[default]
    Public,
    Private,
    Direct,
}

#[derive(Debug, Default)]
pub(crate) struct Room {
    /// The export's permanent name for the room.
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) access: Access,
    pub(crate) topic: String,
    pub(crate) is_archived: bool,
    /// The export has its messages, but no list names it.
    pub(crate) is_unlisted: bool,
    pub(crate) creator: Option<PersonIndex>,
    /// Slack's creator, or Mattermost's channel admins. Without them, `creator` is only the first author.
    pub(crate) managers: Vec<PersonIndex>,
    /// The time and key of its oldest message.
    pub(crate) first_message: Option<(u64, Key)>,
    /// `None`: the export has neither this time nor a message.
    pub(crate) created_ms: Option<u64>,
    pub(crate) members: BTreeSet<PersonIndex>,
    /// The ids of further members, for whom this export creates no account.
    pub(crate) unlisted_members: Vec<String>,
    /// The export has no member list for the room, which differs from an empty one.
    pub(crate) lacks_members: bool,
    /// Keys of [`Contents::teams`]; empty if the export does not say where the room belongs.
    pub(crate) teams: BTreeSet<String>,
    /// A full member of the source who could not read this public channel.
    pub(crate) outsider: Option<PersonIndex>,
}

#[derive(Debug)]
pub(crate) struct Emoji {
    pub(crate) name: String,
    pub(crate) picture: Content,
}

/// Where the bytes of a file are.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Content {
    /// An entry of the archive.
    Included(usize),
    /// A size of 0 and an empty type are unknown.
    Linked {
        url: String,
        size: u64,
        media_type: String,
    },
    /// In another service, such as Google Drive. The message gets a link to it.
    External,
    /// The number of a `missing_file::Reason`.
    Absent(i32),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Attachment {
    pub(crate) name: String,
    pub(crate) content: Content,
    /// It belongs to a forwarded message or a block, whose files earlier releases did not import.
    pub(crate) is_embedded: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Reaction {
    pub(crate) person: PersonIndex,
    pub(crate) emoji: String,
    pub(crate) at_ms: u64,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Message {
    pub(crate) key: Key,
    /// Its place in the export, for findings.
    pub(crate) entry: String,
    pub(crate) author: PersonIndex,
    pub(crate) at_ms: u64,
    /// Markdown with the placeholders of [`mentions`].
    pub(crate) text: String,
    /// The ids of the channels that the text mentions and the export lacks.
    pub(crate) absent_channels: Vec<String>,
    pub(crate) root: Option<Key>,
    pub(crate) also_in_room: bool,
    pub(crate) edited_ms: Option<u64>,
    pub(crate) is_pinned: bool,
    pub(crate) shown_name: String,
    pub(crate) reactions: Vec<Reaction>,
    pub(crate) files: Vec<Attachment>,
}

/// A room has no field for a purpose, so the purpose follows its topic.
fn topic_with_purpose(topic: &str, purpose: &str) -> String {
    match (topic.trim(), purpose.trim()) {
        (topic, purpose) if topic.contains(purpose) => topic.to_owned(),
        ("", purpose) => purpose.to_owned(),
        (topic, purpose) => format!("{topic} · {purpose}"),
    }
}

/// Everything that an export contains.
pub(crate) struct Contents {
    pub(crate) people: Vec<Person>,
    pub(crate) rooms: Vec<Room>,
    pub(crate) emoji: Vec<Emoji>,
    /// Mattermost teams or Slack workspaces, by their names in lower case.
    pub(crate) teams: BTreeMap<String, Team>,
    /// The latest time that the export mentions, as an estimate of its date; 0: none.
    pub(crate) date_ms: u64,
    /// Chatterbox wrote the export.
    pub(crate) is_ours: bool,
    /// The messages, and the findings.
    pub(crate) spool: Spool,
    people_by_id: HashMap<String, PersonIndex>,
    /// Also has the Slack ids of direct rooms.
    pub(crate) rooms_by_id: HashMap<String, RoomIndex>,
    /// Distinguishes exports whose messages differ.
    pub(crate) fingerprint: u32,
    /// The archive entries with attachments that no message has referred to so far.
    unused_files: BTreeSet<usize>,
}

impl Contents {
    pub(crate) fn read(
        format: Format,
        archive: &Archive,
        scratch: &Path,
        progress: &mut Progress<'_>,
    ) -> Result<Self, Error> {
        let mut contents = Self {
            people: Vec::new(),
            rooms: Vec::new(),
            emoji: Vec::new(),
            teams: BTreeMap::new(),
            date_ms: 0,
            is_ours: false,
            spool: Spool::create(scratch)?,
            people_by_id: HashMap::new(),
            rooms_by_id: HashMap::new(),
            fingerprint: 0,
            unused_files: BTreeSet::new(),
        };
        match format {
            Format::Slack => slack::read(archive, &mut contents, progress)?,
            Format::Mattermost => mattermost::read(archive, &mut contents, progress)?,
        }
        contents.apply_team_boundaries();
        contents.note_unused_files(archive)?;
        Ok(contents)
    }

    fn note_unused_files(&mut self, archive: &Archive) -> Result<(), Error> {
        let photos = self
            .people
            .iter()
            .filter_map(|person| person.picture.as_ref());
        for picture in photos.chain(self.emoji.iter().map(|emoji| &emoji.picture)) {
            if let Content::Included(entry) = picture {
                self.unused_files.remove(entry);
            }
        }
        self.unused_files.iter().try_for_each(|entry| {
            self.note(
                None,
                archive.entries[*entry].path(),
                FindingReason::FileUnused,
                "",
            )
        })
    }

    fn saw_time(&mut self, at_ms: u64) {
        self.date_ms = self.date_ms.max(at_ms);
    }

    /// The person with this id. An unknown one is added as a deactivated guest, with this name.
    fn person(&mut self, id: &str, name: impl FnOnce() -> String) -> PersonIndex {
        if let Some(index) = self.people_by_id.get(id) {
            return *index;
        }
        self.people_by_id.insert(id.to_owned(), self.people.len());
        self.people.push(Person {
            id: id.to_owned(),
            name: name(),
            role: Role::Guest,
            ..Person::default()
        });
        self.people.len() - 1
    }

    /// A later entry for the same id replaces the earlier one.
    fn list_person(&mut self, person: Person) -> PersonIndex {
        let index = self.person(&person.id, String::new);
        self.people[index] = Person {
            is_listed: true,
            needs_account: true,
            ..person
        };
        index
    }

    /// A later entry for the same id adds members and teams, and can make the room private.
    fn list_room(&mut self, room: Room) -> RoomIndex {
        room.members
            .iter()
            .for_each(|member| self.people[*member].needs_account = true);
        if let Some(index) = self.rooms_by_id.get(&room.id) {
            let listed = &mut self.rooms[*index];
            listed.members.extend(room.members);
            listed.teams.extend(room.teams);
            listed.lacks_members &= room.lacks_members;
            if listed.access == Access::Public {
                listed.access = room.access;
            }
            return *index;
        }
        self.rooms_by_id.insert(room.id.clone(), self.rooms.len());
        self.rooms.push(room);
        self.rooms.len() - 1
    }

    /// The one direct room of these people.
    fn direct_room(&mut self, members: BTreeSet<PersonIndex>) -> RoomIndex {
        let sorted = |text: fn(&Person) -> &str| {
            let mut texts: Vec<&str> = members
                .iter()
                .map(|member| text(&self.people[*member]))
                .collect();
            texts.sort_unstable();
            texts.join(", ")
        };
        let (id, name) = (
            format!("direct {}", sorted(|one| &one.id)),
            sorted(|one| &one.name),
        );
        self.list_room(Room {
            id,
            name,
            access: Access::Direct,
            members,
            ..Room::default()
        })
    }

    /// `order_us`: the time by which the message is sorted.
    fn add_message(
        &mut self,
        room: RoomIndex,
        order_us: u64,
        mut message: Message,
    ) -> Result<(), Error> {
        let mut seen = BTreeSet::new();
        message
            .reactions
            .retain(|one| seen.insert((one.person, one.emoji.clone())));
        for person in message
            .reactions
            .iter()
            .map(|one| one.person)
            .chain([message.author])
        {
            self.people[person].needs_account = true;
        }
        for file in &message.files {
            if let Content::Included(entry) = &file.content {
                self.unused_files.remove(entry);
            }
        }
        self.fingerprint ^= keys::fingerprint(message.key, &message.text);
        self.saw_time(message.edited_ms.unwrap_or_default());
        let listed = &mut self.rooms[room];
        listed.created_ms = Some(listed.created_ms.unwrap_or(u64::MAX).min(message.at_ms));
        if listed
            .first_message
            .is_none_or(|(at_ms, _)| message.at_ms < at_ms)
        {
            listed.first_message = Some((message.at_ms, message.key));
        }
        listed.creator.get_or_insert(message.author);
        self.spool.add(room, order_us, &message)
    }

    pub(crate) fn note(
        &self,
        room: Option<RoomIndex>,
        entry: &str,
        reason: FindingReason,
        detail: &str,
    ) -> Result<(), Error> {
        self.note_loss(room, entry, reason, detail, 0)
    }

    fn note_loss(
        &self,
        room: Option<RoomIndex>,
        entry: &str,
        reason: FindingReason,
        detail: &str,
        lost_messages: u64,
    ) -> Result<(), Error> {
        let finding = ImportFinding {
            lost_messages,
            room: room
                .map(|room| self.rooms[room].name.clone())
                .unwrap_or_default(),
            entry: entry.to_owned(),
            reason,
            detail: detail.to_owned(),
        };
        self.spool.note(room, &finding)
    }
}
