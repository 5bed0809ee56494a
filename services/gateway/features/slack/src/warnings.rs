//! Warnings in successful responses, and the arguments that Slack documents but we ignore.
//!
//! Must hold: each documented argument of a supported method is either in the table of `methods.rs` or in
//! [`IGNORED`]. Tests: tests/api/bots/shared-cluster/arguments.test.mjs.

use serde_json::Value;

use crate::methods::Call;

/// When an ignored argument causes a warning.
#[derive(Clone, Copy)]
pub(super) enum When {
    /// The call has the effect that the caller asked for anyway.
    Never,
    /// It is neither false nor empty.
    Set,
    False,
    Equals(&'static str),
    /// It is true for a bot, or false for a user.
    UnlikeAccount,
}

/// Arguments, their methods, when they cause a warning, and the reason. Both lists are separated by spaces.
/// No methods means all methods.
#[rustfmt::skip]
pub(super) const IGNORED: &[(&str, &str, When, &str)] = &[
    ("metadata", "chat.postEphemeral chat.postMessage chat.scheduleMessage chat.stopStream chat.update",
        When::Set, "Messages have no metadata."),
    ("include_all_metadata", "conversations.history conversations.replies",
        When::Set, "Messages have no metadata."),
    ("icon_url", "chat.postMessage",
        When::Set, "Use `icon_emoji` instead."),
    ("username icon_emoji icon_url",
        "assistant.threads.setStatus chat.postEphemeral chat.startStream files.completeUploadExternal",
        When::Set, "This method shows the account's own name and photo."),
    ("link_names", "chat.postEphemeral chat.postMessage chat.scheduleMessage chat.update",
        When::False, "A name after `@` is always a mention."),
    ("parse", "chat.postEphemeral chat.postMessage chat.scheduleMessage chat.update",
        When::Set, "URLs and names are always linked. Use `mrkdwn` to turn off formatting."),
    ("unfurl_links unfurl_media", "chat.postMessage chat.scheduleMessage",
        When::UnlikeAccount, "A bot's links get no previews, and a user's links follow the team's setting."),
    ("unfurl_app_links", "chat.postMessage",
        When::Set, "Bots cannot supply link previews."),
    ("container_id", "chat.postMessage",
        When::Set, "Only `channel` and `thread_ts` determine where a message appears."),
    ("file_ids reply_broadcast unfurled_attachments", "chat.update",
        When::Set, "An update changes only the text, blocks and attachments."),
    ("task_display_mode", "chat.startStream",
        When::Set, "Streams show only text."),
    ("session_status", "chat.stopStream",
        When::Set, "Threads have no agent session."),
    ("loading_messages", "assistant.threads.setStatus",
        When::Set, "The status is shown as a typing indicator."),
    ("include_categories", "emoji.list",
        When::Set, "Only custom emoji are listed."),
    ("alt_text alt_txt snippet_type", "files.getUploadURLExternal",
        When::Set, "A file has only a name and content."),
    ("filetype title", "files.upload",
        When::Set, "A file has only a name and content."),
    ("file file_comment", "reactions.get reactions.remove",
        When::Set, "Only messages have reactions."),
    ("cursor", "search.messages",
        When::Set, "Use `page` instead."),
    ("highlight", "search.messages",
        When::Set, "Matches are not marked."),
    ("sort_dir", "search.messages",
        When::Equals("asc"), "Results are always in descending order."),
    ("include_slackbot_availability", "team.info",
        When::Set, "There is no Slackbot."),
    ("visibility", "team.profile.get",
        When::Equals("hidden"), "All profile fields are visible."),
    ("exclude_muted", "users.conversations",
        When::Set, "Muted rooms are listed too."),
    ("include_locale", "conversations.info",
        When::Set, "Rooms have no locale."),
    ("interactivity_pointer", "views.open views.publish views.push",
        When::Set, "Workflows are not supported."),
    ("access_level entity_id parent_id", "bookmarks.add",
        When::Set, "A bookmark is always a link, and there are no folders."),
    ("batch_presence_aware presence_sub", "rtm.connect",
        When::Set, "There are no presence events."),
    ("include_folders", "bookmarks.list",
        When::Never, "There are no folders."),
    ("team_id", "",
        When::Never, "A server has one team."),
    ("domain team", "team.info",
        When::Never, "A server has one team."),
    ("as_user", "chat.delete chat.deleteScheduledMessage chat.postEphemeral chat.postMessage \
        chat.scheduleMessage chat.update",
        When::Never, "A call always acts as the token's account."),
    ("channel", "chat.deleteScheduledMessage",
        When::Never, "The id alone identifies the message."),
    ("current_draft_last_updated_ts", "chat.postMessage",
        When::Never, "Posting does not change a draft."),
    ("recipient_team_id recipient_user_id", "chat.startStream",
        When::Never, "All members of the room see the stream."),
    ("thread_ts", "assistant.threads.setStatus",
        When::Never, "The typing indicator belongs to the thread's room."),
    ("include_num_members", "conversations.info",
        When::Never, "The response always includes this."),
    ("return_im", "conversations.open",
        When::Never, "The response always includes this."),
    ("full", "reactions.get",
        When::Never, "The response always includes this."),
    ("include_count", "usergroups.list",
        When::Never, "The response always includes this."),
    ("include_locale", "users.info users.list",
        When::Never, "The response always includes this."),
    ("include_labels", "users.profile.get",
        When::Never, "The response always includes this."),
    ("include_disabled", "usergroups.list usergroups.users.list",
        When::Never, "Groups cannot be disabled."),
    ("count cursor limit page", "files.info",
        When::Never, "Files have no comments to page through."),
    ("show_files_hidden_by_limit", "files.list",
        When::Never, "No files are hidden."),
];

/// Adds a warning in the three places where Slack reports one. The SDK for JavaScript logs the last two.
pub(super) fn add(answer: &mut Value, code: &str, explanation: &str) {
    let earlier = answer["warning"].as_str();
    answer["warning"] = earlier
        .map_or_else(|| code.to_owned(), |earlier| format!("{earlier},{code}"))
        .into();
    for (list, entry) in [
        ("warnings", code.to_owned()),
        ("messages", format!("[WARN] {explanation}")),
    ] {
        match &mut answer["response_metadata"][list] {
            Value::Array(entries) => entries.push(entry.into()),
            absent => *absent = vec![entry].into(),
        }
    }
}

/// Adds the warning `NAME_ignored` for each argument that asks for something that did not happen.
pub(super) fn add_for_ignored(answer: &mut Value, method: &str, call: &Call) {
    let arguments = &call.arguments;
    for (names, methods, when, reason) in IGNORED {
        if !methods.is_empty() && !methods.split(' ').any(|one| one == method) {
            continue;
        }
        for name in names.split(' ') {
            let warns = match when {
                When::Never => false,
                When::Set => arguments.has_content(name),
                When::False => arguments.flag(name) == Some(false),
                When::Equals(value) => arguments.text(name) == *value,
                When::UnlikeAccount => arguments.flag(name) == Some(call.actor.is_bot),
            };
            if warns {
                add(
                    answer,
                    &format!("{name}_ignored"),
                    &format!("`{name}` is ignored. {reason}"),
                );
            }
        }
    }
}
