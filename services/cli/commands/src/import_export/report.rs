//! The result of an import, for people and for programs.

use cluster_client::terminal::{Output, counted, table};
use frames::{FindingReason, ImportFinding, ImportReport, RenamedKind, TransferCounts};
use transfer::Error;
use transfer::import::{Finished, Mode, Options};

/// One object in one line. The findings are written one by one, because there can be millions.
pub(super) fn json(finished: &Finished, output: &mut Output) -> Result<(), Error> {
    let report = serde_json::to_string(&finished.report).map_err(std::io::Error::from)?;
    // `findings` is the last field, and empty.
    output.prompt(report.trim_end_matches("]}"))?;
    let mut comma = "";
    finished.each_finding(|finding| {
        let finding = serde_json::to_string(&finding).map_err(std::io::Error::from)?;
        Ok(output.prompt(&format!("{}{finding}", std::mem::replace(&mut comma, ",")))?)
    })?;
    Ok(output.line("]}")?)
}

/// Access changes come first. The summary comes last, where it stays on the screen.
pub(super) fn text(
    finished: &Finished,
    options: &Options,
    output: &mut Output,
) -> Result<(), Error> {
    let report = &finished.report;
    if !report.access.is_empty() {
        output.line("Access changes:")?;
        for change in &report.access {
            output.line(&format!(
                "  {}",
                joined(&[&change.room, &change.person, &change.detail])
            ))?;
        }
    }
    finished.each_finding(|finding| {
        // Only those who ask what is left out want to read every link.
        let is_usual = finding.reason == FindingReason::DeletedHere
            || finding.reason == FindingReason::FileNotIncluded && options.allows_missing;
        match finding.reason == FindingReason::Access
            || finding.is_harmless()
            || is_usual && options.mode == Mode::Import
        {
            true => Ok(()),
            false => Ok(output.line(&describe(&finding))?),
        }
    })?;
    for one in &report.matched {
        output.line(&visible(&format!(
            "{} is matched to the existing account {}",
            one.from, one.to
        )))?;
    }
    for one in &report.renamed {
        let kind = if one.kind == RenamedKind::Person {
            "person"
        } else {
            "room"
        };
        output.line(&visible(&format!(
            "the {kind} {} is renamed to {}: the original name is taken or invalid",
            one.from, one.to
        )))?;
    }
    if options.mode == Mode::Check {
        let rows = report.by_room.iter().map(|room| {
            [visible(&room.name)]
                .into_iter()
                .chain([room.messages, room.missing, room.skipped].map(|count| count.to_string()))
                .collect()
        });
        output.line(&table(
            &["ROOM", "MESSAGES", "MISSING", "SKIPPED"],
            &rows.collect::<Vec<_>>(),
            &[1, 2, 3],
        ))?;
    }

    Ok(summary(report, options)
        .iter()
        .try_for_each(|line| output.line(line))?)
}

/// Losses come first.
fn summary(report: &ImportReport, options: &Options) -> Vec<String> {
    let mut lines = Vec::new();
    if report.lost_messages > 0 {
        lines.push(format!(
            "Messages that cannot be imported: {}.",
            report.lost_messages
        ));
    }
    if report.files_without_content > 0 {
        lines.push(format!(
            "Files without content: {}.",
            report.files_without_content
        ));
    }
    if report.unused_files > 0 {
        lines.push(format!(
            "Files in the export that belong to no imported message: {}.",
            report.unused_files
        ));
    }
    if !report.access.is_empty() {
        lines.push(format!(
            "Access changes, listed at the top: {}.",
            report.access.len()
        ));
    }
    if report.skipped > report.harmless {
        lines.push(format!(
            "Skipped entries, listed above: {}.",
            report.skipped - report.harmless
        ));
    }
    if report.harmless > 0 {
        lines.push(format!(
            "Skipped without loss (joins and other system events): {}.",
            report.harmless
        ));
    }
    lines.push(format!("The export contains {}.", counts(report.contents)));
    if report.updated_texts > 0 {
        let verb = if options.mode == Mode::Import {
            "were"
        } else {
            "would be"
        };
        lines.push(format!(
            "Previously imported texts that {verb} updated: {}.",
            report.updated_texts
        ));
    }
    lines.push(match options.mode {
        Mode::Import => format!("Added: {}.", counts(report.added)),
        Mode::DryRun => format!(
            "Nothing was changed. An import would add {}.",
            counts(report.added)
        ),
        Mode::Check if report.missing == 0 && options.allows_missing => {
            "The check has passed, apart from what --allow-missing accepts.".to_owned()
        }
        Mode::Check if report.missing == 0 => {
            "The check has passed: nothing is missing.".to_owned()
        }
        Mode::Check => format!(
            "The check has failed. Entries that are missing or differ: {}. Import again to add \
         missing entries and files, and to update texts. For skipped entries, fix the export first. \
         To accept what cannot be imported, add --allow-missing.",
            report.missing
        ),
    });
    if options.mode == Mode::Import && report.added.people > 0 {
        lines.push(
            "Run `chatterbox import links` to print password reset links for the new users."
                .to_owned(),
        );
    }
    if options.mode == Mode::Import && report.missing > 0 {
        lines.push(format!(
            "The import is incomplete. Files and entries that are missing, listed above: {}. Import \
             again to retry the downloads, or add --allow-missing to accept the loss.",
            report.missing
        ));
    }
    lines
}

pub(super) fn counts(counts: TransferCounts) -> String {
    format!(
        "{}, {}, {} ({}), {} and {}",
        counted(counts.people, "person", "people"),
        counted(counts.rooms, "room", "rooms"),
        counted(counts.messages, "message", "messages"),
        counted(counts.replies, "reply", "replies"),
        counted(counts.reactions, "reaction", "reactions"),
        counted(counts.files, "file", "files"),
    )
}

fn describe(finding: &ImportFinding) -> String {
    let what = match finding.reason {
        FindingReason::Event => "skipped, system event",
        FindingReason::NotAMessage => "skipped, not a message",
        FindingReason::UnknownRoom => "skipped, unknown room",
        FindingReason::Malformed => "skipped, malformed",
        FindingReason::Limit => "skipped, limit exceeded",
        FindingReason::PictureUnusable => "skipped, unusable image",
        FindingReason::FileNotIncluded => "file content is not in the export",
        FindingReason::FileDeleted => "file was deleted in the source",
        FindingReason::FileWithheld => "file was withheld by the source",
        FindingReason::FileTooLarge => "file is larger than --file-mib",
        FindingReason::FileUnused => "file belongs to no imported message",
        FindingReason::FetchFailed => "file download failed",
        FindingReason::Missing => "missing",
        FindingReason::Differs => "differs",
        FindingReason::Shortened => "shortened",
        FindingReason::Omitted => "left out",
        FindingReason::Access => "access has changed",
        FindingReason::DeletedHere => "deleted or expired in Chatterbox",
    };
    let line = joined(&[&finding.room, &finding.entry, what, &finding.detail]);
    match finding.lost_messages {
        0 | 1 => line,
        count => format!("{line} ({count} messages)"),
    }
}

fn joined(parts: &[&str]) -> String {
    visible(
        &parts
            .iter()
            .copied()
            .filter(|part| !part.is_empty())
            .collect::<Vec<&str>>()
            .join(": "),
    )
}

/// An export's text must not steer the terminal.
pub(super) fn visible(text: &str) -> String {
    text.replace(char::is_control, "\u{fffd}")
}
