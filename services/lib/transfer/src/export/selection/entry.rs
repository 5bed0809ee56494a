//! One version of a message, as both the pages and the table show it.

use std::collections::HashMap;

use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use proto::v1::room_event::Kind;
use proto::v1::{File, MissingFile, RoomEvent, Version, Versions};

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
        let time = Timestamp::from_millisecond(event.timestamp_ms.cast_signed());
        let mut entry = Self {
            room,
            message: version.message,
            reply_to: 0,
            event: "deleted",
            time: time.unwrap_or_default().to_zoned_datetime(zone.clone()),
            author: event.author,
            author_name: event.author_name.clone(),
            hidden: version.hidden,
            text: "",
            blocks: "",
            attached: &[],
            missing: &[],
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
