//! The list of commands. Each command declares its own options.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Arg, Parser, Subcommand};
use cluster_client::args::DataArgs;
use supervisor::args::{JoinArgs, LogsArgs, NameArgs, PurgeArgs, SetArgs, UpArgs};

use crate::archiving::ArchiveCommand;
use crate::backup::args::BackupArgs;
use crate::ca::CaCommand;
use crate::chat::args::{ChatArgs, SendArgs};
use crate::compact::CompactArgs;
use crate::demo::DemoArgs;
use crate::health::HealthArgs;
use crate::import_export::args::{ExportArgs, ImportCommand};
use crate::log::LogArgs;
use crate::node::NodeCommand;
use crate::restore::args::RestoreArgs;
use crate::server::ServerCommand;
use crate::setup_link::SetupLinkArgs;
use crate::status::StatusArgs;
use crate::user::UserCommand;
use crate::verify::VerifyArgs;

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
pub(crate) fn with_services(command: clap::Command) -> clap::Command {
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
    ///
    /// With --domain or --advertise, this machine becomes the first server of a cluster that others can
    /// join.
    Up(UpArgs),
    /// Add this machine to a cluster as a further server.
    Join(JoinArgs),
    /// Manage join tokens, remove a server, or renew the HTTPS certificate.
    #[command(subcommand)]
    Server(ServerCommand),
    /// Change settings on all servers, without an outage.
    Set(SetArgs),
    /// Show each setting and where its value comes from.
    Settings(DataArgs),
    /// Stop the local cluster and keep its data.
    Down(DataArgs),
    /// Show the leader and the state of all replicas. Exits with 1 if there is no quorum.
    Status(StatusArgs),
    /// List nodes, drain or replace a voter, or transfer leadership.
    #[command(subcommand)]
    Node(NodeCommand),
    /// Back up a running cluster now, or turn on off-site backups.
    Backup(BackupArgs),
    /// Archive all changes continuously, or inspect an archive.
    #[command(subcommand)]
    Archive(ArchiveCommand),
    /// Bring a cluster back from a surviving server, a backup or an archive.
    ///
    /// Finds the newest complete state, says what will be lost, asks, and restarts this server with it.
    Restore(RestoreArgs),
    /// Free the space of deleted messages in the database of a stopped replica.
    Compact(CompactArgs),
    /// Print a single-use link that creates the first owner.
    SetupLink(SetupLinkArgs),
    /// List users, reset a password or two-factor authentication (2FA), or make a user an owner.
    #[command(subcommand)]
    User(UserCommand),
    /// Import a Slack or Mattermost export into a running cluster.
    #[command(subcommand)]
    Import(ImportCommand),
    /// Export data in Mattermost's bulk format, selected messages, or one room as HTML.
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
    /// Applies the log of a survivor in a process that may panic, started by `restore`.
    #[command(hide = true)]
    RehearseRescue {
        directory: PathBuf,
        scratch: PathBuf,
    },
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
            "chatterbox up --domain chat.example.org --acme-email ops@example.org --zone a",
            "chatterbox join chat-1.example.org TOKEN --advertise 10.0.0.2 --name chat-2",
            "chatterbox join chat-1.example.org",
            "chatterbox server token --ttl 2d",
            "chatterbox server remove chat-2 --force",
            "chatterbox set smtp_url= mail_from=chat@example.org --data d",
            "chatterbox settings",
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
            "chatterbox restore",
            "chatterbox restore r1 --voter d1=h:1 --yes",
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
            "chatterbox up --domain https://chat.example.org",
            "chatterbox up --domain 192.0.2.1",
            "chatterbox up --advertise 0.0.0.0",
            "chatterbox up --zone a/b",
            "chatterbox up --acme-directory http://ca",
            "chatterbox server token --ttl 0s",
            "chatterbox log",
            "chatterbox node",
            "chatterbox node replace r2",
            "chatterbox kill",
            "chatterbox backup b --keep 3",
            "chatterbox backup --into d --keep 0",
            "chatterbox backup b --into d",
            "chatterbox backup --into d --keep 1 --allow-missing-files",
            "chatterbox backup check",
            "chatterbox user",
            "chatterbox user reset-password",
            "chatterbox restore b --data d --voter d=h:1",
            "chatterbox chat --sign-up --no-sign-up",
            "chatterctl nonsense",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
