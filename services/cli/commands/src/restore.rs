//! `chatterbox restore`: creates the data of a new cluster from a backup or an archive. Works offline.

pub(crate) mod args;
mod create;
mod from_archive;
mod undone;

use std::process::ExitCode;

use anyhow::{Context, ensure};
use cluster_client::terminal::{Output, ProgressLine};

use self::args::{RecoveryArgs, RestoreArgs};
use self::create::create;
use crate::backup::readable;
use crate::interrupt::require_no_signal;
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
    // Without a handler, a signal would leave the decrypted backup behind.
    let stop = ops::shutdown::on_signals()?;
    let (backup, _decrypted) = readable::open(&args.backup, &args.identity, args.work.as_deref())?;
    require_no_signal(&stop)?;
    let manifest = backup.manifest();
    let old = OldCluster {
        cluster_name: &manifest.cluster_name,
        shard: manifest.shard,
        restore_generation: manifest.restore_generation,
    };
    let new = NewCluster::new(&args.new, &old)?;
    ProgressLine::default().show_step("Verifying the backup");
    backup.check().context("the backup is corrupt")?;
    require_no_signal(&stop)?;
    let skipped = backup.skipped_files();
    let deleted = backup.deleted_files()?;
    if skipped > 0 {
        output.line(&format!(
            "WARNING: uploaded files without content in this backup: {skipped}. Their messages are \
             restored, but the files cannot be downloaded."
        ))?;
    }
    if skipped > deleted.len() {
        output.line(
            "The new cluster will report missing chunks for the lost files until you delete their messages.",
        )?;
    }
    create(args, &new, &backup, deleted, output)?;
    Ok(ExitCode::SUCCESS)
}
