//! `chatterbox archive`: the continuous archive, which consists of base backups, the log after them,
//! and uploaded files. See docs/adr/0030-the-archiver-is-a-client.md.

mod check;
pub(crate) mod list;
mod prefetch;
pub(crate) mod recovery;

use std::process::ExitCode;

use clap::Subcommand;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use cluster_client::terminal::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum ArchiveCommand {
    /// Copy every change to an encrypted archive within seconds, until stopped.
    ///
    /// Also makes base backups, and deletes history that is older than the window.
    Run(archiver::RunArgs),
    /// Show the points to which an archive can be restored.
    List(list::ListArgs),
    /// Verify an archive's checksums and look for gaps. With --identity, also test a restore.
    Check(check::CheckArgs),
    /// Tell the cluster to expect an archiver, so that an alert fires if none connects.
    On(ClusterArgs),
    /// Tell the cluster that archiving was stopped on purpose, which clears its alerts.
    ///
    /// Stop the archiver first. The archive itself is not changed.
    Off(ClusterArgs),
    /// Checks the variables that `archive run` would get, for `up` and `set`.
    #[command(hide = true)]
    CheckSettings {
        /// Buckets that must be possible to list.
        buckets: Vec<String>,
    },
}

pub(crate) async fn run(command: ArchiveCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    match command {
        ArchiveCommand::List(args) => Box::pin(list::run(&args, output))
            .await
            .map(|()| ExitCode::SUCCESS),
        ArchiveCommand::Check(args) => Box::pin(check::run(&args, output))
            .await
            .map(|()| ExitCode::SUCCESS),
        ArchiveCommand::On(cluster) => {
            record::archiving(&cluster, true).await?;
            output.line("Archiving is recorded as on. The cluster now expects an archiver.")?;
            Ok(ExitCode::SUCCESS)
        }
        ArchiveCommand::Off(cluster) => {
            record::archiving(&cluster, false).await?;
            output.line("Archiving is recorded as off. A running archiver turns it on again.")?;
            Ok(ExitCode::SUCCESS)
        }
        ArchiveCommand::CheckSettings { buckets } => {
            archiver::check_environment()?;
            for url in buckets {
                let bucket = bucket::Bucket::open(&url)?;
                bucket.require_listable()?;
                // No object has this prefix, so the answer is short.
                let listed = bucket.list("chatterbox-set").await;
                anyhow::Context::with_context(listed, || format!("cannot list {url}"))?;
            }
            Ok(ExitCode::SUCCESS)
        }
        ArchiveCommand::Run(args) => archiver::run(args).await,
    }
}
