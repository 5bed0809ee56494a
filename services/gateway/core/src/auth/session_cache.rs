//! A cache of sessions, so that not every request has to ask a replica.
//!
//! Must hold: once this gateway has learned that a session ended, the cache does not return it.

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::watch;
use tokio::time::Instant;

use crate::limits::{SESSION_CACHED_FOR, SESSION_COUNTED_FOR, SESSIONS_CACHED_MAX};
use frames::Me;
use frames::ids::UserId;

/// Sessions that a replica has confirmed recently. A session that is not here may still exist.
#[derive(Debug, Default)]
pub struct SessionCache {
    cache: Mutex<Cache>,
    /// Signals that the team's session policy has changed, which may affect any session.
    terms_changed: watch::Sender<()>,
}

#[derive(Debug, Default)]
struct Cache {
    entries: HashMap<[u8; 32], (Me, Instant)>,
    /// Counts removals, so that a lookup can tell whether one happened meanwhile.
    removals: u64,
}

/// The state of the cache when a lookup at the replicas began.
#[derive(Clone, Copy, Debug)]
pub struct Lookup {
    removals: u64,
}

impl SessionCache {
    fn lock(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The owner of a session, if the entry exists and has not expired.
    pub fn get(&self, token_hash: &[u8; 32]) -> Option<Me> {
        self.get_at(token_hash, Instant::now())
    }

    fn get_at(&self, token_hash: &[u8; 32], now: Instant) -> Option<Me> {
        let cache = self.lock();
        let (user, until) = cache.entries.get(token_hash)?;
        (*until > now).then(|| user.clone())
    }

    /// The account that a session's requests count against. Never use this to authenticate: it outlasts the entry,
    /// because under overload an anonymous request might never get its turn to renew it.
    pub fn account_for_limits(&self, token_hash: &[u8; 32], now: Instant) -> Option<UserId> {
        let cache = self.lock();
        let (user, until) = cache.entries.get(token_hash)?;
        (*until + SESSION_COUNTED_FOR > now).then_some(user.id)
    }

    /// Starts a lookup. Call this before asking a replica, and pass the result to
    /// [`SessionCache::insert`].
    pub(crate) fn begin_lookup(&self) -> Lookup {
        let removals = self.lock().removals;
        Lookup { removals }
    }

    /// Caches a replica's answer, unless any session was removed after the lookup began. The answer
    /// could then predate this session's revocation, and the log reports a revocation only once.
    pub fn insert(&self, lookup: Lookup, token_hash: [u8; 32], user: Me) {
        let now = Instant::now();
        let valid_for = user
            .ends_in(ops::clock::now_ms())
            .unwrap_or(SESSION_CACHED_FOR);
        let mut cache = self.lock();
        if cache.removals != lookup.removals {
            return;
        }
        let entries = &mut cache.entries;
        if entries.len() >= SESSIONS_CACHED_MAX {
            entries.retain(|_, (_, until)| *until > now);
        }
        if entries.len() >= SESSIONS_CACHED_MAX {
            entries.clear();
        }
        entries.insert(token_hash, (user, now + valid_for.min(SESSION_CACHED_FOR)));
    }

    /// Removes a session that was revoked.
    pub fn remove(&self, token_hash: &[u8]) {
        let mut cache = self.lock();
        cache.removals += 1;
        if let Ok(token_hash) = <[u8; 32]>::try_from(token_hash) {
            cache.entries.remove(&token_hash);
        }
    }

    /// Removes all sessions of a user whose profile changed or whose sessions ended.
    pub fn remove_all_of(&self, user_id: UserId) {
        let mut cache = self.lock();
        cache.removals += 1;
        cache.entries.retain(|_, (user, _)| user.id != user_id);
    }

    /// Called when the session policy changes. Clears the cache and makes open sockets recheck their
    /// sessions.
    pub(crate) fn terms_changed(&self) {
        self.clear();
        self.terms_changed.send_replace(());
    }

    pub(crate) fn watch_terms(&self) -> watch::Receiver<()> {
        self.terms_changed.subscribe()
    }

    /// Clears the cache, for when a revocation may have been missed.
    pub fn clear(&self) {
        let mut cache = self.lock();
        cache.removals += 1;
        cache.entries.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn returns_sessions_until_they_end_or_expire() {
        let sessions = SessionCache::default();
        let user = Me::from_wire(1, "alice".to_owned(), None);
        let insert = || sessions.insert(sessions.begin_lookup(), [1; 32], user.clone());
        insert();
        assert_eq!(sessions.get(&[1; 32]), Some(user.clone()));
        sessions.remove(&[1; 32]);
        assert_eq!(sessions.get(&[1; 32]), None);
        insert();
        sessions.remove_all_of(UserId(2));
        assert_eq!(sessions.get(&[1; 32]), Some(user.clone()));
        sessions.remove_all_of(UserId(1));
        assert_eq!(sessions.get(&[1; 32]), None);
        insert();
        sessions.clear();
        assert_eq!(sessions.get(&[1; 32]), None);
        insert();
        assert_eq!(
            sessions.get_at(&[1; 32], Instant::now() + SESSION_CACHED_FOR),
            None
        );
        let account = |age| sessions.account_for_limits(&[1; 32], Instant::now() + age);
        assert_eq!(account(2 * SESSION_CACHED_FOR), Some(UserId(1)));
        assert_eq!(account(2 * SESSION_COUNTED_FOR), None);
        let ended = Me {
            until_ms: 1,
            ..user
        };
        sessions.insert(sessions.begin_lookup(), [1; 32], ended);
        assert_eq!(sessions.get(&[1; 32]), None, "an access token has ended");
    }
}
