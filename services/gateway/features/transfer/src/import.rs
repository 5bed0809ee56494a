//! Receives an export, imports it, and answers with its progress.

use std::fs::File;
use std::path::PathBuf;
use std::time::Instant;

use axum::body::{Body, HttpBody as _};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use futures_util::StreamExt as _;
use proto::Reason;
use serde::Deserialize;
use tokio::io::AsyncWriteExt as _;
use tokio::time::timeout;
use transfer::import::{self, Fetcher, Input, Mode, Options, OwnerQuestion};
use transfer::limits::MAPPING_BYTES_MAX;

use super::link::{Link, OWNERS};
use super::{Pieces, Transfers, api_error, streamed};
use crate::limits::{IMPORT_FINDINGS_MAX, IMPORT_PROGRESS_PAUSE};
use frames::ErrorCode::TooLarge;
use frames::FindingReason::{DeletedHere, FileNotIncluded};
use frames::ids::UserId;
use frames::{ImportFailure, ImportFinding, ImportProgress, ImportReport, ImportUpdate};
use gateway_core::errors::Error;
use gateway_core::limits::writes::Exemption;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::extract::{Admin, Params, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::limits::UPLOAD_STALL_TIMEOUT;
use gateway_shared::outgoing;

const MEDIA_TYPE: &str = "application/x-ndjson";

pub fn upload_routes() -> Routes<Transfers> {
    api_routes! {
        tag "workspace";
        post "/api/v1/import" => receive, "import",
            "Run, preview or verify an import from Slack or Mattermost",
            |op| op.takes("application/octet-stream")
                .responds_in_lines::<ImportUpdate>("Progress updates, followed by the report or an error", MEDIA_TYPE)
                .responds(204, "Response to `probe`: the import is allowed", &[])
                .fails(&[ConfirmationNeeded, Overloaded, TooLarge]);
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", schemars(inline))]
enum ImportFormat {
    Slack,
    Mattermost,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", schemars(inline))]
enum ImportMode {
    #[default]
    Import,
    DryRun,
    Check,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct ImportParams {
    format: ImportFormat,
    #[serde(default)]
    mode: ImportMode,
    /// Keeps imported roles: admins stay admins.
    #[serde(default)]
    keep_roles: bool,
    /// A comma-separated list of closed teams or workspaces whose public channels become public
    /// rooms.
    #[serde(default)]
    public_teams: String,
    /// Treats the export as the newest one, even if it seems older than an earlier import.
    #[serde(default)]
    latest: bool,
    /// Downloads the files that the export only links to, unless it is `false`.
    fetch_files: Option<bool>,
    /// A name that distinguishes exports from different servers.
    #[serde(default)]
    source: String,
    /// The size in bytes of the mapping file at the start of the request body.
    #[serde(default)]
    map_bytes: usize,
    /// The id of the user in the export whose messages the caller's account gets. Empty if the caller is
    /// not in the export.
    owner: Option<String>,
    /// Adds a line with `candidates` to the response. If there are any and `owner` is missing, an import
    /// fails before it changes anything.
    #[serde(default)]
    ask_owner: bool,
    /// Checks whether the caller can import, without starting an import.
    #[serde(default)]
    probe: bool,
}

async fn receive(
    State(transfers): State<Transfers>,
    _: TrustedOrigin,
    Admin(owner): Admin,
    client: ClientAddress,
    Params(params): Params<ImportParams>,
    body: Body,
) -> Result<Response, Error> {
    let mut link = Link::open(&transfers, &owner, client, OWNERS).await?;
    link.exemption = Some(Exemption::Import);
    transfers.auth.require_confirmed(&owner).await?;
    let permit = transfers.import.clone().try_acquire_owned();
    let permit = permit.map_err(|_| {
        Error::overloaded(
            "another import is running on this gateway: wait for it to finish",
            5000,
        )
        .because(Reason::IMPORT_IN_PROGRESS)
    })?;
    let mut options = transfers.options(&params, owner.user.id);
    options.valid_source().map_err(api_error)?;
    let bytes_max = u64::from(transfers.config.import_mib) << 20;
    if bytes_max == 0
        || body
            .size_hint()
            .lower()
            .saturating_sub(params.map_bytes as u64)
            > bytes_max
    {
        return Err(too_large(bytes_max));
    }
    if params.map_bytes > MAPPING_BYTES_MAX {
        return Err(Error::new(
            TooLarge,
            "map_bytes: the mapping file can be at most 8 MiB",
        ));
    }
    if params.probe {
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    let export = store(body, params.map_bytes, bytes_max, &mut options).await?;
    let (pieces, response) = streamed(MEDIA_TYPE);
    tokio::task::spawn_blocking(move || {
        let fetcher = (params.fetch_files != Some(false))
            .then(|| Fetcher::new(outgoing::guard(&transfers.config)));
        let report = fetcher.transpose().and_then(|fetcher| {
            run(
                &link,
                export,
                &Options { fetcher, ..options },
                &params,
                &pieces,
            )
        });
        // Before the last line, after which the client may begin the next import.
        drop(permit);
        let update = match report.map_err(api_error) {
            Ok(report) => ImportUpdate {
                report: Some(report),
                ..ImportUpdate::default()
            },
            Err(error) => ImportUpdate {
                error: Some(ImportFailure {
                    code: error.code,
                    reason: error.reason(),
                    message: error.message.into_owned(),
                }),
                ..ImportUpdate::default()
            },
        };
        send(&pieces, &update).unwrap_or_default();
    });
    Ok(response)
}

impl Transfers {
    /// Without the mapping file and the fetcher.
    fn options(&self, params: &ImportParams, owner: UserId) -> Options {
        let scratch = Some(&self.config.scratch_dir).filter(|directory| !directory.is_empty());
        Options {
            format: match params.format {
                ImportFormat::Slack => transfer::Format::Slack,
                ImportFormat::Mattermost => transfer::Format::Mattermost,
            },
            mode: match params.mode {
                ImportMode::Import => Mode::Import,
                ImportMode::DryRun => Mode::DryRun,
                ImportMode::Check => Mode::Check,
            },
            source: params.source.clone(),
            mapping: None,
            owner: Some(owner.0),
            keep_roles: params.keep_roles,
            public_teams: params.public_teams.split(',').map(str::to_owned).collect(),
            is_latest: params.latest,
            fetcher: None,
            allows_missing: false,
            file_bytes_max: u64::from(self.config.file_mib) << 20,
            total_bytes_max: u64::from(self.config.files_mib) << 20,
            scratch: scratch.map_or_else(std::env::temp_dir, PathBuf::from),
        }
    }
}

/// Puts the beginning of the body into `options.mapping`, and the rest into a file without a name.
async fn store(
    body: Body,
    map_bytes: usize,
    bytes_max: u64,
    options: &mut Options,
) -> Result<File, Error> {
    let no_space = |error: std::io::Error| api_error(transfer::Error::Scratch(error.to_string()));
    let mut file =
        tokio::fs::File::from_std(tempfile::tempfile_in(&options.scratch).map_err(no_space)?);
    let (mut body, mut size) = (body.into_data_stream(), 0);
    let ended_early = || Error::bad_request("the upload was interrupted: send the export again");
    while let Some(piece) = timeout(UPLOAD_STALL_TIMEOUT, body.next())
        .await
        .map_err(|_| ended_early())?
    {
        let mut piece = piece.map_err(|_| ended_early())?;
        if map_bytes > 0 {
            let mapping = options.mapping.get_or_insert_default();
            let length = piece.len().min(map_bytes - mapping.len());
            mapping.extend_from_slice(&piece.split_to(length));
        }
        size += piece.len() as u64;
        if size > bytes_max {
            return Err(too_large(bytes_max));
        }
        file.write_all(&piece).await.map_err(no_space)?;
    }
    file.flush().await.map_err(no_space)?;
    Ok(file.into_std().await)
}

fn too_large(bytes_max: u64) -> Error {
    let mib = bytes_max >> 20;
    Error::new(
        TooLarge,
        format!(
            "this gateway accepts exports of up to {mib} MiB: ask an operator to run \
             `chatterbox import` or to raise import_mib"
        ),
    )
}

fn run(
    link: &Link,
    export: File,
    options: &Options,
    params: &ImportParams,
    pieces: &Pieces,
) -> Result<ImportReport, transfer::Error> {
    let mut told: Option<(Instant, ImportProgress)> = None;
    let mut watcher = |progress: ImportProgress| {
        if told.is_some_and(|(at, last)| {
            last.step == progress.step && at.elapsed() < IMPORT_PROGRESS_PAUSE
        }) && !pieces.is_closed()
        {
            return Ok(());
        }
        told = Some((Instant::now(), progress));
        send(
            pieces,
            &ImportUpdate {
                progress: Some(progress),
                ..ImportUpdate::default()
            },
        )
    };
    let mut ask_owner = |OwnerQuestion { candidates, .. }| {
        if params.ask_owner {
            let is_unanswered = params.owner.is_none() && !candidates.is_empty();
            let update = ImportUpdate {
                candidates: Some(candidates),
                ..ImportUpdate::default()
            };
            send(pieces, &update)?;
            if is_unanswered && options.mode == Mode::Import {
                return Err(transfer::Error::Input(
                    "owner: pass the id of the candidate who is you, or an empty value".to_owned(),
                ));
            }
        }
        Ok(params.owner.clone().filter(|id| !id.is_empty()))
    };
    let input = Input::File(export);
    let finished = import::run(link, input, options, &mut watcher, &mut ask_owner)?;
    let mut findings = Vec::new();
    // Frequent findings would push lost messages out of the list.
    let rank = |finding: &ImportFinding| match finding.reason {
        _ if finding.lost_messages > 0 => 0,
        _ if finding.is_harmless() => 3,
        DeletedHere | FileNotIncluded => 2,
        _ => 1,
    };
    for wanted in 0..=3 {
        finished.each_finding(|finding| {
            let is_wanted = rank(&finding) == wanted && findings.len() < IMPORT_FINDINGS_MAX;
            findings.extend(is_wanted.then_some(finding));
            Ok(())
        })?;
    }
    Ok(ImportReport {
        findings,
        ..finished.report
    })
}

fn send(pieces: &Pieces, update: &ImportUpdate) -> Result<(), transfer::Error> {
    let mut line = serde_json::to_vec(update).map_err(std::io::Error::from)?;
    line.push(b'\n');
    pieces
        .blocking_send(Ok(line.into()))
        .map_err(|_| transfer::Error::Stopped)
}
