//! The options of `import` and `export`.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use crate::cli::ClusterArgs;

#[derive(Debug, Subcommand)]
pub(crate) enum ImportCommand {
    /// Import an export of Slack. Running it again, also with a later export, adds only what is new.
    Slack(ImportArgs),
    /// Import an export of Mattermost or of Chatterbox. Running it again adds only what is new.
    Mattermost(ImportArgs),
    /// Print a table (CSV) with a personal link for each imported person who cannot sign in yet.
    ///
    /// A link works once, within three days, and replaces the person's earlier one.
    Links(LinksArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// A ZIP, a folder, or Mattermost's .jsonl.
    #[arg(value_name = "EXPORT")]
    pub(crate) export: PathBuf,
    /// Change nothing: list the access changes, and what would be added, renamed and left out.
    #[arg(long, conflicts_with = "check")]
    pub(crate) dry_run: bool,
    /// Change nothing: compare the export with the cluster. Exits with 1 if an entry is missing or differs.
    #[arg(long)]
    pub(crate) check: bool,
    /// Print JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// A table (CSV) of people who have an account already: who it is in the export, and the account.
    #[arg(long, value_name = "FILE")]
    pub(crate) map: Option<PathBuf>,
    /// Make the export's admins admins here, and let creators manage their rooms.
    #[arg(long)]
    pub(crate) keep_roles: bool,
    /// Make the public channels of this closed team or workspace public rooms. May be repeated.
    #[arg(long, value_name = "NAME")]
    pub(crate) public_team: Vec<String>,
    /// Treat the export as the newest one, even if it seems older than an earlier import.
    #[arg(long)]
    pub(crate) latest: bool,
    /// Download the files and pictures that the export only links to.
    #[arg(long)]
    pub(crate) fetch_files: bool,
    /// A network besides the public internet from which files may be fetched, such as 10.1.2.0/24. May be repeated.
    #[arg(long, value_name = "CIDR", value_parser = network)]
    pub(crate) allow_network: Vec<String>,
    /// Proxy for fetching files, such as http://proxy.example.org:3128.
    #[arg(long, value_name = "URL")]
    pub(crate) proxy: Option<reqwest::Url>,
    /// A name that tells the exports of two servers apart [default: slack or mattermost].
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
    /// Size of a file in MiB. Of a larger one, only the name is imported.
    #[arg(long, value_name = "N", default_value_t = 1024, value_parser = clap::value_parser!(u64).range(0..=4096))]
    pub(crate) file_mib: u64,
    /// Directory in which the messages are sorted [default: TMPDIR, or /tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) scratch: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct LinksArgs {
    /// Address of the page [default: CHATTERBOX_GATEWAY_PUBLIC_URL, or that of the local cluster].
    #[arg(long, value_name = "URL")]
    pub(crate) url: Option<String>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// The new file.
    #[arg(value_name = "FILE", default_value = "chatterbox-export.zip")]
    pub(crate) file: PathBuf,
    /// Include private and direct rooms.
    #[arg(long)]
    pub(crate) private: bool,
    /// Write only this room, as HTML. A private one needs --private.
    #[arg(long, value_name = "NAME or ID", requires = "file")]
    pub(crate) room: Option<String>,
    /// Language of the HTML's own words.
    #[arg(long, default_value = "en", value_parser = ["en", "de"])]
    pub(crate) language: String,
    /// Print JSON.
    #[arg(long, conflicts_with = "room")]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

fn network(text: &str) -> Result<String, &'static str> {
    outgoing::parse_network(text)
        .map(|_| text.to_owned())
        .ok_or("write an address or a network, such as 10.1.2.0/24")
}
