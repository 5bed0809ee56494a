//! `chatterbox chat`: a chat client for the terminal, using the protocol in docs/protocol.md. And
//! `chatterbox send`, in [`send`].
//!
//! [`room`] is the client without I/O, [`connection`] transports its frames, [`api`] is the HTTP
//! part, [`decode`] reads the JSON of both, [`account`] signs in, [`tokens`] stores sessions. A typed
//! message survives reconnects: it stays in the outbox with its first cid until it is acknowledged.

mod account;
mod api;
pub(crate) mod args;
mod command;
mod connection;
mod decode;
mod room;
mod room_name;
pub(crate) mod send;
mod tokens;
mod uploads;

use std::io::{BufRead, IsTerminal as _};
use std::process::ExitCode;

use anyhow::Context;
use cluster_client::terminal::Output;
use tokio::sync::mpsc;

use self::api::Api;
use self::args::ChatArgs;
use self::tokens::Tokens;

/// Typed lines that are not processed yet.
const LINES_MAX: usize = 256;

pub(crate) async fn run(args: ChatArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let url = account::gateway(&args.user)?;
    let mut tokens = Tokens::open()?;
    let mut lines = read_lines();
    let mut user = args.user;
    if user.name.is_none() {
        user.name = tokens.last(&url);
    }
    let name = match user.name.take() {
        Some(name) => name,
        None => ask_name(&mut lines, output).await?,
    };
    let mut api = Api::new(url.clone())?;
    let me = match account::sign_in(&mut api, &mut tokens, &name, output).await? {
        Some(me) => me,
        None => {
            if let Some(question) = account::question(&user, &name, std::io::stdin().is_terminal())?
            {
                output.prompt(&question)?;
                account::require_yes(&name, &lines.recv().await.unwrap_or_default())?;
            }
            account::sign_up(&mut api, &mut tokens, &name, &user, output).await?
        }
    };
    connection::run(&api, room::Client::new(me.name, args.room), lines, output).await?;
    Ok(ExitCode::SUCCESS)
}

/// Reads stdin in a separate thread, because reading a terminal cannot be interrupted.
fn read_lines() -> mpsc::Receiver<String> {
    let (sender, receiver) = mpsc::channel(LINES_MAX);
    std::thread::spawn(move || {
        for line in std::io::stdin().lock().lines() {
            let Ok(line) = line else { break };
            if sender.blocking_send(line).is_err() {
                break;
            }
        }
    });
    receiver
}

async fn ask_name(
    lines: &mut mpsc::Receiver<String>,
    output: &mut Output,
) -> anyhow::Result<String> {
    output.prompt("Your name: ")?;
    let name = lines
        .recv()
        .await
        .context("no name was given; use --name")?;
    Ok(name.trim().to_owned())
}
