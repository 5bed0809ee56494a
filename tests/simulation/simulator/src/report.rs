//! Counters that prove that a run has reached the faults and the rare protocol paths. A fault that
//! never strikes tests nothing.

use std::fmt;

use crate::environment::network::Micros;

macro_rules! marks {
    ($($mark:ident $name:literal within $seeds:literal),* $(,)?) => {
        /// A coverage mark: a fault or a protocol path that long runs must reach.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Mark {
            $(#[doc = $name] $mark,)*
        }

        /// All marks.
        pub const MARKS: &[Mark] = &[$(Mark::$mark,)*];

        impl Mark {
            /// The description that reports print after the count.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$mark => $name,)* }
            }

            /// A run of this many seeds must reach the mark at least once.
            #[must_use]
            pub const fn within_seeds(self) -> u64 {
                match self { $(Self::$mark => $seeds,)* }
            }
        }
    };
}

marks! {
    // Faults of the network.
    BadLinks "changes of loss, delay and order" within 100,
    Lost "lost messages" within 100,
    Duplicated "duplicated messages" within 100,
    Partitions "partitions into two parts" within 100,
    Isolations "isolated nodes" within 100,
    Hubs "partitions with one node in the middle" within 100,
    Chains "chained partitions" within 100,
    OneWayLinks "one-way links" within 100,
    Clogs "clogged links" within 100,
    Swizzles "swizzles" within 100,
    Mutes "hosts whose rows were lost, but not their heartbeats" within 100,
    Resets "resets of the connections of a running node" within 100,
    ConnectionsLost "broken connections that were noticed" within 100,
    Unnoticed "broken connections that were not noticed" within 100,
    // Faults of processes and clocks.
    Crashes "crashed processes" within 100,
    PowerLosses "power losses of some nodes at once" within 100,
    TotalPowerLosses "power losses of all nodes at once" within 100,
    StatesRolledBack "states rolled back by a power loss" within 100,
    Pauses "paused processes" within 100,
    Drifts "drifting clocks" within 100,
    ClockJumps "jumps of a wall clock" within 100,
    // Faults of disks.
    SlowDisks "slow disks" within 100,
    FullDisks "full disks" within 100,
    SyncErrors "failed commits" within 100,
    DamagedRows "damaged rows" within 100,
    DamagedBelow "starts with damaged rows that were applied" within 1000,
    DamagedAbove "starts with damaged rows that were not applied" within 1000,
    Repaired "repaired acceptors" within 1000,
    Quarantines "logs in quarantine" within 100,
    WipedDisks "disks replaced by empty ones" within 100,
    DisksRolledBack "disks rolled back" within 1000,
    RollbacksDetected "rolled-back disks detected by peers" within 1000,
    // Elections and replication.
    Campaigns "campaigns" within 100,
    Elections "elections" within 100,
    StepDowns "leaders and candidates that stepped down" within 100,
    Nacks "refused ballots" within 100,
    Gaps "gaps" within 100,
    CatchUps "requests for decided rows" within 100,
    RowsFromDisk "pages of rows read from a log" within 100,
    ReProposals "values proposed again at a higher ballot" within 100,
    SuffixesDropped "suffixes dropped by a new leader" within 1000,
    ManyPages "promises of several pages" within 1000,
    Transfers "requests to transfer leadership" within 100,
    HandOvers "transfers of leadership" within 100,
    DiskFullHandOvers "transfers of leadership because of a full disk" within 1000,
    Admitted "disks confirmed by peers after a start" within 100,
    // Sleep.
    Messages "messages between cores" within 100,
    Ticks "ticks that a driver did not skip" within 100,
    Lulls "times without requests" within 100,
    FaultsInSleep "faults that struck a sleeping cluster" within 100,
    Probes "probes of all replicas" within 100,
    Sleepless "starts of a program that never sleeps" within 100,
    // Epochs.
    Reconfigurations "requested changes of voters" within 100,
    StaleReconfigurations "changes of voters refused because the epoch had changed" within 100,
    Seals "Seals proposed or selected" within 100,
    Epochs "new epochs" within 100,
    Ready "epochs whose Ready was decided" within 100,
    FastStarts "epochs that began without phase 1" within 100,
    EpochEnded "messages to nodes in an ended epoch" within 100,
    VotersAdded "configurations with more voters" within 100,
    VotersRemoved "configurations with fewer voters" within 100,
    VotersReplaced "configurations with as many, but other voters" within 100,
    LostVotersReplaced "voters with a lost disk that were replaced" within 100,
    Registered "nodes registered through the log" within 100,
    Learners "starts of learners" within 100,
    // Snapshots.
    Compactions "compactions of a log" within 100,
    SnapshotsRequested "requested snapshots" within 100,
    SnapshotsInstalled "installed snapshots" within 100,
    SnapshotsResumed "snapshot transfers resumed after a loss" within 100,
    InstallsInterrupted "crashes during the installation of a snapshot" within 1000,
    // Clients.
    Retries "retried commands" within 100,
    Repeated "commands that reached the log twice" within 100,
    SessionGaps "session commands that overtook an earlier one" within 1000,
    Reads "answered linearizable reads" within 100,
    ReadsRejected "refused linearizable reads" within 100,
    NoQuorum "proposals refused without a quorum" within 100,
    WindowFull "proposals refused because the window was full" within 3000,
    Unsettled "proposals refused during a change of epoch or leader" within 100,
    NoSpace "proposals refused because the disk was nearly full" within 1000,
}

const MARKS_COUNT: usize = MARKS.len();

/// The counters of one run, or the sum of many.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counters {
    marks: [u64; MARKS_COUNT],
    pub seeds: u64,
    /// Calls of `Core::step`.
    pub steps: u64,
    pub events: u64,
    pub simulated_us: Micros,
    pub decided: u64,
    pub acknowledged: u64,
    /// The longest time from a command to its acknowledgement.
    pub wait_us_max: Micros,
    /// The longest time from healing to a leader with a quorum.
    pub leader_us_max: Micros,
    /// The longest time from the end of the load until all nodes were equal.
    pub quiet_us_max: Micros,
}

impl Default for Counters {
    fn default() -> Self {
        Self {
            marks: [0; MARKS_COUNT],
            seeds: 0,
            steps: 0,
            events: 0,
            simulated_us: 0,
            decided: 0,
            acknowledged: 0,
            wait_us_max: 0,
            leader_us_max: 0,
            quiet_us_max: 0,
        }
    }
}

const YEAR_S: f64 = 31.5e6;

impl Counters {
    pub const fn hit(&mut self, mark: Mark) {
        self.marks[mark as usize] += 1;
    }

    #[must_use]
    pub const fn of(&self, mark: Mark) -> u64 {
        self.marks[mark as usize]
    }

    /// Adds the counters of another run.
    pub fn add(&mut self, other: &Self) {
        for (sum, count) in self.marks.iter_mut().zip(&other.marks) {
            *sum += count;
        }
        self.seeds += other.seeds;
        self.steps += other.steps;
        self.events += other.events;
        self.simulated_us += other.simulated_us;
        self.decided += other.decided;
        self.acknowledged += other.acknowledged;
        self.wait_us_max = self.wait_us_max.max(other.wait_us_max);
        self.leader_us_max = self.leader_us_max.max(other.leader_us_max);
        self.quiet_us_max = self.quiet_us_max.max(other.quiet_us_max);
    }

    /// The marks that this many seeds should have reached, but have not.
    #[must_use]
    pub fn missed(&self) -> Vec<Mark> {
        let due = |mark: &Mark| self.seeds >= mark.within_seeds() && self.of(*mark) == 0;
        MARKS.iter().copied().filter(due).collect()
    }

    /// Simulated time, in years of one cluster.
    #[must_use]
    pub fn cluster_years(&self) -> f64 {
        self.simulated_us as f64 / 1e6 / YEAR_S
    }
}

impl fmt::Display for Counters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for mark in MARKS {
            writeln!(f, "{:>12}  {}", self.of(*mark), mark.name())?;
        }
        writeln!(f, "{:>12}  slots decided", self.decided)?;
        writeln!(f, "{:>12}  commands acknowledged", self.acknowledged)?;
        let ms = |us: Micros| us / 1_000;
        writeln!(
            f,
            "{:>12}  ms: longest wait of a client",
            ms(self.wait_us_max)
        )?;
        writeln!(
            f,
            "{:>12}  ms: longest time without a leader after healing",
            ms(self.leader_us_max)
        )?;
        write!(
            f,
            "{:>12}  ms: longest time until all nodes were equal",
            ms(self.quiet_us_max)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::{Counters, MARKS, Mark};

    #[test]
    fn reports_marks_that_enough_seeds_did_not_reach() {
        let mut counters = Counters {
            seeds: 99,
            ..Counters::default()
        };
        assert!(
            counters.missed().is_empty(),
            "99 seeds are too few to judge"
        );
        counters.seeds = 100;
        counters.hit(Mark::Elections);
        let missed = counters.missed();
        assert!(missed.contains(&Mark::Crashes) && !missed.contains(&Mark::Elections));
        let mut both = counters.clone();
        both.add(&counters);
        assert_eq!((both.of(Mark::Elections), both.seeds), (2, 200));
        assert!(
            MARKS
                .iter()
                .all(|mark| counters.to_string().contains(mark.name()))
        );
    }
}
