//! Sends mails by SMTP.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lettre::message::header::{Header, HeaderName, HeaderValue};
use lettre::message::{Mailbox, Message, SinglePart};
use lettre::{AsyncSmtpTransport, AsyncTransport as _, Tokio1Executor};
use tokio::time::{Instant, timeout};
use uuid::Uuid;

use crate::features::notifications::mail::text;
use crate::shared::limits::{MAIL_QUESTION_PAUSE, MAIL_QUESTION_TIMEOUT, MAIL_SEND_TIMEOUT};
use frames::ids::UserId;

/// Sends mails of this installation.
#[derive(Clone, Debug)]
pub(crate) struct Mailer {
    transport: AsyncSmtpTransport<Tokio1Executor>,
    /// For a whole mail. The timeout of the transport covers only the setup of the TCP connection.
    send_timeout: Duration,
    from: Mailbox,
    /// Ends with a slash.
    pub(super) page: String,
    /// When a user last had a mail sent to an address that is not confirmed.
    asked: Arc<Mutex<HashMap<UserId, Instant>>>,
}

/// Why a mail was not sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The server has answered 4xx or not in time, or cannot be reached.
    Temporary,
    /// The same mail would fail again.
    Permanent,
}

/// Mail programs show a button for it, and call the address without a visit (RFC 8058).
#[derive(Clone)]
struct ListUnsubscribe(String);
#[derive(Clone)]
struct ListUnsubscribePost;

impl Header for ListUnsubscribe {
    fn name() -> HeaderName {
        HeaderName::new_from_ascii_str("List-Unsubscribe")
    }

    fn parse(text: &str) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        Ok(Self(text.to_owned()))
    }

    fn display(&self) -> HeaderValue {
        HeaderValue::new(Self::name(), format!("<{}>", self.0))
    }
}

impl Header for ListUnsubscribePost {
    fn name() -> HeaderName {
        HeaderName::new_from_ascii_str("List-Unsubscribe-Post")
    }

    fn parse(_: &str) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        Ok(Self)
    }

    fn display(&self) -> HeaderValue {
        HeaderValue::new(Self::name(), "List-Unsubscribe=One-Click".to_owned())
    }
}

impl Mailer {
    /// The error says what is wrong with the settings.
    pub(crate) fn new(smtp_url: &str, mail_from: &str, public_url: &str) -> Result<Self, String> {
        let transport = AsyncSmtpTransport::<Tokio1Executor>::from_url(smtp_url);
        // The error of the library may contain the password.
        let transport = transport.map_err(|_| {
            "must be smtps://USER:PASSWORD@HOST or smtp://HOST?tls=required".to_owned()
        })?;
        let from = mail_from.parse().map_err(|_| {
            "needs the setting mail_from, such as `Chat <chat@example.org>`".to_owned()
        })?;
        let page = public_url.trim_end_matches('/');
        if !page.starts_with("https://") && !page.starts_with("http://") {
            return Err("needs the setting public_url, such as https://chat.example.org/".into());
        }
        Ok(Self {
            transport: transport.build(),
            send_timeout: MAIL_SEND_TIMEOUT,
            from,
            page: format!("{page}/"),
            asked: Arc::default(),
        })
    }

    /// `stop`: the link that ends these mails, if there is one yet.
    pub(super) async fn send(
        &self,
        to: &str,
        subject: &str,
        body: String,
        stop: Option<String>,
    ) -> Result<(), Failure> {
        self.send_within(self.send_timeout, to, subject, body, stop)
            .await
    }

    async fn send_within(
        &self,
        limit: Duration,
        to: &str,
        subject: &str,
        body: String,
        stop: Option<String>,
    ) -> Result<(), Failure> {
        let Ok(to) = to.parse::<lettre::Address>() else {
            return Err(Failure::Permanent);
        };
        // Not every mail server adds an id, and some providers refuse a mail without one.
        let id = format!("<{}@{}>", Uuid::new_v4(), self.from.email.domain());
        let mut message = Message::builder()
            .message_id(Some(id))
            .from(self.from.clone())
            .to(Mailbox::new(None, to))
            .subject(subject);
        if let Some(stop) = stop {
            message = message
                .header(ListUnsubscribe(stop))
                .header(ListUnsubscribePost);
        }
        // A body without a declared character set counts as ASCII (RFC 2045, section 5.2).
        let Ok(message) = message.singlepart(SinglePart::plain(body)) else {
            return Err(Failure::Permanent);
        };
        let Ok(sent) = timeout(limit, self.transport.send(message)).await else {
            tracing::warn!("cannot send a mail: the mail server did not answer in time");
            return Err(Failure::Temporary);
        };
        let Err(error) = sent else {
            return Ok(());
        };
        tracing::warn!(%error, "cannot send a mail");
        // The library reports a mail that the server has no extension for as an error of the client.
        match error.is_permanent() || error.is_client() {
            true => Err(Failure::Permanent),
            false => Err(Failure::Temporary),
        }
    }

    /// Whether the user may have a mail sent to an address that is not confirmed: it may be that of
    /// another person.
    pub(crate) fn may_ask(&self, user: UserId) -> bool {
        let mut asked = self.asked.lock().unwrap_or_else(PoisonError::into_inner);
        asked.retain(|_, at| at.elapsed() < MAIL_QUESTION_PAUSE);
        let is_new = !asked.contains_key(&user);
        asked.entry(user).or_insert_with(Instant::now);
        is_new
    }

    /// Asks the owner of an address whether it is the user's.
    pub(crate) async fn confirm(
        &self,
        to: &str,
        language: &str,
        link: &str,
    ) -> Result<(), Failure> {
        let words = text::of(language);
        let body = (words.confirm)(&format!("{}{link}", self.page));
        self.send_within(MAIL_QUESTION_TIMEOUT, to, words.confirm_subject, body, None)
            .await
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn stops_waiting_for_a_server_that_connects_and_stays_silent() {
        // The kernel completes the connection, although nothing accepts it.
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("smtp://{}", silent.local_addr().unwrap());
        let mut mailer = Mailer::new(&url, "chat@example.org", "http://chat.example.org").unwrap();
        mailer.send_timeout = Duration::from_millis(100);
        let sending = mailer.send("ann@example.org", "Unread", String::new(), None);
        let sent = timeout(Duration::from_secs(25), sending).await;
        assert_eq!(sent.ok(), Some(Err(Failure::Temporary)));

        // A user waits for the question, so it must not wait as long as other mails may.
        mailer.send_timeout = MAIL_SEND_TIMEOUT;
        let asking = mailer.confirm("ann@example.org", "en", "link");
        let asked = timeout(MAIL_SEND_TIMEOUT / 2, asking).await;
        assert_eq!(asked.ok(), Some(Err(Failure::Temporary)));
    }
}
