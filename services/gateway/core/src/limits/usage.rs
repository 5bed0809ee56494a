//! Measures recent work, so that quiet clients can go first under overload.

use std::collections::HashMap;
use std::hash::Hash;

use tokio::time::{Duration, Instant};

use crate::limits::overload::USAGE_HALF_LIFE;
use crate::limits::prune;

/// A sum that decays exponentially.
#[derive(Debug)]
pub(crate) struct Recent {
    sum: f64,
    at: Instant,
    half_life: Duration,
}

impl Recent {
    pub(crate) const fn new(half_life: Duration, at: Instant) -> Self {
        Self {
            sum: 0.0,
            at,
            half_life,
        }
    }

    /// Returns the new sum.
    pub(crate) fn add(&mut self, amount: f64, now: Instant) -> f64 {
        (self.sum, self.at) = (amount + self.decayed(now), now);
        self.sum
    }

    /// The amount that is added in `span`, at the recent rate.
    pub(crate) fn per(&self, span: Duration) -> f64 {
        self.sum * std::f64::consts::LN_2 * span.div_duration_f64(self.half_life)
    }

    fn decayed(&self, now: Instant) -> f64 {
        self.sum * (-(now - self.at).div_duration_f64(self.half_life)).exp2()
    }
}

/// The work that each client has recently caused.
#[derive(Debug)]
pub(crate) struct Usages<K> {
    by_client: HashMap<K, Recent>,
    half_life: Duration,
}

impl<K> Default for Usages<K> {
    fn default() -> Self {
        Self::new(USAGE_HALF_LIFE)
    }
}

impl<K> Usages<K> {
    pub(crate) fn new(half_life: Duration) -> Self {
        Self {
            by_client: HashMap::new(),
            half_life,
        }
    }
}

impl<K: Eq + Hash> Usages<K> {
    pub(crate) fn of(&self, key: &K, now: Instant) -> f64 {
        self.by_client
            .get(key)
            .map_or(0.0, |usage| usage.decayed(now))
    }

    /// Returns the new usage.
    pub(crate) fn charge(&mut self, key: K, cost: f64, now: Instant) -> f64 {
        prune(&mut self.by_client, |one| one.decayed(now) >= 0.1);
        let unused = Recent::new(self.half_life, now);
        self.by_client.entry(key).or_insert(unused).add(cost, now)
    }
}
