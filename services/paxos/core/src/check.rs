//! Assertions about the state of one node, checked after every step.
//!
//! Reads: the core. Emits: nothing; a violated assertion panics.
//! Invariants, as far as one node can check them: applied ≤ durable ≤ decided (I16); queues stay
//! within their limits (I17); only a ballot's owner uses it (I19).
//! Tests: tests/simulation/simulator
//!
//! Labels such as I16 refer to `docs/consensus.md`.

use crate::core::{Core, Role};
use crate::limits::{ACCEPT_AHEAD_SLOTS_MAX, HELD_MAX};

impl Core {
    /// Checks the relations that hold between any two steps.
    pub(crate) fn check(&self) {
        assert!(
            self.log.applied() <= self.log.applying(),
            "only entries that were passed on are applied (I16)"
        );
        assert!(
            self.log.applying() <= self.log.durable(),
            "only durable entries are passed on (D5)"
        );
        assert!(
            self.log.durable() <= self.log.decided(),
            "only decided entries count as durable (I16)"
        );
        assert!(
            self.acceptor.durable <= self.acceptor.promised,
            "a promise is made before it is durable"
        );
        assert!(
            self.persists.held_len() <= HELD_MAX.saturating_mul(2),
            "the messages that wait for the disk are bounded (I17)"
        );
        self.check_role();
        self.check_stream();
    }

    fn check_role(&self) {
        let promised = self.acceptor.promised;
        match &self.role {
            Role::Follower => {}
            Role::Candidate(candidate) => {
                assert!(
                    candidate.ballot == promised,
                    "a candidate has promised its own ballot"
                );
                assert!(
                    promised.node == self.me,
                    "a candidate owns its ballot (I19)"
                );
            }
            Role::Leader(leader) => {
                assert!(
                    leader.ballot == promised,
                    "a leader has promised its own ballot"
                );
                assert!(promised.node == self.me, "a leader owns its ballot (I19)");
                assert!(
                    self.acceptor.durable == promised,
                    "a leader's promise is durable (D1)"
                );
                assert!(
                    leader.base <= self.log.decided().next(),
                    "everything below the base is decided"
                );
                assert!(
                    self.log.decided() <= leader.last,
                    "a leader decides only what it proposed"
                );
                assert!(self.fetching.is_idle(), "a leader fetches no decided rows");
            }
        }
    }

    fn check_stream(&self) {
        let Some(stream) = self.acceptor.stream else {
            return;
        };
        assert!(
            stream.ballot == self.acceptor.promised,
            "rows are accepted at the promised ballot only"
        );
        assert!(
            stream.up_to >= stream.base.prev(),
            "acceptance begins at the base (R1)"
        );
        let ahead = stream.up_to.distance_above(self.log.decided());
        let base = stream.base.distance_above(self.log.decided());
        assert!(
            ahead <= ACCEPT_AHEAD_SLOTS_MAX || ahead < base,
            "acceptance is bounded (I17)"
        );
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Bench, accept, ballot, entries};

    #[test]
    #[should_panic(expected = "a promise is made before it is durable")]
    fn detects_durable_promise_that_was_never_made() {
        let mut bench = Bench::new(3);
        bench.core.acceptor.durable = ballot(9, 2);
        bench.core.check();
    }

    #[test]
    #[should_panic(expected = "a leader has promised its own ballot")]
    fn detects_leader_that_promised_another_ballot() {
        let mut bench = Bench::leader(3);
        bench.core.acceptor.promised = ballot(9, 2);
        bench.core.check();
    }

    #[test]
    #[should_panic(expected = "rows are accepted at the promised ballot only")]
    fn detects_rows_accepted_at_another_ballot() {
        let (mut bench, b) = (Bench::new(3), ballot(1, 2));
        bench.receive(2, accept(b, &entries(b, 1, 0), 0));
        bench.core.acceptor.promised = ballot(9, 3);
        bench.core.check();
    }
}
