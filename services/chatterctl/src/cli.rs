//! The command line.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::{Arg, Args, Parser, Subcommand};

use crate::Services;
use crate::moving::args::{ExportArgs, ImportCommand};

/// Operates a Chatterbox cluster from the terminal.
#[derive(Debug, Parser)]
#[command(name = "chatterctl", version, arg_required_else_help = true)]
pub(crate) struct Cli {
    /// Directory with ca.crt, tls.crt and tls.key for TLS with the services [default: the
    /// operator's certificate of the local cluster, if there is one].
    #[arg(long, global = true, env = "CHATTERBOX_TLS", value_name = "DIR")]
    pub(crate) tls: Option<OsString>,
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// Adds the services to the help. `chatterbox` runs them before it parses any other command.
pub(crate) fn with_services(command: clap::Command, services: Services) -> clap::Command {
    if services == Services::Beside {
        return command;
    }
    let service = |name: &'static str, about: &'static str| {
        let args = Arg::new("SETTINGS").num_args(..).allow_hyphen_values(true);
        clap::Command::new(name).about(about).arg(args)
    };
    command.subcommands([
        service(
            "replica",
            "Run a replica, which stores the chat. --help lists its settings",
        ),
        service(
            "gateway",
            "Run a gateway, which serves the page. --help lists its settings",
        ),
        service(
            "membership",
            "Run the membership service, which replaces dead replicas. --help lists its settings",
        ),
    ])
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Start a local cluster and wait until it is ready.
    Up(UpArgs),
    /// Stop the local cluster. The data stays.
    Down(DataArgs),
    /// Show the leader and the state of all replicas. Exits with 1 if there is no quorum.
    Status(StatusArgs),
    /// List the nodes, drain or replace a voter, transfer leadership.
    #[command(subcommand)]
    Node(NodeCommand),
    /// Back up a running cluster into a new directory.
    Backup(BackupArgs),
    /// Create the data of a new cluster from a backup. Start the new cluster afterwards.
    Restore(RestoreArgs),
    /// Create the data of a new cluster from a stopped replica, if a majority of its cluster is
    /// lost for good. Reports what may be lost and asks for confirmation.
    Rescue(RescueArgs),
    /// List the accounts, and help a person who cannot sign in.
    #[command(subcommand)]
    User(UserCommand),
    /// Bring the history of Slack or Mattermost into a running cluster.
    #[command(subcommand)]
    Import(ImportCommand),
    /// Write the chat into a ZIP in Mattermost's bulk format, or one room into a page of HTML.
    Export(ExportArgs),
    /// Compare the logs and states of all replicas. Exits with 1 if one differs.
    Verify(VerifyArgs),
    /// Show the entries of the replicated log, which are the commands that the replicas agreed on.
    ///
    /// For the output of the processes, use `logs`.
    Log(LogArgs),
    /// Show what the processes of the local cluster have logged, such as warnings and errors.
    ///
    /// For the entries of the replicated log, use `log`.
    Logs(LogsArgs),
    /// Kill a process of the local cluster (SIGKILL); the supervisor restarts it.
    Kill(NameArgs),
    /// Pause a process of the local cluster (SIGSTOP), as if its machine hung.
    Pause(NameArgs),
    /// Resume a paused process (SIGCONT).
    Resume(NameArgs),
    /// Chat in the terminal.
    Chat(ChatArgs),
    /// Send one message, with files if wanted. Waits until it is stored.
    ///
    /// CHATTERBOX_TOKEN may contain an access token, which needs no --name. The command fails with status 1
    /// if the message was refused, 2 if an option is wrong, and 75 if it was not sent within a minute but may
    /// be later.
    Send(SendArgs),
    /// Fill a cluster with sample users, rooms and messages. Running it again changes nothing.
    Demo(DemoArgs),
    /// Check the health of one process: http(s)://… or grpc://host:port.
    Health(HealthArgs),
    /// Create certificates for the services, with an authority of your own.
    #[command(subcommand)]
    Ca(CaCommand),
    /// Delete the data of the local cluster after confirmation.
    Purge(PurgeArgs),
    /// The supervisor of the local cluster, started by `up`.
    #[command(hide = true)]
    Supervise(DataArgs),
    /// Applies the log of a survivor in a process that may panic, started by `rescue`.
    #[command(hide = true)]
    RehearseRescue {
        directory: PathBuf,
        scratch: PathBuf,
    },
}

#[derive(Debug, Clone, Args)]
pub(crate) struct DataArgs {
    /// Data directory of the local cluster.
    #[arg(
        long,
        default_value = "./data",
        env = "CHATTERBOX_DATA",
        value_name = "DIR"
    )]
    pub(crate) data: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct UpArgs {
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// Number of voters, 1 to 7 [default: 3, or that of the existing data].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub(crate) replicas: Option<u16>,
    /// Port of the first gateway [default: 1050]. Membership uses the next port.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) port: Option<u16>,
    /// Port of the first replica [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) base_port: Option<u16>,
    /// Address on which the gateways serve the page; 0.0.0.0 lets colleagues in your network reach
    /// it [default: 127.0.0.1, or as before].
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) host: Option<IpAddr>,
    /// Number of gateways [default: 1].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=8))]
    pub(crate) gateways: Option<u16>,
    /// Serve metrics of all processes at 127.0.0.1, on this port and the following ones. 0 turns them
    /// off [default: off, or as before].
    #[arg(long, value_parser = clap::value_parser!(u16).range(0..=65_000), value_name = "PORT")]
    pub(crate) metrics: Option<u16>,
    /// Use plain text between the services instead of TLS, for example to capture traffic.
    #[arg(long)]
    pub(crate) plain: bool,
    /// Run in the foreground until Ctrl+C.
    #[arg(long)]
    pub(crate) foreground: bool,
    /// How long to wait until the cluster is ready.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    pub(crate) timeout: u64,
}

#[derive(Debug, Subcommand)]
pub(crate) enum CaCommand {
    /// Create an authority in DIR/ca, if there is none, and a certificate for each role in
    /// DIR/replica, DIR/gateway, DIR/membership and DIR/operator. Renews those with less than a
    /// third of their validity left.
    Ensure(CaEnsureArgs),
    /// Like `ensure`, in a Kubernetes pod: keep the authority in the Secret authority-tls, and the
    /// certificates in replica-tls, gateway-tls, membership-tls and operator-tls. Refuses to replace
    /// certificates of another authority.
    Secrets(CaSecretsArgs),
    /// Issue one certificate now.
    Issue(CaIssueArgs),
    /// Show the owner and validity of a certificate. Exits with 1 if it is invalid.
    Show {
        /// Directory with ca.crt, tls.crt and tls.key.
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(crate) struct CaArgs {
    /// Directory of the certificates; the authority is in its subdirectory ca.
    #[arg(long, value_name = "DIR")]
    pub(crate) dir: PathBuf,
    /// Name of the cluster, as in CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Validity of certificates in days.
    #[arg(long, default_value_t = 90, value_parser = clap::value_parser!(u64).range(1..=3650))]
    pub(crate) days: u64,
}

#[derive(Debug, Args)]
pub(crate) struct CaEnsureArgs {
    #[command(flatten)]
    pub(crate) ca: CaArgs,
    /// Keep running, and renew certificates when necessary.
    #[arg(long)]
    pub(crate) follow: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CaSecretsArgs {
    /// Name of the cluster, as in CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Validity of certificates in days.
    #[arg(long, default_value_t = 90, value_parser = clap::value_parser!(u64).range(1..=3650))]
    pub(crate) days: u64,
}

#[derive(Debug, Args)]
pub(crate) struct CaIssueArgs {
    #[command(flatten)]
    pub(crate) ca: CaArgs,
    /// Role of the service: replica, gateway, membership or operator.
    #[arg(long, value_name = "ROLE")]
    pub(crate) role: String,
    /// Target directory for ca.crt, tls.crt and tls.key [default: that of the role].
    #[arg(long, value_name = "DIR")]
    pub(crate) into: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct StatusArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    /// List all nodes of the cluster, and the next change that membership plans.
    List(NodeListArgs),
    /// Drain the address of a node: membership replaces the voter there with a standby. Use it
    /// before maintenance. It stays drained until `undrain`.
    Drain(DrainArgs),
    /// End the drain: nodes at this address may vote again.
    Undrain(DrainArgs),
    /// Replace a voter with a standby. The old voter rejoins as a new standby.
    Replace(ReplaceArgs),
    /// Transfer leadership to another voter.
    TransferLeader(TransferArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ClusterArgs {
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// URL of the membership service, such as http://127.0.0.1:1051.
    #[arg(long, value_name = "URL")]
    pub(crate) membership: Option<String>,
    /// URL of a replica, such as http://127.0.0.1:1061. May be repeated.
    #[arg(long, value_name = "URL")]
    pub(crate) replica: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct VerifyArgs {
    /// Also let every replica check all its data for damage, which changes nothing. Exits with 1
    /// if one finds damage or cannot check.
    #[arg(long)]
    pub(crate) deep: bool,
    /// Check the data directory of a stopped replica instead of a running cluster. May be repeated.
    #[arg(long, value_name = "DIR", requires = "deep", conflicts_with_all = ["membership", "replica"])]
    pub(crate) stopped: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct NodeListArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ReplaceArgs {
    /// The voter to replace, such as r2.
    #[arg(value_name = "OLD")]
    pub(crate) old: String,
    /// The standby that replaces it, such as r1030.
    #[arg(value_name = "NEW")]
    pub(crate) new: String,
    /// Also if the standby has not caught up; the cluster may stall until it has. It must still have
    /// all files, except parts that only an unreachable voter may have, which are given up.
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct DrainArgs {
    /// A node at the address, such as r2.
    #[arg(value_name = "NODE")]
    pub(crate) node: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct TransferArgs {
    /// The new leader, such as r2.
    #[arg(value_name = "TO")]
    pub(crate) to: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct BackupArgs {
    #[command(subcommand)]
    pub(crate) command: Option<BackupCommand>,
    /// Directory to create.
    #[arg(
        value_name = "BACKUP",
        required_unless_present = "into",
        conflicts_with = "into"
    )]
    pub(crate) target: Option<PathBuf>,
    /// Create the backup in this directory, named after the time: 2026-12-20T03-00-00Z.
    #[arg(long, value_name = "DIR")]
    pub(crate) into: Option<PathBuf>,
    /// Delete the oldest backups of this cluster in --into until this many are left.
    #[arg(long, value_name = "NUMBER", conflicts_with = "target", value_parser = parse_keep)]
    pub(crate) keep: Option<usize>,
    /// Also copy the backup to S3-compatible storage, s3://BUCKET/FOLDER, where --keep holds as well.
    /// Uses the settings of the AWS tools, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
    /// AWS_PROFILE, AWS_REGION and AWS_ENDPOINT_URL.
    #[arg(long, env = "CHATTERBOX_COPY_TO", value_name = "URL")]
    pub(crate) copy_to: Option<String>,
    /// Leave out files whose content only a voter that does not respond may have, instead of failing.
    #[arg(long, conflicts_with = "keep")]
    pub(crate) allow_missing_files: bool,
    /// The replica to copy, such as r2 [default: one that does not lead].
    #[arg(long, value_name = "NODE")]
    pub(crate) from: Option<String>,
    /// Wait up to this long for a leader to respond, as a job should that starts with its machine or
    /// before its network is ready.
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

fn parse_keep(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(0) => Err("at least 1, the new backup".to_owned()),
        Ok(keep) => Ok(keep),
        Err(error) => Err(format!("{error}")),
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum BackupCommand {
    /// Prove that a backup can be restored: restore it into a temporary directory, start a cluster
    /// of one replica from it, and delete it again. Exits with 1 if that fails.
    Check(CheckArgs),
    /// Fetch a backup from S3-compatible storage, and verify it.
    Fetch {
        /// The folder of the backup: s3://BUCKET/FOLDER/2026-12-20T03-00-00Z.
        #[arg(value_name = "URL")]
        url: String,
        /// Directory to create.
        #[arg(value_name = "BACKUP")]
        target: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// Directory of the backup.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    /// Where to restore it for the moment, with space for the state [default: beside the backup].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
}

/// Target of a new cluster: a local one, or one directory per voter.
#[derive(Debug, Args)]
pub(crate) struct NewClusterArgs {
    /// Data directory of a new local cluster, for `chatterbox up`.
    #[arg(
        long,
        value_name = "DIR",
        required_unless_present = "voter",
        conflicts_with = "voter"
    )]
    pub(crate) data: Option<PathBuf>,
    /// Number of replicas of a local cluster, 1 to 7.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub(crate) replicas: u16,
    /// Port of the first gateway of a local cluster [default: 1050].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) port: Option<u16>,
    /// Port of the first replica of a local cluster [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) base_port: Option<u16>,
    /// New data directory and address of a voter. Repeat it for each voter.
    #[arg(long, value_name = "DIR=HOST:PORT")]
    pub(crate) voter: Vec<String>,
    /// Name of the new cluster with --voter, as in the setting cluster of its membership service
    /// [default: the old name].
    #[arg(long, value_name = "NAME", conflicts_with = "data")]
    pub(crate) cluster: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct RestoreArgs {
    /// Directory of the backup.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    /// End all sessions, personal access tokens and invitations of the backup, so that everyone must
    /// sign in again. Webhooks, slash commands and bots keep working, except bots that an access token
    /// has created.
    #[arg(long)]
    pub(crate) end_sessions: bool,
    #[command(flatten)]
    pub(crate) new: NewClusterArgs,
}

#[derive(Debug, Subcommand)]
pub(crate) enum UserCommand {
    /// List the accounts of people, and how each signs in.
    List(UserListArgs),
    /// Print a link with which a person sets a new password. It works once, within three days.
    ResetPassword(ResetPasswordArgs),
    /// Make a person an owner. A deactivated account becomes active, too.
    MakeOwner(PersonArgs),
    /// Remove a person's authenticator app, passkeys and recovery codes. Ends their sessions and access
    /// tokens.
    ClearSecondFactor(PersonArgs),
}

#[derive(Debug, Args)]
pub(crate) struct UserListArgs {
    /// Print JSON.
    #[arg(long)]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct PersonArgs {
    /// The name of the account, as `user list` shows it.
    #[arg(value_name = "NAME")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ResetPasswordArgs {
    #[command(flatten)]
    pub(crate) user: PersonArgs,
    /// Address of the page, such as https://chat.example.org/ [default: CHATTERBOX_GATEWAY_PUBLIC_URL,
    /// or that of the local cluster, or http://localhost:1050].
    #[arg(long, env = "CHATTERBOX_URL", value_name = "PAGE")]
    pub(crate) url: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct RescueArgs {
    /// Data directory of the stopped replica. Only a note is written into it.
    #[arg(value_name = "DIRECTORY")]
    pub(crate) directory: PathBuf,
    #[command(flatten)]
    pub(crate) new: NewClusterArgs,
    /// The sentence to confirm with, instead of typing it.
    #[arg(long, value_name = "SENTENCE")]
    pub(crate) i_accept: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct LogArgs {
    /// Name or address of the replica: r1 or host:port.
    #[arg(value_name = "NODE")]
    pub(crate) node: String,
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// URL of the membership service, which knows the replica's address.
    #[arg(long, value_name = "URL")]
    pub(crate) membership: Option<String>,
    /// First slot to show.
    #[arg(long, default_value_t = 0, value_name = "SLOT")]
    pub(crate) from: u64,
    /// Last slot to show.
    #[arg(
        long = "upto",
        default_value_t = 0,
        value_name = "SLOT",
        hide_default_value = true
    )]
    pub(crate) up_to: u64,
    /// Print one JSON object per line.
    #[arg(long)]
    pub(crate) json: bool,
    /// Also show the commands in each entry.
    #[arg(long)]
    pub(crate) decode: bool,
}

#[derive(Debug, Args)]
pub(crate) struct LogsArgs {
    /// Name of the process, such as r1 [default: all].
    #[arg(value_name = "NAME")]
    pub(crate) name: Option<String>,
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// Keep printing new lines.
    #[arg(short, long)]
    pub(crate) follow: bool,
    /// Number of existing lines to show per process.
    #[arg(short = 'n', long, default_value_t = 20)]
    pub(crate) lines: usize,
}

#[derive(Debug, Args)]
pub(crate) struct NameArgs {
    /// Name of the process: r1, gateway-1, membership.
    #[arg(value_name = "NAME")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) data: DataArgs,
}

#[derive(Debug, Args)]
pub(crate) struct UserArgs {
    /// URL of a gateway. For https, its authority must be trusted by this machine, or listed in the
    /// file SSL_CERT_FILE.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Data directory of a local cluster, whose gateway is used instead of --url.
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
    /// Your user name [default: the last one used here]. Without a stored session or
    /// CHATTERBOX_PASSWORD it creates an account, at a terminal after a question.
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Create the account without a question.
    #[arg(long)]
    pub(crate) sign_up: bool,
    /// Fail instead of creating an account.
    #[arg(long, conflicts_with = "sign_up")]
    pub(crate) no_sign_up: bool,
    /// Link or secret of an invitation, if a new account requires one.
    #[arg(long, value_name = "LINK")]
    pub(crate) invitation: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ChatArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// The room to open first: its name, or its id as in `id:7`.
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
}

#[derive(Debug, Args)]
pub(crate) struct SendArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// A room that you are in: its name, or its id as in `id:7`.
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
    /// A file to send with the message. Repeat the option for several.
    #[arg(long, value_name = "PATH")]
    pub(crate) file: Vec<PathBuf>,
    /// The room, if it begins with #, and the text; - or no text: read from stdin.
    #[arg(value_name = "#ROOM] [TEXT", num_args = 0..=2)]
    pub(crate) message: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct DemoArgs {
    /// URL of a gateway. For https, its authority must be trusted by this machine, or listed in the
    /// file SSL_CERT_FILE.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Secret of an invitation, if sign-up requires one.
    #[arg(long, value_name = "SECRET")]
    pub(crate) invitation: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct HealthArgs {
    /// http://… and https://… expect status 2xx (any certificate is accepted), grpc://host:port or
    /// grpc://host:port/SERVICE expects SERVING.
    pub(crate) url: String,
    /// Only check that the process responds, which needs no certificate. For liveness probes.
    #[arg(long)]
    pub(crate) alive: bool,
}

#[derive(Debug, Args)]
pub(crate) struct PurgeArgs {
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// Skip the confirmation.
    #[arg(long)]
    pub(crate) yes: bool,
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, Parser};

    use super::{Cli, Command};

    fn parse(line: &str) -> Result<Command, clap::Error> {
        Cli::try_parse_from(line.split_whitespace()).map(|cli| cli.command)
    }

    #[test]
    fn has_a_consistent_definition() {
        Cli::command().debug_assert();
    }

    #[test]
    fn accepts_documented_commands() {
        for line in [
            "chatterbox up",
            "chatterbox up --data d --replicas 5 --port 2050 --base-port 3000 --gateways 2",
            "chatterbox up --foreground",
            "chatterbox up --metrics 9100",
            "chatterbox down --data d",
            "chatterbox status --json --membership http://m:1051 --replica http://r:1 --replica x:2",
            "chatterbox node list --json --membership http://m:1051",
            "chatterbox node replace r2 r1030 --force --replica http://r:1",
            "chatterbox node transfer-leader 3",
            "chatterbox node drain r2 --membership http://m:1051",
            "chatterbox node undrain 1040",
            "chatterbox log r1 --from 1024 --upto 1030 --json --decode",
            "chatterbox log 127.0.0.1:1061",
            "chatterbox backup b --from r2 --membership http://m:1051",
            "chatterbox backup --into backups --keep 14",
            "chatterbox backup --into backups --copy-to s3://bucket/chat",
            "chatterbox backup b --allow-missing-files",
            "chatterbox backup check b --work /tmp",
            "chatterbox user list --json",
            "chatterbox user reset-password Ann --url https://c --membership http://m:1051",
            "chatterbox user make-owner Ann --data d",
            "chatterbox user clear-second-factor Ann",
            "chatterbox backup fetch s3://bucket/chat/2026-12-20T03-00-00Z b",
            "chatterbox restore b --data new --replicas 5 --port 2050 --end-sessions",
            "chatterbox restore b --voter d1=h:1 --voter d2=h:2 --cluster name",
            "chatterbox rescue data/r1 --data new --replicas 1",
            "chatterbox rescue r1 --voter d1=h:1 --i-accept sentence",
            "chatterbox verify --replica http://r:1 --replica r:2",
            "chatterbox verify --deep --stopped data/r1 --stopped data/r2",
            "chatterbox logs r1 -f",
            "chatterbox kill r1",
            "chatterbox pause r1",
            "chatterbox resume r1",
            "chatterbox purge --yes",
            "chatterbox ca ensure --dir d --cluster c --follow",
            "chatterbox ca issue --dir d --role operator --into o --days 7",
            "chatterbox ca show d",
            "chatterbox status --tls d --membership h:1",
            "chatterbox chat --url http://localhost:1050 --name alice --room general",
            "chatterbox chat --data d --name alice --sign-up",
            "chatterbox send --data d --no-sign-up hello",
            "chatterbox demo --url http://localhost:1050 --invitation secret",
            "chatterbox health grpc://127.0.0.1:1061",
            "chatterbox health --alive grpc://127.0.0.1:1061",
            "chatterbox supervise --data d",
        ] {
            assert!(parse(line).is_ok(), "{line}: {:?}", parse(line).err());
        }
    }

    #[test]
    fn refuses_invalid_commands() {
        for line in [
            "chatterctl",
            "chatterbox up --replicas 0",
            "chatterbox up --replicas 8",
            "chatterbox up --port 70000",
            "chatterbox log",
            "chatterbox node",
            "chatterbox node replace r2",
            "chatterbox kill",
            "chatterbox backup",
            "chatterbox backup b --keep 3",
            "chatterbox backup --into d --keep 0",
            "chatterbox backup b --into d",
            "chatterbox backup --into d --keep 1 --allow-missing-files",
            "chatterbox backup check",
            "chatterbox user",
            "chatterbox user reset-password",
            "chatterbox restore b",
            "chatterbox restore b --data d --voter d=h:1",
            "chatterbox rescue --data d",
            "chatterbox chat --sign-up --no-sign-up",
            "chatterctl nonsense",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
