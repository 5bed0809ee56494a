//! Marks: words that occur in one generated text only, so that a leak is found in any field of any
//! answer.

use std::collections::BTreeMap;

/// Where an accepted command has put a text. That decides who may read it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Place {
    /// The text of a message or of one of its edits, or the name of one of its files.
    Message { room: u64, seq: u64 },
    /// The name or the topic of a room.
    Room(u64),
    /// What only this account may read, such as a reminder or an upload.
    Account(u64),
    /// A file that an import has uploaded for an account that was already erased.
    UploadOfErased(u64),
    /// The name of a profile picture or an emoji. The machine's tests check who reads which.
    Team,
    /// The audit log, which keeps the name of a deleted public room.
    Audit,
    /// The name of the team logo, which even visitors may read.
    Public,
}

/// The last letter tells a whole mark from one that a snippet has cut.
pub(crate) fn mark(number: u64) -> String {
    format!("mark{number}x")
}

pub(crate) fn marks_in(text: &str) -> impl Iterator<Item = u64> {
    text.split("mark").skip(1).filter_map(|rest| {
        let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        let digits = rest.strip_suffix(after)?;
        digits
            .parse::<u64>()
            .ok()
            .filter(|_| after.starts_with('x'))
    })
}

/// The places of each mark. Passwords, secrets and the texts of refused commands have none. A mark
/// has several if a late retry was executed again.
#[derive(Default, Debug)]
pub(crate) struct Places(BTreeMap<u64, Vec<Place>>);

impl Places {
    pub(crate) fn of(&self, mark: u64) -> &[Place] {
        self.0.get(&mark).map(Vec::as_slice).unwrap_or_default()
    }

    pub(crate) fn add(&mut self, text: &str, place: Place) {
        for mark in marks_in(text) {
            self.0.entry(mark).or_default().push(place);
        }
    }

    /// As [`Self::add`], for a text that may have been an upload or a reminder. Its owner loses it
    /// with the room or the message, as every other reader does.
    pub(crate) fn publish(&mut self, text: &str, place: Place) {
        for mark in marks_in(text) {
            let places = self.0.entry(mark).or_default();
            match places
                .iter()
                .position(|old| matches!(old, Place::Account(_) | Place::UploadOfErased(_)))
            {
                Some(own) => places[own] = place,
                None => places.push(place),
            }
        }
    }
}
