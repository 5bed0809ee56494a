//! Whether a notification is due at the moment at which it is sent.

use ops::clock::now_ms;
use proto::EVENT_ORDINAL_BITS;
use proto::v1::{ListNotificationsRequest, ListNotificationsResponse, Notification};
use tonic::Code;

use super::schedule;
use frames::ids::{Slot, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::reads::Reads;

/// Applies what depends on the clock: a muted room, a pause, quiet hours, and the end of access
/// tokens. `None`: the user wants no notification at present.
pub(super) fn at_present(mut notification: Notification) -> Option<Notification> {
    let now = now_ms();
    let preferences = notification.preferences.as_ref();
    let is_quiet = preferences.is_some_and(|preferences| schedule::is_quiet(preferences, now));
    if is_quiet || notification.muted_until_ms > now {
        return None;
    }
    let subscriptions = &mut notification.subscriptions;
    subscriptions.retain(|to| to.until_ms == 0 || to.until_ms > now);
    Some(notification)
}

/// The notifications after an event, as in `ListNotificationsRequest`. `None`: no browser has
/// subscribed yet.
pub(super) async fn list(
    reads: &Reads,
    user: UserId,
    after: u64,
    min_slot: Slot,
) -> Result<Option<ListNotificationsResponse>, Error> {
    let request = ListNotificationsRequest {
        after,
        user: user.0,
    };
    match reads.query_at(min_slot, request).await {
        Ok(page) => Ok(Some(page)),
        Err(status) if status.code() == Code::NotFound => Ok(None),
        Err(status) => Err(Error::from_status(&status)),
    }
}

/// Reads the notification of a user about an event again. `None`: it is not due any more, for
/// example because the message was read or deleted, or the user has left the room.
pub(super) async fn read(
    reads: &Reads,
    user: UserId,
    event: u64,
) -> Result<Option<Notification>, Error> {
    // After an election, the job can find a message at the leader before the tail delivers it from
    // a follower. A replica that lacks the message would answer as if it had been deleted.
    let slot = Slot(event >> EVENT_ORDINAL_BITS);
    let page = list(reads, user, event.saturating_sub(1), slot).await?;
    let found = page.and_then(|page| page.notifications.into_iter().next());
    let found = found.filter(|found| found.event == event);
    Ok(found.and_then(at_present))
}
