//! Sends mails by SMTP.

use std::time::Duration;

use lettre::AsyncTransport as _;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, Message, SinglePart};
use lettre::transport::smtp;
use sha2::{Digest as _, Sha256};
use tokio::time::timeout;
use uuid::Uuid;

use crate::cooldown::Cooldown;
use crate::limits::{MAIL_QUESTION_PAUSE, MAIL_QUESTION_TIMEOUT};
use frames::ids::UserId;
use gateway_config::smtp::Smtp;
use gateway_core::errors::Error;

/// Sends mails of this installation.
#[derive(Clone, Debug)]
pub struct Mailer {
    pub smtp: Smtp,
    /// When a user last had a mail sent to an address that is not confirmed.
    asked: Cooldown,
}

/// A mail in plain text.
#[derive(Default)]
pub struct Mail<'a> {
    pub to: &'a str,
    pub subject: &'a str,
    pub body: String,
    /// Mails with the same identity get the same `Message-ID`, by which mailboxes drop a repetition.
    pub identity: Option<String>,
    /// The link that ends these mails.
    pub stop: Option<String>,
}

/// Why a mail was not sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// For admins: the cause and a remedy.
    pub error: String,
    /// The server has answered 4xx or not in time, cannot be reached, or refuses the login.
    pub is_temporary: bool,
}

impl Mailer {
    pub fn new(smtp: Smtp) -> Self {
        Self {
            smtp,
            asked: Cooldown::default(),
        }
    }

    /// `limit` is for the whole mail. The timeout of the transport covers only the setup of the TCP
    /// connection.
    pub async fn send(&self, mail: Mail<'_>, limit: Duration) -> Result<(), Failure> {
        let message = self.message(mail).ok_or_else(|| Failure {
            error: "The recipient is not an email address.".to_owned(),
            is_temporary: false,
        })?;
        match timeout(limit, self.smtp.transport.send(message)).await {
            Ok(sent) => sent.map(drop).map_err(|error| self.explain(&error)),
            Err(_) => Err(Failure {
                error: format!(
                    "The mail server did not respond within {} s. Check the host and port in \
                     smtp_url; port 465 needs smtps://.",
                    limit.as_secs()
                ),
                is_temporary: true,
            }),
        }
    }

    fn message(&self, mail: Mail<'_>) -> Option<Message> {
        // Not every mail server adds an id, and some providers refuse a mail without one.
        let id = match mail.identity {
            Some(identity) => Uuid::from_slice(&Sha256::digest(identity)[..16]).ok()?,
            None => Uuid::new_v4(),
        };
        let header = |name, value| HeaderValue::new(HeaderName::new_from_ascii_str(name), value);
        let mut message = Message::builder()
            .message_id(Some(format!("<{id}@{}>", self.smtp.from.email.domain())))
            .from(self.smtp.from.clone())
            .to(Mailbox::new(None, mail.to.parse().ok()?))
            .subject(mail.subject)
            // Out-of-office replies skip such mails (RFC 3834).
            .raw_header(header("Auto-Submitted", "auto-generated".to_owned()));
        if let Some(stop) = mail.stop {
            // Mail programs show a button for it, and call the address without a visit (RFC 8058).
            let one_click = "List-Unsubscribe=One-Click".to_owned();
            message = message
                .raw_header(header("List-Unsubscribe", format!("<{stop}>")))
                .raw_header(header("List-Unsubscribe-Post", one_click));
        }
        // A body without a declared character set counts as ASCII (RFC 2045, section 5.2).
        message.singlepart(SinglePart::plain(mail.body)).ok()
    }

    fn explain(&self, error: &smtp::Error) -> Failure {
        let mut cause = error.to_string();
        for secret in &self.smtp.secrets {
            cause = cause.replace(secret, "***");
        }
        // A mistake in `smtp_url` must lose no mail, although the server calls it permanent.
        let (remedy, is_temporary) = match error.status().map(u16::from) {
            Some(530 | 534 | 535 | 538) => ("Check the user and password in smtp_url.", true),
            Some(400..=499) => ("The server may accept the email later.", true),
            Some(_) => (
                "Check the recipient's address, and make sure that the server allows the \
                 sender in mail_from.",
                false,
            ),
            None if cause.contains("certificate") => (
                "Use the host name on the server's certificate in smtp_url, and add its \
                 certificate authority to this machine's trust store or to SSL_CERT_FILE.",
                true,
            ),
            None if cause.contains("STARTTLS") => (
                "Use a port with TLS, or add ?tls=none to smtp_url to send without encryption.",
                true,
            ),
            None if cause.contains("authentication mechanism") => (
                "The server does not offer authentication on this connection. Add \
                 ?tls=required to smtp_url, or remove the password.",
                true,
            ),
            // The library has no kind of error for an address that needs an extension.
            None if cause.contains("SMTPUTF8") => {
                ("Use an email address with only ASCII characters.", false)
            }
            None => (
                "Check the host, port and TLS mode in smtp_url. If the server's TLS is broken, \
                 ?tls=none sends without encryption.",
                true,
            ),
        };
        Failure {
            error: format!("Cannot deliver the email to the mail server: {cause}. {remedy}"),
            is_temporary,
        }
    }

    /// Sends an email while a request waits. The error is for an admin.
    pub async fn send_text(&self, to: &str, subject: &str, body: String) -> Result<(), String> {
        let mail = Mail {
            to,
            subject,
            body,
            ..Mail::default()
        };
        let sent = self.send(mail, MAIL_QUESTION_TIMEOUT).await;
        sent.map_err(|failure| failure.error)
            .inspect_err(|error| tracing::warn!(error, "cannot send an email"))
    }

    /// The address of the page, followed by `rest`.
    pub fn link(&self, rest: &str) -> String {
        format!("{}{rest}", self.smtp.page)
    }

    /// Whether the user may have a mail sent to an address that is not confirmed: it may be that of
    /// another person.
    pub fn may_ask(&self, user: UserId) -> bool {
        self.asked.try_start(user, MAIL_QUESTION_PAUSE)
    }
}

/// Checks the field `email` of a request.
pub fn mail_address(typed: &str) -> Result<String, Error> {
    let address: Result<lettre::Address, _> = typed.trim().parse();
    let address = address.map_err(|_| Error::bad_request("email: is not a valid email address"))?;
    Ok(address.to_string())
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;
    use crate::limits::MAIL_SEND_TIMEOUT;

    #[tokio::test]
    async fn stops_waiting_for_a_server_that_connects_and_stays_silent() {
        // The kernel completes the connection, although nothing accepts it.
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("smtp://{}", silent.local_addr().unwrap());
        let mailer =
            Mailer::new(Smtp::new(&url, "chat@example.org", "http://chat.example.org").unwrap());
        let mail = Mail {
            to: "ann@example.org",
            ..Mail::default()
        };
        let sending = mailer.send(mail, Duration::from_millis(100));
        let sent = timeout(Duration::from_secs(25), sending).await.unwrap();
        assert!(sent.unwrap_err().is_temporary);

        // A user waits for the question, so it must not wait as long as other mails may.
        let asking = mailer.send_text("ann@example.org", "Confirm", "link".to_owned());
        let asked = timeout(MAIL_SEND_TIMEOUT / 2, asking).await.unwrap();
        assert!(asked.unwrap_err().contains("did not respond within 8 s"));
    }
}
