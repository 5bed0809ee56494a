//! Rate limits for password attempts and HTTP requests, each per account and per IP address, and
//! for invitation checks per IP address.
//!
//! In: the account that is tried, and the client's address. Out: permission, or the time to wait.
//! Must hold: an account that does not exist is limited like one that does, so that the limit does
//! not reveal which names exist; memory is bounded; one client cannot keep others from signing in.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::{Mutex, PoisonError};

use proto::Reason;
use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::limits::{RATE_LIMITER_KEYS_MAX, RESERVED_ATTEMPTS, SHARED_ADDRESS_FACTOR};
use crate::proxies::{ClientAddress, trusts_loopback};
use crate::telemetry::logs::{LogThrottle, over_limit};
use crate::telemetry::metrics::{METRICS, Rejection};
use crate::telemetry::overload::limit_reached;
use frames::ids::UserId;
use gateway_config::Options;

tokio::task_local! {
    /// Task-local, because only the LDAP client learns which entry a typed name stands for.
    static ALLOWANCE: Allowance;
}

/// The limits that apply to the password attempts of a request.
#[derive(Clone, Debug)]
pub enum Allowance {
    /// An unknown device. It can use only a part of an account's attempts.
    Address(ClientAddress),
    /// An unknown device behind a proxy that is over its limit, with the error of that limit. It may be a
    /// colleague of the client that used up the limit, so each account has [`RESERVED_ATTEMPTS`] for it.
    Reserve(Error),
    /// A device that has used the account, with the account's LDAP entries as in
    /// [`AttemptedAccount::Unknown`]. Its attempt is already counted, except on other entries.
    Device(Vec<String>),
}

impl Allowance {
    /// Applies this allowance to each [`RateLimiter::attempt_on`] in `work`.
    pub async fn apply<F: Future>(&self, work: F) -> F::Output {
        ALLOWANCE.scope(self.clone(), work).await
    }
}

/// An account, or a name in lower case.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Target {
    Account(UserId),
    Name(String),
}

impl From<AttemptedAccount<'_>> for Target {
    fn from(account: AttemptedAccount<'_>) -> Self {
        match account {
            AttemptedAccount::Known(user) => Self::Account(user),
            AttemptedAccount::Unknown(name) => Self::Name(name.trim().to_lowercase()),
        }
    }
}

/// Identifies the token bucket that an attempt or request is charged to. An address is an IPv4 address, or an
/// IPv6 /64, which usually belongs to one customer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Key {
    /// Password attempts from all unknown devices.
    AttemptsOn(Target),
    /// The failed ones among them from one address.
    FailuresOn(Target, ClientAddress),
    /// See [`Allowance::Reserve`].
    Reserve(Target),
    /// The same for password reset emails.
    ReservedEmails(UserId),
    /// Password attempts from all devices that have used the account.
    KnownDevices(UserId),
    /// Passwords that a signed-in user enters again.
    SignedIn(UserId),
    /// Second factors after a right password.
    SecondFactors(UserId),
    /// Failed sign-ins from an address.
    SignInsFrom(ClientAddress),
    /// Failed sign-ins through a proxy that is trusted only by default. Its clients may be able to claim a
    /// new address each time.
    SignInsThroughLoopback,
    /// Other attempts from an address, such as password resets. Wrong passwords do not use them up.
    AttemptsFrom(ClientAddress),
    /// Anonymous HTTP requests from an address.
    RequestsFrom(ClientAddress),
    /// Signed-in HTTP requests.
    RequestsOf(UserId),
    /// Invitation checks from an address. They have their own bucket, so that they do not use up
    /// the address's password attempts.
    InvitationChecksFrom(ClientAddress),
}

/// Keeps a token bucket for each account or IP address and each kind of limit.
#[derive(Debug)]
pub struct RateLimiter {
    attempts_per_account: Rate,
    failures_per_account_and_address: Rate,
    attempts_per_address: Rate,
    requests_per_address: Rate,
    requests_per_account: Rate,
    trusts_loopback: bool,
    buckets: Mutex<HashMap<Key, TokenBucket>>,
    attempts_log: LogThrottle,
    requests_log: LogThrottle,
}

/// The account whose password is tried.
#[derive(Clone, Debug)]
pub enum AttemptedAccount<'a> {
    Known(UserId),
    /// A name that no account has.
    Unknown(&'a str),
}

impl RateLimiter {
    pub fn new(options: &Options) -> Self {
        let per_minute = |count: u32| Rate {
            burst: count,
            per_second: f64::from(count) / 60.0,
        };
        let per_second = |count: u32| Rate {
            burst: count.saturating_mul(2),
            per_second: f64::from(count),
        };
        Self {
            attempts_per_account: per_minute(options.sign_ins_per_minute),
            failures_per_account_and_address: per_minute(
                options.sign_ins_per_minute - options.sign_ins_per_minute / 3,
            ),
            attempts_per_address: per_minute(options.sign_ins_per_minute_address),
            requests_per_address: per_second(options.requests_per_second_address),
            requests_per_account: per_second(match options.requests_per_second_account {
                0 => options.requests_per_second_address,
                count => count,
            }),
            trusts_loopback: trusts_loopback(options),
            buckets: Mutex::default(),
            attempts_log: LogThrottle::default(),
            requests_log: LogThrottle::default(),
        }
    }

    /// Counts a sign-in from an unknown device at this address.
    pub fn sign_in_from(&self, client: ClientAddress) -> Result<Allowance, Error> {
        let key = Key::SignInsFrom(client.prefix());
        match self.take_for_address(key.clone(), client) {
            Err(error) if client.may_be_proxy() => return Ok(Allowance::Reserve(error)),
            taken => taken?,
        }
        if self.trusts_loopback
            && let Err(error) = self.take_for_address(Key::SignInsThroughLoopback, client)
        {
            // A full bucket can be forgotten, so claimed addresses cannot fill the map.
            self.adjust(&key, 1.0);
            return Ok(Allowance::Reserve(error));
        }
        Ok(Allowance::Address(client))
    }

    /// Counts a sign-in from a device that has used this account.
    pub fn sign_in_from_known_device(&self, user: UserId) -> Result<(), Error> {
        self.take_for_account(Key::KnownDevices(user))
    }

    /// Refunds a sign-in with the right password to the limits that count only failures.
    pub fn refund_sign_in(&self, allowance: &Allowance, account: AttemptedAccount<'_>) {
        match allowance {
            Allowance::Address(client) => {
                self.adjust(&Key::FailuresOn(account.into(), client.prefix()), 1.0);
                self.adjust(&Key::SignInsFrom(client.prefix()), 1.0);
                self.adjust(&Key::SignInsThroughLoopback, 1.0);
            }
            Allowance::Reserve(_) => self.adjust(&Key::Reserve(account.into()), 1.0),
            Allowance::Device(_) => {}
        }
    }

    /// Counts a second factor for an account whose first factor is verified.
    pub fn second_factor_of(&self, user: UserId) -> Result<(), Error> {
        self.take_for_account(Key::SecondFactors(user))
    }

    /// Counts an attempt from this address that is not a sign-in with a password.
    pub fn attempt_from(&self, client: ClientAddress) -> Result<(), Error> {
        self.take_for_address(Key::AttemptsFrom(client.prefix()), client)
    }

    /// Whether the user still gets a password reset email that was requested through a proxy over its limit.
    pub fn take_reserved_email(&self, user: UserId) -> bool {
        self.take(Key::ReservedEmails(user)).is_ok()
    }

    /// Refunds a successful attempt, so that a whole office behind one IP address can sign in.
    pub fn refund_attempt(&self, client: ClientAddress) {
        self.adjust(&Key::AttemptsFrom(client.prefix()), 1.0);
    }

    /// Counts the check of an invitation from this address.
    pub fn invitation_check_from(&self, client: ClientAddress) -> Result<(), Error> {
        self.take(Key::InvitationChecksFrom(client.prefix()))
            .inspect_err(|_| over_limit(&self.attempts_log, client, "sign_ins_per_minute_address"))
    }

    /// Counts an HTTP request from this address.
    pub fn request_from(&self, client: ClientAddress) -> Result<(), Error> {
        self.take(Key::RequestsFrom(client.prefix()))
            .inspect_err(|_| {
                METRICS.rejected(Rejection::Requests);
                over_limit(&self.requests_log, client, "requests_per_second_address");
            })
    }

    /// Fails if this address is over its limit, but counts nothing.
    pub fn check_request_from(&self, client: ClientAddress) -> Result<(), Error> {
        self.request_from(client)
            .map(|()| self.adjust(&Key::RequestsFrom(client.prefix()), 1.0))
    }

    /// Counts a request that was already served. The bucket may go into debt, so that parallel
    /// requests cannot evade the limit.
    pub fn charge_request_from(&self, client: ClientAddress) {
        self.adjust(&Key::RequestsFrom(client.prefix()), -1.0);
    }

    /// Counts a signed-in HTTP request.
    pub fn request_of(&self, user: UserId) -> Result<(), Error> {
        self.take(Key::RequestsOf(user))
            .inspect_err(|_| limit_reached("requests_per_second_account"))
    }

    /// Counts a password attempt for this account. Without an [`Allowance`], the caller is signed in.
    pub fn attempt_on(&self, account: AttemptedAccount<'_>) -> Result<(), Error> {
        let target = Target::from(account.clone());
        match (ALLOWANCE.try_with(Allowance::clone).ok(), account) {
            (None, AttemptedAccount::Known(user)) => {
                return self.take_for_account(Key::SignedIn(user));
            }
            (Some(Allowance::Device(own)), AttemptedAccount::Unknown(entry))
                if own.iter().any(|one| one == entry) =>
            {
                return Ok(());
            }
            (Some(Allowance::Address(client)), _) => {
                self.take_for_account(Key::FailuresOn(target.clone(), client.prefix()))?;
            }
            (Some(Allowance::Reserve(_)), _) => {
                return self.take_for_account(Key::Reserve(target));
            }
            (None | Some(Allowance::Device(_)), _) => {}
        }
        self.take_for_account(Key::AttemptsOn(target))
    }

    fn take_for_account(&self, key: Key) -> Result<(), Error> {
        self.take(key).inspect_err(|_| {
            limit_reached("sign_ins_per_minute");
            METRICS.limited_sign_ins.inc();
        })
    }

    fn take_for_address(&self, key: Key, client: ClientAddress) -> Result<(), Error> {
        self.take(key).inspect_err(|_| {
            METRICS.limited_sign_ins.inc();
            over_limit(&self.attempts_log, client, "sign_ins_per_minute_address");
        })
    }

    fn rate(&self, key: &Key) -> Rate {
        let (rate, factor) = match key {
            Key::AttemptsOn(_)
            | Key::KnownDevices(_)
            | Key::SignedIn(_)
            | Key::SecondFactors(_) => return self.attempts_per_account,
            Key::FailuresOn(..) => return self.failures_per_account_and_address,
            Key::Reserve(_) | Key::ReservedEmails(_) => return RESERVED_ATTEMPTS,
            Key::RequestsOf(_) => return self.requests_per_account,
            Key::SignInsThroughLoopback => (self.attempts_per_address, SHARED_ADDRESS_FACTOR),
            Key::SignInsFrom(client)
            | Key::AttemptsFrom(client)
            | Key::InvitationChecksFrom(client) => {
                (self.attempts_per_address, client.limit_factor())
            }
            Key::RequestsFrom(client) => (self.requests_per_address, client.limit_factor()),
        };
        Rate {
            burst: rate.burst.saturating_mul(factor),
            per_second: rate.per_second * f64::from(factor),
        }
    }

    fn adjust(&self, key: &Key, tokens: f64) {
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(bucket) = buckets.get_mut(key) {
            bucket.adjust(self.rate(key), tokens);
        }
    }

    fn take(&self, key: Key) -> Result<(), Error> {
        let (now, rate) = (Instant::now(), self.rate(&key));
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        if buckets.len() >= RATE_LIMITER_KEYS_MAX {
            buckets.retain(|key, bucket| !bucket.is_full(self.rate(key), now));
        }
        let is_secret = matches!(key, Key::Reserve(_) | Key::ReservedEmails(_));
        let full = buckets.len() >= RATE_LIMITER_KEYS_MAX;
        let bucket = match buckets.entry(key) {
            Entry::Occupied(entry) => entry.into_mut(),
            // The map is full. Admitting new keys without a bucket would let an attacker evade the limits.
            Entry::Vacant(_) if full => {
                return Err(Error::rate_limited("server busy; try again shortly", 1000));
            }
            Entry::Vacant(entry) => entry.insert(TokenBucket::new(rate, now)),
        };
        // Only accounts that exist have a reserve, so the response headers must not show it.
        let taken = match is_secret {
            true => bucket.take(rate, now),
            false => bucket.take_and_report(rate, now),
        };
        taken.map_err(|ms| {
            Error::rate_limited("too many attempts; try again later", ms)
                .because(Reason::TOO_MANY_ATTEMPTS)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limiter(attempts_per_account: u32, attempts_per_address: u32) -> RateLimiter {
        RateLimiter::new(&Options {
            sign_ins_per_minute: attempts_per_account,
            sign_ins_per_minute_address: attempts_per_address,
            ..Options::default()
        })
    }

    /// Each account and each unknown name has its own limit; names ignore case.
    #[test]
    fn limits_each_account_on_its_own() {
        let limiter = limiter(2, 100);
        for account in [
            AttemptedAccount::Known(UserId(1)),
            AttemptedAccount::Unknown("nobody"),
        ] {
            limiter.attempt_on(account.clone()).unwrap();
            limiter.attempt_on(account.clone()).unwrap();
            let error = limiter.attempt_on(account).unwrap_err();
            assert!(error.retry_ms.is_some_and(|ms| ms > 10_000), "{error:?}");
        }
        limiter
            .attempt_on(AttemptedAccount::Unknown(" NOBODY "))
            .unwrap_err();
        limiter
            .attempt_on(AttemptedAccount::Known(UserId(2)))
            .unwrap();
    }

    /// A client over its request limit learns how long to wait, and can still try a password.
    #[test]
    fn limits_requests_apart_from_attempts() {
        let limiter = RateLimiter::new(&Options {
            requests_per_second_address: 5,
            ..Options::default()
        });
        let from = |text: &str| ClientAddress::single(text.parse().unwrap());
        for _ in 0..10 {
            limiter.request_from(from("192.0.2.1")).unwrap();
        }
        let error = limiter.request_from(from("192.0.2.1")).unwrap_err();
        assert!(error.retry_ms.is_some_and(|ms| ms <= 200), "{error:?}");
        limiter.attempt_from(from("192.0.2.1")).unwrap();
        limiter.request_from(from("192.0.2.2")).unwrap();
    }

    /// Each IP address has its own limit. All addresses in an IPv6 /64 count as one address.
    #[test]
    fn limits_each_address_on_its_own() {
        let limiter = limiter(100, 1);
        let from = |text: &str| limiter.attempt_from(ClientAddress::single(text.parse().unwrap()));
        from("192.0.2.1").unwrap();
        from("::ffff:192.0.2.1").unwrap_err();
        from("192.0.2.2").unwrap();
        from("2001:db8::1").unwrap();
        from("2001:db8::2").unwrap_err();
        from("2001:db8:0:1::1").unwrap();
    }

    /// A proxy that does not forward client addresses gets a higher limit, because many users may share it.
    #[test]
    fn allows_more_for_a_shared_address() {
        let limiter = limiter(100, 2);
        let proxy = ClientAddress {
            address: "10.0.0.1".parse().unwrap(),
            shared: true,
        };
        for _ in 0..2 * SHARED_ADDRESS_FACTOR {
            limiter.attempt_from(proxy).unwrap();
        }
        limiter.attempt_from(proxy).unwrap_err();
    }
}
