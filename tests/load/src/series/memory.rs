//! Checks that memory is released: measures each service after as many sign-ins, reconnects,
//! searches and backups as in an hour.

use anyhow::Result;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use scenarios::Client;
use wire::Account;

use crate::limits::{SETUP_AT_ONCE, START_TIMEOUT};
use crate::proc::memory_kib;
use crate::record::{Cell, Record};
use crate::series::probes;
use crate::system::{Chatterbox, Running};

const NAME: &str = "visitor";
const PASSWORD: &str = "a password of an hour";
/// Users rarely sign in, but search and reconnect all day.
const READS_PER_SIGN_IN: u64 = 5;
/// One every quarter of an hour. Each also takes a snapshot of the state.
const BACKUPS: u64 = 4;

/// The stages in their order: the name in the figures and the name in the report.
pub const STAGES: [(&str, &str); 5] = [
    ("start", "start"),
    ("sign_ins", "sign-ins"),
    ("reconnects", "reconnects"),
    ("searches", "searches"),
    ("backups", "backups"),
];

/// Performs `cell.level` sign-ins and a proportional number of other requests, and records the
/// memory after each stage.
pub async fn measure(running: &Running, cell: Cell) -> Result<Record> {
    let chatterbox = running.chatterbox()?;
    let sign_ins = cell.level;
    let reads = sign_ins * READS_PER_SIGN_IN;
    let mut record = Record::new(cell, 1);
    let bases = [chatterbox.gateway().to_owned()];
    let account = Account::sign_up_with(&bases, NAME, PASSWORD, START_TIMEOUT).await?;
    record_memory(&mut record, chatterbox, "start", 0);

    repeat(sign_ins, || async {
        Account::sign_in(&bases, NAME, PASSWORD, START_TIMEOUT).await?;
        Ok(())
    })
    .await?;
    record_memory(&mut record, chatterbox, "sign_ins", sign_ins);

    // The first session may have been ended by the later sign-ins.
    let account = Account {
        token: Account::sign_in(&bases, NAME, PASSWORD, START_TIMEOUT)
            .await?
            .token,
        ..account
    };
    repeat(reads, || async {
        Client::with(chatterbox.gateway(), account.clone())
            .connect()
            .await
    })
    .await?;
    record_memory(&mut record, chatterbox, "reconnects", reads);

    let http = reqwest::Client::new();
    let url = format!("{}/api/v1/search?q=word", chatterbox.gateway());
    repeat(reads, || async {
        account.get(&http, &url).await?;
        Ok(())
    })
    .await?;
    record_memory(&mut record, chatterbox, "searches", reads);

    for _ in 0..BACKUPS {
        probes::backup(chatterbox).await?;
    }
    record_memory(&mut record, chatterbox, "backups", BACKUPS);
    Ok(record)
}

async fn repeat<F: Future<Output = Result<()>>>(count: u64, work: impl Fn() -> F) -> Result<()> {
    stream::iter(0..count)
        .map(|_| work())
        .buffer_unordered(SETUP_AT_ONCE)
        .try_collect()
        .await
}

fn record_memory(record: &mut Record, chatterbox: &Chatterbox, stage: &str, count: u64) {
    record.set(&format!("{stage}_count"), count as f64);
    let cluster = &chatterbox.cluster;
    let membership: Vec<u32> = cluster.membership.id().into_iter().collect();
    for (service, pids) in [
        ("gateway", chatterbox.gateway_pids()),
        ("replicas", chatterbox.replica_pids()),
        ("membership", membership),
    ] {
        let mib = memory_kib(&pids) as f64 / 1024.0;
        record.set(&format!("{stage}_{service}_mib"), mib);
    }
}
