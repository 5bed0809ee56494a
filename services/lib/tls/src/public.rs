//! The certificate of the public port, whose clients have none.
//!
//! Input: a directory with `tls.crt` and `tls.key` that another program writes (cert-manager, an
//! ACME client). Output: the certificate for the next handshake. Must hold: invalid files never
//! replace valid ones; a renewed certificate needs no restart.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock, Weak};
use std::time::SystemTime;

use rustls::ServerConfig;
use rustls::sign::SingleCertAndKey;
use rustls::version::TLS13;
use tokio::net::TcpStream;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

use crate::expiry::{ExpiryWarning, days_left};
use crate::limits::POLL_INTERVAL;
use crate::material::{
    CERTIFICATE_FILE, Error, KEY_FILE, certified, expiry_and_serial, key_mismatch, read,
};
use crate::persistent_error::PersistentError;
use crate::stamps::Stamps;

/// WebSockets start as an HTTP/1.1 request, for which browsers open a separate connection.
const HTTP1: &[u8] = b"http/1.1";

#[derive(Clone, PartialEq, Eq)]
struct Pair {
    certificate: Vec<u8>,
    key: Vec<u8>,
}

struct Served {
    config: Arc<ServerConfig>,
    expires: SystemTime,
    serial: String,
}

/// The certificate in use, reloaded when its files change.
pub struct Public {
    directory: PathBuf,
    current: RwLock<Arc<Served>>,
}

/// Prints only the directory, never keys.
impl fmt::Debug for Public {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Public({})", self.directory.display())
    }
}

impl Public {
    /// Reads the certificate in `directory` and reloads it on changes. Call it inside a runtime.
    ///
    /// # Errors
    /// If the files cannot be read or do not match.
    pub fn start(directory: &Path) -> Result<Arc<Self>, Error> {
        let pair = Pair::read(directory)?;
        let public = Arc::new(Self {
            directory: directory.to_owned(),
            current: RwLock::new(Arc::new(pair.serve(directory)?)),
        });
        let stamps = Stamps::new(directory, &[CERTIFICATE_FILE, KEY_FILE]);
        tokio::spawn(follow(Arc::downgrade(&public), pair, stamps));
        Ok(public)
    }

    /// Checks the files that [`Public::start`] would use.
    ///
    /// # Errors
    /// If the files cannot be read or do not match.
    pub fn check(directory: &Path) -> Result<(), Error> {
        Pair::read(directory)?.serve(directory).map(drop)
    }

    /// Performs the handshake. The client can delay it forever, so the caller sets a timeout.
    ///
    /// # Errors
    /// If the client does not support TLS 1.3, or disconnects.
    pub async fn accept(&self, connection: TcpStream) -> io::Result<Box<TlsStream<TcpStream>>> {
        TlsAcceptor::from(Arc::clone(&self.current().config))
            .accept(connection)
            .await
            .map(Box::new)
    }

    /// Remaining validity in whole days; negative after expiry.
    #[must_use]
    pub fn days_left(&self) -> i64 {
        days_left(self.current().expires)
    }

    fn current(&self) -> Arc<Served> {
        Arc::clone(&self.current.read().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Pair {
    fn read(directory: &Path) -> Result<Self, Error> {
        Ok(Self {
            certificate: read(directory.join(CERTIFICATE_FILE))?,
            key: read(directory.join(KEY_FILE))?,
        })
    }

    /// Builds the TLS configuration, and logs which certificate it uses.
    fn serve(&self, directory: &Path) -> Result<Served, Error> {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let key = certified(&self.certificate, &self.key, directory, &provider)?;
        let key_mismatch = |why: rustls::Error| key_mismatch(directory, &why);
        let leaf = key.end_entity_cert().map_err(key_mismatch)?;
        let (expires, serial) = expiry_and_serial(leaf).map_err(|why| Error::Identity {
            directory: directory.to_owned(),
            why,
        })?;
        let mut config = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .map_err(key_mismatch)?
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(key)));
        config.alpn_protocols = vec![HTTP1.to_vec()];
        tracing::info!(
            serial,
            days = days_left(expires),
            "the public certificate is in use"
        );
        Ok(Served {
            config: Arc::new(config),
            expires,
            serial,
        })
    }
}

/// Polls the files until the port is dropped.
async fn follow(public: Weak<Public>, mut known: Pair, mut stamps: Stamps) {
    let mut error = String::new();
    let mut persistent_error = PersistentError::default();
    let mut warning = ExpiryWarning::default();
    loop {
        let Some(port) = public.upgrade() else {
            return;
        };
        let current = port.current();
        warning.check(
            "public",
            (current.expires, &current.serial),
            &port.directory,
        );
        drop(port);
        sleep(POLL_INTERVAL).await;
        let Some(public) = public.upgrade() else {
            return;
        };
        // Files that were refused may become valid by the passing of time.
        if !stamps.may_have_changed() && error.is_empty() {
            continue;
        }
        let (directory, before) = (public.directory.clone(), known.clone());
        let reloaded = tokio::task::spawn_blocking(move || {
            let pair = Pair::read(&directory)?;
            if pair == before {
                return Ok(None);
            }
            let served = pair.serve(&directory)?;
            Ok::<_, Error>(Some((pair, served)))
        });
        // The task is aborted only when the runtime stops.
        let Ok(reloaded) = reloaded.await else {
            return;
        };
        error = match reloaded {
            Ok(None) => String::new(),
            Ok(Some((pair, served))) => {
                *public
                    .current
                    .write()
                    .unwrap_or_else(PoisonError::into_inner) = Arc::new(served);
                known = pair;
                String::new()
            }
            Err(error) => error.to_string(),
        };
        if persistent_error.should_log(&error) {
            tracing::error!(
                why = error,
                "the new public certificate cannot be used; the previous one stays in use"
            );
        }
    }
}
