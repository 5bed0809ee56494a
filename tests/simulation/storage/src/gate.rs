//! Blocks syncs, so that a test decides which requests are queued in the meantime.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};

/// A gate that threads pass, or wait at while it is closed.
#[derive(Default)]
pub(crate) struct Gate {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    closed: bool,
    waiting: usize,
}

/// Locks a mutex even if it is poisoned: the failed assertion that did it is reported by its own
/// thread.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Gate {
    /// Waits until the gate is open.
    pub(crate) fn pass(&self) {
        let mut state = lock(&self.state);
        state.waiting += 1;
        self.changed.notify_all();
        while state.closed {
            state = self.wait(state);
        }
        state.waiting -= 1;
    }

    pub(crate) fn close(&self) {
        lock(&self.state).closed = true;
    }

    pub(crate) fn open(&self) {
        lock(&self.state).closed = false;
        self.changed.notify_all();
    }

    /// Waits until a thread waits at the gate.
    pub(crate) fn wait_for_one(&self) {
        let mut state = lock(&self.state);
        while state.waiting == 0 {
            state = self.wait(state);
        }
    }

    fn wait<'a>(&self, state: MutexGuard<'a, State>) -> MutexGuard<'a, State> {
        self.changed
            .wait(state)
            .unwrap_or_else(PoisonError::into_inner)
    }
}
