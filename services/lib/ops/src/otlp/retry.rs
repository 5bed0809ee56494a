//! Sends a batch again after a temporary failure, as the [protocol][1] requires: after a growing,
//! random pause, or the one that the receiver asks for.
//!
//! [1]: https://opentelemetry.io/docs/specs/otlp/#failures

use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout_at};

use crate::shutdown::Token;

/// The pause before the second attempt.
pub(super) const PAUSE: Duration = Duration::from_secs(1);

/// Why a receiver did not accept a batch.
#[derive(Debug)]
pub(super) struct Failure {
    pub(super) why: String,
    /// The shortest pause before the next attempt; `None`: another attempt would fail, too.
    pub(super) retry_after: Option<Duration>,
}

impl Failure {
    pub(super) fn permanent(why: impl Into<String>) -> Self {
        Self {
            why: why.into(),
            retry_after: None,
        }
    }

    pub(super) fn temporary(why: impl Into<String>) -> Self {
        Self {
            why: why.into(),
            retry_after: Some(Duration::ZERO),
        }
    }
}

/// Calls `send` until it succeeds, fails for good, or `timeout` is over. `pause` doubles after each
/// attempt. After `stop` there is only one: a receiver that is down must not delay the end of the
/// service.
pub(super) async fn until_sent<S: Future<Output = Result<(), Failure>>>(
    timeout: Duration,
    mut pause: Duration,
    stop: Token,
    send: impl Fn() -> S,
) -> Result<(), String> {
    let deadline = Instant::now() + timeout;
    loop {
        let failure = match timeout_at(deadline, send()).await {
            Ok(Ok(())) => return Ok(()),
            Ok(Err(failure)) => failure,
            Err(_) => return Err(format!("no response within {} ms", timeout.as_millis())),
        };
        let Some(retry_after) = failure.retry_after else {
            return Err(failure.why);
        };
        let pause_now = retry_after.max(between_half_and_all(pause));
        if pause_now >= deadline.saturating_duration_since(Instant::now()) {
            return Err(failure.why);
        }
        tokio::select! {
            () = sleep(pause_now) => {}
            () = stop.cancelled() => return Err(failure.why),
        }
        pause *= 2;
    }
}

/// Services that lost their receiver at the same moment must not return together.
fn between_half_and_all(pause: Duration) -> Duration {
    let random = RandomState::new().hash_one(());
    pause.mul_f64(0.5 + (random % 1024) as f64 / 2048.0)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    /// The number of attempts, and the result.
    async fn attempts(
        stop: Token,
        answer: impl Fn(u32) -> Result<(), Failure>,
    ) -> (u32, Result<(), String>) {
        let count = AtomicU32::new(0);
        let send = || {
            let answer = answer(count.fetch_add(1, Ordering::Relaxed));
            async move { answer }
        };
        let (timeout, pause) = (Duration::from_millis(500), Duration::from_millis(10));
        let result = until_sent(timeout, pause, stop, send).await;
        (count.into_inner(), result)
    }

    #[tokio::test]
    async fn retries_temporary_failures_only() {
        let second_time = |attempt| match attempt {
            0 => Err(Failure::temporary("unavailable")),
            _ => Ok(()),
        };
        assert_eq!(attempts(Token::new(), second_time).await, (2, Ok(())));
        let permanent = |_| Err(Failure::permanent("malformed"));
        let failed = (1, Err("malformed".to_owned()));
        assert_eq!(attempts(Token::new(), permanent).await, failed);
    }

    #[tokio::test]
    async fn gives_up_when_the_receiver_asks_for_an_endless_pause() {
        let endless = |_| {
            Err(Failure {
                why: "busy".to_owned(),
                retry_after: Some(Duration::MAX),
            })
        };
        let failed = (1, Err("busy".to_owned()));
        assert_eq!(attempts(Token::new(), endless).await, failed);
    }

    #[tokio::test]
    async fn ends_with_the_timeout_and_the_service() {
        let temporary = |_| Err(Failure::temporary("unavailable"));
        let failed = Err("unavailable".to_owned());
        let (count, result) = attempts(Token::new(), temporary).await;
        // The pauses sum up to the timeout after at most eight attempts.
        assert!((2..=8).contains(&count) && result == failed, "{count}");
        let stopped = Token::new();
        stopped.cancel();
        assert_eq!(attempts(stopped, temporary).await, (1, failed));
    }
}
