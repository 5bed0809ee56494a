//! Checks that a process responds at its port, without a certificate.

use std::io;
use std::sync::Arc;

use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, RootCertStore};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// Types of TLS records.
const ALERT: u8 = 0x15;
const HANDSHAKE: u8 = 0x16;

/// Sends a TLS greeting to `host:port` and waits for the first byte of the response.
///
/// Connecting is not enough, because the kernel accepts connections for a process that hangs. A
/// service responds to the greeting even if its certificate or the caller's has expired. One
/// without TLS sends its HTTP/2 settings or an error. The caller sets the timeout.
///
/// # Errors
/// If nothing listens there, or the connection is closed before that byte.
pub async fn check_alive(address: &str) -> io::Result<()> {
    first_byte(address).await.map(drop)
}

/// Whether the process at `host:port` uses TLS. The caller sets the timeout.
///
/// # Errors
/// Like [`check_alive`].
pub async fn uses_tls(address: &str) -> io::Result<bool> {
    // The type of the first record. HTTP/2 in plain text begins with the length of a frame.
    Ok(matches!(first_byte(address).await?, ALERT | HANDSHAKE))
}

async fn first_byte(address: &str) -> io::Result<u8> {
    let greeting = greeting().map_err(io::Error::other)?;
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(&greeting).await?;
    stream.read_u8().await
}

fn greeting() -> Result<Vec<u8>, Box<dyn std::error::Error + Send + Sync>> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    // The certificate in the response is not verified, so no authority is needed.
    let config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .with_root_certificates(RootCertStore::empty())
        .with_no_client_auth();
    let name = ServerName::try_from("localhost")?;
    let mut greeting = Vec::new();
    ClientConnection::new(Arc::new(config), name)?.write_tls(&mut greeting)?;
    Ok(greeting)
}
