//! Sends the reminders that are due.
//!
//! Every gateway polls for them. The log decides which one sends a reminder, and that it is sent once.

use std::sync::Arc;

use ops::clock::now_ms;
use proto::v1::{ListRemindersRequest, Reminder, SendReminder, command};
use tokio::time::sleep;
use uuid::Uuid;

use crate::app::App;
use crate::shared::errors::Error;
use crate::shared::limits::REMINDER_INTERVAL;
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::ReplicaClient;
use frames::ids::{Cid, Slot, UserId};

/// Runs as long as the gateway.
pub(crate) async fn run(app: Arc<App>) {
    loop {
        sleep(REMINDER_INTERVAL).await;
        for Reminder { reminder, .. } in list(&app, UserId(0), now_ms()).await.unwrap_or_default() {
            let body = command::Body::SendReminder(SendReminder { reminder });
            let sent = app.router.execute(UserId(0), Cid(Uuid::now_v7()), body);
            if let Err(error) = sent.await {
                tracing::debug!(?error, "a reminder waits");
                break;
            }
        }
    }
}

/// The reminders of a user, or with `UserId(0)` those of all users up to a time.
pub(crate) async fn list(app: &App, user: UserId, until_ms: u64) -> Result<Vec<Reminder>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListRemindersRequest {
        shard: SHARD,
        min_slot: min_slot.0,
        user: user.0,
        until_ms,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_reminders(request).await };
    let found = app.reads.read(min_slot, ask).await;
    let found = found.map_err(|status| Error::from_status(&status))?;
    Ok(found.reminders)
}
