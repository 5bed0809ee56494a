//! Creates and validates a server's entry in the roster.

use std::net::{IpAddr, Ipv6Addr};

use anyhow::{bail, ensure};
use cluster_client::local::roster;
use proto::v1::RosterServer;
use tls::Pin;

/// A gateway's name has at most 64 bytes: that of its server, and perhaps a number.
const NAME_BYTES_MAX: usize = 60;
const HOST_BYTES_MAX: usize = 200;
/// Enough for two certificates, as during a rotation of the CA.
const AUTHORITY_BYTES_MAX: usize = 8 * 1024;

/// The id of a server whose CA has this pin.
pub(crate) fn id(pin: Pin) -> String {
    roster::hex(pin.0.get(..16).unwrap_or_default())
}

pub(crate) fn zone(text: &str) -> anyhow::Result<String> {
    proto::placement::check_zone(text).map_err(anyhow::Error::msg)?;
    Ok(text.to_owned())
}

/// Parses the name of a server.
pub(crate) fn name(text: &str) -> anyhow::Result<String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
    ensure!(
        text.len() <= NAME_BYTES_MAX && text.chars().all(is_allowed),
        "use at most {NAME_BYTES_MAX} letters, digits, dots, hyphens and underscores"
    );
    Ok(text.to_owned())
}

/// Parses a host name or an IP address. An IPv6 address gets brackets, so that a port can follow.
pub(crate) fn host(text: &str) -> anyhow::Result<String> {
    let bare = text.trim_start_matches('[').trim_end_matches(']');
    match bare.parse::<IpAddr>().map(|address| address.to_canonical()) {
        Ok(address) if address.is_unspecified() => bail!("other servers cannot connect to {text}"),
        Ok(IpAddr::V6(address)) => Ok(format!("[{address}]")),
        Ok(address) => Ok(address.to_string()),
        Err(_) => dns_name(text),
    }
}

/// Parses a DNS name.
pub(crate) fn dns_name(text: &str) -> anyhow::Result<String> {
    let name = text.strip_suffix('.').unwrap_or(text).to_ascii_lowercase();
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-';
    let is_label = |label: &str| (1..=63).contains(&label.len()) && label.chars().all(is_allowed);
    ensure!(
        name.len() <= HOST_BYTES_MAX && name.split('.').all(is_label),
        "use a name such as chat.example.org, without a scheme, a port or a path, and in its \
         ASCII form (xn--…) if it has other letters"
    );
    Ok(name)
}

/// Parses `HOST` or `HOST:PORT` into `host:port`.
pub(crate) fn address(text: &str, default_port: u16) -> anyhow::Result<String> {
    let with_port = ops::net::host_and_port(text).filter(|_| text.parse::<Ipv6Addr>().is_err());
    let (name, port) = with_port.unwrap_or((text, default_port));
    Ok(format!("{}:{port}", host(name)?))
}

/// Checks an entry that came over the network.
pub(crate) fn check(server: &RosterServer) -> anyhow::Result<()> {
    ensure!(!name(&server.name)?.is_empty(), "the name is empty");
    zone(&server.zone)?;
    ensure!(host(&server.host)? == server.host, "invalid host");
    ensure!((2..=65_535).contains(&server.port), "invalid port");
    server.public_host.parse::<IpAddr>()?;
    ensure!(
        server.authority.len() <= AUTHORITY_BYTES_MAX
            && Pin::of_authorities(&server.authority)
                .into_iter()
                .any(|pin| id(pin) == server.id),
        "invalid CA certificate"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{address, host};

    #[test]
    fn parses_hosts_with_and_without_a_port() {
        for (text, expected) in [
            ("Chat-1.Example.org.", "chat-1.example.org:1060"),
            ("chat-1:2060", "chat-1:2060"),
            ("10.0.0.1", "10.0.0.1:1060"),
            ("fd00::1", "[fd00::1]:1060"),
            ("[fd00::1]", "[fd00::1]:1060"),
            ("[fd00::1]:2060", "[fd00::1]:2060"),
        ] {
            assert_eq!(address(text, 1060).expect(text), expected);
        }
        for text in [
            "",
            "0.0.0.0",
            "::",
            "https://chat",
            "chat:1",
            "a b",
            "a..b",
            "bücher.de",
        ] {
            assert!(host(text).is_err(), "{text}");
        }
    }
}
