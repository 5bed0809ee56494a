//! The JSON of a push message, which has three kinds of readers:
//!
//! - Browsers with Declarative Web Push show `notification` themselves if `web_push` is present.
//! - Other browsers pass the message to the service worker, which also shows `notification`.
//! - Other clients read `room`, `seq`, `title`, `body` and `count`, as docs/protocol.md describes.
//!
//! `ringing` marks an incoming huddle, which the service worker keeps on the screen.

use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::Notification;
use proto::v1::notification::Reason;
use serde_json::{Value, json};

use crate::limits::{PUSH_RING_TTL, PUSH_TTL};
use frames::NotificationLevel;
use frames::ids::{Slot, UserId};
use gateway_core::replicas::reads::Reads;
use gateway_shared::i18n::Language;

/// The value of `web_push` that marks a message as declarative.
const DECLARATIVE: u32 = 8030;

/// A notification about the messages of one room.
#[derive(Clone, Debug)]
pub(super) struct Payload {
    pub(super) room: u64,
    seq: u64,
    /// Empty if the user hides message previews.
    title: String,
    body: String,
    /// The number of messages that this notification covers.
    pub(super) count: u32,
    language: String,
    call: Option<Call>,
}

/// A huddle in a direct conversation that nobody has answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Call {
    Ringing { user: u64 },
    Missed,
}

impl Call {
    fn of(notification: &Notification) -> Option<Self> {
        let huddle = notification.huddle.as_ref()?;
        if notification.reason() != Reason::Direct || huddle.answered {
            return None;
        }
        if huddle.ended_ms > 0 {
            return Some(Self::Missed);
        }
        let age = Duration::from_millis(now_ms().saturating_sub(notification.timestamp_ms));
        let user = notification.user;
        (age < PUSH_RING_TTL).then_some(Self::Ringing { user })
    }
}

impl Payload {
    pub(super) fn new(notification: &Notification, count: u32) -> Self {
        let author = &notification.author_name;
        let title = match notification.room_name.as_str() {
            "" => author.clone(),
            room => format!("{author} · #{room}"),
        };
        let preferences = notification.preferences.as_ref();
        let hide_text = preferences.is_some_and(|preferences| preferences.hide_text);
        let shown = |text: String| if hide_text { String::new() } else { text };
        let language = preferences.map_or_else(String::new, |one| one.language.clone());
        let call = Call::of(notification);
        let body = match (call, &notification.huddle) {
            (Some(Call::Missed), _) => Language::of(&language).text("huddle.missed", &[]),
            (_, Some(_)) => Language::of(&language).text("huddle.started", &[]),
            (_, None) => proto::marks::removed(&notification.text),
        };
        Self {
            room: notification.room,
            seq: notification.seq,
            title: shown(title),
            body: shown(body),
            count,
            language,
            call,
        }
    }

    /// How long a push service keeps the notification for a device that is off.
    pub(super) fn ttl(&self) -> Duration {
        match self.call {
            Some(Call::Ringing { .. }) => PUSH_RING_TTL,
            _ => PUSH_TTL,
        }
    }

    pub(super) fn json(&self, app_url: Option<&str>, badge: Option<u64>) -> Value {
        let (room, seq, count) = (self.room, self.seq, self.count.to_string());
        let language = Language::of(&self.language);
        let text = |key| language.text(key, &[("count", &count), ("text", &self.body)]);
        let (title, body) = match (self.title.as_str(), self.count) {
            ("", _) => (text("push.hidden"), String::new()),
            (title, 1) => (title.to_owned(), self.body.clone()),
            (title, _) => (title.to_owned(), text("push.several")),
        };
        let afterwards = json!({"title": title, "body": body});
        let call_text = |key| (language.text(key, &[("name", &self.title)]), String::new());
        let (title, body) = match (self.call, self.title.is_empty()) {
            (Some(Call::Ringing { .. }), true) => call_text("huddle.incoming"),
            (Some(Call::Ringing { .. }), false) => call_text("huddle.calling"),
            (Some(Call::Missed), _) => (text("huddle.missed"), self.title.clone()),
            (None, _) => (title, body),
        };
        let mut message = json!({
            "room": room,
            "seq": seq,
            "title": self.title,
            "body": self.body,
            "count": self.count,
            "notification": {
                "title": title,
                "body": body,
                "lang": language.tag,
                "tag": format!("room-{room}"),
                "data": {"room": room, "seq": seq},
            },
        });
        if let Some(Call::Ringing { user }) = self.call {
            message["ringing"] = json!({"user": user, "afterwards": afterwards});
        }
        if let Some(app_url) = app_url {
            make_declarative(&mut message, &format!("{app_url}#/rooms/{room}/{seq}"));
        }
        if let Some(badge) = badge {
            // WebKit first shipped the count inside `notification`, and later moved it to the top level
            // (bugs.webkit.org/293457).
            message["app_badge"] = badge.into();
            message["notification"]["app_badge"] = badge.into();
        }
        message
    }
}

pub(super) fn test_message(language: &Language, app_url: Option<&str>) -> Value {
    let [title, body] = ["push.test.title", "push.test.body"].map(|key| language.text(key, &[]));
    let notification = json!({"title": title, "body": body, "lang": language.tag, "tag": "test"});
    let mut message = json!({"title": title, "body": body, "notification": notification});
    if let Some(app_url) = app_url {
        make_declarative(&mut message, app_url);
    }
    message
}

fn make_declarative(message: &mut Value, link: &str) {
    message["web_push"] = DECLARATIVE.into();
    message["notification"]["navigate"] = link.into();
    // Otherwise it would silently replace the previous notification with the same tag.
    message["notification"]["renotify"] = true.into();
}

/// The count for the app icon: unread mentions and direct messages, like `alerts` in the web app's
/// overview.ts. Returns `None` if the read fails, because the notification matters more than its count.
pub(super) async fn badge(reads: &Reads, user: UserId) -> Option<u64> {
    let mut count = 0;
    for room in reads.user_state(user, Slot(0)).await.ok()?.rooms {
        if !room.system && !room.hidden && room.level != NotificationLevel::Nothing {
            let in_threads = room.threads.iter().map(|one| u64::from(one.mentions));
            let in_room = room
                .without_threads
                .map_or(room.mentions, |one| one.mentions);
            count += u64::from(in_room) + in_threads.sum::<u64>();
        }
    }
    Some(count)
}

#[cfg(test)]
mod tests {
    use proto::limits::PUSH_APP_URL_BYTES_MAX;
    use proto::v1::NotificationPreferences;

    use super::*;

    fn notification(language: &str, hide_text: bool) -> Notification {
        let language = language.to_owned();
        Notification {
            author_name: "Ann".to_owned(),
            text: "secret".to_owned(),
            preferences: Some(NotificationPreferences {
                language,
                hide_text,
                ..Default::default()
            }),
            ..Default::default()
        }
    }

    #[test]
    fn counts_messages_in_the_language_of_the_reader() {
        let json = Payload::new(&notification("de", false), 3).json(None, None);
        assert_eq!(json["notification"]["body"], "3 neue Nachrichten: secret");
        assert_eq!(json["body"], "secret");
        for (count, title) in [(1, "Nouveau message"), (2, "2 nouveaux messages")] {
            let json = Payload::new(&notification("fr", true), count).json(None, None);
            assert_eq!(json["notification"]["title"], title);
            let text = json.to_string();
            assert!(!text.contains("secret") && !text.contains("Ann"), "{text}");
        }
    }

    #[test]
    fn removes_the_invisible_marks_of_converted_messages() {
        let mut converted = notification("en", false);
        converted.text = "\u{206a}# un\u{206b}*\u{206b}done".to_owned();
        let json = Payload::new(&converted, 1).json(None, None);
        assert_eq!(json["body"], "# un*done");
        assert_eq!(json["notification"]["body"], "# un*done");
    }

    #[test]
    fn the_longest_message_fits_the_limit_of_push_services() {
        let longest = Notification {
            room: 1 << 53,
            seq: 1 << 53,
            author_name: "🙂".repeat(32),
            room_name: "🙂".repeat(64),
            // JSON needs six bytes for a control character.
            text: "\u{1}".repeat(201),
            ..notification("ja", false)
        };
        let app_url = "a".repeat(PUSH_APP_URL_BYTES_MAX);
        let json = Payload::new(&longest, u32::MAX).json(Some(&app_url), Some(1 << 32));
        // RFC 8291, section 4.
        assert!(json.to_string().len() <= 3993);
    }
}
