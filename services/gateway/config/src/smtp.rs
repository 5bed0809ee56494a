//! Reads the settings for mails.
//!
//! Must hold: a password leaves this machine only inside TLS (RFC 8314, section 3), unless the
//! operator writes `tls=none`. Without a `tls` parameter, email is encrypted if the server offers STARTTLS.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use lettre::message::Mailbox;
use lettre::transport::smtp::SMTP_PORT;
use lettre::transport::smtp::client::{Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{AsyncSmtpTransport, Tokio1Executor};
use percent_encoding::percent_decode_str;
use reqwest::Url;

/// The mail server, and what each mail says about this installation.
#[derive(Clone)]
pub struct Smtp {
    pub transport: AsyncSmtpTransport<Tokio1Executor>,
    /// The password in the forms that errors must not show.
    pub secrets: Vec<String>,
    pub from: Mailbox,
    /// Ends with a slash.
    pub page: String,
}

impl std::fmt::Debug for Smtp {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Smtp").finish_non_exhaustive()
    }
}

/// Whether a text can be the setting `smtp_url`. The error of the library may contain the password.
pub(crate) fn is_url(text: &str) -> bool {
    parse(text)
        .is_some_and(|url| AsyncSmtpTransport::<Tokio1Executor>::from_url(url.as_str()).is_ok())
}

impl Smtp {
    /// `None` if email is not set up. Settings validation reports invalid values.
    pub fn new(smtp_url: &str, mail_from: &str, public_url: &str) -> Option<Self> {
        let url = parse(smtp_url)?;
        let mut transport = AsyncSmtpTransport::<Tokio1Executor>::from_url(url.as_str()).ok()?;
        if url.scheme() == "smtp" && url.query().is_none() && !turns_tls_off(smtp_url) {
            transport = transport.tls(opportunistic_tls(url.host_str()?)?);
        }
        // The library greets with the path of the URL if there is one.
        if url.path().len() <= 1 {
            transport = transport.hello_name(hello_name(ClientId::default(), public_url));
        }
        let from = mail_from.parse().ok()?;
        let page = public_url.trim_end_matches('/');
        Some(Self {
            transport: transport.build(),
            secrets: secrets(&url),
            from,
            page: format!("{page}/"),
        })
    }
}

/// The URL with the parameter `tls` that the mail library needs. `None`: it is no URL of a server.
fn parse(setting: &str) -> Option<Url> {
    let mut url: Url = setting.parse().ok()?;
    let is_loopback = crate::is_loopback(url.host_str()?);
    let (tls, starttls) = (parameter(&url, "tls"), parameter(&url, "starttls"));
    // Other programs spell it so, and ignoring it would send in clear what was meant not to be.
    let asks_for_tls = starttls.is_some_and(|value| !["false", "0", "no"].contains(&&*value));
    let needs_tls = asks_for_tls || (url.password().is_some() && !is_loopback);
    if url.scheme() == "smtp" && tls.is_none() && url.port().is_none() {
        // With the parameter, the library would choose another port.
        url.set_port(Some(SMTP_PORT)).ok()?;
    }
    let tls = match tls.as_deref() {
        None | Some("opportunistic") if needs_tls => Some("required"),
        Some("none") => None,
        other => other,
    };
    url.set_query(tls.map(|tls| format!("tls={tls}")).as_deref());
    Some(url)
}

fn parameter(url: &Url, name: &str) -> Option<String> {
    let found = url.query_pairs().find(|(key, _)| key == name);
    found.map(|(_, value)| value.to_ascii_lowercase())
}

fn turns_tls_off(setting: &str) -> bool {
    let url = setting.parse().ok();
    url.and_then(|url| parameter(&url, "tls")).as_deref() == Some("none")
}

/// Encrypts if the server offers it, with any certificate (RFC 7435). Verifying would only lock out relays with a
/// self-signed certificate: an attacker who can replace the certificate can also hide the offer.
fn opportunistic_tls(host: &str) -> Option<Tls> {
    let parameters = TlsParameters::builder(host.to_owned())
        .dangerous_accept_invalid_certs(true)
        .dangerous_accept_invalid_hostnames(true);
    parameters.build().ok().map(Tls::Opportunistic)
}

/// Strict servers refuse a greeting without a full domain (RFC 5321, section 2.3.5), and the host
/// name of a container is none.
fn hello_name(machine: ClientId, public_url: &str) -> ClientId {
    let is_full = matches!(&machine, ClientId::Domain(name) if name.contains('.'));
    let page = public_url.parse::<Url>().ok();
    match page.as_ref().and_then(Url::domain) {
        Some(domain) if !is_full && domain.contains('.') => ClientId::Domain(domain.to_owned()),
        _ => machine,
    }
}

/// The forms of the password that a server could quote in an error.
fn secrets(url: &Url) -> Vec<String> {
    let decode = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
    let Some(password) = url.password().map(decode) else {
        return Vec::new();
    };
    let plain = format!("\0{}\0{password}", decode(url.username()));
    vec![BASE64.encode(plain), BASE64.encode(&password), password]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn greets_with_the_domain_of_the_page_if_the_machine_has_none() {
        for (machine, page, expected) in [
            ("gateway-0", "https://chat.example.org/", "chat.example.org"),
            ("a.example.org", "https://example.org", "a.example.org"),
            ("gateway-0", "http://localhost:1050", "gateway-0"),
            ("gateway-0", "http://192.0.2.1", "gateway-0"),
        ] {
            let name = hello_name(ClientId::Domain(machine.to_owned()), page);
            assert_eq!(name.to_string(), expected);
        }
    }

    #[test]
    fn requires_tls_for_a_password_that_leaves_the_machine() {
        for (setting, expected) in [
            ("smtp://u:p@mail:587", "smtp://u:p@mail:587?tls=required"),
            ("smtp://u:p@mail", "smtp://u:p@mail:25?tls=required"),
            (
                "smtp://u:p@mail?tls=opportunistic",
                "smtp://u:p@mail?tls=required",
            ),
            ("smtp://u:p@mail?tls=none", "smtp://u:p@mail"),
            ("smtp://u:p@localhost:26", "smtp://u:p@localhost:26"),
            ("smtp://u:p@[::1]:26", "smtp://u:p@[::1]:26"),
            ("smtp://mail:26", "smtp://mail:26"),
            (
                "smtp://mail:26?starttls=true",
                "smtp://mail:26?tls=required",
            ),
            ("smtp://mail:26?starttls=false", "smtp://mail:26"),
            (
                "smtp://mail?tls=opportunistic",
                "smtp://mail?tls=opportunistic",
            ),
        ] {
            assert_eq!(parse(setting).map(String::from).as_deref(), Some(expected));
        }
        assert_eq!(parse("mail.example.org:25"), None);
    }
}
