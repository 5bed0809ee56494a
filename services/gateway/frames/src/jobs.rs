//! The state of the jobs, and the test mail, for admins.

use proto::limits::{LANGUAGE_BYTES_MAX, MAIL_ADDRESS_BYTES_MAX};
use serde::{Deserialize, Serialize};

use crate::ids::Cid;

/// Work that one gateway does for all.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum JobKind {
    Push,
    Mail,
    Webhook,
    Reminder,
    LinkPreview,
    Retention,
}

/// How the latest attempts of a job have ended. Times are milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct JobEntry {
    pub kind: JobKind,
    /// `false` if the gateway lacks a mail server or certificates for this job, or if admins have
    /// not switched it on.
    pub enabled: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub succeeded_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_ms: Option<u64>,
    /// The reason for the last failure. A later success keeps it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}

/// Answers `GET /api/v1/jobs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct JobsAnswer {
    pub jobs: Vec<JobEntry>,
}

/// `POST /api/v1/jobs/test-mail`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SendTestMail {
    pub cid: Cid,
    #[schemars(length(max = MAIL_ADDRESS_BYTES_MAX))]
    pub email: String,
    /// The language of the mail, such as `de`.
    #[serde(default)]
    #[schemars(length(max = LANGUAGE_BYTES_MAX))]
    pub language: String,
}

/// Answers `POST /api/v1/jobs/test-mail`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct TestMailAnswer {
    /// The mail server has accepted the mail.
    pub sent: bool,
    /// Why the mail was not sent.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}
