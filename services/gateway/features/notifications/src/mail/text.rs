//! The texts of mails. Plain text: what people wrote cannot become anything else.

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
    /// The address of a reply, relative to the page, because opening the room does not show it.
    pub(crate) address: Option<String>,
}

pub(crate) struct Words {
    pub(crate) confirm_subject: &'static str,
    pub(crate) confirm: fn(link: &str) -> String,
    pub(crate) reminder_subject: fn(count: u32) -> String,
    pub(crate) test_subject: &'static str,
    pub(crate) test: &'static str,
    direct: &'static str,
    open: &'static str,
    stop: &'static str,
}

const ENGLISH: Words = Words {
    confirm_subject: "Confirm your email address",
    confirm: |link| {
        format!(
            "Someone asked to add this email address to a Chatterbox account. The address \
             will be used for signing in and for emails about unread messages.\n\nIf that was \
             you, open this link to confirm:\n{link}\n\nOtherwise, you can ignore this \
             email.\n"
        )
    },
    reminder_subject: |count| match count {
        1 => "You have an unread message".to_owned(),
        _ => format!("You have {count} unread messages"),
    },
    test_subject: "Test email",
    test: "An admin sent this test email from Chatterbox. Email delivery is working.",
    direct: "Direct messages",
    open: "Open Chatterbox",
    stop: "Unsubscribe from these emails",
};

const GERMAN: Words = Words {
    confirm_subject: "Bestätige deine E-Mail-Adresse",
    confirm: |link| {
        format!(
            "Jemand möchte diese E-Mail-Adresse zu einem Chatterbox-Konto hinzufügen. Sie \
             wird für die Anmeldung und für E-Mails zu ungelesenen Nachrichten \
             verwendet.\n\nWenn du das warst, öffne zur Bestätigung diesen \
             Link:\n{link}\n\nAndernfalls kannst du diese E-Mail ignorieren.\n"
        )
    },
    reminder_subject: |count| match count {
        1 => "Du hast eine ungelesene Nachricht".to_owned(),
        _ => format!("Du hast {count} ungelesene Nachrichten"),
    },
    test_subject: "Test-E-Mail",
    test: "Ein Admin hat den E-Mail-Versand von Chatterbox geprüft. Der Test war erfolgreich.",
    direct: "Direktnachrichten",
    open: "Chatterbox öffnen",
    stop: "Diese E-Mails abbestellen",
};

pub(crate) fn of(language: &str) -> &'static Words {
    match language.starts_with("de") {
        true => &GERMAN,
        false => &ENGLISH,
    }
}

impl Words {
    pub(crate) fn reminder(&self, unread: &[UnreadRoom], page: &str, stop: &str) -> String {
        let mut text = String::new();
        for UnreadRoom {
            room,
            count,
            messages,
        } in unread
        {
            let place = room
                .as_ref()
                .map_or_else(|| self.direct.to_owned(), |room| format!("#{room}"));
            text.push_str(&format!("{place} ({count})\n"));
            for UnreadMessage {
                author,
                body,
                address,
            } in messages
            {
                let body = body.replace('\n', "\n    ");
                text.push_str(&format!("  {author}: {body}\n"));
                if let Some(address) = address {
                    text.push_str(&format!("    {page}{address}\n"));
                }
            }
            text.push('\n');
        }
        text.push_str(&self.links(page, stop));
        text
    }

    /// For a user who hides who wrote what. It names no room either.
    pub(crate) fn reminder_without_text(&self, count: u32, page: &str, stop: &str) -> String {
        let summary = (self.reminder_subject)(count);
        format!("{summary}\n\n{}", self.links(page, stop))
    }

    fn links(&self, page: &str, stop: &str) -> String {
        format!("{}: {page}\n\n--\n{}: {stop}\n", self.open, self.stop)
    }
}
