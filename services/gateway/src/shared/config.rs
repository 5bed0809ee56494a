//! The settings of `gateway`.

use std::path::PathBuf;

use axum::http::HeaderName;
use lettre::message::Mailbox;
use ops::config::{ConfigErrors, Settings};
pub(crate) use outgoing::parse_network;
use reqwest::Url;

ops::settings! {
    pub struct Options {
        /// Address of the public HTTP server, host:port.
        pub listen: String = "127.0.0.1:1050".to_owned(),
        /// URL of the membership service, http://host:port.
        pub membership: String = "http://127.0.0.1:1051".to_owned(),
        /// Replicas to start from while the membership service is unreachable, each host:port.
        pub replicas: Vec<String> = Vec::new(),
        /// Address for metrics, host:port; off when empty.
        pub metrics: String = String::new(),
        /// Directory of ca.crt, tls.crt and tls.key for mutual TLS with the other services; plain
        /// text when empty.
        pub tls: PathBuf = PathBuf::new(),
        /// Name of this gateway in the cluster panel.
        pub name: String = "gateway".to_owned(),
        /// Origins under which a proxy publishes this gateway, such as `https://chat.example.org` or
        /// `https://*.example.org`. Only for proxies that forward neither Host nor X-Forwarded-Host.
        pub public_origins: Vec<String> = Vec::new(),
        /// Requests per second and user, sustained.
        #[range(1..=1_000_000)]
        pub sends_per_second: u32 = 10,
        /// Requests of a user in a burst.
        #[range(1..=1_000_000)]
        pub sends_burst: u32 = 20,
        /// New accounts per second on this gateway, sustained.
        #[range(1..=1_000_000)]
        pub sign_ups_per_second: u32 = 50,
        /// Password attempts per minute and account.
        #[range(1..=1_000_000)]
        pub sign_ins_per_minute: u32 = 10,
        /// Failed sign-ins per minute and IP address.
        #[range(1..=1_000_000)]
        pub sign_ins_per_minute_address: u32 = 60,
        /// Memory per password hash, in KiB. Lower values than the default are for tests only.
        pub argon2_memory_kib: u32 = 19 * 1024,
        /// Passes per password hash. Lower values than the default are for tests only.
        pub argon2_passes: u32 = 2,
        /// Networks of trusted proxies, such as 10.0.0.0/8. Limits per address then apply to the
        /// client's address in X-Forwarded-For.
        pub trusted_proxies: Vec<String> = Vec::new(),
        /// Header in which `trusted_proxies` name the client: X-Forwarded-For, Forwarded, or one
        /// with a single address, such as X-Real-IP. The proxy must overwrite or extend the one that
        /// a client sends.
        pub client_address_header: String = "X-Forwarded-For".to_owned(),
        /// Directory of tls.crt and tls.key for HTTPS on the public port; plain HTTP when empty.
        pub public_tls: PathBuf = PathBuf::new(),
        /// With `public_tls`: seconds for which browsers refuse plain HTTP after a visit, on all
        /// ports of the host name. 0 ends that.
        // A day: an operator who tries TLS on a host with other services can still go back.
        #[range(0..=63_072_000)]
        pub hsts_seconds: u32 = 86_400,
        /// Open connections to the public port, WebSockets included.
        #[range(1..=1_000_000)]
        pub connections: u32 = 19_000,
        /// Anonymous connections per IP address (IPv6: per /64). Each account can have as many of its own.
        #[range(1..=1_000_000)]
        pub connections_per_address: u32 = 1_000,
        /// Anonymous HTTP requests per second and IP address, sustained; twice as many in a burst.
        #[range(1..=1_000_000)]
        pub requests_per_second_address: u32 = 500,
        /// The same per account, for signed-in requests; 0: the value of `requests_per_second_address`.
        #[range(0..=1_000_000)]
        pub requests_per_second_account: u32 = 0,
        /// Size of a request's head in bytes, with its first line.
        // Lower limits reject browsers that have a few cookies of neighbouring sites.
        #[range(8 * 1024..=256 * 1024)]
        pub head_bytes: u32 = 16 * 1024,
        /// Number of header lines of a request.
        #[range(1..=1_000_000)]
        pub head_lines: u32 = 64,
        /// Milliseconds for a TLS handshake, and for the head of a request from its first byte.
        #[range(1..=1_000_000)]
        pub head_timeout_ms: u32 = 10_000,
        /// Milliseconds for the body of a request.
        #[range(1..=1_000_000)]
        pub body_timeout_ms: u32 = 10_000,
        /// Milliseconds between two requests on a connection.
        #[range(1..=1_000_000)]
        pub idle_timeout_ms: u32 = 75_000,
        /// The same for connections of `trusted_proxies`, if it is longer. It must exceed the time
        /// for which the proxy keeps connections, or requests fail now and then.
        // Google's load balancers keep them for 600 s, which cannot be changed.
        #[range(1..=1_000_000)]
        pub proxy_idle_timeout_ms: u32 = 620_000,
        /// Milliseconds for which a client may stop reading an answer.
        #[range(1..=1_000_000)]
        pub stall_timeout_ms: u32 = 30_000,
        /// Frames per second and WebSocket, sustained, in addition to `sends_per_second`.
        #[range(1..=1_000_000)]
        pub frames_per_second: u32 = 20,
        /// Frames of a WebSocket in a burst, in addition to `sends_burst`.
        // Marking all rooms as read, or reconnecting with a full outbox, takes a frame for each
        // room. The burst is smaller than the queue for a client's answers, so that a flood is
        // reported as one and not as a slow reader.
        #[range(1..=1_000_000)]
        pub frames_burst: u32 = 400,
        /// Open WebSockets per user.
        #[range(1..=1_000_000)]
        pub sockets_per_user: u32 = 16,
        /// Open WebSockets in total.
        #[range(1..=1_000_000)]
        pub sockets: u32 = 16_000,
        /// Size of a file in MiB; 0: no files can be sent.
        #[range(0..=4096)]
        pub file_mib: u32 = 1024,
        /// Size of all files of an account in MiB; 0: no limit.
        #[range(0..=1_000_000_000)]
        pub account_files_mib: u32 = 10 * 1024,
        /// Size of all files in MiB; 0: as much as the replicas' disks can hold.
        #[range(0..=1_000_000_000)]
        pub files_mib: u32 = 0,
        /// Size in MiB of an export that an owner imports on the page; 0: only operators can import.
        #[range(0..=1_000_000)]
        pub import_mib: u32 = 4096,
        /// Directory for that export and its sorted messages while the import runs; the system's for
        /// temporary files when empty.
        pub scratch_dir: String = String::new(),
        /// How push services reach the operator, `mailto:…` or `https://…`. Apple's service requires it.
        pub push_contact: String = String::new(),
        /// Mail server for invitations, new passwords and unread messages, such as smtps://USER:PASSWORD@mail.example.org
        /// or smtp://mail.example.org?tls=required; no mails when empty.
        pub smtp_url: String = String::new(),
        /// Sender of these mails, such as `Chat <chat@example.org>`.
        pub mail_from: String = String::new(),
        /// Address of the page, such as https://chat.example.org/, for mails, passkeys, providers of
        /// sign-in, bots for Slack, and late answers to slash commands. Another host name ends all
        /// passkeys.
        pub public_url: String = String::new(),
        /// Minutes for which a message stays unread before a mail about it.
        #[range(0..=10_080)]
        pub mail_after_minutes: u32 = 10,
        /// Hours between two mails to a person.
        #[range(0..=720)]
        pub mail_hours: u32 = 4,
        /// Networks besides the public internet that the gateway may send requests to for users, such
        /// as 10.1.2.0/24 for a program with slash commands, the pictures of a bot, a provider of
        /// sign-in or a directory.
        pub outgoing_networks: Vec<String> = Vec::new(),
        /// Networks besides the public internet whose pages get previews of links, such as 10.1.3.0/24
        /// for a wiki. Every user can then read the titles and pictures of all pages there.
        pub link_preview_networks: Vec<String> = Vec::new(),
        /// Proxy for push, outgoing webhooks, slash commands and previews of links, such as
        /// `http://USER:PASSWORD@proxy.example.org:3128`; none when empty. Requests to the networks above
        /// bypass it.
        pub outgoing_proxy: String = String::new(),
        /// Lets owners and admins kill, pause and isolate replicas that have the same setting. Not
        /// for production.
        pub demo: bool = false,
    }
}

impl Options {
    /// Where others reach the page, with a slash at its end. `None`: the settings do not say it.
    pub(crate) fn page_address(&self) -> Option<String> {
        let addresses = std::iter::once(&self.public_url).chain(&self.public_origins);
        let mut addresses = addresses.map(|address| address.trim_end_matches('/'));
        let is_web = |address: &&str| address.starts_with("http") && !address.contains('*');
        addresses.find(is_web).map(|address| format!("{address}/"))
    }

    /// `None`: `outgoing_proxy` is empty or invalid.
    pub(crate) fn proxy(&self) -> Option<Url> {
        // An unescaped `/`, `?` or `#` in a password makes the user's name the host.
        let is_bare =
            |url: &Url| url.path() == "/" && url.query().is_none() && url.fragment().is_none();
        web_url(&self.outgoing_proxy).filter(is_bare)
    }

    fn validate_mail(&self, errors: &mut ConfigErrors) {
        errors.check(
            super::smtp::is_url(&self.smtp_url),
            "smtp_url",
            "must be smtps://USER:PASSWORD@HOST or smtp://HOST?tls=required",
        );
        let (from, page) = (&self.mail_from, &self.public_url);
        errors.check(
            from.parse::<Mailbox>().is_ok(),
            "mail_from",
            format!("`{from}` must be the sender of mails, such as `Chat <chat@example.org>`"),
        );
        errors.check(
            web_url(page).is_some(),
            "public_url",
            format!(
                "`{page}` must be the address for links in mails, such as https://chat.example.org/"
            ),
        );
    }
}

impl Settings for Options {
    const PROGRAM: &'static str = "gateway";
    const PREFIX: &'static str = "CHATTERBOX_GATEWAY_";
    const SECRETS: &'static [&'static str] = &["smtp_url", "outgoing_proxy"];
    const ABOUT: &'static str =
        "Serves the page, its API and its WebSocket. Stores nothing itself.";

    fn validate(&self, errors: &mut ConfigErrors) {
        errors.check(
            self.argon2_memory_kib <= 1024 * 1024
                && self.argon2_passes <= 100
                && crate::shared::auth::passwords::params(
                    self.argon2_memory_kib,
                    self.argon2_passes,
                )
                .is_some(),
            "argon2_memory_kib",
            format!(
                "{} KiB with {} passes: must be 8 to 1048576 KiB and 1 to 100 passes",
                self.argon2_memory_kib, self.argon2_passes
            ),
        );
        errors.check(
            ops::net::host_and_port(&self.listen).is_some(),
            "listen",
            format!(
                "`{}` must be host:port, such as 127.0.0.1:1050",
                self.listen
            ),
        );
        let service = self
            .membership
            .strip_prefix("http://")
            .map(|rest| rest.trim_end_matches('/'));
        errors.check(
            service.and_then(ops::net::host_and_port).is_some(),
            "membership",
            format!("`{}` must be http://host:port", self.membership),
        );
        for replica in &self.replicas {
            errors.check(
                ops::net::host_and_port(replica).is_some(),
                "replicas",
                format!("`{replica}` must be host:port"),
            );
        }
        errors.check(
            !self.name.trim().is_empty() && self.name.len() <= 64,
            "name",
            "must have 1 to 64 bytes",
        );
        for origin in &self.public_origins {
            errors.check(
                crate::shared::auth::origin::is_valid_setting(origin),
                "public_origins",
                format!(
                    "`{origin}` must be scheme://host or scheme://host:port, without a path; a host \
                     may begin with `*.`"
                ),
            );
        }
        errors.check(
            parse_header(&self.client_address_header).is_some(),
            "client_address_header",
            format!(
                "`{}` is not the name of a header",
                self.client_address_header
            ),
        );
        for (setting, networks) in [
            ("trusted_proxies", &self.trusted_proxies),
            ("outgoing_networks", &self.outgoing_networks),
            ("link_preview_networks", &self.link_preview_networks),
        ] {
            for network in networks {
                errors.check(
                    parse_network(network).is_some(),
                    setting,
                    format!("`{network}` must be a network or an address, such as 10.0.0.0/8"),
                );
            }
        }
        errors.check(
            self.outgoing_proxy.is_empty() || self.proxy().is_some(),
            "outgoing_proxy",
            "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, or the same with https; \
             write special characters of the password as %XX",
        );
        let page = &self.public_url;
        errors.check(
            !page.contains(|c: char| c.is_whitespace() || c == '#' || c == '?'),
            "public_url",
            format!("`{page}` must have no space, ? or #, such as https://chat.example.org/"),
        );
        if !self.smtp_url.is_empty() {
            self.validate_mail(errors);
        }
        let contact = &self.push_contact;
        errors.check(
            ["", "mailto:", "https://"]
                .iter()
                .any(|begin| contact.starts_with(begin) && begin.is_empty() == contact.is_empty()),
            "push_contact",
            format!("`{contact}` must begin with mailto: or https://"),
        );
    }
}

fn web_url(text: &str) -> Option<Url> {
    let is_web = text.starts_with("http://") || text.starts_with("https://");
    text.parse().ok().filter(|_| is_web)
}

pub(crate) fn parse_header(name: &str) -> Option<HeaderName> {
    name.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn errors(options: &Options) -> String {
        let mut errors = ConfigErrors::new(Options::PROGRAM);
        options.validate_all(&mut errors);
        errors.to_string()
    }

    #[test]
    fn manual_is_up_to_date() -> std::io::Result<()> {
        ops::config::check_manual::<Options>()
    }

    #[test]
    fn reports_all_errors_at_once() {
        let report = errors(&Options {
            listen: "nonsense".to_owned(),
            membership: "ftp://x".to_owned(),
            public_origins: vec!["chat.example.org".to_owned()],
            sockets: 0,
            ..Options::default()
        });
        for key in [
            "listen",
            "nonsense",
            "membership",
            "public_origins",
            "sockets",
        ] {
            assert!(report.contains(key), "{key}: {report}");
        }
    }

    #[test]
    fn reports_each_setting_under_its_own_name_without_passwords() {
        let report = errors(&Options {
            smtp_url: "imap://ann:hunter2@mail.example.org".to_owned(),
            mail_from: "Chat".to_owned(),
            outgoing_proxy: "http://ann:1/hunter2@proxy.example.org".to_owned(),
            ..Options::default()
        });
        for key in ["smtp_url", "mail_from", "public_url", "outgoing_proxy"] {
            assert!(report.contains(&format!("- {key}: ")), "{key}: {report}");
        }
        assert!(!report.contains("hunter2"), "{report}");
        let report = errors(&Options {
            public_url: "https://chat.example.org/ ".to_owned(),
            ..Options::default()
        });
        assert!(report.contains("- public_url: "), "{report}");
    }

    #[test]
    fn has_valid_defaults() {
        let mut errors = ConfigErrors::new(Options::PROGRAM);
        Options::default().validate_all(&mut errors);
        assert!(errors.is_empty(), "{errors}");
    }
}
