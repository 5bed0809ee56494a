//! The entries of import.proto that a message or a room of an export stands for.

use content::parts::split;
use frames::FindingReason;
use proto::limits::{
    FILES_PER_MESSAGE_MAX, MESSAGE_BYTES_MAX, PERSON_NAME_CHARS_MAX, PINS_PER_ROOM_MAX,
    REACTIONS_PER_MESSAGE_MAX, TOPIC_CHARS_MAX,
};
use proto::v1::import_entry::Kind;
use proto::v1::{ImportEntry, ImportedMessage};

use super::Run;
use super::plan::line;
use crate::Error;
use crate::source::keys::Key;
use crate::source::{Access, Attachment, Message, RoomIndex, mentions};

/// An entry, with what its files and its findings need.
pub(super) struct Item<'m> {
    pub(super) key: Key,
    pub(super) entry: ImportEntry,
    /// Its place in the export.
    pub(super) place: &'m str,
    pub(super) files: &'m [Attachment],
    /// It continues a message that is too long for one.
    pub(super) is_continuation: bool,
    /// The cluster may rightly have another text, such as one that was edited here.
    pub(super) may_differ: bool,
    /// The text with the names of the first import, if a person or room in it was renamed since.
    pub(super) first_text: Option<String>,
    /// As in [`Run::earlier_authors`].
    pub(super) earlier_author: u64,
    /// It was removed here, so the import leaves it out.
    pub(super) is_removed: bool,
}

impl<'m> Item<'m> {
    pub(super) fn new(
        key: Key,
        author: u64,
        at_ms: u64,
        target: Option<Key>,
        kind: Kind,
        place: &'m str,
    ) -> Self {
        let target = target.map(Key::to_vec).unwrap_or_default();
        let entry = ImportEntry {
            key: key.to_vec(),
            author,
            at_ms,
            target,
            kind: Some(kind),
        };
        Self {
            key,
            entry,
            place,
            files: &[],
            is_continuation: false,
            may_differ: false,
            first_text: None,
            earlier_author: 0,
            is_removed: false,
        }
    }
}

fn parts(text: String) -> Vec<String> {
    if text.len() > MESSAGE_BYTES_MAX {
        split(&text, usize::MAX)
    } else {
        vec![text]
    }
}

pub(super) fn member_key(person_key: &str) -> Key {
    Key::new(0, &[b"member", person_key.as_bytes()])
}

impl<'a> Run<'a> {
    /// The entry that comes before the messages of a room.
    pub(super) fn topic(&self, index: RoomIndex) -> Result<Option<Item<'a>>, Error> {
        let room = &self.contents.rooms[index];
        let mut topic = line(&self.plan.names.fill(&room.topic), usize::MAX);
        if topic.chars().count() > TOPIC_CHARS_MAX {
            self.contents
                .note(Some(index), "topic", FindingReason::Shortened, &topic)?;
            topic = format!("{}…", line(&topic, TOPIC_CHARS_MAX - 1));
        }
        let (author, at_ms) = (self.plan.creator(room), room.created_ms.unwrap_or(u64::MAX));
        Ok((!topic.is_empty()).then(|| Item {
            may_differ: self.names_erased_account(&room.topic)
                || self.plan.names.has_renamed(&room.topic),
            ..Item::new(
                Key::new(0, &[b"topic"]),
                author,
                at_ms,
                None,
                Kind::Topic(topic),
                "topic",
            )
        }))
    }

    /// Members join before the messages. Those whose accounts are in use join after them, so that no page has to
    /// follow the history as it arrives.
    pub(super) fn members(&self, index: RoomIndex, are_in_use: bool) -> Vec<Item<'a>> {
        let room = &self.contents.rooms[index];
        let at_ms = room
            .created_ms
            .filter(|_| !are_in_use && self.is_new[index])
            .unwrap_or_default();
        let members = room
            .members
            .iter()
            .filter(|_| self.plan.access[index] != Access::Direct)
            .filter(|member| !self.withheld.contains(&(index, **member)))
            .filter_map(|member| {
                let (target, name) = (
                    &self.plan.people[*member],
                    &self.contents.people[*member].name,
                );
                let is_in_use = self
                    .plan
                    .account(target.id)
                    .is_some_and(|account| !account.is_unclaimed);
                (is_in_use == are_in_use).then(|| {
                    Item::new(
                        member_key(&target.key),
                        target.id,
                        at_ms,
                        None,
                        Kind::Member(true),
                        name,
                    )
                })
            });
        members.collect()
    }

    pub(super) fn archiving(&self, index: RoomIndex) -> Option<Item<'a>> {
        let (room, key) = (&self.contents.rooms[index], Key::new(0, &[b"archive"]));
        room.is_archived.then(|| {
            Item::new(
                key,
                self.plan.creator(room),
                0,
                None,
                Kind::Archive(true),
                "room",
            )
        })
    }

    fn names_erased_account(&self, text: &str) -> bool {
        mentions::people_in(text)
            .filter_map(|person| self.plan.account(self.plan.people[person].id))
            .any(|account| account.is_erased)
    }

    /// `pins`: those of the room so far.
    pub(super) fn add_items<'m>(
        &self,
        room: RoomIndex,
        message: &'m Message,
        parts_min: usize,
        pins: &mut u64,
        items: &mut Vec<Item<'m>>,
    ) -> Result<(), Error> {
        let (author, place) = (self.plan.people[message.author].id, message.entry.as_str());
        let text = self.plan.names.fill(&message.text);
        // The stored text may have a name that this export cannot supply.
        let lacks_names = self.names_erased_account(&message.text)
            || message
                .absent_channels
                .iter()
                .any(|id| !self.plan.rooms_of(self.contents, id).is_empty());
        let mut first_texts = match self.plan.names.has_renamed(&message.text) {
            true => parts(self.plan.first_names.fill(&message.text)),
            false => Vec::new(),
        }
        .into_iter();

        let (mut texts, mut files) = (
            parts(text).into_iter(),
            message.files.chunks(FILES_PER_MESSAGE_MAX),
        );
        for part in 0..texts.len().max(files.len()).max(parts_min) {
            let key = message.key.part(part);
            let body = texts.next().unwrap_or_default();
            let first_text = first_texts.next();
            let edit = message.edited_ms.map(|at_ms| {
                Item::new(
                    key.child(&[b"edit", &at_ms.to_be_bytes()]),
                    author,
                    at_ms,
                    Some(key),
                    Kind::Edit(body.clone()),
                    place,
                )
            });
            let shown_name = line(&message.shown_name, PERSON_NAME_CHARS_MAX);
            let new = ImportedMessage {
                body,
                also_in_room: message.also_in_room,
                shown_name,
                ..ImportedMessage::default()
            };
            items.push(Item {
                files: files.next().unwrap_or_default(),
                is_continuation: part > 0,
                // An export that listed the channel gave its messages other keys.
                earlier_author: match self.contents.rooms[room].is_unlisted {
                    true => author,
                    false => self.earlier_authors[message.author],
                },
                may_differ: edit.is_some() || lacks_names,
                first_text: first_text.clone(),
                ..Item::new(
                    key,
                    author,
                    message.at_ms,
                    message.root,
                    Kind::Message(new),
                    place,
                )
            });
            items.extend(edit.map(|edit| Item {
                may_differ: lacks_names,
                first_text,
                ..edit
            }));
        }
        for (count, reaction) in (0..).zip(&message.reactions) {
            if count >= REACTIONS_PER_MESSAGE_MAX {
                self.contents.note(
                    Some(room),
                    place,
                    FindingReason::Limit,
                    "a message can have at most 500 reactions",
                )?;
                continue;
            }
            let person = &self.plan.people[reaction.person];
            let key = message.key.child(&[
                b"reaction",
                person.key.as_bytes(),
                reaction.emoji.as_bytes(),
            ]);
            items.push(Item::new(
                key,
                person.id,
                reaction.at_ms,
                Some(message.key),
                Kind::Reaction(reaction.emoji.clone()),
                place,
            ));
        }
        *pins += u64::from(message.is_pinned);
        if message.is_pinned && *pins > PINS_PER_ROOM_MAX {
            self.contents.note(
                Some(room),
                place,
                FindingReason::Limit,
                "a room can have at most 100 pins",
            )?;
        } else if message.is_pinned {
            items.push(Item::new(
                message.key.child(&[b"pin"]),
                author,
                message.at_ms,
                Some(message.key),
                Kind::Pin(true),
                place,
            ));
        }
        Ok(())
    }
}
