//! Ends an open connection once the peer's server is removed, so that its CA is no longer trusted.
//!
//! Connections between the services last for months. Without this check, a server that was removed from
//! the cluster would keep receiving messages on the connections that it opened before.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use rustls::pki_types::{CertificateDer, UnixTime};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::trust::Trust;

/// A TLS stream whose reads and writes fail after the peer's CA was removed from `ca.crt`.
#[derive(Debug)]
pub(crate) struct Revocable<S> {
    stream: S,
    check: Check,
}

/// The peer's certificates, and the trusted CAs that they were last checked against.
#[derive(Debug)]
pub(crate) struct Check {
    trust: Arc<Trust>,
    generation: u64,
    chain: Vec<CertificateDer<'static>>,
    /// The chain is checked as of this time, because expiry must not end a connection.
    connected_at: UnixTime,
}

impl Check {
    /// Call it before the handshake, so that a change of the CAs during the handshake is noticed.
    pub(crate) fn begin(trust: &Arc<Trust>) -> Self {
        Self {
            generation: trust.generation(),
            trust: Arc::clone(trust),
            chain: Vec::new(),
            connected_at: UnixTime::now(),
        }
    }

    pub(crate) fn guard<S>(self, stream: S, chain: Vec<CertificateDer<'static>>) -> Revocable<S> {
        let check = Self { chain, ..self };
        Revocable { stream, check }
    }

    fn run(&mut self) -> io::Result<()> {
        let generation = self.trust.generation();
        if generation != self.generation {
            if !self.trust.current().trusts(&self.chain, self.connected_at) {
                let why = "the peer's CA is no longer trusted";
                return Err(io::Error::new(io::ErrorKind::ConnectionAborted, why));
            }
            self.generation = generation;
        }
        Ok(())
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Revocable<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.check.run()?;
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Revocable<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.check.run()?;
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.check.run()?;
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
