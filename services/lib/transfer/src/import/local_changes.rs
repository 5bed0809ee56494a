//! Keeps deletions and edits made here when a message arrives a second time.
//!
//! The state machine recognises a key only within its room. But a message gets another room when its channel
//! becomes private or is renamed in Mattermost, when a group conversation changes its members, or when `--source`
//! changes. It gets another key when its author is renamed in Mattermost, or when it comes from our own export.

use std::collections::HashMap;

use frames::FindingReason;
use proto::v1::FoundEntry;
use proto::v1::import_entry::Kind;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;

use super::Run;
use super::entries::Item;
use crate::source::RoomIndex;
use crate::source::keys::Key;
use crate::{Error, Format, cluster};

/// Stands for every erased author, who can no longer be recognised by name or email address.
const ERASED: u64 = u64::MAX;

/// Identifies a message whose own key has changed.
fn author_key(author: u64, at_ms: u64) -> Key {
    Key::new(at_ms, &[b"account", &author.to_be_bytes()])
}

impl Run<'_> {
    /// Copies the cluster's tombstones to the scratch database, because retention can leave millions.
    pub(super) fn load_tombstones(&mut self) -> Result<(), Error> {
        self.earlier_authors = self.find_earlier_authors();
        let mut after = 0;
        loop {
            let Response::Tombstones(page) = self.cluster.read(Request::Tombstones(after))? else {
                return Err(Error::wrong_answer());
            };
            for one in page.tombstones {
                let is_erased = self
                    .plan
                    .account(one.author)
                    .is_some_and(|account| account.is_erased);
                let author = if is_erased { ERASED } else { one.author };
                for key in [author_key(author, one.at_ms).to_vec(), one.cid] {
                    self.contents.spool.add_tombstone(&key, one.room)?;
                }
                self.has_tombstones = true;
            }
            self.progress.advance(0)?;
            after = page.next;
            if after == 0 {
                return Ok(());
            }
        }
    }

    /// A namesake is only a guess, but it grants nothing, and counts only if the millisecond matches too.
    fn find_earlier_authors(&self) -> Vec<u64> {
        let accounts = self.plan.outline.people.iter();
        let by_name: HashMap<&str, u64> =
            accounts.map(|one| (one.name.as_str(), one.user)).collect();
        let people = self
            .contents
            .people
            .iter()
            .zip(&self.plan.people)
            .enumerate();
        people
            .map(|(index, (person, target))| {
                if target.id != 0 && !self.plan.created_account(index) {
                    return target.id;
                }
                let namesake = by_name.get(person.name.as_str()).copied();
                namesake
                    .filter(|user| *user != target.id)
                    .unwrap_or_default()
            })
            .collect()
    }

    /// `found`: what the room has of each item. The parts, edits, reactions and pin of a message follow it.
    pub(super) fn keep_local_changes(
        &self,
        room: RoomIndex,
        items: &mut [Item<'_>],
        found: &[FoundEntry],
    ) -> Result<(), Error> {
        let public_room = self.plan.routes[room].public_room;
        let keys: Vec<Key> = items.iter().map(|item| item.key).collect();
        let originals = cluster::find(self.cluster, public_room, &keys)?;
        let (mut is_deleted, mut local_text) = (false, None);
        for ((item, found), original) in items.iter_mut().zip(found).zip(originals) {
            if matches!(item.entry.kind, Some(Kind::Message(_))) {
                is_deleted =
                    is_deleted && item.is_continuation || self.is_deleted(room, item, found)?;
                local_text = original.local_text;
            }
            item.is_removed = is_deleted || original.is_undone || self.plan.routes[room].is_deleted;
            item.may_differ |= local_text.is_some();
            match (&mut item.entry.kind, &local_text) {
                (Some(Kind::Message(message)), Some(text)) => message.body.clone_from(text),
                (Some(Kind::Edit(body)), Some(text)) => body.clone_from(text),
                (Some(Kind::Topic(topic)), _) if original.is_known => {
                    item.may_differ = true;
                    *topic = self
                        .plan
                        .room(public_room)
                        .map(|one| one.topic.clone())
                        .unwrap_or_default();
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn is_deleted(
        &self,
        room: RoomIndex,
        message: &Item<'_>,
        found: &FoundEntry,
    ) -> Result<bool, Error> {
        if found.is_known && !found.has_text {
            return Ok(true);
        }
        if self.plan.routes[room].is_deleted {
            let (reason, detail) = (FindingReason::DeletedHere, "its room was deleted");
            self.contents
                .note(Some(room), message.place, reason, detail)?;
            return Ok(true);
        }
        if !self.has_tombstones {
            return Ok(false);
        }
        let (spool, entry) = (&self.contents.spool, &message.entry);
        // Only Slack's keys contain the channel. Any other match in the room of another channel is a different
        // message, such as a bot's post to two channels in one millisecond.
        let is_same = |id: &u64| {
            self.plan
                .channel_of
                .get(id)
                .is_none_or(|channel| *channel == room || self.contents.rooms[room].is_unlisted)
        };
        let is_slack = self.options.format == Format::Slack;
        let mut is_deleted = spool
            .tombstones(message.key)?
            .iter()
            .any(|id| is_slack || is_same(id));
        if !found.is_known {
            let deleted_in = |author| spool.tombstones(author_key(author, entry.at_ms));
            let is_here = |id: &u64| self.contents.is_ours || *id == self.plan.rooms[room].id;
            is_deleted |= message.earlier_author != 0
                && deleted_in(message.earlier_author)?.iter().any(is_same)
                || !is_slack && deleted_in(ERASED)?.iter().any(is_here);
        }
        if is_deleted {
            let detail = match found.is_known {
                true => "an earlier import left a copy in this room: delete that copy too",
                false => "it is not imported again",
            };
            self.contents.note(
                Some(room),
                message.place,
                FindingReason::DeletedHere,
                detail,
            )?;
        }
        Ok(is_deleted && !found.is_known)
    }
}
