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

/// The work that each account or room has recently asked for, admitted or not.
#[derive(Debug)]
pub(crate) struct Usages<K>(HashMap<K, Recent>);

impl<K> Default for Usages<K> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<K: Eq + Hash> Usages<K> {
    /// Returns the new usage.
    pub(crate) fn charge(&mut self, key: K, cost: f64, now: Instant) -> f64 {
        prune(&mut self.0, |one| one.decayed(now) >= 0.1);
        let unused = Recent::new(USAGE_HALF_LIFE, now);
        self.0.entry(key).or_insert(unused).add(cost, now)
    }
}
