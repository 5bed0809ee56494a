//! Reads the PEM files that the standard variables name for TLS.

use std::io;

use hyper_rustls::ConfigBuilderExt as _;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use tonic::transport::{Certificate, ClientTlsConfig, Identity};

use super::first_set;
use crate::errors::chain;
use crate::otel::Variables;

#[derive(Debug)]
pub(super) struct Files {
    /// Authorities to trust; `None`: those of the operating system.
    authorities: Option<Vec<u8>>,
    /// Certificate and key, if the receiver requires them.
    client_certificate: Option<(Vec<u8>, Vec<u8>)>,
}

impl Files {
    /// For an endpoint without TLS. Does not read the system's authorities, which may be missing.
    pub(super) const fn none() -> Self {
        Self {
            authorities: Some(Vec::new()),
            client_certificate: None,
        }
    }

    pub(super) fn read(variables: &Variables<'_>) -> Result<Self, String> {
        let client_certificate = match (
            file(variables, "CLIENT_CERTIFICATE")?,
            file(variables, "CLIENT_KEY")?,
        ) {
            (Some(certificate), Some(key)) => Some((certificate, key)),
            (None, None) => None,
            _ => {
                return Err("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE and \
                            OTEL_EXPORTER_OTLP_CLIENT_KEY must be set together"
                    .to_owned());
            }
        };
        let authorities = file(variables, "CERTIFICATE")?;
        Ok(Self {
            authorities,
            client_certificate,
        })
    }

    pub(super) fn for_grpc(self) -> ClientTlsConfig {
        let tls = match self.authorities {
            Some(pem) => ClientTlsConfig::new().ca_certificate(Certificate::from_pem(pem)),
            None => ClientTlsConfig::new().with_native_roots(),
        };
        match self.client_certificate {
            Some((certificate, key)) => tls.identity(Identity::from_pem(certificate, key)),
            None => tls,
        }
    }

    pub(super) fn for_http(self) -> Result<ClientConfig, String> {
        let provider = rustls::crypto::ring::default_provider();
        let builder = ClientConfig::builder_with_provider(provider.into())
            .with_safe_default_protocol_versions()
            .map_err(|error| chain(&error))?;
        let builder = match self.authorities {
            Some(pem) => {
                let mut roots = RootCertStore::empty();
                roots.add_parsable_certificates(certificates(&pem)?);
                builder.with_root_certificates(roots)
            }
            None => builder
                .with_native_roots()
                .map_err(|error: io::Error| chain(&error))?,
        };
        match self.client_certificate {
            Some((certificate, key)) => {
                let key = PrivateKeyDer::from_pem_slice(&key).map_err(|error| chain(&error))?;
                builder
                    .with_client_auth_cert(certificates(&certificate)?, key)
                    .map_err(|error| chain(&error))
            }
            None => Ok(builder.with_no_client_auth()),
        }
    }
}

fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    CertificateDer::pem_slice_iter(pem)
        .collect::<Result<_, _>>()
        .map_err(|error| chain(&error))
}

/// Reads the file that a variable names.
fn file(variables: &Variables<'_>, setting: &str) -> Result<Option<Vec<u8>>, String> {
    let named = first_set(setting, |name| {
        Some((name.to_owned(), variables.text(name)?))
    });
    let Some((name, path)) = named else {
        return Ok(None);
    };
    std::fs::read(&path)
        .map(Some)
        .map_err(|source| format!("{name} points to {path}, which cannot be read: {source}"))
}
