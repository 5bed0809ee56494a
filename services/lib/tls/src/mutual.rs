//! The handle of a process for mutual TLS, or for plain text if TLS is off.

use std::io;
use std::path::Path;
use std::sync::Arc;

use tokio::net::TcpListener;
use tonic::transport::{Channel, Endpoint};

use crate::access::Table;
use crate::connector::{Connector, handshake};
use crate::expiry::days_left;
use crate::identity::{Identity, Role};
use crate::incoming::{Clients, Incoming, Transport};
use crate::material::{Error, Files, Material};
use crate::trust::Trust;
use crate::tunnel::{self, Tunnel};

/// Describes a valid certificate.
#[derive(Clone, Debug)]
pub struct CertificateInfo {
    pub identity: Identity,
    pub serial: String,
    /// Remaining validity in whole days.
    pub days: u64,
}

/// Validates the files in `directory` and describes the certificate.
///
/// # Errors
/// If the files cannot be used.
pub fn inspect(directory: &Path) -> Result<CertificateInfo, Error> {
    let material = Material::new(&Files::read(directory)?, directory)?;
    Ok(CertificateInfo {
        days: u64::try_from(days_left(material.expires)).unwrap_or(0),
        identity: material.identity,
        serial: material.serial,
    })
}

/// Connects this process with the other services. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Mutual(Option<Arc<Trust>>);

impl Mutual {
    /// Reads the certificate in `directory` and reloads it on changes. If no directory is
    /// configured, logs a warning and uses plain text. Call it inside a runtime.
    ///
    /// # Errors
    /// If the files cannot be used, or belong to another role.
    pub fn start(directory: &Path, role: Role) -> Result<Self, Error> {
        if directory.as_os_str().is_empty() {
            tracing::warn!(
                "NO TLS: this {role} talks to the other services unencrypted and accepts every \
                 caller; configure the `tls` setting, or restrict access to the network"
            );
            return Ok(Self::plain());
        }
        let mutual = Self::load(directory, &[role])?;
        if let Some(trust) = &mutual.0 {
            let current = trust.current();
            tracing::info!(
                identity = %current.identity,
                serial = current.serial,
                days = days_left(current.expires),
                "using mutual TLS between the services"
            );
        }
        Ok(mutual)
    }

    /// Like [`Mutual::start`], but requires a directory and logs nothing.
    ///
    /// # Errors
    /// If the files cannot be used, or belong to none of these roles.
    pub fn load(directory: &Path, roles: &[Role]) -> Result<Self, Error> {
        let (trust, files) = Trust::load(directory, roles)?;
        tokio::spawn(Arc::clone(&trust).follow(files));
        Ok(Self(Some(trust)))
    }

    /// Plain text, for tests and for processes on one machine.
    #[must_use]
    pub const fn plain() -> Self {
        Self(None)
    }

    /// Identity in the certificate; `None`: plain text.
    #[must_use]
    pub fn identity(&self) -> Option<Identity> {
        self.0.as_ref().map(|trust| trust.identity())
    }

    /// Remaining validity of the certificate and its authority in whole days, negative after
    /// expiry; empty for plain text.
    #[must_use]
    pub fn days_left(&self) -> Vec<(&'static str, i64)> {
        let current = self.0.as_ref().map(|trust| trust.current());
        current.map_or_else(Vec::new, |current| {
            vec![
                ("service", days_left(current.expires)),
                ("authority", days_left(current.authority_expires)),
            ]
        })
    }

    /// Accepts connections. With TLS, clients without a valid certificate are refused.
    #[must_use]
    pub fn incoming(&self, listener: TcpListener) -> Incoming {
        Incoming::start(listener, self.0.clone(), Clients::WithCertificate)
    }

    /// Like [`Mutual::incoming`], but also accepts clients without a certificate, for a short time. The
    /// server must check [`Peer::role`](crate::Peer::role) in each method that is not public.
    #[must_use]
    pub fn incoming_from_anyone(&self, listener: TcpListener) -> Incoming {
        Incoming::start(listener, self.0.clone(), Clients::All)
    }

    /// A server layer that enforces `table`. Without TLS it allows everything, because callers are
    /// anonymous.
    #[must_use]
    pub fn access(&self, table: Table) -> crate::access::Access {
        crate::access::Access::new(table, self.0.is_some())
    }

    /// Connects to a service that has one of these roles.
    ///
    /// # Errors
    /// If nothing responds, or the peer has another identity.
    pub async fn connect(
        &self,
        endpoint: &Endpoint,
        to: &'static [Role],
    ) -> Result<Channel, tonic::transport::Error> {
        match &self.0 {
            None => endpoint.connect().await,
            Some(trust) => {
                let connector = Connector::new(Arc::clone(trust), to);
                endpoint.connect_with_connector(connector).await
            }
        }
    }

    /// Like [`Mutual::connect`], for a protocol other than gRPC at `host:port`. The caller sets the
    /// timeout.
    ///
    /// # Errors
    /// If nothing listens there, or the peer has another identity.
    pub async fn open(&self, address: &str, to: &'static [Role]) -> io::Result<Box<dyn Transport>> {
        let connection = crate::connect_tcp(address).await?;
        self.secure(Box::new(connection), to).await
    }

    /// Does the client's TLS handshake on an open connection, unless TLS is off.
    pub(crate) async fn secure(
        &self,
        connection: Box<dyn Transport>,
        to: &'static [Role],
    ) -> io::Result<Box<dyn Transport>> {
        Ok(match &self.0 {
            None => connection,
            Some(trust) => Box::new(handshake(trust, to, connection).await?),
        })
    }

    /// Like [`Mutual::connect_lazy`], for a replica that is reached through another one.
    #[must_use]
    pub fn connect_through(&self, endpoint: &Endpoint, tunnel: Tunnel) -> Channel {
        let tls = self.clone();
        endpoint.connect_with_connector_lazy(tunnel::Connector { tls, tunnel })
    }

    /// Like [`Mutual::connect`], but connects at the first request.
    #[must_use]
    pub fn connect_lazy(&self, endpoint: &Endpoint, to: &'static [Role]) -> Channel {
        match &self.0 {
            None => endpoint.connect_lazy(),
            Some(trust) => {
                endpoint.connect_with_connector_lazy(Connector::new(Arc::clone(trust), to))
            }
        }
    }
}
