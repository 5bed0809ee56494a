//! Lists unread messages in an email. It is plain text, so messages are never interpreted as markup.

use gateway_shared::i18n::Language;

/// Unread messages of a room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UnreadRoom {
    /// `None`: a direct room.
    pub(crate) room: Option<String>,
    pub(crate) count: u32,
    /// The latest ones.
    pub(crate) messages: Vec<UnreadMessage>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UnreadMessage {
    pub(crate) author: String,
    pub(crate) body: String,
    /// The key of the text that replaces the body of a huddle's message.
    pub(crate) huddle: Option<&'static str>,
    /// The address of a reply, relative to the page, because opening the room does not show it.
    pub(crate) address: Option<String>,
}

pub(super) fn list(language: &Language, unread: &[UnreadRoom], page: &str) -> String {
    let mut text = String::new();
    for room in unread {
        let place = match &room.room {
            Some(name) => format!("#{name}"),
            None => language.text("unread.direct", &[]),
        };
        text.push_str(&format!("{place} ({})\n", room.count));
        for message in &room.messages {
            let body = match message.huddle {
                Some(key) => language.text(key, &[]),
                None => proto::marks::removed(&message.body).replace('\n', "\n    "),
            };
            text.push_str(&format!("  {}: {body}\n", message.author));
            if let Some(address) = &message.address {
                text.push_str(&format!("    {page}{address}\n"));
            }
        }
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_the_invisible_marks_of_converted_messages() {
        let room = UnreadRoom {
            room: Some("general".to_owned()),
            count: 1,
            messages: vec![UnreadMessage {
                author: "Ann".to_owned(),
                body: "\u{206a}# un\u{206b}*\u{206b}done".to_owned(),
                huddle: None,
                address: None,
            }],
        };
        let text = list(Language::of("en"), &[room], "");
        assert_eq!(text, "#general (1)\n  Ann: # un*done\n\n");
    }
}
