//! The team's rules for signing in, and its providers, as bodies of HTTP requests and answers:
//! docs/protocol.md, section 1.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, UserId, number};
use crate::{AccountRole, Password};

#[cfg(feature = "openapi")]
use crate::limits;

/// Who must use two-factor authentication.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SecondFactorRule {
    Optional,
    /// Owners and admins.
    Admins,
    All,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignInPolicy {
    /// Allows sign-in with a Chatterbox password. If `false`, only owners can use such a password,
    /// and sign-up is disabled.
    pub passwords: bool,
    pub second_factor: SecondFactorRule,
    /// Sessions expire this many minutes after sign-in. Use at least 5, or 0 for no limit.
    #[cfg_attr(feature = "openapi", schemars(range(max = *limits::SIGN_IN_MINUTES.end())))]
    pub session_minutes: u32,
    /// Sessions expire after this many minutes of inactivity. Use at least 5, or 0 for no limit.
    #[cfg_attr(feature = "openapi", schemars(range(max = *limits::SIGN_IN_MINUTES.end())))]
    pub idle_minutes: u32,
    /// Who to contact for help with signing in. Visible to all visitors.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::SIGN_IN_HELP_CHARS_MAX)))]
    pub help: String,
}

/// Request body for `PUT /api/v1/sign-in/policy`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetSignInPolicy {
    pub cid: Cid,
    pub policy: SignInPolicy,
}

/// Response to `GET /api/v1/sign-in/settings`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignInSettings {
    pub policy: SignInPolicy,
    pub providers: Vec<ProviderEntry>,
    /// The redirect URL to register with an OpenID Connect provider. Omitted if `public_url` is not
    /// set.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub redirect_url: Option<String>,
    /// The error from the last sync, if it failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub comparison_error: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProviderEntry {
    pub id: u64,
    /// The provider's settings, without the secret.
    pub provider: ProviderSettings,
    pub has_secret: bool,
    /// When the last sync ran, in Unix milliseconds. Omitted if no sync has run since the settings
    /// changed.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub compared_ms: u64,
    /// Present while a sync waits for an owner's approval.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub held_sync: Option<HeldSync>,
    /// The number of linked accounts that cannot be rechecked, because the OpenID Connect provider
    /// issued no refresh token for them.
    #[serde(default)]
    pub unchecked_accounts: u32,
    /// The URL to register for back-channel logout. Omitted for LDAP, or if `public_url` is not
    /// set.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub logout_url: Option<String>,
    /// Anyone can register at this provider, and the settings do not restrict who may join. The
    /// provider creates no accounts until they do.
    #[serde(default)]
    pub needs_restriction: bool,
}

/// A sync that changed nothing, because it would have removed access, roles or groups from too
/// many people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HeldSync {
    /// The number of accounts that would lose their access, their role or a group.
    pub affected: u32,
    /// The number of accounts that the sync checked.
    pub total: u32,
    /// At most 20 of the affected accounts.
    pub users: Vec<UserId>,
    /// The number of accounts that would lose all access.
    #[serde(default)]
    pub removed: u32,
    /// The roles from which users would be demoted.
    #[serde(default)]
    pub roles: Vec<RoleLoss>,
    /// The groups from which users would be removed.
    #[serde(default)]
    pub groups: Vec<GroupLoss>,
}

/// A held sync would demote `affected` of the `total` checked users who have this role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoleLoss {
    pub role: AccountRole,
    pub affected: u32,
    pub total: u32,
}

/// A held sync would remove `affected` of the `total` checked members from the group with this id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GroupLoss {
    pub id: u64,
    pub affected: u32,
    pub total: u32,
}

/// Request body for `POST /api/v1/providers/{id}/sync`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SyncProvider {
    pub cid: Cid,
    /// To approve a sync that is on hold, pass its `affected` count.
    #[serde(default)]
    pub approve: u32,
}

/// An identity provider. Set either `openid` for OpenID Connect or `directory` for LDAP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProviderSettings {
    /// The name shown on the sign-in button.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::SIGN_IN_NAME_CHARS_MAX)))]
    pub name: String,
    pub enabled: bool,
    /// Creates an account when a new user first signs in.
    pub creates_accounts: bool,
    /// Links a user to an existing account if their verified email address matches the account's
    /// confirmed address. Owner accounts are never linked this way.
    #[serde(default)]
    pub links_by_address: bool,
    /// Treats email addresses as verified even if the provider does not mark them as verified.
    #[serde(default)]
    pub trusts_addresses: bool,
    /// Allows only users with a verified email address in one of these domains. An empty list
    /// allows everyone. A public provider such as Google needs a domain or a group to create accounts.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PROVIDER_LIST_MAX)))]
    pub allowed_domains: Vec<String>,
    /// Allows only members of these provider groups. An empty list allows everyone.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PROVIDER_LIST_MAX)))]
    pub allowed_groups: Vec<String>,
    /// The role for users who match no entry in `roles`.
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["member", "guest"])))]
    pub default_role: AccountRole,
    /// Maps provider groups to roles. The highest matching role applies. Owners keep their role.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PROVIDER_LIST_MAX)))]
    pub roles: Vec<RoleMapping>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PROVIDER_LIST_MAX)))]
    pub groups: Vec<GroupMapping>,
    /// PEM certificates to trust in addition to the system's CA certificates.
    #[serde(default)]
    pub certificate: String,
    /// The client secret, or the password of the LDAP service account. Never included in responses.
    /// Omit it to keep the stored secret. If the URL changes, you must send it again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub openid: Option<OpenIdSettings>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub directory: Option<DirectorySettings>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoleMapping {
    /// A group at the identity provider.
    pub group: String,
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["admin", "moderator", "member", "guest"])))]
    pub role: AccountRole,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GroupMapping {
    /// A group at the identity provider.
    pub group: String,
    /// The id of a Chatterbox group.
    #[serde(deserialize_with = "number")]
    pub id: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct OpenIdSettings {
    /// The issuer URL exactly as the provider reports it, including any trailing slash.
    pub issuer: String,
    pub client_id: String,
    /// Space-separated scopes. Defaults to `openid email profile` if empty.
    #[serde(default)]
    pub scopes: String,
    /// A claim name, or a path such as `/realm_access/roles`. Defaults to `groups` if empty.
    #[serde(default)]
    pub groups_claim: String,
    /// Signing in through this provider satisfies the two-factor authentication requirement.
    #[serde(default)]
    pub checks_second_factor: bool,
    /// Minutes between checks that users still have access at the provider. Use at least 5, or 0 to
    /// turn the checks off. If omitted, the stored value is kept; the default is 60.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = *limits::SIGN_IN_MINUTES.end())))]
    pub recheck_minutes: Option<u32>,
}

/// LDAP server settings. An empty filter or attribute uses the default, which suits OpenLDAP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct DirectorySettings {
    /// `ldaps://HOST`, or `ldap://HOST` for StartTLS.
    pub url: String,
    /// The service account's DN. If empty, searches are anonymous.
    #[serde(default)]
    pub bind_dn: String,
    pub base_dn: String,
    /// The filter that selects users. Defaults to `(objectClass=inetOrgPerson)`.
    #[serde(default)]
    pub filter: String,
    /// The username attribute. Defaults to `uid`.
    #[serde(default)]
    pub login_attribute: String,
    /// An attribute that identifies a user and never changes. Defaults to `entryUUID`.
    #[serde(default)]
    pub id_attribute: String,
    /// The display name attribute. Defaults to `cn`.
    #[serde(default)]
    pub name_attribute: String,
    /// The email address attribute. Defaults to `mail`.
    #[serde(default)]
    pub email_attribute: String,
    /// The group membership attribute. Defaults to `memberOf`.
    #[serde(default)]
    pub groups_attribute: String,
    /// Minutes between LDAP syncs. Use at least 5, or 0 to turn syncing off.
    #[cfg_attr(feature = "openapi", schemars(range(max = *limits::SIGN_IN_MINUTES.end())))]
    pub compare_minutes: u32,
}

/// Request body for `POST /api/v1/providers` and `PUT /api/v1/providers/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SaveProvider {
    pub cid: Cid,
    pub provider: ProviderSettings,
    /// Confirms that existing ids still identify the same users. Required to change `issuer` or
    /// `id_attribute` while accounts are linked.
    #[serde(default)]
    pub same_people: bool,
}

/// Request body for `POST /api/v1/providers/test`. Nothing is stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TestProvider {
    pub provider: ProviderSettings,
    /// The stored provider whose secret is used if `provider` has none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<u64>,
    /// A username to look up on the LDAP server.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub person: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProviderTest {
    /// The checks in the order in which they ran. The test stops when a failure prevents further
    /// checks.
    pub checks: Vec<ProviderCheck>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProviderCheck {
    pub step: ProviderStep,
    /// Omitted if the check passed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<ProviderProblem>,
    /// What the check found, such as the issuer or error that the provider reported. May be empty.
    /// A successful `people` check gives the number of users. For `clock`, the value is how many
    /// seconds the provider's clock is ahead.
    pub detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProviderProblem {
    /// The host is neither public nor in `outgoing_networks`, or the URL does not use TLS.
    AddressRefused,
    Unreachable,
    Timeout,
    /// The certificate is expired, is for another host name, or was issued by an unknown CA.
    Certificate,
    /// The LDAP server does not support the chosen TLS mode on this port.
    NoTls,
    /// The response is not valid OpenID Connect or LDAP.
    BadAnswer,
    IssuerDiffers,
    /// The clocks differ by more than a minute.
    Clock,
    /// The provider has no signing key of a supported type.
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
    /// The filter matches no users.
    NoPeople,
    /// The LDAP server returned an incomplete user list.
    Incomplete,
    /// Users lack the attribute named in `detail`.
    AttributeMissing,
    /// The groups named in `detail` have no members.
    GroupsMissing,
    PersonNotFound,
    PersonAmbiguous,
    /// The user's account is disabled, expired, or not in an allowed domain or group.
    PersonNotAllowed,
    /// The provider's response neither confirms nor rules out a problem.
    NotChecked,
    /// The provider does not offer refresh tokens, so people cannot be rechecked.
    NoRefreshToken,
}
