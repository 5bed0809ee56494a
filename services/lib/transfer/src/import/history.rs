//! Compares the entries of a room with the cluster, and submits those that it lacks.
//!
//! Must hold: a step is submitted only when the one before it has its result. That keeps the order through every
//! failure, and a live message waits behind one step at most.

use std::collections::BTreeSet;

use frames::FindingReason;
use proto::limits::IMPORT_EVENTS_MAX;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::missing_file::Reason;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{ExportMessagesRequest, FoundEntry, ImportEntries, ImportEntry, MissingFile};

use super::entries::Item;
use super::uploads::Lack;
use super::{Mode, Run, parts};
use crate::limits::STEP_BYTES_MAX;
use crate::source::keys::Key;
use crate::source::spool::Cursor;
use crate::source::{Attachment, Content, RoomIndex};
use crate::{Error, cluster};

/// The entries of the next step.
#[derive(Default)]
struct Pending {
    room: RoomIndex,
    entries: Vec<ImportEntry>,
    events: usize,
    bytes: usize,
}

impl Run<'_> {
    pub(super) fn history(&mut self, room: RoomIndex) -> Result<(), Error> {
        let mut pending = Pending {
            room,
            ..Pending::default()
        };
        let mut first = Vec::from_iter(self.topic(room)?);
        first.extend(self.members(room, false));
        self.settle(&mut pending, first)?;
        let (mut cursor, mut pins) = (Cursor::default(), 0);
        loop {
            let (page, mut items) = (self.contents.spool.page(room, &mut cursor)?, Vec::new());
            if page.is_empty() {
                break;
            }
            for (message, parts) in page.iter().zip(self.stored_parts(room, &page)?) {
                self.add_items(room, message, parts, &mut pins, &mut items)?;
                self.report.by_room[room].messages += 1;
                let all = &mut self.report.contents;
                all.messages += 1;
                all.replies += u64::from(message.root.is_some());
                all.reactions += message.reactions.len() as u64;
                all.files += message.files.len() as u64;
            }
            self.settle(&mut pending, items)?;
        }
        let last = self
            .members(room, true)
            .into_iter()
            .chain(self.archiving(room));
        self.settle(&mut pending, last.collect())?;
        self.flush(&mut pending)
    }

    fn settle(&mut self, pending: &mut Pending, mut items: Vec<Item<'_>>) -> Result<(), Error> {
        let room = if self.is_new[pending.room] {
            0
        } else {
            self.plan.rooms[pending.room].id
        };
        let keys: Vec<Key> = items.iter().map(|item| item.key).collect();
        let found = cluster::find(self.cluster, room, &keys)?;
        self.keep_local_changes(pending.room, &mut items, &found)?;
        parts::keep_changed(&mut items, &found, self.is_on_hold(pending.room));
        for (item, found) in items.into_iter().zip(found) {
            let messages = u64::from(
                matches!(item.entry.kind, Some(Kind::Message(_))) && !item.is_continuation,
            );
            if item.is_removed {
                self.progress.pass(messages)?;
                continue;
            }
            self.queue_text(pending.room, &item, &found)?;
            if !found.is_known {
                self.add(pending, item)?;
                self.progress.advance(messages)?;
                continue;
            }
            self.note_unstored_files(pending.room, &item, &found)?;
            self.add_late_files(pending, &item, found)?;
            match self.options.mode {
                Mode::Import => self.progress.pass(messages)?,
                Mode::DryRun | Mode::Check => self.progress.advance(messages)?,
            }
        }
        Ok(())
    }

    fn add(&mut self, pending: &mut Pending, mut item: Item<'_>) -> Result<(), Error> {
        let added = &mut self.report.added;
        added.files += item.files.len() as u64;
        let what = match &item.entry.kind {
            Some(Kind::Message(_)) if item.is_continuation => "part of a message",
            Some(Kind::Message(_)) => {
                added.messages += 1;
                added.replies += u64::from(!item.entry.target.is_empty());
                "message"
            }
            Some(Kind::Reaction(_)) => {
                added.reactions += 1;
                "reaction"
            }
            Some(Kind::Edit(_)) => "edit",
            Some(Kind::Pin(_)) => "pin",
            Some(Kind::Member(_)) => "member",
            Some(Kind::Topic(_)) => "topic",
            Some(Kind::Archive(_)) => "archiving",
            Some(Kind::File(_)) | None => "file",
        };
        self.note_missing(pending.room, item.place, what)?;
        let mut failed = BTreeSet::new();
        for file in item.files {
            let stored = self.store(
                pending.room,
                item.entry.author,
                item.place,
                file,
                &mut failed,
            )?;
            match (&mut item.entry.kind, stored) {
                (Some(Kind::Message(message)), Ok(id)) => message.files.push(id),
                (Some(Kind::Message(message)), Err(reason)) => {
                    message.missing_files.push(MissingFile {
                        name: file.name.clone(),
                        reason: reason.into(),
                    })
                }
                _ => {}
            }
        }
        self.push(pending, item.entry)
    }

    /// A stored message can get the content of a file that it names, but no further file.
    fn note_unstored_files(
        &self,
        room: RoomIndex,
        item: &Item<'_>,
        found: &FoundEntry,
    ) -> Result<(), Error> {
        if !item.files.iter().any(|file| file.is_embedded) {
            return Ok(());
        }
        let request = Request::Messages(ExportMessagesRequest {
            room: self.plan.rooms[room].id,
            after: found.seq.saturating_sub(1),
            head: found.seq,
            author: found.author,
            ..ExportMessagesRequest::default()
        });
        let Response::Messages(page) = self.cluster.read(request)? else {
            return Err(Error::wrong_answer());
        };
        let Some(stored) = page.messages.first() else {
            return Ok(());
        };
        // The embedded files come last.
        let stored_count = stored.files.len() + stored.missing_files.len();
        let unstored = item.files.iter().skip(stored_count);
        unstored
            .filter(|file| file.is_embedded)
            .try_for_each(|file| {
                let detail = format!(
                    "the forwarded file {}, because the message is already stored without it",
                    file.name
                );
                self.contents
                    .note(Some(room), item.place, FindingReason::Omitted, &detail)
            })
    }

    /// Adds the file contents that an earlier run lacked.
    fn add_late_files(
        &mut self,
        pending: &mut Pending,
        item: &Item<'_>,
        found: FoundEntry,
    ) -> Result<(), Error> {
        // If files share a name, the last ones lack their content: see `store`.
        let mut missing = found.missing_files;
        let mut lacking: Vec<(usize, &Attachment)> = item
            .files
            .iter()
            .enumerate()
            .rev()
            .filter(|(_, file)| {
                let at = missing.iter().position(|one| one.name == file.name);
                at.map(|at| missing.swap_remove(at)).is_some()
            })
            .collect();
        let mut failed = BTreeSet::new();
        while let Some((at, file)) = lacking.pop() {
            if let Ok(id) = self.store(
                pending.room,
                item.entry.author,
                item.place,
                file,
                &mut failed,
            )? {
                self.report.added.files += 1;
                self.note_missing(
                    pending.room,
                    item.place,
                    &format!("the content of {}", file.name),
                )?;
                let key = item.key.child(&[b"file", &(at as u64).to_be_bytes()]);
                let late = Item::new(
                    key,
                    item.entry.author,
                    item.entry.at_ms,
                    Some(item.key),
                    Kind::File(id),
                    item.place,
                );
                self.push(pending, late.entry)?;
            }
        }
        Ok(())
    }

    /// Returns the upload, which is 0 unless the mode changes something. After a failed download, the message's later
    /// files of that name wait for the next run, too, because the state knows a missing file only by its name.
    fn store<'f>(
        &mut self,
        room: RoomIndex,
        author: u64,
        place: &str,
        file: &'f Attachment,
        failed: &mut BTreeSet<&'f str>,
    ) -> Result<Result<u64, Reason>, Error> {
        let stored = match self.lack(&file.content, self.options.file_bytes_max) {
            Some(lack) => Err(lack),
            None if self.options.mode != Mode::Import => Ok(0),
            None if failed.contains(file.name.as_str()) => Err(Lack::FetchFailed(
                "an earlier file with the same name must be downloaded first".to_owned(),
            )),
            None => self
                .upload_attachment(author, file)?
                .inspect_err(|_| failed.extend([file.name.as_str()])),
        };
        if let Err(lack) = &stored {
            let (reason, detail) = lack.finding(&file.name);
            self.contents.note(Some(room), place, reason, &detail)?;
            // Shutting down the source loses neither a deleted file nor one that it only links to.
            let is_in_source =
                reason != FindingReason::FileDeleted && !matches!(file.content, Content::External);
            let missing = u64::from(is_in_source && !self.options.allows_missing);
            self.report.missing += missing;
            self.report.by_room[room].missing += missing;
        }
        Ok(stored.map_err(|lack| lack.reason()))
    }

    fn note_missing(&self, room: RoomIndex, place: &str, what: &str) -> Result<(), Error> {
        match self.options.mode {
            Mode::Check => self
                .contents
                .note(Some(room), place, FindingReason::Missing, what),
            Mode::Import | Mode::DryRun => Ok(()),
        }
    }

    fn push(&self, pending: &mut Pending, entry: ImportEntry) -> Result<(), Error> {
        let (events, bytes, has_uploads) = match &entry.kind {
            Some(Kind::Message(message)) => (
                1,
                message.body.len()
                    + message
                        .missing_files
                        .iter()
                        .map(|file| file.name.len())
                        .sum::<usize>(),
                !message.files.is_empty(),
            ),
            Some(Kind::Edit(body)) => (1, body.len(), false),
            Some(Kind::Member(_)) => (2, 0, false),
            kind => (1, 0, matches!(kind, Some(Kind::File(_)))),
        };
        if pending.events + events > IMPORT_EVENTS_MAX || pending.bytes + bytes > STEP_BYTES_MAX {
            self.flush(pending)?;
        }
        pending.entries.push(entry);
        (pending.events, pending.bytes) = (pending.events + events, pending.bytes + bytes);
        // An account can have only a few uploads without a message.
        if has_uploads {
            self.flush(pending)
        } else {
            Ok(())
        }
    }

    fn flush(&self, pending: &mut Pending) -> Result<(), Error> {
        let Pending { room, entries, .. } = std::mem::replace(
            pending,
            Pending {
                room: pending.room,
                ..Pending::default()
            },
        );
        if self.options.mode != Mode::Import || entries.is_empty() {
            return Ok(());
        }
        self.submit_to_room(&Step::Entries(ImportEntries {
            room: self.plan.rooms[room].id,
            entries,
        }))
    }
}
