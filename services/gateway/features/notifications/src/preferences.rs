//! Reads a user's notification preferences, which come with the key of the cluster.

use proto::v1::{self, GetNotificationPreferencesRequest};

use frames::ids::{Slot, UserId};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::cluster_key;

/// Also creates the cluster's key if there is none.
pub(crate) async fn read_with_key(
    replicas: &Replicas,
    user: UserId,
) -> Result<v1::GetNotificationPreferencesResponse, Error> {
    let request = GetNotificationPreferencesRequest { user: user.0 };
    let mut found = replicas.reads.query_at(Slot(0), request).await?;
    if found.private_key.is_empty() {
        found.private_key = cluster_key::get(replicas).await?;
    }
    Ok(found)
}

/// The push subscription of the caller's session.
pub(crate) fn subscription_of<'a>(
    found: &'a v1::GetNotificationPreferencesResponse,
    caller: &Identity,
) -> Option<&'a v1::PushSubscription> {
    let mut subscriptions = found.subscriptions.iter();
    subscriptions.find(|one| one.token_hash[..] == caller.token_hash[..])
}
