//! `origin.json`: a file in a new cluster's data directories that records where its state came from.

use std::path::Path;

use serde::Serialize;
use serde_json::Value;

use crate::Error;
use crate::durable::{self, io};

/// One restore. The field names are those of the file.
#[derive(Clone, Debug, Serialize)]
pub struct Audit {
    /// `restore`, or `check` for a test.
    pub action: &'static str,
    /// Unix time in milliseconds.
    pub made_ms: u64,
    /// The name and version of the binary.
    pub program: String,
    /// The operator's user name in the operating system.
    pub user: String,
    /// The host name of this machine.
    pub host: String,
    /// A description of the backup or the surviving replica.
    pub source: Value,
    pub new_cluster: Value,
}

impl Audit {
    /// Writes the record to a new file and makes it durable.
    ///
    /// # Errors
    /// When the file exists, or the disk fails.
    pub fn write(&self, path: &Path) -> Result<(), Error> {
        let mut bytes =
            serde_json::to_vec_pretty(self).map_err(|error| io("encode", path)(error.into()))?;
        bytes.push(b'\n');
        durable::write_new(path, &bytes)?;
        durable::sync_directory(durable::parent(path))
    }
}
