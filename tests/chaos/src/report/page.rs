//! The report as one HTML page.

use super::figures::{Conclusion, Table, headline, summary, tables, violations};
use super::timeline::svg;
use super::words::xml;
use crate::record::Record;

const STYLE: &str = include_str!("page.css");

/// A page with the verdict, the timeline and all tables.
#[must_use]
pub fn html(record: &Record) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta name=\"color-scheme\" content=\"light dark\">\n\
         <title>{headline} · chaos run, seed {seed}</title>\n\
         <style>\n{STYLE}</style>\n</head>\n<body>\n\
         <h1 class=\"{class}\">{headline}</h1>\n<p>{summary}</p>\n\
         <p>Command to repeat the run: <code>{command}</code></p>\n\
         {violations}{timeline}{tables}</body>\n</html>\n",
        headline = xml(&headline(record)),
        seed = record.seed,
        class = Conclusion::of(record).class(),
        summary = xml(&summary(record)),
        command = xml(&record.command),
        violations = table(&violations(record)),
        timeline = section("Over time", &svg(record)),
        tables = tables(record).iter().map(table).collect::<String>(),
    )
}

fn section(title: &str, body: &str) -> String {
    format!("<section>\n<h2>{title}</h2>\n{body}</section>\n")
}

fn table(table: &Table) -> String {
    if table.rows.is_empty() {
        return section(table.title, "<p>None.</p>\n");
    }
    let mut body = format!("<tr><th>{}</th></tr>\n", table.heads.join("</th><th>"));
    for row in &table.rows {
        let cells: Vec<String> = row.iter().map(|cell| xml(cell)).collect();
        body.push_str(&format!("<tr><td>{}</td></tr>\n", cells.join("</td><td>")));
    }
    section(table.title, &format!("<table>\n{body}</table>\n"))
}
