//! Opens a backup for a restore, and decrypts it if necessary.

use std::path::Path;

use anyhow::Context;
use archive::encryption::Identities;
use archive::{Backup, StoredBackup};
use cluster_client::backup::work::WorkDirectory;
use cluster_client::terminal::Output;

/// A decrypted backup exists only as long as the returned work directory.
pub(crate) fn open(
    directory: &Path,
    identities: Option<&Identities>,
    work: Option<&Path>,
) -> anyhow::Result<(Backup, Option<WorkDirectory>)> {
    let name = directory.display();
    match StoredBackup::open(directory)? {
        StoredBackup::Plain(backup) => {
            if identities.is_some() {
                Output::stderr_line(&format!(
                    "warning: {name} is not encrypted, so --identity is ignored"
                ));
            }
            Ok((backup, None))
        }
        StoredBackup::Encrypted(backup) => {
            let identities = identities.with_context(|| {
                format!(
                    "{name} is encrypted: pass the file with your private key as --identity FILE"
                )
            })?;
            let work = WorkDirectory::create(work)?.outside(directory)?;
            Ok((backup.decrypt(identities, work.path())?, Some(work)))
        }
    }
}
