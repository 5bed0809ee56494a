//! `chatterbox archive list`: shows the points that can be restored.

use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use cluster_client::backup::keys::IdentityArgs;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::terminal::{Output, table};
use proto::v1::{AuditAction, AuditEntry};

use super::recovery::catalog::{Catalog, History, Span, TimelineArgs};
use super::recovery::inputs::Recovery;
use super::recovery::target::{Target, format_time};
use crate::interrupt::interruptible;

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Archive directory, or s3://BUCKET/FOLDER.
    #[arg(value_name = "ARCHIVE")]
    archive: String,
    #[command(flatten)]
    timeline: TimelineArgs,
    /// Also list the newest audit log entries, with their IDs for `restore --before-audit`.
    #[arg(long, requires = "identity")]
    audit: bool,
    /// Maximum number of audit log entries.
    #[arg(long, value_name = "N", default_value_t = 50, requires = "audit")]
    limit: u32,
    #[command(flatten)]
    identity: IdentityArgs,
    /// Directory for temporary decrypted data [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    work: Option<PathBuf>,
}

pub(super) async fn run(args: &ListArgs, output: &mut Output) -> anyhow::Result<()> {
    let catalog = Catalog::read(&args.archive, &args.timeline).await?;
    for history in &catalog.histories {
        print_spans(history, output).await?;
    }
    if !args.audit {
        return Ok(());
    }
    ops::process::unmap_large_blocks();
    let work = WorkDirectory::create(args.work.as_deref())?.outside(&args.archive)?;
    let recovery = Recovery {
        history: catalog.choose(Target::Latest)?,
        identities: &args.identity.load()?.context("--audit needs --identity")?,
        work: work.path(),
    };
    let latest = interruptible(recovery.replay(Target::Latest)).await?;
    if let Some(problem) = &latest.problem {
        Output::stderr_line(&format!("warning: {problem}"));
    }
    let entries = audit_table(&latest.state.audit_up_to(u64::MAX, args.limit)?);
    Ok(output.line(&format!(
        "\nAudit log up to {}, newest first:\n{entries}",
        latest.point
    ))?)
}

/// Returns whether the log reaches the newest point without a gap after the last base backup.
pub(super) async fn print_spans(history: &History, output: &mut Output) -> anyhow::Result<bool> {
    output.line(&format!(
        "Timeline {} ({})\n  Base backups: {}",
        history.timeline,
        history.origin,
        history.bases.len()
    ))?;
    let mut is_complete = false;
    let monthly = history.monthly().await?;
    for Span { first, last } in history.spans().await? {
        if monthly.contains(&first) {
            output.line(&format!("  Restorable: {first}, a monthly base backup"))?;
            is_complete = first.slot >= history.newest.slot;
            continue;
        }
        output.line(&format!("  Restorable: {first} to {last}"))?;
        is_complete = last.slot >= history.newest.slot;
        if !is_complete {
            output.line(&format!("  {}", history.describe_gap(last.slot).await?))?;
        }
    }
    Ok(is_complete)
}

pub(crate) fn audit_table(entries: &[AuditEntry]) -> String {
    let row = |entry: &AuditEntry| {
        let record = entry.record.clone().unwrap_or_default();
        let author = match entry.author_name.as_str() {
            "" if record.by_operator => "(operator)",
            "" => "-",
            name => name,
        };
        let action = record
            .action()
            .as_str_name()
            .trim_start_matches("AUDIT_ACTION_");
        let detail = match (record.action(), record.detail.parse()) {
            (AuditAction::ClusterRestored, Ok(time_ms)) => format_time(time_ms),
            _ => record.detail.clone(),
        };
        let details = [
            &entry.user_name,
            &entry.room_name,
            &record.group,
            &record.provider,
            &detail,
        ];
        let details: Vec<_> = details
            .into_iter()
            .filter(|text| !text.is_empty())
            .cloned()
            .collect();
        // Text from users must not control the terminal.
        vec![
            entry.id.to_string(),
            format_time(entry.timestamp_ms),
            author.replace(char::is_control, " "),
            action.to_lowercase(),
            details.join(", ").replace(char::is_control, " "),
        ]
    };
    let rows: Vec<_> = entries.iter().map(row).collect();
    table(&["ID", "TIME", "AUTHOR", "ACTION", "DETAILS"], &rows, &[])
}
