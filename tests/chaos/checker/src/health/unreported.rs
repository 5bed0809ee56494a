//! Do `status` and an alert report every problem that outlasts its deadline (C8)?

use super::episodes::{self, Episode, Problem};
use super::observations::{Alert, Archive, Observations, Sample, Status};
use super::{Exercise, Part};
use crate::limits::{ARCHIVE_DEADLINE_MS, REPORT_DEADLINE_MS};
use crate::violation::{Findings, Kind};

const NO_REDUNDANCY: &str = "ChatterboxNoRedundancy";

pub(super) fn judge(observed: &Observations, findings: &mut Findings) -> Vec<Exercise> {
    let episodes = episodes::find(observed);
    let mut exercises = Vec::new();
    for part in [
        Part::GatewayCannotSend,
        Part::NobodyCanSend,
        Part::NoRedundancy,
        Part::ArchiveBroken,
    ] {
        let mut exercise = Exercise::new(part);
        for episode in episodes.iter().filter(|one| part_of(&one.problem) == part) {
            let samples = judge_episode(observed, episode, findings);
            // A total outage says nothing about how a single gateway's failure is reported.
            if samples > 0 && is_total_outage(episode, &episodes) {
                continue;
            }
            exercise.count(samples);
            if samples > 0 {
                exercise.slowest_ms = exercise.slowest_ms.max(time_to_report(observed, episode));
            }
        }
        exercises.push(exercise);
    }
    exercises
}

const fn part_of(problem: &Problem) -> Part {
    match problem {
        Problem::GatewayCannotSend(_) => Part::GatewayCannotSend,
        Problem::NobodyCanSend => Part::NobodyCanSend,
        Problem::NoRedundancy(_) => Part::NoRedundancy,
        Problem::ArchiveBroken(_) => Part::ArchiveBroken,
    }
}

/// Whether a gateway's episode reached its deadline while no user could send anywhere.
fn is_total_outage(episode: &Episode, all: &[Episode]) -> bool {
    let due_ms = episode.span.from_ms + REPORT_DEADLINE_MS;
    let mut outages = all
        .iter()
        .filter(|one| one.problem == Problem::NobodyCanSend);
    matches!(episode.problem, Problem::GatewayCannotSend(_))
        && outages.any(|one| (one.span.from_ms..=one.span.to_ms).contains(&due_ms))
}

/// Returns the number of judged samples.
fn judge_episode(observed: &Observations, episode: &Episode, findings: &mut Findings) -> usize {
    let Episode { problem, span } = episode;
    let deadline_ms = match problem {
        Problem::ArchiveBroken(_) => ARCHIVE_DEADLINE_MS,
        _ => REPORT_DEADLINE_MS,
    };
    let due: Vec<&Sample> = observed.samples_in(span.after(deadline_ms)).collect();
    let mut report = |sample: &Sample, signal: String| {
        findings.add(Kind::Unreported, || {
            format!(
                "from {} ms to {} ms {}, but at {} ms {signal}",
                span.from_ms,
                span.to_ms,
                describe(problem),
                sample.span.from_ms
            )
        });
    };
    if let Some(sample) = due.iter().find(|one| !status_reports(one, problem)) {
        let words = match &sample.status {
            Ok(status) => format!("`status` did not report it: {}", summarise(status)),
            Err(error) => format!("`status` failed: {error}"),
        };
        report(sample, words);
    }
    if let Some(sample) = due
        .iter()
        .find(|one| !alert_reports(observed, one, problem))
    {
        let names: Vec<&str> = sample
            .alerts
            .iter()
            .flatten()
            .map(|alert| alert.name.as_str())
            .collect();
        report(
            sample,
            format!("no alert reported it (pending or firing: {names:?})"),
        );
    }
    due.len()
}

/// The time until the first sample from which on both signals report the problem.
fn time_to_report(observed: &Observations, episode: &Episode) -> Option<u64> {
    let Episode { problem, span } = episode;
    let samples: Vec<&Sample> = observed.samples_in(*span).collect();
    let reports =
        |one: &&&Sample| status_reports(one, problem) && alert_reports(observed, one, problem);
    let first = samples.iter().rev().take_while(reports).last()?;
    Some(first.span.to_ms - span.from_ms)
}

fn status_reports(sample: &Sample, problem: &Problem) -> bool {
    let Ok(status) = &sample.status else {
        return false;
    };
    let names_it = match problem {
        Problem::GatewayCannotSend(name) => {
            let mut gateways = status.gateways.iter();
            !status.writable
                || gateways.any(|gateway| gateway.name == *name && gateway.is_failing())
                || status
                    .issues
                    .iter()
                    .any(|issue| issue.message.contains(name))
        }
        Problem::NobodyCanSend => !status.writable,
        Problem::NoRedundancy(_) => !status.writable || status.may_fail == 0,
        Problem::ArchiveBroken(_) => status.archive().is_some_and(Archive::is_failing),
    };
    names_it && status.healthy != Some(true)
}

/// Also true if the run has no alerts, which its [`super::Coverage`] reports.
fn alert_reports(observed: &Observations, sample: &Sample, problem: &Problem) -> bool {
    let Some(alerts) = &sample.alerts else {
        return true;
    };
    let is_active = |name: &str| alerts.iter().any(|alert| alert.name == name);
    let is_active_for = |name: &str, process: &str| {
        let is_about = |alert: &Alert| alert.instance.as_deref().is_none_or(|one| one == process);
        alerts
            .iter()
            .any(|alert| alert.name == name && is_about(alert))
    };
    let no_leader = is_active("ChatterboxNoLeader");
    let cannot_send_at = |gateway: &str| {
        is_active_for("ChatterboxCannotSend", gateway)
            || is_active_for("ChatterboxGatewayDown", gateway)
    };
    match problem {
        Problem::GatewayCannotSend(gateway) => no_leader || cannot_send_at(gateway),
        Problem::NobodyCanSend => {
            no_leader
                || observed
                    .sends
                    .iter()
                    .all(|send| cannot_send_at(&send.gateway))
        }
        Problem::NoRedundancy(_) => no_leader || is_active(NO_REDUNDANCY),
        Problem::ArchiveBroken(_) => {
            is_active("ChatterboxArchiveBroken") || is_active("ChatterboxArchiveBehind")
        }
    }
}

fn describe(problem: &Problem) -> String {
    match problem {
        Problem::GatewayCannotSend(gateway) => format!("no message could be sent at {gateway}"),
        Problem::NobodyCanSend => "no message could be sent at any gateway".to_owned(),
        Problem::NoRedundancy(failed) => format!(
            "one more failure would have stopped the cluster, because {} had failed",
            failed.join(" and ")
        ),
        Problem::ArchiveBroken(error) => format!("the archive could not be restored ({error})"),
    }
}

fn summarise(status: &Status) -> String {
    let issues: Vec<&str> = status
        .issues
        .iter()
        .map(|issue| issue.message.as_str())
        .collect();
    let archive = status.archive();
    let archive = archive.map_or_else(
        || "unknown".to_owned(),
        |one| format!("up to slot {}", one.slot),
    );
    format!(
        "\"{}\", writable: {}, archive: {archive}, issues: {issues:?}",
        status.words, status.writable
    )
}
