//! Queues the reads of new sockets, so that a reconnect storm cannot crowd out connected users.

use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::{Instant, timeout, timeout_at};

use crate::errors::Error;
use crate::limits::overload::{
    BACKGROUND_READS_MAX, BACKGROUND_READS_PER_USER_MAX, LOOKUP_WAIT, STAGE_SOCKETS_MAX,
    STAGE_SOCKETS_PER_USER_MAX,
};
use crate::limits::shares::{Permit, Shares};
use crate::telemetry::overload::Queue;
use frames::ids::UserId;

/// The stages that a new socket passes through, each with a limited number of permits.
#[derive(Debug)]
pub struct Admission {
    lookups: Semaphore,
    starts: Shares,
    reads: Shares,
    background: Shares,
}

impl Default for Admission {
    fn default() -> Self {
        let stage = || Shares::new(STAGE_SOCKETS_MAX, STAGE_SOCKETS_PER_USER_MAX);
        Self {
            lookups: Semaphore::new(STAGE_SOCKETS_MAX),
            starts: stage(),
            reads: stage(),
            background: Shares::new(BACKGROUND_READS_MAX, BACKGROUND_READS_PER_USER_MAX),
        }
    }
}

impl Admission {
    /// Waits for a permit to look up the session of a socket whose user is not known yet.
    pub(super) async fn lookup(&self) -> Result<SemaphorePermit<'_>, Error> {
        let permit = timeout(LOOKUP_WAIT, self.lookups.acquire()).await;
        permit
            .ok()
            .and_then(Result::ok)
            .ok_or_else(|| Error::queue_full(Queue::Starts))
    }

    /// Waits for the permits that a socket holds while it handles `start`, until it sends `ready`.
    /// A new socket also queues behind the reads of admitted sockets, so new sockets are admitted
    /// only as fast as earlier ones finish their replays.
    pub async fn start(&self, user: UserId, deadline: Instant) -> Result<[Permit; 2], Error> {
        let permits = async { [self.starts.acquire(user).await, self.read(user).await] };
        timeout_at(deadline, permits)
            .await
            .map_err(|_| Error::queue_full(Queue::Starts))
    }

    /// Waits for a permit for one read of an admitted socket.
    pub async fn read(&self, user: UserId) -> Permit {
        self.reads.acquire(user).await
    }

    /// Waits for the permit that a background replay needs before it queues for a read.
    pub(crate) async fn background(&self, user: UserId) -> Permit {
        self.background.acquire(user).await
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn serves_an_admitted_socket_before_waiting_starts() {
        let admission = Admission::default();
        let deadline = Instant::now() + std::time::Duration::from_secs(3600);
        let mut starting = Vec::new();
        for user in 0..STAGE_SOCKETS_MAX as u64 {
            starting.push(admission.start(UserId(user), deadline).await.unwrap());
        }
        tokio::task::yield_now().await;
        let mut start = Box::pin(admission.start(UserId(100), deadline));
        let mut read = Box::pin(admission.read(UserId(101)));
        assert!(start.as_mut().now_or_never().is_none() && read.as_mut().now_or_never().is_none());
        starting.pop();
        assert!(start.as_mut().now_or_never().is_none());
        assert!(read.now_or_never().is_some());
        assert!(start.await.is_ok());
    }
}
