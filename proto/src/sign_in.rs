//! The rules of sign-in that both the state machine and gateways apply.

use std::collections::BTreeSet;

use crate::v1::provider::Kind;
use crate::v1::{
    AccountSignIn, Factors, Grants, LdapDirectory, OpenIdProvider, Provider, Role,
    SecondFactorRule, SignInPolicy,
};

const DEFAULT_RECHECK_MINUTES: u32 = 60;

impl Factors {
    /// Recovery codes alone do not count.
    pub fn has_any(&self) -> bool {
        !self.totp_secret.is_empty() || !self.passkeys.is_empty()
    }
}

impl AccountSignIn {
    /// Whether a password or a provider alone no longer signs the account in.
    pub fn has_second_factor(&self) -> bool {
        self.factors.as_ref().is_some_and(Factors::has_any)
    }
}

impl SignInPolicy {
    /// Owners keep their passwords for the day on which the provider is down.
    pub fn allows_password(&self, role: Role) -> bool {
        !self.passwords_off || role == Role::Owner
    }

    /// Whether an account with this role must have a second factor.
    pub fn requires_second_factor(&self, role: Role) -> bool {
        match self.second_factor() {
            SecondFactorRule::Optional => false,
            SecondFactorRule::Admins => matches!(role, Role::Owner | Role::Admin),
            SecondFactorRule::All => true,
        }
    }
}

impl Grants {
    /// Whether a provider that last granted this may take `role` away. A higher role than its own, or
    /// than member if it has granted none, comes from an admin.
    pub const fn covers_role(&self, role: i32) -> bool {
        // A lower number is a higher role.
        match self.role {
            0 => role >= Role::Member as i32,
            granted => role >= granted,
        }
    }
}

impl Provider {
    /// The ids of the Chatterbox groups that have a mapping.
    pub fn mapped_groups(&self) -> BTreeSet<u64> {
        self.groups.iter().map(|one| one.id).collect()
    }

    /// What a user gets whom no mapping matches.
    pub const fn default_grants(&self) -> Grants {
        Grants {
            role: if self.roles.is_empty() {
                0
            } else {
                self.default_role
            },
            groups: Vec::new(),
            is_default_role: true,
        }
    }

    /// `None` for a directory.
    pub const fn openid(&self) -> Option<&OpenIdProvider> {
        match &self.kind {
            Some(Kind::Openid(openid)) => Some(openid),
            _ => None,
        }
    }

    /// `None` for a provider of OpenID Connect.
    pub const fn directory(&self) -> Option<&LdapDirectory> {
        match &self.kind {
            Some(Kind::Directory(directory)) => Some(directory),
            _ => None,
        }
    }

    /// The interval between syncs; 0: they run only on request.
    pub fn sync_minutes(&self) -> u32 {
        match &self.kind {
            Some(Kind::Directory(directory)) => directory.compare_minutes,
            Some(Kind::Openid(openid)) => openid.recheck_minutes.unwrap_or(DEFAULT_RECHECK_MINUTES),
            None => 0,
        }
    }

    /// When the next sync is due, in milliseconds since 1970. `None`: none is planned.
    pub fn next_sync_ms(&self) -> Option<u64> {
        match u64::from(self.sync_minutes()) {
            _ if !self.enabled => None,
            _ if self.sync_request != 0 => Some(0),
            0 => None,
            minutes => Some(self.compared_ms.saturating_add(minutes * 60_000)),
        }
    }

    /// Whether syncs run regularly.
    pub fn is_synced(&self) -> bool {
        self.enabled && self.sync_minutes() > 0
    }

    /// `confirmed_ms`, which release 1.0 did not store.
    pub const fn last_confirmed_ms(&self) -> u64 {
        match self.confirmed_ms {
            0 => self.compared_ms,
            at_ms => at_ms,
        }
    }

    /// Whether the provider decides who has access, so that users must not unlink it themselves.
    pub fn governs_accounts(&self) -> bool {
        self.creates_accounts
            || self.sync_minutes() > 0
            || !self.allowed_domains.is_empty()
            || !self.allowed_groups.is_empty()
            || !self.roles.is_empty()
    }
}
