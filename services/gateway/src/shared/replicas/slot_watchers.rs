//! Counts the sockets that want the slot numbers of the replicas, which change with every message.

use tokio::sync::watch;

/// Clones share the count.
#[derive(Clone, Debug, Default)]
pub(crate) struct SlotWatchers(watch::Sender<usize>);

/// Counts as a watcher until it is dropped.
#[derive(Debug)]
pub(crate) struct SlotWatch(watch::Sender<usize>);

impl SlotWatchers {
    pub(crate) fn add(&self) -> SlotWatch {
        self.0.send_if_modified(|count| {
            *count += 1;
            *count == 1
        });
        SlotWatch(self.0.clone())
    }

    /// The number of watchers. The receiver is notified when the first comes and the last leaves.
    pub(crate) fn count(&self) -> watch::Receiver<usize> {
        self.0.subscribe()
    }
}

impl Drop for SlotWatch {
    fn drop(&mut self) {
        self.0.send_if_modified(|count| {
            *count -= 1;
            *count == 0
        });
    }
}
