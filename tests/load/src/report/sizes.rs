//! The tables that show what Chatterbox costs at several sizes: of a room, a team and its files.

use std::fmt::Write as _;

use super::table::{CHATTERBOX, Table, grouped, rounded};
use crate::limits::SMALL_FILE_BYTES;
use crate::record::Results;

/// A label, the name of a figure, and the factor from its unit to that of the label.
type Row = (&'static str, &'static str, f64);

const GROWTH: &[Row] = &[
    ("send, p50 ms", "send_p50_us", 1e-3),
    ("send, p99 ms", "send_p99_us", 1e-3),
    ("newest page, p50 ms", "newest_page_p50_us", 1e-3),
    ("newest page, p99 ms", "newest_page_p99_us", 1e-3),
    ("first page, p50 ms", "first_page_p50_us", 1e-3),
    ("search for a number, p50 ms", "search_p50_us", 1e-3),
    ("search for a number, p99 ms", "search_p99_us", 1e-3),
    (
        "search index complete after the load, ms",
        "index_lag_ms",
        1.0,
    ),
    (
        "bytes of state per message and replica",
        "state_bytes_per_message",
        1.0,
    ),
    ("restart after `kill -9`, ms", "restart_ms", 1.0),
    ("recovery from an empty disk, ms", "catch_up_ms", 1.0),
    ("bulk load, messages per second", "filled_per_s", 1.0),
];

const TEAM: &[Row] = &[
    ("sign-in, p50 ms", "sign_in_p50_us", 1e-3),
    ("reconnect with 5 rooms, p50 ms", "sidebar_p50_us", 1e-3),
    ("search for a rare word, p50 ms", "search_p50_us", 1e-3),
    (
        "search for a word of all rooms, p50 ms",
        "common_search_p50_us",
        1e-3,
    ),
    ("connect with up to 1,000 rooms, ms", "many_rooms_ms", 1.0),
    ("reconnect with them, ms", "many_rooms_again_ms", 1.0),
    ("half of the team reconnects, ms", "all_reconnect_ms", 1.0),
    ("restart after `kill -9`, ms", "restart_ms", 1.0),
];

const TRANSFERS: &[Row] = &[
    ("upload, MB per second", "upload_mb_per_s", 1.0),
    ("download, MB per second", "download_mb_per_s", 1.0),
    ("a message alone, p50 ms", "alone_p50_us", 1e-3),
    ("beside uploads, p50 ms", "upload_p50_us", 1e-3),
    ("beside downloads, p50 ms", "download_p50_us", 1e-3),
    ("gateway before, MiB", "alone_gateway_mib", 1.0),
    ("gateway during uploads, MiB", "upload_gateway_mib", 1.0),
    ("gateway during downloads, MiB", "download_gateway_mib", 1.0),
    ("replica before, MiB", "alone_replica_mib", 1.0),
    ("replica during uploads, MiB", "upload_replica_mib", 1.0),
    ("replica during downloads, MiB", "download_replica_mib", 1.0),
];

const FILES: &[Row] = &[
    ("connect, p50 ms", "sidebar_p50_us", 1e-3),
    ("newest files of the room, p50 ms", "list_p50_us", 1e-3),
    ("backup, ms", "backup_ms", 1.0),
    ("restart after `kill -9`, ms", "restart_ms", 1.0),
    ("state onto an empty disk, ms", "catch_up_ms", 1.0),
];

pub(super) fn tables(out: &mut String, results: &Results) {
    for (title, size, series, bytes, rows) in [
        ("A long room", "messages", "growth", 128, GROWTH),
        ("A large team", "accounts", "team", 0, TEAM),
        ("Large files", "bytes", "transfers", 0, TRANSFERS),
        ("Many files", "files", "files", SMALL_FILE_BYTES, FILES),
    ] {
        let table = Table {
            results,
            series,
            replicas: 3,
            bytes,
        };
        let levels = table.levels();
        let _ = write!(out, "## {title}\n\n| {size} |");
        for level in &levels {
            let _ = write!(out, " {} |", grouped(*level));
        }
        let _ = writeln!(out, "\n|---|{}", "---|".repeat(levels.len()));
        for (label, figure, unit) in rows {
            let _ = write!(out, "| {label} |");
            for level in &levels {
                let value = table.figure(CHATTERBOX, *level, figure);
                let field = value.map_or_else(|| "–".to_owned(), |value| rounded(value * unit));
                let _ = write!(out, " {field} |");
            }
            out.push('\n');
        }
        out.push('\n');
    }
}
