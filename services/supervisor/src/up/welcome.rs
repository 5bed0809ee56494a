//! The text that `up` prints when a local cluster is ready.

use std::path::Path;
use std::time::Duration;

use cluster_client::local::plan::{PORT, Plan};
use cluster_client::terminal::shell_word;

use crate::reach;

pub(super) fn welcome(plan: &Plan, data: &Path, elapsed: Duration) -> String {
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
    let mut restart = format!("{program} down{option} && {program} up{option}");
    if let Some(archiving) = &plan.archiving {
        let words = archiving.options("--archive-to").map(shell_word);
        restart = format!("{restart} {}", words.join(" "));
    }
    let reach = reach::advice(plan, &restart, &reach::own_addresses());
    let mut text = format!(
        "Ready in {:.1} s:  {url}\n\n{reach}\n\nTry next:",
        elapsed.as_secs_f64()
    );
    for (command, explanation) in commands {
        text.push_str(&format!("\n  {command:width$}  {explanation}"));
    }
    text
}
