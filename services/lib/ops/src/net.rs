//! Opens listeners, with errors that name the remedy.

use std::io;
use std::net::SocketAddr;

use tokio::net::{TcpListener, TcpSocket, lookup_host};

/// Length of the accept queue. When a gateway comes back, all its clients connect at once. Beyond
/// the usual 128 the kernel answers with SYN cookies and resets some connections on their second
/// packet. Linux caps the value at `net.core.somaxconn`, 4096 by default.
const BACKLOG: u32 = 4096;

/// A listener could not be opened. Each message names the `setting` with the address.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "address {address} is in use: stop the process that is listening on it, or set {setting}"
    )]
    InUse {
        address: String,
        setting: &'static str,
    },
    #[error(
        "address {address} is not permitted: ports below 1024 require privileges; set {setting}"
    )]
    Denied {
        address: String,
        setting: &'static str,
    },
    #[error(
        "without TLS, anyone who can reach {address} could read and change all data: set `tls` (see \
         `chatterbox ca ensure --help`), or listen on 127.0.0.1. If the network itself authenticates and \
         encrypts all traffic, pass --allow-plaintext or set {setting}=true"
    )]
    Plaintext {
        address: String,
        setting: &'static str,
    },
    /// For example an invalid address, or one of another machine.
    #[error("cannot listen on {address}: {source}; check {setting}")]
    Other {
        address: String,
        setting: &'static str,
        source: io::Error,
    },
}

/// Splits `host:port` (an IPv6 host in brackets), to validate settings.
#[must_use]
pub fn host_and_port(address: &str) -> Option<(&str, u16)> {
    let (host, port) = address.rsplit_once(':')?;
    let port = port.parse().ok()?;
    let bracketed = host.starts_with('[') && host.ends_with(']');
    // Excludes whitespace and control characters, which would break tables and logs, and characters
    // that no resolver accepts.
    let plain =
        host.chars().all(|c| c.is_ascii_graphic()) && !host.contains([':', '/', '@', '[', ']']);
    (!host.is_empty() && (plain || bracketed)).then_some((host, port))
}

/// Listens on `address` (`host:port`). `setting` is the setting it came from, for errors.
pub async fn bind(address: &str, setting: &'static str) -> Result<TcpListener, Error> {
    let with_setting = |source: io::Error| {
        let address = address.to_owned();
        match source.kind() {
            io::ErrorKind::AddrInUse => Error::InUse { address, setting },
            io::ErrorKind::PermissionDenied => Error::Denied { address, setting },
            _ => Error::Other {
                address,
                setting,
                source,
            },
        }
    };
    listen(address).await.map_err(with_setting)
}

/// For an internal service without TLS. `setting` is the one that lifts this limit, for the error.
///
/// It checks the listener instead of the setting, because a host name may resolve to any address.
pub fn require_loopback(listener: &TcpListener, setting: &'static str) -> Result<(), Error> {
    let address = match listener.local_addr() {
        Ok(address) if address.ip().to_canonical().is_loopback() => return Ok(()),
        Ok(address) => address.to_string(),
        Err(_) => "this service".to_owned(),
    };
    Err(Error::Plaintext { address, setting })
}

/// Listens on the first address of the host that is available.
async fn listen(address: &str) -> io::Result<TcpListener> {
    let mut last = io::Error::new(
        io::ErrorKind::InvalidInput,
        "the host name does not resolve to an IP address",
    );
    for address in lookup_host(address).await? {
        match listen_at(address) {
            Ok(listener) => return Ok(listener),
            Err(error) => last = error,
        }
    }
    Err(last)
}

fn listen_at(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = match address {
        SocketAddr::V4(_) => TcpSocket::new_v4()?,
        SocketAddr::V6(_) => TcpSocket::new_v6()?,
    };
    // Lets a restarted server bind while connections of its predecessor are in TIME_WAIT.
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpStream;
    use tokio::time::timeout;

    use super::{bind, host_and_port};

    #[test]
    fn splits_addresses() {
        for (address, expected) in [
            ("replica-1:1061", Some(("replica-1", 1061))),
            ("[::1]:1", Some(("[::1]", 1))),
            ("nonsense", None),
            (":1050", None),
            ("a:b", None),
            ("a:70000", None),
            ("http://a:1", None),
            ("::1:1", None),
            ("a b:1", None),
            ("\n:5", None),
            ("é:1", None),
        ] {
            assert_eq!(host_and_port(address), expected, "{address}");
        }
    }

    /// A burst of connections is queued while the server does not accept; none is reset or delayed.
    #[tokio::test]
    async fn accepts_a_burst_of_connections() {
        const CLIENTS: usize = 400;
        let listener = bind("127.0.0.1:0", "X_LISTEN").await.expect("a free port");
        let address = listener.local_addr().expect("bound");
        let mut clients = Vec::new();
        for nth in 0..CLIENTS {
            let connecting = timeout(Duration::from_secs(10), TcpStream::connect(address));
            let mut stream = connecting.await.expect("no timeout").expect("connected");
            // With SYN cookies the second packet would be reset.
            stream
                .write_all(b"a")
                .await
                .unwrap_or_else(|error| panic!("{nth}: {error}"));
            clients.push(stream);
        }
        for _ in 0..CLIENTS {
            let (mut stream, _) = listener.accept().await.expect("queued");
            assert_eq!(stream.read_u8().await.expect("the byte"), b'a');
        }
    }

    #[tokio::test]
    async fn names_the_remedy_for_a_port_in_use() {
        let first = bind("127.0.0.1:0", "X_LISTEN").await.expect("a free port");
        let address = first.local_addr().expect("bound").to_string();
        let error = bind(&address, "X_LISTEN").await.expect_err("taken");
        assert_eq!(
            error.to_string(),
            format!(
                "address {address} is in use: stop the process that is listening on it, \
                 or set X_LISTEN"
            )
        );
    }

    #[tokio::test]
    async fn names_the_setting_of_an_invalid_address() {
        let error = bind("nonsense", "X_LISTEN").await.expect_err("no address");
        assert!(error.to_string().ends_with("check X_LISTEN"), "{error}");
    }
}
