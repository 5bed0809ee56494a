//! The goals for speed and cost beside what a run has measured.

use std::fmt::Write as _;

use super::sources;
use super::table::{CHATTERBOX, rounded};
use crate::record::{Cell, Results, median};
use crate::run::GOAL_COMMIT;
use crate::series::chat::Load;
use crate::system::System;

const CPU: &str = "server_us_per_message";
/// The factor from microseconds to milliseconds, and from bytes to kB.
const THOUSANDTH: f64 = 1e-3;

#[derive(Clone, Copy)]
enum Bound {
    /// Chatterbox's figure is at least this many times the other one.
    TimesMore(f64),
    /// The other figure is at least this many times Chatterbox's.
    TimesLess(f64),
    /// For the figure itself, or for its ratio to the other one if there is one.
    AtMost(f64),
}

struct Goal {
    label: &'static str,
    /// A cell and the name of its figure.
    ours: (Cell, &'static str),
    other: Option<(Cell, &'static str)>,
    /// The factor from the unit of the figures to that of the label.
    unit: f64,
    bound: Bound,
}

/// The closed loop of a system, from the series that has compared Chatterbox with etcd last.
pub(super) fn commits(results: &Results, system: &str, in_flight: u64) -> Cell {
    let cell = |series, system| Cell::new(series, system, 3, 128, in_flight);
    let began = |series| {
        let (ours, etcd) = (cell(series, CHATTERBOX), cell(series, System::Etcd.name()));
        let run = results.origin(&ours)?;
        results.are_of_one_run(&ours, &etcd).then_some(&run.began)
    };
    let is_newer = began(GOAL_COMMIT) > began("commit");
    cell(if is_newer { GOAL_COMMIT } else { "commit" }, system)
}

fn goals(results: &Results) -> Vec<Goal> {
    use Bound::{AtMost, TimesLess, TimesMore};
    let own = |label, load: Load, figure, unit, bound| Goal {
        label,
        ours: (load.cell(System::Chatterbox), figure),
        other: None,
        unit,
        bound,
    };
    let over_ejabberd = |label, load: Load, figure, unit, bound| Goal {
        other: Some((load.cell(System::Ejabberd), figure)),
        ..own(label, load, figure, unit, bound)
    };
    let markers = |label, marked, unmarked| Goal {
        other: Some((Load::Slow.cell(System::Chatterbox), unmarked)),
        ..own(label, Load::Slow, marked, THOUSANDTH, AtMost(1.2))
    };
    let over_etcd = |label, in_flight, factor| Goal {
        label,
        ours: (commits(results, CHATTERBOX, in_flight), "per_s"),
        other: Some((commits(results, System::Etcd.name(), in_flight), "per_s")),
        unit: 1.0,
        bound: TimesMore(factor),
    };
    vec![
        over_ejabberd(
            "one sender vs ejabberd: CPU per message, ms",
            Load::Alone,
            CPU,
            THOUSANDTH,
            TimesLess(1.0),
        ),
        over_ejabberd(
            "one sender vs ejabberd: latency, median, ms",
            Load::Alone,
            "p50_us",
            THOUSANDTH,
            TimesLess(1.3),
        ),
        over_ejabberd(
            "one sender vs ejabberd: latency, p99, ms",
            Load::Alone,
            "p99_us",
            THOUSANDTH,
            TimesLess(1.0),
        ),
        over_ejabberd(
            "50 senders vs ejabberd, messages per second",
            Load::Senders,
            "per_s",
            1.0,
            TimesMore(5.0),
        ),
        over_ejabberd(
            "500 readers vs ejabberd, ms to reach all",
            Load::Readers,
            "p50_us",
            THOUSANDTH,
            TimesLess(2.5),
        ),
        over_ejabberd(
            "idle memory (PSS) vs ejabberd, MiB",
            Load::Idle,
            "pss_mib",
            1.0,
            TimesLess(1.5),
        ),
        own(
            "idle, % of a core",
            Load::Idle,
            "cpu_percent",
            1.0,
            AtMost(1.0),
        ),
        own(
            "a message every 2 s: disk syncs",
            Load::Slow,
            "syncs_per_message",
            1.0,
            AtMost(6.0),
        ),
        own(
            "a message every 2 s: kB written",
            Load::Slow,
            "written_bytes_per_message",
            THOUSANDTH,
            AtMost(100.0),
        ),
        markers(
            "nine read markers vs none: CPU above idle, ms",
            "marked_above_idle_us_per_message",
            "above_idle_us_per_message",
        ),
        markers(
            "nine read markers vs none: CPU including idle, ms",
            "marked_server_us_per_message",
            CPU,
        ),
        own(
            "frames per minute to an idle web app, excluding heartbeats",
            Load::Slow,
            "quiet_frames_per_min",
            1.0,
            AtMost(0.0),
        ),
        over_etcd("1 in flight vs etcd, messages per second", 1, 1.5),
        over_etcd("256 in flight vs etcd, messages per second", 256, 3.5),
    ]
}

impl Goal {
    /// What the bound applies to, for each round.
    fn values(&self, results: &Results) -> Vec<f64> {
        let ours = results.rounds(&self.ours.0, self.ours.1).into_iter();
        let Some((cell, figure)) = &self.other else {
            return ours.map(|(_, value)| value * self.unit).collect();
        };
        if !results.are_of_one_run(&self.ours.0, cell) {
            return Vec::new();
        }
        let others = results.rounds(cell, figure);
        let ratio = |(round, ours): (usize, f64)| {
            let other = others.get(&round)?;
            Some(match self.bound {
                Bound::TimesLess(_) => other / ours,
                Bound::TimesMore(_) | Bound::AtMost(_) => ours / other,
            })
        };
        ours.filter_map(ratio).collect()
    }
}

pub(super) fn table(out: &mut String, results: &Results) {
    out.push_str(
        "## Goals\n\n\
         Figures are medians over all rounds. In rows that compare with another system, the result is a ratio, and\n\
         above 1 Chatterbox is better. Ratios are computed per round, so they can differ from the ratio of the medians.\n\n\
         | | Chatterbox | Other | Result | Lowest – highest | Rounds | Goal | |\n\
         |---|--:|--:|--:|--:|--:|--:|---|\n",
    );
    let goals = goals(results);
    let mut cells = Vec::new();
    for goal in &goals {
        let label = goal.label;
        let (sign, bound) = match goal.bound {
            Bound::TimesMore(bound) | Bound::TimesLess(bound) => ('≥', bound),
            Bound::AtMost(bound) => ('≤', bound),
        };
        let mut values = goal.values(results);
        let Some(result) = median(&mut values) else {
            let _ = writeln!(
                out,
                "| {label} | – | – | – | – | 0 | {sign} {bound} | not measured |"
            );
            continue;
        };
        let _ = write!(out, "| {label} |");
        for side in [Some(&goal.ours), goal.other.as_ref()] {
            if let Some((cell, figure)) = side
                && let Some(median) = results.median(cell, figure)
            {
                cells.push(cell);
                let _ = write!(out, " {}", rounded(median * goal.unit));
            }
            out.push_str(" |");
        }
        let is_met = match goal.bound {
            Bound::TimesMore(_) | Bound::TimesLess(_) => result >= bound,
            Bound::AtMost(_) => result <= bound,
        };
        let verdict = if is_met { "met" } else { "**missed**" };
        let rounds = values.len();
        let [result, low, high] = [result, values[0], values[rounds - 1]].map(rounded);
        let _ = writeln!(
            out,
            " {result} | {low} – {high} | {rounds} | {sign} {bound} | {verdict} |"
        );
    }
    out.push('\n');
    sources::write(out, results, cells);
}
