//! Requests to addresses that users have chosen, such as those of their browsers at push services.
//!
//! Must hold: they reach the public internet and `outgoing_networks`, nothing else. So the address is
//! checked after the name is resolved, and the connection goes to that address. No redirect is followed.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use ipnet::IpNet;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::redirect::Policy;
use reqwest::{Client, RequestBuilder, Url};

use crate::shared::limits::{OUTGOING_CONNECT_TIMEOUT, OUTGOING_TIMEOUT};

#[derive(Clone, Debug)]
pub(crate) struct Outgoing {
    client: Client,
    networks: Arc<[IpNet]>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum Refused {
    #[error("the address must begin with https://")]
    Scheme,
    #[error("the address is not in the public internet")]
    Network,
}

impl Outgoing {
    /// # Errors
    /// When the certificates of the system cannot be read.
    pub(crate) fn new(networks: &[IpNet]) -> Result<Self, reqwest::Error> {
        let networks: Arc<[IpNet]> = networks.into();
        let resolver = Arc::new(Resolver(Arc::clone(&networks)));
        let client = Client::builder()
            .dns_resolver(resolver)
            .redirect(Policy::none())
            // It would resolve the name itself.
            .no_proxy()
            .connect_timeout(OUTGOING_CONNECT_TIMEOUT)
            .timeout(OUTGOING_TIMEOUT)
            .build()?;
        Ok(Self { client, networks })
    }

    /// A POST request, to be completed and sent.
    pub(crate) fn post(&self, url: &Url) -> Result<RequestBuilder, Refused> {
        self.check(url)?;
        Ok(self.client.post(url.clone()))
    }

    /// Names are checked when they are resolved.
    pub(crate) fn check(&self, url: &Url) -> Result<(), Refused> {
        let host = url.host_str().unwrap_or_default();
        let address: Option<IpAddr> = host.trim_matches(['[', ']']).parse().ok();
        let is_named = address.is_some_and(|address| contains(&self.networks, address));
        match url.scheme() {
            "https" => {}
            // Without TLS only where the operator allows it.
            "http" if is_named => {}
            _ => return Err(Refused::Scheme),
        }
        match address {
            Some(address) if !is_named && !is_public(address) => Err(Refused::Network),
            _ => Ok(()),
        }
    }
}

#[derive(Debug)]
struct Resolver(Arc<[IpNet]>);

impl Resolve for Resolver {
    fn resolve(&self, name: Name) -> Resolving {
        let networks = Arc::clone(&self.0);
        Box::pin(async move {
            let found = tokio::net::lookup_host((name.as_str(), 0)).await?;
            let may_reach =
                |found: &SocketAddr| is_public(found.ip()) || contains(&networks, found.ip());
            let addresses: Vec<SocketAddr> = found.filter(may_reach).collect();
            if addresses.is_empty() {
                return Err(Box::new(io::Error::other(Refused::Network)) as Box<_>);
            }
            Ok(Box::new(addresses.into_iter()) as Addrs)
        })
    }
}

fn contains(networks: &[IpNet], address: IpAddr) -> bool {
    networks
        .iter()
        .any(|network| network.contains(&address.to_canonical()))
}

/// Whether anyone in the internet could have this address: the registries of IANA for special purposes.
fn is_public(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => is_public_v4(address),
        IpAddr::V6(address) => is_public_v6(address),
    }
}

fn is_public_v4(address: Ipv4Addr) -> bool {
    let [a, b, c, _] = address.octets();
    let is_special = match a {
        0 | 10 | 127 | 224..=255 => true,
        100 => (64..128).contains(&b),
        169 => b == 254,
        172 => (16..32).contains(&b),
        192 => matches!((b, c), (0, 0 | 2) | (88, 99) | (168, _)),
        198 => matches!((b, c), (18 | 19, _) | (51, 100)),
        203 => (b, c) == (0, 113),
        _ => false,
    };
    !is_special
}

fn is_public_v6(address: Ipv6Addr) -> bool {
    match address.segments() {
        // Tunnels lead to an address of IPv4 that the prefix hides.
        [0x2001, 0..=0x1ff, ..] | [0x2001, 0xdb8, ..] | [0x2002, ..] | [0x3fff, ..] => false,
        [first, ..] => first & 0xe000 == 0x2000,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn knows_public_addresses() {
        for public in [
            "8.8.8.8",
            "172.32.0.1",
            "192.0.1.1",
            "2a00:1450::1",
            "100.128.0.1",
        ] {
            assert!(is_public(public.parse().expect("an address")), "{public}");
        }
        for private in [
            "0.0.0.0",
            "10.0.0.1",
            "100.64.0.1",
            "127.0.0.1",
            "169.254.169.254",
            "172.16.0.1",
            "192.168.1.1",
            "198.18.0.1",
            "224.0.0.1",
            "255.255.255.255",
            "::",
            "::1",
            "::ffff:127.0.0.1",
            "64:ff9b::7f00:1",
            "fe80::1",
            "fd00::1",
            "2002:7f00:1::",
            "2001:db8::1",
        ] {
            assert!(
                !is_public(private.parse().expect("an address")),
                "{private}"
            );
        }
    }

    #[test]
    fn refuses_other_addresses_before_a_connection() {
        let networks = ["127.0.0.2/32".parse().expect("a network")];
        let outgoing = Outgoing::new(&networks).expect("a client");
        let check = |url: &str| outgoing.check(&url.parse().expect("a URL")).is_ok();
        for allowed in [
            "https://push.example.org/x",
            "https://8.8.8.8/x",
            "http://127.0.0.2:8080/x",
        ] {
            assert!(check(allowed), "{allowed}");
        }
        for refused in [
            "http://push.example.org/x",
            "https://127.0.0.1/x",
            "https://[::1]/x",
            "https://2130706433/x",
            "https://0x7f.1/x",
            "file:///etc/passwd",
            "http://localhost/x",
        ] {
            assert!(!check(refused), "{refused}");
        }
    }

    /// A name is no way around the check.
    #[tokio::test]
    async fn refuses_names_of_private_addresses() {
        let resolver = Resolver([].into());
        let name: Name = "localhost".parse().expect("a name");
        assert!(resolver.resolve(name).await.is_err());
    }
}
