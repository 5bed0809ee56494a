//! Reads the unread mentions and direct messages that a mail is about.

use std::cmp::Reverse;

use proto::v1::list_messages_request::Which;
use proto::v1::{GetUserStateRequest, ListMentionsRequest, ListMessagesRequest, SearchHit};

use crate::limits::{
    MAIL_BLOCKED_PAGES_MAX, MAIL_MESSAGES_EXAMINED, MAIL_MESSAGES_MAX, MAIL_ROOMS_EXAMINED,
    MAIL_ROOMS_MAX,
};
use frames::ids::{Seq, Slot, UserId};
use frames::{Event, EventKind, Joined, NotificationLevel, RoomKind};
use gateway_core::errors::Error;
use gateway_core::replicas::reads::{Page, Reads};
use gateway_shared::api::answers;
use gateway_shared::limits::{HISTORY_PAGE_MAX, SEARCH_PAGE_MAX};

use super::text::{UnreadMessage, UnreadRoom};

/// Times are milliseconds since 1970.
pub(super) struct Unread {
    /// The most recently active one first.
    pub(super) rooms: Vec<UnreadRoom>,
    /// Further rooms with unread mentions or direct messages, which were not read.
    pub(super) more_rooms: usize,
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
    blocked: &[u64],
    since_ms: u64,
    now_ms: u64,
) -> Result<Unread, Error> {
    let request = GetUserStateRequest {
        user: user.0,
        with_last_ms: true,
        ..Default::default()
    };
    let mut state = reads.whole_user_state(request, Slot(0)).await?;
    state.rooms.sort_by_key(|room| Reverse(room.last_ms));
    // A lagging replica could omit one room's message, and another room's would move the progress past it.
    reads.require(state.applied);
    let mut unread = Unread {
        rooms: Vec::new(),
        more_rooms: 0,
        oldest_ms: u64::MAX,
        newest_ms: 0,
        muted_until_ms: u64::MAX,
    };
    let mut examined = 0;
    for room in state.rooms {
        let has_mentions = room.mentions > 0 || room.threads.iter().any(|one| one.mentions > 0);
        if !has_mentions || room.level == NotificationLevel::Nothing || room.system {
            continue;
        }
        if room.muted_until_ms > now_ms {
            unread.muted_until_ms = unread.muted_until_ms.min(room.muted_until_ms);
            continue;
        }
        // An import can give a room's last event an old time, so that time only decides for users with many rooms.
        let is_old = examined >= MAIL_ROOMS_EXAMINED && room.last_ms <= since_ms;
        if is_old || unread.rooms.len() == MAIL_ROOMS_MAX {
            unread.more_rooms += 1;
            if !is_old {
                // Otherwise new messages in the listed rooms could postpone the email for ever.
                unread.oldest_ms = since_ms;
            }
            continue;
        }
        examined += 1;
        let is_direct = room.about.kind == RoomKind::Direct;
        let (latest_mentions, blocked) = if is_direct {
            (Vec::new(), blocked)
        } else {
            let request = ListMentionsRequest {
                user: user.0,
                room: room.id.0,
                limit: SEARCH_PAGE_MAX,
                ..Default::default()
            };
            (reads.query(request).await?.hits, &[][..])
        };
        // All rooms end where `state` saw them. A newer message of one room would move the progress
        // past an unseen message of another.
        let is_seen = |hit: &&SearchHit| hit.room == room.id.0 && hit.seq <= room.head.0;
        let hits: Vec<&SearchHit> = latest_mentions.iter().filter(is_seen).collect();
        let mut events = in_room(reads, user, &room, &hits, blocked).await?;
        events.extend(in_threads(reads, user, &room, &hits, blocked, since_ms).await?);
        events.sort_by_key(|event| event.seq);
        let mut summary = UnreadRoom {
            room: (!is_direct).then(|| room.name.clone()),
            count: 0,
            messages: Vec::new(),
        };
        for event in events {
            let EventKind::Message {
                body,
                mentions,
                reply_to,
                huddle,
                deleted: false,
                imported: false,
                ..
            } = event.kind
            else {
                continue;
            };
            let notifies = is_direct || mentions.iter().any(|one| *one == user || one.0 == 0);
            if notifies && event.author.id != user && event.ts > since_ms {
                summary.count += 1;
                unread.oldest_ms = unread.oldest_ms.min(event.ts);
                unread.newest_ms = unread.newest_ms.max(event.ts);
                summary.messages.push(UnreadMessage {
                    author: event.author.name,
                    body,
                    huddle: huddle.map(|huddle| {
                        let is_missed = is_direct && huddle.ended_ms.is_some() && !huddle.answered;
                        if is_missed {
                            "huddle.missed"
                        } else {
                            "huddle.started"
                        }
                    }),
                    address: reply_to.map(|_| format!("#/rooms/{}/{}", room.id.0, event.seq.0)),
                });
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

/// The latest events that are unread by the marker of the room. `hits`: its latest mentions.
async fn in_room(
    reads: &Reads,
    user: UserId,
    room: &Joined,
    hits: &[&SearchHit],
    blocked: &[u64],
) -> Result<Vec<Event>, Error> {
    // In a busy room, the last mention can be far behind the newest events.
    let hits = hits.iter().filter(|hit| !hit.thread_only);
    let last = hits.map(|hit| hit.seq).max().unwrap_or(room.head.0);
    let (mut events, mut before) = (Vec::new(), Seq(last + 1));
    for _ in 0..MAIL_BLOCKED_PAGES_MAX {
        let page = reads.history(
            user,
            room.id,
            Page::Before(before),
            MAIL_MESSAGES_EXAMINED,
            Slot(0),
        );
        let page = page.await?.events;
        before = page.iter().map(|event| event.seq).min().unwrap_or(Seq(0));
        let had_blocked = extend_unblocked(&mut events, page, blocked);
        if !had_blocked || before <= room.read || events.len() >= MAIL_MESSAGES_EXAMINED as usize {
            break;
        }
    }
    events.retain(|event| event.seq > room.read && !is_thread_only(event));
    Ok(events)
}

/// Replies that are unread by the markers of their threads, from the threads with mentions.
async fn in_threads(
    reads: &Reads,
    user: UserId,
    room: &Joined,
    hits: &[&SearchHit],
    blocked: &[u64],
    since_ms: u64,
) -> Result<Vec<Event>, Error> {
    let mut events = Vec::new();
    for thread in room.threads.iter().filter(|thread| thread.mentions > 0) {
        // In a busy thread, the first new mention can be far ahead of the marker.
        let hits = hits.iter().filter(|hit| hit.reply_to == thread.thread.0);
        let hits = hits.filter(|hit| hit.unread && hit.timestamp_ms > since_ms);
        let first = hits.map(|hit| hit.seq).min().unwrap_or_default();
        let mut after = first.saturating_sub(1).max(thread.read.0);
        let enough = events.len() + HISTORY_PAGE_MAX as usize;
        for _ in 0..MAIL_BLOCKED_PAGES_MAX {
            let request = ListMessagesRequest {
                user: user.0,
                room: room.id.0,
                which: Some(Which::RepliesTo(thread.thread.0)),
                after,
                limit: HISTORY_PAGE_MAX,
                ..Default::default()
            };
            let page = answers::messages(reads.query(request).await?).events;
            after = page.iter().map(|event| event.seq.0).max().unwrap_or(after);
            if !extend_unblocked(&mut events, page, blocked) || events.len() >= enough {
                break;
            }
        }
    }
    events.retain(|event| event.seq <= room.head && is_thread_only(event));
    Ok(events)
}

/// Adds the events whose authors are not blocked, and returns whether there were others.
fn extend_unblocked(events: &mut Vec<Event>, page: Vec<Event>, blocked: &[u64]) -> bool {
    let with_all = events.len() + page.len();
    events.extend(
        page.into_iter()
            .filter(|event| !blocked.contains(&event.author.id.0)),
    );
    events.len() < with_all
}

fn is_thread_only(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::Message {
            thread_only: true,
            ..
        }
    )
}
