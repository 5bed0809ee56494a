//! Posts answers of programs as their bots.

use proto::v1::{AddMember, ListMembersRequest, OutgoingHook, PostMessage, command};
use tokio::time::Instant;

use frames::ErrorCode;
use frames::ids::{Cid, RoomId, Slot, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;

use super::new_cid;

/// Makes the bot a member of a room, in the name of the user of its command. Returns the slot at which it was a
/// member. Fails if it is none and the user has no permission to add it, and if the user is deactivated or
/// not in the room: a late answer must not post for a user who could not run the command again.
pub(super) async fn join(
    replicas: &Replicas,
    hook: &OutgoingHook,
    room: RoomId,
    user: UserId,
    until: Instant,
) -> Result<Slot, Error> {
    let body = command::Body::AddMember(AddMember {
        room: room.0,
        user: hook.hook,
    });
    let outcome = replicas
        .router
        .execute_until(user, new_cid(), body, until)
        .await?;
    let slot = Slot(outcome.slot);
    let Err(refusal) = accepted(outcome) else {
        return Ok(slot);
    };
    if refusal.code == ErrorCode::Unauthenticated {
        return Err(refusal);
    }
    let request = ListMembersRequest {
        room: room.0,
        ..Default::default()
    };
    let members = replicas.reads.query_at(slot, request).await?.members;
    let is_member = |id: u64| members.iter().any(|member| member.user == id);
    match is_member(hook.hook) && is_member(user.0) {
        true => Ok(slot),
        false => Err(refusal),
    }
}

/// Posts the parts of a message. `cid`: of the part with this number.
pub(super) async fn post(
    replicas: &Replicas,
    hook: &OutgoingHook,
    posts: impl IntoIterator<Item = PostMessage>,
    cid: impl Fn(usize) -> Cid,
    until: Instant,
) -> Result<(), Error> {
    for (number, post) in posts.into_iter().enumerate() {
        let body = command::Body::PostMessage(post);
        let outcome = replicas
            .router
            .execute_until(UserId(hook.hook), cid(number), body, until);
        accepted(outcome.await?)?;
    }
    Ok(())
}
