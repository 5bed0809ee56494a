//! Accounts, sessions and invitations, as bodies of HTTP requests and answers: docs/protocol.md,
//! section 1.

use std::fmt;
use std::time::Duration;

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, RoomId, UserId, number};

#[cfg(feature = "openapi")]
use crate::limits;

/// A plaintext password. It is redacted from debug output to keep it out of logs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Password(pub String);

impl fmt::Debug for Password {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Password(…)")
    }
}

/// An account's role. See "Roles and permissions" in docs/protocol.md.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum AccountRole {
    /// Has all permissions.
    Owner,
    /// Manages invitations and accounts with a lower role.
    Admin,
    /// Manages rooms.
    Moderator,
    /// Creates rooms, joins public ones and adds members.
    Member,
    /// Sees only the rooms they were added to and the people in those rooms.
    Guest,
    /// An integration's account, with a guest's permissions and any that an admin has granted it.
    Bot,
}

impl AccountRole {
    /// Whether the role sees all people, as `Allowed::Insiders` in the state machine's permissions.
    pub const fn is_insider(self) -> bool {
        !matches!(self, Self::Guest | Self::Bot)
    }

    /// Roles that a later version has added get the fewest permissions.
    pub fn from_wire(role: v1::Role) -> Self {
        match role {
            v1::Role::Owner => Self::Owner,
            v1::Role::Admin => Self::Admin,
            v1::Role::Moderator => Self::Moderator,
            v1::Role::Member => Self::Member,
            v1::Role::Bot => Self::Bot,
            v1::Role::Guest | v1::Role::Unspecified => Self::Guest,
        }
    }

    pub fn to_wire(self) -> v1::Role {
        match self {
            Self::Owner => v1::Role::Owner,
            Self::Admin => v1::Role::Admin,
            Self::Moderator => v1::Role::Moderator,
            Self::Member => v1::Role::Member,
            Self::Guest => v1::Role::Guest,
            Self::Bot => v1::Role::Bot,
        }
    }
}

/// What a user is doing, such as "🌴 On holiday until Monday".
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct UserStatus {
    /// One emoji, or empty.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::EMOJI_BYTES_MAX)))]
    pub emoji: String,
    /// At most 100 characters.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::STATUS_CHARS_MAX)))]
    pub text: String,
    /// When the status expires, in Unix milliseconds. 0 means never.
    #[serde(deserialize_with = "number")]
    pub until_ms: u64,
}

impl From<v1::Status> for UserStatus {
    fn from(status: v1::Status) -> Self {
        Self {
            emoji: status.emoji,
            text: status.text,
            until_ms: status.until_ms,
        }
    }
}

impl From<UserStatus> for v1::Status {
    fn from(status: UserStatus) -> Self {
        Self {
            emoji: status.emoji.trim().to_owned(),
            text: status.text.trim().to_owned(),
            until_ms: status.until_ms,
        }
    }
}

/// What a profile says about the person. Empty texts are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonDetails {
    /// The user's job title, such as `Release manager`.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub title: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub pronouns: String,
    /// A time zone name, such as `Europe/Berlin`.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub time_zone: String,
    /// The square profile photo at `files/{id}`. The content at that URL never changes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub picture: Option<FileId>,
}

impl From<v1::ProfileDetails> for PersonDetails {
    fn from(details: v1::ProfileDetails) -> Self {
        Self {
            title: details.title,
            pronouns: details.pronouns,
            time_zone: details.time_zone,
            picture: (details.picture > 0).then_some(FileId(details.picture)),
        }
    }
}

/// The signed-in user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Me {
    pub id: UserId,
    pub name: String,
    pub role: AccountRole,
    /// 1 to 12, or 0 to derive the colour from the user id.
    pub colour: u32,
    /// Whether the account has a password. Without one, the user loses access when their last
    /// session ends.
    pub has_password: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    #[serde(flatten)]
    pub details: PersonDetails,
    /// The scope of the access token used for this request. Omitted for a signed-in session.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub scope: Option<TokenScope>,
    /// When this access token expires, in Unix milliseconds. Omitted if it never expires.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// The team requires two-factor authentication, and the user must set it up before doing
    /// anything else.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub second_factor_missing: bool,
    /// Only within the gateway.
    #[serde(skip)]
    pub terms: v1::SessionTerms,
}

/// What an access token allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub enum TokenScope {
    /// Read rooms, messages and files.
    Read,
    /// Read access, plus writing messages, files and reminders.
    Write,
    /// Everything that the account is allowed to do.
    All,
}

impl TokenScope {
    pub fn from_wire(scope: v1::TokenScope) -> Option<Self> {
        match scope {
            v1::TokenScope::Unspecified => None,
            v1::TokenScope::Read => Some(Self::Read),
            v1::TokenScope::Write => Some(Self::Write),
            v1::TokenScope::All => Some(Self::All),
        }
    }

    pub const fn to_wire(self) -> v1::TokenScope {
        match self {
            Self::Read => v1::TokenScope::Read,
            Self::Write => v1::TokenScope::Write,
            Self::All => v1::TokenScope::All,
        }
    }
}

impl Me {
    pub fn from_wire(user: u64, name: String, profile: Option<v1::Profile>) -> Self {
        let profile = profile.unwrap_or_default();
        Self {
            scope: None,
            until_ms: 0,
            second_factor_missing: false,
            terms: v1::SessionTerms::default(),
            id: UserId(user),
            name,
            role: AccountRole::from_wire(profile.role()),
            colour: profile.colour,
            has_password: profile.has_password,
            status: profile.status.map(UserStatus::from),
            details: profile.details.unwrap_or_default().into(),
        }
    }

    /// As [`Self::token_ends_in`], also for the session of a device, whose activity may put the end off.
    pub fn ends_in(&self, now_ms: u64) -> Option<Duration> {
        let left = Duration::from_millis(self.terms.ends_ms.saturating_sub(now_ms));
        (self.terms.ends_ms != 0)
            .then_some(left)
            .or_else(|| self.token_ends_in(now_ms))
    }

    /// How long the access token of the request is still valid. `None`: it has no end.
    pub fn token_ends_in(&self, now_ms: u64) -> Option<Duration> {
        let left_ms = self.until_ms.saturating_sub(now_ms);
        (self.until_ms != 0).then_some(Duration::from_millis(left_ms))
    }
}

/// Request body for `POST /api/v1/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignIn {
    pub cid: Cid,
    /// The account name, confirmed email address or LDAP username.
    pub name: String,
    pub password: Password,
    /// A 6-digit authenticator app code or a recovery code, if the account uses two-factor
    /// authentication.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    /// See the same field in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: Option<String>,
}

/// Request body for `PATCH /api/v1/me`. Missing fields stay unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeMe {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: Option<String>,
    /// 0 to 12, as in `Me`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = limits::COLOUR_MAX)))]
    pub colour: Option<u32>,
    /// An empty status clears the current status.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    /// The user's job title. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TITLE_CHARS_MAX)))]
    pub title: Option<String>,
    /// Pronouns, such as `they/them`. An empty string clears them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PRONOUNS_CHARS_MAX)))]
    pub pronouns: Option<String>,
    /// A time zone, such as `Europe/Berlin`. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TIME_ZONE_BYTES_MAX)))]
    pub time_zone: Option<String>,
}

impl ChangeMe {
    /// `name`: the valid form of the requested name; empty if it stays.
    pub fn to_wire(&self, name: &str) -> v1::ChangeProfile {
        let trimmed = |text: &Option<String>| text.as_ref().map(|text| text.trim().to_owned());
        v1::ChangeProfile {
            name: name.to_owned(),
            colour: self.colour,
            status: self.status.clone().map(v1::Status::from),
            title: trimmed(&self.title),
            pronouns: trimmed(&self.pronouns),
            time_zone: self.time_zone.clone(),
            user: 0,
        }
    }
}

/// Request body for `POST /api/v1/me/password`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangePassword {
    pub cid: Cid,
    /// The current password, if the account has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
    /// The new password.
    #[cfg_attr(feature = "openapi", schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX)))]
    pub password: Password,
}

/// Request body for `POST /api/v1/me/deactivate`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Deactivate {
    pub cid: Cid,
    /// The current password, if the account has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
}

/// An entry in the user's list of sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SessionEntry {
    /// The id for `DELETE /api/v1/me/sessions/{id}`. It cannot be used to sign in.
    pub id: String,
    /// Unix time in milliseconds, from the leader's clock.
    pub created_ms: u64,
    /// The browser and operating system, such as `Firefox, Linux`. May be empty.
    pub device: String,
    /// Whether this session made the request.
    pub current: bool,
    /// Only for access tokens.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub scope: Option<TokenScope>,
    /// When the access token expires, in Unix milliseconds. 0 means never.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// When the access token was last used. The value can lag by a few minutes. Omitted if the
    /// token was never used.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub used_ms: u64,
}

/// Request body for `POST /api/v1/me/tokens`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateToken {
    pub cid: Cid,
    /// A name that describes the token's purpose.
    pub name: String,
    /// 32 to 128 random characters. Retrying the request returns the same token.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    pub scope: TokenScope,
    /// When the token expires, in Unix milliseconds. If omitted, the token never expires.
    #[serde(default, deserialize_with = "number")]
    pub until_ms: u64,
}

/// Request body for `POST /api/v1/bots`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateBot {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: String,
    /// See the same field in `CreateToken`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
}

/// Response to `POST /api/v1/me/tokens` and `POST /api/v1/bots`. The token is not shown again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TokenAnswer {
    pub token: String,
}

/// Response to `GET /api/v1/me/sessions`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SessionsAnswer {
    /// Newest first.
    pub sessions: Vec<SessionEntry>,
}

/// An entry in the user list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonEntry {
    pub id: UserId,
    /// The current name.
    pub name: String,
    pub role: AccountRole,
    /// See the same field in `Me`.
    pub colour: u32,
    /// `false` if the account is deactivated.
    pub active: bool,
    /// The account is erased, and cannot be activated again.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub erased: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    #[serde(flatten)]
    pub details: PersonDetails,
}

impl PersonEntry {
    pub fn from_wire(person: v1::PersonInfo) -> Self {
        Self {
            id: UserId(person.user),
            role: AccountRole::from_wire(person.role()),
            name: person.name,
            colour: person.colour,
            active: person.active,
            erased: person.erased,
            status: person.status.map(UserStatus::from),
            details: person.details.unwrap_or_default().into(),
        }
    }
}

impl From<Me> for PersonEntry {
    /// An account that is signed in is active.
    fn from(me: Me) -> Self {
        Self {
            id: me.id,
            name: me.name,
            role: me.role,
            colour: me.colour,
            active: true,
            erased: false,
            status: me.status,
            details: me.details,
        }
    }
}

/// Response to `GET /api/v1/people`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PeopleAnswer {
    /// Sorted by id.
    pub people: Vec<PersonEntry>,
    /// Whether more entries match after this page.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_more: bool,
}

/// Request body for `PATCH /api/v1/people/{id}`, with either `role` or `active`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangePerson {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub role: Option<AccountRole>,
    /// `false` deactivates the account, `true` reactivates it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub active: Option<bool>,
    /// The caller's password, needed to deactivate the caller's own account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
}

/// Request body for `POST /api/v1/people/{id}/password`: replaces a forgotten password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ResetPassword {
    pub cid: Cid,
    /// The new password, which the caller passes on to the user.
    #[cfg_attr(feature = "openapi", schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX)))]
    pub password: Password,
}

/// Who can sign up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SignUpMode {
    /// Anyone who can reach the web app.
    Open,
    /// Only people with an invitation.
    Invitation,
    Closed,
}

/// Response to `GET /api/v1/settings`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SettingsAnswer {
    /// Who can sign up. Until an owner chooses, it is `invitation`, or `open` for a local request to a trial.
    pub sign_up: SignUpMode,
    /// Whether the team has an owner. If not, the next sign-up becomes the owner, and needs the link from
    /// `chatterbox setup-link` unless `sign_up` is `open`.
    pub has_accounts: bool,
    /// The file id of the team logo, which `GET /settings/logo` returns.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub logo: Option<FileId>,
    /// The team name.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub team: Option<String>,
}

/// Request body for `PATCH /api/v1/settings`. Send at least one setting. Omitted settings are
/// unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeSettings {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub sign_up: Option<SignUpMode>,
    /// Whether everyone except guests and bots can read and search public rooms without joining.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub public_rooms_readable: Option<bool>,
    /// The team name: 1 to 64 characters, or empty for none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TEAM_NAME_CHARS_MAX)))]
    pub team: Option<String>,
}

/// Request body for `POST /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateInvitation {
    pub cid: Cid,
    /// 32 to 128 random characters, created by the client. The link is `#/invitation/SECRET`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    /// How many accounts the invitation can create: 1 to 1000. Send either `uses` or `max_uses`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = limits::INVITATION_USES_MAX)))]
    pub uses: Option<u32>,
    /// Like `uses`, but 0 means unlimited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = limits::INVITATION_USES_MAX)))]
    pub max_uses: Option<u32>,
    /// When the invitation expires, in Unix milliseconds. If omitted or 0, it never expires.
    /// Requires `max_uses`, so that an older gateway rejects the request instead of ignoring the
    /// expiry.
    #[serde(
        skip_serializing_if = "super::event::is_zero",
        deserialize_with = "number",
        default
    )]
    pub until_ms: u64,
    /// The role for invited users: member or guest.
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["member", "guest"])))]
    pub role: AccountRole,
    /// A room that invited users join. The caller must be a member.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
}

/// Response to `POST /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationAnswer {
    /// The id for `DELETE /api/v1/invitations/{id}`.
    pub id: u64,
}

/// An invitation that is still valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationEntry {
    pub id: u64,
    /// The name of the user who created the invitation.
    pub created_by: String,
    /// Unix time in milliseconds, from the leader's clock.
    pub created_ms: u64,
    /// How many more accounts the invitation can create.
    pub uses_left: u32,
    /// The invitation can be used any number of times. `uses_left` then stays at 1000.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unlimited: bool,
    /// When the invitation expires, in Unix milliseconds. Omitted if it never expires.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// The role for invited users.
    pub role: AccountRole,
    /// The room that invited users join.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// The email address that the invitation was sent to.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
}

/// Response to `GET /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationsAnswer {
    /// Newest first.
    pub invitations: Vec<InvitationEntry>,
}
