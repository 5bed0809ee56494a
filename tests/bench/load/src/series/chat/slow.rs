//! A message every two seconds, as in a real team, where no message shares its deferred work with
//! the next.
//!
//! Three servers run in the same window: in one nobody writes, in one the readers only receive, and in
//! one they also mark each message as read. Each is idle most of the time and is metered by its own
//! processes, and their messages take turns. So they hardly disturb each other, while a change in the
//! machine's speed affects all three alike.

use std::convert::Infallible;
use std::path::Path;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures_util::future::try_join_all;
use tokio::time::{Instant, MissedTickBehavior, interval};

use super::ROOM_SIZE;
use super::team::Team;
use crate::client::Member;
use crate::proc::Usage;
use crate::record::Record;
use crate::syncs::Syncs;
use crate::system::System;

/// Between two messages to the same server.
const PACE: Duration = Duration::from_secs(2);
/// Messages before the window. They start the timers of deferred work, which then ends inside it.
const WARM_UP: u32 = 1;

/// The figures, and the reason if the syncs are missing among them.
pub struct Slow {
    pub record: Record,
    pub without_syncs: Option<anyhow::Error>,
}

/// One of the servers with its clients.
struct Office {
    team: Team,
    sender: Member,
    readers: Vec<Member>,
    /// A user in another room, in which nobody writes.
    bystander: Member,
}

impl Office {
    async fn open(program: &Path) -> Result<Self> {
        let team = Team::start(program, System::Chatterbox, ROOM_SIZE + 1).await?;
        let (members, others) = team.logins.split_at(ROOM_SIZE);
        let mut readers = team.room("busy", members).await?;
        let bystander = team.room("quiet", others).await?.pop();
        team.settle().await?;
        Ok(Self {
            team,
            sender: readers.remove(0),
            readers,
            bystander: bystander.context("a room has members")?,
        })
    }
}

/// A server in which a user writes.
struct Writing<'a> {
    team: &'a Team,
    sender: &'a mut Member,
    bystander: &'a Member,
}

/// What a server has done in the window.
struct Counts {
    used: Usage,
    syncs: Result<u64>,
    bystander_frames: u64,
}

pub async fn measure(program: &Path, window: Duration, round: u32) -> Result<Slow> {
    let open = || Box::pin(Office::open(program));
    let (idle, plain) = tokio::try_join!(open(), open())?;
    let mut offices = [plain, open().await?];
    let (mut writing, mut readers) = (Vec::new(), Vec::new());
    for office in &mut offices {
        writing.push(Writing {
            team: &office.team,
            sender: &mut office.sender,
            bystander: &office.bystander,
        });
        readers.push(&office.readers);
    }
    let markers = AtomicU64::new(0);
    let marking = async {
        let marking = readers.iter().skip(1).copied().flatten();
        try_join_all(marking.map(|reader| reader.keep_marking(&markers))).await?;
        std::future::pending::<Result<Infallible>>().await
    };
    let messages = u32::try_from(window.as_secs().div_ceil(PACE.as_secs()))?;
    let (took, idle_used, counts) = tokio::select! {
        measured = write(&idle.team, &mut writing, messages) => measured?,
        Err(error) = marking => return Err(error.context("mark a message as read")),
    };
    let mut slow = figures(
        Record::new("slow", System::Chatterbox, round),
        messages,
        idle_used,
        counts,
    );
    slow.record
        .set("window_s", f64::from(messages) * PACE.as_secs_f64());
    slow.record
        .set("idle_cpu_percent", idle_used.percent_of(took));
    let markers = markers.into_inner();
    ensure!(markers > 0, "the server has confirmed no read marker");
    slow.record.set(
        "markers_per_message",
        markers as f64 / f64::from(WARM_UP + messages),
    );
    Ok(slow)
}

/// Sends the messages. Returns the length of the window, what the idle server has used in it, and the
/// counts of the others.
async fn write(
    idle: &Team,
    writing: &mut [Writing<'_>],
    messages: u32,
) -> Result<(Duration, Usage, Vec<Counts>)> {
    let mut turns = interval(PACE / u32::try_from(writing.len())?);
    turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut send = async |writing: &mut [Writing<'_>], messages| {
        turns.reset();
        for _ in 0..messages {
            for server in &mut *writing {
                server.team.deliver(server.sender, ROOM_SIZE).await?;
                turns.tick().await;
            }
        }
        anyhow::Ok(())
    };
    send(writing, WARM_UP).await?;

    // The idle server is counted too, so that what counting costs is part of the idle work.
    let _counting = Syncs::start(&idle.server.pids()).await;
    let mut counting = Vec::new();
    for server in &*writing {
        counting.push(Syncs::start(&server.team.server.pids()).await);
    }
    let sample =
        |server: &Writing<'_>| anyhow::Ok((server.team.usage(), server.bystander.received()?));
    let (began, idle_before) = (Instant::now(), idle.usage());
    let before = writing.iter().map(sample).collect::<Result<Vec<_>>>()?;
    send(writing, messages).await?;
    let teams = writing.iter().map(|server| server.team).chain([idle]);
    try_join_all(teams.map(Team::demand_index)).await?;
    let (took, idle_used) = (began.elapsed(), idle.usage().since(idle_before));
    let after = writing.iter().map(sample).collect::<Result<Vec<_>>>()?;

    let mut counts = Vec::new();
    for ((before, after), syncs) in before.into_iter().zip(after).zip(counting) {
        counts.push(Counts {
            used: after.0.since(before.0),
            syncs: async { syncs?.stop().await }.await,
            bystander_frames: after.1 - before.1,
        });
    }
    Ok((took, idle_used, counts))
}

/// `counts` are those without read markers, and then those with them.
fn figures(mut record: Record, messages: u32, idle: Usage, counts: Vec<Counts>) -> Slow {
    let per_message = |count: u64| count as f64 / f64::from(messages);
    let mut without_syncs = None;
    let mut frames = 0;
    for (prefix, counts) in ["", "marked_"].into_iter().zip(counts) {
        let mut set = |name, value| record.set(&format!("{prefix}{name}_per_message"), value);
        let cpu_us = per_message(counts.used.cpu_us);
        set("server_us", cpu_us);
        // Where a message costs less than the idle work varies, there is no figure.
        if counts.used.cpu_us > idle.cpu_us {
            set("above_idle_us", cpu_us - per_message(idle.cpu_us));
        }
        set("written_bytes", per_message(counts.used.written_bytes));
        match counts.syncs {
            Ok(syncs) => set("syncs", per_message(syncs)),
            Err(error) => without_syncs = Some(error),
        }
        frames = counts.bystander_frames.max(frames);
    }
    record.set(
        "quiet_frames_per_min",
        per_message(frames) * 60.0 / PACE.as_secs_f64(),
    );
    Slow {
        record,
        without_syncs,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(counts: [(u64, Result<u64>, u64); 2]) -> Slow {
        let usage = |cpu_us| Usage {
            cpu_us,
            written_bytes: 5000,
        };
        let counts = counts.map(|(cpu_us, syncs, bystander_frames)| Counts {
            used: usage(cpu_us),
            syncs,
            bystander_frames,
        });
        let record = Record::new("slow", System::Chatterbox, 1);
        figures(record, 10, usage(1000), counts.into())
    }

    #[test]
    fn charges_a_message_with_and_without_the_idle_work() {
        let figures = of([(1100, Ok(60), 0), (1240, Ok(90), 20)]).record.figures;
        for (name, value) in [
            ("server_us_per_message", 110.0),
            ("above_idle_us_per_message", 10.0),
            ("marked_above_idle_us_per_message", 24.0),
            ("syncs_per_message", 6.0),
            ("written_bytes_per_message", 500.0),
            ("quiet_frames_per_min", 60.0),
        ] {
            assert_eq!(figures.get(name), Some(&value), "{name}");
        }
    }

    #[test]
    fn leaves_out_what_it_could_not_measure() {
        let failed = || Err(anyhow::anyhow!("no perf"));
        let slow = of([(900, failed(), 0), (1240, failed(), 0)]);
        assert!(slow.without_syncs.is_some());
        for name in ["syncs_per_message", "above_idle_us_per_message"] {
            assert_eq!(slow.record.figures.get(name), None, "{name}");
        }
    }
}
