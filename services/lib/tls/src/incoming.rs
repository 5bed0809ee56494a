//! Accepts connections and identifies the peer of each.
//!
//! Input: TCP connections. Output: connections after their handshake. Must hold: a slow client
//! delays no other one; unknown clients cost a bounded amount of memory, time and log.

use std::fmt::Debug;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, DuplexStream, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_stream::Stream;
use tonic::transport::server::Connected;

use crate::identity::{Identity, Role};
use crate::limits::{
    ACCEPT_PAUSE, ANONYMOUS_BUFFER_BYTES, ANONYMOUS_TIMEOUT, HANDSHAKE_TIMEOUT, HANDSHAKES_MAX,
    READY_MAX, REFUSAL_LOG_INTERVAL,
};
use crate::revocable::{Check, Revocable};
use crate::trust::Trust;

/// The peer of a connection, available as an extension of every request.
#[derive(Clone, Debug)]
pub struct Peer {
    pub address: Option<SocketAddr>,
    /// From its certificate; `None`: plain text, or a client without a certificate.
    pub identity: Option<Identity>,
}

impl Peer {
    /// The role of the client that sent `request`; `None`: plain text, so unknown.
    #[must_use]
    pub fn role<T>(request: &tonic::Request<T>) -> Option<Role> {
        let peer = request.extensions().get::<Self>()?;
        peer.identity.as_ref().map(|identity| identity.role)
    }
}

#[derive(Debug)]
pub struct Connection {
    stream: Box<dyn Transport>,
    peer: Peer,
    /// The byte that [`Connection::peek`] has taken from the stream.
    peeked: Option<u8>,
}

impl Connection {
    #[must_use]
    pub const fn peer(&self) -> &Peer {
        &self.peer
    }

    /// Waits for the next byte and leaves it to the next read, so that one port can serve two
    /// protocols.
    ///
    /// # Errors
    /// If the connection ends first.
    pub async fn peek(&mut self) -> io::Result<u8> {
        let byte = self.read_u8().await?;
        self.peeked = Some(byte);
        Ok(byte)
    }
}

/// Plain TCP or TLS.
pub trait Transport: AsyncRead + AsyncWrite + Debug + Send + Sync + Unpin {}

impl Transport for TcpStream {}
impl Transport for DuplexStream {}
impl Transport for TlsStream<TcpStream> {}
impl Transport for Revocable<TlsStream<TcpStream>> {}
impl Transport for Revocable<tokio_rustls::client::TlsStream<Box<dyn Transport>>> {}

/// Which clients a port with TLS accepts.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Clients {
    WithCertificate,
    /// Also accepts clients without a certificate, but disconnects them after
    /// [`ANONYMOUS_TIMEOUT`].
    All,
}

impl Connected for Connection {
    type ConnectInfo = Peer;

    fn connect_info(&self) -> Peer {
        self.peer.clone()
    }
}

#[derive(Debug)]
pub struct Incoming(mpsc::Receiver<Connection>);

impl Incoming {
    pub(crate) fn start(
        listener: TcpListener,
        trust: Option<Arc<Trust>>,
        clients: Clients,
    ) -> Self {
        let (ready, connections) = mpsc::channel(READY_MAX);
        tokio::spawn(accept(listener, trust, clients, ready));
        Self(connections)
    }
}

impl Stream for Incoming {
    type Item = io::Result<Connection>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_recv(context).map(|next| next.map(Ok))
    }
}

/// Accepts connections until the server stops.
async fn accept(
    listener: TcpListener,
    trust: Option<Arc<Trust>>,
    clients: Clients,
    ready: mpsc::Sender<Connection>,
) {
    let permits = Arc::new(Semaphore::new(HANDSHAKES_MAX));
    let refusal_log = Arc::new(RefusalLog::default());
    // Dropping this set at the end of the task aborts unfinished handshakes.
    let mut handshakes = JoinSet::new();
    loop {
        let next = tokio::select! {
            next = next(&listener, &permits) => next,
            () = ready.closed() => return,
        };
        while handshakes.try_join_next().is_some() {}
        let Some((connection, address, permit)) = next else {
            continue;
        };
        let Some(trust) = &trust else {
            let stream = Box::new(connection);
            let peer = Peer {
                address: Some(address),
                identity: None,
            };
            if ready
                .send(Connection {
                    stream,
                    peer,
                    peeked: None,
                })
                .await
                .is_err()
            {
                return;
            }
            continue;
        };
        let (trust, ready, refusal_log) =
            (Arc::clone(trust), ready.clone(), Arc::clone(&refusal_log));
        handshakes.spawn(async move {
            match handshake(&trust, clients, connection, address).await {
                Ok(Some(connection)) if connection.peer.identity.is_none() => {
                    serve_briefly(connection, &ready).await;
                }
                Ok(Some(connection)) => {
                    drop(permit);
                    // Fails only if the server has stopped.
                    drop(ready.send(connection).await);
                }
                Ok(None) => {
                    tracing::debug!(%address, "a client disconnected during the handshake")
                }
                Err(why) => refusal_log.log(address, &why),
            }
        });
    }
}

/// Passes the connection to the server through a pipe, which this task can close.
async fn serve_briefly(mut connection: Connection, ready: &mpsc::Sender<Connection>) {
    let (mut near, far) = tokio::io::duplex(ANONYMOUS_BUFFER_BYTES);
    let mut stream = std::mem::replace(&mut connection.stream, Box::new(far));
    if ready.send(connection).await.is_ok() {
        let copying = tokio::io::copy_bidirectional(&mut stream, &mut near);
        let _ = timeout(ANONYMOUS_TIMEOUT, copying).await;
    }
}

async fn next(
    listener: &TcpListener,
    permits: &Arc<Semaphore>,
) -> Option<(TcpStream, SocketAddr, OwnedSemaphorePermit)> {
    // The semaphore is never closed.
    let permit = Arc::clone(permits).acquire_owned().await.ok()?;
    match listener.accept().await {
        Ok((connection, address)) => {
            // Sends small messages immediately.
            if let Err(error) = connection.set_nodelay(true) {
                tracing::debug!(%error, "TCP_NODELAY");
            }
            Some((connection, address, permit))
        }
        Err(error) => {
            tracing::warn!(%error, "cannot accept a connection");
            sleep(ACCEPT_PAUSE).await;
            None
        }
    }
}

/// Performs the handshake and checks the client's cluster. Returns `None` if the client
/// disconnected first, as health probes do.
async fn handshake(
    trust: &Arc<Trust>,
    clients: Clients,
    connection: TcpStream,
    address: SocketAddr,
) -> Result<Option<Connection>, String> {
    let check = Check::begin(trust);
    let material = trust.current();
    let acceptor = TlsAcceptor::from(match clients {
        Clients::WithCertificate => Arc::clone(&material.server),
        Clients::All => Arc::new(material.open_server().map_err(|error| error.to_string())?),
    });
    let stream = match timeout(HANDSHAKE_TIMEOUT, acceptor.accept(connection)).await {
        Ok(Ok(stream)) => stream,
        Ok(Err(error)) if is_disconnect(&error) => return Ok(None),
        Ok(Err(error)) => return Err(format!("TLS handshake failed: {error}")),
        Err(_) => return Err(format!("no handshake within {HANDSHAKE_TIMEOUT:?}")),
    };
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let chain = chain.to_vec();
    let identity = chain.first().map(Identity::of).transpose();
    let identity = identity.map_err(|error| error.to_string())?;
    let own = &material.identity.cluster;
    let stream: Box<dyn Transport> = match &identity {
        Some(identity) if identity.cluster != *own => {
            return Err(format!(
                "peer identifies as {identity}, expected cluster {own}"
            ));
        }
        Some(_) => Box::new(check.guard(stream, chain)),
        None => Box::new(stream),
    };
    Ok(Some(Connection {
        stream,
        peer: Peer {
            address: Some(address),
            identity,
        },
        peeked: None,
    }))
}

fn is_disconnect(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionReset, UnexpectedEof};
    matches!(error.kind(), BrokenPipe | ConnectionReset | UnexpectedEof)
}

/// Logs refused connections at a limited rate.
#[derive(Debug, Default)]
struct RefusalLog(Mutex<(Option<Instant>, u64)>);

impl RefusalLog {
    fn log(&self, address: SocketAddr, why: &str) {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (last, suppressed) = &mut *state;
        if last.is_some_and(|last| last.elapsed() < REFUSAL_LOG_INTERVAL) {
            *suppressed += 1;
            return;
        }
        *last = Some(Instant::now());
        let others = std::mem::take(suppressed);
        tracing::warn!(%address, why, others, "rejected a connection");
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if let Some(byte) = self.peeked.take_if(|_| buffer.remaining() > 0) {
            buffer.put_slice(&[byte]);
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(context, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
