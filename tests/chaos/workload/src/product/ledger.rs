//! What must exist at the end of a run, and how often. Pure.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};

/// Each entry describes one effect, such as the text of a message, and has the number of times that
/// it may occur. It must occur at least once.
#[derive(Debug, Default)]
pub(super) struct Ledger(BTreeMap<String, usize>);

impl Ledger {
    pub(super) fn exactly_once(&mut self, entry: String) {
        self.at_most(entry, 1);
    }

    pub(super) fn at_least_once(&mut self, entry: String) {
        self.at_most(entry, usize::MAX);
    }

    /// For a request without a `cid`, of which each attempt may take effect.
    pub(super) fn at_most(&mut self, entry: String, times: usize) {
        self.0.insert(entry, times);
    }

    /// Fails if an entry is missing or too frequent, or if something was found that has no entry.
    pub(super) fn judge(&self, found: &[String]) -> Result<()> {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for entry in found {
            *counts.entry(entry.as_str()).or_default() += 1;
        }
        let mut problems = Vec::new();
        for (entry, most) in &self.0 {
            match counts.remove(entry.as_str()) {
                None => problems.push(format!("`{entry}` is lost")),
                Some(count) if count > *most => {
                    problems.push(format!("`{entry}` occurs {count} times"));
                }
                Some(_) => {}
            }
        }
        for entry in counts.keys() {
            problems.push(format!("`{entry}` must not exist"));
        }
        ensure!(
            problems.is_empty(),
            "{} (problems in all: {})",
            problems[0],
            problems.len()
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Ledger;

    fn judge(found: &[&str]) -> String {
        let mut ledger = Ledger::default();
        ledger.exactly_once("once".to_owned());
        ledger.at_least_once("often".to_owned());
        ledger.at_most("retried".to_owned(), 2);
        let found: Vec<String> = found.iter().map(|entry| (*entry).to_owned()).collect();
        let problem = ledger.judge(&found).err();
        problem.map(|error| error.to_string()).unwrap_or_default()
    }

    #[test]
    fn accepts_only_the_repetitions_that_were_promised() {
        assert_eq!(judge(&["retried", "often", "once"]), "");
        assert_eq!(judge(&["once", "often", "often", "retried", "retried"]), "");
        for (found, problem) in [
            (&["often", "retried"][..], "`once` is lost"),
            (&["once", "retried"][..], "`often` is lost"),
            (&["once", "once", "often", "retried"][..], "`once` occurs 2"),
            (
                &["once", "often", "retried", "retried", "retried"][..],
                "`retried` occurs 3",
            ),
            (&["once", "often", "retried", "x"][..], "`x` must not exist"),
        ] {
            assert!(judge(found).starts_with(problem), "{}", judge(found));
        }
    }
}
