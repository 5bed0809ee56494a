//! Opens client connections: TCP, then a handshake with the current certificate.

use std::future::Future;
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::Uri;
use tower::Service;

use crate::identity::Role;
use crate::own_host::connect_tcp;
use crate::revocable::{Check, Revocable};
use crate::trust::Trust;

/// Opens connections to services of some roles. The endpoint sets the timeouts.
#[derive(Clone, Debug)]
pub(crate) struct Connector {
    trust: Arc<Trust>,
    to: &'static [Role],
}

impl Connector {
    pub(crate) const fn new(trust: Arc<Trust>, to: &'static [Role]) -> Self {
        Self { trust, to }
    }
}

type Connected = Result<TokioIo<Revocable<TlsStream<TcpStream>>>, io::Error>;

impl Service<Uri> for Connector {
    type Response = TokioIo<Revocable<TlsStream<TcpStream>>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = Connected> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), io::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        Box::pin(open(Arc::clone(&self.trust), self.to, uri))
    }
}

async fn open(trust: Arc<Trust>, to: &'static [Role], uri: Uri) -> Connected {
    let invalid =
        |what: &str| io::Error::new(io::ErrorKind::InvalidInput, format!("{uri}: {what}"));
    let host = uri.host().ok_or_else(|| invalid("no host"))?;
    let port = uri.port_u16().ok_or_else(|| invalid("no port"))?;
    let connection = connect_tcp(&format!("{host}:{port}")).await?;
    Ok(TokioIo::new(handshake(&trust, to, connection).await?))
}

pub(crate) async fn handshake<C: AsyncRead + AsyncWrite + Unpin>(
    trust: &Arc<Trust>,
    to: &'static [Role],
    connection: C,
) -> io::Result<Revocable<TlsStream<C>>> {
    let check = Check::begin(trust);
    let config = trust.current().client(to).map_err(io::Error::other)?;
    // Required by rustls but not verified: the server is identified by its role. An IP address is
    // never sent as SNI.
    let name = ServerName::IpAddress(IpAddr::V4(Ipv4Addr::LOCALHOST).into());
    let connected = TlsConnector::from(Arc::new(config)).connect(name, connection);
    let stream = connected.await?;
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let chain = chain.to_vec();
    Ok(check.guard(stream, chain))
}
