//! How a replica gets a snapshot if its peers have compacted the rows that it needs. The driver
//! fetches the snapshot in chunks, stops the core, replaces the state, brings the log up to it, and
//! starts a new core.
//!
//! A crash of the receiver loses no chunks. If the sender fails, the fetch begins again with
//! another snapshot. A crash between state and log leaves a state that is ahead of the log, and the
//! next start completes the installation.

use std::rc::Rc;

use paxos::{NodeId, Slot};

use super::{Event, Packet, World};
use crate::environment::network::Micros;
use crate::replica::Fetch;
use crate::report::Mark;
use crate::state::State;

/// A missing chunk is requested again after this time. After twice this time without an answer,
/// another sender may be used.
const RETRY_US: Micros = 200_000;

impl World {
    /// Starts to fetch a snapshot, or switches to another sender if the current one does not
    /// answer.
    pub(super) fn need_snapshot(&mut self, node: usize, from: NodeId, at_least: Slot) {
        let now = self.now;
        let fetch = &mut self.replicas[node].fetch;
        match fetch {
            Some(fetch) if fetch.from == from || now < fetch.last_reply_at + 2 * RETRY_US => return,
            Some(fetch) => (fetch.from, fetch.last_reply_at) = (from, now),
            None => {
                *fetch = Some(Fetch {
                    from,
                    slot: None,
                    chunks: 0,
                    requested_at: now,
                    last_reply_at: now,
                })
            }
        }
        self.counters.hit(Mark::SnapshotsRequested);
        self.log(node, || {
            format!("requests a snapshot at {at_least} or later from {from}")
        });
        self.request_chunk(node);
    }

    fn request_chunk(&mut self, node: usize) {
        let now = self.now;
        let Some(fetch) = &mut self.replicas[node].fetch else {
            return;
        };
        fetch.requested_at = now;
        let (to, slot, chunk) = (fetch.from, fetch.slot, fetch.chunks);
        self.transmit(node, to, Packet::SnapshotRequest { slot, chunk });
    }

    pub(super) fn retry_snapshot(&mut self, node: usize) {
        let replica = &self.replicas[node];
        let fetch = replica.fetch.as_ref().filter(|_| replica.process.is_some());
        let Some(fetch) = fetch else { return };
        if self.now >= fetch.requested_at + RETRY_US {
            if fetch.chunks > 0 {
                self.counters.hit(Mark::SnapshotsResumed);
            }
            self.request_chunk(node);
        }
    }

    /// Sends a chunk of the requested snapshot, or the first chunk of a new one if it is no longer
    /// available.
    pub(super) fn serve_snapshot(
        &mut self,
        node: usize,
        to: NodeId,
        slot: Option<Slot>,
        chunk: u32,
    ) {
        let replica = &mut self.replicas[node];
        let Some(process) = &mut replica.process else {
            return;
        };
        let requested = process
            .served_snapshot
            .as_ref()
            .filter(|snapshot| Some(snapshot.slot) == slot);
        let (snapshot, chunk) = match requested {
            Some(snapshot) => (Rc::clone(snapshot), chunk),
            None => (Rc::new(replica.state.clone()), 0),
        };
        process.served_snapshot = Some(Rc::clone(&snapshot));
        let of = self.knobs.chunks;
        self.transmit(
            node,
            to,
            Packet::SnapshotChunk {
                chunk,
                of,
                snapshot,
            },
        );
    }

    pub(super) fn take_snapshot(
        &mut self,
        node: usize,
        from: NodeId,
        (chunk, of): (u32, u32),
        snapshot: &Rc<State>,
    ) {
        let replica = &mut self.replicas[node];
        let Some(fetch) = &mut replica.fetch else {
            return;
        };
        if fetch.from != from {
            return;
        }
        fetch.last_reply_at = self.now;
        if fetch.slot == Some(snapshot.slot) && chunk == fetch.chunks {
            fetch.chunks += 1;
        } else if chunk == 0 && fetch.slot != Some(snapshot.slot) {
            (fetch.slot, fetch.chunks) = (Some(snapshot.slot), 1);
        } else {
            return;
        }
        if fetch.chunks < of {
            self.request_chunk(node);
            return;
        }
        replica.fetch = None;
        // The log may have caught up meanwhile. A node with a rolled-back disk must not install a
        // snapshot, since that restarts its core; see [`World::crash`].
        if snapshot.slot > replica.state.slot && !replica.rolled_back {
            self.begin_install(node, snapshot);
        }
    }

    /// Installs a snapshot before the core starts. That is necessary if a damaged row ends the
    /// prefix below the `Seal` that began the active epoch, because no core can start there (R4).
    pub(super) fn fetch_snapshot_before_start(&mut self, node: usize) {
        let replica = &self.replicas[node];
        let (incarnation, start) = (replica.incarnation, replica.disk.image.configuration.start);
        let peer = self.random_node();
        let (here, there) = (self.replicas[node].host, self.replicas[peer].host);
        let cut = self.network.is_cut(here, there) || self.network.is_cut(there, here);
        let serves = self.replicas[peer].is_up(self.now) && !cut;
        if peer != node && serves && self.replicas[peer].state.slot >= start {
            self.counters.hit(Mark::SnapshotsRequested);
            let snapshot = Rc::new(self.replicas[peer].state.clone());
            self.begin_install(node, &snapshot);
        } else {
            self.schedule(self.now + RETRY_US, Event::Restart { node, incarnation });
        }
    }

    /// Stops the core and replaces the state by the snapshot, durably.
    fn begin_install(&mut self, node: usize, snapshot: &Rc<State>) {
        let slot = snapshot.slot;
        self.log(node, || format!("installs a snapshot at {slot}"));
        self.end(node);
        let replica = &mut self.replicas[node];
        // Rows that became durable until now may go beyond the snapshot. They stay in the log.
        let identity = replica.identity(node);
        replica.disk.image.announce(snapshot.slot);
        replica.state = (**snapshot).clone();
        replica.stored = Rc::clone(snapshot);
        replica.installing = true;
        let verdict = self.invariants.on_state(identity, snapshot);
        self.invariants.record(verdict);
        let incarnation = replica.incarnation;
        let at = self.now + self.random.between(500, 20_000);
        self.schedule(at, Event::Installed { node, incarnation });
    }

    /// Brings the log up to the installed state, and starts a new core.
    pub(super) fn on_installed(&mut self, node: usize) {
        let replica = &mut self.replicas[node];
        if !replica.installing {
            return;
        }
        replica.installing = false;
        replica.disk.image.install(&replica.state);
        self.counters.hit(Mark::SnapshotsInstalled);
        self.start(node);
    }
}
