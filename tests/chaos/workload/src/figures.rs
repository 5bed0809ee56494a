//! Live figures of all clients. The figures of each second are computed from the histories after
//! the run.

use std::sync::{Mutex, MutexGuard, PoisonError};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Live {
    /// Messages, without retransmissions.
    pub sent: u64,
    pub acked: u64,
    /// Clients that have had a message acknowledged.
    pub served_clients: usize,
    /// Messages that were refused for good.
    pub refused: u64,
    /// Connections that reached `ready`.
    pub connections: u64,
    /// The longest time in which no client got an acknowledgement. It begins with the first
    /// acknowledgement, and includes the time since the last one.
    pub longest_gap_us: u64,
    /// The time since the last acknowledgement; 0 before the first one.
    pub silent_us: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Counter {
    inner: Mutex<Inner>,
}

#[derive(Debug, Default)]
struct Inner {
    live: Live,
    last_ack_us: Option<u64>,
}

impl Counter {
    fn lock(&self) -> MutexGuard<'_, Inner> {
        // A panic cannot leave the counters inconsistent, so a poisoned lock is usable.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn sent(&self) {
        self.lock().live.sent += 1;
    }

    pub(crate) fn acked(&self, at_us: u64) {
        let mut inner = self.lock();
        inner.live.acked += 1;
        if let Some(last) = inner.last_ack_us {
            let gap = at_us.saturating_sub(last);
            inner.live.longest_gap_us = inner.live.longest_gap_us.max(gap);
        }
        inner.last_ack_us = Some(at_us.max(inner.last_ack_us.unwrap_or(0)));
    }

    pub(crate) fn served(&self) {
        self.lock().live.served_clients += 1;
    }

    pub(crate) fn refused(&self) {
        self.lock().live.refused += 1;
    }

    pub(crate) fn connected(&self) {
        self.lock().live.connections += 1;
    }

    pub(crate) fn live(&self, now_us: u64) -> Live {
        let inner = self.lock();
        let mut live = inner.live;
        live.silent_us = inner
            .last_ack_us
            .map_or(0, |last| now_us.saturating_sub(last));
        live.longest_gap_us = live.longest_gap_us.max(live.silent_us);
        live
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measures_gaps_between_acknowledgements() {
        let counter = Counter::default();
        counter.sent();
        counter.acked(200_000);
        counter.acked(900_000);
        counter.acked(2_500_000);
        assert_eq!(counter.live(3_000_000).longest_gap_us, 1_600_000);
        let live = counter.live(9_000_000);
        assert_eq!(
            (live.longest_gap_us, live.silent_us),
            (6_500_000, 6_500_000)
        );
        assert_eq!((live.sent, live.acked), (1, 3));
    }
}
