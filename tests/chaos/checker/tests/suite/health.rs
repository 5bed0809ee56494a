//! The claims about the health signals (C8 and C9), on invented observations. Times are seconds.

use std::ops::Range;

use checker::health::{
    Alert, Archive, Backups, Failure, Gateway, Issue, Observations, Part, Restore, Rule, Sample,
    Send, SendResult, Span, Status,
};
use checker::{Checker, Kind, Report};

const LENGTH: u64 = 700;
const GATEWAYS: [&str; 2] = ["gateway1", "gateway2"];

/// Five healthy voters, with a sample and a send each second, and a restore every ten seconds.
struct Run(Observations);

fn span(seconds: Range<u64>) -> Span {
    Span {
        from_ms: seconds.start * 1000,
        to_ms: seconds.end * 1000,
    }
}

fn instant(second: u64) -> Span {
    span(second..second)
}

fn is_in(seconds: &Range<u64>, span: Span) -> bool {
    seconds.contains(&(span.from_ms / 1000))
}

fn archive(status: &mut Status) -> &mut Archive {
    let backups = status.backups.get_or_insert_with(Backups::default);
    backups.archive.get_or_insert_with(Archive::default)
}

impl Run {
    fn healthy() -> Self {
        let gateway = |name: &str| Gateway {
            name: name.to_owned(),
            ..Gateway::default()
        };
        let status = Status {
            quorum: true,
            writable: true,
            voters: 5,
            up: 5,
            may_fail: 2,
            gateways: GATEWAYS.map(gateway).into(),
            ..Status::default()
        };
        let sample = |second| Sample {
            span: instant(second),
            voters: (1..=5).collect(),
            status: Ok(status.clone()),
            alerts: Some(Vec::new()),
        };
        let sends = |second| {
            GATEWAYS.map(|gateway| Send {
                gateway: gateway.to_owned(),
                span: instant(second),
                result: SendResult::Acknowledged,
            })
        };
        let restore = |second| Restore {
            span: instant(second),
            slot: second,
            error: None,
        };
        let rule = |(name, window_ms): (&str, u64)| Rule {
            name: name.to_owned(),
            window_ms,
        };
        let rules = [("ChatterboxNoRedundancy", 0), ("ChatterboxSlow", 300_000)];
        Self(Observations {
            rules: Some(rules.map(rule).into()),
            samples: (0..LENGTH).map(sample).collect(),
            sends: (0..LENGTH).flat_map(sends).collect(),
            restores: (0..LENGTH).step_by(10).map(restore).collect(),
            ..Observations::default()
        })
    }

    fn sends(mut self, gateway: &str, seconds: Range<u64>, result: SendResult) -> Self {
        for send in &mut self.0.sends {
            if send.gateway == gateway && is_in(&seconds, send.span) {
                send.result = result;
            }
        }
        self
    }

    fn fails(mut self, node: u64, seconds: Range<u64>) -> Self {
        self.0.failures.push(Failure {
            node,
            instance: format!("replica{node}"),
            span: span(seconds),
        });
        self
    }

    fn restores_fail(mut self, seconds: Range<u64>) -> Self {
        for restore in &mut self.0.restores {
            if is_in(&seconds, restore.span) {
                restore.error = Some("a gap".to_owned());
            }
        }
        self
    }

    fn quiet(mut self, seconds: Range<u64>) -> Self {
        self.0.quiet.push(span(seconds));
        self
    }

    fn samples(mut self, seconds: Range<u64>, edit: impl Fn(&mut Sample)) -> Self {
        let samples = self.0.samples.iter_mut();
        samples
            .filter(|one| is_in(&seconds, one.span))
            .for_each(edit);
        self
    }

    fn status(self, seconds: Range<u64>, edit: impl Fn(&mut Status)) -> Self {
        self.samples(seconds, |sample| sample.status.iter_mut().for_each(&edit))
    }

    fn alert(self, seconds: Range<u64>, name: &str, instance: Option<&str>) -> Self {
        let alert = Alert {
            name: format!("Chatterbox{name}"),
            instance: instance.map(str::to_owned),
        };
        self.samples(seconds, |sample| {
            sample.alerts.get_or_insert_default().push(alert.clone())
        })
    }

    fn report(&self) -> Report {
        let mut checker = Checker::new();
        checker.health(&self.0);
        checker.finish()
    }

    /// The numbers of `unreported` and `false_alarm` violations.
    fn violations(&self) -> (u64, u64) {
        let counts = self.report().counts;
        let count = |kind| counts.get(&kind).copied().unwrap_or(0);
        (count(Kind::Unreported), count(Kind::FalseAlarm))
    }

    fn exercised(&self, part: Part) -> u64 {
        let parts = self.report().health.parts.into_iter();
        parts
            .filter(|one| one.part == part)
            .map(|one| one.judged)
            .sum()
    }
}

fn gateway1_fails() -> Run {
    Run::healthy().sends("gateway1", 100..150, SendResult::Failed)
}

fn blame_gateway1(status: &mut Status) {
    status.gateways[0].can_send = Some(false);
}

#[test]
fn a_gateway_that_cannot_send_needs_both_signals_by_the_deadline() {
    let run = |status, alert| {
        let run = gateway1_fails().status(status, blame_gateway1);
        run.alert(alert, "CannotSend", Some("gateway1"))
    };
    let in_time = run(130..150, 130..150);
    assert_eq!(in_time.violations(), (0, 0));
    assert_eq!(in_time.exercised(Part::GatewayCannotSend), 1);
    assert_eq!(in_time.report().health.parts[0].slowest_ms, Some(30_000));
    assert_eq!(run(131..150, 130..150).violations(), (1, 0), "late status");
    assert_eq!(run(130..150, 131..150).violations(), (1, 0), "late alert");
    assert_eq!(
        run(110..140, 110..150).violations(),
        (1, 0),
        "cleared early"
    );
    assert_eq!(gateway1_fails().violations(), (2, 0));
}

#[test]
fn a_signal_about_something_else_does_not_count() {
    let run = gateway1_fails()
        .status(100..150, |status| status.gateways[1].can_send = Some(false))
        .alert(100..150, "CannotSend", Some("gateway2"))
        .alert(100..150, "Slow", None);
    assert_eq!(run.violations(), (2, 0));
}

#[test]
fn a_status_that_calls_itself_healthy_or_fails_reports_nothing() {
    let run = || {
        let run = gateway1_fails().status(100..150, blame_gateway1);
        run.alert(100..150, "GatewayDown", Some("gateway1"))
    };
    assert_eq!(run().violations(), (0, 0));
    let healthy = run().status(140..141, |status| status.healthy = Some(true));
    assert_eq!(healthy.violations(), (1, 0));
    let failed = run().samples(140..141, |sample| sample.status = Err("timeout".to_owned()));
    assert_eq!(failed.violations(), (1, 0));
}

#[test]
fn short_or_interrupted_send_failures_need_no_signal() {
    let short = Run::healthy().sends("gateway1", 100..130, SendResult::Failed);
    let acknowledged = gateway1_fails().sends("gateway1", 125..126, SendResult::Acknowledged);
    let stopped = Run::healthy().sends("gateway1", 100..150, SendResult::NotRunning);
    for run in [short, acknowledged, stopped] {
        assert_eq!(run.violations(), (0, 0));
        assert_eq!(run.exercised(Part::GatewayCannotSend), 0);
    }
}

#[test]
fn a_cluster_in_which_nobody_can_send_is_not_writable() {
    let run = || {
        let run = gateway1_fails().sends("gateway2", 100..150, SendResult::NotRunning);
        run.alert(100..150, "NoLeader", None)
    };
    assert_eq!(run().status(100..150, blame_gateway1).violations(), (1, 0));
    let reported = run().status(130..150, |status| status.writable = false);
    assert_eq!(reported.violations(), (0, 0));
    assert_eq!(reported.exercised(Part::NobodyCanSend), 1);
    assert_eq!(reported.exercised(Part::GatewayCannotSend), 0);
}

fn two_voters_fail() -> Run {
    Run::healthy().fails(1, 90..150).fails(2, 100..150)
}

#[test]
fn a_bare_majority_must_be_reported() {
    let run = |count| {
        let run = two_voters_fail().status(130..151, |status| status.may_fail = count);
        run.alert(130..151, "NoRedundancy", None)
    };
    assert_eq!(run(0).violations(), (0, 0));
    assert_eq!(run(0).exercised(Part::NoRedundancy), 1);
    assert_eq!(run(1).violations(), (1, 0));
    assert_eq!(two_voters_fail().violations(), (2, 0));
}

#[test]
fn failures_that_leave_redundancy_or_do_not_last_need_no_signal() {
    let standby = Run::healthy().fails(1, 100..150).fails(6, 100..150);
    let in_turn = Run::healthy()
        .fails(1, 100..150)
        .fails(2, 100..125)
        .fails(3, 126..150);
    let replaced = two_voters_fail().samples(125..LENGTH, |sample| sample.voters[0] = 6);
    for run in [standby, in_turn, replaced] {
        assert_eq!(run.violations(), (0, 0));
        assert_eq!(run.exercised(Part::NoRedundancy), 0);
    }
}

#[test]
fn a_broken_archive_must_be_reported_or_repaired_within_two_minutes() {
    let broken = || Run::healthy().restores_fail(100..250);
    let reported = |from| {
        let run = broken().alert(220..250, "ArchiveBroken", None);
        run.status(from..250, |status| {
            archive(status).problem = Some("a gap".to_owned())
        })
    };
    assert_eq!(broken().violations(), (2, 0));
    assert_eq!(reported(220).violations(), (0, 0));
    assert_eq!(reported(220).exercised(Part::ArchiveBroken), 1);
    assert_eq!(reported(221).violations(), (1, 0));
    let repaired = Run::healthy().restores_fail(100..220);
    assert_eq!(repaired.violations(), (0, 0));
    assert_eq!(repaired.exercised(Part::ArchiveBroken), 0);
}

#[test]
fn a_healthy_cluster_must_be_clear_by_the_deadline() {
    let quiet = || Run::healthy().quiet(100..150);
    let alarms: [fn(&mut Status); 7] = [
        |status| status.up = 4,
        |status| status.may_fail = 1,
        |status| status.writable = false,
        |status| status.healthy = Some(false),
        |status| archive(status).behind = true,
        |status| {
            status.issues.push(Issue {
                message: "a clock is wrong".to_owned(),
            })
        },
        blame_gateway1,
    ];
    for alarm in alarms {
        assert_eq!(quiet().status(0..130, alarm).violations(), (0, 0));
        assert_eq!(quiet().status(0..131, alarm).violations(), (0, 1));
        assert_eq!(quiet().status(151..LENGTH, alarm).violations(), (0, 0));
    }
    assert_eq!(quiet().alert(0..130, "NoLeader", None).violations(), (0, 0));
    assert_eq!(
        quiet().alert(140..141, "NoLeader", None).violations(),
        (0, 1)
    );
    assert_eq!(quiet().exercised(Part::HealthyCluster), 1);
}

#[test]
fn an_alert_over_a_long_window_is_judged_only_after_that_window() {
    let run = |quiet, alert| Run::healthy().quiet(quiet).alert(alert, "Slow", None);
    let short = run(100..150, 0..LENGTH);
    assert_eq!(short.violations(), (0, 0));
    assert_eq!(short.report().health.long_window_alerts, ["ChatterboxSlow"]);
    let long = run(100..500, 0..410);
    assert_eq!(long.violations(), (0, 0));
    assert!(long.report().health.long_window_alerts.is_empty());
    assert_eq!(run(100..500, 0..411).violations(), (0, 1));
}

#[test]
fn the_archive_may_raise_an_alarm_while_it_is_broken_and_for_two_minutes_after_a_fault() {
    let alarmed = || {
        Run::healthy()
            .quiet(200..250)
            .alert(0..LENGTH, "ArchiveBroken", None)
    };
    let after_fault = |until| {
        let mut run = alarmed();
        run.0.archive_faults.push(span(50..until));
        run
    };
    assert_eq!(after_fault(131).violations(), (0, 0));
    assert_eq!(after_fault(131).exercised(Part::HealthyArchive), 0);
    assert_eq!(after_fault(130).violations(), (0, 1));
    assert_eq!(alarmed().restores_fail(220..260).violations(), (0, 0));
}

#[test]
fn a_run_without_prometheus_or_without_a_situation_does_not_show_the_claims() {
    let gap = |run: &Run| run.report().health.gap().unwrap_or_default();
    assert!(gap(&Run::healthy()).contains("not exercised"));
    let mut run = gateway1_fails().samples(0..LENGTH, |sample| sample.alerts = None);
    assert_eq!(
        run.exercised(Part::GatewayCannotSend),
        0,
        "Prometheus did not respond"
    );
    run.0.rules = None;
    assert_eq!(run.violations(), (1, 0), "`status` is still judged");
    assert!(gap(&run).contains("Prometheus is missing"));
}
