//! Connects to this server's own services over loopback.
//!
//! The services know each other by the addresses that their servers advertise. A server may be unable to reach its
//! own: behind a NAT without hairpinning, or just after its address has changed.

use std::io;
use std::sync::{LazyLock, PoisonError, RwLock};

use tokio::net::TcpStream;

/// The variable in which a supervisor gives its services their server's advertised host.
pub const OWN_HOST_VARIABLE: &str = "CHATTERBOX_OWN_HOST";

static OWN_HOST: LazyLock<RwLock<Option<String>>> =
    LazyLock::new(|| RwLock::new(std::env::var(OWN_HOST_VARIABLE).ok()));

/// Overrides [`OWN_HOST_VARIABLE`] for this process. An IPv6 address is in brackets.
pub fn set_own_host(host: &str) {
    *OWN_HOST.write().unwrap_or_else(PoisonError::into_inner) = Some(host.to_owned());
}

/// Opens a TCP connection to a service at `host:port`.
///
/// # Errors
/// If nothing listens there.
pub async fn connect_tcp(address: &str) -> io::Result<TcpStream> {
    let own = OWN_HOST
        .read()
        .unwrap_or_else(PoisonError::into_inner)
        .clone();
    let connection = match address.rsplit_once(':') {
        Some((host, port)) if Some(host) == own.as_deref() => {
            TcpStream::connect(format!("127.0.0.1:{port}")).await?
        }
        _ => TcpStream::connect(address).await?,
    };
    connection.set_nodelay(true)?;
    Ok(connection)
}
