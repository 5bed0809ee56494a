//! Prepares a restore from a replica that has survived the loss of its cluster's quorum.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use archive::{Report, Survivor};
use cluster_client::backup::work::WorkDirectory;
use cluster_client::remote;
use cluster_client::terminal::{Output, counted};
use futures_util::future::join_all;
use serde_json::json;

use super::args::RestoreArgs;
use super::new_cluster::OldCluster;
use super::prepared::{Prepared, lost_since};

/// Timeout for connecting to a voter.
const CONNECT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(1);

const MISSING_FILES: &str = "This replica's disk has no intact copy of these files. Copy \
    them from another replica or a backup: see docs/runbooks/data-lost.md";

/// The state of a voter of the lost cluster.
struct VoterStatus {
    node: u64,
    address: String,
    /// Result of the status request, as text.
    result: String,
    is_alive: bool,
}

pub(super) async fn require_no_quorum(report: &Report, output: &mut Output) -> anyhow::Result<()> {
    let voters = check_voters(report).await;
    output.line("Voters:")?;
    for voter in &voters {
        output.line(&format!(
            "  r{}  {}  {}",
            voter.node, voter.address, voter.result
        ))?;
    }
    let alive = voters.iter().filter(|voter| voter.is_alive).count();
    ensure!(
        alive * 2 <= voters.len(),
        "{alive} of {} voters respond, which is a majority, so there is nothing to restore; see \
         chatterbox status",
        voters.len()
    );
    Ok(output.line(
        "If other voters are left, restore the one whose last slot is the highest: --dry-run shows it. Never start \
         the old voters again, because they would continue the old cluster.",
    )?)
}

pub(super) fn prepare(
    survivor: Survivor,
    args: &RestoreArgs,
    output: &mut Output,
) -> anyhow::Result<Prepared> {
    let report = survivor.report().clone();
    output.line(&summary(&report))?;
    let work = WorkDirectory::create(args.work.as_deref())?;
    let survivor = rehearse(survivor, work.path())?;
    let (source, skipped) = survivor.export_state(work.path())?;
    for failure in skipped {
        output.line(&format!(
            "LEFT OUT: {failure}. The cause is a bug, or corruption in this replica's state."
        ))?;
    }
    let losses = source.losses()?;
    for line in &losses.state {
        output.line(&format!("LOST: {line}"))?;
    }
    if !losses.files.is_empty() && !report.directory.join(archive::BUCKET_FILE).exists() {
        for line in &losses.files {
            output.line(&format!("MISSING: {line}"))?;
        }
        output.line(MISSING_FILES)?;
    }
    Ok(Prepared {
        source,
        cluster: report.cluster_id,
        later: None,
        is_current: false,
        archive: None,
        origin: json!({ "survivor": report }),
        old: OldCluster {
            cluster_name: report.cluster_name,
            shard: report.shard,
            restore_generation: report.restore_generation,
        },
        work: vec![work],
    })
}

/// Lets child processes find the steps that panic, which the export then leaves out.
fn rehearse(survivor: Survivor, scratch: &Path) -> anyhow::Result<Survivor> {
    let accepted = survivor.report().clone();
    let directory = &accepted.directory;
    // The children need the lock of the directory.
    drop(survivor);
    let mut child = Command::new(std::env::current_exe().context("cannot locate this binary")?);
    child
        .args(["rehearse-rescue", "--"])
        .arg(directory)
        .arg(scratch);
    archive::find_panics(&mut child, directory, scratch)?;
    let survivor = Survivor::open(directory)?;
    ensure!(
        *survivor.report() == accepted,
        "{} has changed during the restore: keep its replica stopped, and try again",
        directory.display()
    );
    Ok(survivor)
}

/// Requests the status of all voters at their last known addresses. A voter is dead if it is quarantined,
/// or if another node responds there, for example a replica that lost its disk.
async fn check_voters(report: &Report) -> Vec<VoterStatus> {
    let voters = report.voters.iter().map(|voter| async move {
        let (result, is_alive) = if voter.node == report.node {
            // A replica that has lost writes can never vote again. Other damage needs another voter.
            let is_intact = report.log_damage.is_none() && !report.is_state_damaged;
            let can_repair = is_intact || report.voters.len() > 1;
            (
                "this replica".to_owned(),
                report.lost_writes.is_none() && can_repair,
            )
        } else if voter.address.is_empty() {
            ("unknown address".to_owned(), false)
        } else {
            match remote::status(&voter.address).await {
                Ok(status)
                    if status.phase() == proto::v1::get_status_response::Phase::Quarantined =>
                {
                    ("quarantined".to_owned(), false)
                }
                Ok(status)
                    if status.cluster_id == report.cluster_id.to_string()
                        && status.node == voter.node =>
                {
                    (format!("responds; decided {}", status.decided), true)
                }
                Ok(_) => ("another replica responds at its address".to_owned(), false),
                // Something accepts connections there but rejects the request, for example a
                // replica with TLS if no certificate was given. It must not count as dead.
                Err(error) if accepts_connections(&voter.address).await => (
                    format!("reachable, but the status request failed ({error:#}); see --tls"),
                    true,
                ),
                Err(error) => (format!("{error:#}"), false),
            }
        };
        VoterStatus {
            node: voter.node,
            address: voter.address.clone(),
            result,
            is_alive,
        }
    });
    join_all(voters).await
}

async fn accepts_connections(address: &str) -> bool {
    let connecting = tokio::net::TcpStream::connect(address);
    let connected = tokio::time::timeout(CONNECT_TIMEOUT, connecting).await;
    matches!(connected, Ok(Ok(_)))
}

fn summary(report: &Report) -> String {
    let mut lines = vec![format!(
        "r{} has everything up to slot {}, including {} that may not have been acknowledged. {}",
        report.node,
        report.taken_up_to,
        counted(report.undecided_taken, "log entry", "log entries"),
        lost_since(report.last_row_ms)
    )];
    if report.voters.iter().all(|voter| voter.node != report.node) {
        lines.push("It is not a voter, so a remaining voter may have more data.".to_owned());
    }
    if let Some(damage) = report.log_damage {
        let mut line = format!(
            "THE LOG IS DAMAGED at slot {}: slots {} to {} are left out.",
            damage.slot,
            report.taken_up_to + 1,
            damage.last_slot
        );
        if damage.decided > report.taken_up_to {
            line += &format!(" Those up to slot {} were decided.", damage.decided);
        }
        lines.push(
            line + " Their messages and other changes are lost, even if they were acknowledged.",
        );
    }
    if let Some(evidence) = &report.lost_writes {
        lines.push(format!(
            "WRITES ARE MISSING: messages after slot {} may be lost, even if this replica \
             acknowledged them. If you still have its log.db-wal, put that file back and start the \
             replica instead. The finding: {evidence}.",
            report.taken_up_to
        ));
    }
    lines.join("\n")
}
