//! Submits the steps that delete what is past its time. The state machine decides what that is.

use ops::clock::now_ms;
use proto::v1::command::Body;
use proto::v1::{ExpireMessages, GetRetentionRequest, GetRetentionResponse, JobKind, outcome};
use tokio::time::sleep;

use crate::limits::{
    RETENTION_CLOCK_PAUSE, RETENTION_INTERVAL, RETENTION_ROOMS_MAX, RETENTION_STEP_PAUSE,
};
use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::jobs::{Attempt, Found, Kind, Pace, Subscriber};
use gateway_shared::limits::REMINDER_PACE;

pub struct RetentionJob(pub Replicas);

impl RetentionJob {
    async fn due(&self) -> Result<GetRetentionResponse, Error> {
        // During an upgrade no replica may know this query, and asking the leader logs no warning.
        let request = GetRetentionRequest {
            now_ms: now_ms(),
            ..GetRetentionRequest::default()
        };
        self.0
            .reads
            .query_leader(request)
            .await?
            .ok_or_else(Error::behind)
    }
}

/// The state machine announces each change of a rule, each erasure and each import under a rule.
impl Subscriber for RetentionJob {}

impl Kind for RetentionJob {
    type Key = ();

    const KIND: JobKind = JobKind::Retention;
    const PACE: Pace = REMINDER_PACE;

    async fn find(&self, _: bool) -> Result<Found<()>, Error> {
        let due = self.due().await?;
        Ok(Found {
            due: Vec::from_iter(due.due_rooms.first().map(drop)),
            next_ms: due
                .is_on
                .then(|| now_ms() + RETENTION_INTERVAL.as_millis() as u64),
            ..Found::default()
        })
    }

    async fn attempt(&self, (): &()) -> Result<Attempt, Error> {
        let mut attempt = Attempt::Idle;
        let due_rooms = self.due().await?.due_rooms;
        for room in due_rooms.into_iter().take(RETENTION_ROOMS_MAX) {
            // The room 0 stands for all deleted rooms and erased accounts. They can need thousands of steps,
            // and asking what is due before each one would read every room.
            let steps = match room {
                0 => RETENTION_ROOMS_MAX / 2,
                _ => 1,
            };
            for _ in 0..steps {
                let step = Body::ExpireMessages(ExpireMessages { room });
                let result = self.0.submit_once(UserId(0), step).await?;
                let had_work = matches!(result, outcome::Result::RoomChanged(_));
                attempt = match (had_work, attempt) {
                    (true, _) | (_, Attempt::Done(_)) => Attempt::Done(None),
                    // Nothing was due by the leader's clock.
                    _ => Attempt::Wait(RETENTION_CLOCK_PAUSE),
                };
                sleep(RETENTION_STEP_PAUSE).await;
                if !had_work {
                    break;
                }
            }
        }
        Ok(attempt)
    }
}
