//! Reads what proxies write about a client: the entries of `X-Forwarded-For`, and the elements of
//! `Forwarded` (RFC 7239).

use std::net::{IpAddr, SocketAddr};

/// A parameter of an element such as `for=192.0.2.1;proto=https`, without its quotes.
pub fn parameter<'a>(element: &'a str, name: &str) -> Option<&'a str> {
    let mut pairs = element.split(';').filter_map(|pair| pair.split_once('='));
    let (_, value) = pairs.find(|(found, _)| found.trim().eq_ignore_ascii_case(name))?;
    Some(unquoted(value.trim()))
}

/// Parses an address. Some proxies add brackets, a port, a zone or quotes. `None`: not an address,
/// such as `unknown`.
pub(super) fn address(text: &str) -> Option<IpAddr> {
    let text = unquoted(text.trim());
    let with_port = || text.parse().map(|address: SocketAddr| address.ip());
    let bare = text
        .strip_prefix('[')
        .and_then(|text| text.strip_suffix(']'))
        .unwrap_or(text);
    let without_zone = bare.split('%').next().unwrap_or(bare);
    without_zone.parse().or_else(|_| with_port()).ok()
}

fn unquoted(text: &str) -> &str {
    text.strip_prefix('"')
        .and_then(|text| text.strip_suffix('"'))
        .unwrap_or(text)
}
