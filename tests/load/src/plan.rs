//! The size of a run: what is measured, how often and for how long.

use std::time::Duration;

use clap::ValueEnum as _;

use crate::limits::SLOW_WINDOW;
use crate::series::chat::Load;

#[derive(Clone, Debug)]
pub struct Plan {
    /// Rounds of the interleaved series.
    pub rounds: usize,
    /// Numbers of unacknowledged messages in the closed loop.
    pub in_flight: Vec<usize>,
    /// Lengths of the messages.
    pub bytes: Vec<usize>,
    /// Numbers of voters for the larger clusters, which are measured with 128 bytes.
    pub larger: Vec<usize>,
    /// Warm-up before each measurement.
    pub warm: Duration,
    /// Duration of each measurement in the closed loop.
    pub lasting: Duration,
    /// Messages per second in the open loop.
    pub rates: Vec<u64>,
    /// Duration of each measurement in the open loop.
    pub open_lasting: Duration,
    /// Numbers of readers of one room.
    pub readers: Vec<u64>,
    pub idle_connections: u64,
    /// Numbers of messages in the growing room.
    pub growth: Vec<u64>,
    /// Numbers of small files in a cluster.
    pub files: Vec<u64>,
    /// Sign-ins in the series `memory`.
    pub sign_ins: u64,
    /// Leaders to kill, per system.
    pub kills: u64,
    /// Duration of the measurement of an idle cluster.
    pub idle_lasting: Duration,
    /// The loads of the chat.
    pub loads: Vec<Load>,
    /// Duration of the measurement of the slow pace.
    pub slow_window: Duration,
}

impl Plan {
    /// Short measurements. Those of the chat have one size.
    #[must_use]
    pub fn quick() -> Self {
        Self {
            rounds: 3,
            in_flight: vec![1, 16, 64, 256, 1000],
            bytes: vec![128, 1024],
            larger: vec![5],
            warm: Duration::from_millis(500),
            lasting: Duration::from_millis(1500),
            rates: vec![500, 2_000],
            open_lasting: Duration::from_secs(3),
            readers: vec![100, 1_000, 5_000],
            idle_connections: 10_000,
            growth: vec![1_000, 100_000],
            files: vec![1_000, 10_000],
            sign_ins: 100,
            kills: 3,
            idle_lasting: Duration::from_secs(8),
            loads: Load::value_variants().to_vec(),
            slow_window: SLOW_WINDOW,
        }
    }

    /// Takes hours.
    #[must_use]
    pub fn full() -> Self {
        Self {
            rounds: 5,
            warm: Duration::from_secs(2),
            lasting: Duration::from_secs(8),
            rates: vec![500, 2_000, 8_000, 20_000],
            open_lasting: Duration::from_secs(15),
            growth: vec![1_000, 100_000, 10_000_000],
            files: vec![10_000, 100_000],
            sign_ins: 2_000,
            kills: 30,
            idle_lasting: Duration::from_secs(30),
            ..Self::quick()
        }
    }
}
