//! The goals for speed beside what a run has measured.

use std::fmt::Write as _;

use super::table::{CHATTERBOX, grouped, rounded};
use crate::limits::{IDLE_MESSAGES, TEAM_SIZES};
use crate::record::{Cell, Results, median};
use crate::system::System;

#[derive(Clone, Copy)]
enum Bound {
    AtLeast(f64),
    AtMost(f64),
}

struct Goal {
    label: String,
    figure: &'static str,
    cell: Cell,
    /// The measurement by which that of `cell` is divided, round by round.
    over: Option<Cell>,
    bound: Bound,
}

/// Peer, bytes, messages in flight, and the factor by which Chatterbox should commit more.
const COMMITS: [(&str, usize, u64, f64); 12] = [
    ("etcd", 128, 1, 1.5),
    ("etcd", 128, 16, 3.0),
    ("etcd", 128, 64, 4.0),
    ("etcd", 128, 256, 4.0),
    ("etcd", 128, 1000, 4.0),
    ("RabbitMQ", 128, 1, 1.2),
    ("RabbitMQ", 128, 16, 2.0),
    ("RabbitMQ", 128, 64, 2.0),
    ("RabbitMQ", 128, 256, 2.0),
    ("RabbitMQ", 128, 1000, 2.0),
    ("RabbitMQ", 1024, 1, 1.2),
    ("RabbitMQ", 1024, 256, 1.5),
];

fn goals() -> Vec<Goal> {
    let ours = |series, bytes, level| Cell::new(series, CHATTERBOX, 3, bytes, level);
    let mut goals = Vec::new();
    goals.extend(COMMITS.map(|(peer, bytes, level, factor)| Goal {
        label: format!(
            "commits over {peer}, {bytes} bytes, {} in flight",
            grouped(level)
        ),
        figure: "per_s",
        cell: ours("commit", bytes, level),
        over: Some(Cell::new("commit", peer, 3, bytes, level)),
        bound: Bound::AtLeast(factor),
    }));
    // A third of what the first release needed on the fastest machine that measured it.
    goals.extend([(1, 257.0), (256, 10.0)].map(|(level, us)| Goal {
        label: format!("CPU of all servers per message, {level} in flight, µs"),
        figure: "server_us_per_message",
        cell: ours("commit", 128, level),
        over: None,
        bound: Bound::AtMost(us),
    }));
    goals.push(Goal {
        label: "messages per second between browsers, 256 in flight".to_owned(),
        figure: "per_s",
        cell: ours("web", 128, 256),
        over: None,
        bound: Bound::AtLeast(45_000.0),
    });
    goals.extend(
        [(100, 1.0), (1000, 1.3), (5000, 1.3)].map(|(readers, factor)| Goal {
            label: format!("deliveries over NATS, {} readers", grouped(readers)),
            figure: "deliveries_per_s",
            cell: Cell::new("fanout", CHATTERBOX, 1, 128, readers),
            over: Some(Cell::new("fanout", "NATS", 1, 128, readers)),
            bound: Bound::AtLeast(factor),
        }),
    );
    goals.push(Goal {
        label: format!(
            "idle with {} messages, percent of a core",
            grouped(IDLE_MESSAGES)
        ),
        figure: "cpu_percent",
        cell: ours("idle", 0, 0),
        over: None,
        bound: Bound::AtMost(1.0),
    });
    let [small, large] = TEAM_SIZES;
    let operations = [
        ("sign-in", "sign_in_p50_us"),
        ("sidebar", "sidebar_p50_us"),
        ("search for a rare word", "search_p50_us"),
        ("search for a word of all rooms", "common_search_p50_us"),
        ("start", "restart_ms"),
    ];
    goals.extend(operations.map(|(operation, figure)| Goal {
        label: format!("{operation}, {} accounts over {small}", grouped(large)),
        figure,
        cell: ours("team", 0, large),
        over: Some(ours("team", 0, small)),
        bound: Bound::AtMost(1.5),
    }));
    goals
}

impl Goal {
    /// One value per round, with this system in the place of Chatterbox.
    fn values(&self, results: &Results, system: &str) -> Vec<f64> {
        let cell = Cell {
            system: system.to_owned(),
            ..self.cell.clone()
        };
        let own = results.rounds(&cell, self.figure);
        let Some(over) = &self.over else {
            return own.into_values().collect();
        };
        let other = results.rounds(over, self.figure);
        let ratio = |(round, value)| Some(value / other.get(&round)?);
        own.into_iter().filter_map(ratio).collect()
    }
}

pub(super) fn table(out: &mut String, results: &Results) {
    out.push_str(
        "## Goals\n\n| | Median | Lowest and highest round | Goal | Met | Bare log |\n|---|--:|--:|--:|---|--:|\n",
    );
    for goal in goals() {
        let bare = median(&mut goal.values(results, System::Bare.name()));
        let bare = bare.map_or_else(|| "–".to_owned(), rounded);
        let mut values = goal.values(results, CHATTERBOX);
        let Some(median) = median(&mut values) else {
            let _ = writeln!(
                out,
                "| {} | – | – | – | not measured | {bare} |",
                goal.label
            );
            continue;
        };
        let (bound, is_met) = match goal.bound {
            Bound::AtLeast(bound) => (format!("≥ {}", rounded(bound)), median >= bound),
            Bound::AtMost(bound) => (format!("≤ {}", rounded(bound)), median <= bound),
        };
        let [median, low, high] = [median, values[0], values[values.len() - 1]].map(rounded);
        let met = if is_met { "yes" } else { "no" };
        let _ = writeln!(
            out,
            "| {} | {median} | {low} – {high} | {bound} | {met} | {bare} |",
            goal.label
        );
    }
    out.push('\n');
}
