//! Ends the huddles that have been empty for a while.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::{EndHuddle, JobKind, ListHuddlesRequest, command};
use tokio::time::Instant;

use frames::ids::{RoomId, Seq, UserId};
use gateway_core::errors::Error;
use gateway_core::presence::huddles::Huddles;
use gateway_core::replicas::Replicas;
use gateway_shared::jobs::{Attempt, Found, Freshness, Kind, Pace, Subscriber};

/// How often the seats are examined while a huddle is running. That needs no read.
const LOOK_INTERVAL_MS: u64 = 500;

type Key = (RoomId, Seq);

#[derive(Debug)]
pub struct HuddleJob {
    replicas: Replicas,
    huddles: Arc<Huddles>,
    /// The running huddles, and when this gateway learned of each.
    running: Mutex<HashMap<Key, Instant>>,
    freshness: Freshness,
}

impl HuddleJob {
    pub fn new(replicas: &Replicas, huddles: &Arc<Huddles>) -> Self {
        Self {
            replicas: replicas.clone(),
            huddles: Arc::clone(huddles),
            running: Mutex::default(),
            freshness: Freshness::default(),
        }
    }

    fn running(&self) -> MutexGuard<'_, HashMap<Key, Instant>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn abandoned_for(&self, key: Key) -> Option<Duration> {
        let known_since = *self.running().get(&key)?;
        self.huddles.abandoned_for(key.0, key.1, known_since)
    }

    async fn reload(&self) -> Result<(), Error> {
        let reading = self.freshness.begin();
        let listed = self
            .replicas
            .reads
            .query_leader(ListHuddlesRequest {})
            .await?;
        let listed = listed.ok_or_else(Error::behind)?.running.into_iter();
        let mut running = self.running();
        let with_time = |key| (key, running.get(&key).copied().unwrap_or_else(Instant::now));
        *running = listed
            .map(|one| (RoomId(one.room), Seq(one.seq)))
            .map(with_time)
            .collect();
        self.freshness.confirm(reading);
        Ok(())
    }
}

/// Ends a huddle that has been empty for this long.
pub(super) async fn end(
    replicas: &Replicas,
    (room, seq): Key,
    empty: Duration,
) -> Result<(), Error> {
    let body = command::Body::EndHuddle(EndHuddle {
        room: room.0,
        seq: seq.0,
        empty_ms: empty.as_millis().try_into().unwrap_or(u64::MAX),
    });
    replicas.submit_once(UserId(0), body).await.map(drop)
}

/// The state machine announces each start and end.
impl Subscriber for HuddleJob {
    fn invalidate(&self) {
        self.freshness.invalidate();
    }
}

impl Kind for HuddleJob {
    type Key = Key;

    const KIND: JobKind = JobKind::Huddle;
    const PACE: Pace = Pace {
        find_pause: Duration::from_millis(100),
        parallel_max: 16,
        timeout: Duration::from_secs(30),
        retry_pause_min: Duration::from_secs(1),
        retry_pause_max: Duration::from_secs(30),
    };

    async fn find(&self, _: bool) -> Result<Found<Key>, Error> {
        if !self.freshness.is_current() {
            self.reload().await?;
        }
        let mut due: Vec<Key> = self.running().keys().copied().collect();
        let next_ms = (!due.is_empty()).then(|| now_ms() + LOOK_INTERVAL_MS);
        due.retain(|key| self.abandoned_for(*key).is_some());
        Ok(Found {
            due,
            next_ms,
            ..Found::default()
        })
    }

    async fn attempt(&self, key: &Key) -> Result<Attempt, Error> {
        let Some(empty) = self.abandoned_for(*key) else {
            return Ok(Attempt::Idle);
        };
        end(&self.replicas, *key, empty).await?;
        self.running().remove(key);
        Ok(Attempt::Done(None))
    }

    fn forget(&self) {
        self.freshness.invalidate();
    }
}
