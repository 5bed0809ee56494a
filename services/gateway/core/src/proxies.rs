//! Determines a client's IP address for the per-address limits, including behind reverse proxies.
//!
//! Must hold: only a trusted proxy can claim an address other than its own, and every request is charged to
//! some address.

pub mod forwarded;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use axum::extract::ConnectInfo;
use axum::http::header::FORWARDED;
use axum::http::{Extensions, HeaderMap, HeaderName};
use ipnet::IpNet;

use crate::limits::SHARED_ADDRESS_FACTOR;
use gateway_config::{Options, parse_header, parse_network};

/// The proxies that are trusted to forward client addresses, and the header that they use.
#[derive(Clone, Debug)]
pub struct TrustedProxies {
    networks: Vec<IpNet>,
    /// Whether `networks` is the default: see [`trusts_loopback`].
    is_assumed: bool,
    /// Only this header is read. Any other could come from the client, because proxies pass on unknown
    /// headers.
    pub header: HeaderName,
}

/// The IP address that a request is charged to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientAddress {
    pub address: IpAddr,
    /// Whether this is the address of a trusted proxy that did not forward its client's address. Many users
    /// may share it, so its limits are `SHARED_ADDRESS_FACTOR` times higher.
    pub shared: bool,
}

impl ClientAddress {
    /// The address of a single client.
    pub(crate) fn single(address: IpAddr) -> Self {
        Self {
            address,
            shared: false,
        }
    }

    /// The network that counts as one address: the address itself, or for IPv6 the /64 that one
    /// customer gets.
    pub(crate) fn prefix(self) -> Self {
        let address = match self.address.to_canonical() {
            IpAddr::V6(v6) => IpAddr::V6((u128::from(v6) >> 64 << 64).into()),
            v4 => v4,
        };
        Self { address, ..self }
    }

    /// Whether this could be a proxy with many users behind it. A proxy that is missing in
    /// `trusted_proxies` usually connects from a private address.
    pub fn may_be_proxy(self) -> bool {
        self.shared || is_private(self.address)
    }

    /// How many times higher the limits per address are.
    pub(crate) const fn limit_factor(self) -> u32 {
        if self.shared {
            SHARED_ADDRESS_FACTOR
        } else {
            1
        }
    }
}

impl TrustedProxies {
    /// Reads the proxies from the settings, which must have been validated.
    pub fn new(options: &Options) -> Self {
        let configured = options.trusted_proxies.iter();
        let loopback: [IpAddr; 2] = [Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into()];
        let is_assumed = trusts_loopback(options);
        let header = parse_header(&options.client_address_header);
        Self {
            networks: match is_assumed {
                true => loopback.map(IpNet::from).to_vec(),
                false => configured.filter_map(|text| parse_network(text)).collect(),
            },
            is_assumed,
            header: header.unwrap_or(HeaderName::from_static("x-forwarded-for")),
        }
    }

    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.networks
            .iter()
            .any(|network| network.contains(&address))
    }

    /// The client of a request that arrived from `peer`.
    pub fn client(&self, peer: IpAddr, headers: &HeaderMap) -> ClientAddress {
        // This may be a browser on the gateway's own machine.
        if self.is_assumed && !headers.contains_key(&self.header) {
            return ClientAddress::single(peer);
        }
        // Each proxy appends the address of its own peer, so the last one that is not a trusted
        // proxy is the client. Everything before it was written by the client and cannot be
        // trusted. Commas within quotes are not respected: a client could hide the proxy's entry
        // behind a quote that it never closes.
        let lines = headers.get_all(&self.header).iter().rev();
        let mut entries = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b','));
        let mut address = peer;
        while self.contains(address) {
            match entries.next().and_then(|entry| self.parse_entry(entry)) {
                Some(previous) => address = previous,
                // This proxy forwarded no valid address. Earlier entries cannot be trusted either: a client
                // could send a different address with each request.
                None => {
                    return ClientAddress {
                        address,
                        shared: true,
                    };
                }
            }
        }
        ClientAddress::single(address)
    }

    fn parse_entry(&self, entry: &[u8]) -> Option<IpAddr> {
        let entry = str::from_utf8(entry).ok()?;
        forwarded::address(match self.header == FORWARDED {
            true => forwarded::parameter(entry, "for")?,
            false => entry,
        })
    }
}

/// Whether the gateway assumes a proxy on its own machine, because users can reach it in no other way. If that
/// proxy does not set the header, clients can claim any address. So an address must never grant access.
pub(crate) fn trusts_loopback(options: &Options) -> bool {
    options.trusted_proxies.is_empty() && options.listens_on_loopback()
}

pub(crate) fn is_private(address: IpAddr) -> bool {
    match address.to_canonical() {
        // Some Kubernetes networks use 100.64.0.0/10 (RFC 6598).
        IpAddr::V4(v4) => {
            v4.is_private() || v4.is_loopback() || matches!(v4.octets(), [100, 64..128, ..])
        }
        IpAddr::V6(v6) => v6.is_unique_local() || v6.is_loopback(),
    }
}

/// The IP address of the other end of the TCP connection. The public port adds it to every request.
pub fn peer(extensions: &Extensions) -> IpAddr {
    let peer = extensions.get::<ConnectInfo<SocketAddr>>();
    peer.map_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED), |ConnectInfo(peer)| {
        peer.ip()
    })
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    /// The client's address, with `*` if it is shared.
    fn client(peer: &str, lines: &[&[u8]]) -> String {
        client_by("X-Forwarded-For", peer, lines)
    }

    fn client_by(header: &str, peer: &str, lines: &[&[u8]]) -> String {
        let proxies = TrustedProxies::new(&Options {
            trusted_proxies: vec!["10.0.0.0/8".to_owned(), "fd00::1".to_owned()],
            client_address_header: header.to_owned(),
            ..Options::default()
        });
        let mut headers = HeaderMap::new();
        for line in lines {
            let name = parse_header(header).unwrap();
            headers.append(name, HeaderValue::from_bytes(line).unwrap());
        }
        let client = proxies.client(peer.parse().unwrap(), &headers);
        format!("{}{}", client.address, if client.shared { "*" } else { "" })
    }

    #[test]
    fn counts_the_address_that_a_trusted_proxy_names() {
        for (peer, lines, wanted) in [
            ("192.0.2.1", vec!["198.51.100.7"], "192.0.2.1"),
            ("10.1.2.3", vec!["198.51.100.7"], "198.51.100.7"),
            ("::ffff:10.1.2.3", vec!["198.51.100.7"], "198.51.100.7"),
            ("fd00::1", vec!["1.1.1.1, 198.51.100.7"], "198.51.100.7"),
            ("10.1.2.3", vec!["1.1.1.1", "198.51.100.7"], "198.51.100.7"),
            ("10.1.2.3", vec!["198.51.100.7, 10.9.9.9"], "198.51.100.7"),
            ("10.1.2.3", vec!["198.51.100.7:51234"], "198.51.100.7"),
            (
                "10.1.2.3",
                vec!["198.51.100.7:1, 10.9.9.9:2"],
                "198.51.100.7",
            ),
            (
                "10.1.2.3",
                vec!["::ffff:198.51.100.7"],
                "::ffff:198.51.100.7",
            ),
            ("10.1.2.3", vec!["fe80::7%eth0"], "fe80::7"),
            ("10.1.2.3", vec!["2001:db8::7"], "2001:db8::7"),
            ("10.1.2.3", vec!["[2001:db8::7]"], "2001:db8::7"),
            ("10.1.2.3", vec!["[2001:db8::7]:443"], "2001:db8::7"),
            ("10.1.2.3", vec!["\"[2001:db8::7]:443\""], "2001:db8::7"),
        ] {
            let bytes: Vec<_> = lines.iter().map(|line| line.as_bytes()).collect();
            assert_eq!(client(peer, &bytes), wanted, "{peer} {lines:?}");
        }
    }

    /// If a proxy forwards no client address, the proxy's own address is used, never one that the client
    /// wrote.
    #[test]
    fn counts_the_proxy_that_names_no_client() {
        for (line, wanted) in [
            (None, "10.1.2.3*"),
            (Some(""), "10.1.2.3*"),
            (Some("unknown"), "10.1.2.3*"),
            (Some("1.1.1.1, unknown"), "10.1.2.3*"),
            (Some("1.1.1.1,"), "10.1.2.3*"),
            (Some("1.1.1.1, unknown, 10.9.9.9"), "10.9.9.9*"),
            (Some("10.8.8.8, 10.9.9.9"), "10.8.8.8*"),
            (Some("1.1.1.1:99999"), "10.1.2.3*"),
        ] {
            let lines: Vec<_> = line.iter().map(|line| line.as_bytes()).collect();
            assert_eq!(client("10.1.2.3", &lines), wanted, "{line:?}");
        }
    }

    #[test]
    fn trusts_loopback_by_default_only_if_nothing_else_can_connect() {
        let name = HeaderName::from_static("x-forwarded-for");
        let headers = HeaderMap::from_iter([(name, HeaderValue::from_static("192.0.2.1"))]);
        for (listen, wanted) in [
            ("127.0.0.1:1050", "192.0.2.1"),
            ("localhost:1050", "192.0.2.1"),
            ("[::1]:1050", "192.0.2.1"),
            ("0.0.0.0:1050", "127.0.0.1"),
        ] {
            let proxies = TrustedProxies::new(&Options {
                listen: listen.to_owned(),
                ..Options::default()
            });
            let client = proxies.client(Ipv4Addr::LOCALHOST.into(), &headers);
            assert_eq!(client.address.to_string(), wanted, "{listen}");
        }
    }

    /// A client cannot hide its address by sending a header that is not text.
    #[test]
    fn finds_the_address_in_a_malformed_header() {
        let line: &[u8] = b"\xff\xfe, 198.51.100.7";
        assert_eq!(client("10.1.2.3", &[line]), "198.51.100.7");
    }

    /// The examples of RFC 7239, and what a client could write to hide its address.
    #[test]
    fn reads_the_standard_header() {
        for (line, wanted) in [
            ("for=192.0.2.60;proto=http;by=203.0.113.43", "192.0.2.60"),
            ("for=192.0.2.43, for=198.51.100.17", "198.51.100.17"),
            ("For=\"[2001:db8:cafe::17]:4711\"", "2001:db8:cafe::17"),
            ("for=192.0.2.43;by=10.9.9.9, for=10.9.9.9", "192.0.2.43"),
            ("for=unknown", "10.1.2.3*"),
            ("for=\"_gazonk\"", "10.1.2.3*"),
            ("proto=https", "10.1.2.3*"),
            ("for=1.1.1.1;x=\"open, for=192.0.2.43", "192.0.2.43"),
            ("for=1.1.1.1, for=_hidden", "10.1.2.3*"),
        ] {
            let found = client_by("Forwarded", "10.1.2.3", &[line.as_bytes()]);
            assert_eq!(found, wanted, "{line}");
        }
        assert_eq!(
            client_by("CF-Connecting-IP", "10.1.2.3", &[b"192.0.2.43"]),
            "192.0.2.43"
        );
    }

    #[test]
    fn parses_networks_and_addresses() {
        for (text, good) in [
            ("10.0.0.0/8", true),
            (" 192.0.2.1", true),
            ("fd00::/8", true),
            ("10.0.0.0/33", false),
            ("proxy", false),
        ] {
            assert_eq!(parse_network(text).is_some(), good, "{text}");
        }
    }
}
