//! The options of `restore`.

use std::path::PathBuf;

use anyhow::ensure;
use clap::Args;
use cluster_client::backup::keys::IdentityArgs;
use cluster_client::local::state::State;
use cluster_client::terminal::Output;
use tokio::io::{AsyncBufReadExt as _, BufReader};

use super::new_cluster::NewClusterArgs;
use crate::archiving::recovery::catalog::TimelineArgs;
use crate::archiving::recovery::target::TargetArgs;

/// A word, because `y` is typed too easily by accident.
const WORD: &str = "restore";

#[derive(Debug, Args)]
pub(crate) struct RestoreArgs {
    /// A backup, an archive, a stopped replica's directory, or a directory or s3://BUCKET/FOLDER that
    /// contains several [default: this server's replicas and backups, and its off-site copies].
    #[arg(value_name = "SOURCE")]
    pub(crate) source: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) recovery: RecoveryArgs,
    /// Verify the restore and report what would be lost, without creating a cluster.
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Restore even if uploaded files are missing, unreadable or damaged.
    #[arg(long)]
    pub(super) allow_missing_files: bool,
    #[command(flatten)]
    pub(crate) identity: IdentityArgs,
    /// Directory for temporary, decrypted data [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
    /// Bring back all access as it was at the restore point, including what was revoked since.
    #[arg(long)]
    pub(crate) keep_access: bool,
    /// Revoke all sessions, tokens and invitations, and suspend bots and webhooks. This is the default
    /// if later revocations are unknown.
    #[arg(long)]
    pub(crate) end_sessions: bool,
    /// The original cluster still exists. The copy gets no domain, email or off-site backups.
    #[arg(long)]
    pub(super) test_copy: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub(super) yes: bool,
    #[command(flatten)]
    pub(crate) new: NewClusterArgs,
}

#[derive(Debug, Default, PartialEq, Args)]
pub(crate) struct RecoveryArgs {
    #[command(flatten)]
    pub(super) target: TargetArgs,
    #[command(flatten)]
    pub(super) timeline: TimelineArgs,
}

impl RestoreArgs {
    /// The data directory of this server, unless the options name the voters.
    pub(crate) fn data(&self) -> Option<PathBuf> {
        let default = std::env::var_os("CHATTERBOX_DATA").filter(|path| !path.is_empty());
        let default = || default.map_or_else(|| "./data".into(), PathBuf::from);
        let is_local = self.new.voter.is_empty();
        is_local.then(|| self.new.data.clone().unwrap_or_else(default))
    }

    /// The directory whose cluster is replaced and started. `None` if the options name new directories.
    pub(super) fn in_place(&self) -> anyhow::Result<Option<PathBuf>> {
        let Some(data) = self.data() else {
            return Ok(None);
        };
        let is_new = self.new.data.is_some() || self.dry_run;
        let has_cluster = State::load(&data)?.is_some();
        Ok((has_cluster || !is_new || self.source.is_none()).then_some(data))
    }

    pub(super) async fn confirm(&self, output: &mut Output) -> anyhow::Result<()> {
        if self.yes {
            return Ok(());
        }
        output.prompt(&format!("\nType \"{WORD}\" to continue: "))?;
        let answer = BufReader::new(tokio::io::stdin())
            .lines()
            .next_line()
            .await?;
        ensure!(
            answer.is_some_and(|answer| answer.trim() == WORD),
            "nothing was restored, because the answer was not \"{WORD}\". A script can pass --yes"
        );
        Ok(())
    }
}
