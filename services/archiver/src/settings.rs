//! The archiver's options, which are checked before it starts.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use archive::encryption::Recipients;
use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::keys::RecipientArgs;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::remote;

use crate::layout::store::Store;

const DAY_MS: u64 = 24 * 3600 * 1000;

// The values are parsed later, because containers pass an empty variable for an unset option.
#[derive(Debug, Args)]
pub struct RunArgs {
    /// Where to store the archive: a directory or s3://BUCKET/FOLDER.
    #[arg(long, env = "CHATTERBOX_ARCHIVE_TO", value_name = "ARCHIVE")]
    to: String,
    #[command(flatten)]
    recipients: RecipientArgs,
    /// How long the archive keeps history, including deleted messages and files [default: 14d].
    #[arg(long, env = "CHATTERBOX_ARCHIVE_WINDOW", value_name = "DURATION")]
    window: Option<String>,
    /// Time between base backups [default: 1d, or half the window if that is shorter].
    #[arg(long, env = "CHATTERBOX_ARCHIVE_BASE_EVERY", value_name = "DURATION")]
    base_every: Option<String>,
    /// Directory in which a base backup is verified and encrypted. It needs space for twice the
    /// database [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    work: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) struct Settings {
    pub(crate) store: Store,
    pub(crate) recipients: Recipients,
    pub(crate) window_ms: u64,
    pub(crate) base_every_ms: u64,
    pub(crate) work: Option<PathBuf>,
    pub(crate) cluster: ClusterArgs,
}

impl Settings {
    pub(crate) fn load(args: RunArgs) -> anyhow::Result<Self> {
        let recipients = args.recipients.load()?.context(
            "an archive is always encrypted: create a key with `chatterbox backup keygen`, and pass \
             its public key with --recipient",
        )?;
        let (window_ms, base_every_ms) =
            schedule(args.window.as_deref(), args.base_every.as_deref())?;
        for address in args.cluster.membership.iter().chain(&args.cluster.replica) {
            remote::endpoint(address)?;
        }
        let store = Store::open(&args.to)?;
        if let Store::Directory(root) = &store {
            require_writable(root)?;
        }
        WorkDirectory::create(args.work.as_deref())?.outside(&args.to)?;
        Ok(Self {
            store,
            recipients,
            window_ms,
            base_every_ms,
            work: args.work,
            cluster: args.cluster,
        })
    }
}

/// Checks a location, and the variables that an archiver would inherit from this process.
pub fn check_environment(location: &str) -> anyhow::Result<()> {
    let [window, base_every] = ["CHATTERBOX_ARCHIVE_WINDOW", "CHATTERBOX_ARCHIVE_BASE_EVERY"]
        .map(|name| std::env::var(name).ok());
    schedule(window.as_deref(), base_every.as_deref())?;
    Store::open(location).map(drop)
}

/// Returns the window and the time between base backups, in milliseconds.
fn schedule(window: Option<&str>, base_every: Option<&str>) -> anyhow::Result<(u64, u64)> {
    let window_ms =
        milliseconds(window, "--window (CHATTERBOX_ARCHIVE_WINDOW)")?.unwrap_or(14 * DAY_MS);
    let option = "--base-every (CHATTERBOX_ARCHIVE_BASE_EVERY)";
    let base_every_ms =
        milliseconds(base_every, option)?.unwrap_or_else(|| DAY_MS.min(window_ms / 2));
    ensure!(
        base_every_ms < window_ms,
        "{option} must be shorter than the window, because old data can be deleted only after a \
         newer base backup"
    );
    Ok((window_ms, base_every_ms))
}

fn milliseconds(text: Option<&str>, option: &str) -> anyhow::Result<Option<u64>> {
    let Some(text) = text.filter(|text| !text.is_empty()) else {
        return Ok(None);
    };
    let duration = humantime::parse_duration(text)
        .ok()
        .filter(|duration| *duration >= Duration::from_secs(1));
    let duration = duration.with_context(|| {
        format!("{option} must be a duration of at least 1s, such as 12h or 14d, but is `{text}`")
    })?;
    Ok(Some(duration.as_millis().try_into().unwrap_or(u64::MAX)))
}

/// Creates a directory if necessary.
fn require_writable(directory: &Path) -> anyhow::Result<()> {
    archive::create_private_directory(directory)
        .and_then(|()| tempfile::tempfile_in(directory))
        .map(drop)
        .with_context(|| {
            format!(
                "cannot write to the archive directory {}",
                directory.display()
            )
        })
}
