//! Sends the reminders that are due. The state machine deletes each as it posts it, so a repeated
//! attempt has no second effect, and there is no progress to report.

use ops::clock::now_ms;
use proto::v1::{
    GetJobsRequest, JobKind, ListRemindersRequest, Reminder, SendReminder, command, effect,
};
use uuid::Uuid;

use crate::shared::errors::Error;
use crate::shared::jobs::{Attempt, Found, Kind, Pace};
use crate::shared::limits::{REMINDER_CLOCK_PAUSE, REMINDER_PACE};
use crate::shared::replicas::Replicas;
use crate::shared::replicas::router::accepted;
use frames::ids::{Cid, UserId};

pub(crate) struct ReminderJob {
    replicas: Replicas,
}

impl ReminderJob {
    pub(crate) fn new(replicas: &Replicas) -> Self {
        let replicas = replicas.clone();
        Self { replicas }
    }

    /// The first reminders of all users that are due, in the order of their times.
    async fn due(&self) -> Result<Vec<Reminder>, Error> {
        let request = ListRemindersRequest {
            until_ms: now_ms(),
            ..Default::default()
        };
        Ok(self.replicas.reads.query(request).await?.reminders)
    }
}

impl Kind for ReminderJob {
    /// One key for all keeps the reminders in order.
    type Key = ();

    const KIND: JobKind = JobKind::Reminder;
    const PACE: Pace = REMINDER_PACE;

    fn concerns(_: &effect::Kind) -> bool {
        false
    }

    async fn find(&self, _: bool) -> Result<Found<()>, Error> {
        // During an upgrade no replica may know this query, and asking the leader logs no warning.
        let jobs = self.replicas.reads.query_leader(GetJobsRequest::default());
        let jobs = jobs.await?.ok_or_else(Error::behind)?;
        let mut found = Found::default();
        match jobs.next_reminder_ms {
            0 => {}
            at_ms if at_ms <= now_ms() => found.due.push(()),
            at_ms => found.next_ms = Some(at_ms),
        }
        Ok(found)
    }

    async fn attempt(&self, (): &()) -> Result<Attempt, Error> {
        let due = self.due().await?;
        if due.is_empty() {
            return Ok(Attempt::Idle);
        }
        for &Reminder { reminder, .. } in &due {
            let body = command::Body::SendReminder(SendReminder { reminder });
            let router = &self.replicas.router;
            let outcome = router.execute(UserId(0), Cid(Uuid::now_v7()), body).await?;
            if let Err(refusal) = accepted(outcome) {
                // The reminders after it are still sent.
                tracing::warn!(reminder, %refusal, "cannot post a reminder");
            }
        }
        // The leader ignores a reminder that is not due by its own clock.
        Ok(match self.due().await?.first() == due.first() {
            true => Attempt::Wait(REMINDER_CLOCK_PAUSE),
            false => Attempt::Done(None),
        })
    }
}
