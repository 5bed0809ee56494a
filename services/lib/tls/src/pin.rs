//! Connects without a certificate to a server whose CA is known only by the hash of its key. A server
//! does this to join a cluster, with the hash from its join token.

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::version::TLS13;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::identity::Role;
use crate::material::H2;
use crate::server_verifier::ServerVerifier;

/// The SHA-256 of a CA's public key. It stays the same when the CA's certificate is renewed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pin(pub [u8; 32]);

impl Pin {
    pub(crate) fn of_key(subject_public_key_info: &[u8]) -> Self {
        let mut pin = [0; 32];
        let digest = ring::digest::digest(&ring::digest::SHA256, subject_public_key_info);
        pin.copy_from_slice(digest.as_ref());
        Self(pin)
    }

    fn of(certificate: &CertificateDer<'_>) -> Option<Self> {
        let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
        Some(Self::of_key(parsed.public_key().raw))
    }

    /// The pins of PEM certificates. Empty unless all of them are valid as trusted CAs.
    #[must_use]
    pub fn of_authorities(pem: &str) -> Vec<Self> {
        let pin = |certificate: Result<CertificateDer<'static>, _>| {
            let certificate = certificate.ok()?;
            let pin = Self::of(&certificate)?;
            RootCertStore::empty().add(certificate).ok().map(|()| pin)
        };
        let pins = CertificateDer::pem_slice_iter(pem.as_bytes()).map(pin);
        pins.collect::<Option<_>>().unwrap_or_default()
    }
}

/// Does the TLS handshake on `connection`, and returns a channel that never reconnects. The server must
/// have an operator certificate of `cluster`, issued by a CA with one of the `pins`.
///
/// # Errors
/// `PermissionDenied` if the server's certificate is not accepted.
pub async fn connect_pinned(
    connection: TcpStream,
    cluster: &str,
    pins: Vec<Pin>,
) -> io::Result<Channel> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier = PinVerifier {
        pins,
        cluster: cluster.to_owned(),
        provider: Arc::clone(&provider),
    };
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])
        .map_err(io::Error::other)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    config.alpn_protocols = vec![H2.to_vec()];
    let name = ServerName::IpAddress(IpAddr::V4(Ipv4Addr::LOCALHOST).into());
    let connected = TlsConnector::from(Arc::new(config)).connect(name, connection);
    let stream = connected.await.map_err(|error| {
        match error.get_ref().and_then(|cause| cause.downcast_ref()) {
            Some(Error::InvalidCertificate(_)) => io::ErrorKind::PermissionDenied.into(),
            _ => error,
        }
    })?;
    let mut stream = Some(TokioIo::new(stream));
    let connector = tower::service_fn(move |_| {
        let closed = || io::Error::from(io::ErrorKind::NotConnected);
        std::future::ready(stream.take().ok_or_else(closed))
    });
    let endpoint = Endpoint::from_static("http://pinned");
    let channel = endpoint.connect_with_connector(connector).await;
    channel.map_err(io::Error::other)
}

#[derive(Debug)]
struct PinVerifier {
    pins: Vec<Pin>,
    cluster: String,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for PinVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let is_pinned =
            |one: &&CertificateDer<'_>| Pin::of(one).is_some_and(|pin| self.pins.contains(&pin));
        let authority = intermediates.iter().find(is_pinned);
        let mut roots = RootCertStore::empty();
        roots.add(authority.ok_or(CertificateError::UnknownIssuer)?.clone())?;
        let verifier = ServerVerifier {
            roots: Arc::new(roots),
            provider: Arc::clone(&self.provider),
            cluster: self.cluster.clone(),
            roles: &[Role::Operator],
        };
        // Our certificates are valid from 1970. Expiry is ignored, so that the server can tell a
        // caller that its clock is wrong.
        let any_time = UnixTime::since_unix_epoch(Duration::from_secs(1));
        verifier.verify_server_cert(end_entity, &[], name, ocsp, any_time)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls12_signature(message, certificate, signed, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature(message, certificate, signed, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let algorithms = &self.provider.signature_verification_algorithms;
        algorithms.supported_schemes()
    }
}
