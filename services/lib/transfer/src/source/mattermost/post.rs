//! A post of Mattermost with its replies.

use content::emoji::with_emoji;
use content::file_name::tidy;
use content::payload::{self, list};
use content::tones;
use content::{Dialect, commonmark};
use frames::FindingReason;
use proto::v1::Role;
use serde_json::{Value, json};

use super::{Reader, room_id};
use crate::Error;
use crate::source::json::{first, number, string};
use crate::source::keys::Key;
use crate::source::{Attachment, Content, Message, PersonIndex, Reaction, RoomIndex, mentions};

/// A key has 48 bits for the time.
const TIME_MS_MAX: u64 = (1 << 48) - 1;
/// The longest name that Mattermost allows a person or a room.
const NAME_BYTES_MAX: usize = 64;

impl Reader<'_> {
    pub(super) fn thread(
        &mut self,
        room: RoomIndex,
        place: &str,
        post: &Value,
    ) -> Result<(), Error> {
        let team = string(post, "team");
        if !self.is_ours || post["props"]["continued"] != true {
            self.last_root = self.post(room, team, place, post, None)?;
        }
        for (index, reply) in list(post, "replies").iter().enumerate() {
            if self.is_ours && reply["props"]["rest_of_message"] == true {
                continue;
            }
            self.post(
                room,
                team,
                &format!("{place}, reply {}", index + 1),
                reply,
                self.last_root,
            )?;
        }
        Ok(())
    }

    /// Returns the key and the time of the message, unless it is skipped.
    fn post(
        &mut self,
        room: RoomIndex,
        team: &str,
        place: &str,
        post: &Value,
        root: Option<(Key, u64)>,
    ) -> Result<Option<(Key, u64)>, Error> {
        let (user, kind, props) = (string(post, "user"), string(post, "type"), &post["props"]);
        let at_ms = number(&post["create_at"])
            .filter(|at_ms| (1..=TIME_MS_MAX).contains(at_ms) && !user.is_empty());
        self.contents.saw_time(at_ms.unwrap_or_default());
        let skip = |reason, detail| {
            self.contents
                .note_loss(
                    Some(room),
                    place,
                    reason,
                    detail,
                    u64::from(!kind.starts_with("system_")),
                )
                .map(|()| None)
        };
        let Some(at_ms) = at_ms else {
            return skip(FindingReason::Malformed, "it lacks user or create_at");
        };
        if kind.starts_with("system_") {
            return skip(FindingReason::Event, kind);
        }
        // A post has no id, and its text can change. So posts of one author and one millisecond are numbered.
        let first = Key::new(at_ms, &[b"post", user.to_lowercase().as_bytes()]);
        let key = first.child(&[&self.contents.spool.repetitions(room, first)?.to_be_bytes()]);
        let mut files = Vec::new();
        for path in list(post, "attachments")
            .iter()
            .map(|file| string(file, "path"))
        {
            files.push(Attachment {
                name: tidy(props["file_names"][path].as_str().unwrap_or(path)),
                content: self.content(path)?,
                is_embedded: false,
            });
        }
        files.extend(
            list(props, "missing_files")
                .iter()
                .filter(|_| self.is_ours)
                .map(missing_file),
        );
        let reactions = list(post, "reactions")
            .iter()
            .filter(|one| !string(one, "user").is_empty())
            .filter_map(|one| {
                let name = string(one, "emoji_name");
                let custom = self
                    .custom_emoji
                    .contains(name)
                    .then(|| format!(":{name}:"));
                let emoji = custom.or_else(|| tones::reaction(name))?;
                Some(Reaction {
                    person: self.user(string(one, "user")),
                    emoji,
                    at_ms: number(&one["create_at"]).unwrap_or(at_ms),
                })
            });
        let message = Message {
            reactions: reactions.collect(),
            key,
            entry: place.to_owned(),
            author: self.author(user, props),
            at_ms,
            text: self.text(team, post),
            absent_channels: Vec::new(),
            root: root.map(|(key, _)| key),
            also_in_room: props["also_in_room"] == true,
            edited_ms: number(&post["edit_at"]).filter(|at_ms| *at_ms > 0),
            is_pinned: post["is_pinned"] == true,
            shown_name: self.plain(string(props, "override_username").trim()),
            files,
        };
        let order_ms = root.map_or(at_ms, |(_, root_ms)| root_ms.max(at_ms));
        self.contents.add_message(room, order_ms * 1000, message)?;
        Ok(Some((key, at_ms)))
    }

    /// A webhook posts as the person who created it. Here its messages are a bot's, one for each such person.
    fn author(&mut self, user: &str, props: &Value) -> PersonIndex {
        let person = self.user(user);
        let is_hook = payload::text(props, "from_webhook") == "true";
        if !is_hook || self.contents.people[person].role == Role::Bot {
            return person;
        }
        let name = || first([string(props, "override_username"), "Webhook"]).to_owned();
        let bot = self
            .contents
            .person(&format!("webhook of {}", user.to_lowercase()), name);
        self.contents.people[bot].role = Role::Bot;
        bot
    }

    fn text(&self, team: &str, post: &Value) -> String {
        let mut text = mentions::cleaned(
            post["props"]["whole_message"]
                .as_str()
                .filter(|_| self.is_ours)
                .unwrap_or_else(|| string(post, "message")),
        );
        if !self.is_ours {
            // Mattermost shows a card in a side panel.
            let card = mentions::cleaned(string(&post["props"], "card"));
            let parts = [text, card].map(|part| commonmark::to_markdown(&part));
            text = match parts {
                [text, card] if card.trim().is_empty() => text,
                parts => parts.join("\n"),
            };
            text = with_emoji_outside_code(&text);
            let attachments = payload::shown(
                &json!({"attachments": post["props"]["attachments"]}),
                Dialect::Markdown,
            );
            text = format!("{text}\n{}", mentions::cleaned(&attachments))
                .trim()
                .to_owned();
        }
        self.with_names(team, text)
    }

    /// Replaces emoji names in a field that Chatterbox shows as plain text.
    pub(super) fn plain(&self, text: &str) -> String {
        match self.is_ours {
            true => text.to_owned(),
            false => with_emoji_outside_code(text),
        }
    }

    /// Runs when all rooms and people are known, because a topic can name any of them.
    pub(super) fn convert_topics(&mut self) {
        for index in 0..self.contents.rooms.len() {
            let room = &self.contents.rooms[index];
            let team = room.id.split('/').next().unwrap_or_default();
            self.contents.rooms[index].topic = self.with_names(team, self.plain(&room.topic));
        }
    }

    /// Replaces `~channel` and `@user` with placeholders.
    fn with_names(&self, team: &str, mut text: String) -> String {
        if !self.is_ours {
            text = mentions::replace_after(&text, '~', |rest| {
                names(rest).find_map(|name| {
                    Some((
                        name.len(),
                        format!(
                            "#{}",
                            mentions::room(*self.contents.rooms_by_id.get(&room_id(team, name))?)
                        ),
                    ))
                })
            });
        }
        mentions::replace_after(&text, '@', |rest| {
            names(rest).find_map(|name| {
                let found = self
                    .contents
                    .people_by_id
                    .get(&name.to_lowercase())
                    .filter(|person| self.contents.people[**person].is_listed);
                let is_everyone = name == "channel" || name == "all" && !self.is_ours;
                let meant = found
                    .map(|person| mentions::person(*person))
                    .or_else(|| is_everyone.then(|| "room".to_owned()))?;
                Some((name.len(), format!("@{meant}")))
            })
        })
    }
}

fn with_emoji_outside_code(text: &str) -> String {
    let stretches = mentions::stretches(text).into_iter();
    stretches
        .map(|(text, is_code)| match is_code {
            true => text.to_owned(),
            false => with_emoji(text),
        })
        .collect()
}

/// The names with which a text may begin, the longest first: the dot in `@ann.` can end the sentence.
/// A remote user's name has a colon.
fn names(text: &str) -> impl Iterator<Item = &str> {
    [".-_:", ".-_"].into_iter().flat_map(move |signs| {
        let is_sign = move |c: char| signs.contains(c);
        let letters = text
            .chars()
            .take(NAME_BYTES_MAX + 1)
            .take_while(|c| c.is_alphanumeric() || is_sign(*c));
        let word = &text[..letters.map(char::len_utf8).sum::<usize>()];
        std::iter::successors(Some(word), move |word| word.strip_suffix(is_sign))
    })
}

fn missing_file(file: &Value) -> Attachment {
    let reason =
        proto::v1::missing_file::Reason::from_str_name(string(file, "reason")).unwrap_or_default();
    Attachment {
        name: tidy(string(file, "name")),
        content: Content::Absent(reason.into()),
        is_embedded: false,
    }
}
