//! Gives a command the settings that are stored in its data directory, such as the keys that encrypt a backup.

use std::os::unix::process::CommandExt as _;
use std::path::Path;

use anyhow::Context as _;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{self, COPY_TO, COPY_UNENCRYPTED, RECIPIENTS};

use crate::archiving::ArchiveCommand;
use crate::backup::args::BackupCommand;
use crate::cli::Command;

/// Runs the command again with the variables that it lacks. Returns only if it lacks none.
pub(crate) fn add(command: &Command, data: &Path) -> anyhow::Result<()> {
    let needed: &[&str] = match command {
        // A single backup is not copied unless its command asks for that.
        Command::Backup(args) if matches!(args.command, Some(BackupCommand::To(_))) => {
            return Ok(());
        }
        Command::Backup(args) if args.into.is_some() || args.is_own() => {
            &[RECIPIENTS, COPY_TO, COPY_UNENCRYPTED]
        }
        Command::Backup(_) => &[RECIPIENTS],
        Command::Archive(ArchiveCommand::List(_) | ArchiveCommand::Check(_)) => &[],
        // Its data may be damaged.
        Command::Restore(_) if Local::load(data).is_ok() => &[],
        _ => return Ok(()),
    };
    // A backup must not be unencrypted because the file with its keys is unreadable.
    let Some(local) = Local::load(data)? else {
        return Ok(());
    };
    let mut missing = local.missing_from(&settings::variables());
    missing.retain(|name, _| needed.contains(&name.as_str()) || name.starts_with("AWS_"));
    if missing.is_empty() {
        return Ok(());
    }
    let mut again = std::process::Command::new(std::env::current_exe()?);
    let error = again
        .arg0("chatterbox")
        .args(std::env::args_os().skip(1))
        .envs(missing)
        .exec();
    Err(error).context("cannot run the command with the stored settings")
}
