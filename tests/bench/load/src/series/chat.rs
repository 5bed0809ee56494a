//! The same chat on each chat server, through the protocol of its users' clients. A message counts when
//! every member of its room has it, the sender too.

pub mod slow;
mod team;
mod text;

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use futures_util::future::try_join_all;
use tokio::time::{Instant, sleep};

use crate::client::{EVERYONE, Member};
use crate::limits::IDLE_MESSAGES;
use crate::proc::{WakeUps, mapped_files_kib, memory_kib, own};
use crate::record::Record;
use crate::system::System;
use team::Team;

const ROOM_SIZE: usize = 10;
const SENDERS: usize = 50;
const READERS: usize = 500;
/// Between the last client's leaving and the measurement of an idle server.
const REST: Duration = Duration::from_secs(3);
const IDLE: Duration = Duration::from_secs(10);

/// The loads, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Load {
    /// One sender in a room of 500.
    Readers,
    /// One message at a time in a room of 10.
    Alone,
    /// 50 senders in five rooms.
    Senders,
    /// No client, after `senders`.
    Idle,
    /// A message every 2 s, with and without read markers.
    Slow,
}

/// How much the senders of a load send. The time limit is for slow servers.
struct Amount {
    messages: u64,
    within: Duration,
    /// Between a delivery and the sender's next message.
    pause: Duration,
}

const ALONE: Amount = Amount {
    messages: 300,
    within: Duration::from_secs(8),
    pause: Duration::from_millis(20),
};
const TO_READERS: Amount = Amount {
    messages: 100,
    within: Duration::from_secs(5),
    ..ALONE
};
const WITHOUT_PAUSE: Amount = Amount {
    messages: IDLE_MESSAGES,
    within: Duration::from_secs(45),
    pause: Duration::ZERO,
};

/// Runs the loads other than [`Load::Slow`] on one server, and returns a record for each.
pub async fn measure(
    program: &Path,
    system: System,
    loads: &[Load],
    round: u32,
) -> Result<Vec<Record>> {
    let [readers, alone, senders, idle] =
        [Load::Readers, Load::Alone, Load::Senders, Load::Idle].map(|load| loads.contains(&load));
    let mut records = Vec::new();
    if !(readers || alone || senders || idle) {
        return Ok(records);
    }
    let users = if readers || idle { READERS } else { SENDERS };
    let team = Team::start(program, system, users).await?;
    let record = |load| Record::new(load, system, round);
    if readers {
        let mut members = team.room(EVERYONE, &team.logins).await?;
        records.push(
            send(
                &team,
                &mut members[..1],
                users,
                &TO_READERS,
                record("readers"),
            )
            .await?,
        );
    }
    if alone || senders || idle {
        let mut members = Vec::new();
        for (number, logins) in team.logins[..SENDERS].chunks(ROOM_SIZE).enumerate() {
            members.extend(team.room(&format!("room{number}"), logins).await?);
        }
        if alone {
            records.push(send(&team, &mut members[..1], ROOM_SIZE, &ALONE, record("alone")).await?);
        }
        if senders || idle {
            records.push(
                send(
                    &team,
                    &mut members,
                    ROOM_SIZE,
                    &WITHOUT_PAUSE,
                    record("senders"),
                )
                .await?,
            );
        }
    }
    if idle {
        records.push(rest(&team, record("idle")).await);
    }
    team.check_archive().await?;
    Ok(records)
}

/// Each sender has one message on its way, in a room of this size.
async fn send(
    team: &Team,
    senders: &mut [Member],
    room_size: usize,
    amount: &Amount,
    mut record: Record,
) -> Result<Record> {
    team.settle().await?;
    drop(team.board.take_last());
    let last = team.board.sent() + amount.messages;
    let (servers, generator, began) = (team.usage(), own()?, Instant::now());
    let sending = senders.iter_mut().map(async |sender| {
        while team.board.sent() < last && began.elapsed() < amount.within {
            team.deliver(sender, room_size).await?;
            if !amount.pause.is_zero() {
                sleep(amount.pause).await;
            }
        }
        anyhow::Ok(())
    });
    try_join_all(sending).await?;
    let (took, generator) = (began.elapsed(), own()?.since(generator));
    team.settle().await?;
    let latencies = team.board.take_last();
    record.set_usage(team.usage().since(servers), generator, latencies.len());
    record.set_latencies(&latencies);
    record.set("messages", latencies.len() as f64);
    record.set("members", room_size as f64);
    record.set("per_s", latencies.len() as f64 / took.as_secs_f64());
    record.set("generator_percent", generator.percent_of(took));
    Ok(record)
}

/// Reports the median of three windows, because a server may still do work that the load has caused.
async fn rest(team: &Team, mut record: Record) -> Record {
    sleep(REST).await;
    let first = idle_window(team).await;
    let pids = team.server.pids();
    record.set("pss_mib", memory_kib(&pids) as f64 / 1024.0);
    record.set("processes", pids.len() as f64);
    record.set("messages", team.board.sent() as f64);
    let mut windows = [first, idle_window(team).await, idle_window(team).await];
    record.set("later_pss_mib", memory_kib(&pids) as f64 / 1024.0);
    record.set("mapped_files_mib", mapped_files_kib(&pids) as f64 / 1024.0);
    windows.sort_by(|a, b| a.cpu_percent.total_cmp(&b.cpu_percent));
    let [_, median, busiest] = windows;
    record.set("cpu_percent", median.cpu_percent);
    record.set("busiest_cpu_percent", busiest.cpu_percent);
    record.set("wake_ups_per_s", median.wake_ups_per_s);
    record
}

struct IdleWindow {
    cpu_percent: f64,
    wake_ups_per_s: f64,
}

async fn idle_window(team: &Team) -> IdleWindow {
    let wake_ups = WakeUps::of(&team.server.pids());
    let (before, began) = (team.usage(), Instant::now());
    sleep(IDLE).await;
    let (used, took) = (team.usage().since(before), began.elapsed());
    let wake_ups = WakeUps::of(&team.server.pids()).since(&wake_ups);
    IdleWindow {
        cpu_percent: used.percent_of(took),
        wake_ups_per_s: wake_ups as f64 / took.as_secs_f64(),
    }
}
