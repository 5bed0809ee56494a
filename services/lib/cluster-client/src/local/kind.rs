//! The kinds of processes in a cluster: three services and the optional archiver.

use serde::{Deserialize, Serialize};
use tls::Role;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Membership,
    Replica,
    Gateway,
    Archiver,
}

impl Kind {
    pub const SERVICES: [Self; 3] = [Self::Membership, Self::Replica, Self::Gateway];

    pub fn program(self) -> &'static str {
        match self {
            Self::Membership => "membership",
            Self::Replica => "replica",
            Self::Gateway => "gateway",
            Self::Archiver => "chatterctl",
        }
    }

    pub fn role(self) -> Role {
        match self {
            Self::Membership => Role::Membership,
            Self::Replica => Role::Replica,
            Self::Gateway => Role::Gateway,
            Self::Archiver => Role::Operator,
        }
    }

    /// Prefix of its environment variables.
    pub fn prefix(self) -> &'static str {
        match self {
            Self::Membership => "CHATTERBOX_MEMBERSHIP_",
            Self::Replica => "CHATTERBOX_REPLICA_",
            Self::Gateway => "CHATTERBOX_GATEWAY_",
            Self::Archiver => "CHATTERBOX_",
        }
    }
}
