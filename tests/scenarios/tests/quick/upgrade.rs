//! Programs of this version on data of an older one: nothing is lost, and people go on where they
//! were.

mod integrations;
mod people;
mod sign_in;
mod slack_bot;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::process::chatterctl;
use scenarios::upgrade::Outside;
use scenarios::upgrade::{self, Formats, Seen};
use scenarios::{Cluster, ports};
use serde_json::Value;
use tempfile::TempDir;

const SOON: Duration = Duration::from_secs(30);

/// Declares one test for each use of a fixture, and lists the fixtures.
macro_rules! fixtures {
    ($($test:ident: $check:ident($fixture:literal),)*) => {
        const TESTED: &[&str] = &[$($fixture),*];
        $(
            #[tokio::test(flavor = "multi_thread")]
            async fn $test() -> Result<()> {
                let path = upgrade::folder().join(concat!($fixture, ".tar.gz"));
                let (directory, seen) = upgrade::unpack(&path)?;
                Box::pin($check(directory, seen)).await
            }
        )*
    };
}

fixtures! {
    opens_the_data_of_34fe70b: opens("state7-log2"),
    restores_the_backup_of_34fe70b: restores("state7-log2"),
    opens_the_data_of_2925fb2b: opens("state14-log2"),
    restores_the_backup_of_2925fb2b: restores("state14-log2"),
    revives_the_condemned_cluster_of_2925fb2b: revives("state14-log2-condemned"),
    revives_the_quarantined_cluster_of_2925fb2b: revives("state14-log2-quarantined"),
    opens_the_data_of_07c3d153: opens("state20-log2"),
    restores_the_backup_of_07c3d153: restores("state20-log2"),
    opens_the_data_of_6904fd17: opens("state23-log2"),
    restores_the_backup_of_6904fd17: restores("state23-log2"),
    opens_the_data_of_8b6d1bbb: opens("state26-log2"),
    restores_the_backup_of_8b6d1bbb: restores("state26-log2"),
    opens_the_current_data: opens("state27-log2"),
    restores_the_current_backup: restores("state27-log2"),
}

#[test]
fn tests_every_fixture() -> Result<()> {
    let path = |name: &&str| upgrade::folder().join(format!("{name}.tar.gz"));
    let tested: BTreeSet<_> = TESTED.iter().map(path).collect();
    assert_eq!(BTreeSet::from_iter(upgrade::kept()?), tested);
    Ok(())
}

/// Every session is still one, every answer that was given is given again, the integrations work,
/// every password signs in, and the chat goes on while one replica after the other is restarted. One
/// replica applies the end of the log with this program, the others had done so with theirs.
async fn opens(directory: TempDir, seen: Seen) -> Result<()> {
    let mut cluster = Cluster::start_from(directory, upgrade::REPLICAS).await?;
    let _outside = uses_everything(&mut cluster, &seen).await?;
    restart_each_replica(&mut cluster, &seen).await?;
    ends_well(&mut cluster, &[]).await
}

/// The same for a new cluster that is made from the backup.
async fn restores(directory: TempDir, mut seen: Seen) -> Result<()> {
    // Public rooms are readable without joining only in teams created with 1.0.0 or later.
    let was_readable = Formats::of(&directory.path().join("replica1"))?.state >= 23;
    let backup = directory.path().join(upgrade::BACKUP);
    let manifest: Value = serde_json::from_slice(&std::fs::read(backup.join("backup.json"))?)?;
    people::forget_after(&mut seen, manifest["slot"].as_u64().context("a slot")?);
    people::forget_missing_audit_entry(&mut seen, &backup)?;
    seen.expect_audit_entry("cluster_restored");
    let mut cluster = Cluster::start_from(restore(&backup).await?, 1).await?;
    let _outside = uses_everything(&mut cluster, &seen).await?;
    let owner = people::with_session(&cluster.gateway_urls[0], &seen.people[0]);
    let team = owner.get("/api/v1/team").await?;
    ensure!(
        (team["public_rooms_readable"] == true) == was_readable,
        "the restore has changed who can read public rooms"
    );
    ends_well(&mut cluster, &[]).await
}

/// The replicas have replaced their states in a loop, and have then stopped at a log entry that their
/// program could not apply. They start without a manual step.
async fn revives(directory: TempDir, mut seen: Seen) -> Result<()> {
    let mut condemned = Vec::new();
    for index in 0..upgrade::REPLICAS {
        let data = directory.path().join(format!("replica{}", index + 1));
        ensure!(
            data.join("state.db.damaged").exists(),
            "r{} has not looped",
            index + 1
        );
        condemned.extend(data.join("state.db.condemned").exists().then_some(index));
    }
    let mut cluster = Cluster::start_from(directory, upgrade::REPLICAS).await?;
    cluster.equal_chains(&cluster.all(), SOON).await?;
    // An admin has signed in as this account, which was a fault of that release.
    let taken_over = seen.people.pop_if(|person| person.name == "Reminders");
    let taken_over = taken_over.context("the session of the account Reminders")?;
    let answer = people::with_session(&cluster.gateway_urls[0], &taken_over)
        .get("/api/v1/me")
        .await;
    ensure!(
        format!("{answer:?}").contains("401 Unauthorized"),
        "{answer:?}"
    );
    uses_everything(&mut cluster, &seen).await?;
    restart_each_replica(&mut cluster, &seen).await?;
    ends_well(&mut cluster, &condemned).await
}

/// Returns the directory of a new cluster with one replica.
async fn restore(backup: &Path) -> Result<TempDir> {
    let new = TempDir::new()?;
    let data = new.path().join("replica1");
    let voter = format!("{}=127.0.0.1:{}", data.display(), ports::free());
    let args = [
        "restore",
        &backup.to_string_lossy(),
        "--keep-access",
        "--voter",
        &voter,
    ];
    let (said, done) = chatterctl(&args).await?;
    ensure!(done, "{args:?}: {said}");
    Ok(new)
}

/// Returns the servers that the gateway calls, which have to outlive it.
async fn uses_everything(cluster: &mut Cluster, seen: &Seen) -> Result<Option<Outside>> {
    let base = cluster.gateway_urls[0].clone();
    let mut outside = match &seen.integrations {
        Some(stored) => Some(integrations::serve(cluster, stored).await?),
        None => None,
    };
    // Reading comes first: a sign-in deletes the audit entries that are older than a year.
    people::see_all(&base, seen).await?;
    if let (Some(stored), Some(outside)) = (&seen.integrations, &mut outside) {
        let owner = people::with_session(&base, &seen.people[0]);
        integrations::work(&base, &owner, stored, outside).await?;
    }
    if let Some(stored) = &seen.assistant {
        let owner = people::with_session(&base, &seen.people[0]);
        slack_bot::goes_on(&base, &owner, stored).await?;
    }
    people::go_on(&base, seen).await?;
    sign_in::works(&base, seen).await?;
    let export = cluster.directory().join(upgrade::EXPORT);
    if export.exists() {
        let import = [
            "import",
            "slack",
            "--allow-missing",
            &export.to_string_lossy(),
        ];
        let (report, is_done) = cluster.ctl_json(&import).await?;
        let added = report["added"].as_object().context("what was added")?;
        ensure!(
            is_done && added.values().all(|count| *count == 0),
            "the import has forgotten its keys: {report}"
        );
    }
    Ok(outside)
}

async fn restart_each_replica(cluster: &mut Cluster, seen: &Seen) -> Result<()> {
    let mut owner = people::with_session(&cluster.gateway_urls[0], &seen.people[0]);
    for index in cluster.all() {
        cluster.replicas[index].process.stop(SOON)?;
        cluster.replicas[index].process.restart()?;
        cluster
            .until(index, SOON, |status| status.admitted && status.leader != 0)
            .await?;
        let text = format!("r{} is back", index + 1);
        owner.send_until_acked(1, &text, SOON).await?;
    }
    Ok(())
}

/// The replicas have equal logs and states, none has found damage, and a fixture of their formats is
/// kept. A replica checks its messages at each start. Those in `condemned` had a state that was
/// marked as damaged, which they report once.
async fn ends_well(cluster: &mut Cluster, condemned: &[usize]) -> Result<()> {
    cluster.equal_chains(&cluster.all(), SOON).await?;
    if cluster.replicas.len() > 1 {
        let (said, equal) = cluster.ctl(&["verify"]).await?;
        ensure!(equal, "verify: {said}");
    }
    cluster.stop()?;
    for (index, replica) in cluster.replicas.iter().enumerate() {
        let output = replica.process.output();
        let reports: Vec<_> = output
            .lines()
            // The migration of a state that is taken back names its file.
            .filter(|line| line.replace("state.db.damaged", "").contains("damaged"))
            .collect();
        ensure!(
            reports.len() <= usize::from(condemned.contains(&index)),
            "r{} calls its data damaged:\n{}",
            index + 1,
            reports.join("\n")
        );
        let formats = Formats::of(&replica.data)?;
        ensure!(
            formats.path().exists(),
            "{formats:?}: no data of these formats are kept; `cargo run -p scenarios --features \
             tools --bin fixture` makes {}",
            formats.path().display()
        );
    }
    Ok(())
}
