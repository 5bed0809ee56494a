//! Divides the CPU time of Chatterbox among its parts, by the names of their threads.

use std::collections::BTreeMap;
use std::fs;

use crate::record::Record;
use crate::system::Chatterbox;

/// The name of each part's figure, and its label.
pub const PARTS: [(&str, &str); 5] = [
    (NETWORK, "replicas: gRPC and Paxos"),
    (LOG, "replicas: log"),
    (STATE, "replicas: state"),
    (SEARCH, "replicas: search index"),
    (GATEWAY, "gateway"),
];
const NETWORK: &str = "network_us_per_message";
const LOG: &str = "log_us_per_message";
const STATE: &str = "state_us_per_message";
const SEARCH: &str = "search_us_per_message";
const GATEWAY: &str = "gateway_us_per_message";

/// Microseconds so far, by part and id of the thread. Empty for other systems.
#[derive(Debug, Default)]
pub struct Threads(BTreeMap<(&'static str, u32), f64>);

impl Threads {
    #[must_use]
    pub fn of(chatterbox: &Chatterbox) -> Self {
        let mut threads = Self::default();
        threads.add(&chatterbox.gateway_pids(), |_| GATEWAY);
        threads.add(&chatterbox.replica_pids(), |name| match name {
            "log-writer" => LOG,
            "apply" | "state-sync" => STATE,
            "search" => SEARCH,
            _ => NETWORK,
        });
        threads
    }

    fn add(&mut self, pids: &[u32], part_of: impl Fn(&str) -> &'static str) {
        let read = |thread: fs::DirEntry| {
            let text = |name| fs::read_to_string(thread.path().join(name)).ok();
            let id = thread.file_name().to_str()?.parse().ok()?;
            let ns: f64 = text("schedstat")?.split(' ').next()?.parse().ok()?;
            Some(((part_of(text("comm")?.trim_end()), id), ns / 1e3))
        };
        for pid in pids {
            let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter();
            self.0.extend(threads.flatten().flatten().filter_map(read));
        }
    }

    /// Adds the time since `before`, multiplied by `factor`, to the figures of the parts.
    pub fn charge(&self, before: &Self, factor: f64, record: &mut Record) {
        for (thread, us) in &self.0 {
            let used = us - before.0.get(thread).unwrap_or(&0.0);
            *record.figures.entry(thread.0.to_owned()).or_default() += used * factor;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Cell;

    #[test]
    fn threads_may_begin_and_end_during_a_measurement() {
        let before = Threads([((LOG, 1), 10.0), ((LOG, 2), 500.0)].into());
        let after = Threads([((LOG, 1), 14.0), ((LOG, 3), 2.0)].into());
        let mut record = Record::new(Cell::new("commit", "Chatterbox", 3, 128, 1), 1);
        after.charge(&before, 0.5, &mut record);
        assert_eq!(record.figures, [(LOG.to_owned(), 3.0)].into());
    }
}
