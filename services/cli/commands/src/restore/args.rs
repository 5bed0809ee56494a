//! The options of `restore`.

use std::path::PathBuf;

use clap::Args;
use cluster_client::backup::keys::IdentityArgs;

use crate::archiving::recovery::catalog::TimelineArgs;
use crate::archiving::recovery::target::TargetArgs;
use crate::new_cluster::NewClusterArgs;

#[derive(Debug, Args)]
#[command(mut_arg("data", |data| data.required_unless_present("dry_run")))]
pub(crate) struct RestoreArgs {
    /// Backup directory, archive directory, or s3://BUCKET/FOLDER of an archive.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    #[command(flatten)]
    pub(crate) recovery: RecoveryArgs,
    #[command(flatten)]
    pub(crate) identity: IdentityArgs,
    /// Directory for temporary, decrypted data [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
    /// Revoke all sessions, personal access tokens and invitations in the backup, so that everyone
    /// must sign in again. Webhooks, slash commands and bots keep working, except for bots that
    /// were created with an access token.
    #[arg(long)]
    pub(crate) end_sessions: bool,
    #[command(flatten)]
    pub(crate) new: NewClusterArgs,
}

#[derive(Debug, Default, PartialEq, Args)]
pub(crate) struct RecoveryArgs {
    #[command(flatten)]
    pub(super) target: TargetArgs,
    #[command(flatten)]
    pub(super) timeline: TimelineArgs,
    /// Verify the restore from an archive and report what would be lost, without creating a cluster.
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Restore an archive even if uploaded files are missing, unreadable or damaged.
    #[arg(long)]
    pub(super) allow_missing_files: bool,
}
