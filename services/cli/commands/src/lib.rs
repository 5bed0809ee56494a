//! The command line, and the commands of operators: status, nodes, backups, a chat in the terminal.

mod archiving;
mod backup;
mod ca;
mod chat;
mod cli;
mod compact;
mod demo;
mod health;
mod help;
mod import_export;
mod interrupt;
mod log;
mod node;
mod package;
mod restore;
mod server;
mod setup_link;
mod state_files;
mod status;
mod stored_settings;
mod user;
mod verify;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{ArgMatches, CommandFactory as _, FromArgMatches as _};
use cluster_client::local::plan::PACKAGE_DATA;
use cluster_client::remote;
use cluster_client::status::remedies;
use cluster_client::terminal::Output;
use tokio::runtime::Builder;

use crate::archiving::ArchiveCommand;
use crate::cli::{Cli, Command};

/// Runs one command. `args` begin with the name of the program.
pub fn main(args: Vec<OsString>) -> ExitCode {
    let mut output = Output::stdout();
    let called_as = args.first().and_then(|path| Path::new(path).file_name());
    // Scripts may read the name in the output of `chatterctl --version`.
    let name = match called_as.and_then(|name| name.to_str()) {
        Some("chatterctl") => "chatterctl",
        _ => "chatterbox",
    };
    let command = help::with_groups(cli::with_services(Cli::command().name(name)));
    let matches = command.get_matches_from(args);
    let cli = Cli::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    let data = match &cli.command {
        Command::Restore(args) => args.data(),
        _ => data_directory(&matches).cloned(),
    };
    let data = data.as_deref();
    let prepared = data.map_or(Ok(()), |data| {
        package::redirect(&cli.command)?;
        stored_settings::add(&cli.command, data)
    });
    if let Err(error) = prepared {
        Output::stderr_line(&format!("error: {error:#}"));
        return ExitCode::FAILURE;
    }
    let mut builder = match cli.command {
        // It runs as long as the cluster, and only waits.
        Command::Supervise(_) => Builder::new_current_thread(),
        _ => Builder::new_multi_thread(),
    };
    let runtime = match builder.enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            Output::stderr_line(&format!("error: cannot start the runtime: {error}"));
            return ExitCode::FAILURE;
        }
    };
    // A backup goes on when its reader leaves, so a closed pipe in its error is that of a connection.
    let is_backup = matches!(cli.command, Command::Backup(_));
    if is_backup {
        output.ignore_errors();
    }
    let result = runtime.block_on(async {
        // Containers set an empty variable for plain text.
        let directory = cli.tls.filter(|directory| !directory.is_empty());
        if let Some(directory) = directory {
            remote::configure_certificate(directory.into());
        }
        if needs_certificate(&cli.command) {
            remote::use_configured_certificate()?;
        }
        run(cli.command, &mut output).await
    });
    ops::shutdown::close_runtime(runtime);
    match result {
        Ok(code) => code,
        // A reader such as `head` has closed the pipe.
        Err(error) if !is_backup && cluster_client::terminal::is_closed_pipe(&error) => {
            ExitCode::SUCCESS
        }
        Err(error) => {
            let mut text = ops::errors::chain(&*error);
            if let Some(data) = data.filter(|data| *data == Path::new(PACKAGE_DATA)) {
                text = remedies::for_directory(&text, data);
            }
            Output::stderr_line(&format!("error: {text}"));
            ExitCode::FAILURE
        }
    }
}

/// The value of `--data`, if the command has one.
fn data_directory(matches: &ArgMatches) -> Option<&PathBuf> {
    match matches.subcommand() {
        Some((_, inner)) => data_directory(inner),
        None => matches.try_get_one("data").ok().flatten(),
    }
}

/// Whether a command may need a certificate. The others must work even if the configured one has
/// expired; otherwise the container's health check would fail.
fn needs_certificate(command: &Command) -> bool {
    match command {
        Command::Health(args) => !args.alive && args.url.starts_with("grpc://"),
        Command::Ca(_) | Command::Chat(_) | Command::Send(_) | Command::Demo(_) => false,
        Command::Restore(_)
        | Command::Compact(_)
        | Command::Supervise(_)
        | Command::ReplayBatch { .. }
        | Command::Archive(
            ArchiveCommand::List(_)
            | ArchiveCommand::Check(_)
            | ArchiveCommand::CheckSettings { .. },
        ) => false,
        Command::Backup(args) => args.command.is_none(),
        _ => true,
    }
}

async fn run(command: Command, output: &mut Output) -> anyhow::Result<ExitCode> {
    match command {
        Command::Up(args) => supervisor::up::run(args, output).await,
        Command::Join(args) => Box::pin(supervisor::join::run(args, output)).await,
        Command::Set(args) => Box::pin(supervisor::settings::set::run(&args, output)).await,
        Command::Settings(args) => Box::pin(supervisor::settings::show::run(&args, output)).await,
        Command::Server(command) => Box::pin(server::run(command, output)).await,
        Command::Down(args) => supervisor::down::run(&args, output).await,
        Command::Status(args) => status::run(args, output).await,
        Command::Node(command) => node::run(command, output).await,
        Command::Archive(command) => Box::pin(archiving::run(command, output)).await,
        Command::Backup(args) => backup::run(args, output).await,
        Command::Restore(args) => Box::pin(restore::run(&args, output)).await,
        Command::Compact(args) => compact::run(&args, output),
        Command::SetupLink(args) => Box::pin(setup_link::run(&args, output)).await,
        Command::User(command) => user::run(command, output).await,
        Command::Import(command) => import_export::import::run(command, output),
        Command::Export(args) => import_export::export::run(&args, output),
        Command::Verify(args) => verify::run(args, output).await,
        Command::Log(args) => log::run(args, output).await,
        Command::Logs(args) => supervisor::logs::run(args, output).await,
        Command::Kill(args) => {
            supervisor::signal::run(&args, supervisor::signal::Action::Kill, output)
        }
        Command::Pause(args) => {
            supervisor::signal::run(&args, supervisor::signal::Action::Pause, output)
        }
        Command::Resume(args) => {
            supervisor::signal::run(&args, supervisor::signal::Action::Resume, output)
        }
        Command::Chat(args) => chat::run(args, output).await,
        Command::Send(args) => chat::send::run(args, output).await,
        Command::Demo(args) => demo::run(args, output).await,
        Command::Health(args) => health::run(&args, output).await,
        Command::Ca(command) => ca::run(command, output).await,
        Command::Purge(args) => supervisor::purge::run(&args, &mut std::io::stdin().lock(), output),
        Command::ReplayBatch { directory } => archiving::recovery::applier::run(&directory),
        Command::RehearseRescue { directory, scratch } => {
            archive::rehearse(&directory, &scratch)?;
            Ok(ExitCode::SUCCESS)
        }
        Command::Supervise(args) => supervisor::supervise::run_detached(&args).await,
    }
}
