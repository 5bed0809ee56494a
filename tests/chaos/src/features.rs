//! Turns the results of the features into violations and into lines of the record. Pure.

use workload::Usage;

use crate::record::{Features, Violation};

/// Why features are not run in containers.
const UNREACHABLE: &str =
    "the gateways cannot reach a receiver on this machine; use the local mode";

/// `files`: how many were sent and read again; `None` if no account was to send any.
#[must_use]
pub fn judge(
    mut usages: Vec<Usage>,
    not_run: &[&str],
    files: Option<usize>,
) -> (Features, Vec<Violation>) {
    let mut features = Features::default();
    for feature in not_run {
        features.not_run.push(format!("{feature} ({UNREACHABLE})"));
    }
    match files {
        Some(count) => usages.push(Usage {
            feature: "files",
            rounds: count as u64,
            violation: None,
        }),
        None => features.not_run.push("files (UPLOADERS=0)".to_owned()),
    }
    let mut violations = Vec::new();
    for usage in usages {
        let feature = usage.feature;
        features.used.push((feature.to_owned(), usage.rounds));
        match usage.violation {
            Some(words) => violations.push(Violation {
                kind: feature.to_owned(),
                words,
            }),
            None if usage.rounds == 0 => violations.push(Violation {
                kind: "unused".to_owned(),
                words: format!(
                    "{feature}: never used with success, so the run proves nothing about it"
                ),
            }),
            None => {}
        }
    }
    (features, violations)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn usage(feature: &'static str, rounds: u64, violation: Option<&str>) -> Usage {
        Usage {
            feature,
            rounds,
            violation: violation.map(str::to_owned),
        }
    }

    #[test]
    fn fails_for_a_feature_that_is_wrong_or_was_never_used() {
        let usages = vec![
            usage("bots", 3, None),
            usage("reminders", 2, Some("`task 1` occurs 2 times")),
            usage("tokens", 0, None),
        ];
        let (_, violations) = judge(usages, &[], Some(0));
        let kinds: Vec<&str> = violations.iter().map(|one| one.kind.as_str()).collect();
        assert_eq!(kinds, ["reminders", "unused", "unused"]);
        assert!(violations[1].words.starts_with("tokens"));
        assert!(violations[2].words.starts_with("files"));
    }

    #[test]
    fn reports_what_was_not_run_without_failing() {
        let (features, violations) = judge(vec![usage("bots", 3, None)], &["notifications"], None);
        assert!(violations.is_empty());
        let lines = features.lines();
        assert_eq!(lines[0], ("Features used", "bots 3".to_owned()));
        assert_eq!(lines[1].0, "Not run");
        assert!(lines[1].1.starts_with("notifications (") && lines[1].1.contains("files ("));
    }
}
