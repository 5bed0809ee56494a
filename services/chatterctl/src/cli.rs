//! The command line.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::{Arg, Args, Parser, Subcommand};

use crate::Services;
use crate::archiving::ArchiveCommand;
use crate::moving::args::{ExportArgs, ImportCommand};

/// Run and manage a Chatterbox cluster.
#[derive(Debug, Parser)]
#[command(name = "chatterctl", version, arg_required_else_help = true)]
#[command(long_version = ops::version::with_commit())]
pub(crate) struct Cli {
    /// Directory with the ca.crt, tls.crt and tls.key used to connect to the services [default: the
    /// local cluster's operator certificate, if any].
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
            "Run a replica, which stores the data. See --help for its settings",
        ),
        service(
            "gateway",
            "Run a gateway, which serves the web app and the API. See --help for its settings",
        ),
        service(
            "membership",
            "Run the membership service, which replaces failed replicas. See --help for its \
             settings",
        ),
    ])
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Start a local cluster and wait until it is ready.
    Up(UpArgs),
    /// Stop the local cluster and keep its data.
    Down(DataArgs),
    /// Show the leader and the state of all replicas. Exits with 1 if there is no quorum.
    Status(StatusArgs),
    /// List nodes, drain or replace a voter, or transfer leadership.
    #[command(subcommand)]
    Node(NodeCommand),
    /// Back up a running cluster into a new directory.
    Backup(BackupArgs),
    /// Archive all changes continuously, or inspect an archive.
    #[command(subcommand)]
    Archive(ArchiveCommand),
    /// Restore a backup or an archive as a new cluster.
    Restore(RestoreArgs),
    /// Create a new cluster from one stopped replica after permanent loss of quorum.
    ///
    /// Reports which data may be lost and asks for confirmation.
    Rescue(RescueArgs),
    /// List users, reset a password or two-factor authentication (2FA), or make a user an owner.
    #[command(subcommand)]
    User(UserCommand),
    /// Import a Slack or Mattermost export into a running cluster.
    #[command(subcommand)]
    Import(ImportCommand),
    /// Export data as a ZIP file in Mattermost's bulk format, or one room as HTML.
    Export(ExportArgs),
    /// Compare the logs and states of all replicas. Exits with 1 if they differ.
    Verify(VerifyArgs),
    /// Show the replicated log: the commands that the replicas agreed on.
    ///
    /// For process output, use `logs`.
    Log(LogArgs),
    /// Show the local cluster's process logs, including warnings and errors.
    ///
    /// For the replicated log, use `log`.
    Logs(LogsArgs),
    /// Kill a process of the local cluster (SIGKILL); the supervisor restarts it.
    Kill(NameArgs),
    /// Pause a process of the local cluster (SIGSTOP), as if its machine hung.
    Pause(NameArgs),
    /// Resume a paused process (SIGCONT).
    Resume(NameArgs),
    /// Chat in the terminal.
    Chat(ChatArgs),
    /// Send a message, optionally with files, and wait until it is stored.
    ///
    /// To authenticate with an access token instead of --name, set CHATTERBOX_TOKEN.
    ///
    /// Exits with 1 if the message was rejected, or 2 if an option is invalid. Exits with 75 if a
    /// temporary error prevented sending for a minute; you can then try again later.
    Send(SendArgs),
    /// Fill a cluster with sample users, rooms and messages. Running it again changes nothing.
    Demo(DemoArgs),
    /// Check the health of one process: http(s)://… or grpc://host:port.
    Health(HealthArgs),
    /// Issue TLS certificates for the services from your own certificate authority (CA).
    #[command(subcommand)]
    Ca(CaCommand),
    /// Delete the local cluster's data. Asks for confirmation.
    Purge(PurgeArgs),
    /// The supervisor of the local cluster, started by `up`.
    #[command(hide = true)]
    Supervise(DataArgs),
    /// Applies archived log entries in a process that may panic, started by `restore`.
    #[command(hide = true)]
    ReplayBatch { directory: PathBuf },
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
    /// Number of voters, 1 to 7 [default: 3, or the size of the existing cluster].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub(crate) replicas: Option<u16>,
    /// Port of the first gateway [default: 1050]. The membership service uses the next port.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) port: Option<u16>,
    /// Port of the first replica [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) base_port: Option<u16>,
    /// IP address that the gateways listen on. Use 0.0.0.0 to allow access from other computers
    /// [default: the previous value, or 127.0.0.1].
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) host: Option<IpAddr>,
    /// Number of gateways [default: 1].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=8))]
    pub(crate) gateways: Option<u16>,
    /// Serve metrics on 127.0.0.1, with one port per process starting at PORT. Use 0 to turn
    /// metrics off [default: the previous value, or off].
    #[arg(long, value_parser = clap::value_parser!(u16).range(0..=65_000), value_name = "PORT")]
    pub(crate) metrics: Option<u16>,
    /// Archive all changes continuously to a directory or to s3://BUCKET/FOLDER. Needs --recipient.
    /// Pass both options at every start.
    #[arg(long, env = "CHATTERBOX_ARCHIVE_TO", value_name = "ARCHIVE")]
    pub(crate) archive_to: Option<String>,
    #[command(flatten)]
    pub(crate) recipients: crate::keys::RecipientArgs,
    /// Turn off TLS between the services, for example to capture traffic.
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
    /// Create the CA and a certificate for each role, or renew the certificates.
    ///
    /// Creates the CA in DIR/ca if it does not exist. Writes the certificates to DIR/replica,
    /// DIR/gateway, DIR/membership and DIR/operator. Renews any certificate that has less than a
    /// third of its lifetime left.
    Ensure(CaEnsureArgs),
    /// Like `ensure`, but runs in a Kubernetes pod and stores the results in Secrets.
    ///
    /// Stores the CA in the Secret authority-tls, and the certificates in replica-tls, gateway-tls,
    /// membership-tls and operator-tls. Never replaces certificates that another CA signed.
    Secrets(CaSecretsArgs),
    /// Issue one certificate now.
    Issue(CaIssueArgs),
    /// Show a certificate's identity and remaining lifetime. Exits with 1 if it is invalid.
    Show {
        /// Directory with ca.crt, tls.crt and tls.key.
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(crate) struct CaArgs {
    /// Certificate directory. The CA is stored in DIR/ca.
    #[arg(long, value_name = "DIR")]
    pub(crate) dir: PathBuf,
    /// Cluster name. Must match CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Certificate lifetime in days.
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
    /// Cluster name. Must match CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Certificate lifetime in days.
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
    /// Output directory for ca.crt, tls.crt and tls.key [default: the role's subdirectory of
    /// --dir].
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
    /// List all nodes and the next planned membership change.
    List(NodeListArgs),
    /// Drain a node before maintenance.
    ///
    /// The membership service replaces the voter at the node's address with a standby. The address
    /// stays drained until you run `undrain`.
    Drain(DrainArgs),
    /// Allow nodes at a drained address to become voters again.
    Undrain(DrainArgs),
    /// Replace a voter with a standby. The old voter rejoins as a new standby.
    Replace(ReplaceArgs),
    /// Transfer leadership to another voter.
    TransferLeader(TransferArgs),
}

#[derive(Debug, Clone, Args)]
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
    /// Also run a read-only corruption check on every replica. Exits with 1 if a replica finds
    /// corruption or cannot run the check.
    #[arg(long)]
    pub(crate) deep: bool,
    /// Check the data directory of a stopped replica instead of a running cluster. Needs --deep.
    /// May be repeated.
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
    /// Replace the voter even if the standby has not caught up. The cluster may stall until it
    /// does.
    ///
    /// The standby must still have all uploaded files. The exception is content that may exist only
    /// on an unreachable voter: the cluster treats that content as lost.
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct DrainArgs {
    /// The node, such as r2. The command applies to this node's address.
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
    #[command(flatten)]
    pub(crate) recipients: crate::keys::RecipientArgs,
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

fn parse_keep(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(0) => Err("must be at least 1, because the new backup is always kept".to_owned()),
        Ok(keep) => Ok(keep),
        Err(error) => Err(format!("{error}")),
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum BackupCommand {
    /// Test that a backup can be restored. Exits with 1 if the test fails.
    ///
    /// Restores the backup into a temporary directory, starts a single-replica cluster there, then
    /// deletes the temporary directory. Without --identity, an encrypted backup is only compared with
    /// its checksums.
    Check(CheckArgs),
    /// Create a key for encrypted backups.
    ///
    /// Shows the private key, asks you to paste your saved copy, then prints the public key.
    Keygen(crate::backup::keygen::KeygenArgs),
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

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// Backup directory.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    #[command(flatten)]
    pub(crate) identity: crate::keys::IdentityArgs,
    /// Directory for the test restore. Needs enough space for the restored data [default: the
    /// backup's parent directory; for an encrypted backup, TMPDIR or /var/tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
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
    /// Number of replicas in the new local cluster, 1 to 7.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub(crate) replicas: u16,
    /// First gateway port of the new local cluster [default: 1050].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) port: Option<u16>,
    /// First replica port of the new local cluster [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) base_port: Option<u16>,
    /// New data directory and address of a voter. Repeat it for each voter.
    #[arg(long, value_name = "DIR=HOST:PORT")]
    pub(crate) voter: Vec<String>,
    /// Name of the new cluster, for use with --voter. Must match the membership service's `cluster`
    /// setting [default: the old name].
    #[arg(long, value_name = "NAME", conflicts_with = "data")]
    pub(crate) cluster: Option<String>,
}

#[derive(Debug, Args)]
#[command(mut_arg("data", |data| data.required_unless_present("dry_run")))]
pub(crate) struct RestoreArgs {
    /// Backup directory, archive directory, or s3://BUCKET/FOLDER of an archive.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    #[command(flatten)]
    pub(crate) recovery: crate::archiving::recovery::command::RecoveryArgs,
    #[command(flatten)]
    pub(crate) identity: crate::keys::IdentityArgs,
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

#[derive(Debug, Subcommand)]
pub(crate) enum UserCommand {
    /// List users and their sign-in methods.
    List(UserListArgs),
    /// Print a password reset link. The link works once and expires after three days.
    ResetPassword(ResetPasswordArgs),
    /// Make a user an owner. Also reactivates a deactivated account.
    MakeOwner(PersonArgs),
    /// Reset a user's two-factor authentication (2FA).
    ///
    /// Removes their authenticator app, passkeys and recovery codes, and revokes their sessions and
    /// access tokens.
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
    /// Account name, as shown by `user list`.
    #[arg(value_name = "NAME")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ResetPasswordArgs {
    #[command(flatten)]
    pub(crate) user: PersonArgs,
    /// URL of the web app, such as https://chat.example.org/ [default:
    /// CHATTERBOX_GATEWAY_PUBLIC_URL, then the local cluster's URL, then http://localhost:1050].
    #[arg(long, env = "CHATTERBOX_URL", value_name = "URL")]
    pub(crate) url: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct RescueArgs {
    /// Data directory of the stopped replica. The command adds a record of the rescue there and
    /// changes nothing else.
    #[arg(value_name = "DIRECTORY")]
    pub(crate) directory: PathBuf,
    #[command(flatten)]
    pub(crate) new: NewClusterArgs,
    /// Pass the confirmation sentence here instead of typing it at the prompt.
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
    /// URL of the membership service, used to look up the replica's address.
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
    /// Process name, such as r1, gateway-1 or membership.
    #[arg(value_name = "NAME")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) data: DataArgs,
}

#[derive(Debug, Args)]
pub(crate) struct UserArgs {
    /// Gateway URL. For HTTPS, the server's CA must be in the system trust store or in the file
    /// that SSL_CERT_FILE points to.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Connect to the local cluster in this data directory instead of --url.
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
    /// Your user name [default: the last name used with this server]. If you have no saved session
    /// and CHATTERBOX_PASSWORD is not set, the command creates an account. In a terminal, it asks
    /// first.
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Create the account without asking.
    #[arg(long)]
    pub(crate) sign_up: bool,
    /// Fail instead of creating an account.
    #[arg(long, conflicts_with = "sign_up")]
    pub(crate) no_sign_up: bool,
    /// Invitation link or secret, if sign-up requires an invitation.
    #[arg(long, value_name = "LINK")]
    pub(crate) invitation: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ChatArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// Room to open first, by name or by id (such as `id:7`).
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
}

#[derive(Debug, Args)]
pub(crate) struct SendArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// Room to send to, by name or by id (such as `id:7`). You must be a member.
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
    /// File to attach. May be repeated.
    #[arg(long, value_name = "PATH")]
    pub(crate) file: Vec<PathBuf>,
    /// An optional #room, followed by the message text. Reads from stdin if the text is -, or if
    /// you give neither text nor --file.
    #[arg(value_name = "#ROOM] [TEXT", num_args = 0..=2)]
    pub(crate) message: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct DemoArgs {
    /// Gateway URL. For HTTPS, the server's CA must be in the system trust store or in the file
    /// that SSL_CERT_FILE points to.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Invitation secret, if sign-up requires an invitation.
    #[arg(long, value_name = "SECRET")]
    pub(crate) invitation: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct HealthArgs {
    /// URL to check. An http://… or https://… URL must return a 2xx status; its certificate is not
    /// verified. grpc://host:port and grpc://host:port/SERVICE must report SERVING.
    pub(crate) url: String,
    /// Only check that the process responds. Needs no certificate. Use this for liveness probes.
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
