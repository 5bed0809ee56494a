//! Builds the Socket Mode envelope for a call. A request URL gets its payload.

use content::payload::text;
use ops::clock::now_ms;
use proto::v1::BotCall;
use serde_json::{Value, json};

use super::Recipient;
use super::events::Event;
use crate::failure::Failure;
use crate::ids::{self, Channel, TEAM, Ts};
use crate::objects;
use crate::responses::{Occasion, ResponseUrl};
use crate::views::trigger::Trigger;
use gateway_shared::team::team_domain;

pub(crate) const ID_PREFIX: &str = "call-";

pub(crate) async fn of(recipient: &Recipient, call: &BotCall) -> Result<Value, Failure> {
    let bot = &recipient.bot;
    let is_command = !call.command.is_empty();
    let (kind, mut payload) = match serde_json::from_str::<Value>(&call.text) {
        _ if is_command => ("slash_commands", command(recipient, call).await?),
        Ok(mut event) if event["type"] == "app_home_opened" => {
            event["event_ts"] = now_ts();
            let (id, second) = (format!("Ev{}H", call.id), now_ms() / 1000);
            (
                "events_api",
                Event::new(
                    proto::v1::BotEventKind::Unspecified,
                    bot.id.0,
                    &id,
                    second,
                    &event,
                )
                .payload,
            )
        }
        Ok(payload @ Value::Object(_)) => {
            ("interactive", interaction(recipient, call, payload).await?)
        }
        _ => return Err(Failure::invalid("the call has no payload")),
    };
    let is = |types: &[&str]| is_command || types.contains(&text(&payload, "type").as_str());
    let accepts_response = is(&[
        "view_submission",
        "block_suggestion",
        "interactive_message",
        "dialog_submission",
        "dialog_suggestion",
    ]);
    let ends_dialog = is(&["dialog_submission", "dialog_cancellation"]);
    let has_trigger = is(&[
        "view_submission",
        "block_actions",
        "interactive_message",
        "shortcut",
        "message_action",
    ]);
    if has_trigger {
        payload["trigger_id"] = bot.slack.key().await?.seal(&Trigger::of(call))?.into();
    }
    if call.room != 0 && (has_trigger || ends_dialog) {
        let mut occasion = Occasion::of(call);
        occasion.ts = text(&payload["message"], "ts");
        // In Slack, the response to a click replaces the message by default. In Socket Mode, it has been private
        // since the first release, and bots may rely on that.
        let has_request_url = call.socket == bot.slack.calls.courier;
        occasion.replaces = payload["type"] == "interactive_message"
            || has_request_url && payload["type"] == "block_actions";
        payload["response_url"] = response_url(recipient, occasion).await?;
    }
    if payload["type"] == "interactive_message" {
        use_legacy_names(&mut payload);
    }
    payload["api_app_id"] = ids::app(bot.id.0).into();
    // Slack's deprecated verification token. Some frameworks require the field.
    payload["token"] = "".into();
    Ok(json!({
        "type": kind,
        "envelope_id": format!("{ID_PREFIX}{}", call.id),
        "accepts_response_payload": accepts_response,
        "payload": payload,
    }))
}

/// A legacy action describes its message with other fields than `block_actions`.
fn use_legacy_names(payload: &mut Value) {
    let Some(fields) = payload.as_object_mut() else {
        return;
    };
    if let Some(message) = fields.remove("message") {
        fields.insert("original_message".to_owned(), message);
    }
    let container = fields.remove("container").unwrap_or_default();
    payload["message_ts"] = container["message_ts"].clone();
    payload["is_app_unfurl"] = false.into();
}

async fn command(recipient: &Recipient, call: &BotCall) -> Result<Value, Failure> {
    let channel = channel_id(recipient, call).await?;
    let domain = team_domain(&recipient.bot.slack.replicas).await?;
    Ok(json!({
        "command": call.command,
        "text": call.text,
        "team_id": TEAM,
        "team_domain": domain,
        "user_id": ids::user(call.user),
        "user_name": call.user_name,
        "channel_id": channel,
        "channel_name": call.room_name,
        "is_enterprise_install": "false",
    }))
}

async fn interaction(
    recipient: &Recipient,
    call: &BotCall,
    mut payload: Value,
) -> Result<Value, Failure> {
    if !call.interaction && payload["type"].is_null() {
        payload["type"] = "block_actions".into();
    }
    let domain = team_domain(&recipient.bot.slack.replicas).await?;
    let name = &call.user_name;
    payload["team"] = json!({"id": TEAM, "domain": domain});
    payload["user"] =
        json!({"id": ids::user(call.user), "username": name, "name": name, "team_id": TEAM});
    payload["enterprise"] = Value::Null;
    payload["is_enterprise_install"] = false.into();
    if payload["callback_id"].is_string() {
        payload["action_ts"] = now_ts();
    } else if let Some(action @ Value::Object(_)) = payload.pointer_mut("/actions/0") {
        action["action_ts"] = now_ts();
    }
    if let Some(Value::Array(targets)) = payload.get_mut("response_urls") {
        for target in targets {
            if let Some(room) = ids::number(&text(target, "channel_id"), "CD") {
                let mut occasion = Occasion::of(call);
                occasion.room = room;
                target["response_url"] = response_url(recipient, occasion).await?;
            }
        }
    }
    if call.room != 0 {
        add_message(recipient, call, &mut payload).await?;
    }
    add_text_defaults(&mut payload);
    Ok(payload)
}

/// Slack fills in these flags of a text object, and slack-machine rejects a payload without them.
fn add_text_defaults(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(add_text_defaults),
        Value::Object(fields) => {
            let (flag, default) = match fields.get("type").and_then(Value::as_str) {
                Some("plain_text") => ("emoji", true),
                Some("mrkdwn") => ("verbatim", false),
                _ => return fields.values_mut().for_each(add_text_defaults),
            };
            fields.entry(flag).or_insert(Value::Bool(default));
        }
        _ => {}
    }
}

/// Reads the message as the bot, so that an interaction reveals nothing that the bot could not read.
async fn add_message(
    recipient: &Recipient,
    call: &BotCall,
    payload: &mut Value,
) -> Result<(), Failure> {
    let channel = channel_id(recipient, call).await?;
    payload["channel"] = json!({"id": channel, "name": call.room_name});
    let mut container = json!({
        "type": "message",
        "channel_id": channel,
        "is_ephemeral": call.seq == 0,
        "message_ts": call.ephemeral,
    });
    if call.seq != 0 {
        let message = recipient
            .bot
            .message(call.room, ids::by_seq(call.seq))
            .await?;
        let message = objects::message(&message, &recipient.addresses);
        container["message_ts"] = message["ts"].clone();
        if let Some(thread) = message.get("thread_ts") {
            container["thread_ts"] = thread.clone();
        }
        payload["message"] = message;
    }
    match payload["type"] == "message_action" {
        true => payload["message_ts"] = container["message_ts"].take(),
        false => payload["container"] = container,
    }
    Ok(())
}

async fn channel_id(recipient: &Recipient, call: &BotCall) -> Result<String, Failure> {
    let room = recipient.bot.room(&ids::room(call.room)).await?;
    Ok(Channel::of(&room).id())
}

async fn response_url(recipient: &Recipient, occasion: Occasion) -> Result<Value, Failure> {
    let key = recipient.bot.slack.key().await?;
    let token = key.seal(&ResponseUrl(recipient.token_hash, occasion))?;
    Ok(format!("{}slack/response/{token}", recipient.addresses.api).into())
}

fn now_ts() -> Value {
    let now = now_ms();
    Ts::new(now, now % 1000 * 1000).to_string().into()
}
