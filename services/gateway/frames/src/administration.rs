//! What admins read about the whole team, as bodies of HTTP answers: docs/protocol.md, section 1.

use proto::v1;
use serde::{Deserialize, Serialize};

use super::{AccountRole, BotEntry, Person, PersonEntry, RoomSummary, SignInMethod};
use crate::ids::{RoomId, UserId};

/// The action that an audit log entry records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum AuditAction {
    SignedUp,
    SignedIn,
    PasswordChanged,
    PasswordReset,
    RoleChanged,
    Deactivated,
    Reactivated,
    SettingsChanged,
    InvitationCreated,
    InvitationRevoked,
    HookCreated,
    HookDeleted,
    BotCreated,
    BotTokenCreated,
    TokenCreated,
    TokenRevoked,
    TestMailSent,
    RoomArchived,
    RoomMadePrivate,
    RoomControlsChanged,
    RoomDeleted,
    LegalHoldPlaced,
    LegalHoldLifted,
    ClusterRestored,
    RoomRestored,
    MemberRemoved,
    MessageRemoved,
    GroupCreated,
    GroupChanged,
    GroupDeleted,
    PictureRemoved,
    StatusChanged,
    EmojiDeleted,
    LinkPreviewsEnabled,
    LinkPreviewsDisabled,
    PublicReadingEnabled,
    PublicReadingDisabled,
    DeviceHistoryEnabled,
    DeviceHistoryDisabled,
    HuddlesChanged,
    BotAdopted,
    SetupLinkCreated,
    ExportedRoom,
    MessagesSelected,
    ExportedSelection,
    ExportedAudit,
    PrivateRoomsListed,
    BackupStarted,
    ArchiveStarted,
    LogRead,
    ServerJoined,
    ServerRemoved,
    ReplicaJoined,
    ReplicaRemoved,
    PollClosed,
    SignInFailed,
    PasswordLinkCreated,
    PasswordLinkUsed,
    SecondFactorAdded,
    SecondFactorRemoved,
    SecondFactorCleared,
    RecoveryCodesReplaced,
    ProviderSaved,
    ProviderDeleted,
    ProviderLinked,
    ProviderUnlinked,
    SignInPolicyChanged,
    AddressChanged,
    GroupsMapped,
    AccessRevoked,
    AccessSuspended,
    SyncHeld,
    SyncApproved,
    NameSynced,
    ImportStarted,
    ExportStarted,
    ExportedPublic,
    ExportedAll,
    ExportedOwn,
    RetentionChanged,
    AccountErased,
    BotConfigured,
    BotPermissionsChanged,
    BotUrlsChanged,
    BotAuthorized,
    GuestAdded,
    GuestExpired,
    EndDateChanged,
    ManagerAppointed,
    ManagerDismissed,
    ManagerWebhooksEnabled,
    ManagerWebhooksDisabled,
    RoomRenamed,
    NameChanged,
    /// An action recorded by a newer replica version.
    Other,
}

impl AuditAction {
    fn from_wire(action: v1::AuditAction) -> Self {
        match action {
            v1::AuditAction::SignedUp => Self::SignedUp,
            v1::AuditAction::SignedIn => Self::SignedIn,
            v1::AuditAction::PasswordChanged => Self::PasswordChanged,
            v1::AuditAction::PasswordReset => Self::PasswordReset,
            v1::AuditAction::RoleChanged => Self::RoleChanged,
            v1::AuditAction::Deactivated => Self::Deactivated,
            v1::AuditAction::Activated => Self::Reactivated,
            v1::AuditAction::SettingsChanged => Self::SettingsChanged,
            v1::AuditAction::InvitationCreated => Self::InvitationCreated,
            v1::AuditAction::InvitationRevoked => Self::InvitationRevoked,
            v1::AuditAction::HookCreated => Self::HookCreated,
            v1::AuditAction::HookDeleted => Self::HookDeleted,
            v1::AuditAction::BotCreated => Self::BotCreated,
            v1::AuditAction::BotTokenCreated => Self::BotTokenCreated,
            v1::AuditAction::TokenCreated => Self::TokenCreated,
            v1::AuditAction::TokenRevoked => Self::TokenRevoked,
            v1::AuditAction::TestMailSent => Self::TestMailSent,
            v1::AuditAction::RoomArchived => Self::RoomArchived,
            v1::AuditAction::RoomReopened => Self::RoomRestored,
            v1::AuditAction::MemberRemoved => Self::MemberRemoved,
            v1::AuditAction::MessageRemoved => Self::MessageRemoved,
            v1::AuditAction::GroupCreated => Self::GroupCreated,
            v1::AuditAction::GroupChanged => Self::GroupChanged,
            v1::AuditAction::GroupDeleted => Self::GroupDeleted,
            v1::AuditAction::PictureRemoved => Self::PictureRemoved,
            v1::AuditAction::StatusChanged => Self::StatusChanged,
            v1::AuditAction::EmojiDeleted => Self::EmojiDeleted,
            v1::AuditAction::LinkPreviewsEnabled => Self::LinkPreviewsEnabled,
            v1::AuditAction::LinkPreviewsDisabled => Self::LinkPreviewsDisabled,
            v1::AuditAction::PublicReadingEnabled => Self::PublicReadingEnabled,
            v1::AuditAction::PublicReadingDisabled => Self::PublicReadingDisabled,
            v1::AuditAction::DeviceHistoryEnabled => Self::DeviceHistoryEnabled,
            v1::AuditAction::DeviceHistoryDisabled => Self::DeviceHistoryDisabled,
            v1::AuditAction::HuddlesChanged => Self::HuddlesChanged,
            v1::AuditAction::BotAdopted => Self::BotAdopted,
            v1::AuditAction::SetupLinkCreated => Self::SetupLinkCreated,
            v1::AuditAction::ExportedRoom => Self::ExportedRoom,
            v1::AuditAction::MessagesSelected => Self::MessagesSelected,
            v1::AuditAction::ExportedSelection => Self::ExportedSelection,
            v1::AuditAction::ExportedAudit => Self::ExportedAudit,
            v1::AuditAction::PrivateRoomsListed => Self::PrivateRoomsListed,
            v1::AuditAction::BackupStarted => Self::BackupStarted,
            v1::AuditAction::ArchiveStarted => Self::ArchiveStarted,
            v1::AuditAction::LogRead => Self::LogRead,
            v1::AuditAction::ServerJoined => Self::ServerJoined,
            v1::AuditAction::ServerRemoved => Self::ServerRemoved,
            v1::AuditAction::ReplicaJoined => Self::ReplicaJoined,
            v1::AuditAction::ReplicaRemoved => Self::ReplicaRemoved,
            v1::AuditAction::PollClosed => Self::PollClosed,
            v1::AuditAction::SignInFailed => Self::SignInFailed,
            v1::AuditAction::PasswordLinkCreated => Self::PasswordLinkCreated,
            v1::AuditAction::PasswordLinkUsed => Self::PasswordLinkUsed,
            v1::AuditAction::SecondFactorAdded => Self::SecondFactorAdded,
            v1::AuditAction::SecondFactorRemoved => Self::SecondFactorRemoved,
            v1::AuditAction::SecondFactorCleared => Self::SecondFactorCleared,
            v1::AuditAction::RecoveryCodesReplaced => Self::RecoveryCodesReplaced,
            v1::AuditAction::ProviderSaved => Self::ProviderSaved,
            v1::AuditAction::ProviderDeleted => Self::ProviderDeleted,
            v1::AuditAction::ProviderLinked => Self::ProviderLinked,
            v1::AuditAction::ProviderUnlinked => Self::ProviderUnlinked,
            v1::AuditAction::SignInPolicyChanged => Self::SignInPolicyChanged,
            v1::AuditAction::AddressChanged => Self::AddressChanged,
            v1::AuditAction::GroupsMapped => Self::GroupsMapped,
            v1::AuditAction::AccessRevoked => Self::AccessRevoked,
            v1::AuditAction::AccessSuspended => Self::AccessSuspended,
            v1::AuditAction::RoomMadePrivate => Self::RoomMadePrivate,
            v1::AuditAction::RoomControlsChanged => Self::RoomControlsChanged,
            v1::AuditAction::RoomDeleted => Self::RoomDeleted,
            v1::AuditAction::LegalHoldPlaced => Self::LegalHoldPlaced,
            v1::AuditAction::LegalHoldLifted => Self::LegalHoldLifted,
            v1::AuditAction::ClusterRestored => Self::ClusterRestored,
            v1::AuditAction::SyncHeld => Self::SyncHeld,
            v1::AuditAction::SyncApproved => Self::SyncApproved,
            v1::AuditAction::NameSynced => Self::NameSynced,
            v1::AuditAction::ImportStarted => Self::ImportStarted,
            v1::AuditAction::ExportStarted => Self::ExportStarted,
            v1::AuditAction::ExportedPublic => Self::ExportedPublic,
            v1::AuditAction::ExportedAll => Self::ExportedAll,
            v1::AuditAction::ExportedOwn => Self::ExportedOwn,
            v1::AuditAction::RetentionChanged => Self::RetentionChanged,
            v1::AuditAction::AccountErased => Self::AccountErased,
            v1::AuditAction::BotConfigured => Self::BotConfigured,
            v1::AuditAction::BotPermissionsChanged => Self::BotPermissionsChanged,
            v1::AuditAction::BotUrlsChanged => Self::BotUrlsChanged,
            v1::AuditAction::BotAuthorized => Self::BotAuthorized,
            v1::AuditAction::GuestAdded => Self::GuestAdded,
            v1::AuditAction::GuestExpired => Self::GuestExpired,
            v1::AuditAction::EndDateChanged => Self::EndDateChanged,
            v1::AuditAction::ManagerAppointed => Self::ManagerAppointed,
            v1::AuditAction::ManagerDismissed => Self::ManagerDismissed,
            v1::AuditAction::ManagerWebhooksEnabled => Self::ManagerWebhooksEnabled,
            v1::AuditAction::ManagerWebhooksDisabled => Self::ManagerWebhooksDisabled,
            v1::AuditAction::RoomRenamed => Self::RoomRenamed,
            v1::AuditAction::NameChanged => Self::NameChanged,
            v1::AuditAction::Unspecified => Self::Other,
        }
    }
}

/// Response to `GET /api/v1/audit`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AuditAnswer {
    /// Newest first. A page can be empty even if older entries exist.
    pub entries: Vec<AuditEntry>,
    /// Pass this value as `before` to get the next page. Omitted at the end of the log.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AuditEntry {
    pub id: String,
    /// Unix time in milliseconds.
    pub ts: u64,
    /// The user who performed the action, with their current name. Visitors, identity providers and
    /// operators have id 0 and no name.
    pub author: Person,
    pub action: AuditAction,
    /// The affected user.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<Person>,
    /// Omitted for a private room that the caller is not in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// Empty for a private room that the caller is not in. Omitted if no room was involved.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room_name: Option<String>,
    /// The affected group's name at the time.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<String>,
    /// The users who were added to that group.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub added: Vec<Person>,
    /// The users who were removed from it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub removed: Vec<Person>,
    /// The role that was granted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub role: Option<AccountRole>,
    /// The IP address of the client. Omitted if it is unknown.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub address: Option<String>,
    /// The name of the affected custom emoji.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub emoji: Option<String>,
    /// The sign-in method that was attempted, or the second factor that changed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub method: Option<SignInMethod>,
    /// The identity provider's name at the time.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub provider: Option<String>,
    /// Why the sign-in through an identity provider failed, in English.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reason: Option<String>,
    /// Whether an operator performed the action from the command line.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub by_operator: bool,
    /// Depends on the action: the import source, the SHA-256 of the export manifest, the retention
    /// period in days, or `hold` for a legal hold. For a deleted public room, its name.
    /// For `bot_permissions_changed`, the new permissions, separated by spaces.
    /// For `bot_urls_changed`, the hosts of the new URLs, separated by spaces.
    /// For `huddles_changed`, the new mode. For a server or replica that joined or was removed, its name.
    /// For `end_date_changed`, the new end date in Unix milliseconds, unless it was removed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub detail: Option<String>,
}

impl AuditEntry {
    pub fn from_wire(entry: v1::AuditEntry) -> Self {
        let record = entry.record.unwrap_or_default();
        let person = |id, name| Person {
            id: UserId(id),
            name,
        };
        let role = Some(record.role()).filter(|role| *role != v1::Role::Unspecified);
        let is_named = !entry.room_name.is_empty();
        let people = |ids: &[u64]| {
            let named = |id: &u64| person(*id, entry.names.get(id).cloned().unwrap_or_default());
            ids.iter().map(named).collect()
        };
        Self {
            added: people(&record.added),
            removed: people(&record.removed),
            id: entry.id.to_string(),
            ts: entry.timestamp_ms,
            author: person(entry.author, entry.author_name),
            action: AuditAction::from_wire(record.action()),
            method: SignInMethod::from_wire(record.method()),
            user: (record.user > 0).then(|| person(record.user, entry.user_name)),
            room: is_named.then_some(RoomId(record.room)),
            room_name: (record.room > 0).then_some(entry.room_name),
            group: Some(record.group).filter(|group| !group.is_empty()),
            role: role.map(AccountRole::from_wire),
            address: Some(record.address).filter(|address| !address.is_empty()),
            emoji: Some(record.emoji).filter(|emoji| !emoji.is_empty()),
            provider: Some(record.provider).filter(|provider| !provider.is_empty()),
            reason: Some(record.reason).filter(|reason| !reason.is_empty()),
            by_operator: record.by_operator,
            detail: Some(record.detail).filter(|detail| !detail.is_empty()),
        }
    }
}

/// Response to `GET /api/v1/admin/overview`. Bots and erased accounts are not counted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct OverviewAnswer {
    /// The number of users, including guests but not deactivated accounts.
    pub people: u32,
    pub guests: u32,
    pub deactivated: u32,
    /// The number of users who were active in the last 24 hours.
    pub active_day: u32,
    /// The same for the last 7 days.
    pub active_week: u32,
    /// The same for the last 30 days.
    pub active_month: u32,
    /// Omitted until `chatterbox backup` has succeeded.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_backup: Option<LastBackup>,
    /// When a test restore last succeeded, as Unix time in milliseconds. Omitted if none has.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub restore_tested_ms: Option<u64>,
    /// Omitted while continuous archiving is off.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub archive: Option<ArchiveStatus>,
    /// The Chatterbox version of the responding gateway.
    pub version: String,
    /// The abbreviated Git commit that the gateway was built from, or `unknown`.
    pub commit: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ArchiveStatus {
    /// The newest archived change, as Unix time in milliseconds. Omitted until there is a base backup.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub newest_ms: Option<u64>,
    /// How long the oldest unarchived change has been waiting, or 0 if there is none.
    pub lag_ms: u64,
    /// Whether the lag is more than five minutes.
    pub behind: bool,
    /// When a running archiver last confirmed that the archive is complete, as Unix time in
    /// milliseconds. Omitted if none has.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub verified_ms: Option<u64>,
    /// Omitted unless the archive is broken.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<ArchiveProblem>,
}

/// Why the archive is not known to contain the latest changes. `chatterbox status` shows the details.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ArchiveProblem {
    NoArchiver,
    Failing,
    Incomplete,
    OtherHistory,
}

impl From<v1::ArchiveStatus> for ArchiveStatus {
    fn from(status: v1::ArchiveStatus) -> Self {
        let time = |ms: u64| (ms > 0).then_some(ms);
        let problem = match v1::ArchiveProblem::try_from(status.problem) {
            Ok(v1::ArchiveProblem::Unspecified) => None,
            Ok(v1::ArchiveProblem::NoArchiver) => Some(ArchiveProblem::NoArchiver),
            Ok(v1::ArchiveProblem::Incomplete) => Some(ArchiveProblem::Incomplete),
            Ok(v1::ArchiveProblem::OtherHistory) => Some(ArchiveProblem::OtherHistory),
            Ok(v1::ArchiveProblem::Failing) | Err(_) => Some(ArchiveProblem::Failing),
        };
        Self {
            newest_ms: time(status.newest_ms),
            lag_ms: status.lag_ms,
            behind: status.behind,
            verified_ms: time(status.verified_ms),
            problem,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LastBackup {
    /// Unix time in milliseconds.
    pub finished_ms: u64,
    pub bytes: u64,
}

/// Response to `GET /api/v1/admin/people`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PeopleTableAnswer {
    pub rows: Vec<PeopleTableRow>,
    /// The number of matches on all pages.
    pub total: u32,
    /// The number of active owners in the team.
    pub owners: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PeopleTableRow {
    pub person: PersonEntry,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    /// When the account was created, in Unix milliseconds.
    pub created_ms: u64,
    /// When the user last signed in, read, posted or reacted, to within an hour.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub active_ms: Option<u64>,
    /// When this guest's account will be deactivated.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until_ms: Option<u64>,
}

/// Response to `GET /api/v1/admin/rooms`: by default the public rooms, and the private rooms that you are in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomTableAnswer {
    pub rows: Vec<RoomTableRow>,
    /// The number of matches on all pages.
    pub total: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomTableRow {
    pub room: RoomSummary,
    /// Unix time in milliseconds.
    pub created_ms: u64,
    /// The time of the room's last message. Omitted for a private room that you are not in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub active_ms: Option<u64>,
    /// Without deactivated accounts, guests and bots.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub managers: Vec<Person>,
}

/// Response to `GET /api/v1/storage`. Sizes are in bytes. An omitted limit means unlimited.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct StorageAnswer {
    /// The total size of all files, including uploads in progress.
    pub used: u64,
    /// The total storage limit.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub limit: Option<u64>,
    /// The storage limit per account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub account_limit: Option<u64>,
    /// The maximum file size. 0 means that uploads are disabled.
    pub file_limit: u64,
    /// The accounts that use the most storage, up to 100.
    pub accounts: Vec<AccountStorage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AccountStorage {
    pub id: UserId,
    pub name: String,
    pub used: u64,
}

/// Response to `GET /api/v1/bots`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BotsAnswer {
    pub bots: Vec<BotEntry>,
}
