//! From what a provider says about a person to an account: who may enter, with which role and groups.
//!
//! Must hold: unknown groups, as after an incomplete answer, let no one in and deactivate no one.

use data_encoding::HEXLOWER;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{ApplyIdentity, Grants, Provider, SignInMethod, outcome};

use super::{NO_USER, SignIn};
use crate::openid::public_issuers::admits_strangers;
use frames::ErrorCode;
use frames::ids::UserId;
use frames::limits::{MAIL_ADDRESS_BYTES_MAX, PERSON_NAME_CHARS_MAX};
use gateway_core::errors::Error;
use gateway_shared::mailer::mail_address;

const GROUPS_UNKNOWN: &str = "the identity provider did not send the user's groups";

/// A person for whom a provider vouches.
#[derive(Default)]
pub(super) struct Person {
    pub(super) subject: String,
    pub(super) name: String,
    /// A verified one, or empty.
    pub(super) address: String,
    /// For `allowed_domains`; empty: unknown.
    pub(super) domain: String,
    /// `None`: unknown.
    pub(super) groups: Option<Vec<String>>,
    /// A secret, or empty.
    pub(super) refresh_token: String,
}

/// Keeps the refresh token out of logs.
impl std::fmt::Debug for Person {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Person({:?})", self.subject)
    }
}

impl Person {
    /// What is no address counts as none.
    pub(super) fn with_verified_address(mut self, address: &str) -> Self {
        let address = mail_address(address)
            .ok()
            .filter(|one| one.len() <= MAIL_ADDRESS_BYTES_MAX);
        self.address = address.unwrap_or_default();
        self.domain = self
            .address
            .rsplit('@')
            .next()
            .unwrap_or_default()
            .to_owned();
        self
    }

    pub(super) fn is_in(&self, group: &str) -> bool {
        self.groups
            .iter()
            .flatten()
            .any(|named| is_group(group, named))
    }

    pub(super) fn has_allowed_domain(&self, provider: &Provider) -> bool {
        let domains = &provider.allowed_domains;
        domains.is_empty()
            || domains
                .iter()
                .any(|one| one.eq_ignore_ascii_case(&self.domain))
    }

    /// The error is for admins.
    pub(super) fn check_allowed(&self, provider: &Provider) -> Result<(), &'static str> {
        let groups = &provider.allowed_groups;
        if !self.has_allowed_domain(provider) {
            return Err("the user has no verified email address in an allowed domain");
        }
        match (
            groups.is_empty() || groups.iter().any(|group| self.is_in(group)),
            &self.groups,
        ) {
            (true, _) => Ok(()),
            (false, Some(_)) => Err("the user is not in an allowed group"),
            (false, None) => Err(GROUPS_UNKNOWN),
        }
    }

    /// Whether a complete answer shows that the person may not sign in.
    pub(super) fn is_excluded(&self, provider: &Provider) -> bool {
        match self.check_allowed(provider) {
            Ok(()) | Err(GROUPS_UNKNOWN) => false,
            Err(_) => self.groups.is_some() || !self.domain.is_empty(),
        }
    }

    /// The groups are ascending.
    pub(super) fn grants(&self, provider: &Provider) -> Option<Grants> {
        self.groups.as_ref()?;
        // A lower number is a higher role.
        let roles = provider.roles.iter().filter(|one| self.is_in(&one.group));
        let mapped = roles.map(|one| one.role).min();
        let role = mapped.unwrap_or(provider.default_role);
        let groups = provider.groups.iter().filter(|one| self.is_in(&one.group));
        let mut groups: Vec<u64> = groups.map(|one| one.id).collect();
        groups.sort_unstable();
        groups.dedup();
        let role = if provider.roles.is_empty() { 0 } else { role };
        let is_default_role = mapped.is_none();
        Some(Grants {
            role,
            groups,
            is_default_role,
        })
    }

    pub(super) fn command(&self, provider: &Provider, occasion: Occasion) -> ApplyIdentity {
        ApplyIdentity {
            occasion: occasion.into(),
            provider: provider.id,
            version: provider.version,
            subject: self.subject.clone(),
            name: self
                .name
                .trim()
                .chars()
                .take(2 * PERSON_NAME_CHARS_MAX)
                .collect(),
            address: self.address.clone(),
            grants: self.grants(provider),
            session: Vec::new(),
            refresh_token: match occasion {
                Occasion::Present | Occasion::Absent => String::new(),
                _ => self.refresh_token.clone(),
            },
            rejects_strangers: admits_strangers(provider),
        }
    }
}

/// Whether the provider's `named` is the group that an owner has written as `wanted`: in full, or by the
/// last part of a path, or by the first value of a distinguished name.
fn is_group(wanted: &str, named: &str) -> bool {
    let plain = |text: &str| text.trim().to_lowercase().replace(", ", ",");
    let lower = named.trim().to_lowercase();
    let short = match lower.strip_prefix("cn=") {
        Some(rest) => Some(first_value(rest)),
        None => lower
            .strip_prefix('/')
            .and_then(|path| path.rsplit('/').next())
            .map(str::to_owned),
    };
    let (wanted, named) = (plain(wanted), plain(named));
    wanted.trim_start_matches('/') == named.trim_start_matches('/')
        || short.is_some_and(|short| plain(&short) == wanted)
}

/// The text up to the first comma of a distinguished name, without the escapes of RFC 4514: OpenLDAP
/// writes a comma as `\2c`, and Active Directory as `\,`.
fn first_value(name: &str) -> String {
    let (mut value, mut rest) = (Vec::new(), name.as_bytes());
    loop {
        let escaped = rest
            .get(1..3)
            .and_then(|digits| HEXLOWER.decode(digits).ok());
        rest = match (rest, escaped) {
            ([] | [b',', ..], _) => return String::from_utf8_lossy(&value).into_owned(),
            ([b'\\', _, _, after @ ..], Some(byte)) => {
                value.extend(byte);
                after
            }
            ([b'\\', byte, after @ ..] | [byte, after @ ..], _) => {
                value.push(*byte);
                after
            }
        };
    }
}

impl SignIn {
    /// Finds, links or creates the person's account. `owner`: the account and session that link it.
    pub(super) async fn admit(
        &self,
        provider: &Provider,
        person: &Person,
        occasion: Occasion,
        owner: Option<(UserId, [u8; 32])>,
    ) -> Result<UserId, Error> {
        let author = owner.map_or(NO_USER, |(user, _)| user);
        let (error, reason) = match person.check_allowed(provider) {
            Err(reason) => {
                // Only a clear answer deactivates a linked account, as the next sync would. A stranger has none.
                let occasion = match person.is_excluded(provider) && provider.held_sync.is_none() {
                    true => Occasion::Absent,
                    false => Occasion::Unconfirmed,
                };
                let body = Body::ApplyIdentity(person.command(provider, occasion));
                if let Err(error) = self.replicas().submit_once(NO_USER, body).await
                    && error.is_temporary()
                {
                    return Err(error);
                }
                let message =
                    "your account is not allowed to sign in to this server: ask an administrator";
                (
                    Error::new(ErrorCode::NotAdmitted, message),
                    reason.to_owned(),
                )
            }
            Ok(()) => {
                let body = Body::ApplyIdentity(ApplyIdentity {
                    session: owner
                        .map(|(_, session)| session.to_vec())
                        .unwrap_or_default(),
                    ..person.command(provider, occasion)
                });
                // Never with a cid of the client, who could choose that of another person's sign-in.
                match self.replicas().submit_once(author, body).await {
                    Ok(outcome::Result::AccountCreated(account)) => {
                        return Ok(UserId(account.user));
                    }
                    Ok(_) => return Err(Error::reused_cid()),
                    Err(error) if error.is_temporary() => return Err(error),
                    Err(error) => (error.clone(), error.message.into_owned()),
                }
            }
        };
        // The provider has verified this person, so the name is not just what a visitor has typed.
        let who = [&person.address, &person.name, &person.subject]
            .into_iter()
            .find(|one| !one.is_empty());
        let who: String = who
            .into_iter()
            .flat_map(|one| one.chars())
            .filter(|c| !c.is_control())
            .take(100)
            .collect();
        self.note_failure(
            author,
            SignInMethod::Provider,
            provider.id,
            format!("{who}: {reason}"),
        )
        .await;
        Err(error)
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::{GroupMapping, Role, RoleMapping};

    use super::*;

    fn member_of(groups: &[&str]) -> Person {
        Person {
            groups: Some(groups.iter().map(|group| (*group).to_owned()).collect()),
            ..Person::default()
        }
    }

    #[test]
    fn finds_a_group_as_providers_write_it() {
        for (wanted, named, expected) in [
            ("Pilots", "pilots", true),
            ("pilots", "/crew/pilots", true),
            ("crew/pilots", "/crew/pilots", true),
            ("/pilots", "pilots", true),
            ("/pilots", "/crew/pilots", false),
            ("crew", "/crew/pilots", false),
            ("pilots", "someone/pilots", false),
            ("pilots", "CN=Pilots,OU=Groups,DC=example", true),
            ("cn=pilots, dc=example", "cn=pilots,dc=example", true),
            ("cn=pilots,dc=example", "cn=pilots,dc=other", false),
            ("R&D, Köln", "cn=R&D\\2C K\\C3\\B6ln,dc=example", true),
            ("r&d, köln", "CN=R&D\\, Köln,DC=example", true),
            ("pilots", "cn=pilots\\2cold,dc=example", false),
            ("pilots\\", "cn=pilots\\,old,dc=example", false),
        ] {
            assert_eq!(is_group(wanted, named), expected, "{wanted} {named}");
        }
    }

    #[test]
    fn grants_the_highest_role_and_nothing_for_unknown_groups() {
        let mapped = |group: &str, role: Role| RoleMapping {
            group: group.to_owned(),
            role: role.into(),
        };
        let provider = Provider {
            default_role: Role::Guest.into(),
            roles: vec![mapped("staff", Role::Member), mapped("it", Role::Admin)],
            groups: vec![GroupMapping {
                group: "it".to_owned(),
                id: 4,
            }],
            allowed_groups: vec!["staff".to_owned()],
            ..Provider::default()
        };
        let granted = |groups| {
            member_of(groups)
                .grants(&provider)
                .map(|one| (one.role, one.groups))
        };
        assert_eq!(
            granted(&["staff", "it"]),
            Some((Role::Admin.into(), vec![4]))
        );
        assert_eq!(granted(&[]), Some((Role::Guest.into(), vec![])));
        assert_eq!(Person::default().grants(&provider), None);
        assert!(Person::default().check_allowed(&provider).is_err());
        assert!(!Person::default().is_excluded(&provider) && member_of(&[]).is_excluded(&provider));
        assert!(member_of(&["staff"]).check_allowed(&provider).is_ok());
    }

    #[test]
    fn allows_only_the_domain_itself() {
        let provider = Provider {
            allowed_domains: vec!["example.org".to_owned()],
            ..Provider::default()
        };
        for (address, expected) in [
            ("ann@Example.org", true),
            ("ann@sub.example.org", false),
            ("ann@notexample.org", false),
            ("example.org", false),
            ("", false),
        ] {
            let person = Person::default().with_verified_address(address);
            assert_eq!(
                person.check_allowed(&provider).is_ok(),
                expected,
                "{address}"
            );
        }
    }
}
