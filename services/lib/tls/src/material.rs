//! The content of a certificate directory: trusted authorities, the service's certificate and its
//! key.
//!
//! The file names are those of cert-manager, so that its Secrets can be mounted unchanged.

use std::fmt;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::identity::{Identity, IdentityError, Role};
use crate::limits::FILE_BYTES_MAX;
use crate::server_verifier::ServerVerifier;

/// Certificates of the trusted authorities.
pub const CA_FILE: &str = "ca.crt";
/// Certificate of the service, followed by intermediate ones.
pub const CERTIFICATE_FILE: &str = "tls.crt";
/// Private key of the service.
pub const KEY_FILE: &str = "tls.key";

/// What the ports of all services speak. Another protocol begins with a preface of its own.
pub(crate) const H2: &[u8] = b"h2";

/// The files are not usable.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Missing, too large, or not readable.
    #[error("read {path}: {source}")]
    Read {
        path: PathBuf,
        source: std::io::Error,
    },
    /// Not PEM, or without the expected content.
    #[error("{path} contains no {expected} in PEM format: {why}")]
    Content {
        path: PathBuf,
        expected: &'static str,
        why: String,
    },
    /// Certificate and key do not match, or the key type is not supported.
    #[error("{CERTIFICATE_FILE} and {KEY_FILE} in {directory} do not match: {why}")]
    KeyMismatch { directory: PathBuf, why: String },
    #[error("{CERTIFICATE_FILE} in {directory}: {why}")]
    Identity {
        directory: PathBuf,
        why: IdentityError,
    },
    /// The certificate belongs to another role.
    #[error("{CERTIFICATE_FILE} in {directory} belongs to {found}, expected {expected}")]
    Role {
        directory: PathBuf,
        found: Identity,
        expected: String,
    },
    /// Peers would reject the certificate, for example because it has expired.
    #[error("{CERTIFICATE_FILE} in {directory} is not trusted by any CA in {CA_FILE}: {why}")]
    Untrusted { directory: PathBuf, why: String },
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Files {
    pub(crate) ca: Vec<u8>,
    certificate: Vec<u8>,
    key: Vec<u8>,
}

impl Files {
    pub(crate) fn read(directory: &Path) -> Result<Self, Error> {
        Ok(Self {
            ca: read(directory.join(CA_FILE))?,
            certificate: read(directory.join(CERTIFICATE_FILE))?,
            key: read(directory.join(KEY_FILE))?,
        })
    }
}

impl Files {
    /// Whether the certificate is valid, but issued by none of `authorities`, which are PEM.
    pub(crate) fn is_foreign_to(&self, authorities: &str) -> bool {
        let nowhere = Path::new("");
        let theirs = Self {
            ca: authorities.as_bytes().to_vec(),
            ..self.clone()
        };
        Material::new(self, nowhere).is_ok() && Material::new(&theirs, nowhere).is_err()
    }
}

pub(crate) fn read(path: PathBuf) -> Result<Vec<u8>, Error> {
    let mut bytes = Vec::new();
    let read = std::fs::File::open(&path)
        .and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes));
    match read {
        Ok(_) if bytes.len() as u64 > FILE_BYTES_MAX => Err(Error::Read {
            path,
            source: std::io::Error::other("the file is too large"),
        }),
        Ok(_) => Ok(bytes),
        Err(source) => Err(Error::Read { path, source }),
    }
}

/// Parses the certificate and key of `directory`.
pub(crate) fn certified(
    certificate: &[u8],
    key: &[u8],
    directory: &Path,
    provider: &CryptoProvider,
) -> Result<CertifiedKey, Error> {
    let chain = certificates(certificate, &directory.join(CERTIFICATE_FILE))?;
    let key = PrivateKeyDer::from_pem_slice(key).map_err(|error| Error::Content {
        path: directory.join(KEY_FILE),
        expected: "private key",
        why: error.to_string(),
    })?;
    CertifiedKey::from_der(chain, key, provider).map_err(|why| key_mismatch(directory, &why))
}

pub(crate) fn key_mismatch(directory: &Path, why: &rustls::Error) -> Error {
    Error::KeyMismatch {
        directory: directory.to_owned(),
        why: why.to_string(),
    }
}

/// Certificates and keys that passed all checks.
pub(crate) struct Material {
    pub(crate) identity: Identity,
    pub(crate) expires: SystemTime,
    /// Expiry of the latest authority: while authorities are replaced, the old one does not matter.
    pub(crate) authority_expires: SystemTime,
    /// Serial number of the certificate, for the log.
    pub(crate) serial: String,
    authorities: Vec<CertificateDer<'static>>,
    roots: Arc<RootCertStore>,
    certified_key: Arc<CertifiedKey>,
    provider: Arc<CryptoProvider>,
    pub(crate) server: Arc<ServerConfig>,
}

/// Prints only the identity, never keys.
impl fmt::Debug for Material {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Material({}, {})", self.identity, self.serial)
    }
}

impl Material {
    /// Checks everything that a peer would check.
    pub(crate) fn new(files: &Files, directory: &Path) -> Result<Self, Error> {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let ca = directory.join(CA_FILE);
        let mut roots = RootCertStore::empty();
        let mut authority_expires = UNIX_EPOCH;
        let authorities = certificates(&files.ca, &ca)?;
        for authority in authorities.clone() {
            // An unreadable one is rejected below, with a better message.
            if let Ok((expires, _)) = expiry_and_serial(&authority) {
                authority_expires = authority_expires.max(expires);
            }
            roots.add(authority).map_err(|error| Error::Content {
                path: ca.clone(),
                expected: "CA certificate",
                why: error.to_string(),
            })?;
        }
        let roots = Arc::new(roots);
        let certified_key = certified(&files.certificate, &files.key, directory, &provider)?;
        let certified_key = Arc::new(certified_key);
        let pair = |why: rustls::Error| key_mismatch(directory, &why);
        let invalid_identity = |why| Error::Identity {
            directory: directory.to_owned(),
            why,
        };
        let leaf = certified_key.end_entity_cert().map_err(pair)?;
        let identity = Identity::of(leaf).map_err(invalid_identity)?;
        let (expires, serial) = expiry_and_serial(leaf).map_err(invalid_identity)?;
        let untrusted = |why: String| Error::Untrusted {
            directory: directory.to_owned(),
            why,
        };
        let clients =
            WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(&provider))
                .build()
                .map_err(|error| untrusted(error.to_string()))?;
        let intermediates = certified_key.cert.get(1..).unwrap_or_default();
        clients
            .verify_client_cert(leaf, intermediates, UnixTime::now())
            .map_err(|error| untrusted(error.to_string()))?;
        let server =
            server(Arc::clone(&provider), clients, Arc::clone(&certified_key)).map_err(pair)?;
        Ok(Self {
            identity,
            expires,
            authority_expires,
            serial,
            authorities,
            roots,
            certified_key,
            provider,
            server: Arc::new(server),
        })
    }

    /// Whether a trusted authority issued the first certificate of `chain`, which was valid `at`.
    pub(crate) fn trusts(&self, chain: &[CertificateDer<'_>], at: UnixTime) -> bool {
        let Some((leaf, intermediates)) = chain.split_first() else {
            return false;
        };
        let algorithms = self.provider.signature_verification_algorithms.all;
        ParsedCertificate::try_from(leaf).is_ok_and(|leaf| {
            let roots = &self.roots;
            verify_server_cert_signed_by_trust_anchor(&leaf, roots, intermediates, at, algorithms)
                .is_ok()
        })
    }

    /// Server configuration that also accepts clients without a certificate. It sends the authority's
    /// certificate too, because such a client knows only its [`Pin`](crate::Pin).
    pub(crate) fn open_server(&self) -> Result<ServerConfig, rustls::Error> {
        let (roots, provider) = (Arc::clone(&self.roots), Arc::clone(&self.provider));
        let clients = WebPkiClientVerifier::builder_with_provider(roots, Arc::clone(&provider))
            .allow_unauthenticated()
            .build()
            .map_err(|error| rustls::Error::General(error.to_string()))?;
        let leaf = self.certified_key.end_entity_cert()?;
        let issuer = self.authorities.iter().find(|one| is_issuer(one, leaf));
        let mut key = CertifiedKey::clone(&self.certified_key);
        key.cert.extend(issuer.cloned());
        server(provider, clients, Arc::new(key))
    }

    /// Client configuration for connections to these roles in the same cluster.
    pub(crate) fn client(&self, to: &'static [Role]) -> Result<ClientConfig, rustls::Error> {
        let verifier = ServerVerifier {
            roots: Arc::clone(&self.roots),
            provider: Arc::clone(&self.provider),
            cluster: self.identity.cluster.clone(),
            roles: to,
        };
        let certified_key = SingleCertAndKey::from(Arc::clone(&self.certified_key));
        let mut config = ClientConfig::builder_with_provider(Arc::clone(&self.provider))
            .with_protocol_versions(&[&TLS13])?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_client_cert_resolver(Arc::new(certified_key));
        // Session tickets would let a replaced certificate live on. They save little, because
        // connections are long-lived.
        config.resumption = Resumption::disabled();
        config.alpn_protocols = vec![H2.to_vec()];
        Ok(config)
    }
}

fn server(
    provider: Arc<CryptoProvider>,
    clients: Arc<dyn ClientCertVerifier>,
    certified_key: Arc<CertifiedKey>,
) -> Result<ServerConfig, rustls::Error> {
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .with_client_cert_verifier(clients)
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(certified_key)));
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    config.alpn_protocols = vec![H2.to_vec()];
    Ok(config)
}

pub(crate) fn certificates(pem: &[u8], path: &Path) -> Result<Vec<CertificateDer<'static>>, Error> {
    let content = |why: String| Error::Content {
        path: path.to_owned(),
        expected: "certificate",
        why,
    };
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    let found = found.map_err(|error| content(error.to_string()))?;
    if found.is_empty() {
        return Err(content("the file is empty".to_owned()));
    }
    Ok(found)
}

/// Whether `authority` signed `certificate`, even if that has expired.
pub(crate) fn is_issuer(authority: &CertificateDer<'_>, certificate: &CertificateDer<'_>) -> bool {
    let (Ok((_, authority)), Ok((_, certificate))) = (
        X509Certificate::from_der(authority),
        X509Certificate::from_der(certificate),
    ) else {
        return false;
    };
    let key = authority.public_key();
    certificate.verify_signature(Some(key)).is_ok()
}

/// Expiry and serial number.
pub(crate) fn expiry_and_serial(
    leaf: &CertificateDer<'_>,
) -> Result<(SystemTime, String), IdentityError> {
    let (_, parsed) = X509Certificate::from_der(leaf)
        .map_err(|error| IdentityError::Unreadable(error.to_string()))?;
    let expires = u64::try_from(parsed.validity().not_after.timestamp()).unwrap_or(0);
    Ok((
        UNIX_EPOCH + Duration::from_secs(expires),
        parsed.raw_serial_as_string(),
    ))
}
