//! The rate limit on the writes of each account: `sends_per_second` and `sends_burst`.
//!
//! The router counts every command, so no route, frame or job can skip the limit by accident. The
//! exceptions are listed in `is_exempt` and [`Exemption`].
//!
//! A request can need several commands, and must not fail between two of them. So only its first
//! write can be rejected. That write's account then pays for all other commands of the request, even
//! if it has to go into debt, which delays its next request. A handler can pay ahead of its first
//! command with [`WriteLimiter::admit`]. That also counts writes that are not commands, such as a click
//! on a bot's button.
//!
//! Tests: tests/api/features/team/write-limit.test.mjs.

use std::cell::Cell;
use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use proto::Reason;
use proto::v1::command::Body;
use proto::v1::record_bot::Step;
use tokio::time::{Instant, sleep};

use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::telemetry::overload::limit_reached;
use frames::ids::UserId;
use gateway_config::Options;

tokio::task_local! {
    /// How this task's commands count towards the write limit. If unset, each command counts separately.
    static PAYER: Cell<Payer>;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Payer {
    /// The request has not written anything yet.
    Unknown,
    /// The account has paid for the next command with `admit` or `admit_by`.
    Prepaid(UserId),
    Account(UserId),
    Exempt(Exemption),
}

/// Background work whose commands have a user as their author but do not count towards the write limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exemption {
    /// Only owners can import, and the request that started the import was already counted.
    Import,
    /// A job stores the images of link previews as files of the message's author.
    LinkPreview,
    /// The gateway writes the chunks of a streamed message with a delay. Each chunk was counted on arrival.
    StreamUpdate,
    /// Many rooms are marked as read in several commands. Their request was counted once.
    ReadMarkers,
}

/// Commands that do not count, although they have a user as their author.
const fn is_exempt(body: &Body) -> bool {
    match body {
        // A script that floods the gateway with an account's token must not stop the user from signing in and
        // revoking the token.
        Body::CreateSession(_)
        | Body::StartSession(_)
        | Body::IssueTicket(_)
        | Body::ApplyIdentity(_)
        | Body::RevokeSession(_)
        // An upload is counted once when it starts, and then runs at the speed of the network.
        | Body::AppendFile(_)
        // One request of an admin can create claim links for many imported users.
        | Body::RestoreAccess(_) => true,
        // The gateway writes these by itself, each at most once in its own interval.
        Body::RecordBot(record) => matches!(
            record.step,
            Some(Step::Progress(_) | Step::TakeOver(_) | Step::Trouble(_) | Step::UnknownMethod(_))
        ),
        _ => false,
    }
}

/// Runs a request handler, so that its commands count as one request.
pub async fn as_one_request<F: Future>(work: F) -> F::Output {
    PAYER.scope(Cell::new(Payer::Unknown), work).await
}

/// Wraps a future that is about to be spawned, so that its commands count as part of the current request.
pub fn in_current_request<F: Future>(work: F) -> impl Future<Output = F::Output> {
    PAYER.scope(Cell::new(payer()), work)
}

/// Runs work whose commands do not count.
pub async fn exempt<F: Future>(why: Exemption, work: F) -> F::Output {
    PAYER.scope(Cell::new(Payer::Exempt(why)), work).await
}

fn payer() -> Payer {
    PAYER.try_with(Cell::get).unwrap_or(Payer::Unknown)
}

fn set_payer(payer: Payer) {
    let _ = PAYER.try_with(|current| current.set(payer));
}

/// The token buckets of the accounts that have written recently.
#[derive(Debug)]
pub struct WriteLimiter {
    rate: Rate,
    buckets: Mutex<HashMap<UserId, TokenBucket>>,
}

impl WriteLimiter {
    pub fn new(options: &Options) -> Self {
        Self {
            rate: Rate {
                burst: options.sends_burst,
                per_second: f64::from(options.sends_per_second),
            },
            buckets: Mutex::default(),
        }
    }

    /// Counts a write of the current request, or rejects it. This prepays the request's next command.
    pub fn admit(&self, user: UserId) -> Result<(), Error> {
        self.prepay(user, Duration::ZERO).map(drop)
    }

    /// As [`Self::admit`], but waits for a token if the account will have one before the deadline.
    pub async fn admit_by(&self, user: UserId, until: Instant) -> Result<(), Error> {
        let wait_max = until.saturating_duration_since(Instant::now());
        wait(self.prepay(user, wait_max)?).await;
        Ok(())
    }

    fn prepay(&self, user: UserId, wait_max: Duration) -> Result<Duration, Error> {
        if payer() == Payer::Prepaid(user) {
            return Ok(Duration::ZERO);
        }
        let turn = self.take(user, wait_max)?;
        set_payer(Payer::Prepaid(user));
        Ok(turn)
    }

    /// Counts a command, or rejects it.
    pub(crate) fn count(&self, author: UserId, body: &Body) -> Result<(), Error> {
        self.pay(author, body, Duration::ZERO).map(drop)
    }

    /// As [`Self::count`], but waits for a token if the account will have one before the deadline.
    pub(crate) async fn count_by(
        &self,
        author: UserId,
        body: &Body,
        until: Instant,
    ) -> Result<(), Error> {
        let wait_max = until.saturating_duration_since(Instant::now());
        wait(self.pay(author, body, wait_max)?).await;
        Ok(())
    }

    fn pay(&self, author: UserId, body: &Body, wait_max: Duration) -> Result<Duration, Error> {
        // Author 0 is the gateway itself or an anonymous client. Anonymous clients are limited per
        // IP address.
        if author == UserId(0) || is_exempt(body) {
            return Ok(Duration::ZERO);
        }
        match payer() {
            Payer::Unknown => {
                let turn = self.take(author, wait_max)?;
                set_payer(Payer::Account(author));
                return Ok(turn);
            }
            Payer::Prepaid(user) => set_payer(Payer::Account(user)),
            Payer::Account(user) => _ = self.take(user, Duration::MAX)?,
            Payer::Exempt(_) => {}
        }
        Ok(Duration::ZERO)
    }

    /// Takes a token, or borrows one that will be there within `wait_max`. Returns the time until then.
    fn take(&self, user: UserId, wait_max: Duration) -> Result<Duration, Error> {
        let (rate, now) = (self.rate, Instant::now());
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        super::prune(&mut buckets, |bucket| !bucket.is_full(rate, now));
        let new = || TokenBucket::new(rate, now);
        let bucket = buckets.entry(user).or_insert_with(new);
        let Err(wait_ms) = bucket.take_and_report(rate, now) else {
            return Ok(Duration::ZERO);
        };
        let turn = Duration::from_millis(wait_ms.into());
        if turn <= wait_max {
            bucket.adjust(rate, -1.0);
            return Ok(turn);
        }
        limit_reached("sends_per_second");
        let message = format!(
            "too many requests: the limit is {} at once, then {} per second",
            rate.burst, rate.per_second
        );
        Err(Error::rate_limited(message, wait_ms).because(Reason::WRITE_LIMIT))
    }
}

/// Sleeps, unless the duration is zero: even a zero sleep would wait for the timer's next tick.
async fn wait(time: Duration) {
    if !time.is_zero() {
        sleep(time).await;
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use proto::v1::{AppendFile, PostMessage, RevokeSession};

    use super::*;

    const ANN: UserId = UserId(1);
    const BOT: UserId = UserId(2);

    /// Allows two writes at once, then one per second.
    fn limiter() -> WriteLimiter {
        WriteLimiter::new(&Options {
            sends_burst: 2,
            sends_per_second: 1,
            ..Options::default()
        })
    }

    fn post() -> Body {
        Body::PostMessage(PostMessage::default())
    }

    /// Tries a write. Returns 0 if it was accepted and counted, otherwise the seconds to wait.
    fn wait_s(limiter: &WriteLimiter, user: UserId) -> u32 {
        let error = limiter.count(user, &post()).err();
        error.map_or(0, |error| error.retry_ms.unwrap().div_ceil(1000))
    }

    #[test]
    fn counts_a_command_that_no_handler_has_admitted() {
        let limiter = limiter();
        let waits = [ANN, ANN, ANN, BOT].map(|user| wait_s(&limiter, user));
        assert_eq!(waits, [0, 0, 1, 0]);
        let request = as_one_request(async { wait_s(&limiter, ANN) });
        assert_eq!(request.now_or_never(), Some(1));
    }

    #[tokio::test]
    async fn counts_an_admitted_request_with_one_command_once() {
        let limiter = limiter();
        as_one_request(async {
            limiter.admit(ANN).unwrap();
            limiter.admit(ANN).unwrap();
            limiter.count(ANN, &post()).unwrap();
        })
        .await;
        assert_eq!([ANN, ANN].map(|user| wait_s(&limiter, user)), [0, 1]);
    }

    #[tokio::test]
    async fn finishes_a_request_and_charges_its_caller_for_every_command() {
        let limiter = limiter();
        let commands = async {
            for author in [ANN, BOT, BOT, ANN, ANN] {
                limiter.count(author, &post()).unwrap();
            }
        };
        let mut spawned = None;
        as_one_request(async {
            limiter.admit(ANN).unwrap();
            spawned = Some(in_current_request(commands));
        })
        .await;
        spawned.unwrap().await;
        let waits = [ANN, BOT, BOT].map(|user| wait_s(&limiter, user));
        assert_eq!(waits, [4, 0, 0]);
    }

    #[tokio::test]
    async fn lets_a_command_wait_only_for_a_turn_before_its_deadline() {
        let (limiter, post) = (limiter(), post());
        let until = Instant::now() + Duration::from_millis(2500);
        let attempt = |_| limiter.count_by(ANN, &post, until).now_or_never();
        let results = [(); 5].map(|one| attempt(one).map(|result| result.is_ok()));
        assert_eq!(results, [Some(true), Some(true), None, None, Some(false)]);
    }

    #[tokio::test]
    async fn passes_exempt_commands_of_an_account_at_its_limit() {
        let limiter = limiter();
        while wait_s(&limiter, ANN) == 0 {}
        for _ in 0..3 {
            let sign_out = Body::RevokeSession(RevokeSession::default());
            limiter.count(ANN, &sign_out).unwrap();
            let chunk = Body::AppendFile(AppendFile::default());
            limiter.count(ANN, &chunk).unwrap();
            limiter.count(UserId(0), &post()).unwrap();
            let import = exempt(Exemption::Import, async { limiter.count(ANN, &post()) });
            import.await.unwrap();
        }
        assert_eq!(wait_s(&limiter, ANN), 1);
    }
}
