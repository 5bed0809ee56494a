//! Reads the unread mentions and direct messages that a mail is about.

use proto::v1::{ListMentionsRequest, SearchHit};

use crate::shared::errors::Error;
use crate::shared::limits::{MAIL_MESSAGES_EXAMINED, MAIL_MESSAGES_MAX, SEARCH_PAGE_MAX};
use crate::shared::replicas::reads::{Page, Reads};
use frames::ids::{Seq, Slot, UserId};
use frames::{EventKind, NotificationLevel, RoomKind};

use super::text::UnreadRoom;

/// Times are milliseconds since 1970.
pub(super) struct Unread {
    pub(super) rooms: Vec<UnreadRoom>,
    /// The time of the oldest message; `u64::MAX` if there is none.
    pub(super) oldest_ms: u64,
    pub(super) newest_ms: u64,
    /// When the first of the rooms that were left out is not muted any more; `u64::MAX` if never.
    pub(super) muted_until_ms: u64,
}

/// The messages after `since_ms`, in the rooms that are not muted at `now_ms`.
pub(super) async fn read(
    reads: &Reads,
    user: UserId,
    since_ms: u64,
    now_ms: u64,
) -> Result<Unread, Error> {
    let state = reads.user_state(user, Slot(0)).await?;
    let mut unread = Unread {
        rooms: Vec::new(),
        oldest_ms: u64::MAX,
        newest_ms: 0,
        muted_until_ms: u64::MAX,
    };
    let request = ListMentionsRequest {
        user: user.0,
        limit: SEARCH_PAGE_MAX,
        ..Default::default()
    };
    let latest_mentions = reads.query(request).await?.hits;
    for room in state.rooms {
        if room.mentions == 0 || room.level == NotificationLevel::Nothing || room.system {
            continue;
        }
        if room.muted_until_ms > now_ms {
            unread.muted_until_ms = unread.muted_until_ms.min(room.muted_until_ms);
            continue;
        }
        let is_direct = room.about.kind == RoomKind::Direct;
        // All rooms end where `state` saw them. A newer message of one room would move the progress
        // past an unseen message of another.
        let is_seen = |hit: &&SearchHit| hit.room == room.id.0 && hit.seq <= room.head.0;
        // In a busy room, the last mention can be far behind the newest events.
        let hits = latest_mentions.iter().filter(is_seen);
        let last = hits.map(|hit| hit.seq).max().filter(|_| !is_direct);
        let page = Page::Before(Seq(last.unwrap_or(room.head.0) + 1));
        let page = reads.history(user, room.id, page, MAIL_MESSAGES_EXAMINED, Slot(0));
        let mut summary = UnreadRoom {
            room: (!is_direct).then(|| room.name.clone()),
            count: 0,
            messages: Vec::new(),
        };
        for event in page.await?.events {
            let EventKind::Message {
                body,
                mentions,
                deleted: false,
                ..
            } = event.kind
            else {
                continue;
            };
            let notifies = is_direct || mentions.iter().any(|one| *one == user || one.0 == 0);
            if notifies && event.seq > room.read && event.author.id != user && event.ts > since_ms {
                summary.count += 1;
                unread.oldest_ms = unread.oldest_ms.min(event.ts);
                unread.newest_ms = unread.newest_ms.max(event.ts);
                summary.messages.push((event.author.name, body));
            }
        }
        let surplus = summary.messages.len().saturating_sub(MAIL_MESSAGES_MAX);
        summary.messages.drain(..surplus);
        if summary.count > 0 {
            unread.rooms.push(summary);
        }
    }
    Ok(unread)
}
