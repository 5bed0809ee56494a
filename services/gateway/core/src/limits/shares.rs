//! A fair concurrency limit: a gateway-wide semaphore, of which each user can take only a share.
//!
//! A request first acquires a permit from its user's semaphore, and only then joins the common queue. However
//! many requests a user sends, at most one share of them can be ahead of other users.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use frames::ids::UserId;

#[derive(Debug)]
pub struct Shares<U = UserId> {
    all: Arc<Semaphore>,
    per_user: usize,
    /// Permits and waiting requests keep a user's semaphore alive.
    users: Mutex<HashMap<U, Weak<Semaphore>>>,
}

/// Releases both permits on drop. The semaphores are never closed, so both fields are always `Some`.
#[derive(Debug)]
pub struct Permit {
    _of_all: Option<OwnedSemaphorePermit>,
    _of_user: Option<OwnedSemaphorePermit>,
}

impl<U: Eq + Hash> Shares<U> {
    pub fn new(total: usize, per_user: usize) -> Self {
        Self {
            all: Arc::new(Semaphore::new(total)),
            per_user,
            users: Mutex::default(),
        }
    }

    pub async fn acquire(&self, user: U) -> Permit {
        self.complete(self.acquire_own(user).await).await
    }

    /// The first half of [`Self::acquire`], which waits only for the user's own requests.
    pub async fn acquire_own(&self, user: U) -> Option<OwnedSemaphorePermit> {
        self.share_of(user).acquire_owned().await.ok()
    }

    pub async fn complete(&self, own: Option<OwnedSemaphorePermit>) -> Permit {
        Permit {
            _of_all: Arc::clone(&self.all).acquire_owned().await.ok(),
            _of_user: own,
        }
    }

    /// Returns `None` if no permit became free within `wait`.
    pub async fn acquire_within(&self, user: U, wait: Duration) -> Option<Permit> {
        timeout(wait, self.acquire(user)).await.ok()
    }

    /// Returns `None` if no permit is free.
    pub fn try_acquire(&self, user: U) -> Option<Permit> {
        let of_user = self.share_of(user).try_acquire_owned().ok()?;
        let of_all = Arc::clone(&self.all).try_acquire_owned().ok()?;
        Some(Permit {
            _of_all: Some(of_all),
            _of_user: Some(of_user),
        })
    }

    fn share_of(&self, user: U) -> Arc<Semaphore> {
        let mut users = self.users.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(share) = users.get(&user).and_then(Weak::upgrade) {
            return share;
        }
        super::prune(&mut users, |share| share.strong_count() > 0);
        let share = Arc::new(Semaphore::new(self.per_user));
        users.insert(user, Arc::downgrade(&share));
        share
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn leaves_places_for_other_users() {
        let shares = Shares::new(3, 2);
        let take = |user| shares.acquire(UserId(user)).now_or_never();
        let held = [take(1), take(1), take(1), take(2), take(3)];
        let granted = held.each_ref().map(Option::is_some);
        assert_eq!(granted, [true, true, false, true, false]);
        drop(held);
        assert!(take(4).is_some());
        (10..1000).for_each(|user| drop(take(user)));
        assert!(
            shares.users.lock().unwrap().len() < 8,
            "idle users are kept"
        );
    }

    #[test]
    fn serves_users_in_turn() {
        let shares = Shares::new(1, 1);
        let first = shares.acquire(UserId(1)).now_or_never();
        let mut again = Box::pin(shares.acquire(UserId(1)));
        let mut other = Box::pin(shares.acquire(UserId(2)));
        assert!(again.as_mut().now_or_never().is_none());
        assert!(other.as_mut().now_or_never().is_none());
        drop(first);
        assert!(again.as_mut().now_or_never().is_none());
        assert!(other.now_or_never().is_some());
        assert!(again.now_or_never().is_some());
    }
}
