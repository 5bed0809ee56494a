//! Schedules, lists and deletes the caller's scheduled messages.

use ops::clock::now_ms;
use proto::limits::{SCHEDULED_AHEAD_DAYS_MAX, SCHEDULED_PER_PERSON_MAX};
use proto::v1::{
    DeleteScheduled, GetLaterRequest, LinkedEvent, ScheduleMessage, ScheduledMessage, SendFailure,
    command,
};
use serde_json::json;
use uuid::Uuid;

use super::{Answer, Call};
use crate::actor::{Actor, retrying};
use crate::draft::{Content, Draft};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids::{self, Channel, TEAM};
use crate::objects;
use frames::ids::Cid;
use gateway_core::replicas::router::accepted;
use gateway_shared::credentials::tokens::parent_hash;

const INVALID_ID: &str = "invalid_scheduled_message_id";
const INVALID_TIME: &str = "invalid_time";
const DAY_MS: u64 = 24 * 60 * 60 * 1000;

fn slack_id(cid: Uuid) -> String {
    format!("Q{:X}", cid.simple())
}

fn cid_of(message: &ScheduledMessage) -> Uuid {
    Uuid::from_slice(&message.id).unwrap_or_default()
}

fn has_failed(message: &ScheduledMessage) -> bool {
    message.failure() != SendFailure::Unspecified
}

/// Asks the leader, because bots read the list to avoid scheduling a message twice.
async fn stored(actor: &Actor) -> Result<Vec<ScheduledMessage>, Failure> {
    let request = GetLaterRequest {
        user: actor.id.0,
        with_messages: false,
    };
    let found = retrying(|| actor.slack.replicas.reads.query_leader(request)).await?;
    Ok(found.unwrap_or_default().scheduled)
}

async fn remove(actor: &Actor, cid: Uuid) -> Result<(), Failure> {
    let id = cid.as_bytes().to_vec();
    let removed = actor
        .submit(command::Body::DeleteScheduled(DeleteScheduled { id }))
        .await;
    removed
        .map(drop)
        .map_err(|failure| failure.renamed(NO_CHANNEL, INVALID_ID))
}

/// Failed messages count towards the limit, and Slack's API gives a bot no way to find them.
async fn make_space(actor: &Actor) -> Result<(), Failure> {
    let all = stored(actor).await?;
    if all.len() < SCHEDULED_PER_PERSON_MAX as usize {
        return Ok(());
    }
    if !actor.is_bot || !all.iter().any(has_failed) {
        let remedy = format!("at most {SCHEDULED_PER_PERSON_MAX} messages can be scheduled");
        return Err(Failure::new("restricted_too_many", remedy));
    }
    for failed in all.iter().filter(|message| has_failed(message)) {
        match remove(actor, cid_of(failed)).await {
            // A concurrent call took this place.
            Err(failure) if failure.word == INVALID_ID => {}
            result => return result,
        }
    }
    Ok(())
}

/// The state machine checks the time too, but its errors do not have Slack's codes.
fn post_at_ms(call: &Call) -> Result<u64, Failure> {
    call.arguments.required("post_at")?;
    let at_ms = call.arguments.time_ms("post_at", INVALID_TIME)?;
    match at_ms.saturating_sub(now_ms()) {
        0 => Err(Failure::new(
            "time_in_past",
            "post_at must be in the future",
        )),
        ahead_ms if ahead_ms > SCHEDULED_AHEAD_DAYS_MAX * DAY_MS => Err(Failure::new(
            "time_too_far",
            format!("post_at must be in seconds, and within {SCHEDULED_AHEAD_DAYS_MAX} days"),
        )),
        _ => Ok(at_ms),
    }
}

pub(super) async fn schedule(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let at_ms = post_at_ms(call)?;
    let content = Content::read(arguments)?;
    let text = content.text.clone();
    let Draft { body, mut blocks } = Draft::new(actor, content).await?.required()?.whole()?;
    let channel = call.channel_to_post_in().await?;
    let reply_to = call.thread(channel.room).await?;
    make_space(actor).await?;
    let mut message = json!({"type": "message", "user": ids::user(actor.id.0), "team": TEAM});
    match actor.is_bot {
        true => message["bot_id"] = ids::bot(actor.id.0).into(),
        false => blocks.clear(),
    }
    objects::set_content(&mut message, &LinkedEvent::default(), &body, &blocks);
    message["text"] = text.into();
    let command = command::Body::ScheduleMessage(ScheduleMessage {
        room: channel.room,
        body,
        blocks,
        reply_to,
        also_in_room: arguments.is_set("reply_broadcast"),
        files: Vec::new(),
        at_ms,
        token_hash: parent_hash(&call.caller),
    });
    let cid = Uuid::now_v7();
    accepted(actor.execute_with_cid(Cid(cid), command).await?)?;
    Ok(json!({
        "channel": channel.id(),
        "scheduled_message_id": slack_id(cid),
        "post_at": at_ms / 1000,
        "message": message,
    }))
}

pub(super) async fn list(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let oldest = arguments.time_ms("oldest", INVALID_TIME)?;
    let latest = match arguments.time_ms("latest", INVALID_TIME)? {
        0 => u64::MAX,
        latest => latest,
    };
    let mut all = stored(actor).await?;
    all.retain(|message| !has_failed(message) && (oldest..=latest).contains(&message.at_ms));
    if !arguments.text("channel").is_empty() {
        let room = call.room().await?.id.0;
        all.retain(|message| message.room == room);
    }
    let rooms = actor.rooms().await?;
    // Sorts by time. The random end of the cid separates messages for the same second.
    let position = |message: &ScheduledMessage| {
        ((message.at_ms / 1000) << 30) + cid_of(message).as_u64_pair().1 % (1 << 30)
    };
    call.page("scheduled_messages", all, position, |message| {
        let channel = match rooms.iter().find(|room| room.id.0 == message.room) {
            Some(room) => Channel::of(room).id(),
            None => ids::room(message.room),
        };
        let cid = cid_of(message);
        let mut entry = json!({
            "id": slack_id(cid),
            "channel_id": channel,
            "post_at": message.at_ms / 1000,
            "date_created": cid.get_timestamp().map_or(0, |time| time.to_unix().0),
        });
        objects::set_content(
            &mut entry,
            &LinkedEvent::default(),
            &message.body,
            &message.blocks,
        );
        entry
    })
}

pub(super) async fn delete(call: &Call) -> Answer {
    let id = call.arguments.required("scheduled_message_id")?;
    let cid = id.strip_prefix('Q').and_then(|hex| hex.parse().ok());
    let remedy = "use an id from chat.scheduleMessage or chat.scheduledMessages.list";
    remove(
        &call.actor,
        cid.ok_or_else(|| Failure::new(INVALID_ID, remedy))?,
    )
    .await?;
    Ok(json!({}))
}
