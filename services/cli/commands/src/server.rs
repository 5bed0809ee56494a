//! `chatterbox server`: join tokens, removing a server, and renewing the HTTPS certificate.
//!
//! Each command changes this server's roster, and the supervisor passes the change on.

mod remove;

use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Subcommand;
use cluster_client::args::DataArgs;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::terminal::{Output, duration, table};
use cluster_client::{remote, servers};
use futures_util::future::join_all;
use proto::v1::{JoinToken, SyncRosterRequest};
use supervisor::{setup, token};

const TOKEN_LIFETIME_MAX: Duration = Duration::from_hours(365 * 24);
/// An order usually takes seconds.
const RENEW_TIMEOUT: Duration = Duration::from_secs(150);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Debug, Subcommand)]
pub(crate) enum ServerCommand {
    /// Create a join token, and print the command that uses it.
    Token {
        /// How long the token is valid, such as 30m or 2d. It works for any number of servers.
        #[arg(long, default_value = "1h", value_name = "DURATION", value_parser = lifetime)]
        ttl: Duration,
        #[command(flatten)]
        data: DataArgs,
    },
    /// List the join tokens that are valid.
    Tokens(DataArgs),
    /// Revoke a join token.
    Revoke {
        /// The token's id from `server tokens`.
        id: String,
        #[command(flatten)]
        data: DataArgs,
    },
    /// Remove a server from the cluster, whether it is running or not.
    Remove(remove::RemoveArgs),
    /// Order a new HTTPS certificate now, with a new key.
    Renew(DataArgs),
}

fn lifetime(text: &str) -> anyhow::Result<Duration> {
    let lifetime = humantime::parse_duration(text)?;
    ensure!(
        !lifetime.is_zero() && lifetime <= TOKEN_LIFETIME_MAX,
        "choose a time between 1s and 365d"
    );
    Ok(lifetime)
}

pub(crate) async fn run(command: ServerCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    match command {
        ServerCommand::Token { ttl, data } => {
            State::require(&data.data)?.require_current_supervisor(&data.data)?;
            output.line(&token::join_command(&data.data, ttl).await?)?;
        }
        ServerCommand::Tokens(data) => output.line(&list_tokens(&Local::require(&data.data)?))?,
        ServerCommand::Revoke { id, data } => revoke(&data.data, &id, output).await?,
        ServerCommand::Remove(args) => Box::pin(remove::run(&args, output)).await?,
        ServerCommand::Renew(data) => renew(&data.data, output).await?,
    }
    Ok(ExitCode::SUCCESS)
}

fn list_tokens(local: &Local) -> String {
    let now_ms = ops::clock::now_ms();
    let members = roster::active(&local.roster);
    let row = |token: &JoinToken| {
        let server = members.iter().find(|one| one.id == token.server)?;
        let left_ms = token.expires_ms.checked_sub(now_ms)?;
        (!token.revoked).then(|| vec![token.id.clone(), server.name.clone(), duration(left_ms)])
    };
    let rows: Vec<Vec<String>> = local.roster.tokens.iter().filter_map(row).collect();
    match rows.is_empty() {
        true => "There is no valid token. Create one with `chatterbox server token`.".to_owned(),
        false => table(&["ID", "SERVER", "EXPIRES IN"], &rows, &[]),
    }
}

async fn revoke(data: &Path, id: &str, output: &mut Output) -> anyhow::Result<()> {
    let creator = Local::update(data, |local| {
        let token = local.roster.tokens.iter_mut().find(|one| one.id == id);
        // The argument is not repeated, because it may be the token itself.
        let token = token.context(
            "no token has this id: see `chatterbox server tokens`. A token from another server \
             takes a few seconds to appear",
        )?;
        token.revoked = true;
        Ok(token.server.clone())
    })?;
    let local = Local::require(data)?;
    let unreached = distribute(data, &local).await?;
    let name = roster::server(&local.roster, &creator).map(|one| &one.name);
    if let Some(name) = name.filter(|name| creator != local.own && unreached.contains(name)) {
        anyhow::bail!(
            "{name} created the token and does not respond. It accepts the token until it has heard \
             from another server"
        );
    }
    Ok(output.line(&format!("Revoked the token {id}."))?)
}

/// Sends the roster to all members, and returns the names of those that did not get it.
async fn distribute(data: &Path, local: &Local) -> anyhow::Result<Vec<String>> {
    remote::use_operator_certificate(data)?;
    let request = SyncRosterRequest {
        roster: Some(local.roster.clone()),
        ..SyncRosterRequest::default()
    };
    let members = roster::members(&local.roster);
    let sent = members.iter().map(|one| servers::ask(one, request.clone()));
    let results = members.iter().zip(join_all(sent).await);
    let failed = results.filter(|(one, result)| one.id != local.own && result.is_err());
    Ok(failed.map(|(one, _)| one.name.clone()).collect())
}

async fn renew(data: &Path, output: &mut Output) -> anyhow::Result<()> {
    let domain = Local::update(data, |local| {
        let domain = roster::settings(&local.roster).domain;
        ensure!(
            !domain.is_empty(),
            "automatic HTTPS is off: turn it on with `chatterbox up --domain NAME`"
        );
        setup::request_certificate(&mut local.roster, true);
        Ok(domain)
    })?;
    output.line(&format!("Ordering a certificate for {domain} …"))?;
    let deadline = Instant::now() + RENEW_TIMEOUT;
    loop {
        let order = Local::require(data)?.roster.order.unwrap_or_default();
        let error = order.error;
        ensure!(error.is_empty(), "cannot get the certificate: {error}");
        if !order.requested {
            return Ok(output.line("Got it. Each gateway uses it within a few seconds, unless `chatterbox status` shows a problem of its server.")?);
        }
        ensure!(
            Instant::now() < deadline,
            "there is no new certificate yet: see `chatterbox status`"
        );
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
