//! I18: the same seed gives the same history. Otherwise no finding could be replayed.
//!
//! Zhou et al., *FoundationDB* (SIGMOD 2021), section 4.1, on deterministic simulation.

use crate::Report;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I18";

pub fn check(seed: u64, first: &Report, second: &Report) -> Verdict {
    ensure!(
        NAME,
        first == second,
        "seed {seed}: the traces are {:016x} and {:016x}",
        first.trace,
        second.trace
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::check;
    use crate::Report;
    use crate::invariants::testing::violation;
    use crate::report::Counters;

    #[test]
    fn detects_a_different_trace_or_counter() {
        let report = |trace, steps| {
            let mut counters = Counters::default();
            counters.steps = steps;
            Report { trace, counters }
        };
        assert_eq!(check(1, &report(5, 9), &report(5, 9)), Ok(()));
        assert_eq!(
            violation(check(1, &report(5, 9), &report(6, 9))),
            Some("I18")
        );
        assert_eq!(
            violation(check(1, &report(5, 9), &report(5, 8))),
            Some("I18")
        );
    }
}
