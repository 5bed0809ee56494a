//! The options of `import` and `export`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use cluster_client::args::ClusterArgs;
use jiff::civil::Date;
use jiff::tz::TimeZone;

#[derive(Debug, Subcommand)]
pub(crate) enum ImportCommand {
    /// Import a Slack export. Importing the same or a later export again adds only what is new.
    Slack(ImportArgs),
    /// Import a Mattermost or Chatterbox export. Importing again adds only what is new.
    Mattermost(ImportArgs),
    /// Print password reset links, as CSV, for imported users who cannot sign in yet.
    ///
    /// Each link works once, expires after three days, and replaces the user's previous link.
    Links(LinksArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// The export: a ZIP file, a directory, or a Mattermost .jsonl file.
    #[arg(value_name = "EXPORT")]
    pub(crate) export: PathBuf,
    /// Preview the import: list access changes and what would be added, renamed or skipped.
    #[arg(long, conflicts_with = "check")]
    pub(crate) dry_run: bool,
    /// Compare the export with the cluster without changing anything. Exits with 1 if an entry or
    /// a file is missing or differs.
    #[arg(long)]
    pub(crate) check: bool,
    /// Print JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// CSV file that maps users in the export (first column) to existing accounts (second column).
    #[arg(long, value_name = "FILE")]
    pub(crate) map: Option<PathBuf>,
    /// The owner's user id, name or email address in the export, or `none`. The owner's account gets
    /// that user's messages. Without this option, an import in a terminal asks.
    #[arg(long, value_name = "USER")]
    pub(crate) owner: Option<String>,
    /// Keep admin roles from the export.
    #[arg(long)]
    pub(crate) keep_roles: bool,
    /// Import this closed team's or workspace's public channels as public rooms. May be repeated.
    #[arg(long, value_name = "NAME")]
    pub(crate) public_team: Vec<String>,
    /// Treat the export as the newest one, even if it seems older than an earlier import.
    #[arg(long)]
    pub(crate) latest: bool,
    /// Download the files and images that the export only links to. This is the default.
    #[arg(long, conflicts_with = "no_fetch_files")]
    fetch_files: bool,
    /// Download nothing. Linked files are then missing.
    #[arg(long)]
    pub(crate) no_fetch_files: bool,
    /// Exit with 0 even if files, messages or the end of a topic cannot be imported.
    #[arg(long)]
    pub(crate) allow_missing: bool,
    /// Allow downloads from this private network, such as 10.1.2.0/24. May be repeated.
    #[arg(long, value_name = "CIDR", value_parser = network)]
    pub(crate) allow_network: Vec<String>,
    /// Proxy for downloading files, such as http://proxy.example.org:3128.
    #[arg(long, value_name = "URL")]
    pub(crate) proxy: Option<reqwest::Url>,
    /// Name of the source server. Use a different name for each server that you import from
    /// [default: slack or mattermost].
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
    /// Maximum file size in MiB. For larger files, only the name is imported.
    #[arg(long, value_name = "N", default_value_t = 1024, value_parser = clap::value_parser!(u64).range(0..=4096))]
    pub(crate) file_mib: u64,
    /// Directory for temporary files [default: TMPDIR, or /tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) scratch: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct LinksArgs {
    /// URL of the web app [default: CHATTERBOX_GATEWAY_PUBLIC_URL, or the local cluster's URL].
    #[arg(long, value_name = "URL")]
    pub(crate) url: Option<String>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// File to create. It must not exist yet.
    #[arg(value_name = "FILE", default_value = "chatterbox-export.zip")]
    pub(crate) file: PathBuf,
    /// Include private rooms and direct messages.
    #[arg(long)]
    pub(crate) private: bool,
    /// Export only this room, as HTML. For a private room, also pass --private.
    #[arg(long, value_name = "NAME or ID", requires = "file")]
    pub(crate) room: Option<String>,
    /// Language of the labels in the HTML export.
    #[arg(long, default_value = "en", value_parser = ["en", "de"])]
    pub(crate) language: String,
    /// Print JSON.
    #[arg(long, conflicts_with = "room")]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) selection: SelectionArgs,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
#[group(requires = "messages", conflicts_with_all = ["private", "room", "language", "json"])]
pub(crate) struct SelectionArgs {
    /// Export selected messages as HTML and CSV, including private ones and those that a legal hold has kept.
    #[arg(long)]
    pub(crate) messages: bool,
    /// Select these authors, by their ids in `GET /api/v1/people` [default: everyone].
    #[arg(long, value_name = "ID,…", value_delimiter = ',')]
    pub(crate) people: Vec<u64>,
    /// Also select everyone else's messages in the rooms that these people are or were in.
    #[arg(long, requires = "people")]
    pub(crate) conversations: bool,
    /// Select these rooms, by the ids in their URLs [default: all].
    #[arg(long, value_name = "ID,…", value_delimiter = ',')]
    pub(crate) rooms: Vec<u64>,
    /// First selected day, such as 2026-03-01.
    #[arg(long, value_name = "DAY")]
    pub(crate) from: Option<Date>,
    /// Last selected day.
    #[arg(long, value_name = "DAY")]
    pub(crate) to: Option<Date>,
    /// Time zone of these days and of the exported times, such as Europe/Berlin [default: UTC].
    #[arg(long, value_name = "ZONE", value_parser = TimeZone::get)]
    pub(crate) time_zone: Option<TimeZone>,
}

fn network(text: &str) -> Result<String, &'static str> {
    outgoing::parse_network(text)
        .map(|_| text.to_owned())
        .ok_or("expected an IP address or a network, such as 10.1.2.0/24")
}
