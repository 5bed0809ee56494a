//! Brings stored texts in line with the export: after an update by a bot, after a wrong conversion by an earlier
//! release, and for links. This runs after all history, because a link can lead to a message that arrives later.

use frames::FindingReason;
use proto::limits::{IMPORT_EVENTS_MAX, MESSAGE_BYTES_MAX};
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::{FoundEntry, ImportCorrection, ImportCorrections};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

use super::entries::Item;
use super::{Mode, Run};
use crate::Error;
use crate::limits::STEP_BYTES_MAX;
use crate::source::RoomIndex;
use crate::source::keys::Key;

/// A text that may need a correction. Its links still lead to the source.
#[derive(Serialize, Deserialize)]
struct Candidate {
    room: RoomIndex,
    key: Key,
    place: String,
    text: String,
    /// As in [`Item::first_text`].
    first_text: Option<String>,
    has_links: bool,
    stored_sha256: Vec<u8>,
    /// This run has imported it.
    is_new: bool,
}

pub(super) fn sha256(text: &str) -> Vec<u8> {
    digest(&SHA256, text.as_bytes()).as_ref().to_vec()
}

impl Run<'_> {
    pub(super) fn queue_text(
        &self,
        room: RoomIndex,
        item: &Item<'_>,
        found: &FoundEntry,
    ) -> Result<(), Error> {
        let (text, is_topic) = match &item.entry.kind {
            Some(Kind::Message(message)) => (&message.body, false),
            Some(Kind::Edit(body)) => (body, false),
            Some(Kind::Topic(topic)) => (topic, true),
            _ => return Ok(()),
        };
        let has_links = !is_topic && self.may_have_links(text);
        let stored_sha256 = match found.is_known {
            false if has_links && self.options.mode == Mode::Import => sha256(text),
            true if found.is_current && !item.may_differ => found.text_sha256.clone(),
            _ => return Ok(()),
        };
        if found.is_known && !is_topic && found.author != item.entry.author {
            return self.note_difference(
                room,
                item.place,
                "an earlier export had a different author",
            );
        }
        // An older export only redirects the links in its own texts.
        let is_candidate = match sha256(text) == stored_sha256 {
            true => has_links,
            false => self.has_newest_texts(room),
        };
        if !is_candidate || self.is_on_hold(room) {
            return Ok(());
        }
        self.contents.spool.defer(&Candidate {
            room,
            key: item.key,
            place: item.place.to_owned(),
            text: text.clone(),
            first_text: item.first_text.clone(),
            has_links,
            stored_sha256,
            is_new: !found.is_known,
        })
    }

    /// The cluster ignores corrections in a room on legal hold.
    pub(super) fn is_on_hold(&self, room: RoomIndex) -> bool {
        let here = self.plan.room(self.plan.rooms[room].id);
        here.is_some_and(|here| here.hold)
    }

    /// Direct rooms have no stored export date, so a room's newest imported message counts too.
    pub(super) fn has_newest_texts(&self, room: RoomIndex) -> bool {
        let here = self.plan.room(self.plan.rooms[room].id);
        self.options.is_latest
            || self.updates_texts
                && here.is_some_and(|here| here.imported_until_ms <= self.contents.date_ms)
    }

    pub(super) fn correct_texts(&mut self) -> Result<(), Error> {
        let (contents, mut step) = (self.contents, ImportCorrections::default());
        contents.spool.each_deferred(|candidate: Candidate| {
            self.progress.advance(0)?;
            let Some(text) = self.corrected(&candidate)? else {
                return Ok(());
            };
            self.report.updated_texts += u64::from(!candidate.is_new);
            // After a rename, the difference may be no more than a former name.
            if candidate.first_text.is_none() {
                self.note_difference(
                    candidate.room,
                    &candidate.place,
                    "import again to update the text",
                )?;
            }
            let room = self.plan.rooms[candidate.room].id;
            let bytes: usize = step.texts.iter().map(|one| one.text.len()).sum();
            if room != step.room
                || step.texts.len() == IMPORT_EVENTS_MAX
                || bytes + text.len() > STEP_BYTES_MAX
            {
                self.submit_corrections(std::mem::take(&mut step))?;
            }
            step.room = room;
            step.texts.push(ImportCorrection {
                key: candidate.key.to_vec(),
                text,
            });
            Ok(())
        })?;
        self.submit_corrections(step)
    }

    /// `None` if the stored text is right.
    fn corrected(&self, candidate: &Candidate) -> Result<Option<String>, Error> {
        let mut wanted = None;
        for text in candidate.first_text.iter().chain([&candidate.text]) {
            let linked = candidate
                .has_links
                .then(|| self.with_local_links(text))
                .transpose()?;
            let text = linked
                .filter(|text| text.len() <= MESSAGE_BYTES_MAX)
                .unwrap_or_else(|| text.clone());
            if sha256(&text) == candidate.stored_sha256 {
                return Ok(None);
            }
            wanted = Some(text);
        }
        Ok(wanted)
    }

    fn submit_corrections(&self, step: ImportCorrections) -> Result<(), Error> {
        match self.options.mode == Mode::Import && !step.texts.is_empty() {
            true => self.submit_to_room(&Step::Corrections(step)),
            false => Ok(()),
        }
    }

    fn note_difference(&self, room: RoomIndex, place: &str, detail: &str) -> Result<(), Error> {
        match self.options.mode {
            Mode::Check => self
                .contents
                .note(Some(room), place, FindingReason::Differs, detail),
            Mode::Import | Mode::DryRun => Ok(()),
        }
    }
}
