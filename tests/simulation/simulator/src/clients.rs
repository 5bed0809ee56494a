//! Simulated clients. A writer sends its commands to the node that it believes to lead, and retries
//! elsewhere, with the same `cid`, until each command is acknowledged. A reader requests
//! linearizable reads. `world/traffic.rs` connects them to the cluster.

use std::collections::VecDeque;

use bytes::Bytes;
use paxos::{EntryKind, Slot};

use crate::command::{COMMAND_BYTES, Command};
use crate::environment::network::Micros;
use crate::environment::random::Random;
use crate::knobs::Knobs;

/// A command without an answer is sent again after this time.
pub const TIMEOUT_US: Micros = 700_000;

/// A command that is not acknowledged yet.
#[derive(Clone, Debug)]
pub struct Pending {
    pub command: Command,
    /// `Batch`, or `RegisterSession` for the first command of a client that uses a client
    /// session.
    pub kind: EntryKind,
    pub payload: Bytes,
    /// When it was created, in simulated time.
    pub sent_at: Micros,
    pub resend_at: Micros,
    /// The number of attempts so far.
    pub sent: u32,
}

/// A client that writes.
#[derive(Clone, Debug)]
pub struct Client {
    /// In the order in which they were created.
    pub pending: VecDeque<Pending>,
    next_cid: u32,
    /// `None` if the client uses no client session. Otherwise its id, once it is registered, and
    /// the number of the last command within it.
    session: Option<(Option<Slot>, u32)>,
    /// The replica to which it sends, as an index into [`crate::world::World::replicas`].
    pub target: usize,
    pub acknowledged: u64,
    /// Identifies the timer that was set last; earlier ones have no effect.
    pub timer: u64,
    /// The client creates no new command before this time.
    pub idle_until: Micros,
}

/// A client that reads.
#[derive(Clone, Debug, Default)]
pub struct Reader {
    /// The replica to which it sends, as an index into [`crate::world::World::replicas`].
    pub target: usize,
    /// The number of the current attempt; answers to earlier attempts are ignored.
    pub number: u64,
    pub is_waiting: bool,
    pub answered: u64,
}

#[derive(Clone, Debug)]
pub struct Clients {
    pub writers: Vec<Client>,
    pub readers: Vec<Reader>,
    payload_max: u64,
    /// How many commands a client keeps in flight: with a registered session, and without one.
    pipeline: (usize, usize),
    /// Whether clients create new commands and reads.
    pub active: bool,
}

impl Clients {
    #[must_use]
    pub fn new(random: &mut Random, knobs: &Knobs) -> Self {
        let mut new_client = || Client {
            pending: VecDeque::new(),
            next_cid: 0,
            session: random.per_mille(knobs.sessions).then_some((None, 0)),
            target: 0,
            acknowledged: 0,
            timer: 0,
            idle_until: 0,
        };
        Self {
            writers: (0..knobs.clients).map(|_| new_client()).collect(),
            readers: vec![Reader::default(); knobs.readers],
            payload_max: knobs.payload_max.max(COMMAND_BYTES as u64),
            pipeline: (knobs.pipeline, if knobs.flood { knobs.pipeline } else { 1 }),
            active: true,
        }
    }

    /// Creates as many commands as the client may have in flight. Returns whether there are new
    /// ones.
    pub fn refill(&mut self, random: &mut Random, client: usize, now: Micros) -> bool {
        let length = random.between(COMMAND_BYTES as u64, self.payload_max) as usize;
        let state = &mut self.writers[client];
        let before = state.pending.len();
        if !self.active || now < state.idle_until {
            return false;
        }
        while state.has_capacity(self.pipeline) {
            let pending = state.next_command(client as u16, length, now);
            state.pending.push_back(pending);
        }
        state.pending.len() > before
    }

    /// Removes an acknowledged command. Returns when it was created, or `None` if it was
    /// acknowledged before.
    pub fn acknowledge(&mut self, command: &Command) -> Option<Micros> {
        let state = &mut self.writers[usize::from(command.client)];
        let index = state
            .pending
            .iter()
            .position(|p| p.command.cid == command.cid)?;
        let pending = state.pending.remove(index)?;
        state.acknowledged += 1;
        Some(pending.sent_at)
    }

    pub fn set_session(&mut self, command: &Command, id: Slot) {
        let state = &mut self.writers[usize::from(command.client)];
        if let Some((known @ None, _)) = &mut state.session {
            *known = Some(id);
        }
    }

    /// The time at which a client may create its next command, or `None` if its pipeline is full.
    #[must_use]
    pub fn next_command_at(&self, client: usize) -> Option<Micros> {
        let state = &self.writers[client];
        let may = self.active && state.has_capacity(self.pipeline);
        may.then_some(state.idle_until)
    }

    /// Whether no command and no read is pending.
    #[must_use]
    pub fn idle(&self) -> bool {
        self.writers.iter().all(|client| client.pending.is_empty())
            && self.readers.iter().all(|reader| !reader.is_waiting)
    }

    /// The number of acknowledged commands of all clients.
    #[must_use]
    pub fn acknowledged(&self) -> u64 {
        self.writers.iter().map(|client| client.acknowledged).sum()
    }

    #[must_use]
    pub fn answered_reads(&self) -> u64 {
        self.readers.iter().map(|reader| reader.answered).sum()
    }
}

impl Client {
    fn has_capacity(&self, (with_session, without): (usize, usize)) -> bool {
        let limit = match self.session {
            Some((Some(_), _)) => with_session,
            Some((None, _)) => 1,
            None => without,
        };
        self.pending.len() < limit
    }

    fn next_command(&mut self, client: u16, length: usize, now: Micros) -> Pending {
        let cid = self.next_cid;
        self.next_cid += 1;
        let (kind, session) = match &mut self.session {
            Some((None, _)) => (EntryKind::RegisterSession, None),
            Some((Some(id), number)) => {
                *number += 1;
                (EntryKind::Batch, Some((*id, *number)))
            }
            None => (EntryKind::Batch, None),
        };
        let command = Command {
            client,
            cid,
            session,
        };
        let payload = command.encode(length);
        Pending {
            command,
            kind,
            payload,
            sent_at: now,
            resend_at: now,
            sent: 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Clients;
    use crate::environment::random::Random;
    use crate::knobs::Knobs;
    use paxos::{EntryKind, Slot};

    #[test]
    fn registers_a_session_before_using_it() {
        let mut random = Random::new(1);
        let knobs = Knobs {
            clients: 1,
            sessions: 1_000,
            pipeline: 3,
            ..Knobs::calm(3)
        };
        let mut clients = Clients::new(&mut random, &knobs);
        assert!(clients.refill(&mut random, 0, 0));
        let first = clients.writers[0].pending[0].clone();
        assert_eq!(
            (first.kind, first.command.session),
            (EntryKind::RegisterSession, None)
        );
        assert!(
            !clients.refill(&mut random, 0, 0),
            "one command until the session is registered"
        );
        clients.set_session(&first.command, Slot(1030));
        assert_eq!(clients.acknowledge(&first.command), Some(0));
        assert_eq!(clients.acknowledge(&first.command), None, "once");
        assert!(clients.refill(&mut random, 0, 0));
        let pending = &clients.writers[0].pending;
        let numbers = pending.iter().map(|pending| pending.command.session);
        let expected = (1..=3).map(|number| Some((Slot(1030), number)));
        assert!(numbers.eq(expected));
    }
}
