//! Reminders, as bodies of HTTP requests and answers: docs/protocol.md, section 1.5.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, number};

#[cfg(feature = "openapi")]
use crate::limits;

/// Request body for `POST /api/v1/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AddReminder {
    pub cid: Cid,
    /// Unix time in milliseconds.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::MESSAGE_BYTES_MAX)))]
    pub text: String,
}

/// Response to `GET /api/v1/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RemindersAnswer {
    /// Sorted by due time, earliest first.
    pub reminders: Vec<ReminderEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ReminderEntry {
    pub id: String,
    pub at_ms: u64,
    pub text: String,
}
