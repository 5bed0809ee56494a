//! Decides which replicas differ. Pure.

use std::process::ExitCode;

use data_encoding::HEXLOWER;

/// The data of one replica at the slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Compared {
    pub(super) name: String,
    pub(super) address: String,
    /// Chain according to its state.
    pub(super) chain: Vec<u8>,
    /// Hash of its state.
    pub(super) state: Vec<u8>,
    /// Format of its state, on which the hash depends.
    pub(super) format: i32,
    /// Chain in its log row; `None` if the row is compacted.
    pub(super) row: Result<Option<Vec<u8>>, String>,
    /// First slot at which its log differs from the reference, once it is known.
    pub(super) differs_from: Option<u64>,
    /// Chunks of files that it lacks and could not fetch. The states name only their hashes.
    pub(super) unavailable_chunks: u64,
}

/// One line of the printed table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) name: String,
    address: String,
    log: String,
    state: String,
    result: String,
}

#[derive(Debug)]
pub(super) struct Verdict {
    compared: Vec<Compared>,
    /// Chain and state hash that more than half of the replicas have.
    reference: Option<(Vec<u8>, Vec<u8>)>,
}

impl Line {
    /// For a replica that could not be compared.
    pub(super) fn absent(name: &str, address: &str, why: String) -> Self {
        Self {
            name: name.to_owned(),
            address: address.to_owned(),
            log: "-".to_owned(),
            state: "-".to_owned(),
            result: format!("not compared: {why}"),
        }
    }

    pub(super) fn cells(self) -> Vec<String> {
        vec![self.name, self.address, self.log, self.state, self.result]
    }
}

impl Verdict {
    /// More than half of the compared replicas define the reference. Without such a majority it is
    /// unknown which replica is correct.
    pub(super) fn of(compared: Vec<Compared>) -> Self {
        let same = |a: &Compared, b: &Compared| a.chain == b.chain && a.state == b.state;
        let reference = compared.iter().find(|one| {
            let count = compared.iter().filter(|other| same(one, other)).count();
            count * 2 > compared.len()
        });
        let reference = reference.map(|one| (one.chain.clone(), one.state.clone()));
        Self {
            compared,
            reference,
        }
    }

    /// Name of a replica that equals the reference.
    pub(super) fn reference_name(&self) -> Option<String> {
        let (chain, state) = self.reference.as_ref()?;
        let found = self
            .compared
            .iter()
            .find(|one| one.chain == *chain && one.state == *state)?;
        Some(found.name.clone())
    }

    /// Replicas whose log differs from the reference.
    pub(super) fn with_other_logs(&mut self) -> Vec<&mut Compared> {
        let Some((chain, _)) = &self.reference else {
            return Vec::new();
        };
        self.compared
            .iter_mut()
            .filter(|one| one.chain != *chain)
            .collect()
    }

    /// Whether at least two replicas were compared and all are equal.
    pub(super) fn is_equal(&self) -> bool {
        self.compared.len() > 1
            && self
                .compared
                .iter()
                .all(|one| self.difference(one).is_none())
    }

    pub(super) fn lines(&self) -> Vec<Line> {
        let line = |one: &Compared| Line {
            name: one.name.clone(),
            address: one.address.clone(),
            log: short(&one.chain),
            state: short(&one.state),
            result: self.difference(one).unwrap_or_else(|| "equal".to_owned()),
        };
        self.compared.iter().map(line).collect()
    }

    /// Summarises the result in a sentence.
    pub(super) fn summary(&self) -> String {
        let count = self.compared.len();
        let differing = self
            .compared
            .iter()
            .filter(|one| self.difference(one).is_some());
        let differing: Vec<&str> = differing.map(|one| one.name.as_str()).collect();
        match (count, differing.is_empty(), &self.reference) {
            (0 | 1, ..) => {
                let replicas = cluster_client::terminal::counted(count, "replica", "replicas");
                format!("nothing to compare: {replicas} responded, at least 2 are needed")
            }
            (_, true, _) => format!("{count} replicas: logs and states are equal"),
            (_, false, Some(_)) => format!(
                "DIFFERENT: {}; see docs/runbooks/replica-differs.md",
                differing.join(", ")
            ),
            (_, false, None) => format!(
                "DIFFERENT: no majority of {count} replicas agrees, so it is unknown which is correct; see \
                 docs/runbooks/replica-differs.md"
            ),
        }
    }

    fn difference(&self, one: &Compared) -> Option<String> {
        let Some((chain, state)) = &self.reference else {
            return Some("DIFFERS: no majority agrees".to_owned());
        };
        if one.chain != *chain {
            let from = one.differs_from;
            let from = from.map_or_else(
                || "before its first remaining slot".to_owned(),
                |slot| format!("from slot {slot} on"),
            );
            return Some(format!("DIFFERS: its log, {from}"));
        }
        if one.state != *state {
            return Some("DIFFERS: its state; its log is equal".to_owned());
        }
        match &one.row {
            Ok(Some(row)) if *row != one.chain => {
                Some("DIFFERS: its log and its state have diverged".to_owned())
            }
            Err(why) => Some(format!("DIFFERS: its log cannot be read: {why}")),
            Ok(_) if one.unavailable_chunks > 0 => Some(format!(
                "DIFFERS: its files; missing chunks: {}",
                one.unavailable_chunks
            )),
            Ok(_) => None,
        }
    }
}

/// Keeps the replicas with the most common state format, and returns a line for each other one.
/// Formats differ during a rolling upgrade, and hashes of different formats are not comparable.
pub(super) fn remove_other_formats(compared: &mut Vec<Compared>) -> Vec<Line> {
    let count = |format| compared.iter().filter(|one| one.format == format).count();
    let formats = compared.iter().map(|one| one.format);
    let kept = formats.max_by_key(|format| (count(*format), *format));
    let why = "it runs another release than the compared replicas; finish the upgrade";
    compared
        .extract_if(.., |one| Some(one.format) != kept)
        .map(|one| Line::absent(&one.name, &one.address, why.to_owned()))
        .collect()
}

/// Abbreviates a hash.
fn short(hash: &[u8]) -> String {
    HEXLOWER.encode(hash.get(..6).unwrap_or(hash))
}

pub(super) const fn exit_code(is_good: bool) -> ExitCode {
    if is_good {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

#[cfg(test)]
mod tests {
    use super::{Compared, Verdict};

    fn one(name: &str, chain: u8, state: u8) -> Compared {
        Compared {
            name: name.to_owned(),
            address: format!("{name}:1"),
            chain: vec![chain; 32],
            state: vec![state; 32],
            format: 27,
            row: Ok(Some(vec![chain; 32])),
            differs_from: None,
            unavailable_chunks: 0,
        }
    }

    fn results(verdict: &Verdict) -> Vec<String> {
        let lines = verdict.lines().into_iter();
        lines.map(|line| line.result).collect()
    }

    #[test]
    fn names_the_minority() {
        let equal = Verdict::of(vec![one("r1", 1, 1), one("r2", 1, 1), one("r3", 1, 1)]);
        assert!(equal.is_equal() && equal.summary().contains("equal"));
        let mut state = Verdict::of(vec![one("r1", 1, 1), one("r2", 1, 9), one("r3", 1, 1)]);
        assert!(!state.is_equal());
        assert!(
            state.summary().contains("DIFFERENT: r2;"),
            "{}",
            state.summary()
        );
        assert!(results(&state)[1].contains("its state"));
        assert!(state.with_other_logs().is_empty());
        let mut log = Verdict::of(vec![one("r1", 7, 8), one("r2", 1, 1), one("r3", 1, 1)]);
        assert_eq!(log.reference_name().as_deref(), Some("r2"));
        for differing in log.with_other_logs() {
            differing.differs_from = Some(1030);
        }
        assert!(results(&log)[0].contains("from slot 1030"), "{log:?}");
    }

    #[test]
    fn compares_only_equal_formats() {
        for formats in [[0, 0, 27], [27, 27, 0]] {
            let mut all = vec![one("r1", 1, 1), one("r2", 1, 1), one("r3", 1, 9)];
            for (one, format) in all.iter_mut().zip(formats) {
                one.format = format;
            }
            let left_out = super::remove_other_formats(&mut all);
            assert!(
                matches!(&left_out[..], [line] if line.name == "r3" && line.result.starts_with("not compared"))
            );
            assert!(Verdict::of(all).is_equal());
        }
    }

    #[test]
    fn blames_no_replica_without_a_majority() {
        let two = Verdict::of(vec![one("r1", 1, 1), one("r2", 1, 2)]);
        assert!(!two.is_equal());
        assert!(
            two.summary().contains("unknown which is correct"),
            "{}",
            two.summary()
        );
        let alone = Verdict::of(vec![one("r1", 1, 1)]);
        assert!(!alone.is_equal(), "one replica proves nothing");
        assert!(!Verdict::of(Vec::new()).is_equal());
    }

    #[test]
    fn detects_logs_that_do_not_match_their_state() {
        let mut other = one("r2", 1, 1);
        other.row = Ok(Some(vec![3; 32]));
        let mut unreadable = one("r3", 1, 1);
        unreadable.row = Err("damaged".to_owned());
        let mut compacted = one("r4", 1, 1);
        compacted.row = Ok(None);
        let verdict = Verdict::of(vec![one("r1", 1, 1), other, unreadable, compacted]);
        let results = results(&verdict);
        assert_eq!(
            (results[0].as_str(), results[3].as_str()),
            ("equal", "equal")
        );
        assert!(results[1].contains("have diverged"), "{results:?}");
        assert!(results[2].contains("damaged"), "{results:?}");
        assert!(!verdict.is_equal());
    }
}
