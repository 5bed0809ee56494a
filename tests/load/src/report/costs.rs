//! The table of where the CPU time of a message goes.

use std::fmt::Write as _;

use super::sources;
use super::table::{CHATTERBOX, rounded};
use crate::parts::PARTS;
use crate::record::{Cell, Results};

pub(super) fn table(out: &mut String, results: &Results) {
    out.push_str(
        "## CPU time by component\n\n\
         | CPU per message, µs | 1 in flight | 16 in flight | 256 in flight | 256, 1 KiB each | 256, over WebSocket |\n\
         |---|--:|--:|--:|--:|--:|\n",
    );
    let columns = [
        ("commit", 128, 1),
        ("commit", 128, 16),
        ("commit", 128, 256),
        ("commit", 1024, 256),
        ("web", 128, 256),
    ];
    let columns =
        columns.map(|(series, bytes, level)| Cell::new(series, CHATTERBOX, 3, bytes, level));
    let generator = ("generator_us_per_message", "load generator");
    for (figure, label) in PARTS.into_iter().chain([generator]) {
        let fields = columns.each_ref().map(|cell| {
            let median = results.median(cell, figure);
            median.map_or_else(|| "–".to_owned(), rounded)
        });
        let _ = writeln!(out, "| {label} | {} |", fields.join(" | "));
    }
    out.push('\n');
    sources::write(out, results, &columns);
}
