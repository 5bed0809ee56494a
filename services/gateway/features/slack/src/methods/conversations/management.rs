//! Creates, renames and archives rooms, and sets their topic.

use content::markup::plain;
use proto::v1::command::Body;
use proto::v1::{ArchiveRoom, CreateRoom, RenameRoom, SetTopic, outcome};
use serde_json::json;

use super::{about, changed, managed_room, submit_as_manager};
use crate::failure::Failure;
use crate::methods::{Answer, Call};
use crate::scopes::MISSING_SCOPE;
use crate::warnings;
use frames::BotPermission::ManageRooms;
use gateway_core::errors::Error;
use gateway_core::validate;

pub(crate) async fn create(call: &Call) -> Answer {
    call.actor.require(ManageRooms).await?;
    let body = Body::CreateRoom(CreateRoom {
        name: name(call)?,
        private: call.arguments.is_set("is_private"),
    });
    match call.actor.submit(body).await.map_err(invalid_name)? {
        outcome::Result::RoomChanged(created) => changed(call, created.room).await,
        _ => Err(Error::reused_cid().into()),
    }
}

pub(crate) async fn rename(call: &Call) -> Answer {
    let (room, name) = (managed_room(call).await?.id.0, name(call)?);
    let renamed = submit_as_manager(call, Body::RenameRoom(RenameRoom { room, name })).await;
    renamed.map_err(invalid_name)?;
    changed(call, room).await
}

fn name(call: &Call) -> Result<String, Failure> {
    let name = call.arguments.required("name")?;
    let valid = validate::room_name(&name).map_err(|error| invalid_name(error.into()))?;
    Ok(valid.to_owned())
}

fn invalid_name(failure: Failure) -> Failure {
    failure.renamed("invalid_arguments", "invalid_name")
}

pub(crate) async fn archive(call: &Call) -> Answer {
    set_archived(call, true).await
}

pub(crate) async fn unarchive(call: &Call) -> Answer {
    set_archived(call, false).await
}

async fn set_archived(call: &Call, archived: bool) -> Answer {
    let before = managed_room(call).await?;
    let room = before.id.0;
    // The read may be outdated, so the command is sent even if it seems unnecessary.
    submit_as_manager(call, Body::ArchiveRoom(ArchiveRoom { room, archived })).await?;
    match (before.about.archived, archived) {
        (true, true) => Err(Failure::new(
            "already_archived",
            "the channel is already archived",
        )),
        (false, false) => Err(Failure::new("not_archived", "the channel is not archived")),
        _ => Ok(json!({})),
    }
}

pub(crate) async fn set_topic(call: &Call) -> Answer {
    let room = call.room().await?;
    // Unlike Slack, we return `is_archived` and `restricted_action` here, and bots may rely on them.
    if !room.about.archived {
        let permitted = call.actor.require(ManageRooms).await;
        permitted.map_err(|failure| failure.renamed(MISSING_SCOPE, "restricted_action"))?;
    }
    store_topic(call, room.id.0, "topic").await
}

/// A room has no separate purpose. Bots often set both texts, and the purpose must not replace the topic.
pub(crate) async fn set_purpose(call: &Call) -> Answer {
    let room = managed_room(call).await?;
    if room.about.topic.is_empty() || room.about.archived {
        return store_topic(call, room.id.0, "purpose").await;
    }
    let mut answer = about(call, &room);
    warnings::add(
        &mut answer,
        "purpose_not_stored",
        "The room already has a topic, and has no separate purpose.",
    );
    Ok(answer)
}

async fn store_topic(call: &Call, room: u64, argument: &str) -> Answer {
    // Slack's topics can have several lines.
    let text = plain(&call.arguments.text(argument));
    let topic = text.lines().collect::<Vec<_>>().join(" ");
    call.actor
        .submit(Body::SetTopic(SetTopic { room, topic }))
        .await?;
    changed(call, room).await
}
