//! `chatterbox chat`: a chat client for the terminal, using the protocol in docs/protocol.md. And
//! `chatterbox send`, in [`send`].
//!
//! [`room`] is the client without I/O, [`connection`] transports its frames, [`api`] is the HTTP
//! part, [`decode`] reads the JSON of both, [`tokens`] stores sessions. A typed message survives
//! reconnects: it stays in the outbox with its first cid until it is acknowledged.

mod api;
mod command;
mod connection;
mod decode;
mod room;
pub(crate) mod send;
mod tokens;
mod uploads;

use std::io::BufRead;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, bail};
use frames::Me;
use serde_json::json;
use tokio::sync::mpsc;
use uuid::Uuid;

use crate::cli::{ChatArgs, UserArgs};
use crate::output::Output;
use crate::remote;
use api::{Api, Failure};
use tokens::Tokens;

/// Typed lines that are not processed yet.
const LINES_MAX: usize = 256;

/// Pause between sign-up attempts.
const RETRY: Duration = Duration::from_secs(1);

pub(crate) async fn run(args: ChatArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let url = remote::gateway(&args.user.url)?;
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
    let me = sign_in(&mut api, &mut tokens, &name, &user, output).await?;
    let room = args.room.trim_start_matches('#').to_owned();
    connection::run(&api, room::Client::new(me.name, room), lines, output).await?;
    Ok(ExitCode::SUCCESS)
}

/// Signs in with the stored session if it is still valid, then with the password. Without one, creates
/// an account.
async fn sign_in(
    api: &mut Api,
    tokens: &mut Tokens,
    name: &str,
    user: &UserArgs,
    output: &mut Output,
) -> anyhow::Result<Me> {
    let url = api.url.clone();
    let url = url.as_str();
    // Not an option, because everyone on the machine can read those.
    let password = std::env::var("CHATTERBOX_PASSWORD").ok();
    let password = password.filter(|password| !password.is_empty());
    let cid = Uuid::now_v7();
    // Identifies this sign-up, so that it can be repeated if a response is lost.
    let secret = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
    api.token = tokens.find(url, name);
    let mut is_waiting = false;
    loop {
        let has_token = api.token.is_some();
        let mut body = json!({"cid": cid, "name": name, "secret": secret});
        let answer = if has_token {
            api.me().await
        } else if let Some(password) = &password {
            body["password"] = json!(password);
            api.begin_session("/api/v1/sign-in", body).await
        } else {
            if let Some(invitation) = &user.invitation {
                // The secret is the end of the link.
                body["invitation"] = json!(invitation.rsplit('/').next());
            }
            api.begin_session("/api/v1/sign-up", body).await
        };
        match answer {
            Ok(me) => {
                // A container may have nothing to write to.
                if let Some(token) = &api.token
                    && let Err(error) = tokens.store(url, &me.name, token)
                {
                    output.line(&format!(
                        "{name} stays signed in only until this ends: {error:#}. XDG_STATE_HOME can name another \
                         directory"
                    ))?;
                }
                return Ok(me);
            }
            // The session was revoked, or the cluster was replaced.
            Err(Failure::Refused { status: 401, .. }) if has_token => api.token = None,
            Err(Failure::Refused { code, .. }) if code == "name_taken" => bail!(
                "the name `{name}` is taken: set CHATTERBOX_PASSWORD to sign in to your account, or choose \
                 another name with --name"
            ),
            Err(Failure::Refused { code, .. }) if code == "sign_up_closed" => bail!(
                "a new account needs an invitation: name its link with --invitation; or set \
                 CHATTERBOX_PASSWORD to sign in to your account"
            ),
            Err(Failure::Refused {
                message,
                temporary: false,
                ..
            }) => bail!(message),
            Err(failure) => {
                if !is_waiting {
                    output.line(&format!("waiting: {failure}"))?;
                    is_waiting = true;
                }
                tokio::time::sleep(RETRY).await;
            }
        }
    }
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
