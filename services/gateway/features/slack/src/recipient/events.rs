//! What has happened in a room, as Slack's events.

use content::mrkdwn::escaped;
use content::tones::slack_name;
use proto::v1::room_event::Kind;
use proto::v1::{BotEventKind, BotState, LinkedEvent, NewsItem, mention_span};
use serde_json::{Value, json};

use super::Recipient;
use crate::ids;
use crate::ids::{Channel, TEAM, Ts};
use crate::objects;
use frames::RoomKind;

/// The payload of an envelope.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) kind: BotEventKind,
    pub(crate) payload: Value,
}

impl Event {
    pub(crate) fn new(kind: BotEventKind, bot: u64, id: &str, second: u64, inner: &Value) -> Self {
        let payload = json!({
            "type": "event_callback",
            "token": "",
            "team_id": TEAM,
            "context_team_id": TEAM,
            "api_app_id": ids::app(bot),
            "event_id": id,
            "event_time": second,
            "is_ext_shared_channel": false,
            "authorizations": [{
                "enterprise_id": null,
                "team_id": TEAM,
                "user_id": ids::user(bot),
                "is_bot": true,
                "is_enterprise_install": false,
            }],
            "event": inner,
        });
        Self { kind, payload }
    }

    pub(crate) fn id(&self) -> &Value {
        &self.payload["event_id"]
    }

    pub(crate) fn is_subscribed(&self, state: &BotState) -> bool {
        let inner = &self.payload["event"];
        let kind = inner["type"].as_str().unwrap_or_default();
        let name = match (kind, inner["channel_type"].as_str()) {
            ("message", Some("channel")) => "message.channels",
            ("message", Some("group")) => "message.groups",
            ("message", Some("im")) => "message.im",
            ("message", Some("mpim")) => "message.mpim",
            _ => kind,
        };
        let names = &state.subscriptions;
        !state.without_events.contains(&self.kind.into())
            && (names.is_empty() || names.iter().any(|one| one == name || one == kind))
    }
}

/// Slack's types treat each message inside an event as an event too.
fn add_channel(message: &mut Value, channel: Channel) {
    (message["channel"], message["channel_type"]) = (channel.id().into(), channel.kind.into());
    message["event_ts"] = message["ts"].clone();
    for name in ["message", "previous_message", "root"] {
        if let Some(nested) = message.get_mut(name) {
            add_channel(nested, channel);
        }
    }
}

/// A mention is two events, as in Slack.
pub(crate) fn of(item: &NewsItem, recipient: &Recipient) -> Vec<Event> {
    let Some(event) = item.event.as_ref().and_then(|linked| linked.event.as_ref()) else {
        return Vec::new();
    };
    let bot = recipient.bot.id.0;
    let kind = match item.room_kind() {
        proto::v1::RoomKind::Direct => RoomKind::Direct,
        proto::v1::RoomKind::Private => RoomKind::Private,
        _ => RoomKind::Public,
    };
    let channel = Channel::new(event.room, kind, item.members);
    let wrapped = |(kind, mut inner): (BotEventKind, Value)| {
        inner["event_ts"] = Ts::of(event).to_string().into();
        let suffix = match inner["subtype"].as_str() {
            _ if kind == BotEventKind::Mention => "M",
            Some("channel_join" | "channel_leave") => "J",
            _ => "",
        };
        // After a restore, room and `seq` alone can be those of an event that the bot has seen.
        let second = event.timestamp_ms / 1000;
        let id = format!("Ev{}X{}T{second}{suffix}", event.room, event.seq);
        Event::new(kind, bot, &id, second, &inner)
    };
    let events = inner(item, channel, recipient).unwrap_or_default();
    events.into_iter().map(wrapped).collect()
}

fn inner(
    item: &NewsItem,
    channel: Channel,
    recipient: &Recipient,
) -> Option<Vec<(BotEventKind, Value)>> {
    let linked = item.event.as_ref()?;
    let event = linked.event.as_ref()?;
    let (user, ts) = (ids::user(event.author), Ts::of(event).to_string());
    let target = || {
        Some(objects::message(
            item.target.as_ref()?,
            &recipient.addresses,
        ))
    };
    let message = |mut message: Value| {
        add_channel(&mut message, channel);
        (BotEventKind::Message, message)
    };
    let change = |subtype: &str, before: Value| json!({"type": "message", "subtype": subtype, "hidden": true, "ts": ts, "previous_message": before});
    let reaction = |kind: &str, emoji: &str| {
        let target = target()?;
        let item = json!({"type": "message", "channel": channel.id(), "ts": target["ts"]});
        let name = slack_name(emoji);
        let inner = json!({"type": kind, "user": user, "reaction": name, "item": item, "item_user": target["user"]});
        Some((BotEventKind::Reaction, inner))
    };
    let member = |kind: &str| {
        let letter = if channel.kind == "channel" { "C" } else { "G" };
        let inner = json!({"type": kind, "user": user, "channel": channel.id(), "channel_type": letter, "team": TEAM});
        (BotEventKind::Member, inner)
    };
    // Slack also announces a join or departure with a message, and some bots listen only to that.
    let membership = |change: (BotEventKind, Value), subtype: &str, verb: &str| {
        let text = format!("<@{user}> has {verb} the channel");
        let mut notice = json!({"type": "message", "subtype": subtype, "user": user, "team": TEAM, "ts": ts, "text": text});
        if subtype == "channel_join" {
            // The SDK's types require the field even if no one invited the user.
            notice["inviter"] = change.1["inviter"].as_str().unwrap_or_default().into();
        }
        let is_channel = matches!(channel.kind, "channel" | "group");
        let is_announced = is_channel && event.author != recipient.bot.id.0;
        let notice = is_announced.then(|| message(notice));
        [change].into_iter().chain(notice).collect::<Vec<_>>()
    };
    let mention = |shown: &Value| {
        let bot = recipient.bot.id.0;
        let names_bot = |text: &LinkedEvent| {
            text.mentions
                .iter()
                .any(|one| one.of == Some(mention_span::Of::User(bot)))
        };
        // An edit counts only if it adds the mention.
        let is_meant = names_bot(linked) && !item.target.as_ref().is_some_and(names_bot);
        // In a direct room the bot is always meant, and would otherwise answer twice.
        (is_meant && event.author != bot && channel.kind != "im").then(|| {
            let (_, mut mention) = message(shown.clone());
            mention["type"] = "app_mention".into();
            mention
                .as_object_mut()
                .map(|fields| fields.remove("subtype"));
            (BotEventKind::Mention, mention)
        })
    };
    Some(match event.kind.as_ref()? {
        Kind::Message(_) => {
            let posted = message(objects::message(linked, &recipient.addresses));
            let mention = mention(&posted.1);
            [posted].into_iter().chain(mention).collect()
        }
        Kind::Edited(edited) => {
            let (mut after, mut changed) = (target()?, change("message_changed", target()?));
            objects::set_content(&mut after, linked, &edited.body, &edited.blocks);
            after["edited"] = json!({"user": user, "ts": ts});
            let mention = mention(&after);
            changed["message"] = after;
            [message(changed)].into_iter().chain(mention).collect()
        }
        Kind::Deleted(_) => {
            let mut before = target()?;
            before.as_object_mut()?.remove("subtype");
            let deleted_ts = before["ts"].clone();
            let mut deleted = change("message_deleted", before);
            deleted["deleted_ts"] = deleted_ts;
            vec![message(deleted)]
        }
        Kind::ReactionAdded(added) => vec![reaction("reaction_added", &added.emoji)?],
        Kind::ReactionRemoved(removed) => vec![reaction("reaction_removed", &removed.emoji)?],
        Kind::Topic(changed) => {
            let topic = escaped(&changed.topic);
            let text = match topic.as_str() {
                "" => format!("<@{user}> cleared the channel topic"),
                _ => format!("<@{user}> set the channel topic: {topic}"),
            };
            let inner = json!({"type": "message", "subtype": "channel_topic", "user": user, "ts": ts, "topic": topic, "text": text});
            vec![message(inner)]
        }
        Kind::Joined(_) => membership(member("member_joined_channel"), "channel_join", "joined"),
        Kind::Added(added) => {
            let mut joined = member("member_joined_channel");
            joined.1["inviter"] = ids::user(added.by).into();
            membership(joined, "channel_join", "joined")
        }
        Kind::Left(_) | Kind::Removed(_) => {
            membership(member("member_left_channel"), "channel_leave", "left")
        }
        _ => Vec::new(),
    })
}
