//! The options of the commands for a local cluster.

use std::net::IpAddr;

use clap::Args;
use cluster_client::args::DataArgs;
use cluster_client::backup::keys::RecipientArgs;

#[derive(Debug, Args)]
pub struct UpArgs {
    #[command(flatten)]
    pub data: DataArgs,
    /// Number of voters, 1 to 7 [default: 3, or the size of the existing cluster].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub replicas: Option<u16>,
    /// Port of the first gateway [default: 1050]. The membership service uses the next port.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub port: Option<u16>,
    /// Port of the first replica [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub base_port: Option<u16>,
    /// IP address that the gateways listen on. Use 0.0.0.0 to allow access from other computers
    /// [default: the previous value, or 127.0.0.1].
    #[arg(long, value_name = "ADDRESS")]
    pub host: Option<IpAddr>,
    /// Number of gateways [default: 1].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=8))]
    pub gateways: Option<u16>,
    /// Serve metrics on 127.0.0.1, with one port per process starting at PORT. Use 0 to turn
    /// metrics off [default: the previous value, or off].
    #[arg(long, value_parser = clap::value_parser!(u16).range(0..=65_000), value_name = "PORT")]
    pub metrics: Option<u16>,
    /// Archive all changes continuously to a directory or to s3://BUCKET/FOLDER. Needs --recipient.
    /// Pass both options at every start.
    #[arg(long, env = "CHATTERBOX_ARCHIVE_TO", value_name = "ARCHIVE")]
    pub archive_to: Option<String>,
    #[command(flatten)]
    pub recipients: RecipientArgs,
    /// Turn off TLS between the services, for example to capture traffic.
    #[arg(long)]
    pub plain: bool,
    /// Run in the foreground until Ctrl+C.
    #[arg(long)]
    pub foreground: bool,
    /// How long to wait until the cluster is ready.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    pub timeout: u64,
}

#[derive(Debug, Args)]
pub struct LogsArgs {
    /// Name of the process, such as r1 [default: all].
    #[arg(value_name = "NAME")]
    pub name: Option<String>,
    #[command(flatten)]
    pub data: DataArgs,
    /// Keep printing new lines.
    #[arg(short, long)]
    pub follow: bool,
    /// Number of existing lines to show per process.
    #[arg(short = 'n', long, default_value_t = 20)]
    pub lines: usize,
}

#[derive(Debug, Args)]
pub struct NameArgs {
    /// Process name, such as r1, gateway-1 or membership.
    #[arg(value_name = "NAME")]
    pub name: String,
    #[command(flatten)]
    pub data: DataArgs,
}

#[derive(Debug, Args)]
pub struct PurgeArgs {
    #[command(flatten)]
    pub data: DataArgs,
    /// Skip the confirmation.
    #[arg(long)]
    pub yes: bool,
}
