//! `Core`: the state of one replica, and the dispatch of its inputs.
//!
//! Reads: every `Input`. Emits: what the other modules emit.
//! Invariants: messages are validated and dropped if invalid; a halted core emits nothing.
//! Tests: below and tests/simulation/simulator
//!
//! Labels such as D7 refer to `docs/consensus.md`.

use alloc::vec::Vec;

use crate::config::Configuration;
use crate::divergence::DivergedPeers;
use crate::entry::{Entry, EntryKind};
use crate::epoch::EpochTransition;
use crate::ids::{Millis, NodeId, Slot};
use crate::input::Input;
use crate::leadership::admission::Admission;
use crate::leadership::election::Election;
use crate::leadership::prepare::Candidate;
use crate::limits::ROUND_MAX;
use crate::message::Message;
use crate::output::{Event, HaltReason, Output};
use crate::quorum::Quorum;
use crate::random::Random;
use crate::replication::accept::Acceptor;
use crate::replication::lead::Leader;
use crate::replication::learn::Fetching;
use crate::replication::log::Log;
use crate::replication::persist::PersistQueue;
use crate::replication::reads::Reads;
use crate::restored::{Options, Restored};

/// The node's role at its promised ballot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Role {
    Follower,
    /// Phase 1 is in progress.
    Candidate(Candidate),
    /// Phase 1 is complete; this node proposes.
    Leader(Leader),
}

/// The protocol state of one replica: proposer, acceptor and learner.
///
/// Its methods are spread over several modules, each of which owns one part of this state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Core {
    pub(crate) me: NodeId,
    /// The active epoch and its voters. Replaced in one step when a `Seal` is decided.
    pub(crate) configuration: Configuration,
    /// The quorum rule for the voters of `configuration`.
    pub(crate) quorum: Quorum,
    /// The time of the current step. Never runs backwards.
    pub(crate) now: Millis,
    /// Randomises campaign delays, so that nodes rarely campaign at the same time.
    pub(crate) random: Random,
    /// Collects the outputs of the current step.
    pub(crate) out: Vec<Output>,
    /// Set by `Halt`. All further input is ignored.
    pub(crate) halted: bool,
    /// Rows in memory, and how far they are decided, durable and applied.
    pub(crate) log: Log,
    /// Writes in flight, and the messages that are held back until they are durable.
    pub(crate) persists: PersistQueue,
    /// The promise, and the rows accepted at it.
    pub(crate) acceptor: Acceptor,
    pub(crate) role: Role,
    /// Heartbeat rounds, and what they show about the leader.
    pub(crate) election: Election,
    /// The state of fetching missing decided rows from other replicas.
    pub(crate) fetching: Fetching,
    /// The change from the active epoch to the next one.
    pub(crate) transition: EpochTransition,
    /// Whether this disk may vote.
    pub(crate) admission: Admission,
    /// Pending linearizable reads.
    pub(crate) reads: Reads,
    /// Replicas whose log contradicts this one. Their messages are ignored until the process ends.
    pub(crate) diverged_peers: DivergedPeers,
}

impl Core {
    /// Creates the core of a starting replica. It is a follower, whatever it was before the
    /// restart.
    ///
    /// # Panics
    ///
    /// If the options and the restored state contradict each other.
    #[must_use]
    pub fn new(options: Options, restored: Restored, now: Millis) -> Self {
        let Options {
            node,
            configuration,
            seed,
        } = options;
        assert!(
            restored.promised.epoch <= configuration.epoch,
            "the promise is not above the active epoch"
        );
        assert!(
            restored.decided >= configuration.start,
            "an epoch is active only after its Seal is decided (R4)"
        );
        let mut random = Random::new(seed ^ node.0.rotate_left(32) ^ now.0.rotate_left(16));
        // Rounds are counted per epoch, so a promise of an earlier epoch does not matter here.
        let promised = restored.promised;
        let round = if promised.epoch == configuration.epoch {
            promised.round
        } else {
            crate::ids::Round(0)
        };
        Self {
            me: node,
            quorum: Quorum::new(configuration.voters.len()),
            configuration,
            now,
            election: Election::new(random.next(), round, now),
            random,
            out: Vec::new(),
            halted: false,
            acceptor: Acceptor::new(promised, restored.damaged.clone()),
            admission: Admission::new(restored.disk_seq, restored.witnessed.clone(), now),
            persists: PersistQueue::new(restored.decided, restored.disk_seq),
            log: Log::new(restored),
            role: Role::Follower,
            fetching: Fetching::new(),
            transition: EpochTransition::default(),
            reads: Reads::default(),
            diverged_peers: DivergedPeers::default(),
        }
    }

    /// Processes one input and appends the resulting outputs to `out`, in the order in which they
    /// must be executed.
    ///
    /// After a `Halt` the core ignores every input.
    ///
    /// # Panics
    ///
    /// If an invariant of this node's own state is violated, or if the driver breaks its contract,
    /// for example with a `Persisted` for a request that was never emitted.
    pub fn step(&mut self, now: Millis, input: Input, out: &mut Vec<Output>) {
        if self.halted {
            return;
        }
        self.now = self.now.max(now);
        let decided = self.log.decided();
        assert!(
            self.out.is_empty(),
            "no output is left over from an earlier step"
        );
        match input {
            Input::Tick => self.on_tick(),
            Input::Message { from, message } => self.on_message(from, message),
            Input::ConnectionLost { peer } => self.on_connection_lost(peer),
            Input::Probe => self.on_probe(),
            Input::Propose {
                token,
                kind,
                payload,
                wall_clock,
            } => {
                self.on_propose(token, kind, payload, wall_clock);
            }
            Input::Persisted { seq, disk_seq } => self.on_persisted(seq, disk_seq),
            Input::Applied { slot } => self.on_applied(slot),
            Input::Read { token } => self.on_read(token),
            Input::Reconfigure {
                token,
                expected_epoch,
                voters,
                wall_clock,
            } => self.on_reconfigure(token, expected_epoch, voters, wall_clock),
            Input::TransferLeadership { to } => self.on_transfer(to),
            Input::Compact { up_to } => self.on_compact(up_to),
            Input::Space { low } => self.on_space(low),
            Input::Contacts { nodes } => self.on_contacts(&nodes),
        }
        if !self.halted {
            self.finish_step(decided);
        }
        out.append(&mut self.out);
    }

    /// Runs at the end of every step. The order matters: a leader's last `Accept` of an epoch is
    /// sent before the next epoch begins, and all writes of the step go into one `Persist`.
    pub(crate) fn finish_step(&mut self, decided: Slot) {
        self.replay_early();
        if self.halted {
            return;
        }
        self.replicate();
        if self.log.decided() > decided {
            self.trace(Event::Decided(self.log.decided()));
            if self.leading().is_some() {
                self.wake_learners();
            }
            let ready = self.configuration.ready();
            if decided < ready && ready <= self.log.decided() {
                self.trace(Event::EpochReady(self.configuration.epoch));
            }
        }
        self.begin_epoch_if_sealed();
        if self.halted {
            return;
        }
        self.emit_apply();
        self.flush();
        self.check();
    }

    /// Handles a message. Its sender is authenticated, its content is not trusted.
    pub(crate) fn on_message(&mut self, from: NodeId, mut message: Message) {
        if from == self.me || self.is_from_diverged_peer(from, &message) {
            return;
        }
        if let Message::Rows(rows) = &mut message {
            truncate_after_seal(&mut rows.entries, self.log.decided());
        }
        // Decided rows never change, so `CatchUp` and `Rows` are valid in every epoch. Any other
        // message of a later epoch shows only that this epoch is over: its ballots must not
        // influence the rounds of this one.
        let is_epoch_independent = matches!(message, Message::CatchUp(_) | Message::Rows(_));
        let later = message.epoch() > self.configuration.epoch && !is_epoch_independent;
        if !later && !self.check_ballots(&message) {
            return;
        }
        // A `CatchUp` is answered in every epoch, even while the next epoch is being activated.
        if let Message::CatchUp(request) = message {
            self.on_catch_up(from, request);
        } else if self.is_activating() {
            // Epochs are activated one after the other (R4), so messages of the new epoch must wait
            // until its activation is durable.
            self.defer_early(from, message);
        } else if let Message::Rows(rows) = message {
            self.on_rows(from, rows);
        } else if !later {
            self.on_known_epoch(from, message);
        } else if let Message::EpochEnded(ended) = message {
            self.on_epoch_ended(from, ended);
        } else {
            self.on_later_epoch(from, message.decided());
            self.defer_early(from, message);
        }
    }

    /// Handles a message of the active epoch or an earlier one.
    fn on_known_epoch(&mut self, from: NodeId, message: Message) {
        if message.epoch() == self.configuration.epoch {
            self.on_message_of_epoch(from, message);
        } else if message.expects_reply() {
            self.send_epoch_ended(from);
        }
    }

    /// Handles a message of the active epoch. Called only once the activation is durable (D7).
    fn on_message_of_epoch(&mut self, from: NodeId, message: Message) {
        // A `Ping` is handled before the check for voters, because learners send it too.
        if let Message::Ping(ping) = message {
            self.on_ping(from, ping);
            return;
        }
        if !self.configuration.voters.contains(&from) {
            return;
        }
        match message {
            Message::Pong(pong) => self.on_pong(from, pong),
            Message::Hello(hello) => self.on_hello(from, hello),
            Message::HelloReply(reply) => self.on_hello_reply(from, reply),
            _ if !self.may_vote() => {}
            Message::Prepare(prepare) => self.on_prepare(from, prepare),
            Message::Promise(promise) => self.on_promise(from, promise),
            Message::Accept(accept) => self.on_accept(from, accept),
            Message::Accepted(accepted) => self.on_accepted(from, accepted),
            Message::Nack(nack) => self.on_nack(nack),
            Message::Gap(gap) => self.on_gap(from, gap),
            Message::Confirm(confirm) => self.on_confirm(from, confirm),
            Message::Confirmed(confirmed) => self.on_confirmed(from, confirmed),
            Message::CampaignNow(request) => self.on_campaign_now(from, request),
            Message::Ping(_) | Message::CatchUp(_) | Message::Rows(_) | Message::EpochEnded(_) => {}
        }
    }

    /// Records the rounds of the ballots in a message. Returns false if a ballot is impossible.
    ///
    /// A ballot of this node above its own promise was issued by another process that runs under
    /// the same identity, for example on a copy of the disk. Two such processes could propose
    /// different values at one ballot, so this one halts.
    fn check_ballots(&mut self, message: &Message) -> bool {
        for ballot in message.ballots() {
            if ballot.round > ROUND_MAX || ballot.epoch > self.configuration.epoch {
                return false;
            }
            if ballot.node == self.me && ballot > self.acceptor.promised {
                self.halt(HaltReason::DuplicateIdentity { ballot });
                return false;
            }
            if ballot.epoch == self.configuration.epoch {
                self.election.record_round(ballot.round);
            }
        }
        true
    }

    /// The other voters, in ascending order.
    pub(crate) fn peers(&self) -> Vec<NodeId> {
        let others = self.configuration.voters.iter().copied();
        others.filter(|node| *node != self.me).collect()
    }

    pub(crate) fn send(&mut self, to: NodeId, message: Message) {
        assert!(to != self.me, "a node sends no message to itself");
        self.out.push(Output::Send { to, message });
    }

    pub(crate) fn trace(&mut self, event: Event) {
        self.out.push(Output::Trace(event));
    }

    /// Stops the core permanently and discards the other outputs of this step.
    pub(crate) fn halt(&mut self, reason: HaltReason) {
        if self.halted {
            return;
        }
        self.halted = true;
        self.out.clear();
        self.out.push(Output::Halt { reason });
    }
}

/// Drops the rows above the first undecided `Seal`. They belong to the next epoch, and are fetched
/// again once it is active.
fn truncate_after_seal(entries: &mut Vec<Entry>, decided: Slot) {
    let seal = |entry: &Entry| entry.kind == EntryKind::Seal && entry.slot > decided;
    if let Some(index) = entries.iter().position(seal) {
        entries.truncate(index.saturating_add(1));
    }
}

#[cfg(test)]
mod tests {
    use crate::ids::{Ballot, Epoch, NodeId, Round, Slot};
    use crate::limits::ROUND_MAX;
    use crate::message::{CatchUp, Message, Nack, Ping, Prepare};
    use crate::output::{HaltReason, Output};
    use crate::testing::{Bench, ballot, entries, halted, pong, sent, slot};

    #[test]
    fn halts_on_own_ballot_it_never_issued() {
        let mut bench = Bench::new(3);
        let mine = ballot(7, 1);
        let out = bench.receive(2, Message::Pong(pong(1, mine)));
        let reason = HaltReason::DuplicateIdentity { ballot: mine };
        assert_eq!(out, [Output::Halt { reason }]);
        let ping = Ping {
            epoch: Epoch::FIRST,
            round: 1,
            decided: Slot::GENESIS,
            disk_seq: crate::ids::DiskSeq(0),
            calm: false,
        };
        assert!(
            bench.receive(2, Message::Ping(ping)).is_empty(),
            "a halted core emits nothing"
        );
    }

    #[test]
    fn ignores_other_epochs_non_voters_and_invalid_rounds() {
        let mut bench = Bench::new(3);
        let later = Ballot {
            epoch: Epoch(2),
            round: Round(1),
            node: NodeId(2),
        };
        let absurd = ballot(u64::MAX, 2);
        let stranger = ballot(1, 9);
        let prepare = |ballot| {
            let from = slot(1);
            Message::Prepare(Prepare { ballot, from })
        };
        for (from, ballot) in [(2, absurd), (9, stranger), (3, ballot(1, 2))] {
            assert!(bench.receive(from, prepare(ballot)).is_empty(), "{ballot}");
        }
        // A message of a later epoch only makes this node fetch the `Seal`.
        let request = CatchUp {
            epoch: Epoch::FIRST,
            from: slot(1),
        };
        let out = bench.receive(2, prepare(later));
        assert_eq!(sent(&out), [(2, Message::CatchUp(request))]);
        assert_eq!(bench.core.status().promised, Ballot::ZERO);
    }

    #[test]
    fn accepts_rounds_up_to_the_limit() {
        let mut bench = Bench::new(3);
        for (round, promised) in [
            (ROUND_MAX.0 + 1, Ballot::ZERO),
            (ROUND_MAX.0, ballot(ROUND_MAX.0, 2)),
        ] {
            let (ballot, from) = (ballot(round, 2), slot(1));
            bench.receive(2, Message::Prepare(Prepare { ballot, from }));
            assert_eq!(bench.core.status().promised, promised);
        }
    }

    #[test]
    fn campaigns_above_every_round_seen() {
        let mut bench = Bench::new(3);
        let nack = Nack {
            ballot: ballot(1, 2),
            promised: ballot(41, 3),
        };
        bench.receive(2, Message::Nack(nack));
        let out = bench.campaign(&[2, 3]);
        let is_above = |(_, message): &(u64, Message)| match message {
            Message::Prepare(prepare) => prepare.ballot == ballot(42, 1),
            _ => false,
        };
        assert!(sent(&out).iter().all(is_above), "{out:?}");
    }

    #[test]
    fn sends_prepare_only_after_own_promise_is_durable() {
        let mut bench = Bench::new(3);
        for _ in 0..6 {
            let out = bench.round(&[2, 3]);
            assert!(
                sent(&out).is_empty(),
                "no Prepare before the promise is durable (D1): {out:?}"
            );
        }
        let out = bench.persisted();
        assert_eq!(sent(&out).len(), 2, "both peers get a Prepare");
    }

    #[test]
    fn halts_on_row_with_own_ballot_it_never_issued() {
        let mut bench = Bench::new(3);
        let entries = entries(ballot(3, 1), 1, 0);
        let rows = crate::message::Rows {
            epoch: Epoch::FIRST,
            entries,
            decided: slot(1),
            compacted_to: Slot::GENESIS,
        };
        assert!(halted(&bench.receive(2, Message::Rows(rows))));
    }
}
