//! `chatterbox settings`: each value that applies to this server and where it comes from, without secrets.

use std::path::Path;
use std::process::ExitCode;

use cluster_client::args::DataArgs;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{OF_BACKUPS, scope};
use cluster_client::local::state::State;
use cluster_client::terminal::{Output, table};

use super::check::effective;
use super::names::{OF_HTTPS, is_public, long};

const HIDDEN: &str = "(hidden)";
const DEFAULT: &str = "default";

pub async fn run(args: &DataArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    output.line(&text(&args.data, |_| true).await?)?;
    Ok(ExitCode::SUCCESS)
}

/// The table of the settings whose long names pass `is_shown`.
pub(super) async fn text(data: &Path, is_shown: impl Fn(&str) -> bool) -> anyhow::Result<String> {
    let (state, local) = (State::require(data)?, Local::require(data)?);
    let https = roster::settings(&local.roster);
    let acme_ca = if https.acme_ca.is_empty() {
        ""
    } else {
        "(a certificate)"
    };
    let values = [
        &https.domain,
        &https.acme_email,
        &https.acme_directory,
        acme_ca,
    ];
    let mut rows = Vec::new();
    for (name, value) in OF_HTTPS.into_iter().zip(values) {
        let source = if value.is_empty() {
            DEFAULT
        } else {
            "chatterbox up or set"
        };
        rows.push([name, value, source].map(str::to_owned));
    }
    let environment = local.environment();
    let is_extra = |name: &&str| name.starts_with("AWS_") || name.ends_with("_CONFIG");
    for variable in OF_BACKUPS
        .into_iter()
        .chain(environment.keys().map(String::as_str).filter(is_extra))
    {
        let shown = |value| {
            if is_public(variable, value) {
                value
            } else {
                HIDDEN
            }
        };
        let value = local.value(variable).map_or("", shown);
        let source = source(&local, variable).unwrap_or_else(|| DEFAULT.to_owned());
        rows.push([long(variable), value.to_owned(), source]);
    }
    for setting in effective(data, &state.plan, &local).await? {
        let variable = setting.variable();
        let (value, source) = match setting.source {
            _ if scope(&variable).is_none() => continue,
            from if from == variable => (
                setting.value,
                source(&local, &variable).unwrap_or_else(|| "chatterbox up".to_owned()),
            ),
            from if from == DEFAULT && setting.value == HIDDEN => (String::new(), from),
            from => (setting.value, from),
        };
        rows.push([long(&variable), value.trim_matches('"').to_owned(), source]);
    }
    let row = |[name, value, source]: [String; 3]| {
        vec![
            name,
            if value.is_empty() {
                "-".to_owned()
            } else {
                value
            },
            source,
        ]
    };
    let rows: Vec<Vec<String>> = rows
        .into_iter()
        .filter(|row| is_shown(&row[0]))
        .map(row)
        .collect();
    Ok(table(&["NAME", "VALUE", "SOURCE"], &rows, &[]))
}

/// Where a stored value comes from. `None` if it is missing or empty.
fn source(local: &Local, variable: &str) -> Option<String> {
    let setting = local
        .setting(variable)
        .filter(|one| !one.value.is_empty())?;
    let is_own = local.machine.values.contains(setting) && roster::has_grown(&local.roster);
    Some(format!(
        "{}{}",
        setting.source,
        if is_own { ", only for this server" } else { "" }
    ))
}
