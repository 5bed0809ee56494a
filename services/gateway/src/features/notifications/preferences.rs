//! Reads a user's notification preferences, which come with the key of the cluster.

use proto::v1::{self, GetNotificationPreferencesRequest, StartPush, command};
use uuid::Uuid;

use crate::features::notifications::push;
use crate::shared::errors::Error;
use crate::shared::replicas::Replicas;
use frames::ids::{Cid, Slot, UserId};

/// As [`read`], but makes the key of the cluster if there is none.
pub(crate) async fn read_with_key(
    replicas: &Replicas,
    user: UserId,
) -> Result<v1::GetNotificationPreferencesResponse, Error> {
    let found = read(replicas, user, Slot(0)).await?;
    if !found.private_key.is_empty() {
        return Ok(found);
    }
    // Without effect if another gateway was first.
    let private_key = push::new_key();
    let body = command::Body::StartPush(StartPush { private_key });
    let started = replicas
        .router
        .execute(UserId(0), Cid(Uuid::now_v7()), body);
    match started.await {
        Ok(outcome) => read(replicas, user, Slot(outcome.slot)).await,
        // Not before all replicas run this version.
        Err(_) => Ok(found),
    }
}

/// The key of the cluster.
pub(crate) async fn private_key(replicas: &Replicas, user: UserId) -> Result<Vec<u8>, Error> {
    Ok(read_with_key(replicas, user).await?.private_key)
}

pub(super) async fn read(
    replicas: &Replicas,
    user: UserId,
    min_slot: Slot,
) -> Result<v1::GetNotificationPreferencesResponse, Error> {
    let request = GetNotificationPreferencesRequest {
        user: user.0,
        ..Default::default()
    };
    Ok(replicas.reads.query_at(min_slot, request).await?)
}
