//! Reminders, as bodies of HTTP requests and answers: docs/protocol.md, section 1.5.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, number};
use crate::limits;

/// `POST /api/v1/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct AddReminder {
    pub cid: Cid,
    /// Milliseconds since 1970.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    #[schemars(length(min = 1, max = limits::MESSAGE_BYTES_MAX))]
    pub text: String,
}

/// Answers `GET /api/v1/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RemindersAnswer {
    /// The next one first.
    pub reminders: Vec<ReminderEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ReminderEntry {
    pub id: String,
    pub at_ms: u64,
    pub text: String,
}
