//! The steps of the nemesis, drawn from the seed alone.
//!
//! Kinds are drawn like cards from a shuffled deck that contains each kind as often as its weight,
//! so a sufficiently long run has every kind. Targets are not part of the schedule, because leader
//! and healthy replicas are only known during the run; each step has a seed for choosing them.
//!
//! The steps that test the health signals take too long to leave to chance. They have fixed times.

use std::ops::Range;

use checker::limits::{ARCHIVE_DEADLINE_MS, CLEAR_DEADLINE_MS, REPORT_DEADLINE_MS};

use crate::kind::{Kind, Track};
use crate::limits::{
    ARCHIVE_HOLD_MS, CYCLE_MS, FIRST_FAULT_MS, HOLD_MAX_MS, HOLD_MIN_MS, JUDGED_MS, LAST_FAULT_MS,
    RECOVERY_MS, SLOW_HOLD_MS, STEP_MAX_MS, STEP_MIN_MS,
};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    /// Since the start of the load.
    pub at_ms: u64,
    pub kind: Kind,
    /// The duration, for kinds that have one.
    pub hold_ms: u64,
    /// Determines all other details of the step, such as its targets.
    pub seed: u64,
}

/// The long steps of one cycle. One quiet period comes last, when the archive's faults are over too.
const LONG: [Kind; 5] = [
    Kind::IsolateGateway,
    Kind::Quiet,
    Kind::NoRedundancy,
    Kind::NoQuorum,
    Kind::Quiet,
];
/// The archive's faults of one cycle. The long ones come first, while a restore is still quick.
const ARCHIVE: [Kind; 4] = [
    Kind::ArchiveLoss,
    Kind::ArchiveUnmount,
    Kind::ArchiveHang,
    Kind::ArchiveReject,
];

/// The steps for a load of `length_ms`, in order. `hold_ms` replaces the duration of all random
/// faults, which then follow each other.
#[must_use]
pub fn draw(seed: u64, length_ms: u64, kinds: &[Kind], hold_ms: Option<u64>) -> Vec<Step> {
    let mut steps = fixed_steps(seed, length_ms, kinds);
    let long = steps.iter().filter(|step| step.kind.track() == Track::Long);
    let reserved: Vec<Range<u64>> = long
        .map(|step| step.at_ms..step.at_ms + step.hold_ms + RECOVERY_MS)
        .collect();
    let mut random = fastrand::Rng::with_seed(seed);
    let mut deck = Vec::new();
    let mut at_ms = FIRST_FAULT_MS;
    while at_ms + LAST_FAULT_MS < length_ms {
        if let Some(taken) = reserved.iter().find(|taken| taken.contains(&at_ms)) {
            at_ms = taken.end;
            continue;
        }
        if deck.is_empty() {
            let copies = |kind: &Kind| std::iter::repeat_n(*kind, kind.weight());
            deck = kinds.iter().flat_map(copies).collect();
            random.shuffle(&mut deck);
        }
        let Some(kind) = deck.pop() else {
            break;
        };
        let usual_ms = random.u64(match kind {
            Kind::DiskHang | Kind::Distance | Kind::GatewayLink => SLOW_HOLD_MS,
            _ => HOLD_MIN_MS..=HOLD_MAX_MS,
        });
        steps.push(Step {
            at_ms,
            kind,
            hold_ms: hold_ms.unwrap_or(usual_ms),
            seed: random.u64(..),
        });
        at_ms += hold_ms.unwrap_or(0) + random.u64(STEP_MIN_MS..=STEP_MAX_MS);
    }
    steps.sort_by_key(|step| step.at_ms);
    steps
}

/// The long steps and the archive's faults that fit into the load.
fn fixed_steps(seed: u64, length_ms: u64, kinds: &[Kind]) -> Vec<Step> {
    let mut random = fastrand::Rng::with_seed(!seed);
    let mut steps = Vec::new();
    for cycle_ms in (0..length_ms).step_by(CYCLE_MS as usize) {
        for (order, is_spread) in [(&LONG[..], true), (&ARCHIVE[..], false)] {
            let mut spare_ms = CYCLE_MS
                .min(length_ms - cycle_ms)
                .saturating_sub(FIRST_FAULT_MS);
            let mut chosen = Vec::new();
            for kind in order.iter().filter(|kind| kinds.contains(kind)) {
                if let Some(left_ms) = spare_ms.checked_sub(slot_ms(*kind)) {
                    spare_ms = left_ms;
                    chosen.push(*kind);
                }
            }
            // The random faults go between the long steps.
            let gap_ms = if is_spread {
                spare_ms / (chosen.len() as u64 + 1)
            } else {
                0
            };
            let mut at_ms = cycle_ms + FIRST_FAULT_MS + gap_ms;
            for kind in chosen {
                let (hold_ms, seed) = (fixed_hold_ms(kind), random.u64(..));
                steps.push(Step {
                    at_ms,
                    kind,
                    hold_ms,
                    seed,
                });
                at_ms += slot_ms(kind) + gap_ms;
            }
        }
    }
    steps
}

const fn fixed_hold_ms(kind: Kind) -> u64 {
    match kind {
        Kind::ArchiveLoss => 0,
        // A restore that is running when the directory vanishes delays the first failed one.
        Kind::ArchiveUnmount => ARCHIVE_DEADLINE_MS + 2 * JUDGED_MS,
        Kind::ArchiveHang | Kind::ArchiveReject => ARCHIVE_HOLD_MS,
        // Each `status` waits for an election and for several replicas, so samples are rare.
        Kind::NoQuorum => REPORT_DEADLINE_MS + JUDGED_MS * 3 / 2,
        Kind::Quiet => CLEAR_DEADLINE_MS + JUDGED_MS,
        _ => REPORT_DEADLINE_MS + JUDGED_MS,
    }
}

/// The time until the next step of the same track.
const fn slot_ms(kind: Kind) -> u64 {
    match kind {
        // The next fault could make the archiver repair the loss by accident.
        Kind::ArchiveLoss => ARCHIVE_DEADLINE_MS + JUDGED_MS,
        _ => fixed_hold_ms(kind) + RECOVERY_MS,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const TEN_MINUTES: u64 = 600_000;

    #[test]
    fn draws_the_same_plan_for_the_same_seed() {
        let plan = draw(7, TEN_MINUTES, Kind::ALL, None);
        assert_eq!(plan, draw(7, TEN_MINUTES, Kind::ALL, None));
        assert_ne!(plan, draw(8, TEN_MINUTES, Kind::ALL, None));
    }

    #[test]
    fn ten_minutes_contain_every_kind() {
        for seed in 0..100 {
            let plan = draw(seed, TEN_MINUTES, Kind::ALL, None);
            let kinds: BTreeSet<Kind> = plan.iter().map(|step| step.kind).collect();
            assert_eq!(kinds.len(), Kind::ALL.len(), "seed {seed}");
            assert!(plan.len() >= 65, "seed {seed}: {}", plan.len());
            let lost_disk = [Kind::Replace, Kind::Wipe];
            let replaced = plan
                .iter()
                .filter(|step| lost_disk.contains(&step.kind))
                .count();
            assert!(replaced >= 4, "seed {seed}: {replaced}");
        }
    }

    #[test]
    fn long_steps_overlap_no_other_fault_of_the_cluster_and_the_last_one_finds_the_archive_healthy()
    {
        let plan = draw(1, TEN_MINUTES, Kind::ALL, None);
        let on = |track| plan.iter().filter(move |step| step.kind.track() == track);
        let end = |step: &Step| step.at_ms + step.hold_ms;
        for long in on(Track::Long) {
            let others = on(Track::Random).chain(on(Track::Long));
            let during = others.filter(|step| (long.at_ms..end(long)).contains(&step.at_ms));
            assert_eq!(during.collect::<Vec<_>>(), [long]);
        }
        let quiet = on(Track::Long).next_back().unwrap();
        assert_eq!(quiet.kind, Kind::Quiet);
        assert!(on(Track::Archive).all(|step| end(step) + ARCHIVE_DEADLINE_MS < quiet.at_ms));
        assert!(end(quiet) < TEN_MINUTES);
    }

    #[test]
    fn a_chosen_duration_makes_faults_follow_each_other() {
        let plan = draw(1, 120_000, &[Kind::DiskHang], Some(45_000));
        assert!(plan.len() > 1 && plan.iter().all(|step| step.hold_ms == 45_000));
        assert!(
            plan.windows(2)
                .all(|pair| pair[0].at_ms + 45_000 < pair[1].at_ms)
        );
    }

    /// A fault close to the start or the end of the load would distort the figures.
    #[test]
    fn steps_stay_within_the_load_and_the_requested_kinds() {
        let plan = draw(1, 60_000, &[Kind::Kill], None);
        assert!(plan.windows(2).all(|pair| pair[0].at_ms < pair[1].at_ms));
        assert!(plan.iter().all(|step| step.at_ms >= FIRST_FAULT_MS));
        assert!(plan.iter().all(|step| step.at_ms + LAST_FAULT_MS < 60_000));
        assert!(plan.iter().all(|step| step.kind == Kind::Kill));
        assert_eq!(draw(1, 60_000, &[], None), []);
    }
}
