//! The text that `up` prints when the server is ready.

use std::path::Path;
use std::time::Duration;

use cluster_client::local::plan::{PORT, Plan};
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::terminal::shell_word;

use crate::{network, reach, token};

/// For a cluster that is only for this computer.
pub(super) fn local(plan: &Plan, data: &Path, elapsed: Duration) -> String {
    let default = data.strip_prefix("./").unwrap_or(data) == Path::new("data");
    let option = if default {
        String::new()
    } else {
        format!(" --data {}", shell_word(data.display()))
    };
    let url = plan.url();
    // As it was called, so that the commands can be copied.
    let program = std::env::args().next();
    let program = program.map_or_else(|| "chatterbox".to_owned(), shell_word);
    let at = if plan.port == PORT && !plan.https {
        String::new()
    } else {
        format!(" --url {url}")
    };
    let commands = [
        (
            format!("{program} status{option}"),
            "the leader and all replicas",
        ),
        (format!("{program} chat{at}"), "chat in the terminal"),
        (
            format!("{program} kill r1{option}"),
            "kill -9 a replica; nothing is lost",
        ),
        (format!("{program} log r2{option}"), "the replicated log"),
        (format!("{program} down{option}"), "stop, and keep the data"),
    ];
    let width = commands
        .iter()
        .map(|(command, _)| command.len())
        .max()
        .unwrap_or(0);
    let restart = format!("{program} down{option} && {program} up{option}");
    let reach = reach::advice(plan, &restart, &network::own_addresses());
    let mut text = format!(
        "Ready in {:.1} s:  {url}\n\n{reach}\n\nTry next:",
        elapsed.as_secs_f64()
    );
    for (command, explanation) in commands {
        text.push_str(&format!("\n  {command:width$}  {explanation}"));
    }
    text
}

/// `invites`: adds the command for further servers, with a new token, unless there are three already.
pub(super) async fn shared(data: &Path, invites: bool) -> anyhow::Result<String> {
    let (local, state) = (Local::require(data)?, State::require(data)?);
    let count = roster::members(&local.roster).len();
    let mut text = format!("Ready:  {}\n\n", state.url);
    text.push_str(&match count {
        1 => "The cluster has one server.".to_owned(),
        2 => "The cluster has two servers, which do not yet tolerate a failure. Add a third one."
            .to_owned(),
        _ => format!(
            "The cluster has {count} servers. Its voters move by themselves, and `chatterbox status` \
             shows which failure it tolerates."
        ),
    });
    let domain = roster::settings(&local.roster).domain;
    if count > 1 && !domain.is_empty() {
        text.push_str(&format!(
            "\nGive {domain} one DNS record for each server's public IP address."
        ));
    }
    if invites && count < 3 {
        text.push_str(&format!(
            "\n\nTo add a server, run this on it within an hour:\n\n  {}",
            token::join_command(data, token::LIFETIME).await?
        ));
    }
    Ok(text)
}
