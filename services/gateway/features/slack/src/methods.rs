//! The methods of the Web API. A test writes their table into the manual.

pub(super) mod assistant;
mod bookmarks;
pub(super) mod chat;
mod conversations;
mod directory;
mod files;
mod marks;
mod profiles;
mod scheduled;
mod search;
pub(super) mod streams;
pub(super) mod upload;
mod users;
mod views;

use futures_util::future::BoxFuture;
use proto::v1::LinkedEvent;
use serde_json::{Value, json};

use self::conversations::{management, membership};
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
    "assistant.threads.setSuggestedPrompts", Bot, assistant::set_prompts, "channel_id thread_ts title prompts",
        "Shows up to four [prompts](slack-bots.md#ai-assistants) that the user can click to send.";
    "assistant.threads.setTitle", Bot, assistant::set_title, "channel_id thread_ts title",
        "Shows the title in the thread as an ephemeral message.";
    "auth.test", Read, users::auth_test, "", "";
    "bookmarks.add", Bot, bookmarks::add, "channel_id type title link emoji",
        "Posts the link as a message and pins it, because rooms have no bookmarks bar. `type` must be `link`. \
         Bookmarks count towards the limit on pinned messages.";
    "bookmarks.edit", Bot, bookmarks::edit, "channel_id bookmark_id title link emoji",
        "Edits the message of the bot's own bookmark.";
    "bookmarks.list", Read, bookmarks::in_channel, "channel_id",
        "Omits bookmarks whose message has been unpinned.";
    "bookmarks.remove", Bot, bookmarks::remove, "channel_id bookmark_id",
        "Deletes the message of the bot's own bookmark.";
    "bots.info", Read, users::bot_info, "bot", "";
    "chat.appendStream", Bot, streams::append, "channel ts markdown_text chunks",
        "Only `markdown_text` chunks are shown. Other chunks cause the warning `chunks_ignored`.";
    "chat.delete", Write, chat::delete, "channel ts", "Deletes only the caller's own messages.";
    "chat.deleteScheduledMessage", Write, scheduled::delete, "scheduled_message_id", "";
    "chat.getPermalink", Read, chat::permalink, "channel message_ts", "";
    "chat.postEphemeral", Bot, chat::post_ephemeral,
        "channel user text markdown_text blocks attachments thread_ts",
        "The user sees the message only if the web app is open when it is sent. In a direct room, returns \
         `restricted_action` if the user has blocked the bot.";
    "chat.postMessage", Write, chat::post,
        "channel text markdown_text blocks attachments mrkdwn thread_ts reply_broadcast username icon_emoji",
        "`channel` can be a room id, a room name, a user id, or `@` followed by a user's name.";
    "chat.scheduleMessage", Write, scheduled::schedule,
        "channel post_at text markdown_text blocks attachments mrkdwn thread_ts reply_broadcast",
        "See [Schedule a message](slack-bots.md#schedule-a-message).";
    "chat.scheduledMessages.list", Read, scheduled::list, "channel oldest latest limit cursor",
        "Lists only the caller's own pending messages.";
    "chat.startStream", Bot, streams::start, "channel thread_ts markdown_text chunks", "";
    "chat.stopStream", Bot, streams::stop, "channel ts markdown_text chunks blocks", "";
    "chat.update", Write, chat::update, "channel ts text markdown_text blocks attachments",
        "Sending text without `blocks` removes the existing blocks.";
    "conversations.archive", Write, management::archive, "channel",
        "A bot needs **Manage rooms** and must have created the room.";
    "conversations.create", Write, management::create, "name is_private",
        "A bot needs **Manage rooms**.";
    "conversations.history", Read, conversations::history,
        "channel oldest latest inclusive limit cursor",
        "Returns at most 200 messages per page, newest first. With `oldest` but no `latest`, the first page has \
         the messages nearest to `oldest`, and the cursor moves forward in time.";
    "conversations.info", Read, conversations::info, "channel", "";
    "conversations.invite", Write, membership::invite, "channel users force",
        "A bot needs **Manage rooms**. Accepts at most 100 users per call. A user who has blocked the caller \
         is listed in `errors`. With `force`, the other users are still added; without it, the call stops \
         at that user.";
    "conversations.join", Write, membership::join, "channel",
        "A bot needs **List and join public rooms**.";
    "conversations.kick", Write, membership::kick, "channel user",
        "A bot needs **Manage rooms** and must have created the room.";
    "conversations.leave", Write, membership::leave, "channel", "";
    "conversations.list", Read, conversations::list, "types exclude_archived limit cursor",
        "Without **List and join public rooms**, a bot sees only the rooms that it is in.";
    "conversations.members", Read, conversations::members, "channel limit cursor", "";
    "conversations.open", Write, conversations::open, "users channel prevent_creation", "";
    "conversations.rename", Write, management::rename, "channel name",
        "A bot needs **Manage rooms** and must have created the room.";
    "conversations.replies", Read, conversations::replies,
        "channel ts oldest latest inclusive limit cursor",
        "Returns at most 200 messages per page, oldest first. For the `ts` of a reply, returns only that reply.";
    "conversations.setPurpose", Write, management::set_purpose, "channel purpose",
        "A bot needs **Manage rooms**. The purpose becomes the topic if the room has none. \
         Otherwise the call returns the warning `purpose_not_stored`.";
    "conversations.setTopic", Write, management::set_topic, "channel topic",
        "A bot needs **Manage rooms**.";
    "conversations.unarchive", Write, management::unarchive, "channel",
        "A bot needs **Manage rooms** and must have created the room.";
    "dialog.open", Bot, views::open_dialog, "trigger_id dialog",
        "Shows the [legacy dialog](slack-views.md#legacy-dialogs) as a modal.";
    "emoji.list", Read, directory::emoji, "", "Lists custom emoji. Downloading an image requires the token.";
    "files.completeUploadExternal", Write, files::complete,
        "files channel_id channels initial_comment blocks thread_ts",
        "A file can be attached to only one message in one room. Files have a name but no \
         separate title, so a `title` that differs from the name causes the warning `title_ignored`.";
    "files.delete", Write, files::delete, "file",
        "Deletes the caller's own file. Unlike in Slack, this also deletes the file's message and its \
         text. Fails with `cant_delete_file` if the message has other files.";
    "files.getUploadURLExternal", Write, files::begin, "filename length",
        "The upload URL is valid for an hour.";
    "files.info", Read, files::info, "file", "Downloading `url_private` requires the token, as in Slack.";
    "files.list", Read, files::list, "channel user ts_from ts_to types count page",
        "Lists the files in the caller's rooms, newest first and at most 200 per page. Files that were never \
         shared are omitted. The types `snippets`, `spaces` and `gdocs` match nothing. Call `files.info` for `shares`. \
         A call examines the newest 10,000 files, and warns with `files_truncated` if there are more.";
    "files.upload", Write, files::upload, "file content filename channels initial_comment thread_ts",
        "The request can be at most 1 MiB. Use `files.getUploadURLExternal` for larger files.";
    "pins.add", Write, marks::pin, "channel timestamp", "";
    "pins.list", Read, marks::pins, "channel", "";
    "pins.remove", Write, marks::unpin, "channel timestamp", "";
    "reactions.add", Write, marks::react, "channel timestamp name", "";
    "reactions.get", Read, marks::reactions, "channel timestamp", "";
    "reactions.remove", Write, marks::unreact, "channel timestamp name", "";
    "rtm.connect", Bot, connect_rtm, "",
        "See [Legacy RTM API](slack-rtm.md). The returned URL is valid for one connection and expires after a minute.";
    "search.messages", Read, search::messages, "query count page sort",
        "Searches the caller's rooms with [Chatterbox's syntax](../use/search.md), and finds at most 500 \
         messages. They are newest first unless you pass `sort=score`, which is the default in Slack. \
         `total` is a lower bound until the last page. During and shortly \
         after a large import, results may be incomplete, and the response does not indicate this.";
    "team.info", Read, users::team_info, "", "";
    "team.profile.get", Read, profiles::team_fields, "",
        "Lists the title and pronouns fields. Chatterbox has no custom profile fields.";
    "usergroups.list", Read, directory::groups, "include_users",
        "Bots and guests get only groups with a member that they can see.";
    "usergroups.users.list", Read, directory::group_members, "usergroup",
        "Lists the members that the caller can see, including deactivated users.";
    "users.conversations", Read, conversations::own, "user types exclude_archived limit cursor",
        "Lists only the caller's own rooms.";
    "users.getPresence", Read, directory::presence, "user",
        "Returns `active` or `away`. A Socket Mode connection does not make a bot active.";
    "users.info", Read, users::info, "user", "`profile.email` needs **Read email addresses**. If the user no longer shares a \
        room with the bot, the profile contains only the name.";
    "users.list", Read, users::list, "limit cursor",
        "Without **See and message everyone**, a bot sees only users who share a room with it.";
    "users.lookupByEmail", Read, users::by_address, "email",
        "Only bots and admins can call this method. It finds only confirmed email addresses.";
    "users.profile.get", Read, profiles::get, "user", "";
    "users.profile.set", Write, profiles::set, "user profile name value",
        "Requires a personal token with the `all` scope. See [Change a profile](slack-bots.md#change-a-profile).";
    "views.open", Bot, views::open, "trigger_id view", "See [Modals, Home tabs and shortcuts](slack-views.md).";
    "views.publish", Bot, views::publish, "user_id view hash", "An admin must turn on the bot's Home tab.";
    "views.push", Bot, views::push, "trigger_id view", "";
    "views.update", Bot, views::update, "view_id external_id view hash", "";
}

async fn connect_rtm(call: &Call) -> Answer {
    let team = users::team_info(call).await?["team"].take();
    let mut answer = socket::issue_url(call, true).await?;
    answer["self"] = json!({"id": super::ids::user(call.actor.id.0), "name": call.actor.name});
    answer["team"] = json!({"id": team["id"], "name": team["name"], "domain": team["domain"]});
    Ok(answer)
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
    use crate::warnings::{IGNORED, When};

    fn code_list(words: &str) -> String {
        let words: Vec<String> = words
            .split_whitespace()
            .map(|one| format!("`{one}`"))
            .collect();
        words.join(", ")
    }

    #[test]
    fn the_manual_lists_every_method() {
        const UPDATE: &str = "UPDATE=1 cargo test -p gateway-slack";
        let mut wanted = format!(
            "<!-- Generated: {UPDATE} -->\n\n# Supported Slack API methods\n\n\
             A [Slack bot](slack-bots.md) can call `{TEST}`, [`oauth.v2.access`](slack-oauth.md)\n\
             and the methods below at `/slack/api/METHOD`. Other methods return\n\
             `unknown_method`. Other arguments are [ignored](#ignored-arguments). Names in bold are\n\
             [permissions](slack-bots.md#scopes-and-permissions) that an admin grants.\n\n\
             | Method | Required token | Arguments | Notes |\n|---|---|---|---|\n"
        );
        for method in ALL {
            let token = match method.access {
                Access::Read => "any",
                Access::Write => "write scope",
                Access::Bot => "bot token",
            };
            let (arguments, remark) = method.manual;
            wanted += &format!(
                "| `{}` | {token} | {} | {remark} |\n",
                method.name,
                code_list(arguments)
            );
        }
        wanted += "\n## Ignored arguments\n\n\
            Slack documents these arguments, but Chatterbox ignores them. If that changes the result, the call\n\
            succeeds with the [warning](slack-bots.md#warnings) `NAME_ignored`, such as `metadata_ignored`.\n\n\
            | Arguments | Methods | Warning | Reason |\n|---|---|---|---|\n";
        for (arguments, methods, when, reason) in IGNORED {
            let when = match when {
                When::Never => "never".to_owned(),
                When::Set => "if set".to_owned(),
                When::False => "if `false`".to_owned(),
                When::Equals(value) => format!("if `{value}`"),
                When::UnlikeAccount => "if `true` for a bot, or `false` for a user".to_owned(),
            };
            let methods = if methods.is_empty() {
                "all".to_owned()
            } else {
                code_list(methods)
            };
            wanted += &format!(
                "| {} | {methods} | {when} | {reason} |\n",
                code_list(arguments)
            );
        }
        let path = "../../../../docs/integrate/slack-methods.md";
        testkit::assert_generated(path, &wanted, UPDATE);
    }
}
