//! The invariant `preserved`: an owner can export every text and file that a legal hold has covered ever since it
//! was seen.

use std::collections::BTreeSet;

use machine::{FileId, Reader};
use proto::v1::command::Body;
use proto::v1::room_event::Kind;
use proto::v1::{
    Batch, Effect, MessageSelection, RoomEvent, TransferRequest, VersionsRequest, transfer_request,
    transfer_response,
};

use crate::oracle::history::room_events;
use crate::team::Team;
use crate::violation::{Checked, require};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Written {
    room: u64,
    seq: u64,
    author: u64,
    text: String,
    files: Vec<u64>,
}

impl Written {
    fn of(event: &RoomEvent) -> Option<Self> {
        let mut files = Vec::new();
        let text = match event.kind.as_ref()? {
            Kind::Message(message) => {
                // An import can add files later.
                files.extend(
                    message
                        .files
                        .iter()
                        .map(|file| file.file)
                        .filter(|_| !message.imported),
                );
                match &message.poll {
                    Some(poll) => poll.question.clone(),
                    None => [&*message.body, &message.blocks].concat(),
                }
            }
            Kind::Edited(edit) => [&*edit.body, &edit.blocks].concat(),
            Kind::Topic(set) if set.controls.is_none() && !set.made_private => set.topic.clone(),
            Kind::ReactionAdded(reaction) => reaction.emoji.clone(),
            _ => return None,
        };
        (!text.is_empty() || !files.is_empty()).then_some(Self {
            room: event.room,
            seq: event.seq,
            author: event.author,
            text,
            files,
        })
    }

    fn is_covered(&self, team: &Team) -> bool {
        team.history.is_account_held(self.author)
            || team.rooms.contains_key(&self.room)
                && team.is_held(self.room)
                && !team.history.uncertain.contains(&self.room)
    }
}

#[derive(Default)]
pub(crate) struct Preserved(BTreeSet<Written>);

/// Whether a command of the batch can place or lift a hold.
pub(crate) fn changes_holds(batch: &Batch) -> bool {
    let mut bodies = batch.commands.iter().map(|command| &command.body);
    bodies.any(|body| matches!(body, Some(Body::SetRetention(_))))
}

impl Preserved {
    /// `team` knows the batch's commands, but not yet who has joined a room in it.
    pub(crate) fn learn(&mut self, team: &Team, batch: &Batch, effects: &[Effect]) {
        if !changes_holds(batch) {
            let written = room_events(effects).filter_map(Written::of);
            self.0
                .extend(written.filter(|one| team.version >= 15 && one.is_covered(team)));
        } else if batch.commands.len() > 1 {
            // A hold may have been lifted and placed again.
            self.0.clear();
        }
        self.0.retain(|one| one.is_covered(team));
    }

    /// Also starts to follow older texts that are covered now. Returns whether a followed one is hidden.
    pub(crate) fn check(&mut self, team: &Team, reader: &mut Reader) -> Checked<bool> {
        let (mut found, mut has_hidden, mut from) = (BTreeSet::new(), false, None);
        let selection = MessageSelection {
            before_ms: u64::MAX,
            ..MessageSelection::default()
        };
        loop {
            let kind = Some(transfer_request::Kind::Versions(VersionsRequest {
                selection: Some(selection.clone()),
                slot: u64::MAX,
                from,
            }));
            let Some(transfer_response::Kind::Versions(page)) =
                reader.transfer(TransferRequest { kind })?.kind
            else {
                unreachable!("the answer has the kind of its request");
            };
            for version in &page.versions {
                if let Some(one) = version.event.as_ref().and_then(Written::of) {
                    has_hidden |= version.hidden && self.0.contains(&one);
                    found.insert(one);
                }
            }
            from = page.next;
            if from.is_none() {
                break;
            }
        }
        for one in &self.0 {
            let mut is_whole = found.contains(one);
            for file in &one.files {
                is_whole &= reader.file_size(FileId(*file))?.value.is_some();
            }
            require(is_whole, "preserved", || {
                format!("{one:?} is lost under a hold")
            })?;
        }
        self.0.extend(
            found
                .into_iter()
                .filter(|one| team.version >= 15 && one.is_covered(team)),
        );
        Ok(has_hidden)
    }
}
