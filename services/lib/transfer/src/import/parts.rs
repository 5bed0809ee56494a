//! A long message is stored in several parts, and a changed text moves the cuts between them.

use proto::v1::FoundEntry;
use proto::v1::import_entry::Kind;

use super::Run;
use super::corrections::sha256;
use super::entries::Item;
use crate::source::{Message, RoomIndex};
use crate::{Error, cluster};

impl Run<'_> {
    /// How many parts of each message to update, so that a shorter text empties those that it no longer needs.
    pub(super) fn stored_parts(
        &self,
        room: RoomIndex,
        messages: &[Message],
    ) -> Result<Vec<usize>, Error> {
        let mut counts = vec![1; messages.len()];
        if self.is_new[room] || !self.has_newest_texts(room) {
            return Ok(counts);
        }
        let mut open = Vec::from_iter(0..messages.len());
        while !open.is_empty() {
            let keys = Vec::from_iter(open.iter().map(|at| messages[*at].key.part(counts[*at])));
            let mut found =
                cluster::find(self.cluster, self.plan.rooms[room].id, &keys)?.into_iter();
            open.retain(|_| found.next().is_some_and(|part| part.is_known));
            open.iter().for_each(|at| counts[*at] += 1);
        }
        Ok(counts)
    }
}

/// Keeps all parts of a message as they are once one was edited or deleted here. Otherwise, the removed text could
/// return in another part. The same applies under a legal hold, where new parts would not match the stored ones.
pub(super) fn keep_changed(items: &mut [Item<'_>], found: &[FoundEntry], is_on_hold: bool) {
    let is_edit = |item: &Item<'_>| matches!(item.entry.kind, Some(Kind::Edit(_)));
    let mut all = Vec::from_iter(items.iter_mut().zip(found));
    for message in all.chunk_by_mut(|_, (next, _)| next.is_continuation || is_edit(next)) {
        let stored = || {
            message
                .iter()
                .filter(|(item, found)| found.is_known && !is_edit(item))
        };
        let is_kept = message.iter().any(|(item, _)| item.is_continuation)
            && (is_on_hold || stored().any(|(_, found)| !found.has_text || found.local_text.is_some()))
            // An interrupted import may still add the rest of an unchanged text.
            && stored().any(|(item, found)| {
                matches!(&item.entry.kind, Some(Kind::Message(part))
                    if found.has_text && sha256(&part.body) != found.text_sha256)
            });
        for (item, found) in message.iter_mut().filter(|_| is_kept) {
            item.may_differ = true;
            item.is_removed |= !found.is_known;
        }
    }
}
