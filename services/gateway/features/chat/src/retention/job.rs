//! Submits the steps that delete what is past its time. The state machine decides what that is.

use std::sync::atomic::{AtomicU64, Ordering};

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

pub struct RetentionJob {
    replicas: Replicas,
    /// Where the page of rooms begins that last had work, so that its steps do not read the earlier pages.
    after_room: AtomicU64,
}

impl RetentionJob {
    #[must_use]
    pub const fn new(replicas: Replicas) -> Self {
        Self {
            replicas,
            after_room: AtomicU64::new(0),
        }
    }

    /// The next page of rooms that has work, or else the last page, after it has seen all of them.
    async fn due(&self) -> Result<GetRetentionResponse, Error> {
        let mut has_seen_first = false;
        loop {
            let after_room = self.after_room.load(Ordering::Relaxed);
            has_seen_first |= after_room == 0;
            let page = self.page(after_room).await?;
            // The room 0 is the same on every page, and must not keep the job from the others.
            if page.due_rooms.iter().all(|room| *room == 0) {
                self.after_room.store(page.next_room, Ordering::Relaxed);
            }
            if !page.due_rooms.is_empty() || page.next_room == 0 && has_seen_first {
                return Ok(page);
            }
        }
    }

    async fn page(&self, after_room: u64) -> Result<GetRetentionResponse, Error> {
        let request = GetRetentionRequest {
            // The state machine ignores a step that is too early.
            now_ms: now_ms().max(self.replicas.reads.clock.now_ms()),
            after_room: Some(after_room),
            ..GetRetentionRequest::default()
        };
        self.replicas
            .reads
            .query_leader(request)
            .await?
            .ok_or_else(Error::behind)
    }
}

/// The state machine announces each change of a rule or end date, each erasure and each import under a rule.
impl Subscriber for RetentionJob {}

impl Kind for RetentionJob {
    type Key = ();

    const KIND: JobKind = JobKind::Retention;
    const PACE: Pace = REMINDER_PACE;

    async fn find(&self, _: bool) -> Result<Found<()>, Error> {
        // Before the query, so that a clock that jumps during it does not postpone what has become due.
        let next_ms = now_ms() + RETENTION_INTERVAL.as_millis() as u64;
        let due = self.due().await?;
        let guest_end_ms = Some(due.next_ms).filter(|ms| *ms > 0 && due.due_rooms.is_empty());
        Ok(Found {
            due: Vec::from_iter(due.due_rooms.first().map(drop)),
            next_ms: due
                .is_on
                .then_some(next_ms)
                .into_iter()
                .chain(guest_end_ms)
                .min(),
            ..Found::default()
        })
    }

    async fn attempt(&self, (): &()) -> Result<Attempt, Error> {
        let mut attempt = Attempt::Idle;
        let due_rooms = self.due().await?.due_rooms;
        for room in due_rooms.into_iter().take(RETENTION_ROOMS_MAX) {
            // The room 0 stands for deleted rooms, erased accounts and packing. They can need thousands of
            // steps, and asking what is due before each one would read many rooms.
            let steps = match room {
                0 => RETENTION_ROOMS_MAX / 2,
                _ => 1,
            };
            for _ in 0..steps {
                let step = Body::ExpireMessages(ExpireMessages { room });
                let result = self.replicas.submit_once(UserId(0), step).await?;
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
