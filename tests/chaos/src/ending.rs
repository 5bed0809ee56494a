//! The last steps of a run, with the commands of an operator: the deep check of all replicas, and a
//! backup whose restore is compared with the cluster.

mod tables;

use std::path::Path;

use anyhow::{Context as _, Result, bail, ensure};
use scenarios::cluster::status_at;
use scenarios::process::chatterctl;
use scenarios::{Local, ports};
use tokio::task::block_in_place;
use tokio::time::{Instant, sleep};

use self::tables::Tables;
use crate::environment::{Endpoint, Environment};
use crate::limits::{BACKUP_ATTEMPTS, FETCH_TIMEOUT, STATUS_INTERVAL};
use crate::progress::RunLog;
use crate::record::Violation;

/// Expects a healthy cluster without load. Leaves the output of the deep check in `folder`.
pub async fn check<G: Environment>(environment: &G, folder: &Path, log: &RunLog) -> Vec<Violation> {
    let replicas = environment.replicas();
    log.line("verifying all data of all replicas");
    let checked = deep_check(&replicas, folder).await;
    log.line("restoring a backup, to compare it");
    let restored = Box::pin(restore_backup(environment, &replicas, folder)).await;
    let mut violations = Vec::new();
    for (kind, result) in [("damaged", checked), ("not restored", restored)] {
        match result {
            Ok(words) => log.line(&format!("verified  {words}")),
            Err(error) => violations.push(Violation {
                kind: kind.to_owned(),
                words: format!("{error:#}"),
            }),
        }
    }
    violations
}

async fn deep_check(replicas: &[Endpoint], folder: &Path) -> Result<String> {
    wait_for_chunks(replicas).await?;
    let (output, is_whole) = on_cluster(&["verify", "--deep"], replicas).await?;
    std::fs::write(folder.join("verify.txt"), &output)?;
    ensure!(is_whole, "{output}");
    // The command also succeeds if a replica does not respond.
    let count = replicas.len();
    let all = format!("{count} replicas: logs and states are equal");
    ensure!(
        count == 1 || output.contains(&all),
        "not all {count} replicas were checked: {output}"
    );
    Ok(format!("no damage and no difference in {count} replicas"))
}

/// Fails with the output of the deep check if it finds damage or a difference.
pub(crate) async fn verify(replicas: &[Endpoint]) -> Result<()> {
    let (output, is_whole) = on_cluster(&["verify", "--deep"], replicas).await?;
    ensure!(is_whole, "{output}");
    Ok(())
}

/// Waits until no replica fetches chunks. One that was down during uploads lacks them at its start.
async fn wait_for_chunks(replicas: &[Endpoint]) -> Result<()> {
    let deadline = Instant::now() + FETCH_TIMEOUT;
    for replica in replicas {
        loop {
            let status = status_at(&replica.address).await;
            let lacking = status.map(|status| (status.missing_chunks, status.unavailable_chunks));
            if matches!(lacking, Ok((0, 0))) {
                break;
            }
            ensure!(
                Instant::now() < deadline,
                "{} lacks chunks after {FETCH_TIMEOUT:?} (missing, unavailable): {lacking:?}",
                replica.name
            );
            sleep(STATUS_INTERVAL).await;
        }
    }
    Ok(())
}

/// Restores a backup as a new cluster. Its state must have the rows of the original, and it must
/// start and pass the deep check, which reads every file.
async fn restore_backup<G: Environment>(
    environment: &G,
    replicas: &[Endpoint],
    folder: &Path,
) -> Result<String> {
    let original = replicas.first().context("there is no replica")?;
    for _ in 0..BACKUP_ATTEMPTS {
        let work = tempfile::tempdir_in(folder)?;
        let (backup, data) = (work.path().join("backup"), work.path().join("restored"));
        let state = data.join("r1/state.db");
        let (backup, data) = (backup.display().to_string(), data.display().to_string());
        let original_state = environment.data_dir(&original.name).await?.join("state.db");
        checker::commit_state(&original.address).await?;
        let before = block_in_place(|| Tables::read(&original_state))?;
        let (output, is_made) = on_cluster(&["backup", &backup], replicas).await?;
        ensure!(is_made, "backup: {output}");
        checker::commit_state(&original.address).await?;
        let after = block_in_place(|| Tables::read(&original_state))?;
        let port = ports::block(24).to_string();
        let place = ["--data", data.as_str(), "--replicas", "1", "--port", &port];
        succeed(
            &[
                &["restore", backup.as_str(), "--keep-access"][..],
                &place[..],
            ]
            .concat(),
        )
        .await?;
        let restored = block_in_place(|| Tables::read(&state))?;
        // A backup records its start and its end in the log. Gateways write
        // without clients, too, for example to renew the lease for jobs.
        if after.slot > before.slot + 2 || !(before.slot..=after.slot).contains(&restored.slot) {
            continue;
        }
        let rows = restored.require_between([&before, &after])?;
        let checked = start_and_verify(Path::new(&data)).await;
        checked.context("the restored cluster")?;
        return Ok(format!(
            "the restored cluster has all {rows} rows of slot {} and all files",
            restored.slot
        ));
    }
    bail!("the log grew without load during each of {BACKUP_ATTEMPTS} backups")
}

async fn start_and_verify(data: &Path) -> Result<()> {
    let mut cluster = Local::up_from(data).await?;
    cluster.skip_deep_check();
    cluster.succeed(&["verify", "--deep"]).await?;
    cluster.succeed(&["down"]).await
}

/// Runs `chatterctl` for the cluster. It gets the address of each replica, because those that the
/// replicas advertise may be names that only containers can resolve.
async fn on_cluster(command: &[&str], replicas: &[Endpoint]) -> Result<(String, bool)> {
    let mut args = command.to_vec();
    for replica in replicas {
        args.extend(["--replica", replica.address.as_str()]);
    }
    chatterctl(&args).await
}

pub(crate) async fn succeed(args: &[&str]) -> Result<()> {
    let (output, has_succeeded) = chatterctl(args).await?;
    ensure!(has_succeeded, "chatterbox {}: {output}", args.join(" "));
    Ok(())
}
