//! Writes the fixtures of a cluster that two bugs of release 2925fb2b have stopped.
//!
//! After a reminder has fired, each replica of that release calls its state damaged at every start
//! and replaces it in a loop, which also compacts its log. A reminder of the account "Reminders"
//! itself is a log entry that none of them can apply: each condemns its state and ends. One that
//! gets a snapshot after its restart meets the entry again, and sooner or later is quarantined.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use proto::v1::get_status_response::Phase;
use serde_json::json;
use tokio::time::{Instant, sleep};
use wire::{Account, ask};

use super::conversation::{NAMES, PASSWORD, arrive, said};
use super::make::{pack, read_view};
use super::{REPLICAS, SOON, Seen, folder, integrations};
use crate::client::GENERAL;
use crate::{Client, Cluster};

const WITHIN: Duration = Duration::from_secs(25);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How the cluster of a fixture has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// All replicas have condemned their states, so none can offer a snapshot.
    Condemned,
    /// A majority is quarantined.
    Quarantined,
}

/// Needs the programs of 2925fb2b, and returns the path of the fixture.
///
/// # Errors
/// When the programs do not have these bugs. Also when the cluster ends in another way, which depends
/// on timing: then try again.
pub async fn make(programs: &Path, end: End) -> Result<PathBuf> {
    let mut cluster = Cluster::start_of(Some(programs), REPLICAS, &[], &[]).await?;
    let base = cluster.gateway_urls[0].clone();
    let (seen, bot) = fire_a_reminder(&base).await?;
    for replica in &mut cluster.replicas {
        replica.process.stop(SOON)?;
        replica.process.restart()?;
    }
    let deadline = Instant::now() + WITHIN;
    let has_looped = |data: &Path| data.join("state.db.damaged").exists();
    while !cluster.replicas.iter().all(|one| has_looped(&one.data)) {
        poll(&cluster, deadline, "a replica does not loop").await?;
    }

    let fatal = json!({"text": "stop everything", "at_ms": 1});
    let request =
        tokio::spawn(async move { ask(&base, &bot.token, "POST", "reminders", fatal).await });
    run_until(&mut cluster, end, deadline).await?;
    request.await??;
    for replica in &mut cluster.replicas {
        replica.process.kill();
        delay_snapshot(&replica.data, false);
    }
    let path = folder().join(format!("state14-log2-{end:?}.tar.gz").to_lowercase());
    pack(&cluster, &seen, &path)?;
    Ok(path)
}

/// Restarts replicas that have met the fatal entry until the cluster has come to this end.
async fn run_until(cluster: &mut Cluster, end: End, deadline: Instant) -> Result<()> {
    loop {
        let phases = delay_snapshots(cluster).await;
        let quarantined = phases.iter().filter(|phase| **phase == Phase::Quarantined);
        let mut ended = cluster.all();
        ended.retain(|&index| !cluster.replicas[index].process.is_running());
        let restarts = match end {
            End::Condemned if ended.len() == REPLICAS => return Ok(()),
            // A leader often ends before its followers learn of the commit, and the last one needs
            // a quorum for that.
            End::Condemned => usize::from(ended.len() == REPLICAS - 1),
            End::Quarantined if quarantined.count() > REPLICAS / 2 => return Ok(()),
            End::Quarantined => ended.len(),
        };
        for &index in &ended[..restarts] {
            let replica = &mut cluster.replicas[index];
            delay_snapshot(&replica.data, false);
            replica.process.restart()?;
        }
        poll(cluster, deadline, &format!("the replicas are {phases:?}")).await?;
    }
}

/// Returns what two users and the account "Reminders" see afterwards, and a session of that account.
async fn fire_a_reminder(base: &str) -> Result<(Seen, Account)> {
    let (mut anna, owner) = arrive(base, NAMES[0], Some(PASSWORD)).await?;
    let (mut ben, member) = arrive(base, NAMES[1], Some(PASSWORD)).await?;
    said(&mut anna, GENERAL, "before the reminder").await?;
    let content = "What comes next".to_owned();
    let file = ben
        .send_file(GENERAL, "plan.txt", content.as_bytes())
        .await?;
    let room = integrations::remind(base, &anna).await?;
    said(&mut ben, GENERAL, "after the reminder").await?;

    let history = anna.whole_history(room).await?;
    let id = &history.last().context("the reminder")?["author"]["id"];
    let (path, reset) = (
        format!("people/{id}/password"),
        json!({"password": PASSWORD}),
    );
    ask(base, &owner.token, "POST", &path, reset).await?;
    let bot = Account::sign_in(&[base.to_owned()], "Reminders", PASSWORD, SOON).await?;

    let paths = ["me", "people", "reminders", "rooms", "unread"].map(str::to_owned);
    let mut seen = Seen {
        files: vec![(file, content)],
        ..Seen::default()
    };
    for (name, client, account, rooms) in [
        (NAMES[0], &anna, &owner, vec![GENERAL, room]),
        (NAMES[1], &ben, &member, vec![GENERAL]),
    ] {
        let mut person = read_view(client, account, name, &rooms, &paths).await?;
        person.password = Some(PASSWORD.to_owned());
        seen.people.push(person);
    }
    // This view has no reminder and one room. It is right again once the fatal reminder is consumed
    // without a message.
    let client = Client::with(base, bot.clone());
    let view = read_view(&client, &bot, "Reminders", &[], &paths).await?;
    seen.people.push(view);
    Ok((seen, bot))
}

/// With a state this small the loop is faster than an election, and nothing is committed. This holds
/// each member in its round, as the transfer of a large state does, and releases all other replicas.
/// Returns the phases of those that answer.
async fn delay_snapshots(cluster: &Cluster) -> Vec<Phase> {
    let mut phases = Vec::new();
    for (index, replica) in cluster.replicas.iter().enumerate() {
        let phase = cluster
            .status(index)
            .await
            .ok()
            .map(|status| status.phase());
        delay_snapshot(&replica.data, phase == Some(Phase::Member));
        phases.extend(phase);
    }
    phases
}

/// A snapshot cannot arrive while a directory has the name of its file.
fn delay_snapshot(data: &Path, delay: bool) {
    let obstacle = data.join("snapshot/state.db.part");
    // The call fails if its work is done already, or while a snapshot arrives; callers repeat it.
    let _ = match delay {
        true => std::fs::create_dir(obstacle),
        false => std::fs::remove_dir(obstacle),
    };
}

async fn poll(cluster: &Cluster, deadline: Instant, failure: &str) -> Result<()> {
    ensure!(Instant::now() < deadline, "{failure}\n{}", cluster.tails());
    sleep(POLL_INTERVAL).await;
    Ok(())
}
