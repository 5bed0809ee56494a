//! The figures of a run, from the histories of the clients: throughput and latency per second, and
//! the failover gap after the death of a leader.

use crate::nemesis::LeaderKill;
use crate::record::{Failover, Sample};

/// Acknowledgements that were in flight when the leader died arrive within this time, so the gap
/// has begun by then.
const IN_FLIGHT_US: u64 = 300_000;

/// When messages were sent and acknowledged, in microseconds of the run's clock.
#[derive(Clone, Default, Debug)]
pub struct Traffic {
    /// The first attempt of each message.
    pub sent: Vec<u64>,
    /// The first attempt of each acknowledged message, and its first acknowledgement.
    pub acked: Vec<(u64, u64)>,
    /// As `acked`, but a message also waits while its client has no connection to send it on.
    pub waits: Vec<(u64, u64)>,
}

/// A time in which no client received an acknowledgement although one waited for it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Pause {
    pub from_us: u64,
    pub length_us: u64,
}

#[must_use]
pub fn longest_pause(traffic: &Traffic) -> Pause {
    let mut waits = traffic.waits.clone();
    waits.sort_unstable_by_key(|(_, acked)| *acked);
    let mut longest = Pause::default();
    // The earliest start of all waits that end with this acknowledgement or a later one.
    let mut earliest = u64::MAX;
    while let Some((since, acked)) = waits.pop() {
        earliest = earliest.min(since);
        let previous = waits.last().map_or(0, |(_, previous)| *previous);
        let from_us = earliest.max(previous);
        let length_us = acked.saturating_sub(from_us);
        if length_us > longest.length_us {
            longest = Pause { from_us, length_us };
        }
    }
    longest
}

/// Throughput and latency for each second of `length_ms`.
#[must_use]
pub fn samples(traffic: &Traffic, length_ms: u64) -> Vec<Sample> {
    let seconds = usize::try_from(length_ms.div_ceil(1000)).unwrap_or(0);
    let mut samples = vec![Sample::default(); seconds];
    let mut latencies = vec![Vec::new(); seconds];
    let second = |us: u64| usize::try_from(us / 1_000_000).unwrap_or(usize::MAX);
    for sent in &traffic.sent {
        if let Some(sample) = samples.get_mut(second(*sent)) {
            sample.sent += 1;
        }
    }
    for (sent, acked) in &traffic.acked {
        if let Some(latencies) = latencies.get_mut(second(*acked)) {
            latencies.push(acked.saturating_sub(*sent));
        }
    }
    for ((at_ms, sample), mut latencies) in (0..).step_by(1000).zip(&mut samples).zip(latencies) {
        latencies.sort_unstable();
        sample.at_ms = at_ms;
        sample.acked = latencies.len() as u64;
        sample.p50_us = percentile(&latencies, 50);
        sample.p99_us = percentile(&latencies, 99);
        sample.max_us = latencies.last().copied().unwrap_or(0);
    }
    samples
}

/// The nearest-rank percentile; 0 if there are no values.
#[must_use]
pub fn percentile(sorted: &[u64], percent: usize) -> u64 {
    let rank = (sorted.len() * percent).div_ceil(100);
    let index = rank.saturating_sub(1);
    sorted.get(index).copied().unwrap_or(0)
}

/// For each killed leader, the longest time in which no client received an acknowledgement.
///
/// The gap must begin between the kill and the arrival of the acknowledgements that were in flight.
/// If a gap was already open, for example because a majority was dead, only the part after the kill
/// counts.
#[must_use]
pub fn failovers(traffic: &Traffic, kills: &[LeaderKill]) -> Vec<Failover> {
    let mut acks: Vec<u64> = traffic.acked.iter().map(|(_, acked)| *acked).collect();
    acks.sort_unstable();
    let gap = |kill: &LeaderKill| {
        let killed = kill.at_ms * 1000;
        let first_after = acks.partition_point(|ack| *ack < killed);
        let from = acks.get(first_after.saturating_sub(1)..)?;
        let arrived = kill.dead_ms * 1000 + IN_FLIGHT_US;
        let began_in_time = |pair: &&[u64]| pair[0] <= arrived;
        let pairs = from.windows(2).take_while(began_in_time);
        let gap = |pair: &[u64]| pair[1].saturating_sub(pair[0].max(killed));
        let longest = pairs.map(gap).max()?;
        Some(Failover {
            at_ms: kill.at_ms,
            gap_ms: longest / 1000,
        })
    };
    kills.iter().filter_map(gap).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn traffic(acks: &[u64]) -> Traffic {
        Traffic {
            sent: acks.iter().map(|ms| (ms - 10) * 1000).collect(),
            acked: acks
                .iter()
                .map(|ms| ((ms - 10) * 1000, ms * 1000))
                .collect(),
            waits: Vec::new(),
        }
    }

    #[test]
    fn counts_a_pause_only_while_a_client_waits_and_none_is_served() {
        let pause = |waits: &[(u64, u64)]| {
            let traffic = Traffic {
                waits: waits.to_vec(),
                ..Traffic::default()
            };
            let pause = longest_pause(&traffic);
            (pause.from_us, pause.length_us)
        };
        assert_eq!(pause(&[]), (0, 0));
        // No client waits between 10 and 900.
        assert_eq!(pause(&[(0, 10), (900, 920)]), (900, 20));
        // One client waits long while another is served.
        assert_eq!(pause(&[(0, 100), (20, 30), (75, 80)]), (30, 50));
    }

    /// Acknowledgements in flight must not hide the gap that follows.
    #[test]
    fn measures_the_gap_after_the_kill() {
        let acks = traffic(&[100, 110, 120, 125, 700, 710, 1500]);
        let gap = |at_ms| {
            let kill = LeaderKill {
                at_ms,
                dead_ms: at_ms,
            };
            failovers(&acks, &[kill]).first().map(|f| f.gap_ms)
        };
        assert_eq!(gap(121), Some(575));
        // The later gap of 790 ms has another cause.
        assert_eq!(gap(112), Some(575));
        assert_eq!(gap(705), Some(790));
        // The gap was already open: only the part after the kill counts.
        assert_eq!(gap(1450), Some(50));
        // Without a later acknowledgement there is no figure.
        assert_eq!(gap(1600), None);
    }

    /// The container engine may take 400 ms to kill: the gap begins only then.
    #[test]
    fn counts_the_gap_from_the_actual_death() {
        let acks = traffic(&[100, 150, 250, 350, 450, 500, 950]);
        let kill = LeaderKill {
            at_ms: 120,
            dead_ms: 520,
        };
        assert_eq!(
            failovers(&acks, &[kill]).first().map(|f| f.gap_ms),
            Some(450)
        );
    }

    #[test]
    fn counts_messages_per_second() {
        let samples = samples(&traffic(&[100, 900, 1005, 2999]), 3000);
        let acked: Vec<u64> = samples.iter().map(|sample| sample.acked).collect();
        assert_eq!(acked, [2, 1, 1]);
        let sent: Vec<u64> = samples.iter().map(|sample| sample.sent).collect();
        assert_eq!(sent, [3, 0, 1]);
        assert!(samples.iter().all(|sample| sample.p50_us == 10_000));
        assert_eq!(samples[2].at_ms, 2000);
    }

    #[test]
    fn percentile_is_one_of_the_values() {
        let values: Vec<u64> = (1..=200).collect();
        assert_eq!(percentile(&values, 50), 100);
        assert_eq!(percentile(&values, 99), 198);
        assert_eq!(percentile(&[], 50), 0);
        assert_eq!(percentile(&[7], 99), 7);
    }
}
