//! The table of the chat servers, with a column for each.

use std::fmt::Write as _;

use super::sources;
use super::table::rounded;
use crate::record::Results;
use crate::series::chat::Load;
use crate::system::CHAT;

/// A label, the name of a figure, and the factor from its unit to that of the label.
type Row = (&'static str, &'static str, f64);

const ALONE: &[Row] = &[
    ("median, ms", "p50_us", 1e-3),
    ("p99, ms", "p99_us", 1e-3),
    ("CPU per message, µs", "server_us_per_message", 1.0),
    ("messages measured", "messages", 1.0),
];

const SENDERS: &[Row] = &[
    ("messages per second", "per_s", 1.0),
    ("p99, ms", "p99_us", 1e-3),
    ("CPU per message, µs", "server_us_per_message", 1.0),
    ("generator, % of a core", "generator_percent", 1.0),
];

const READERS: &[Row] = &[
    ("readers", "members", 1.0),
    ("median time to reach all, ms", "p50_us", 1e-3),
    ("CPU per message, ms", "server_us_per_message", 1e-3),
];

const IDLE: &[Row] = &[
    ("messages stored", "messages", 1.0),
    ("memory (PSS), MiB", "pss_mib", 1.0),
    ("CPU, % of a core", "cpu_percent", 1.0),
    ("wake-ups per second", "wake_ups_per_s", 1.0),
];

const SLOW: &[Row] = &[
    ("window, s", "window_s", 1.0),
    ("syncs per message", "syncs_per_message", 1.0),
    ("kB written per message", "written_bytes_per_message", 1e-3),
    ("CPU per message, ms", "server_us_per_message", 1e-3),
    ("of that, above idle", "above_idle_us_per_message", 1e-3),
    ("with read markers: syncs", "marked_syncs_per_message", 1.0),
    ("kB written", "marked_written_bytes_per_message", 1e-3),
    ("CPU, ms", "marked_server_us_per_message", 1e-3),
    (
        "of that, above idle",
        "marked_above_idle_us_per_message",
        1e-3,
    ),
    ("markers confirmed per message", "markers_per_message", 1.0),
    (
        "frames per minute to a user in a quiet room",
        "quiet_frames_per_min",
        1.0,
    ),
    (
        "CPU while nobody writes, % of a core",
        "idle_cpu_percent",
        1.0,
    ),
];

const LOADS: [(Load, &str, &[Row]); 5] = [
    (Load::Alone, "One sender", ALONE),
    (Load::Senders, "50 senders", SENDERS),
    (Load::Readers, "One large room", READERS),
    (Load::Idle, "Idle", IDLE),
    (Load::Slow, "A message every 2 s", SLOW),
];

pub(super) fn table(out: &mut String, results: &Results) {
    let cells = |system| LOADS.map(|(load, ..)| load.cell(system));
    let mut systems = CHAT.to_vec();
    systems.retain(|system| {
        cells(*system)
            .iter()
            .any(|cell| results.origin(cell).is_some())
    });
    if systems.is_empty() {
        return;
    }
    let names = Vec::from_iter(systems.iter().map(|system| system.name())).join(" | ");
    let _ = writeln!(
        out,
        "## Chat servers\n\n| | {names} |\n|---|{}",
        "--:|".repeat(systems.len())
    );
    for (load, title, rows) in LOADS {
        let _ = writeln!(out, "| **{title}** |{}", " |".repeat(systems.len()));
        for (label, figure, unit) in rows {
            let fields = systems.iter().map(|system| {
                let median = results.median(&load.cell(*system), figure);
                median.map_or_else(|| "–".to_owned(), |value| rounded(value * unit))
            });
            let _ = writeln!(out, "| {label} | {} |", Vec::from_iter(fields).join(" | "));
        }
    }
    out.push('\n');
    sources::write(
        out,
        results,
        &Vec::from_iter(systems.into_iter().flat_map(cells)),
    );
}
