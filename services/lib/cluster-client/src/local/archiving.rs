//! The settings of a local cluster's archiver.

use serde::{Deserialize, Serialize};

/// The archiver inherits its other settings, and the S3 credentials, from the environment of `up`.
/// The next `up` does not reuse these two, because it might lack that environment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Archiving {
    /// An S3 URL or an absolute path.
    pub to: String,
    /// Comma-separated public keys.
    pub recipients: String,
}

impl Archiving {
    /// The settings as options. `up` and `archive run` have different flags for the location.
    pub fn options(&self, location_flag: &str) -> [String; 4] {
        [location_flag, &self.to, "--recipient", &self.recipients].map(str::to_owned)
    }
}
