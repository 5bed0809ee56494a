//! The key that a profile's `credential_process` prints. Through it, the AWS tools and others supply
//! the keys of roles and of single sign-on.
//!
//! The provider of `reqsign` is not used: it rejects single quotes and hides the program's error output.
//!
//! Must hold: no error quotes the program's arguments or its standard output, which may hold secrets.

use std::process::Stdio;

use reqsign_aws_core::Credential;
use reqsign_core::Error;
use serde_json::Value;
use tokio::process::Command;
use tokio::time::timeout;

use crate::limits::{KEY_PROCESS_ERROR_CHARS_MAX, KEY_TIMEOUT};

/// Runs the command line without a shell, which the container image does not have.
pub(super) async fn run(line: &str) -> Result<Credential, Error> {
    let words = split(line).unwrap_or_default();
    let Some((program, arguments)) = words.split_first() else {
        let why = "credential_process must be a program and its arguments, with all quotes closed";
        return Err(Error::config_invalid(why));
    };
    let failed =
        |why: &str| Error::config_invalid(format!("the credential_process `{program}` {why}"));
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::null());
    command.kill_on_drop(true);
    let output = timeout(KEY_TIMEOUT, Box::pin(command.output())).await;
    let output = output
        .map_err(|_| {
            failed(&format!(
                "did not finish within {} s",
                KEY_TIMEOUT.as_secs()
            ))
        })?
        .map_err(|error| failed(&format!("cannot be started: {error}")))?;
    if !output.status.success() {
        let text = String::from_utf8_lossy(&output.stderr);
        let text = text.trim().chars().take(KEY_PROCESS_ERROR_CHARS_MAX);
        let text: String = text.collect();
        return Err(failed(&format!("failed ({}): {text}", output.status)));
    }
    parse(&output.stdout).ok_or_else(|| {
        failed(
            "must print JSON with Version 1, AccessKeyId and SecretAccessKey; Expiration is \
             optional and must be an RFC 3339 timestamp",
        )
    })
}

/// The words of a command line, in which quotes protect spaces. `None`: a quote is not closed.
fn split(line: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote: Option<char> = None;
    for letter in line.chars() {
        match quote {
            Some(open) if letter == open => quote = None,
            None if matches!(letter, '"' | '\'') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            None if letter.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

fn parse(output: &[u8]) -> Option<Credential> {
    let json: Value = serde_json::from_slice(output).ok()?;
    if json["Version"].as_u64() != Some(1) {
        return None;
    }
    let text = |name: &str| json[name].as_str().filter(|value| !value.is_empty());
    Some(Credential {
        access_key_id: text("AccessKeyId")?.to_owned(),
        secret_access_key: text("SecretAccessKey")?.to_owned(),
        session_token: text("SessionToken").map(str::to_owned),
        expires_in: text("Expiration").map(str::parse).transpose().ok()?,
    })
}
