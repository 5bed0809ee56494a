//! The messages of chosen people, rooms and dates, with every kept version, as HTML pages and a CSV file.
//!
//! A ZIP has one open entry at a time, so the versions are read twice: for the pages and files, then for the table.

mod entry;
mod pages;

use std::collections::HashSet;
use std::io::Write;

use content::csv::{quoted, text};
use jiff::civil::Date;
use jiff::tz::TimeZone;
use proto::limits::EXPORT_SELECTED_MAX;
use proto::v1::record_transfer::Kind;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{MessageSelection, Outline, Versions, VersionsRequest};

use self::entry::{Entry, Paths};
use self::pages::Pages;
use super::packer::Packer;
use crate::{Cluster, Error, cluster};

/// The byte order mark tells Excel that the text is in UTF-8.
const COLUMNS: &str = "\u{feff}room_id,room,message,reply_to,event,time,author_id,author,hidden,text,blocks,files\r\n";

/// What to export. An empty list or a missing date is no condition.
pub struct Wanted {
    pub people: Vec<u64>,
    pub rooms: Vec<u64>,
    /// The first and the last day.
    pub from: Option<Date>,
    pub to: Option<Date>,
    /// For the days, and for the times in the export.
    pub time_zone: TimeZone,
    /// Also selects everyone else's messages in the rooms of `people`.
    pub conversations: bool,
}

impl Wanted {
    fn selection(&self) -> Result<MessageSelection, Error> {
        if self.people.len().max(self.rooms.len()) > EXPORT_SELECTED_MAX {
            return Err(Error::Input(format!(
                "choose at most {EXPORT_SELECTED_MAX} people and {EXPORT_SELECTED_MAX} rooms"
            )));
        }
        if self.from.zip(self.to).is_some_and(|(from, to)| from > to) {
            return Err(Error::Input("`from` must not be after `to`".to_owned()));
        }
        // A day can only fail to convert at either end of the calendar.
        let start_ms = |day: Date| match day.to_zoned_datetime(self.time_zone.clone()) {
            Ok(start) => u64::try_from(start.timestamp().as_millisecond()).unwrap_or(0),
            Err(_) if day.year() < 0 => 0,
            Err(_) => u64::MAX,
        };
        let end = self.to.and_then(|day| day.tomorrow().ok());
        Ok(MessageSelection {
            people: self.people.clone(),
            rooms: self.rooms.clone(),
            from_ms: self.from.map_or(0, start_ms),
            before_ms: end.map_or(u64::MAX, start_ms),
            whole_rooms: Vec::new(),
            conversations: self.conversations,
        })
    }

    fn zone_name(&self) -> &str {
        self.time_zone.iana_name().unwrap_or("UTC")
    }

    /// For the audit log, as query parameters. It has ids instead of names, which an erasure could not remove.
    fn detail(&self) -> String {
        let ids = |ids: &[u64]| Vec::from_iter(ids.iter().map(u64::to_string)).join(",");
        let day = |day: Option<Date>| day.map(|day| day.to_string()).unwrap_or_default();
        let parameters = [
            ("people", ids(&self.people)),
            (
                "conversations",
                if self.conversations { "true" } else { "" }.to_owned(),
            ),
            ("rooms", ids(&self.rooms)),
            ("from", day(self.from)),
            ("to", day(self.to)),
            ("time_zone", self.zone_name().to_owned()),
        ];
        let given = parameters.iter().filter(|(_, value)| !value.is_empty());
        Vec::from_iter(given.map(|(name, value)| format!("{name}={value}"))).join(" ")
    }
}

/// An export whose instant is fixed.
pub struct Selected {
    wanted: Wanted,
    selection: MessageSelection,
    /// Has only the chosen people and rooms.
    outline: Outline,
}

impl Selected {
    /// Fails if a chosen person or room does not exist.
    pub fn find(cluster: &dyn Cluster, wanted: Wanted) -> Result<Self, Error> {
        let mut selection = wanted.selection()?;
        let Response::Outline(outline) = cluster.read(Request::Selection(selection.clone()))?
        else {
            return Err(Error::wrong_answer());
        };
        let is_person = |id: &u64| outline.people.iter().any(|one| one.user == *id);
        let is_room = |id: &u64| outline.rooms.iter().any(|one| one.room == *id);
        if let Some(id) = wanted.people.iter().find(|id| !is_person(id)) {
            return Err(Error::Input(format!("people: no account has the id {id}")));
        }
        if let Some(id) = wanted.rooms.iter().find(|id| !is_room(id)) {
            return Err(Error::Input(format!("rooms: no room has the id {id}")));
        }
        selection.whole_rooms.clone_from(&outline.joined_rooms);
        Ok(Self {
            wanted,
            selection,
            outline,
        })
    }

    /// Writes the selection into the audit log. Call it before [`Self::write`].
    pub fn record(&self, cluster: &dyn Cluster) -> Result<(), Error> {
        cluster::record(cluster, Kind::Select, &self.wanted.detail())
    }

    /// Returns the hash of the manifest, and the paths of the files whose content the cluster has lost.
    pub fn write(
        &self,
        cluster: &dyn Cluster,
        out: &mut dyn Write,
    ) -> Result<(String, Vec<String>), Error> {
        let mut lost = Vec::new();
        let packer = Packer::new(cluster, &self.outline, out);
        let packed = packer.pack(Kind::ExportSelection, |packer| {
            let mut pages = Pages::default();
            self.each(cluster, |entry| pages.add(packer, entry))?;
            let paths = pages.finish(packer, self)?;
            lost = std::mem::take(&mut packer.lost);
            packer.text("messages.csv", |out| {
                let mut out = std::io::BufWriter::new(out);
                out.write_all(COLUMNS.as_bytes())?;
                self.each(cluster, |entry| {
                    Ok(out.write_all(row(entry, &paths).as_bytes())?)
                })?;
                Ok(out.flush()?)
            })
        });
        Ok((packed?, lost))
    }

    fn each(
        &self,
        cluster: &dyn Cluster,
        mut take: impl FnMut(&Entry<'_>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let (mut from, mut previous, mut noted) = (None, None, HashSet::new());
        loop {
            let request = VersionsRequest {
                selection: Some(self.selection.clone()),
                slot: self.outline.slot,
                from,
            };
            let Response::Versions(page) = cluster.read(Request::Versions(request))? else {
                return Err(Error::wrong_answer());
            };
            for note in &page.notes {
                if noted.insert((page.room, note.clone())) {
                    take(&Entry::note(&page, note, &self.wanted.time_zone))?;
                }
            }
            for version in &page.versions {
                let event = version.event.as_ref().ok_or_else(Error::wrong_answer)?;
                let id = Some((page.room, version.message, event.seq));
                let is_replacement = std::mem::replace(&mut previous, id) == id;
                take(&Entry::new(
                    &page,
                    version,
                    event,
                    is_replacement,
                    &self.wanted.time_zone,
                ))?;
            }
            let Versions {
                next: Some(next), ..
            } = page
            else {
                return Ok(());
            };
            from = Some(next);
        }
    }
}

fn row(entry: &Entry<'_>, paths: &Paths) -> String {
    let number = |id: u64| {
        if id == 0 {
            String::new()
        } else {
            id.to_string()
        }
    };
    let files = entry.files(paths).map(|(name, path)| match path {
        Some(path) => path.to_owned(),
        None => format!("{name} (not available)"),
    });
    let cells = [
        entry.room.room.to_string(),
        text(&entry.room.room_name),
        number(entry.message),
        number(entry.reply_to),
        entry.event.to_owned(),
        entry.time.strftime("%Y-%m-%dT%H:%M:%S%.3f%:z").to_string(),
        number(entry.author),
        text(&entry.author_name),
        entry.hidden.to_string(),
        text(&proto::marks::removed(entry.text)),
        text(entry.blocks),
        text(&Vec::from_iter(files).join("\n")),
    ];
    format!("{}\r\n", cells.map(|cell| quoted(&cell)).join(","))
}
