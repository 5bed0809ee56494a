//! Names the runs from which the figures of a table come.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use crate::record::{Cell, Origin, Results};

/// The length of a date with hours and minutes.
const TO_MINUTES: usize = "2000-01-01 00:00".len();

/// Writes a paragraph about the runs that have measured these cells.
pub(super) fn write<'a>(
    out: &mut String,
    results: &Results,
    cells: impl IntoIterator<Item = &'a Cell>,
) {
    let cells: BTreeSet<&Cell> = cells.into_iter().collect();
    let runs = results.runs.iter().filter_map(|run| {
        let of_run = cells
            .iter()
            .copied()
            .filter(|cell| results.origin(cell) == Some(run));
        let of_run: Vec<&Cell> = of_run.collect();
        (!of_run.is_empty()).then_some((run, of_run))
    });
    match &Vec::from_iter(runs)[..] {
        [] => return,
        [(run, cells)] => {
            let _ = writeln!(out, "From {}", describe(run, cells));
        }
        runs => {
            let _ = writeln!(out, "These figures come from {} runs:\n", runs.len());
            for (run, cells) in runs {
                let series: BTreeSet<&str> = cells.iter().map(|cell| &*cell.series).collect();
                let series = Vec::from_iter(series).join("`, `");
                let _ = writeln!(out, "- `{series}` from {}", describe(run, cells));
            }
        }
    }
    out.push('\n');
}

fn describe(run: &Origin, cells: &[&Cell]) -> String {
    let subjects = run.subjects.iter();
    let measured =
        subjects.filter(|subject| cells.iter().any(|cell| cell.system == subject.system));
    let systems = measured.map(|subject| {
        let number = subject.version.rsplit(' ').next().unwrap_or_default();
        format!("{} {}", subject.system, number.trim_start_matches('v'))
    });
    let mut text = format!(
        "`{}`, begun {} UTC on {}: {}.",
        run.command,
        run.began.get(..TO_MINUTES).unwrap_or(&run.began),
        hardware(run),
        Vec::from_iter(systems).join("; "),
    );
    // The further lines of a reason are a server's output.
    let reasons = Vec::from_iter(
        run.skipped
            .iter()
            .filter_map(|reason| reason.lines().next()),
    );
    if !reasons.is_empty() {
        let _ = write!(text, " Left out: {}.", reasons.join("; "));
    }
    text
}

pub(super) fn hardware(run: &Origin) -> &str {
    run.machine.first().map_or("?", String::as_str)
}
