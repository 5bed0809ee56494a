//! Reads a user's notification preferences, which come with the key of the cluster.

use proto::v1::{self, GetNotificationPreferencesRequest, StartPush, command};
use uuid::Uuid;

use crate::app::App;
use crate::errors::Error;
use crate::ids::{Cid, Slot, UserId};
use crate::notifications::push;
use crate::replicas::cluster::SHARD;
use crate::replicas::reads::ReplicaClient;

/// As [`read`], but makes the key of the cluster if there is none.
pub(crate) async fn read_with_key(
    app: &App,
    user: UserId,
) -> Result<v1::GetNotificationPreferencesResponse, Error> {
    let found = read(app, user, Slot(0)).await?;
    if !found.private_key.is_empty() {
        return Ok(found);
    }
    // Without effect if another gateway was first.
    let private_key = push::new_key();
    let body = command::Body::StartPush(StartPush { private_key });
    let started = app.router.execute(UserId(0), Cid(Uuid::now_v7()), body);
    match started.await {
        Ok(outcome) => read(app, user, Slot(outcome.slot)).await,
        // Not before all replicas run this version.
        Err(_) => Ok(found),
    }
}

/// The key of the cluster.
pub(crate) async fn private_key(app: &App, user: UserId) -> Result<Vec<u8>, Error> {
    Ok(read_with_key(app, user).await?.private_key)
}

pub(super) async fn read(
    app: &App,
    user: UserId,
    min_slot: Slot,
) -> Result<v1::GetNotificationPreferencesResponse, Error> {
    let min_slot = app.reads.at_least(min_slot);
    let request = GetNotificationPreferencesRequest {
        shard: SHARD,
        user: user.0,
        min_slot: min_slot.0,
    };
    let ask =
        |mut chat: ReplicaClient| async move { chat.get_notification_preferences(request).await };
    let found = app.reads.read(min_slot, ask).await;
    found.map_err(|status| Error::from_status(&status))
}
