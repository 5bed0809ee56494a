//! The report as Markdown tables.

use super::figures::{Table, headline, summary, tables, violations};
use super::words::markdown as escape;
use crate::record::Record;

/// The whole report without the timeline.
#[must_use]
pub fn markdown(record: &Record) -> String {
    format!(
        "# Chaos run\n\n**{}**\n\n{}\n\nCommand to repeat the run:\n\n{}{}{}",
        escape(&headline(record)),
        escape(&summary(record)),
        fenced(&record.command),
        table(&violations(record)),
        tables(record).iter().map(table).collect::<String>(),
    )
}

/// A code block with a fence that is longer than any sequence of backticks in the code.
fn fenced(code: &str) -> String {
    let longest = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}text\n{code}\n{fence}\n")
}

fn table(table: &Table) -> String {
    let mut out = format!("\n## {}\n\n", table.title);
    if table.rows.is_empty() {
        return out + "None.\n";
    }
    let (heads, rule) = (table.heads.join(" | "), "---|".repeat(table.heads.len()));
    out.push_str(&format!("| {heads} |\n|{rule}\n"));
    for row in &table.rows {
        let cells: Vec<String> = row.iter().map(|cell| escape(cell)).collect();
        out.push_str(&format!("| {} |\n", cells.join(" | ")));
    }
    out
}
