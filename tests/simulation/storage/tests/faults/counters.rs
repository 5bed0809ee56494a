//! Statistics of a run. They are printed and verified, so that a fault that never occurred is
//! noticed.

use std::collections::BTreeMap;

use storage::Effects;

/// The number of occurrences, by description.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counters(BTreeMap<String, u64>);

impl Counters {
    pub(crate) fn count(&mut self, what: &str) {
        self.add(what, 1);
    }

    pub(crate) fn add(&mut self, what: &str, times: u64) {
        *self.0.entry(what.to_owned()).or_default() += times;
    }

    pub(crate) fn get(&self, what: &str) -> u64 {
        self.0.get(what).copied().unwrap_or(0)
    }

    /// Counts the effects of a power loss on an image.
    pub(crate) fn count_effects(&mut self, effects: &Effects) {
        for (what, there) in [
            ("lost", effects.lost),
            ("torn", effects.torn),
            ("reordered", effects.reordered),
            ("garbage", effects.garbage),
            ("length mismatch", effects.length_mismatch),
            ("name lost", effects.name_lost),
        ] {
            if there {
                self.count(what);
            }
        }
    }

    /// Prints all numbers under a title. Fails unless each of `wanted` occurred.
    pub(crate) fn report(&self, title: &str, wanted: &[&str]) {
        println!("{title}:");
        for (what, times) in &self.0 {
            println!("  {times:>8}  {what}");
        }
        for what in wanted {
            assert!(self.get(what) > 0, "{title}: \"{what}\" never occurred");
        }
    }
}
