//! Limits per user: open sockets, and requests over all sockets of this gateway.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::telemetry::overload::limit_reached;
use frames::ids::UserId;
use gateway_config::Options;

#[derive(Debug)]
struct UserUsage {
    sockets: u32,
    bucket: TokenBucket,
}

/// The limits of all users with an open socket, or who had one a moment ago.
#[derive(Debug)]
pub struct UserLimiter {
    rate: Rate,
    sockets_per_user: u32,
    sockets_max: u32,
    sockets: Arc<AtomicU32>,
    users: Mutex<HashMap<UserId, UserUsage>>,
    sign_up_rate: Rate,
    sign_ups: Mutex<TokenBucket>,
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
            rate: Rate {
                burst: options.sends_burst,
                per_second: f64::from(options.sends_per_second),
            },
            sockets_per_user: options.sockets_per_user,
            sockets_max: options.sockets,
            sockets,
            users: Mutex::default(),
            sign_up_rate,
            sign_ups: Mutex::new(TokenBucket::new(sign_up_rate, Instant::now())),
        }
    }

    fn users(&self) -> MutexGuard<'_, HashMap<UserId, UserUsage>> {
        self.users.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Permission for another socket of the user, unless there are too many.
    pub fn open_socket(self: &Arc<Self>, user: UserId) -> Option<SocketPermit> {
        let now = Instant::now();
        let mut users = self.users();
        let usage = self.usage(&mut users, user, now);
        if usage.sockets >= self.sockets_per_user {
            limit_reached("sockets_per_user");
            return None;
        }
        if self.sockets.load(Ordering::Relaxed) >= self.sockets_max {
            limit_reached("sockets");
            return None;
        }
        usage.sockets += 1;
        self.sockets.fetch_add(1, Ordering::Relaxed);
        drop(users);
        Some(SocketPermit {
            limiter: Arc::clone(self),
            user,
        })
    }

    /// Counts a request of a user, who need not have a socket.
    pub fn count_request(&self, user: UserId) -> Result<(), Error> {
        let now = Instant::now();
        let mut users = self.users();
        let usage = self.usage(&mut users, user, now);
        usage.bucket.take_and_report(self.rate, now).map_err(|ms| {
            limit_reached("sends_per_second");
            let rate = self.rate;
            let message = format!(
                "too many requests: the limit is {} at once, then {} per second",
                rate.burst, rate.per_second
            );
            Error::rate_limited(message, ms)
        })
    }

    fn usage<'a>(
        &self,
        users: &'a mut HashMap<UserId, UserUsage>,
        user: UserId,
        now: Instant,
    ) -> &'a mut UserUsage {
        super::prune(users, |usage| {
            usage.sockets > 0 || !usage.bucket.is_full(self.rate, now)
        });
        users.entry(user).or_insert_with(|| UserUsage {
            sockets: 0,
            bucket: TokenBucket::new(self.rate, now),
        })
    }

    /// Counts a sign-up.
    pub fn count_sign_up(&self) -> Result<(), Error> {
        let mut bucket = self.sign_ups.lock().unwrap_or_else(PoisonError::into_inner);
        bucket
            .take_and_report(self.sign_up_rate, Instant::now())
            .inspect_err(|_| limit_reached("sign_ups_per_second"))
            .map_err(|ms| Error::rate_limited("too many sign-ups; try again shortly", ms))
    }
}

impl SocketPermit {
    /// Counts a request of the user.
    pub fn count_request(&self) -> Result<(), Error> {
        self.limiter.count_request(self.user)
    }
}

impl Drop for SocketPermit {
    fn drop(&mut self) {
        self.limiter.sockets.fetch_sub(1, Ordering::Relaxed);
        if let Some(usage) = self.limiter.users().get_mut(&self.user) {
            usage.sockets = usage.sockets.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use frames::ErrorCode;

    fn limiter(options: &Options) -> Arc<UserLimiter> {
        Arc::new(UserLimiter::new(options, Arc::default()))
    }

    #[test]
    fn limits_the_user_over_all_sockets() {
        let options = Options {
            sends_per_second: 1,
            ..Options::default()
        };
        let limiter = limiter(&options);
        let permit = limiter.open_socket(UserId(1)).unwrap();
        for _ in 0..20 {
            permit.count_request().unwrap();
        }
        drop(permit);
        let permit = limiter.open_socket(UserId(1)).unwrap();
        let error = permit.count_request().unwrap_err();
        assert_eq!(
            error.code,
            ErrorCode::RateLimited,
            "a new socket does not reset the limit"
        );
        assert!(error.retry_ms.is_some_and(|ms| ms > 0));
        limiter
            .open_socket(UserId(2))
            .unwrap()
            .count_request()
            .unwrap();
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
