//! What an import reports, and the links with which imported people claim their accounts.

use serde::{Deserialize, Serialize};

use crate::ids::UserId;
use crate::{Cid, ErrorCode, is_zero};

#[cfg(feature = "openapi")]
use proto::limits::LANGUAGE_BYTES_MAX;

/// The people for whom one request makes links.
pub const CLAIM_LINKS_MAX: usize = 50;

/// One line of the response to `POST /api/v1/import`. The last line contains `report` or `error`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportUpdate {
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub progress: Option<ImportProgress>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub report: Option<ImportReport>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<ImportFailure>,
    /// The users in the export who could be the caller, the likeliest first. Sent once if the request has
    /// `ask_owner`, and empty if the caller's account is already matched.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub candidates: Option<Vec<OwnerCandidate>>,
}

/// A user in the export who has no account yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct OwnerCandidate {
    /// The user's id in the export.
    pub id: String,
    pub name: String,
    /// Empty if the export has none, or if it equals `name`.
    pub full_name: String,
    /// Empty if the export has none.
    pub email: String,
    /// The user has the owner's name, apart from case and punctuation.
    pub same_name: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportProgress {
    pub step: ImportStep,
    /// How much of `total` is complete. The unit depends on the step.
    pub done: u64,
    pub total: u64,
    /// The estimated time remaining for this step.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seconds_left: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ImportStep {
    Reading,
    People,
    Rooms,
    History,
    Checking,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportFailure {
    pub code: ErrorCode,
    pub reason: crate::ErrorReason,
    pub message: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TransferCounts {
    pub people: u64,
    pub rooms: u64,
    /// The number of messages, including replies.
    pub messages: u64,
    pub replies: u64,
    pub reactions: u64,
    pub files: u64,
}

/// The result of an import. The top-level counts cover the whole export, including entries that
/// already existed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportReport {
    /// The access changes that this import made, or would make in the case of a dry run.
    #[serde(default)]
    pub access: Vec<AccessChange>,
    #[serde(flatten)]
    pub contents: TransferCounts,
    /// The number of skipped entries.
    pub skipped: u64,
    /// The number of skipped entries that contain no message, such as joins.
    #[serde(default)]
    pub harmless: u64,
    /// The number of messages that cannot be imported. They are not part of `messages`.
    #[serde(default)]
    pub lost_messages: u64,
    /// The number of files in the export that belong to no imported message.
    #[serde(default)]
    pub unused_files: u64,
    /// The number of previously imported texts that this import updated, or would update.
    #[serde(default)]
    pub updated_texts: u64,
    /// The number of files imported with a name but no content.
    pub files_without_content: u64,
    /// The number of entries and files that are missing or different. It is 0 if the import is complete.
    pub missing: u64,
    /// What this import added, or would add in the case of a dry run.
    pub added: TransferCounts,
    pub renamed: Vec<ImportRenamed>,
    /// The users who already had an account.
    pub matched: Vec<ImportMatched>,
    pub by_room: Vec<ImportRoomReport>,
    pub findings_total: u64,
    /// The first 1,000 findings.
    pub findings: Vec<ImportFinding>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AccessChange {
    pub kind: AccessChangeKind,
    /// Empty if the change is not about a specific user.
    pub person: String,
    /// Empty if the change is not about a specific room.
    pub room: String,
    /// An explanation in English.
    pub detail: String,
}

// Reports list the kinds in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum AccessChangeKind {
    OlderExport,
    NeedsReview,
    PrivateRoom,
    PublicRoom,
    Deactivated,
    RoleLowered,
    Removed,
    NotAdded,
    NewAdmin,
    Matched,
    Added,
    OtherReaders,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportRenamed {
    pub kind: RenamedKind,
    pub from: String,
    pub to: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RenamedKind {
    Person,
    Room,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportMatched {
    /// The name in the export.
    pub from: String,
    /// The name of the account.
    pub to: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportRoomReport {
    pub name: String,
    pub messages: u64,
    pub missing: u64,
    pub skipped: u64,
}

/// An entry in the export that is missing or different in Chatterbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportFinding {
    /// Empty if the entry belongs to no room.
    pub room: String,
    /// The entry's location in the export.
    pub entry: String,
    pub reason: FindingReason,
    /// An explanation in English; may be empty.
    pub detail: String,
    /// The number of messages that are lost with this entry. Omitted if 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub lost_messages: u64,
}

impl ImportFinding {
    /// Whether the entry is skipped without any loss.
    #[must_use]
    pub const fn is_harmless(&self) -> bool {
        matches!(
            self.reason,
            FindingReason::Event | FindingReason::NotAMessage
        ) && self.lost_messages == 0
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum FindingReason {
    Event,
    NotAMessage,
    UnknownRoom,
    Malformed,
    Limit,
    PictureUnusable,
    FileNotIncluded,
    FileDeleted,
    FileWithheld,
    FileTooLarge,
    FetchFailed,
    Missing,
    Differs,
    Shortened,
    Access,
    DeletedHere,
    FileUnused,
    Omitted,
}

/// Response to `GET /api/v1/imported-bots`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportedBotsAnswer {
    pub bots: Vec<ImportedBot>,
}

/// An active bot that an import created and that has no token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportedBot {
    pub id: UserId,
    pub name: String,
    /// Only an owner can create the token, because the bot is in a room that the caller cannot read.
    pub needs_owner: bool,
}

/// Request body for `POST /api/v1/imported-bots/{id}/token` and `POST /api/v1/bots/{id}/token`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateBotToken {
    pub cid: Cid,
    /// See the same field in `CreateToken`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = crate::limits::secret_pattern())))]
    pub secret: String,
}

/// Response to `GET /api/v1/unclaimed`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct UnclaimedAnswer {
    pub people: Vec<UnclaimedPerson>,
}

/// An active imported account that has no sign-in method yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct UnclaimedPerson {
    pub id: UserId,
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
}

/// Request body for `POST /api/v1/unclaimed/links`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MakeClaimLinks {
    #[cfg_attr(feature = "openapi", schemars(length(max = CLAIM_LINKS_MAX)))]
    pub people: Vec<UserId>,
    /// Emails the link to each user who has an email address. Only owners can omit it.
    #[serde(default)]
    pub mail: bool,
    /// The language of the emails, such as `de`.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = LANGUAGE_BYTES_MAX)))]
    pub language: String,
}

/// Response to `POST /api/v1/unclaimed/links`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ClaimLinksAnswer {
    pub links: Vec<ClaimLink>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ClaimLink {
    #[serde(flatten)]
    pub person: UnclaimedPerson,
    /// To build the link, append `#/password/SECRET` to the web app's URL. Omitted if the link was
    /// emailed, and for admins.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<String>,
    pub mailed: bool,
    /// Why the link could not be created or emailed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}
