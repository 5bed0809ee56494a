//! The options of the commands for a local cluster.

use std::net::IpAddr;
use std::path::PathBuf;

use crate::entry;
use clap::Args;
use cluster_client::args::DataArgs;
use cluster_client::backup::keys::RecipientArgs;

pub(crate) const TRIAL_VARIABLE: &str = "CHATTERBOX_TRIAL";

#[derive(Debug, Args)]
pub struct UpArgs {
    #[command(flatten)]
    pub data: DataArgs,
    /// Number of voters, 1 to 7 [default: 3, or the size of the existing cluster]. Several servers
    /// always have 3, 5 or 7.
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
    /// Both are remembered. Use "" to turn archiving off.
    #[arg(long, env = "CHATTERBOX_ARCHIVE_TO", value_name = "ARCHIVE")]
    pub archive_to: Option<String>,
    #[command(flatten)]
    pub recipients: RecipientArgs,
    /// Turn off TLS between the services, for example to capture traffic.
    #[arg(long)]
    pub plain: bool,
    /// Let anyone on this computer sign up without a link or an invitation. This is never
    /// remembered: `up` without it ends a running trial.
    #[arg(long, env = TRIAL_VARIABLE, value_parser = switch)]
    pub trial: bool,
    /// The data is a test restore. It gets no settings, which would make it use the original's domain and archive.
    #[arg(skip)]
    pub is_test_copy: bool,
    /// systemd has started the supervisor for this command.
    #[arg(long, hide = true)]
    pub just_started: bool,
    /// Run in the foreground until Ctrl+C.
    #[arg(long)]
    pub foreground: bool,
    /// How long to wait until the cluster is ready.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    pub timeout: u64,
    #[command(flatten)]
    pub server: ServerArgs,
}

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Several servers and HTTPS (remembered; no restart needed)")]
pub struct ServerArgs {
    /// Get and renew an HTTPS certificate for this name, and serve the chat on ports 443 and 80. This
    /// accepts the CA's terms of service. Use "" to turn it off.
    #[arg(long, value_name = "NAME", value_parser = domain)]
    pub domain: Option<String>,
    /// Host name or IP address at which the other servers reach this one [default: its IP address].
    #[arg(long, value_name = "HOST", value_parser = entry::host)]
    pub advertise: Option<String>,
    /// Name of this server [default: its host name].
    #[arg(long, value_parser = entry::name)]
    pub name: Option<String>,
    /// Data centre or availability zone of this server. Voters are spread over the zones.
    #[arg(long, value_name = "NAME", value_parser = entry::zone)]
    pub zone: Option<String>,
    /// Keep the leader in this zone when possible. Use "" for no preference.
    #[arg(long, value_name = "NAME", value_parser = entry::zone)]
    pub leader_zone: Option<String>,
    /// Contact address for the account at the CA.
    #[arg(long, value_name = "ADDRESS", value_parser = email)]
    pub acme_email: Option<String>,
    /// Directory URL of the ACME server [default: Let's Encrypt].
    #[arg(long, value_name = "URL", value_parser = directory)]
    pub acme_directory: Option<String>,
    /// Root certificate of a private ACME server, in PEM format.
    #[arg(long, value_name = "FILE")]
    pub acme_ca: Option<PathBuf>,
}

impl ServerArgs {
    pub fn is_any_set(&self) -> bool {
        let texts = [
            &self.domain,
            &self.advertise,
            &self.name,
            &self.zone,
            &self.leader_zone,
            &self.acme_email,
            &self.acme_directory,
        ];
        texts.iter().any(|text| text.is_some()) || self.acme_ca.is_some()
    }
}

fn switch(text: &str) -> anyhow::Result<bool> {
    match text.trim().to_lowercase().as_str() {
        "1" | "true" | "yes" | "on" => Ok(true),
        "0" | "false" | "no" | "off" | "" => Ok(false),
        _ => anyhow::bail!("use 1 or 0"),
    }
}

pub(crate) fn domain(text: &str) -> anyhow::Result<String> {
    if text.is_empty() {
        return Ok(String::new());
    }
    anyhow::ensure!(
        text.parse::<IpAddr>().is_err(),
        "use a DNS name, such as chat.example.org, instead of an IP address"
    );
    entry::dns_name(text)
}

pub(crate) fn email(text: &str) -> anyhow::Result<String> {
    let is_address = text.len() <= 254 && text.contains('@') && !text.contains([' ', ',']);
    anyhow::ensure!(
        text.is_empty() || is_address,
        "use one email address, such as ops@example.org"
    );
    Ok(text.to_owned())
}

pub(crate) fn directory(text: &str) -> anyhow::Result<String> {
    anyhow::ensure!(
        text.is_empty() || (text.starts_with("https://") && text.len() <= 500),
        "use a URL that begins with https://"
    );
    Ok(text.to_owned())
}

#[derive(Debug, Args)]
pub struct JoinArgs {
    /// The server that created the token, as HOST or HOST:PORT.
    #[arg(value_name = "SERVER")]
    pub address: String,
    /// The join token. Omit it to read it from standard input, which keeps it out of the process list.
    #[arg(env = "CHATTERBOX_JOIN_TOKEN", hide_env_values = true)]
    pub token: Option<String>,
    #[command(flatten)]
    pub up: UpArgs,
}

#[derive(Debug, Args)]
pub struct SetArgs {
    /// A name from `chatterbox settings` and its value, such as smtp_url=smtps://mail.example.org.
    ///
    /// An empty value restores the default. Without `=`, the value is read from standard input, which
    /// keeps a password out of the process list.
    #[arg(value_name = "NAME=VALUE", required = true)]
    pub assignments: Vec<String>,
    /// How long to wait until all servers have applied the change.
    #[arg(long, default_value_t = 120, value_name = "SECONDS")]
    pub timeout: u64,
    #[command(flatten)]
    pub data: DataArgs,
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
