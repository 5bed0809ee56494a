//! What an import reports, and the links with which imported people claim their accounts.

use proto::limits::LANGUAGE_BYTES_MAX;
use serde::{Deserialize, Serialize};

use crate::ErrorCode;
use crate::ids::UserId;

/// The people for whom one request makes links.
pub const CLAIM_LINKS_MAX: usize = 50;

/// A line of the answer to `POST /api/v1/import`. The last one has `report` or `error`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportUpdate {
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub progress: Option<ImportProgress>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub report: Option<ImportReport>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<ImportFailure>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportProgress {
    pub step: ImportStep,
    /// The finished part of `total`, in a unit that depends on the step.
    pub done: u64,
    pub total: u64,
    /// The estimated rest of this step.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seconds_left: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ImportStep {
    Reading,
    People,
    Rooms,
    History,
    Checking,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportFailure {
    pub code: ErrorCode,
    pub message: String,
}

#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema,
)]
pub struct TransferCounts {
    pub people: u64,
    pub rooms: u64,
    /// Replies are included.
    pub messages: u64,
    pub replies: u64,
    pub reactions: u64,
    pub files: u64,
}

/// The counts at its top level are those of the whole export, whether new or not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportReport {
    /// Every access change that this run has made, or that an import would make.
    #[serde(default)]
    pub access: Vec<AccessChange>,
    #[serde(flatten)]
    pub contents: TransferCounts,
    /// The entries that are left out.
    pub skipped: u64,
    /// The files of which the chat has only the name.
    pub files_without_content: u64,
    /// The entries that a check has not found, or that differ.
    pub missing: u64,
    /// What this run has added, or what an import would add.
    pub added: TransferCounts,
    pub renamed: Vec<ImportRenamed>,
    /// The people who had an account already.
    pub matched: Vec<ImportMatched>,
    pub by_room: Vec<ImportRoomReport>,
    pub findings_total: u64,
    /// The first 1,000.
    pub findings: Vec<ImportFinding>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct AccessChange {
    pub kind: AccessChangeKind,
    /// Empty if the change concerns no single person.
    pub person: String,
    /// Empty if the change concerns no single room.
    pub room: String,
    /// An explanation in English.
    pub detail: String,
}

// Reports list the kinds in this order.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema,
)]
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportRenamed {
    pub kind: RenamedKind,
    pub from: String,
    pub to: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RenamedKind {
    Person,
    Room,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportMatched {
    /// The name in the export.
    pub from: String,
    /// The name of the account.
    pub to: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportRoomReport {
    pub name: String,
    pub messages: u64,
    pub missing: u64,
    pub skipped: u64,
}

/// An entry of an export that is not in the chat as it is there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImportFinding {
    /// Empty if the entry belongs to no room.
    pub room: String,
    /// The place of the entry in the export.
    pub entry: String,
    pub reason: FindingReason,
    /// An explanation in English; may be empty.
    pub detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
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
}

/// Answers `GET /api/v1/unclaimed`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct UnclaimedAnswer {
    pub people: Vec<UnclaimedPerson>,
}

/// An imported, active account that has no way to sign in yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct UnclaimedPerson {
    pub id: UserId,
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
}

/// `POST /api/v1/unclaimed/links`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MakeClaimLinks {
    #[schemars(length(max = CLAIM_LINKS_MAX))]
    pub people: Vec<UserId>,
    /// People with an address get their link by mail.
    #[serde(default)]
    pub mail: bool,
    /// The language of the mails, such as `de`.
    #[serde(default)]
    #[schemars(length(max = LANGUAGE_BYTES_MAX))]
    pub language: String,
}

/// Answers `POST /api/v1/unclaimed/links`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ClaimLinksAnswer {
    pub links: Vec<ClaimLink>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ClaimLink {
    #[serde(flatten)]
    pub person: UnclaimedPerson,
    /// The link is the page's address with `#/password/SECRET`. Left out if it was mailed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<String>,
    pub mailed: bool,
    /// Why there is no link, or why it was not mailed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}
