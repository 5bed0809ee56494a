//! Replays a room: brings a client from the last event that it has to the live events.
//!
//! In: the last `seq` of the client. Out: `gap`, `ev` and `live` frames in the queue, as fast as
//! the client reads them.
//! Must hold: the rules for resuming in docs/protocol.md, section 2.3. The connection subscribes
//! before its replay begins. Events that happen during the replay are then in the hub's ring
//! buffer, or are read from a replica if the buffer is too short.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use crate::app::App;
use crate::errors::Error;
use crate::limits::{REPLAY_EVENTS_MAX, REPLAY_NEWEST, REPLAY_PAGE};
use crate::replicas::reads::Page;
use crate::replicas::tail::LogConsumer as _;
use frames::ids::{RoomId, Seq, Slot};
use frames::{EventsAnswer, ServerFrame};

use super::connection::Connection;

/// The pause before rereading a page after a failed or empty read.
const RETRY_DELAY: Duration = Duration::from_millis(200);

/// Where a replay begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ReplayFrom {
    /// After this event, the last that the client has.
    After(Seq),
    /// Like `After`, but nobody is waiting for the room, so other replays and new sockets go first.
    Background(Seq),
    /// The client has no events of the room, and gets the newest ones.
    Nothing,
    /// The client has no events of the room and wants no history: it gets a `gap` up to this event.
    Head(Seq),
}

impl ReplayFrom {
    pub(super) fn is_background(self) -> bool {
        matches!(self, Self::Background(_))
    }
}

/// Replays a room until the connection is live in it, lags, or has left the room.
pub(super) async fn replay(
    app: Arc<App>,
    connection: Arc<Connection>,
    room: RoomId,
    from: ReplayFrom,
) {
    let mut last = match from {
        ReplayFrom::After(seq) | ReplayFrom::Background(seq) | ReplayFrom::Head(seq @ Seq(0)) => {
            seq
        }
        ReplayFrom::Head(to) => {
            connection.outbox.wait_until_half_empty().await;
            connection.push_event(&ServerFrame::Gap {
                room,
                from: Seq(1),
                to,
            });
            to
        }
        ReplayFrom::Nothing => match send_newest(&app, &connection, room).await {
            Some(last) => last,
            None => return,
        },
    };
    loop {
        connection.outbox.wait_until_half_empty().await;
        if connection.outbox.is_lagging() || app.hub.go_live(&connection, room, last) {
            return;
        }
        let turn = match from.is_background() {
            true => Some(app.admission.background(connection.user).await),
            false => None,
        };
        let Some(page) = read_page(&app, &connection, room, Page::After(last), REPLAY_PAGE).await
        else {
            return;
        };
        // A client that reads slowly must not keep the permit.
        drop(turn);
        let missing = page.head.0.saturating_sub(last.0);
        if missing > REPLAY_EVENTS_MAX {
            let to = Seq(page.head.0 - REPLAY_NEWEST);
            let from = last.next();
            connection.push_event(&ServerFrame::Gap { room, from, to });
            last = to;
            continue;
        }
        if page.events.is_empty() {
            // The hub knows of a later event than the replica that answered has applied.
            sleep(RETRY_DELAY).await;
        }
        for event in page.events {
            // A page can be larger than the queue.
            connection.outbox.wait_until_half_empty().await;
            last = event.seq;
            connection.push_event(&ServerFrame::RoomEvent { room, event });
        }
    }
}

/// Sends the newest events, after a `gap` for the older ones. Returns the last `seq`.
async fn send_newest(app: &App, connection: &Connection, room: RoomId) -> Option<Seq> {
    let limit = u32::try_from(REPLAY_NEWEST).unwrap_or(REPLAY_PAGE);
    let page = read_page(app, connection, room, Page::Before(Seq::END), limit).await?;
    let first = page
        .events
        .first()
        .map_or_else(|| page.head.next(), |event| event.seq);
    if first > Seq(1) {
        let to = Seq(first.0.saturating_sub(1));
        let from = Seq(1);
        connection.push_event(&ServerFrame::Gap { room, from, to });
    }
    for event in page.events {
        connection.outbox.wait_until_half_empty().await;
        connection.push_event(&ServerFrame::RoomEvent { room, event });
    }
    Some(page.head)
}

/// Reads a page at the hub's position or later, and retries while no replica responds. It reads as the user,
/// so that replicas reject the read once the user has lost access to the room. `None`: the user cannot read
/// the room, or the client lags.
async fn read_page(
    app: &App,
    connection: &Connection,
    room: RoomId,
    page: Page,
    limit: u32,
) -> Option<EventsAnswer> {
    loop {
        let turn = app.admission.read(connection.user).await;
        // The read includes at least this slot, and the hub gets all events above it.
        let as_of: Slot = app.hub.position()?;
        match app
            .replicas
            .reads
            .history(connection.user, room, page, limit, as_of)
            .await
        {
            Ok(answer) => {
                app.hub
                    .learn_heads(std::iter::once((room, answer.head)), as_of);
                return Some(answer);
            }
            Err(error) if !Error::is_temporary(&error) => {
                tracing::warn!(%room, %error, "a replay failed");
                return None;
            }
            Err(error) => tracing::debug!(%room, %error, "retrying a replay"),
        }
        drop(turn);
        if connection.outbox.is_lagging() {
            return None;
        }
        sleep(RETRY_DELAY).await;
    }
}
