//! Warns before a certificate expires.

use std::ops::Range;
use std::path::Path;
use std::time::{Duration, SystemTime};

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use tokio::time::Instant;
use x509_parser::prelude::{ASN1Time, FromDer as _, X509Certificate};

use crate::limits::{EXPIRY_WARNING_BEFORE, EXPIRY_WARNING_INTERVAL};
use crate::material::{CA_FILE, CERTIFICATE_FILE, Error, certificates, expiry_and_serial, read};

const DAY_SECONDS: u64 = 24 * 3600;

/// Whole days until `expires`; negative after it.
pub(crate) fn days_left(expires: SystemTime) -> i64 {
    let days = |time: Duration| i64::try_from(time.as_secs() / DAY_SECONDS).unwrap_or(i64::MAX);
    match expires.duration_since(SystemTime::now()) {
        Ok(left) => days(left),
        Err(elapsed) => -1 - days(elapsed.duration()),
    }
}

/// Whole days until a certificate expires, negative after that. `der`: as a server presents it.
#[must_use]
pub fn certificate_days_left(der: &[u8]) -> Option<i64> {
    let (expires, _) = expiry_and_serial(&CertificateDer::from(der)).ok()?;
    Some(days_left(expires))
}

/// The first of these PEM certificates.
#[must_use]
pub fn first_certificate(pem: &str) -> Option<CertificateDer<'static>> {
    CertificateDer::from_pem_slice(pem.as_bytes()).ok()
}

/// The period in which the first of these PEM certificates is valid, in milliseconds since 1970.
#[must_use]
pub fn validity(pem: &str) -> Option<Range<u64>> {
    let certificate = first_certificate(pem)?;
    let (_, parsed) = X509Certificate::from_der(&certificate).ok()?;
    let ms = |time: ASN1Time| u64::try_from(time.timestamp()).ok()?.checked_mul(1000);
    Some(ms(parsed.validity().not_before)?..ms(parsed.validity().not_after)?)
}

/// Whole days until the certificate in `directory` and the latest of its authorities expire, negative
/// after that. Unlike [`inspect`](crate::inspect) it accepts expired ones.
///
/// # Errors
/// If a file cannot be read.
pub fn expiry(directory: &Path) -> Result<Expiry, Error> {
    let days = |name: &str| {
        let path = directory.join(name);
        let all = certificates(&read(path.clone())?, &path)?;
        let days = all.iter().filter_map(|one| certificate_days_left(one));
        Ok::<_, Error>(days.collect::<Vec<_>>())
    };
    Ok(Expiry {
        // Intermediate certificates follow that of the service.
        certificate: days(CERTIFICATE_FILE)?.first().copied().unwrap_or(-1),
        authority: days(CA_FILE)?.into_iter().max().unwrap_or(-1),
    })
}

/// Remaining validity in whole days, negative after expiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expiry {
    pub certificate: i64,
    pub authority: i64,
}

/// Logs the expiry of one certificate, at most once an hour.
#[derive(Debug, Default)]
pub(crate) struct ExpiryWarning(Option<Instant>);

impl ExpiryWarning {
    /// Checks a certificate in use. `certificate` is its label in the log.
    pub(crate) fn check(
        &mut self,
        certificate: &'static str,
        (expires, serial): (SystemTime, &str),
        directory: &Path,
    ) {
        let left = expires.duration_since(SystemTime::now());
        let left = left.unwrap_or(Duration::ZERO);
        let warned_recently = self
            .0
            .is_some_and(|last| last.elapsed() < EXPIRY_WARNING_INTERVAL);
        if left > EXPIRY_WARNING_BEFORE || warned_recently {
            return;
        }
        self.0 = Some(Instant::now());
        let (hours, directory) = (left.as_secs() / 3600, directory.display().to_string());
        if left.is_zero() {
            tracing::error!(
                certificate,
                serial,
                directory,
                "the certificate has expired: new connections fail"
            );
        } else {
            tracing::warn!(
                certificate,
                serial,
                hours,
                directory,
                "the certificate expires soon; renew it"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_days_before_and_after_expiry() {
        let now = SystemTime::now();
        let hours = |count: u64| Duration::from_secs(count * 3600);
        assert_eq!(days_left(now + hours(49)), 2);
        assert_eq!(days_left(now + hours(23)), 0);
        assert_eq!(days_left(now - hours(1)), -1);
        assert_eq!(days_left(now - hours(49)), -3);
    }
}
