//! Links in documents lead to existing files and headings.

use std::path::Path;

use anyhow::Result;
use tidy::{files, root};

use crate::conventions::report;

/// The anchor that GitHub gives a heading.
fn anchor_of(heading: &str) -> String {
    let mut title = heading.trim_start_matches('#').trim().to_lowercase();
    title.retain(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    title.replace(' ', "-")
}

fn is_valid(document: &Path, link: &str) -> bool {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = match file {
        "" => document.to_owned(),
        _ => document.with_file_name(file),
    };
    if anchor.is_empty() {
        return target.exists();
    }
    let text = std::fs::read_to_string(target).unwrap_or_default();
    text.lines()
        .any(|line| line.starts_with('#') && anchor_of(line) == anchor)
}

#[test]
fn links_lead_to_existing_files_and_headings() -> Result<()> {
    let mut violations = Vec::new();
    for file in files()?.iter().filter(|file| file.path.ends_with(".md")) {
        let links = file.text.split("](").skip(1);
        for link in links.filter_map(|rest| rest.split(')').next()) {
            if !link.contains([':', ' ']) && !is_valid(&root().join(&file.path), link) {
                violations.push(format!("{}: {link}", file.path));
            }
        }
    }
    report(
        "links in documents work",
        "update the links when you rename a file or a heading",
        &violations,
    )
}
