//! The settings of a run, drawn from its seed before it begins.
//!
//! This is swarm testing (Groce et al., ISSTA 2012). Each seed leaves out a random selection of
//! faults and gives the others random weights. So some runs stress a single mechanism, which would
//! get little attention if all faults were mixed.

use crate::environment::network::Micros;
use crate::environment::random::Random;
use crate::nemesis::{FAULTS, Fault};

#[derive(Clone, Debug)]
pub struct Knobs {
    /// The number of first voters.
    pub voters: usize,
    /// Hosts in addition to those of the first voters.
    pub spares: usize,
    /// The length of the first half of the run, in which faults are injected.
    pub faults_us: Micros,
    /// The mean time between two faults.
    pub pause_us: Micros,
    /// The relative frequency of each kind of fault, in the order of [`FAULTS`].
    pub weights: Vec<u64>,
    /// Clients that write.
    pub clients: usize,
    /// Clients per 1,000 that use a client session, and so may have several commands in flight.
    pub sessions: u64,
    /// Commands that such a client keeps in flight.
    pub pipeline: usize,
    /// Clients without a session do not wait for answers either.
    pub flood: bool,
    /// Clients that read.
    pub readers: usize,
    /// The longest pause of a client between two commands.
    pub think_us: Micros,
    /// The largest payload, in bytes.
    pub payload_max: u64,
    /// The longest time that a state machine takes to apply a group of entries.
    pub apply_us: Micros,
    /// The interval at which a driver makes its state durable and compacts its log.
    pub maintenance_us: Micros,
    /// Applied slots that a log keeps for slow followers.
    pub tail: u64,
    /// Chunks per snapshot.
    pub chunks: u32,
    /// The mean time between two actions of the operator.
    pub operator_us: Micros,
    /// Actions of the operator, per 1,000, that request other voters.
    pub changes: u64,
    /// The largest number of voters that the operator requests.
    pub voters_max: usize,
    /// The shortest and longest delay of a message.
    pub delay_us: (Micros, Micros),
    /// Attempts of a writer, per 1,000, that go to a random replica. They keep a cluster awake.
    pub strays: u64,
    /// Broken connections, per 1,000, that the other end does not notice.
    pub unnoticed: u64,
    /// Starts, per 1,000, of a program that never sleeps, as in a rolling upgrade.
    pub sleepless: u64,
}

impl Knobs {
    /// Draws the settings. `voters` fixes the number of first voters.
    #[must_use]
    pub fn draw(random: &mut Random, voters: Option<usize>) -> Self {
        let drawn = random.pick(&[1, 3, 3, 3, 3, 5, 5, 5, 5, 5]);
        let voters = voters.unwrap_or(drawn);
        // Large commands of many clients make promises that need several pages.
        let large = random.per_mille(30);
        let slow_links = random.per_mille(200);
        // A client that does not wait for answers fills the leader's window.
        let flood = random.per_mille(4);
        let clients = match (large, flood) {
            (true, _) => random.between(3, 15) as usize,
            (false, true) => 1,
            (false, false) => random.between(1, 5) as usize,
        };
        let (think_us, payload_max) = if large {
            (50_000, 120 * 1024)
        } else {
            (random.pick(&[10_000, 30_000, 100_000]), 60)
        };
        Self {
            voters,
            spares: random.pick(&[0, 1, 1, 2, 2]),
            faults_us: random.between(2_000_000, 6_000_000),
            pause_us: random.pick(&[60_000, 120_000, 250_000, 500_000]),
            weights: Self::weights(random),
            clients,
            sessions: if flood {
                0
            } else {
                random.pick(&[0, 300, 1_000])
            },
            pipeline: if flood { 1_200 } else { 3 },
            flood,
            readers: random.pick(&[0, 1, 2]),
            think_us,
            payload_max,
            apply_us: random.pick(&[200, 500, 5_000]),
            maintenance_us: random.pick(&[20_000, 100_000, 400_000, 2_000_000]),
            tail: random.pick(&[0, 4, 16, 64, 4_096]),
            chunks: random.pick(&[1, 2, 4]),
            operator_us: random.pick(&[30_000, 100_000, 300_000]),
            changes: random.pick(&[0, 0, 60, 200, 500]),
            voters_max: random.pick(&[5, 5, 5, 7]),
            delay_us: if slow_links {
                // On slow links many slots stay undecided, so that several ballots compete for
                // them.
                (10_000, 70_000)
            } else {
                crate::environment::network::DELAY_US
            },
            strays: random.pick(&[0, 50, 50]),
            unnoticed: random.pick(&[0, 0, 300, 1_000]),
            sleepless: random.pick(&[0, 0, 0, 300]),
        }
    }

    fn weights(random: &mut Random) -> Vec<u64> {
        let leave_out = random.pick(&[100, 400, 700]);
        let weigh = |fault: &Fault| {
            let weight = random.between(1, 4) * fault.weight();
            if random.per_mille(leave_out) {
                0
            } else {
                weight
            }
        };
        let mut weights: Vec<u64> = FAULTS.iter().map(weigh).collect();
        // A network that is never healed makes no progress, and then later faults test nothing.
        weights[Fault::Heal as usize] = weights[Fault::Heal as usize].max(6);
        weights
    }

    /// A cluster without faults and with a steady load, for the scenarios.
    #[must_use]
    pub fn calm(voters: usize) -> Self {
        Self {
            voters,
            spares: 0,
            faults_us: 0,
            pause_us: 1,
            weights: vec![0; FAULTS.len()],
            clients: 4,
            sessions: 0,
            pipeline: 1,
            flood: false,
            readers: 0,
            think_us: 20_000,
            payload_max: 100,
            apply_us: 500,
            maintenance_us: 100_000,
            tail: 4_096,
            chunks: 2,
            operator_us: 100_000,
            changes: 0,
            voters_max: 5,
            delay_us: crate::environment::network::DELAY_US,
            strays: 50,
            unnoticed: 0,
            sleepless: 0,
        }
    }

    /// Draws the next fault.
    #[must_use]
    pub fn fault(&self, random: &mut Random) -> Fault {
        let total: u64 = self.weights.iter().sum();
        let mut number = random.between(0, total.saturating_sub(1));
        for (fault, weight) in FAULTS.iter().zip(&self.weights) {
            if number < *weight {
                return *fault;
            }
            number -= weight;
        }
        Fault::Heal
    }
}
