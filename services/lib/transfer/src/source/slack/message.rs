//! An entry of a day in an export of Slack.

use content::emoji::with_emoji;
use content::file_name::tidy;
use content::payload::{list, text};
use content::tones;
use frames::FindingReason;
use proto::v1::Role;
use proto::v1::missing_file::Reason;
use serde_json::Value;

use super::{Channel, Reader, attachments};
use crate::Error;
use crate::source::json::{self, first, string};
use crate::source::keys::Key;
use crate::source::{Attachment, Content, Message, PersonIndex, Reaction};

const NAMELESS_BOT: &str = "Bot";

/// The subtypes that are messages. A person's has none.
const MESSAGES: [&str; 9] = [
    "",
    "thread_broadcast",
    "reply_broadcast",
    "file_share",
    "me_message",
    "bot_message",
    "file_comment",
    "huddle_thread",
    "slackbot_response",
];

/// The prefixes of the subtypes whose text Slack generates.
const NOTICES: [&str; 12] = [
    "channel_",
    "group_",
    "bot_",
    "app_conversation_",
    "pinned_item",
    "unpinned_item",
    "reminder_",
    "sh_room_",
    "tombstone",
    "message_",
    "joiner_notification",
    "file_mention",
];

/// Whether skipping the entry would lose something that a person or a bot wrote.
pub(super) fn has_content(value: &Value) -> bool {
    let subtype = string(value, "subtype");
    let is_notice =
        !MESSAGES.contains(&subtype) && NOTICES.iter().any(|one| subtype.starts_with(one));
    let has_parts = ["files", "blocks", "attachments"]
        .iter()
        .any(|name| !list(value, name).is_empty());
    !is_notice && (has_parts || !string(value, "text").is_empty())
}

impl Reader<'_> {
    pub(super) fn message(
        &mut self,
        channel: &Channel,
        place: &str,
        line: u64,
        mut value: Value,
    ) -> Result<(), Error> {
        let (ts, subtype) = (text(&value, "ts"), text(&value, "subtype"));
        self.contents
            .saw_time(microseconds(&ts).unwrap_or_default() / 1000);
        self.learn_bot_name(&value);
        let skip = |entry: &str, reason, detail| {
            self.contents.note_loss(
                Some(channel.room),
                entry,
                reason,
                detail,
                has_content(&value).into(),
            )
        };
        let Some(at_us) = microseconds(&ts) else {
            return skip(
                &format!("{place}, line {line}"),
                FindingReason::NotAMessage,
                "it has no valid ts",
            );
        };
        let entry = format!("{place} {ts}");
        if subtype.starts_with("channel_") || subtype.starts_with("group_") {
            return skip(&entry, FindingReason::Event, &subtype);
        }
        if !MESSAGES.contains(&subtype.as_str()) {
            return skip(&entry, FindingReason::NotAMessage, &subtype);
        }
        let key_at = |at_us: u64| Key::of_slack_message(&channel.id, at_us);
        let key = key_at(at_us);
        // Tools write the first message of a thread again for each day with a reply.
        let repetitions = |key| self.contents.spool.repetitions(channel.room, key);
        let written = key.child(&["user", "text"].map(|name| string(&value, name).as_bytes()));
        match (repetitions(key)?, repetitions(written)?) {
            (0, _) => {}
            (_, 0) => {
                return skip(
                    &entry,
                    FindingReason::Malformed,
                    "another message in the room has the same ts",
                );
            }
            _ => return Ok(()),
        }
        if subtype == "file_comment" && value["comment"].is_object() {
            let comment = value["comment"].take();
            (value["user"], value["text"], value["file"]) = (
                comment["user"].clone(),
                comment["comment"].clone(),
                Value::Null,
            );
        }
        let (author, at_ms) = (self.author(&value), at_us / 1000);
        let is_bot = self.contents.people[author].role == Role::Bot;
        let root_us = microseconds(&text(&value, "thread_ts")).filter(|root_us| *root_us != at_us);
        value["attachments"] = attachments::flattened(&value).into();
        for detail in omissions(&value) {
            self.contents
                .note(Some(channel.room), &entry, FindingReason::Omitted, &detail)?;
        }
        let own = attachments::own_files(&value).iter();
        let embedded = attachments::embedded_files(&value).into_iter();
        let files = own
            .map(|file| self.attachment(file, false))
            .chain(embedded.map(|file| self.attachment(file, true)))
            .collect();
        let message = Message {
            key,
            author,
            at_ms,
            root: root_us.map(key_at),
            absent_channels: self.absent_channels(&value),
            also_in_room: subtype.ends_with("_broadcast"),
            edited_ms: value["edited"]
                .is_object()
                .then(|| microseconds(&text(&value["edited"], "ts")).unwrap_or(at_us) / 1000),
            is_pinned: value["pinned_to"]
                .as_array()
                .is_some_and(|rooms| !rooms.is_empty())
                || self.pins.contains(&(channel.id.clone(), ts)),
            shown_name: if is_bot {
                with_emoji(string(&value, "username").trim())
            } else {
                String::new()
            },
            reactions: self.reactions(&value, at_ms),
            files,
            text: self.text(value, is_bot),
            entry,
        };
        let order_us = root_us.map_or(at_us, |root_us| at_us.max(root_us + 1));
        self.contents.add_message(channel.room, order_us, message)
    }

    fn absent_channels(&self, message: &Value) -> Vec<String> {
        let mut open = Vec::from(["text", "blocks", "attachments"].map(|name| &message[name]));
        let mut ids = Vec::new();
        while let Some(value) = open.pop() {
            match value {
                Value::String(text) => {
                    let tags = text.split("<#").skip(1);
                    ids.extend(tags.filter_map(|tag| tag.split(['|', '>']).next()));
                }
                Value::Array(values) => open.extend(values),
                Value::Object(_) if value["type"] == "channel" => {
                    ids.push(string(value, "channel_id"))
                }
                Value::Object(fields) => open.extend(fields.values()),
                _ => {}
            }
        }
        ids.retain(|id| !self.rooms.contains_key(*id));
        ids.into_iter().map(str::to_owned).collect()
    }

    /// The notice about a new integration names it in a link: `<https://…/services/B1|Jenkins>`.
    fn learn_bot_name(&mut self, value: &Value) {
        let link = string(value, "text")
            .split_once("/services/")
            .filter(|_| value["subtype"] == "bot_add");
        let added = link.and_then(|(_, rest)| rest.split_once('>')?.0.split_once('|'));
        let (bot, name) = added.unwrap_or_else(|| {
            (
                string(value, "bot_id"),
                first([
                    string(&value["bot_profile"], "name"),
                    string(value, "username"),
                ]),
            )
        });
        if !bot.is_empty() {
            let known = self.bot_names.entry(bot.to_owned()).or_default();
            if known.is_empty() {
                name.clone_into(known);
            }
        }
    }

    /// Names the bots whose first message had no name. Unlike a running number, the id is the same in every export.
    pub(super) fn name_bots(&mut self) {
        for (bot, name) in &self.bot_names {
            if let Some(index) = self.contents.people_by_id.get(&format!("bot {bot}"))
                && self.contents.people[*index].name == NAMELESS_BOT
            {
                self.contents.people[*index].name = match name.is_empty() {
                    true => format!("{NAMELESS_BOT} {bot}"),
                    false => name.clone(),
                };
            }
        }
    }

    fn author(&mut self, value: &Value) -> PersonIndex {
        let (user, bot) = (string(value, "user"), string(value, "bot_id"));
        let is_listed = self
            .contents
            .people_by_id
            .get(user)
            .is_some_and(|person| self.contents.people[*person].is_listed);
        if let Some(listed) = self.bots.get(bot).filter(|_| !is_listed) {
            return *listed;
        }
        if is_listed || !user.is_empty() && bot.is_empty() {
            let names = ["display_name", "real_name", "name"]
                .map(|name| string(&value["user_profile"], name));
            return self.user(user, first(names));
        }
        let name = first([
            string(&value["bot_profile"], "name"),
            string(value, "username"),
            NAMELESS_BOT,
        ]);
        let index = self
            .contents
            .person(&format!("bot {}", first([bot, name])), || name.to_owned());
        self.contents.people[index].role = Role::Bot;
        index
    }

    /// Slack does not say when someone reacted.
    fn reactions(&mut self, value: &Value, at_ms: u64) -> Vec<Reaction> {
        let mut reactions = Vec::new();
        for reaction in list(value, "reactions") {
            let Some(emoji) = tones::reaction(string(reaction, "name")) else {
                continue;
            };
            for id in list(reaction, "users").iter().filter_map(Value::as_str) {
                reactions.push(Reaction {
                    person: self.user(id, ""),
                    emoji: emoji.clone(),
                    at_ms,
                });
            }
        }
        reactions
    }

    fn attachment(&self, file: &Value, is_embedded: bool) -> Attachment {
        // `url_private` redirects for some types.
        let url = first([
            string(file, "url_private_download"),
            string(file, "url_private"),
        ]);
        let content = match (
            self.uploads.get(string(file, "id")),
            string(file, "mode"),
            string(file, "file_access"),
        ) {
            (Some(entry), ..) => Content::Included(*entry),
            (_, "tombstone", _) | (.., "file_not_found") => Content::Absent(Reason::Deleted.into()),
            (_, "hidden_by_limit", _) | (.., "access_denied") => {
                Content::Absent(Reason::Withheld.into())
            }
            (_, "external", _) => Content::External,
            _ if url.is_empty() => Content::Absent(Reason::NotIncluded.into()),
            _ => Content::Linked {
                url: url.to_owned(),
                size: json::number(&file["size"]).unwrap_or_default(),
                media_type: string(file, "mimetype").to_owned(),
            },
        };
        Attachment {
            name: tidy(first([string(file, "name"), string(file, "title")])),
            content,
            is_embedded,
        }
    }
}

/// Describes the parts of a message that cannot be imported.
fn omissions(message: &Value) -> Vec<String> {
    let mut all: Vec<String> = attachments::omitted_blocks(message)
        .map(|kind| format!("a block of the type {kind:?}, which has no text"))
        .collect();
    // Slack lists only some users of a frequent reaction.
    let unlisted = list(message, "reactions").iter().map(|reaction| {
        let count = json::number(&reaction["count"]).unwrap_or_default();
        count.saturating_sub(list(reaction, "users").len() as u64)
    });
    match unlisted.fold(0, u64::saturating_add) {
        0 => {}
        count => all.push(format!(
            "reactions whose users the export does not list: {count}"
        )),
    }
    all
}

/// A `ts` has more digits than a float.
fn microseconds(ts: &str) -> Option<u64> {
    let (seconds, fraction) = ts.split_once('.').unwrap_or((ts, ""));
    let seconds = seconds
        .parse::<u64>()
        .ok()
        .filter(|seconds| *seconds < 1 << 36)?;
    Some(seconds * 1_000_000 + format!("{fraction:0<6}").get(..6)?.parse::<u64>().ok()?)
}
