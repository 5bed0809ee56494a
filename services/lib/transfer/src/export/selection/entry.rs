//! One version of a message, or a note about its room or author, as both the pages and the table show it.

use std::collections::HashMap;

use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use proto::v1::room_event::Kind;
use proto::v1::{ExportNote, File, MissingFile, RoomEvent, Version, Versions, export_note};

/// The path of each file in the export, by its id. `None` if its content is gone.
pub(super) type Paths = HashMap<u64, Option<String>>;

pub(super) struct Entry<'a> {
    pub(super) room: &'a Versions,
    pub(super) message: u64,
    pub(super) reply_to: u64,
    /// The value of the table's column `event`.
    pub(super) event: &'static str,
    pub(super) time: ZonedDateTime,
    pub(super) author: u64,
    pub(super) author_name: String,
    pub(super) hidden: bool,
    pub(super) text: &'a str,
    pub(super) blocks: &'a str,
    pub(super) attached: &'a [File],
    missing: &'a [MissingFile],
}

impl<'a> Entry<'a> {
    /// `is_replacement`: an import or an erasure has rewritten the event, whose earlier version came just before.
    pub(super) fn new(
        room: &'a Versions,
        version: &Version,
        event: &'a RoomEvent,
        is_replacement: bool,
        zone: &TimeZone,
    ) -> Self {
        let mut entry = Self {
            message: version.message,
            author: event.author,
            author_name: event.author_name.clone(),
            hidden: version.hidden,
            ..Self::at(room, event.timestamp_ms, zone)
        };
        match &event.kind {
            Some(Kind::Message(message)) => {
                (entry.event, entry.reply_to) = ("sent", message.reply_to);
                (entry.text, entry.blocks) = (&message.body, &message.blocks);
                (entry.attached, entry.missing) = (&message.files, &message.missing_files);
                if !message.shown_name.is_empty() && message.shown_name != event.author_name {
                    entry.author_name = format!("{} ({})", message.shown_name, event.author_name);
                }
            }
            Some(Kind::Topic(set)) => (entry.event, entry.text) = ("topic", &set.topic),
            Some(Kind::Edited(edit)) => {
                (entry.event, entry.text, entry.blocks) = ("edited", &edit.body, &edit.blocks);
            }
            Some(Kind::ReactionAdded(one)) => {
                (entry.event, entry.text) = ("reaction_added", &one.emoji)
            }
            Some(Kind::ReactionRemoved(one)) => {
                (entry.event, entry.text) = ("reaction_removed", &one.emoji)
            }
            _ => {}
        }
        if is_replacement {
            entry.event = "replaced";
        }
        entry
    }

    pub(super) fn note(room: &'a Versions, note: &'a ExportNote, zone: &TimeZone) -> Self {
        Self {
            event: match note.kind() {
                export_note::Kind::RoomNamed | export_note::Kind::Unspecified => "room_named",
                export_note::Kind::RoomDeleted => "room_deleted",
                export_note::Kind::AccountErased => "account_erased",
            },
            author: note.author,
            author_name: note.author_name.clone(),
            text: &note.name,
            ..Self::at(room, note.at_ms, zone)
        }
    }

    fn at(room: &'a Versions, at_ms: u64, zone: &TimeZone) -> Self {
        let time = Timestamp::from_millisecond(at_ms.cast_signed());
        Self {
            room,
            message: 0,
            reply_to: 0,
            event: "deleted",
            time: time.unwrap_or_default().to_zoned_datetime(zone.clone()),
            author: 0,
            author_name: String::new(),
            hidden: false,
            text: "",
            blocks: "",
            attached: &[],
            missing: &[],
        }
    }

    /// The name of each file, with its path if the export contains it.
    pub(super) fn files(
        &self,
        paths: &'a Paths,
    ) -> impl Iterator<Item = (&'a str, Option<&'a str>)> {
        let path = |file: &File| paths.get(&file.file).and_then(Option::as_deref);
        let attached = self
            .attached
            .iter()
            .map(move |file| (file.name.as_str(), path(file)));
        attached.chain(self.missing.iter().map(|file| (file.name.as_str(), None)))
    }
}
