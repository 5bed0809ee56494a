//! Are `status` and the alerts silent while the cluster is healthy (C9)?

use std::collections::BTreeMap;

use super::observations::{Archive, Observations, Sample, Span, Status};
use super::{Exercise, Part};
use crate::limits::{ALERT_LAG_MS, ARCHIVE_DEADLINE_MS, CLEAR_DEADLINE_MS};
use crate::violation::{Findings, Kind};

pub(super) fn judge(observed: &Observations, findings: &mut Findings) -> [Exercise; 2] {
    let mut cluster = Exercise::new(Part::HealthyCluster);
    let mut archive = Exercise::new(Part::HealthyArchive);
    for quiet in &observed.quiet {
        let (mut samples, mut with_archive) = (0, 0);
        // The first time of each alarm.
        let mut raised = BTreeMap::new();
        for sample in observed.samples_in(quiet.after(CLEAR_DEADLINE_MS)) {
            let judges_archive = is_archive_healthy(observed, sample.span);
            samples += 1;
            with_archive += usize::from(judges_archive);
            for (source, words) in alarms(observed, sample, *quiet) {
                if judges_archive || !is_about_archive(&source) {
                    raised.entry(source).or_insert((sample.span.from_ms, words));
                }
            }
        }
        cluster.count(samples);
        archive.count(with_archive);
        for (at_ms, words) in raised.into_values() {
            findings.add(Kind::FalseAlarm, || {
                let since_ms = quiet.from_ms;
                format!("the cluster was healthy since {since_ms} ms, but at {at_ms} ms {words}")
            });
        }
    }
    [cluster, archive]
}

/// The alerts whose window was longer than every quiet period.
pub(super) fn long_window_alerts(observed: &Observations) -> Vec<String> {
    let is_judged = |window_ms: u64| {
        let mut settled = observed
            .quiet
            .iter()
            .map(|quiet| after_window(*quiet, window_ms));
        settled.any(|span| observed.samples_in(span).next().is_some())
    };
    let rules = observed.rules.iter().flatten();
    let long = rules.filter(|rule| rule.window_ms + ALERT_LAG_MS > CLEAR_DEADLINE_MS);
    let unjudged = long.filter(|rule| !is_judged(rule.window_ms));
    unjudged.map(|rule| rule.name.clone()).collect()
}

/// An alert over a window is right for as long as the window contains a fault.
const fn after_window(quiet: Span, window_ms: u64) -> Span {
    quiet.after(window_ms + ALERT_LAG_MS)
}

/// Whether the latest restore succeeded, and the signals have had time to notice any repair.
fn is_archive_healthy(observed: &Observations, sample: Span) -> bool {
    let is_recent = |span: Span| {
        span.from_ms <= sample.to_ms && sample.from_ms < span.to_ms + ARCHIVE_DEADLINE_MS
    };
    let mut restores = observed.restores.iter().rev();
    let latest = restores.find(|restore| restore.span.from_ms <= sample.to_ms);
    latest.is_some_and(|restore| restore.error.is_none())
        && !observed.archive_faults.iter().copied().any(is_recent)
}

fn is_about_archive(source: &str) -> bool {
    source.to_lowercase().contains("archiv")
}

/// The source and the description of each alarm. The source stays the same while an alarm lasts.
fn alarms(observed: &Observations, sample: &Sample, quiet: Span) -> Vec<(String, String)> {
    let mut alarms = match &sample.status {
        Ok(status) => status_alarms(status),
        Err(error) => vec![("error".to_owned(), format!("`status` failed: {error}"))],
    };
    for alert in sample.alerts.iter().flatten() {
        let mut rules = observed.rules.iter().flatten();
        let rule = rules.find(|rule| rule.name == alert.name);
        if after_window(quiet, rule.map_or(0, |rule| rule.window_ms)).contains(sample.span) {
            let instance = alert.instance.as_deref().unwrap_or("the cluster");
            let words = format!("{} was pending or firing for {instance}", alert.name);
            alarms.push((alert.name.clone(), words));
        }
    }
    alarms
}

fn status_alarms(status: &Status) -> Vec<(String, String)> {
    let mut alarms = Vec::new();
    let lacks_redundancy = status.may_fail < status.voters.saturating_sub(1) / 2;
    if !status.quorum || !status.writable || status.up < status.voters || lacks_redundancy {
        alarms.push((
            "voters".to_owned(),
            format!("`status` said \"{}\"", status.words),
        ));
    }
    for gateway in status
        .gateways
        .iter()
        .filter(|gateway| gateway.is_failing())
    {
        let words = format!("`status` showed {} as failing", gateway.name);
        alarms.push((gateway.name.clone(), words));
    }
    if status.archive().is_some_and(Archive::is_failing) {
        let words = "`status` showed the archive as behind or broken";
        alarms.push(("archive".to_owned(), words.to_owned()));
    }
    for issue in &status.issues {
        let source = issue.message.replace(char::is_numeric, "");
        alarms.push((
            source,
            format!("`status` listed the issue \"{}\"", issue.message),
        ));
    }
    if alarms.is_empty() && status.healthy == Some(false) {
        let words = "`status` was not healthy and gave no reason";
        alarms.push(("healthy".to_owned(), words.to_owned()));
    }
    alarms
}
