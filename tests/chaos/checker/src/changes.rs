//! Requested changes of messages, and all texts with which messages were shown.

use std::collections::HashMap;

use uuid::Uuid;

use crate::event::Row;

/// An edit or deletion that a client has requested.
#[derive(Debug)]
pub(crate) struct Change {
    pub(crate) author: u64,
    pub(crate) cid: Uuid,
    pub(crate) room: u64,
    /// The `seq` of the message.
    pub(crate) of: u64,
    /// The [`crate::digest`] of the new text; `None` for a deletion.
    pub(crate) body: Option<u64>,
    pub(crate) sent_at: u64,
    /// The time and the slot of the answer.
    pub(crate) done: Option<(u64, u64)>,
    /// The time at which it was refused for good.
    pub(crate) refused_at: Option<u64>,
}

/// Identifies a text of a message: the `seq` of the edit that set it, or 0 for the original text.
pub(crate) type Version = u64;

/// The version of a deleted message. No edit can follow it.
pub(crate) const DELETED: Version = Version::MAX;

/// A version of a message that some client was shown.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ShownText {
    /// The [`crate::digest`] of the text.
    pub(crate) body: u64,
    /// The highest head of all pages that contained this version; 0 if there were none. Changes up
    /// to this head must be visible in the text.
    pub(crate) head: u64,
    /// The client that was first shown this version, as an index into
    /// [`crate::facts::Facts::clients`].
    pub(crate) by: usize,
    pub(crate) at: u64,
}

/// The read marker and unread count that a gateway reported to a client.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnreadReport {
    pub(crate) by: usize,
    pub(crate) user: u64,
    pub(crate) at: u64,
    pub(crate) room: u64,
    pub(crate) head: u64,
    pub(crate) read: u64,
    pub(crate) unread: u64,
    pub(crate) more: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Changes {
    /// All requested changes. The changes of one author are in the author's order.
    pub(crate) requested: Vec<Change>,
    /// Indices into `requested`, by author and `cid`.
    pub(crate) by_cid: HashMap<(u64, Uuid), usize>,
    /// By room, `seq` of the message, and version.
    pub(crate) shown_texts: HashMap<(u64, u64, Version), ShownText>,
    pub(crate) unread_reports: Vec<UnreadReport>,
}

impl Changes {
    /// Records the version in which a row was shown. Returns the earlier record if that had a
    /// different text. `head` is that of the page with the row, or 0 for a live event.
    pub(crate) fn show(
        &mut self,
        room: u64,
        row: &Row,
        head: u64,
        (by, at): (usize, u64),
    ) -> Option<ShownText> {
        let (key, body) = match (row.message, row.change) {
            (Some(message), _) if message.deleted => ((room, row.seq, DELETED), message.body),
            (Some(message), _) => ((room, row.seq, message.edited), message.body),
            (None, Some(change)) => ((room, change.of, row.seq), change.body?),
            (None, None) => return None,
        };
        // The event of an edit does not show which version the message has.
        let head = if row.message.is_some() { head } else { 0 };
        let shown_text = self
            .shown_texts
            .entry(key)
            .or_insert(ShownText { body, head, by, at });
        shown_text.head = shown_text.head.max(head);
        (shown_text.body != body).then_some(*shown_text)
    }

    /// The original text of a message, if any client was shown it.
    pub(crate) fn original(&self, room: u64, seq: u64) -> Option<ShownText> {
        self.shown_texts.get(&(room, seq, 0)).copied()
    }
}
