//! Requests to addresses that users have chosen, such as those of their browsers at push services.
//!
//! Must hold: they reach the public internet and `outgoing_networks`, nothing else. So the address is
//! checked after the name is resolved, and the connection goes to that address. No redirect is followed.
//! Previews of links have a guard of their own, with `link_preview_networks` in place of that setting.
//! A proxy resolves the name once more, so with `outgoing_proxy` the last check is the proxy's.

mod proxy;

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use ipnet::IpNet;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::redirect::Policy;
use reqwest::{Client, ClientBuilder, RequestBuilder, Url};
use tokio::net::lookup_host;
use tokio::time::timeout;

/// For a whole request, unless it sets a time of its own.
const OUTGOING_TIMEOUT: Duration = Duration::from_secs(10);
const OUTGOING_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Many servers close a connection after 5 idle seconds. A request that is sent at that moment fails,
/// and a POST cannot safely be retried.
const OUTGOING_IDLE_TIMEOUT: Duration = Duration::from_secs(4);

/// Web application firewalls refuse requests without one.
const USER_AGENT: &str = concat!("Chatterbox/", env!("CARGO_PKG_VERSION"));

/// Each scheme has a client, because a resolver does not learn the scheme of a request.
#[derive(Clone, Debug)]
pub struct Outgoing {
    https: Client,
    http: Client,
    networks: Arc<[IpNet]>,
    proxy_name: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum Refused {
    #[error("the URL must begin with https://, unless its host is in outgoing_networks")]
    Scheme,
    #[error("the host is not on the public internet")]
    Network,
}

impl Outgoing {
    /// Reaches the public internet and `networks`, and trusts the system's certificates.
    ///
    /// # Errors
    /// When the certificates of the system cannot be read.
    pub fn new(networks: &[String], proxy: Option<Url>) -> Result<Self, reqwest::Error> {
        Self::configured(networks, proxy, |builder| builder)
    }

    /// Like [`Outgoing::new`], but `configure` can change the clients, such as which certificates they trust.
    pub fn configured(
        networks: &[String],
        proxy: Option<Url>,
        configure: impl Fn(ClientBuilder) -> ClientBuilder,
    ) -> Result<Self, reqwest::Error> {
        let networks = networks.iter();
        let networks: Arc<[IpNet]> = networks.filter_map(|one| parse_network(one)).collect();
        let proxy_name = proxy.as_ref().and_then(Url::domain).map(str::to_owned);
        let builder = |reach| client_builder(Arc::clone(&networks), reach);
        let https = match proxy {
            Some(proxy) => {
                let builder = builder(Reach::BesideProxy(proxy_name.clone()));
                proxy::route(builder, proxy, Arc::clone(&networks))
            }
            None => builder(Reach::Https),
        };
        Ok(Self {
            https: configure(https).build()?,
            http: configure(builder(Reach::Http))
                .tls_built_in_root_certs(false)
                .build()?,
            networks,
            proxy_name,
        })
    }

    /// A POST request, to be completed and sent.
    pub fn post(&self, url: &Url) -> Result<RequestBuilder, Refused> {
        Ok(self.client(url)?.post(url.clone()))
    }

    /// A GET request, to be completed and sent.
    pub fn get(&self, url: &Url) -> Result<RequestBuilder, Refused> {
        Ok(self.client(url)?.get(url.clone()))
    }

    /// The addresses to which a connection with TLS may go that is not one of HTTP, and so has no proxy.
    pub async fn resolve(&self, host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
        Reach::Https.resolve(&self.networks, host, port).await
    }

    fn client(&self, url: &Url) -> Result<&Client, Refused> {
        self.check(url)?;
        Ok(match url.scheme() {
            "http" => &self.http,
            _ => &self.https,
        })
    }

    /// Names are checked when they are resolved.
    pub fn check(&self, url: &Url) -> Result<(), Refused> {
        let host = url.host_str().unwrap_or_default();
        let address: Option<IpAddr> = host.trim_matches(['[', ']']).parse().ok();
        match (url.scheme(), address) {
            ("http" | "https", Some(address)) if contains(&self.networks, address) => Ok(()),
            ("http", None) if !self.networks.is_empty() => Ok(()),
            ("https", Some(address)) if !is_public(address) => Err(Refused::Network),
            // The resolver lets this name pass, whatever its address is.
            ("https", None) if self.proxy_name.as_deref() == Some(host) => Err(Refused::Network),
            ("https", _) => Ok(()),
            _ => Err(Refused::Scheme),
        }
    }

    /// Like [`Outgoing::check`], and also refuses `http://` with a name that leads elsewhere, so that an
    /// admin learns it at once. A name without an address passes: its container may not run yet.
    pub async fn check_resolved(&self, url: &Url) -> Result<(), Refused> {
        self.check(url)?;
        let ("http", Some(name)) = (url.scheme(), url.domain()) else {
            return Ok(());
        };
        let found = timeout(OUTGOING_CONNECT_TIMEOUT, lookup_host((name, 0))).await;
        let Ok(Ok(mut found)) = found else {
            return Ok(());
        };
        match found.any(|found| Reach::Http.allows(&self.networks, name, found.ip())) {
            true => Ok(()),
            false => Err(Refused::Scheme),
        }
    }
}

/// Parses a network such as `10.0.0.0/8`, or a single address.
pub fn parse_network(text: &str) -> Option<IpNet> {
    let text = text.trim();
    let single = || {
        let address: IpAddr = text.parse().ok()?;
        Some(IpNet::from(address.to_canonical()))
    };
    text.parse().ok().or_else(single)
}

fn client_builder(networks: Arc<[IpNet]>, reach: Reach) -> ClientBuilder {
    Client::builder()
        .dns_resolver(Arc::new(Resolver { networks, reach }))
        .user_agent(USER_AGENT)
        .redirect(Policy::none())
        // A proxy of the environment would get requests whose names were never checked.
        .no_proxy()
        .connect_timeout(OUTGOING_CONNECT_TIMEOUT)
        .pool_idle_timeout(OUTGOING_IDLE_TIMEOUT)
        .timeout(OUTGOING_TIMEOUT)
}

/// Which addresses of a name a client may connect to.
#[derive(Clone, Debug)]
enum Reach {
    /// Private addresses in `outgoing_networks`.
    Http,
    /// Public addresses, and those in `outgoing_networks`.
    Https,
    /// Addresses in `outgoing_networks`, and the proxy's addresses if the proxy has this name.
    BesideProxy(Option<String>),
}

impl Reach {
    async fn resolve(
        &self,
        networks: &[IpNet],
        name: &str,
        port: u16,
    ) -> io::Result<Vec<SocketAddr>> {
        let found = lookup_host((name, port)).await?;
        let addresses: Vec<SocketAddr> = found
            .filter(|found| self.allows(networks, name, found.ip()))
            .collect();
        match addresses.is_empty() {
            true => Err(io::Error::other(
                "the host name does not resolve to a public IP address or to one that \
                 outgoing_networks allows",
            )),
            false => Ok(addresses),
        }
    }

    fn allows(&self, networks: &[IpNet], name: &str, address: IpAddr) -> bool {
        let is_listed = contains(networks, address);
        match self {
            Self::Http => is_listed && !is_public(address),
            Self::Https => is_listed || is_public(address),
            Self::BesideProxy(proxy) => is_listed || proxy.as_deref() == Some(name),
        }
    }
}

#[derive(Clone, Debug)]
struct Resolver {
    networks: Arc<[IpNet]>,
    reach: Reach,
}

impl Resolve for Resolver {
    fn resolve(&self, name: Name) -> Resolving {
        let Self { networks, reach } = self.clone();
        Box::pin(async move {
            let addresses = reach.resolve(&networks, name.as_str(), 0).await?;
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
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn opens_a_new_connection_after_five_idle_seconds() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        // The server closes each connection just as the second request arrives.
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let (reader, mut writer) = stream.split();
                let mut lines = BufReader::new(reader).lines();
                while matches!(lines.next_line().await, Ok(Some(line)) if !line.is_empty()) {}
                let _ = writer.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await;
                let _ = lines.next_line().await;
            }
        });
        let outgoing = Outgoing::new(&["127.0.0.1".to_owned()], None).expect("a client");
        let url = format!("http://{address}/").parse().expect("a URL");
        for idle_seconds in [0, 5] {
            tokio::time::sleep(Duration::from_secs(idle_seconds)).await;
            let response = outgoing.post(&url).expect("an allowed URL").send().await;
            assert_eq!(response.expect("a response").status(), 204);
        }
    }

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
        let proxy = "http://ann:hunter2@proxy.example.org:3128".parse().ok();
        let outgoing = Outgoing::new(&["127.0.0.2".to_owned()], proxy).expect("a client");
        assert!(!format!("{outgoing:?}").contains("hunter2"));
        let check = |url: &str| outgoing.check(&url.parse().expect("a URL")).is_ok();
        for allowed in [
            "https://push.example.org/x",
            "https://8.8.8.8/x",
            "http://127.0.0.2:8080/x",
        ] {
            assert!(check(allowed), "{allowed}");
        }
        for refused in [
            "http://8.8.8.8/x",
            "https://PROXY.example.org:8443/x",
            "https://127.0.0.1/x",
            "https://[::1]/x",
            "https://2130706433/x",
            "https://0x7f.1/x",
            "file:///etc/passwd",
        ] {
            assert!(!check(refused), "{refused}");
        }
        let without_networks = Outgoing::new(&[], None).expect("a client");
        for refused in ["http://push.example.org/x", "http://localhost/x"] {
            let url = refused.parse().expect("a URL");
            assert!(without_networks.check(&url).is_err(), "{refused}");
        }
    }

    #[test]
    fn reaches_no_public_address_of_a_name_by_plain_http() {
        let everything = ["0.0.0.0/0".parse().expect("a network")];
        let allows = |address: [u8; 4]| Reach::Http.allows(&everything, "name", address.into());
        assert!(allows([10, 0, 0, 1]));
        assert!(!allows([8, 8, 8, 8]));
    }

    /// A name is no way around the check.
    #[tokio::test]
    async fn refuses_names_of_private_addresses() {
        let resolver = Resolver {
            networks: [].into(),
            reach: Reach::Https,
        };
        let name: Name = "localhost".parse().expect("a name");
        assert!(resolver.resolve(name).await.is_err());
    }
}
