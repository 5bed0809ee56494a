//! The identity in a certificate: a role in a cluster, as a SPIFFE URI.
//!
//! Permissions belong to roles. Host names are not used, because they only tell where a service
//! runs, and that changes.

use std::fmt;
use std::str::FromStr;

use rustls::pki_types::CertificateDer;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

const SCHEME: &str = "spiffe://chatterbox/";
/// Length of a cluster name.
const NAME_BYTES_MAX: usize = 64;

/// The role of a caller or server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Stores the log and the chat state.
    Replica,
    /// Serves browsers.
    Gateway,
    /// Registers the nodes.
    Membership,
    /// An operator's `chatterctl`, or a test.
    Operator,
}

impl Role {
    pub const ALL: [Self; 4] = [
        Self::Replica,
        Self::Gateway,
        Self::Membership,
        Self::Operator,
    ];

    /// As in certificates and directory names.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Replica => "replica",
            Self::Gateway => "gateway",
            Self::Membership => "membership",
            Self::Operator => "operator",
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.name())
    }
}

impl FromStr for Role {
    type Err = IdentityError;

    fn from_str(text: &str) -> Result<Self, IdentityError> {
        let found = Self::ALL.into_iter().find(|role| role.name() == text);
        found.ok_or_else(|| IdentityError::Invalid(text.to_owned()))
    }
}

/// Why a certificate or name has no valid identity.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    #[error("the certificate cannot be read: {0}")]
    Unreadable(String),
    #[error("the certificate has no URI that begins with {SCHEME}")]
    NoUri,
    #[error("the certificate names more than one role")]
    Ambiguous,
    #[error(
        "`{0}` must be {SCHEME}CLUSTER/ROLE with the role replica, gateway, membership or operator"
    )]
    Invalid(String),
}

/// What a certificate claims about its holder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    pub cluster: String,
    pub role: Role,
}

impl Identity {
    /// Checks the cluster name, which becomes part of a URI: letters, digits, `.`, `-`, `_`.
    pub fn new(cluster: &str, role: Role) -> Result<Self, IdentityError> {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
        let short = (1..=NAME_BYTES_MAX).contains(&cluster.len());
        if !short || !cluster.chars().all(is_allowed) {
            return Err(IdentityError::Invalid(cluster.to_owned()));
        }
        Ok(Self {
            cluster: cluster.to_owned(),
            role,
        })
    }

    /// The URI in the certificate.
    #[must_use]
    pub fn uri(&self) -> String {
        format!("{SCHEME}{}/{}", self.cluster, self.role)
    }

    /// Reads a certificate that has been verified already.
    pub fn of(certificate: &CertificateDer<'_>) -> Result<Self, IdentityError> {
        let (_, parsed) = X509Certificate::from_der(certificate)
            .map_err(|error| IdentityError::Unreadable(error.to_string()))?;
        let names = parsed
            .subject_alternative_name()
            .map_err(|error| IdentityError::Unreadable(error.to_string()))?;
        let names = names.iter().flat_map(|names| &names.value.general_names);
        let mut ours = names.filter_map(|name| match name {
            GeneralName::URI(uri) => uri.strip_prefix(SCHEME),
            _ => None,
        });
        let name = ours.next().ok_or(IdentityError::NoUri)?;
        if ours.next().is_some() {
            return Err(IdentityError::Ambiguous);
        }
        let (cluster, role) = name
            .split_once('/')
            .ok_or_else(|| IdentityError::Invalid(name.to_owned()))?;
        let role = role
            .parse()
            .map_err(|_: IdentityError| IdentityError::Invalid(name.to_owned()))?;
        Self::new(cluster, role)
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} of {}", self.role, self.cluster)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refuses_names_that_break_the_uri() {
        for name in ["", "a/b", "a b", "ä", "%2f", &"x".repeat(65)] {
            assert!(Identity::new(name, Role::Replica).is_err(), "{name}");
        }
        let identity = Identity::new("chat.prod-1_a", Role::Gateway).unwrap();
        assert_eq!(identity.uri(), "spiffe://chatterbox/chat.prod-1_a/gateway");
    }

    #[test]
    fn rejects_malformed_certificates() {
        let found = Identity::of(&CertificateDer::from(vec![1, 2, 3]));
        assert!(
            matches!(found, Err(IdentityError::Unreadable(_))),
            "{found:?}"
        );
    }
}
