//! `chatterbox backup keygen`: creates the key for encrypted backups.
//!
//! Must hold: the public key is printed only after the private key has been read back, so that nobody
//! turns on encryption with a key that they never saved.

use std::fs::File;
use std::io::{self, IsTerminal as _, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use archive::encryption::Identities;
use clap::Args;
use cluster_client::terminal::Output;
use tokio::io::{AsyncBufReadExt as _, BufReader};

/// The terminal's alternate screen has no scrollback in which the key could remain.
const ENTER_SCREEN: &str = "\x1b[?1049h";
const LEAVE_SCREEN: &str = "\x1b[?1049l";
const CLEAR: &str = "\x1b[H\x1b[2J";
const NOT_CONFIRMED: &str = "the key was not confirmed: run the command again to create a new one";

#[derive(Debug, Args)]
pub(crate) struct KeygenArgs {
    /// Write the private key to this new file instead of showing it. Continue with --confirm.
    #[arg(long, value_name = "FILE", conflicts_with = "confirm")]
    output: Option<PathBuf>,
    /// Check your saved copy of a private key, and print its public key. To read it from a pipe,
    /// use /dev/stdin.
    #[arg(long, value_name = "FILE")]
    confirm: Option<PathBuf>,
}

pub(super) async fn run(args: &KeygenArgs, output: &mut Output) -> anyhow::Result<()> {
    let saved = match (&args.output, &args.confirm) {
        (Some(path), _) => return write_new_key(path),
        (None, Some(path)) => Identities::read_file(path)?,
        (None, None) => create_in_terminal().await?,
    };
    Output::stderr_line(
        "Your copy of the private key is valid. Do not keep it on the chat servers.\n\
         Use this public key for --recipient or CHATTERBOX_BACKUP_RECIPIENTS:",
    );
    Ok(output.line(&saved.recipients().to_string())?)
}

fn write_new_key(path: &Path) -> anyhow::Result<()> {
    let write = || {
        let mut file = File::options()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(path)?;
        let key = Identities::generate().expose();
        writeln!(file, "# Private key for Chatterbox backups\n{key}")?;
        file.sync_all()
    };
    let name = path.display();
    match write() {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            bail!("{name} already exists: choose another name")
        }
        written => written.with_context(|| format!("cannot write {name}"))?,
    }
    Output::stderr_line(&format!(
        "Wrote the private key to {name}. Without it, nobody can restore your backups.\n\
         Move it to a safe place, such as a password manager. Then get the public key from that copy:\n  \
         chatterbox backup keygen --confirm SAVED_COPY"
    ));
    Ok(())
}

pub(super) async fn create_in_terminal() -> anyhow::Result<Identities> {
    ensure!(
        io::stdin().is_terminal() && io::stderr().is_terminal(),
        "the private key is shown only in a terminal: in a script, run `chatterbox backup keygen --output FILE`, then \
         get the public key with --confirm FILE"
    );
    let (key, mut screen) = (Identities::generate(), Output::to(io::stderr()));
    let interrupted = ops::shutdown::on_signals()?;
    screen.prompt(ENTER_SCREEN)?;
    let confirmed = interrupted
        .run_until_cancelled(show_and_read_back(&key, &mut screen))
        .await;
    screen.prompt(&format!("{CLEAR}{LEAVE_SCREEN}"))?;
    confirmed.context(NOT_CONFIRMED)??;
    Ok(key)
}

/// Asks for the key that decrypts `what`.
pub(crate) async fn ask_for_key(what: &str) -> anyhow::Result<Identities> {
    ensure!(
        io::stdin().is_terminal() && io::stderr().is_terminal(),
        "{what} is encrypted: pass the file with your private key as --identity FILE"
    );
    let mut screen = Output::to(io::stderr());
    screen.prompt(&format!(
        "{ENTER_SCREEN}{CLEAR}Paste the private key for {what}:\n"
    ))?;
    let (mut input, interrupted) = (
        BufReader::new(tokio::io::stdin()).lines(),
        ops::shutdown::on_signals()?,
    );
    let line = interrupted.run_until_cancelled(input.next_line()).await;
    screen.prompt(&format!("{CLEAR}{LEAVE_SCREEN}"))?;
    let line = line.context("interrupted")??.unwrap_or_default();
    Ok(Identities::parse(line.as_bytes())?)
}

async fn show_and_read_back(key: &Identities, screen: &mut Output) -> anyhow::Result<()> {
    let mut input = BufReader::new(tokio::io::stdin()).lines();
    let mut notice = "";
    loop {
        screen.prompt(&format!(
            "{CLEAR}{notice}This is your private key. Without it, nobody can restore your backups.\n\n\
             {}\n\n\
             Save it in a safe place, such as a password manager, then press Enter. ",
            key.expose()
        ))?;
        input.next_line().await?.context(NOT_CONFIRMED)?;
        screen.prompt(&format!(
            "{CLEAR}Paste the key from the place where you saved it:\n"
        ))?;
        let line = input.next_line().await?.context(NOT_CONFIRMED)?;
        if Identities::parse(line.as_bytes())
            .is_ok_and(|copy| copy.recipients() == key.recipients())
        {
            return Ok(());
        }
        notice = "Your copy does not match the key.\n\n";
    }
}
