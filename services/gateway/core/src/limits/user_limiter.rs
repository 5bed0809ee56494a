//! Limits the open sockets, per user and in total, and the sign-ups and new huddles on this gateway.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use proto::Reason;
use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::telemetry::overload::limit_reached;
use frames::ids::{RoomId, UserId};
use gateway_config::Options;

#[derive(Debug)]
pub struct UserLimiter {
    sockets_per_user: u32,
    sockets_max: u32,
    sockets: Arc<AtomicU32>,
    /// The number of open sockets of each user.
    users: Mutex<HashMap<UserId, u32>>,
    sign_up_rate: Rate,
    sign_ups: Mutex<TokenBucket>,
    huddles: Mutex<HashMap<(UserId, RoomId), TokenBucket>>,
}

/// Permission for an open socket. Returned when dropped.
#[derive(Debug)]
pub struct SocketPermit {
    limiter: Arc<UserLimiter>,
    user: UserId,
}

impl UserLimiter {
    pub fn new(options: &Options, sockets: Arc<AtomicU32>) -> Self {
        let per_second = options.sign_ups_per_second;
        let sign_up_rate = Rate {
            burst: per_second.saturating_mul(4),
            per_second: f64::from(per_second),
        };
        Self {
            sockets_per_user: options.sockets_per_user,
            sockets_max: options.sockets,
            sockets,
            users: Mutex::default(),
            sign_up_rate,
            sign_ups: Mutex::new(TokenBucket::new(sign_up_rate, Instant::now())),
            huddles: Mutex::default(),
        }
    }

    fn users(&self) -> MutexGuard<'_, HashMap<UserId, u32>> {
        self.users.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Permission for another socket of the user, unless there are too many.
    pub fn open_socket(self: &Arc<Self>, user: UserId) -> Option<SocketPermit> {
        let mut users = self.users();
        super::prune(&mut users, |open| *open > 0);
        let open = users.entry(user).or_default();
        if *open >= self.sockets_per_user {
            limit_reached("sockets_per_user");
            return None;
        }
        if self.sockets.load(Ordering::Relaxed) >= self.sockets_max {
            limit_reached("sockets");
            return None;
        }
        *open += 1;
        self.sockets.fetch_add(1, Ordering::Relaxed);
        drop(users);
        Some(SocketPermit {
            limiter: Arc::clone(self),
            user,
        })
    }

    /// Counts the start of a huddle, which can ring on other users' devices.
    pub fn count_huddle(&self, user: UserId, room: RoomId) -> Result<(), Error> {
        let (rate, now) = (super::HUDDLE_STARTS, Instant::now());
        let mut buckets = self.huddles.lock().unwrap_or_else(PoisonError::into_inner);
        super::prune(&mut buckets, |bucket| !bucket.is_full(rate, now));
        let bucket = buckets
            .entry((user, room))
            .or_insert_with(|| TokenBucket::new(rate, now));
        let taken = bucket.take_and_report(rate, now);
        taken.map_err(|ms| {
            Error::rate_limited("too many huddles in this room; try again shortly", ms)
        })
    }

    /// Counts a sign-up.
    pub fn count_sign_up(&self) -> Result<(), Error> {
        let mut bucket = self.sign_ups.lock().unwrap_or_else(PoisonError::into_inner);
        bucket
            .take_and_report(self.sign_up_rate, Instant::now())
            .inspect_err(|_| limit_reached("sign_ups_per_second"))
            .map_err(|ms| {
                Error::rate_limited("too many sign-ups; try again shortly", ms)
                    .because(Reason::TOO_MANY_ATTEMPTS)
            })
    }
}

impl Drop for SocketPermit {
    fn drop(&mut self) {
        self.limiter.sockets.fetch_sub(1, Ordering::Relaxed);
        if let Some(open) = self.limiter.users().get_mut(&self.user) {
            *open = open.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limiter(options: &Options) -> Arc<UserLimiter> {
        Arc::new(UserLimiter::new(options, Arc::default()))
    }

    #[test]
    fn limits_sockets_per_user_and_in_total() {
        let options = Options {
            sockets_per_user: 2,
            sockets: 3,
            ..Options::default()
        };
        let limiter = limiter(&options);
        let permits = [
            limiter.open_socket(UserId(1)).unwrap(),
            limiter.open_socket(UserId(1)).unwrap(),
        ];
        assert!(
            limiter.open_socket(UserId(1)).is_none(),
            "above the user's limit"
        );
        let other = limiter.open_socket(UserId(2)).unwrap();
        assert!(
            limiter.open_socket(UserId(3)).is_none(),
            "above the gateway's limit"
        );
        drop((permits, other));
        assert!(limiter.open_socket(UserId(3)).is_some());
    }
}
