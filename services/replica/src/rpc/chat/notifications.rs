//! Whom messages notify, and what people have set.

use machine::UserId;
use proto::v1 as pb;

use crate::errors::RpcError;
use crate::lifecycle::stage::Shared;

pub(super) async fn list(
    shared: &Shared,
    request: &pb::ListNotificationsRequest,
) -> Result<pb::ListNotificationsResponse, RpcError> {
    let member = shared.serving(request.shard)?;
    let (after, user) = (request.after, request.user);
    let found = member
        .reads
        .read(request.min_slot, move |reader| match user {
            0 => reader.notifications(after),
            user => reader.notification_of(UserId(user), after),
        })
        .await?;
    let page = found.value.ok_or(RpcError::NotFound("subscription"))?;
    Ok(pb::ListNotificationsResponse {
        private_key: page.private_key,
        sender: page.sender,
        done: page.done,
        claimed: page.claimed,
        claimed_ms: page.claimed_ms,
        through: page.through,
        notifications: page.notifications,
    })
}

pub(super) async fn mail_addresses(
    shared: &Shared,
    request: &pb::ListMailAddressesRequest,
) -> Result<pb::ListMailAddressesResponse, RpcError> {
    let member = shared.serving(request.shard)?;
    let found = member
        .reads
        .read(request.min_slot, |reader| reader.mail_addresses())
        .await?;
    let addresses = found.value;
    Ok(pb::ListMailAddressesResponse { addresses })
}

pub(super) async fn preferences(
    shared: &Shared,
    request: &pb::GetNotificationPreferencesRequest,
) -> Result<pb::GetNotificationPreferencesResponse, RpcError> {
    let member = shared.serving(request.shard)?;
    let user = UserId(request.user);
    let found = member
        .reads
        .read(request.min_slot, move |reader| {
            reader.notification_preferences(user)
        })
        .await?;
    Ok(pb::GetNotificationPreferencesResponse {
        preferences: Some(found.value.preferences),
        private_key: found.value.private_key,
        subscribed: found.value.subscribed,
        mail_address: found.value.mail_address,
        profile_version: found.value.profile_version,
    })
}
