//! `chat.*`: posts, edits and deletes messages.

use proto::v1::read_messages_request::Which;
use proto::v1::{DeleteMessage, PostMessage, command};
use serde_json::{Value, json};

use super::{Answer, Call};
use crate::draft::{Content, Draft};
use crate::ephemeral::{Place, require_may_post};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::ids::{Channel, Ts};
use crate::objects;
use gateway_core::convert;
use gateway_shared::api::validate;
use gateway_shared::bots::shown_emoji;

impl Call {
    pub(super) async fn channel_to_post_in(&self) -> Result<Channel, Failure> {
        let (actor, arguments) = (&self.actor, &self.arguments);
        let room = actor.destination(&arguments.required("channel")?).await?;
        // Stands in for Slack's `chat:write.public`. A bot finds such a room only if it may join.
        if actor.is_bot && !room.joined && !room.about.archived {
            self.join(&room).await?;
        }
        Ok(Channel::of(&room))
    }

    /// The `seq` of the thread that `thread_ts` names; 0 without one.
    pub(super) async fn thread(&self, room: u64) -> Result<u64, Failure> {
        let ts = self.arguments.ts("thread_ts", "thread_not_found")?;
        self.actor.thread(room, ts).await
    }

    /// The answer about a message that was just written. A read that fails must not make the bot write it again.
    pub(super) async fn written(&self, channel: Channel, seq: u64, ts: String) -> Value {
        let request = self
            .actor
            .reading(channel.room, Which::One(ids::by_seq(seq)));
        let found = self.actor.slack.replicas.reads.query(request).await;
        let message = match found.ok().and_then(|mut found| found.messages.pop()) {
            Some(found) => objects::message(&found, &self.addresses),
            None => {
                json!({"type": "message", "user": ids::user(self.actor.id.0), "ts": ts, "text": ""})
            }
        };
        json!({"channel": channel.id(), "ts": ts, "message": message})
    }
}

pub(crate) async fn post(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let draft = Draft::new(actor, Content::read(arguments)?)
        .await?
        .required()?;
    let channel = call.channel_to_post_in().await?;
    let reply_to = call.thread(channel.room).await?;
    let shown_name = arguments.text("username");
    let like = PostMessage {
        room: channel.room,
        reply_to,
        also_in_room: reply_to > 0 && arguments.is_set("reply_broadcast"),
        shown_name: validate::person_name(&shown_name)
            .unwrap_or_default()
            .to_owned(),
        shown_emoji: shown_emoji(&arguments.text("icon_emoji")),
        ..PostMessage::default()
    };
    let posted = draft.post(actor, like).await?;
    let ts = Ts::new(posted.timestamp_ms, posted.seq).to_string();
    Ok(call.written(channel, posted.seq, ts).await)
}

pub(super) async fn update(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let mut content = Content::read(arguments)?;
    let (channel, found) = call.message("ts").await?;
    // As in Slack, what a call leaves out stays, except that a text replaces the blocks.
    let before = objects::message(&found, &call.addresses);
    let kept = |name| before[name].as_array().cloned().unwrap_or_default();
    let has_text = arguments.has("text") || arguments.has("markdown_text");
    if !has_text {
        content.text = content::payload::text(&before, "text");
    }
    if !has_text && !arguments.has("blocks") {
        content.blocks = kept("blocks");
    }
    if !arguments.has("attachments") {
        content.attachments = kept("attachments");
    }
    let (draft, seq) = (Draft::new(actor, content).await?, objects::seq(&found));
    let replaced = draft.replace(actor, channel.room, seq).await;
    replaced.map_err(|failure| about_own_message(failure, "cant_update_message"))?;
    let mut answer = call.written(channel, seq, objects::ts(&found)).await;
    answer["text"] = answer["message"]["text"].clone();
    Ok(answer)
}

pub(super) async fn delete(call: &Call) -> Answer {
    let (channel, found) = call.message("ts").await?;
    let (room, seq) = (channel.room, objects::seq(&found));
    let deleted = call
        .actor
        .submit(command::Body::DeleteMessage(DeleteMessage { room, seq }))
        .await;
    deleted.map_err(|failure| about_own_message(failure, "cant_delete_message"))?;
    Ok(json!({"channel": channel.id(), "ts": objects::ts(&found)}))
}

/// The room was found a moment ago, so what is missing is the message.
fn about_own_message(failure: Failure, foreign: &'static str) -> Failure {
    failure
        .renamed("restricted_action", foreign)
        .renamed(NO_CHANNEL, "message_not_found")
}

pub(super) async fn post_ephemeral(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let user = ids::number(&arguments.required("user")?, "U");
    let user = user.ok_or_else(|| Failure::new("user_not_in_channel", "user must be an id"))?;
    let draft = Draft::new(actor, Content::read(arguments)?)
        .await?
        .required()?;
    let room = actor
        .destination(&arguments.required("channel")?)
        .await?
        .id
        .0;
    let place = Place::new(room, user, call.thread(room).await?);
    let answer = json!({"message_ts": place.id});
    actor.show(place, draft).await.map(|()| answer)
}

pub(super) async fn permalink(call: &Call) -> Answer {
    let (channel, found) = call.message("message_ts").await?;
    let permalink = call.addresses.permalink(channel.room, objects::seq(&found));
    Ok(json!({"channel": channel.id(), "permalink": permalink}))
}

pub(crate) async fn set_status(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let room = actor.room(&arguments.required("channel_id")?).await?;
    if !room.joined {
        return Err(Failure::new("not_in_channel", "join the channel first"));
    }
    if !arguments.text("status").is_empty() {
        // The status belongs to a thread, in which the bot may be about to reply.
        require_may_post(&room, actor.id, call.caller.user.role, true)?;
        let person = convert::person(actor.id.0, actor.name.clone());
        actor.slack.presence.send_typing(room.id, person);
    }
    Ok(json!({}))
}
