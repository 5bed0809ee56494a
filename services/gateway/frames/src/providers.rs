//! The team's rules for signing in, and its providers, as bodies of HTTP requests and answers:
//! docs/protocol.md, section 1.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, UserId, number};
use crate::{AccountRole, Password, limits};

/// The people who must have a second factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SecondFactorRule {
    Optional,
    /// Owners and admins.
    Admins,
    All,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SignInPolicy {
    /// `false`: only owners sign in with a password of the chat, and no one signs up.
    pub passwords: bool,
    pub second_factor: SecondFactorRule,
    /// The session of a device ends this long after the sign-in: 0 for never, or at least 5.
    #[schemars(range(max = *limits::SIGN_IN_MINUTES.end()))]
    pub session_minutes: u32,
    /// It also ends after this long without activity: 0 for never, or at least 5.
    #[schemars(range(max = *limits::SIGN_IN_MINUTES.end()))]
    pub idle_minutes: u32,
    /// The contact for help. Every visitor can read it.
    #[schemars(length(max = limits::SIGN_IN_HELP_CHARS_MAX))]
    pub help: String,
}

/// `PUT /api/v1/sign-in/policy`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SetSignInPolicy {
    pub cid: Cid,
    pub policy: SignInPolicy,
}

/// Answers `GET /api/v1/sign-in/settings`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SignInSettings {
    pub policy: SignInPolicy,
    pub providers: Vec<ProviderEntry>,
    /// What a provider of OpenID Connect must allow. Left out while `public_url` is not set.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub redirect_url: Option<String>,
    /// Why the last sync has failed. Left out if it has not.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub comparison_error: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProviderEntry {
    pub id: u64,
    /// Without its secret.
    pub provider: ProviderSettings,
    pub has_secret: bool,
    /// The last sync, in milliseconds since 1970. Left out if there was none
    /// since the last change.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub compared_ms: u64,
    /// Present while a sync waits for an owner's approval.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub held_sync: Option<HeldSync>,
    /// The linked accounts that cannot be rechecked, because the OpenID Connect provider issued no
    /// refresh token for them.
    #[serde(default)]
    pub unchecked_accounts: u32,
    /// The URL to register for back-channel logout. Left out for LDAP, and without `public_url`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub logout_url: Option<String>,
}

/// A sync that changed nothing, because it would have removed access from too many people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct HeldSync {
    pub affected: u32,
    /// The accounts that the sync checked.
    pub total: u32,
    /// At most 20 of the affected accounts.
    pub users: Vec<UserId>,
}

/// `POST /api/v1/providers/{id}/sync`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SyncProvider {
    pub cid: Cid,
    /// The `affected` of the held sync, to approve it.
    #[serde(default)]
    pub approve: u32,
}

/// A service that vouches for people. It has either `openid` or `directory`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProviderSettings {
    /// On its button.
    #[schemars(length(min = 1, max = limits::SIGN_IN_NAME_CHARS_MAX))]
    pub name: String,
    pub enabled: bool,
    /// The first sign-in of an unknown person creates an account.
    pub creates_accounts: bool,
    /// A verified address links the account that has confirmed it, unless that is an owner's.
    #[serde(default)]
    pub links_by_address: bool,
    /// Addresses count as verified although the provider does not say so.
    #[serde(default)]
    pub trusts_addresses: bool,
    /// Only people with a verified address in one of these domains; empty: all.
    #[serde(default)]
    #[schemars(length(max = limits::PROVIDER_LIST_MAX))]
    pub allowed_domains: Vec<String>,
    /// Only members of one of these groups of the provider; empty: all.
    #[serde(default)]
    #[schemars(length(max = limits::PROVIDER_LIST_MAX))]
    pub allowed_groups: Vec<String>,
    /// The role of people to whom `roles` gives none.
    #[schemars(extend("enum" = ["member", "guest"]))]
    pub default_role: AccountRole,
    /// The highest one that matches counts. Owners keep their role.
    #[serde(default)]
    #[schemars(length(max = limits::PROVIDER_LIST_MAX))]
    pub roles: Vec<RoleMapping>,
    #[serde(default)]
    #[schemars(length(max = limits::PROVIDER_LIST_MAX))]
    pub groups: Vec<GroupMapping>,
    /// Certificates in PEM that are trusted beside those of the system.
    #[serde(default)]
    pub certificate: String,
    /// The client secret, or the password of the directory's service account. Answers never have it.
    /// Left out: the stored one stays, unless the address has changed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub openid: Option<OpenIdSettings>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub directory: Option<DirectorySettings>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RoleMapping {
    /// A group of the provider.
    pub group: String,
    #[schemars(extend("enum" = ["admin", "moderator", "member", "guest"]))]
    pub role: AccountRole,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct GroupMapping {
    /// A group of the provider.
    pub group: String,
    /// A group of the chat.
    #[serde(deserialize_with = "number")]
    pub id: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct OpenIdSettings {
    /// Exactly as the provider writes it, to the last slash.
    pub issuer: String,
    pub client_id: String,
    /// Separated by spaces. Empty: `openid email profile`.
    #[serde(default)]
    pub scopes: String,
    /// The name of a claim, or a path such as `/realm_access/roles`. Empty: `groups`.
    #[serde(default)]
    pub groups_claim: String,
    /// Its sign-ins satisfy the rule for second factors.
    #[serde(default)]
    pub checks_second_factor: bool,
    /// How often the provider is asked whether people still have access: 0 for never, or at least 5.
    /// Left out: the stored value, or 60.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(max = *limits::SIGN_IN_MINUTES.end()))]
    pub recheck_minutes: Option<u32>,
}

/// Empty texts stand for the values of OpenLDAP, which are in brackets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct DirectorySettings {
    /// `ldaps://HOST`, or `ldap://HOST` for StartTLS.
    pub url: String,
    /// The service account. Empty: searches are anonymous.
    #[serde(default)]
    pub bind_dn: String,
    pub base_dn: String,
    /// Selects the people (`(objectClass=inetOrgPerson)`).
    #[serde(default)]
    pub filter: String,
    /// What people type (`uid`).
    #[serde(default)]
    pub login_attribute: String,
    /// Never changes (`entryUUID`).
    #[serde(default)]
    pub id_attribute: String,
    /// (`cn`)
    #[serde(default)]
    pub name_attribute: String,
    /// (`mail`)
    #[serde(default)]
    pub email_attribute: String,
    /// (`memberOf`)
    #[serde(default)]
    pub groups_attribute: String,
    /// Between comparisons: 0 for none, or at least 5.
    #[schemars(range(max = *limits::SIGN_IN_MINUTES.end()))]
    pub compare_minutes: u32,
}

/// `POST /api/v1/providers` and `PUT /api/v1/providers/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SaveProvider {
    pub cid: Cid,
    pub provider: ProviderSettings,
    /// Allows another `issuer` or `id_attribute` although accounts are linked: the same ids still
    /// mean the same people.
    #[serde(default)]
    pub same_people: bool,
}

/// `POST /api/v1/providers/test`. Nothing is stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct TestProvider {
    pub provider: ProviderSettings,
    /// The stored provider whose secret is used if `provider` has none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<u64>,
    /// A name to look up in a directory.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub person: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProviderTest {
    /// In the order in which they ran. The test ends where it cannot go on.
    pub checks: Vec<ProviderCheck>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProviderCheck {
    pub step: ProviderStep,
    /// Left out if the step has passed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<ProviderProblem>,
    /// What was found, such as the provider's own issuer or error; may be empty. For `people` that has
    /// passed it is their number, for `clock` the seconds by which the provider is ahead.
    pub detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ProviderStep {
    Discovery,
    Clock,
    Keys,
    Client,
    Redirect,
    Userinfo,
    RefreshToken,
    Connection,
    ServiceAccount,
    People,
    Groups,
    Person,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ProviderProblem {
    /// The address is neither public nor in `outgoing_networks`, or it lacks TLS.
    AddressRefused,
    Unreachable,
    Timeout,
    /// It is expired, for another name, or from an unknown authority.
    Certificate,
    /// The directory offers no TLS at this port in this way.
    NoTls,
    /// The answer is not that of a provider or directory.
    BadAnswer,
    IssuerDiffers,
    /// The clocks differ by more than a minute.
    Clock,
    /// The provider has no key of a supported kind.
    NoKeys,
    /// The client id or the secret is wrong.
    ClientRefused,
    /// The provider does not allow `redirect_url`, or does not know the client.
    RedirectRefused,
    /// The provider does not allow the scopes or the code flow.
    RequestRefused,
    /// The operator has not set `public_url`.
    NoPublicUrl,
    /// The service account or its password is wrong.
    BindRefused,
    BaseMissing,
    FilterInvalid,
    /// The filter finds no one.
    NoPeople,
    /// The directory stops before the last person.
    Incomplete,
    /// People lack the attribute in `detail`.
    AttributeMissing,
    /// No one is in the groups in `detail`.
    GroupsMissing,
    PersonNotFound,
    PersonAmbiguous,
    /// The person is disabled, expired, or not in an allowed domain or group.
    PersonNotAllowed,
    /// The provider's answer neither confirms nor rules out a problem.
    NotChecked,
    /// The provider does not offer refresh tokens, so people cannot be rechecked.
    NoRefreshToken,
}
