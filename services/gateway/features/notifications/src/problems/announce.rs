//! Tells each owner when a problem has lasted and when it has ended, by a direct message and an email.
//!
//! The log records what the owners know, so a restart or another gateway repeats nothing. An email does not wait
//! for that record, because the problem may be that nothing can be written. The message then follows later.

use std::collections::VecDeque;
use std::time::Duration;

use proto::v1::command::Body;
use proto::v1::{ListOwnersRequest, OpenProblem, Owner, ReportProblem};
use tokio::time::{Instant, sleep, timeout};
use uuid::Uuid;

use super::check::Findings;
use crate::limits::{
    PROBLEM_CHECK_INTERVAL_MIN, PROBLEM_OWNERS_AGE_MAX, PROBLEM_QUEUE_MAX, PROBLEM_REQUEST_TIMEOUT,
    PROBLEM_TEXT_CHARS_MAX,
};
use frames::ids::{Cid, UserId};
use frames::{Problem, ProblemLevel};
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;
use gateway_shared::i18n::Language;
use gateway_shared::limits::MAIL_SEND_TIMEOUT;
use gateway_shared::mailer::{Mail, Mailer};

pub(super) struct Announcer {
    replicas: Replicas,
    mailer: Option<Mailer>,
    gateway: String,
    /// As of `read_at`. They stay in use while no replica answers.
    owners: Vec<Owner>,
    read_at: Option<Instant>,
    /// What the log says, with the changes of `reports`.
    known: Vec<OpenProblem>,
    /// What is not sent yet, the oldest first.
    reports: VecDeque<(Cid, ReportProblem)>,
    emails: VecDeque<Email>,
    /// The checks in a row that found something that an owner has not been told.
    overdue_checks: usize,
}

/// How long a gateway waits for each one before it, which may be restarting again and again.
const CHECKS_PER_RANK: usize = 5;

struct Email {
    to: String,
    subject: String,
    body: String,
    identity: String,
}

impl Announcer {
    pub(super) fn new(replicas: Replicas, mailer: Option<Mailer>, gateway: String) -> Self {
        Self {
            replicas,
            mailer,
            gateway,
            owners: Vec::new(),
            read_at: None,
            known: Vec::new(),
            reports: VecDeque::new(),
            emails: VecDeque::new(),
            overdue_checks: 0,
        }
    }

    /// Reads the owners' addresses soon after the start, because that may be impossible when they are needed.
    pub(super) async fn prepare(&mut self) {
        for _ in 0..5 {
            if self.read().await {
                return;
            }
            sleep(PROBLEM_CHECK_INTERVAL_MIN).await;
        }
    }

    pub(super) fn knows(&self, id: &str) -> bool {
        self.known.iter().any(|one| one.id == id)
    }

    pub(super) async fn update(
        &mut self,
        findings: &Findings,
        lasting: &[&Problem],
        has_ended: impl Fn(&str) -> bool,
    ) {
        // A healthy cluster is rarely read.
        let is_news = |one: &Problem| match one.level {
            ProblemLevel::Risk => lasting.contains(&one) && !self.knows(&one.id),
            ProblemLevel::Warning | ProblemLevel::Outage => true,
        };
        let age = self.read_at.map_or(Duration::MAX, |at| at.elapsed());
        let is_stale = age > PROBLEM_OWNERS_AGE_MAX
            || findings.problems.iter().any(is_news)
            || self.known.iter().any(|one| has_ended(&one.id));
        if is_stale && self.reports.is_empty() {
            self.read().await;
        }
        let is_untold = |problem: &&Problem| {
            let open = self.known.iter().find(|one| one.id == problem.id);
            let is_told = |owner: &Owner| open.is_some_and(|one| one.owners.contains(&owner.user));
            !self.owners.iter().all(is_told)
        };
        let has_news =
            lasting.iter().any(is_untold) || self.known.iter().any(|one| has_ended(&one.id));
        // Without a quorum, the log does not show what another gateway has sent. A second email is better than none.
        self.overdue_checks = match has_news {
            true => self.overdue_checks + 1,
            false => 0,
        };
        if self.overdue_checks >= findings.rank * CHECKS_PER_RANK {
            self.begin(lasting);
            self.end(has_ended);
        }
        self.send_emails().await;
        self.send_reports().await;
    }

    async fn read(&mut self) -> bool {
        let query = self.replicas.reads.query(ListOwnersRequest {});
        let found = match timeout(PROBLEM_REQUEST_TIMEOUT, query).await {
            Ok(Ok(found)) => found,
            failed => {
                let error = failed
                    .ok()
                    .and_then(Result::err)
                    .map(|error| error.to_string());
                tracing::debug!(error, "cannot read the owners, will retry");
                return false;
            }
        };
        (self.owners, self.known) = (found.owners, found.problems);
        self.read_at = Some(Instant::now());
        true
    }

    fn begin(&mut self, lasting: &[&Problem]) {
        for problem in lasting {
            let known = self.known.iter().position(|one| one.id == problem.id);
            let mut open = known.map_or_else(
                || OpenProblem {
                    id: problem.id.clone(),
                    summary: shortened(&problem.message),
                    owners: Vec::new(),
                },
                |at| self.known.remove(at),
            );
            for owner in self.owners.clone() {
                if !open.owners.contains(&owner.user) {
                    open.owners.push(owner.user);
                    self.queue(&owner, &open, Some(problem));
                }
            }
            self.known.push(open);
        }
    }

    fn end(&mut self, has_ended: impl Fn(&str) -> bool) {
        let ended: Vec<OpenProblem> = self
            .known
            .extract_if(.., |one| has_ended(&one.id))
            .collect();
        for open in ended {
            for &user in &open.owners {
                // A former owner gets nothing, but the record must end.
                let owner = self.owners.iter().find(|one| one.user == user).cloned();
                self.queue(
                    &owner.unwrap_or_else(|| Owner {
                        user,
                        ..Owner::default()
                    }),
                    &open,
                    None,
                );
            }
        }
    }

    /// `current` is `None` for a problem that has ended.
    fn queue(&mut self, owner: &Owner, open: &OpenProblem, current: Option<&Problem>) {
        let (kind, problem, remedy) = match current {
            Some(problem) => (
                "problem",
                shortened(&problem.message),
                shortened(&problem.remedy),
            ),
            None => ("resolved", open.summary.clone(), String::new()),
        };
        let arguments = [("problem", problem.as_str()), ("remedy", remedy.as_str())];
        let (subject, text) = Language::of(&owner.language).email(kind, &arguments);
        let cid = Uuid::now_v7();
        if let Some(mailer) = self.mailer.as_ref().filter(|_| !owner.address.is_empty()) {
            self.emails.push_back(Email {
                to: owner.address.clone(),
                subject: subject.replace(char::is_control, " "),
                // In a partition, the owner gets the view of each side.
                body: format!("{text}\n{} ({})\n", mailer.link(""), self.gateway),
                identity: cid.to_string(),
            });
        }
        let report = ReportProblem {
            owner: owner.user,
            id: open.id.clone(),
            summary: open.summary.clone(),
            has_ended: current.is_none(),
            text: text.trim_end().to_owned(),
        };
        self.reports.push_back((Cid(cid), report));
        self.emails
            .drain(..self.emails.len().saturating_sub(PROBLEM_QUEUE_MAX));
        self.reports
            .drain(..self.reports.len().saturating_sub(PROBLEM_QUEUE_MAX));
    }

    /// Stops at a transient error, and continues after the next check.
    async fn send_emails(&mut self) {
        while let Some((mailer, email)) = self.mailer.as_ref().zip(self.emails.front()) {
            let mail = Mail {
                to: &email.to,
                subject: &email.subject,
                body: email.body.clone(),
                identity: Some(email.identity.clone()),
                stop: None,
            };
            if let Err(failure) = mailer.send(mail, MAIL_SEND_TIMEOUT).await {
                tracing::warn!(
                    error = failure.error,
                    "cannot email an owner about a problem"
                );
                if failure.is_temporary {
                    return;
                }
            }
            self.emails.pop_front();
        }
    }

    async fn send_reports(&mut self) {
        while let Some((cid, report)) = self.reports.front().cloned() {
            let sent = self
                .replicas
                .router
                .execute(UserId(0), cid, Body::ReportProblem(report));
            let Ok(Ok(outcome)) = timeout(PROBLEM_REQUEST_TIMEOUT, sent).await else {
                return;
            };
            if let Err(refusal) = accepted(outcome) {
                tracing::warn!(%refusal, "cannot tell an owner about a problem");
            }
            self.reports.pop_front();
        }
    }
}

fn shortened(text: &str) -> String {
    text.chars().take(PROBLEM_TEXT_CHARS_MAX).collect()
}
