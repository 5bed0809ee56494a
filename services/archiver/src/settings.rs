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
use crate::window;

// The values are parsed later, because containers pass an empty variable for an unset option.
#[derive(Debug, Args)]
pub struct RunArgs {
    /// Where to store the archive: a directory or s3://BUCKET/FOLDER.
    #[arg(long, env = "CHATTERBOX_ARCHIVE_TO", value_name = "ARCHIVE")]
    to: String,
    #[command(flatten)]
    recipients: RecipientArgs,
    /// How long the archive keeps history, including deleted messages and files. It never shortens an
    /// existing window [default: the cluster's previous window, or 14d].
    #[arg(long, env = "CHATTERBOX_ARCHIVE_WINDOW", value_name = "DURATION")]
    window: Option<String>,
    /// Set the window even if that shortens it, and delete the older history at once. Overrides --window.
    #[arg(
        long,
        env = "CHATTERBOX_ARCHIVE_SHORTEN_WINDOW",
        value_name = "DURATION"
    )]
    shorten_window: Option<String>,
    /// Time between base backups [default: 1d, or half the window if that is shorter].
    #[arg(long, env = "CHATTERBOX_ARCHIVE_BASE_EVERY", value_name = "DURATION")]
    base_every: Option<String>,
    /// How many monthly base backups to keep beyond the window [default: the previous number; for a new
    /// archive, 3, or 0 with --window].
    #[arg(long, env = "CHATTERBOX_ARCHIVE_KEEP_MONTHLY", value_name = "N")]
    keep_monthly: Option<String>,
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
    pub(crate) window: window::Options,
    pub(crate) work: Option<PathBuf>,
    pub(crate) cluster: ClusterArgs,
}

impl Settings {
    pub(crate) fn load(args: RunArgs) -> anyhow::Result<Self> {
        let recipients = args.recipients.load()?.context(
            "an archive is always encrypted: create a key with `chatterbox backup keygen`, and pass \
             its public key with --recipient",
        )?;
        let window = window_options([
            args.window,
            args.shorten_window,
            args.base_every,
            args.keep_monthly,
        ])?;
        for address in args.cluster.membership.iter().chain(&args.cluster.replica) {
            remote::endpoint(address)?;
        }
        let store = open_store(&args.to)?;
        if let Store::Directory(root) = &store {
            require_writable(root)?;
        }
        WorkDirectory::create(args.work.as_deref())?.outside(&args.to)?;
        Ok(Self {
            store,
            recipients,
            window,
            work: args.work,
            cluster: args.cluster,
        })
    }
}

/// Checks the variables that an archiver would inherit from this process.
pub fn check_environment() -> anyhow::Result<()> {
    let names = [
        "CHATTERBOX_ARCHIVE_WINDOW",
        "CHATTERBOX_ARCHIVE_SHORTEN_WINDOW",
        "CHATTERBOX_ARCHIVE_BASE_EVERY",
        "CHATTERBOX_ARCHIVE_KEEP_MONTHLY",
    ];
    window_options(names.map(|name| std::env::var(name).ok()))?;
    std::env::var("CHATTERBOX_ARCHIVE_TO").map_or(Ok(()), |to| open_store(&to).map(drop))
}

fn open_store(location: &str) -> anyhow::Result<Store> {
    let store = Store::open(location)?;
    if let Store::Bucket(bucket) = &store {
        bucket.require_listable()?;
    }
    Ok(store)
}

fn window_options(
    [window, shorten_to, base_every, monthly]: [Option<String>; 4],
) -> anyhow::Result<window::Options> {
    let base_option = "--base-every (CHATTERBOX_ARCHIVE_BASE_EVERY)";
    let monthly = monthly
        .filter(|text| !text.is_empty())
        .map(|text| text.parse());
    let options = window::Options {
        window: window_ms(window.as_deref(), "--window (CHATTERBOX_ARCHIVE_WINDOW)")?,
        shorten_to: window_ms(
            shorten_to.as_deref(),
            "--shorten-window (CHATTERBOX_ARCHIVE_SHORTEN_WINDOW)",
        )?,
        base_every: milliseconds(base_every.as_deref(), base_option)?,
        monthly: monthly.transpose().context(
            "--keep-monthly (CHATTERBOX_ARCHIVE_KEEP_MONTHLY) must be a number, such as 3",
        )?,
    };
    let window_ms = options.shorten_to.or(options.window);
    ensure!(
        options.base_every < window_ms.or(Some(window::DEFAULT_MS)),
        "{base_option} must be shorter than the window, because old data can be deleted only after a \
         newer base backup"
    );
    Ok(options)
}

/// Other backup tools read `6m` as six months.
fn window_ms(text: Option<&str>, option: &str) -> anyhow::Result<Option<u64>> {
    let given = text.unwrap_or_default();
    ensure!(
        given
            .split(|letter: char| !letter.is_alphabetic())
            .all(|unit| unit != "m"),
        "{option} is `{given}`, but `m` could mean minutes or months: write `min` or `months`, or use \
         days, such as 180d"
    );
    milliseconds(text, option)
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
