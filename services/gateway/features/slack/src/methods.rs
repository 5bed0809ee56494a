//! The methods of the Web API. A test writes their table into the manual.

mod chat;
mod conversations;
mod files;
mod marks;
pub(super) mod streams;
pub(super) mod upload;
mod users;

use futures_util::future::BoxFuture;
use proto::v1::LinkedEvent;
use serde_json::{Value, json};

use super::actor::Actor;
use super::address::Addresses;
use super::arguments::Arguments;
use super::failure::Failure;
use super::ids::Channel;
use super::socket;
use crate::limits::LIST_PAGE_MAX;
use frames::RoomSummary;
use gateway_core::auth::Identity;

/// The only method that needs no token.
pub(super) const TEST: &str = "api.test";

pub(super) type Answer = Result<Value, Failure>;

pub(super) struct Call {
    pub(super) caller: Identity,
    pub(super) actor: Actor,
    pub(super) arguments: Arguments,
    pub(super) addresses: Addresses,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Read,
    /// It counts for the account's rate limit.
    Write,
    /// The same, and only for a bot.
    Bot,
}

pub(super) struct Method {
    pub(super) name: &'static str,
    pub(super) access: Access,
    pub(super) run: for<'c> fn(&'c Call) -> BoxFuture<'c, Answer>,
    /// The arguments that count, and a remark.
    #[cfg(test)]
    manual: (&'static str, &'static str),
}

macro_rules! methods {
    ($($name:literal, $access:ident, $run:path, $arguments:literal, $remark:literal;)*) => {
        pub(super) const ALL: &[Method] = &[$(Method {
            name: $name,
            access: Access::$access,
            run: |call| Box::pin($run(call)),
            #[cfg(test)]
            manual: ($arguments, $remark),
        }),*];
    };
}

methods! {
    "apps.connections.open", Bot, socket::open, "",
        "The returned URL is valid for one connection and expires after a minute.";
    "assistant.threads.setStatus", Write, chat::set_status, "channel_id status",
        "Shows the bot as typing in the room for five seconds.";
    "auth.test", Read, users::auth_test, "", "";
    "bots.info", Read, users::bot_info, "bot", "";
    "chat.appendStream", Bot, streams::append, "channel ts markdown_text chunks",
        "Only `markdown_text` chunks are shown.";
    "chat.delete", Write, chat::delete, "channel ts", "Deletes only the caller's own messages.";
    "chat.getPermalink", Read, chat::permalink, "channel message_ts", "";
    "chat.postEphemeral", Bot, chat::post_ephemeral,
        "channel user text markdown_text blocks attachments thread_ts",
        "The user sees the message only if the web app is open when it is sent.";
    "chat.postMessage", Write, chat::post,
        "channel text markdown_text blocks attachments mrkdwn thread_ts reply_broadcast username icon_emoji",
        "`channel` can be a room id, a room name, a user id, or `@` followed by a user's name.";
    "chat.startStream", Bot, streams::start, "channel thread_ts markdown_text chunks", "";
    "chat.stopStream", Bot, streams::stop, "channel ts markdown_text chunks blocks", "";
    "chat.update", Write, chat::update, "channel ts text markdown_text blocks attachments",
        "Sending text without `blocks` removes the existing blocks.";
    "conversations.history", Read, conversations::history,
        "channel oldest latest inclusive limit cursor", "Returns at most 200 messages per page.";
    "conversations.info", Read, conversations::info, "channel", "";
    "conversations.join", Write, conversations::join, "channel",
        "Bots cannot join rooms on their own. For a bot, the call succeeds only if the bot \
         was already invited.";
    "conversations.list", Read, conversations::list, "types exclude_archived limit cursor",
        "A bot sees only the rooms that it is in.";
    "conversations.members", Read, conversations::members, "channel limit cursor", "";
    "conversations.open", Write, conversations::open, "users channel", "";
    "conversations.replies", Read, conversations::replies,
        "channel ts oldest latest inclusive limit cursor", "Returns at most 200 messages per page.";
    "conversations.setTopic", Write, conversations::set_topic, "channel topic",
        "Returns `restricted_action` for bots and guests.";
    "files.completeUploadExternal", Write, files::complete,
        "files channel_id channels initial_comment blocks thread_ts",
        "A file can be attached to only one message in one room. Files have a name but no \
         separate title.";
    "files.getUploadURLExternal", Write, files::begin, "filename length",
        "The upload URL is valid for an hour.";
    "files.info", Read, files::info, "file", "Downloading `url_private` requires the token, as in Slack.";
    "pins.add", Write, marks::pin, "channel timestamp", "";
    "pins.list", Read, marks::pins, "channel", "";
    "pins.remove", Write, marks::unpin, "channel timestamp", "";
    "reactions.add", Write, marks::react, "channel timestamp name", "";
    "reactions.get", Read, marks::reactions, "channel timestamp", "";
    "reactions.remove", Write, marks::unreact, "channel timestamp name", "";
    "team.info", Read, users::team_info, "", "";
    "users.conversations", Read, conversations::own, "types exclude_archived limit cursor",
        "Lists only the caller's own rooms.";
    "users.info", Read, users::info, "user", "Profiles do not include an email address. If the user no longer shares a \
        room with the bot, the profile contains only the name.";
    "users.list", Read, users::list, "limit cursor",
        "A bot sees only users who share a room with it.";
    "users.lookupByEmail", Read, users::by_address, "email",
        "Only bots and admins can call this method. It finds only confirmed email addresses.";
}

impl Call {
    /// The room of the argument `channel`.
    async fn room(&self) -> Result<RoomSummary, Failure> {
        self.actor.room(&self.arguments.required("channel")?).await
    }

    /// The message in that room whose `ts` is in this argument.
    async fn message(&self, name: &str) -> Result<(Channel, LinkedEvent), Failure> {
        self.arguments.required(name)?;
        let ts = self.arguments.ts(name, "message_not_found")?;
        let channel = Channel::of(&self.room().await?);
        let key = ts.ok_or_else(Failure::no_message)?.key();
        Ok((channel, self.actor.message(channel.room, key).await?))
    }

    /// The page of a list that the call asks for, as the field `name`. Its cursor is the last id, so a new
    /// entry moves no other to another page.
    fn page<T>(
        &self,
        name: &str,
        mut all: Vec<T>,
        id: impl Fn(&T) -> u64,
        shown: impl Fn(&T) -> Value,
    ) -> Answer {
        let limit = self.arguments.limit(LIST_PAGE_MAX, LIST_PAGE_MAX)?;
        let cursor = self.arguments.cursor()?;
        all.retain(|one| id(one) > cursor);
        all.sort_by_key(&id);
        let next = all
            .get(limit - 1)
            .filter(|_| all.len() > limit)
            .map_or(0, &id);
        let entries: Vec<Value> = all.iter().take(limit).map(shown).collect();
        Ok(json!({name: entries, "response_metadata": next_cursor(next)}))
    }
}

/// The SDKs stop at an empty one.
fn next_cursor(next: u64) -> Value {
    json!({"next_cursor": if next == 0 { String::new() } else { next.to_string() }})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_lists_every_method() {
        const UPDATE: &str = "UPDATE=1 cargo test -p gateway-slack";
        let mut wanted = format!(
            "<!-- Generated: {UPDATE} -->\n\n# Supported Slack API methods\n\n\
             A [Slack bot](slack-bots.md) can call `{TEST}` and the methods below at `/slack/api/METHOD`. Other methods return\n\
             `unknown_method`. Arguments that are not listed are ignored.\n\n\
             | Method | Required token | Arguments | Notes |\n|---|---|---|---|\n"
        );
        for method in ALL {
            let token = match method.access {
                Access::Read => "any",
                Access::Write => "write scope",
                Access::Bot => "bot token",
            };
            let (arguments, remark) = method.manual;
            let arguments: Vec<String> = arguments
                .split_whitespace()
                .map(|one| format!("`{one}`"))
                .collect();
            wanted += &format!(
                "| `{}` | {token} | {} | {remark} |\n",
                method.name,
                arguments.join(", ")
            );
        }
        let path = "../../../../docs/integrate/slack-methods.md";
        testkit::assert_generated(path, &wanted, UPDATE);
    }
}
