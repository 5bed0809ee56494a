//! Verifies the server that a client connects to: the certificate chain as usual, then role and
//! cluster instead of a host name.

use std::fmt;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme,
};

use crate::identity::{Identity, IdentityError, Role};

#[derive(Debug)]
pub(crate) struct ServerVerifier {
    pub(crate) roots: Arc<RootCertStore>,
    pub(crate) provider: Arc<CryptoProvider>,
    /// Cluster of this process.
    pub(crate) cluster: String,
    /// Roles that the server may have.
    pub(crate) roles: &'static [Role],
}

/// The certificate is valid, but belongs to a peer that was not expected.
#[derive(thiserror::Error)]
enum WrongPeer {
    #[error(transparent)]
    IdentityError(#[from] IdentityError),
    #[error("peer identifies as {0}, expected cluster {1}")]
    Cluster(Identity, String),
    #[error("peer identifies as {0}, expected role {1}")]
    Role(Identity, String),
}

/// rustls prints `OtherError` with `Debug`.
impl fmt::Debug for WrongPeer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

fn check(
    found: Result<Identity, IdentityError>,
    cluster: &str,
    roles: &[Role],
) -> Result<(), WrongPeer> {
    let found = found?;
    if found.cluster != cluster {
        return Err(WrongPeer::Cluster(found, cluster.to_owned()));
    }
    if !roles.contains(&found.role) {
        let expected: Vec<&str> = roles.iter().map(|role| role.name()).collect();
        return Err(WrongPeer::Role(found, expected.join(" or ")));
    }
    Ok(())
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let certificate = ParsedCertificate::try_from(end_entity)?;
        let algorithms = self.provider.signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(
            &certificate,
            &self.roots,
            intermediates,
            now,
            algorithms,
        )?;
        check(Identity::of(end_entity), &self.cluster, self.roles).map_err(|error| {
            Error::InvalidCertificate(CertificateError::Other(OtherError(Arc::new(error))))
        })?;
        Ok(ServerCertVerified::assertion())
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
        self.provider
            .signature_verification_algorithms
            .supported_schemes()
    }
}
