//! The options of `backup`.

use std::path::PathBuf;

use clap::builder::FalseyValueParser;
use clap::{Args, Subcommand};
use cluster_client::args::ClusterArgs;
use cluster_client::backup::keys::RecipientArgs;
use cluster_client::local::settings::COPY_UNENCRYPTED;

use super::check::CheckArgs;
use super::keygen::KeygenArgs;
use super::off_site::OffSiteArgs;

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct BackupArgs {
    #[command(subcommand)]
    pub(crate) command: Option<BackupCommand>,
    /// Directory to create [default: a new one among this server's daily backups].
    #[arg(value_name = "BACKUP", conflicts_with = "into")]
    pub(crate) target: Option<PathBuf>,
    /// Create the backup in a timestamped subdirectory of DIR, such as 2026-12-20T03-00-00Z.
    #[arg(long, value_name = "DIR")]
    pub(crate) into: Option<PathBuf>,
    /// Keep this many of the cluster's backups in the --into directory, and delete older ones.
    #[arg(long, value_name = "NUMBER", conflicts_with = "target", value_parser = parse_keep)]
    pub(crate) keep: Option<usize>,
    /// Also copy the backup to S3-compatible storage at s3://BUCKET/FOLDER. --keep applies there
    /// too. Uses the standard AWS settings, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
    /// AWS_PROFILE, AWS_REGION and AWS_ENDPOINT_URL.
    #[arg(long, env = "CHATTERBOX_COPY_TO", value_name = "URL")]
    pub(crate) copy_to: Option<String>,
    /// Allow --copy-to without --recipient, so that anyone who can read the bucket can read all messages
    /// and the passwords in the settings.
    #[arg(long, env = COPY_UNENCRYPTED, value_parser = FalseyValueParser::new())]
    pub(crate) copy_unencrypted: bool,
    /// Keep running, and make a backup whenever the newest is a day old. Servers do this by themselves.
    #[arg(long, conflicts_with = "target")]
    pub(crate) daily: bool,
    /// With --daily, exit after the first check.
    #[arg(long, hide = true, requires = "daily")]
    pub(crate) once: bool,
    #[command(flatten)]
    pub(crate) recipients: RecipientArgs,
    /// Directory for a temporary, unencrypted copy of the database while the backup is being
    /// encrypted [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
    /// If a file may exist only on an unreachable voter, skip the file instead of failing. Cannot
    /// be combined with --keep.
    #[arg(long, conflicts_with = "keep")]
    pub(crate) allow_missing_files: bool,
    /// The replica to copy, such as r2 [default: a replica other than the leader].
    #[arg(long, value_name = "NODE")]
    pub(crate) from: Option<String>,
    /// How long to wait for a leader. Useful for jobs that start at boot or before the network is
    /// ready.
    #[arg(
        long,
        env = "CHATTERBOX_BACKUP_WAIT",
        value_name = "SECONDS",
        default_value_t = 0
    )]
    pub(crate) wait: u16,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

impl BackupArgs {
    /// Whether the backup goes among this server's daily ones, because no place is named.
    pub(crate) const fn is_own(&self) -> bool {
        self.command.is_none() && self.target.is_none() && self.into.is_none()
    }
}

fn parse_keep(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(0) => Err("must be at least 1, because the new backup is always kept".to_owned()),
        Ok(keep) => Ok(keep),
        Err(error) => Err(format!("{error}")),
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum BackupCommand {
    /// Copy every change off the servers, continuously and encrypted. Run it once, on any server.
    To(OffSiteArgs),
    /// Test that a backup can be restored. Exits with 1 if the test fails.
    ///
    /// Restores the backup into a temporary directory, starts a single-replica cluster there, then
    /// deletes the temporary directory. Without --identity, an encrypted backup is only compared with
    /// its checksums.
    Check(CheckArgs),
    /// Create a key for encrypted backups.
    ///
    /// Shows the private key, asks you to paste your saved copy, then prints the public key.
    Keygen(KeygenArgs),
    /// Download a backup from S3-compatible storage and verify it.
    Fetch {
        /// URL of the backup, such as s3://BUCKET/FOLDER/2026-12-20T03-00-00Z.
        #[arg(value_name = "URL")]
        url: String,
        /// Directory to create.
        #[arg(value_name = "BACKUP")]
        target: PathBuf,
    },
}
