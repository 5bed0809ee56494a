//! The state of the jobs, and the test mail, for admins.

use serde::{Deserialize, Serialize};

use crate::ids::Cid;

#[cfg(feature = "openapi")]
use proto::limits::{LANGUAGE_BYTES_MAX, MAIL_ADDRESS_BYTES_MAX};

/// A background job that one gateway runs for the whole cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum JobKind {
    Push,
    Mail,
    Webhook,
    Reminder,
    LinkPreview,
    Retention,
    /// Events for bots with a request URL.
    Bot,
    /// Ends huddles that are empty.
    Huddle,
}

/// The results of a job's latest attempts. Times are in Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct JobEntry {
    pub kind: JobKind,
    /// `false` if the gateway lacks the mail server or certificates that this job needs, or if
    /// admins have not enabled the job.
    pub enabled: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub succeeded_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_ms: Option<u64>,
    /// The reason for the last failure. A later success does not clear it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}

/// Response to `GET /api/v1/jobs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct JobsAnswer {
    pub jobs: Vec<JobEntry>,
}

/// Request body for `POST /api/v1/jobs/test-mail`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SendTestMail {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(max = MAIL_ADDRESS_BYTES_MAX)))]
    pub email: String,
    /// The language of the email, such as `de`.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = LANGUAGE_BYTES_MAX)))]
    pub language: String,
}

/// Response to `POST /api/v1/jobs/test-mail`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TestMailAnswer {
    /// The mail server has accepted the email.
    pub sent: bool,
    /// Why the email was not sent.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}
