//! `chatterbox import`.

use std::fs::File;
use std::io::Read as _;
use std::process::ExitCode;

use anyhow::Context as _;
use cluster_client::terminal::Output;
use cluster_client::{leader, owner};
use content::csv;
use proto::v1::RestoreUserAccessRequest;
use proto::v1::restore_user_access_request::Change;
use tokio::runtime::Handle;
use tokio::task::block_in_place;
use transfer::Format;
use transfer::import::{self, Fetcher, Input, Mode, Options};
use transfer::limits::MAPPING_BYTES_MAX;

use super::args::{ImportArgs, ImportCommand, LinksArgs};
use super::bar::Bar;
use super::operator::Operator;
use super::report;
use crate::user;
use crate::user::errors::explain;

pub(crate) fn run(command: ImportCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    block_in_place(|| match command {
        ImportCommand::Slack(args) => history(Format::Slack, args, output),
        ImportCommand::Mattermost(args) => history(Format::Mattermost, args, output),
        ImportCommand::Links(args) => links(&args, output),
    })
}

fn history(format: Format, args: ImportArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let mut mapping = None;
    if let Some(path) = &args.map {
        let read = File::open(path).and_then(|file| {
            file.take(MAPPING_BYTES_MAX as u64 + 1)
                .read_to_end(mapping.insert(Vec::new()))
        });
        read.with_context(|| format!("cannot read the mapping file {}", path.display()))?;
    }
    // With a fetcher, a check reports a linked file as an entry that the next import would add.
    let fetches = !(args.no_fetch_files || args.check && args.allow_missing);
    let fetcher =
        fetches.then(|| Fetcher::new(outgoing::Outgoing::new(&args.allow_network, args.proxy)));
    let options = Options {
        format,
        mode: match (args.check, args.dry_run) {
            (true, _) => Mode::Check,
            (_, true) => Mode::DryRun,
            _ => Mode::Import,
        },
        source: args.source.unwrap_or_default(),
        mapping,
        owner: None,
        keep_roles: args.keep_roles,
        public_teams: args.public_team,
        is_latest: args.latest,
        fetcher: fetcher.transpose()?,
        allows_missing: args.allow_missing,
        file_bytes_max: args.file_mib << 20,
        total_bytes_max: 0,
        scratch: args.scratch.unwrap_or_else(std::env::temp_dir),
    };
    let (cluster, mut bar) = (Operator::connect(&args.cluster)?, Bar::new());
    let finished = import::run(
        &cluster,
        Input::Path(&args.export),
        &options,
        &mut |progress| {
            bar.show(progress);
            Ok(())
        },
        &mut |question| super::owner::answer(question, args.owner.as_deref(), options.mode),
    )?;
    drop(bar);
    let status = if finished.report.missing > 0 && options.mode != Mode::DryRun {
        ExitCode::FAILURE
    } else {
        ExitCode::SUCCESS
    };
    let printed = match args.json {
        true => report::json(&finished, output),
        false => report::text(&finished, &options, output).and_then(|()| {
            let has_owner = async { owner::exists(leader::connect(&args.cluster).await?).await };
            match Handle::current().block_on(has_owner) {
                Ok(false) if options.mode == Mode::Import => Ok(output.line(owner::MISSING)?),
                _ => Ok(()),
            }
        }),
    };
    match printed {
        // A reader such as `head` must not turn a failed check into a success.
        Err(transfer::Error::Output(error)) if error.kind() == std::io::ErrorKind::BrokenPipe => {
            Ok(status)
        }
        printed => Ok(printed.map(|()| status)?),
    }
}

fn links(args: &LinksArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let (page, _) = user::page_of(args.url.as_deref(), &args.cluster)?;
    let cluster = Operator::connect(&args.cluster)?;
    let people = transfer::unclaimed(transfer::outline(&cluster, "")?);
    let runtime = Handle::current();
    let mut leader = runtime.block_on(leader::connect(&args.cluster))?;
    output.line("name,email,link")?;
    for person in people {
        let (link, hash) = user::password_link(&page);
        let request = RestoreUserAccessRequest {
            name: person.name.clone(),
            change: Some(Change::PasswordLink(hash)),
        };
        runtime
            .block_on(leader.restore_user_access(request))
            .map_err(explain)?;
        output.line(
            &[csv::text(&person.name), csv::text(&person.address), link]
                .map(|cell| csv::quoted(&cell))
                .join(","),
        )?;
    }
    Ok(ExitCode::SUCCESS)
}
