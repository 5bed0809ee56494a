//! `chatterbox restore`: creates the data of a new cluster from a backup or an archive. Works offline.

pub(crate) mod args;
mod create;
mod from_archive;

use std::process::ExitCode;

use anyhow::{Context, ensure};
use terminal::Output;

use self::args::{RecoveryArgs, RestoreArgs};
use self::create::create;
use crate::backup::readable;
use crate::new_cluster::{NewCluster, OldCluster};

pub(crate) async fn run(args: &RestoreArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    if from_archive::is_archive(&args.backup).await {
        from_archive::run(args, output).await?;
        return Ok(ExitCode::SUCCESS);
    }
    ensure!(
        args.recovery == RecoveryArgs::default(),
        "{} is not an archive: use the location that you gave to the archiver. To restore a single \
         backup, omit the options for archives, such as --to-time and --dry-run",
        args.backup.display()
    );
    let (backup, _decrypted) = readable::open(&args.backup, &args.identity, args.work.as_deref())?;
    let manifest = backup.manifest();
    let old = OldCluster {
        cluster_name: &manifest.cluster_name,
        shard: manifest.shard,
        restore_generation: manifest.restore_generation,
    };
    let new = NewCluster::new(&args.new, &old)?;
    backup.check().context("the backup is corrupt")?;
    let skipped = backup.skipped_files();
    if skipped > 0 {
        output.line(&format!(
            "WARNING: uploaded files without content in this backup: {skipped}. They were deleted \
             during the backup, or were already lost. The new cluster will report missing chunks \
             until you delete their messages."
        ))?;
    }
    create(args, &new, &backup, output)?;
    Ok(ExitCode::SUCCESS)
}
