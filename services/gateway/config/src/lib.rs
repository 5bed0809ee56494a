//! The settings of `gateway`, and their validation.

pub mod smtp;

use std::net::IpAddr;
use std::path::PathBuf;

use argon2::Params;
use lettre::message::Mailbox;
use ops::config::{ConfigErrors, Settings};
pub use outgoing::parse_network;
use reqwest::Url;
use reqwest::header::HeaderName;

ops::settings! {
    pub struct Options {
        /// Listen address of the public HTTP server, as host:port.
        pub listen: String = "127.0.0.1:1050".to_owned(),
        /// URL of the membership service, as http://host:port.
        pub membership: String = "http://127.0.0.1:1051".to_owned(),
        /// Replicas to contact at startup if the membership service is unreachable, each as
        /// host:port.
        pub replicas: Vec<String> = Vec::new(),
        /// Listen address for metrics, as host:port. If empty, metrics are not served.
        pub metrics: String = String::new(),
        /// Directory containing ca.crt, tls.crt and tls.key for mutual TLS with the other services.
        /// If empty, this traffic is not encrypted.
        pub tls: PathBuf = PathBuf::new(),
        /// Name of this gateway in the web app's server status.
        pub name: String = "gateway".to_owned(),
        /// Origins at which users reach this gateway through a proxy, such as
        /// `https://chat.example.org` or `https://*.example.org`. Needed only if the proxy forwards
        /// neither Host nor X-Forwarded-Host.
        pub public_origins: Vec<String> = Vec::new(),
        /// Sustained rate limit for each account, in messages and other writes per second.
        #[range(1..=1_000_000)]
        pub sends_per_second: u32 = 10,
        /// Maximum number of writes that an account can send in a burst.
        #[range(1..=1_000_000)]
        pub sends_burst: u32 = 20,
        /// Maximum rooms that one account can create per hour, including group direct messages.
        #[range(1..=1_000_000)]
        pub rooms_per_hour: u32 = 200,
        /// Maximum members that one account can add to rooms per hour.
        #[range(1..=1_000_000)]
        pub added_members_per_hour: u32 = 5_000,
        /// Sustained rate limit for sign-ups on this gateway, in accounts per second.
        #[range(1..=1_000_000)]
        pub sign_ups_per_second: u32 = 50,
        /// Maximum password attempts per minute for each account. One IP address can fail two thirds
        /// of them. Devices that have used the account get the same number again.
        #[range(1..=1_000_000)]
        pub sign_ins_per_minute: u32 = 10,
        /// Maximum failed sign-ins per minute from each IP address.
        #[range(1..=1_000_000)]
        pub sign_ins_per_minute_address: u32 = 60,
        /// Memory used to hash a password, in KiB. Use values below the default only in tests.
        pub argon2_memory_kib: u32 = 19 * 1024,
        /// Number of passes used to hash a password. Use values below the default only in tests.
        pub argon2_passes: u32 = 2,
        /// Networks of trusted reverse proxies, such as 10.0.0.0/8. For requests from these
        /// proxies, per-address limits apply to the client IP address in `client_address_header`.
        /// If empty, a gateway that listens only on loopback trusts 127.0.0.1 and `::1`.
        pub trusted_proxies: Vec<String> = Vec::new(),
        /// Header in which trusted proxies send the client's IP address: X-Forwarded-For,
        /// Forwarded, or a single-address header such as X-Real-IP. The proxy must overwrite or
        /// append to any value that the client sends.
        pub client_address_header: String = "X-Forwarded-For".to_owned(),
        /// Directory containing tls.crt and tls.key for HTTPS on the public port. If empty, the
        /// port serves plain HTTP.
        pub public_tls: PathBuf = PathBuf::new(),
        /// HSTS max-age in seconds, used when `public_tls` is set. For this long after a visit,
        /// browsers require HTTPS on every port of the host name. 0 clears the policy.
        // A day: an operator who tries TLS on a host with other services can still go back.
        #[range(0..=63_072_000)]
        pub hsts_seconds: u32 = 86_400,
        /// Closes the public port while this gateway is isolated, so that browsers try another DNS
        /// record. Leave it off behind a load balancer.
        pub dns_failover: bool = false,
        /// Maximum open connections to the public port, including WebSockets. If the open file limit
        /// is too low for that, the gateway lowers this setting, `sockets` and `connections_per_address`.
        #[range(1..=1_000_000)]
        pub connections: u32 = 19_000,
        /// Maximum anonymous connections per IP address (per /64 for IPv6). The same limit applies
        /// separately to each signed-in account.
        #[range(1..=1_000_000)]
        pub connections_per_address: u32 = 1_000,
        /// Sustained rate limit for anonymous HTTP requests from each IP address, in requests per
        /// second. Bursts of twice this number are allowed.
        #[range(1..=1_000_000)]
        pub requests_per_second_address: u32 = 500,
        /// Sustained rate limit for HTTP requests from each signed-in account, in requests per
        /// second. Bursts of twice this number are allowed. 0 uses the value of
        /// `requests_per_second_address`.
        #[range(0..=1_000_000)]
        pub requests_per_second_account: u32 = 0,
        /// Maximum combined size of the request line and headers, in bytes.
        // Lower limits reject browsers that have a few cookies of neighbouring sites.
        #[range(8 * 1024..=256 * 1024)]
        pub head_bytes: u32 = 16 * 1024,
        /// Maximum number of headers in a request.
        #[range(1..=1_000_000)]
        pub head_lines: u32 = 64,
        /// Timeout in milliseconds for a TLS handshake. Also limits the time from a request's first
        /// byte to the end of its headers.
        #[range(1..=1_000_000)]
        pub head_timeout_ms: u32 = 10_000,
        /// Timeout in milliseconds for receiving a request body.
        #[range(1..=1_000_000)]
        pub body_timeout_ms: u32 = 10_000,
        /// How long a connection may stay idle between requests, in milliseconds.
        #[range(1..=1_000_000)]
        pub idle_timeout_ms: u32 = 75_000,
        /// Idle timeout in milliseconds for connections from `trusted_proxies`, used if it is
        /// longer than `idle_timeout_ms`. Set it higher than the proxy's keep-alive timeout, or
        /// requests will fail intermittently.
        // Google's load balancers keep them for 600 s, which cannot be changed.
        #[range(1..=1_000_000)]
        pub proxy_idle_timeout_ms: u32 = 620_000,
        /// How long a client may pause while reading a response, in milliseconds.
        #[range(1..=1_000_000)]
        pub stall_timeout_ms: u32 = 30_000,
        /// Sustained frames per second allowed on each WebSocket, in addition to
        /// `sends_per_second`.
        #[range(1..=1_000_000)]
        pub frames_per_second: u32 = 20,
        /// Frames allowed in a burst on each WebSocket, in addition to `sends_burst`.
        // Marking all rooms as read, or reconnecting with a full outbox, takes a frame for each
        // room. The burst is smaller than the queue for a client's answers, so that a flood is
        // reported as one and not as a slow reader.
        #[range(1..=1_000_000)]
        pub frames_burst: u32 = 400,
        /// Maximum open WebSockets per user.
        #[range(1..=1_000_000)]
        pub sockets_per_user: u32 = 16,
        /// Maximum open WebSockets on this gateway.
        #[range(1..=1_000_000)]
        pub sockets: u32 = 16_000,
        /// Maximum file size in MiB. 0 disables file uploads.
        #[range(0..=4096)]
        pub file_mib: u32 = 1024,
        /// File storage limit per account, in MiB. 0 means no limit.
        #[range(0..=1_000_000_000)]
        pub account_files_mib: u32 = 10 * 1024,
        /// Total file storage limit in MiB. With 0, storage is limited only by the replicas' disk
        /// space.
        #[range(0..=1_000_000_000)]
        pub files_mib: u32 = 0,
        /// Maximum size in MiB of an export that an owner can import in the web app. With 0, only
        /// operators can import.
        #[range(0..=1_000_000)]
        pub import_mib: u32 = 4096,
        /// Directory for temporary files during an import: the uploaded export and its sorted
        /// messages. If empty, the system's temporary directory is used.
        pub scratch_dir: String = String::new(),
        /// Operator contact sent to push services, as `mailto:…` or `https://…`. Apple's push
        /// service requires it.
        pub push_contact: String = String::new(),
        /// SMTP server for invitations, password resets and emails about unread messages, such as
        /// smtps://USER:PASSWORD@mail.example.org or smtp://mail.example.org?tls=required. If
        /// empty, email is disabled.
        pub smtp_url: String = String::new(),
        /// Sender address for emails, such as `Chat <chat@example.org>`.
        pub mail_from: String = String::new(),
        /// Public URL of the web app, such as https://chat.example.org/. Used for emails, passkeys,
        /// single sign-on (SSO), Slack bots and delayed responses to slash commands. Changing the
        /// host name invalidates all passkeys.
        pub public_url: String = String::new(),
        /// How many minutes a message must stay unread before an email notification is sent.
        #[range(0..=10_080)]
        pub mail_after_minutes: u32 = 10,
        /// Minimum number of hours between email notifications to the same user.
        #[range(0..=720)]
        pub mail_hours: u32 = 4,
        /// How long a problem of the cluster must last before owners are told, in seconds. An outage
        /// takes a fifth of this time, and a risk such as a missing backup twelve times as long.
        #[range(1..=86_400)]
        pub problem_after_seconds: u32 = 300,
        /// Private networks that the gateway may connect to, such as 10.1.2.0/24. Needed for
        /// integrations, bot images, identity providers and LDAP servers that are not on the public
        /// internet.
        pub outgoing_networks: Vec<String> = Vec::new(),
        /// Private networks for which link previews are allowed, such as 10.1.3.0/24 for an
        /// internal wiki. Every user can then see the title and preview image of any page on these
        /// networks.
        pub link_preview_networks: Vec<String> = Vec::new(),
        /// HTTP proxy for push notifications, outgoing webhooks, slash commands, link previews, bot images and SSO,
        /// such as `http://USER:PASSWORD@proxy.example.org:3128`. If empty, no proxy is used.
        /// Requests to `outgoing_networks` and `link_preview_networks` bypass the proxy.
        pub outgoing_proxy: String = String::new(),
        /// TURN and STUN servers for huddles, such as `turn:turn.example.org:3478` and
        /// `turns:turn.example.org:443?transport=tcp`. If empty, browsers can only connect directly.
        pub turn_urls: Vec<String> = Vec::new(),
        /// The TURN server's shared secret (`static-auth-secret` in coturn).
        pub turn_secret: String = String::new(),
        /// Lets owners and admins kill, pause and isolate replicas that also have `demo` enabled.
        /// Do not use in production.
        pub demo: bool = false,
        /// Lets browsers on localhost sign up without a link, until an owner chooses who can join.
        /// Only for a gateway that other machines cannot reach. `CHATTERBOX_TRIAL` also sets it.
        pub trial: bool = false,
    }
}

impl Options {
    /// Where others reach the page, with a slash at its end. `None`: the settings do not say it.
    pub fn page_address(&self) -> Option<String> {
        let mut addresses = std::iter::once(&self.public_url).chain(&self.public_origins);
        let address = addresses.find(|address| is_page_url(address))?;
        Some(format!("{}/", address.trim_end_matches('/')))
    }

    /// Whether `public_url` is set to a value that [`Self::page_address`] cannot use.
    pub fn ignores_public_url(&self) -> bool {
        !self.public_url.is_empty() && !is_page_url(&self.public_url)
    }

    /// Whether only this machine can reach the public port.
    pub fn listens_on_loopback(&self) -> bool {
        ops::net::host_and_port(&self.listen).is_some_and(|(host, _)| is_loopback(host))
    }

    /// Lowers the connection limits to fit the open file limit, and returns whether that was necessary. A
    /// gateway without a free file descriptor could neither accept a client nor reach a replica.
    pub fn fit_connections(&mut self, open_files: u64) -> bool {
        let open_files = u32::try_from(open_files).unwrap_or(u32::MAX);
        // The rest is for connections to replicas, push services and integrations.
        let connections = open_files - (open_files / 4).min(1000);
        if self.connections <= connections {
            return false;
        }
        self.connections = connections;
        // Neither WebSockets nor one client may take all connections.
        self.sockets = self.sockets.min(connections - connections / 6);
        self.connections_per_address = self.connections_per_address.min(connections / 2);
        true
    }

    /// `None`: `outgoing_proxy` is empty or invalid.
    pub fn proxy(&self) -> Option<Url> {
        // An unescaped `/`, `?` or `#` in a password makes the user's name the host.
        let is_bare =
            |url: &Url| url.path() == "/" && url.query().is_none() && url.fragment().is_none();
        web_url(&self.outgoing_proxy).filter(is_bare)
    }

    fn validate_turn(&self, errors: &mut ConfigErrors) {
        for url in &self.turn_urls {
            errors.check(
                is_ice_url(url),
                "turn_urls",
                format!("`{url}` must be turn:HOST:PORT, turns:HOST:PORT or stun:HOST:PORT; a TURN URL can end with ?transport=tcp, and turn: also with ?transport=udp"),
            );
        }
        errors.check(
            !self.turn_secret.trim().is_empty() || !self.turn_urls.iter().any(|url| url.starts_with("turn")),
            "turn_secret",
            "must be set to the TURN server's static-auth-secret, because turn_urls has a TURN server",
        );
    }

    fn validate_mail(&self, errors: &mut ConfigErrors) {
        errors.check(
            smtp::is_url(&self.smtp_url),
            "smtp_url",
            "must be smtps://USER:PASSWORD@HOST or smtp://HOST?tls=required",
        );
        let (from, page) = (&self.mail_from, &self.public_url);
        errors.check(
            from.parse::<Mailbox>().is_ok(),
            "mail_from",
            format!("`{from}` must be a sender address, such as `Chat <chat@example.org>`"),
        );
        errors.check(
            web_url(page).is_some(),
            "public_url",
            format!(
                "`{page}` must be the web app's URL for links in emails, such as \
                 https://chat.example.org/"
            ),
        );
    }
}

/// RFC 7064 and RFC 7065. A browser cannot start any call if one of its URLs is invalid.
fn is_ice_url(url: &str) -> bool {
    let (scheme, rest) = url.split_once(':').unwrap_or_default();
    let (authority, query) = rest
        .split_once('?')
        .map_or((rest, None), |(a, b)| (a, Some(b)));
    let has_valid_query = match scheme {
        "turn" => matches!(query, None | Some("transport=udp" | "transport=tcp")),
        "turns" => matches!(query, None | Some("transport=tcp")),
        "stun" => query.is_none(),
        _ => return false,
    };
    has_valid_query
        && authority
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-._:[]".contains(c))
        && !authority.ends_with(':')
        && web_url(&format!("http://{authority}")).is_some_and(|url| url.port() != Some(0))
}

impl Settings for Options {
    const PROGRAM: &'static str = "gateway";
    const PREFIX: &'static str = "CHATTERBOX_GATEWAY_";
    const GLOBAL: &'static [&'static str] = &["trial"];
    const SECRETS: &'static [&'static str] = &["smtp_url", "outgoing_proxy", "turn_secret"];
    const ABOUT: &'static str =
        "Serves the web app, the HTTP API and WebSockets. Stores no data itself.";

    fn validate(&self, errors: &mut ConfigErrors) {
        self.validate_turn(errors);
        errors.check(
            self.argon2_memory_kib <= 1024 * 1024
                && self.argon2_passes <= 100
                && argon2_params(self.argon2_memory_kib, self.argon2_passes).is_some(),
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
                is_valid_origin(origin),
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
                "`{}` is not a valid header name",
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
                    format!("`{network}` must be an IP address or a network such as 10.0.0.0/8"),
                );
            }
        }
        errors.check(
            self.outgoing_proxy.is_empty() || self.proxy().is_some(),
            "outgoing_proxy",
            "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT (https also works); \
             percent-encode special characters in the password as %XX",
        );
        let page = &self.public_url;
        errors.check(
            !page.contains(|c: char| c.is_whitespace() || c == '#' || c == '?'),
            "public_url",
            format!(
                "`{page}` must be a URL without spaces, ? or #, such as https://chat.example.org/"
            ),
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

/// Whether a host name or IP address, as a URL has it, is this machine's own.
pub fn is_loopback(host: &str) -> bool {
    let address = host.trim_matches(['[', ']']).parse();
    host.eq_ignore_ascii_case("localhost") || address.is_ok_and(|ip: IpAddr| ip.is_loopback())
}

fn web_url(text: &str) -> Option<Url> {
    let is_web = text.starts_with("http://") || text.starts_with("https://");
    text.parse().ok().filter(|_| is_web)
}

fn is_page_url(text: &str) -> bool {
    web_url(text).is_some() && !text.contains('*')
}

/// Whether a value of `public_origins` is valid: `https://chat.example.org`, with a port if it is
/// not the default one, or `https://*.example.org` for all hosts below a domain.
pub fn is_valid_origin(configured: &str) -> bool {
    let Some(("http" | "https", authority)) = configured.split_once("://") else {
        return false;
    };
    let host = authority.strip_prefix("*.").unwrap_or(authority);
    !host.is_empty() && !host.contains(['/', '*'])
}

/// The cost of a password hash; `None` if argon2 does not support it.
pub fn argon2_params(memory_kib: u32, passes: u32) -> Option<Params> {
    Params::new(memory_kib, passes, 1, None).ok()
}

/// `None` if the text is not a valid header name.
pub fn parse_header(name: &str) -> Option<HeaderName> {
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
    fn accepts_only_turn_urls_that_browsers_do() {
        let errors_of = |url: &str, secret: &str| {
            errors(&Options {
                turn_urls: vec![url.to_owned()],
                turn_secret: secret.to_owned(),
                ..Options::default()
            })
        };
        for url in [
            "turn:a.example",
            "turns:a.example:443?transport=tcp",
            "turn:[2001:db8::1]:3478",
        ] {
            assert!(!errors_of(url, "secret").contains("turn_"), "{url}");
            assert!(errors_of(url, "").contains("turn_secret"), "{url}");
        }
        assert!(!errors_of("stun:a.example:3478", "").contains("turn_"));
        for url in [
            "a.example:3478",
            "turn://a.example",
            "turn:",
            "turn:a:99999",
            "turn:me@a",
            "turn:türn.example",
            "turns:a?transport=udp",
            "stun:a?transport=udp",
        ] {
            assert!(errors_of(url, "secret").contains(url), "{url}");
        }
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
    fn replaces_an_unusable_public_url_with_the_first_exact_origin() {
        for (public_url, expected, is_ignored) in [
            ("https://a.test/chat", "https://a.test/chat/", false),
            ("http://[::1]:1050/", "http://[::1]:1050/", false),
            ("", "https://b.test/", false),
            ("a.test", "https://b.test/", true),
            ("httpd.a.test", "https://b.test/", true),
            ("https://*.a.test", "https://b.test/", true),
        ] {
            let options = Options {
                public_url: public_url.to_owned(),
                public_origins: vec!["https://*.b.test".to_owned(), "https://b.test".to_owned()],
                ..Options::default()
            };
            assert_eq!(options.page_address().as_deref(), Some(expected));
            assert_eq!(options.ignores_public_url(), is_ignored, "{public_url}");
        }
    }

    #[test]
    fn has_valid_defaults() {
        let mut errors = ConfigErrors::new(Options::PROGRAM);
        Options::default().validate_all(&mut errors);
        assert!(errors.is_empty(), "{errors}");
    }
}
