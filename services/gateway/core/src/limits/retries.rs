//! Tells rejected clients when to retry.

use std::hash::Hash;
use std::sync::{Mutex, PoisonError};

use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::overload::{
    PAUSE_MS_PER_REJECTION, REJECTIONS_HALF_LIFE, REJECTIONS_PAUSE_MS_MAX,
};
use crate::limits::usage::Usages;
use crate::telemetry::overload::Queue;

/// The recent rejections of each client. One that has more to repeat waits longer, because rejecting its retries
/// again would use up the CPU.
#[derive(Debug)]
pub struct Retries<K>(Mutex<Usages<K>>);

impl<K> Default for Retries<K> {
    fn default() -> Self {
        Self(Mutex::new(Usages::new(REJECTIONS_HALF_LIFE)))
    }
}

impl<K: Eq + Hash> Retries<K> {
    pub fn reject(&self, client: K, queue: Queue) -> Error {
        let mut rejections = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let earlier = rejections.charge(client, 1.0, Instant::now()) - 1.0;
        drop(rejections);
        let pause_ms = (earlier * PAUSE_MS_PER_REJECTION).min(REJECTIONS_PAUSE_MS_MAX);
        let mut error = Error::queue_full(queue);
        error.retry_ms = error.retry_ms.map(|ms| ms + pause_ms as u32);
        error
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn asks_only_a_persistent_client_to_wait_longer() {
        let retries = Retries::default();
        let pause = |client| retries.reject(client, Queue::Commands).retry_ms.unwrap();
        assert!((17_000..20_000).contains(&(0..1000).map(|_| pause(1)).max().unwrap()));
        assert!((1000..4000).contains(&pause(2)));
    }
}
