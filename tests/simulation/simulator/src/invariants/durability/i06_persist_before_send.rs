//! I6: what a message promises is durable when it is sent (D1, D2, R4).
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.5: an acceptor records its response in stable
//! storage before it sends it. Chandra, Griesemer, Redstone, *Paxos Made Live* (2007), section 5.1,
//! describe what happens otherwise. A damaged row is not durable, so a node with one must not
//! promise (Alagappan et al., *Protocol-Aware Recovery*, FAST 2018).

use std::collections::BTreeMap;

use paxos::message::{Accepted, Promise};
use paxos::{Ballot, Entry, Message, PersistOp, Slot};

use crate::environment::disk::Image;
use crate::invariants::{ByNode, Context, Identity};
use crate::violation::{Verdict, ensure};

const NAME: &str = "I6";

#[derive(Clone, Debug, Default)]
pub struct PersistBeforeSend {
    verified: ByNode<Option<(Ballot, Slot)>>,
    /// The lowest slot that each candidate requested in its `Prepare`.
    prepared_from: BTreeMap<Ballot, Slot>,
}

impl PersistBeforeSend {
    /// A process has started. Its disk may hold less than the previous process had accepted.
    pub fn on_start(&mut self, identity: Identity) {
        *self.verified.of(identity) = None;
    }

    /// A disk is about to make a change durable. No row may have a higher ballot than the promise
    /// (D2).
    pub fn on_op(&self, identity: Identity, image: &Image, op: &PersistOp) -> Verdict {
        if let PersistOp::Accept(rows) = op {
            let highest = rows.iter().map(|row| row.ballot).max().unwrap_or_default();
            let promised = image.promised;
            ensure!(
                NAME,
                highest <= promised,
                "{}: a row at {highest}, but the promise is {promised}",
                identity.id
            );
        }
        Ok(())
    }

    /// A node sends a message. `image` is its durable log at that moment.
    pub fn on_send(
        &mut self,
        identity: Identity,
        message: &Message,
        image: &Image,
        context: &Context<'_>,
    ) -> Verdict {
        let promised = image.promised;
        match message {
            Message::Prepare(prepare) => {
                let ballot = prepare.ballot;
                ensure!(
                    NAME,
                    promised >= ballot,
                    "Prepare {ballot}, but {promised} is durable"
                );
                self.prepared_from.insert(ballot, prepare.from);
            }
            Message::Accept(accept) => {
                let ballot = accept.ballot;
                ensure!(
                    NAME,
                    promised >= ballot,
                    "Accept {ballot}, but {promised} is durable"
                );
            }
            Message::Promise(promise) => {
                let from = self.prepared_from.get(&promise.ballot).copied();
                return check_promise(identity, promise, from.unwrap_or_default(), image, context);
            }
            Message::Accepted(accepted) => {
                return self.check_accepted(identity, accepted, image, context);
            }
            Message::Confirmed(confirmed) => {
                let ballot = confirmed.ballot;
                ensure!(
                    NAME,
                    promised <= ballot,
                    "Confirmed {ballot}, but {promised} is durable"
                );
            }
            _ => {}
        }
        Ok(())
    }

    fn check_accepted(
        &mut self,
        identity: Identity,
        accepted: &Accepted,
        image: &Image,
        context: &Context<'_>,
    ) -> Verdict {
        let Accepted {
            ballot,
            up_to,
            disk_seq,
        } = *accepted;
        let promised = image.promised;
        ensure!(
            NAME,
            promised >= ballot,
            "Accepted {ballot}, but {promised} is durable"
        );
        ensure!(
            NAME,
            disk_seq <= image.disk_seq,
            "Accepted reports transaction {disk_seq}, which is not durable"
        );
        let Some(base) = context.base(ballot) else {
            ensure!(
                NAME,
                false,
                "{} accepts at {ballot}, at which no leader has proposed",
                identity.id
            );
            return Ok(());
        };
        let before = self
            .verified
            .of(identity)
            .filter(|(other, _)| *other == ballot);
        let verified = before.map_or_else(|| base.prev(), |(_, slot)| slot);
        for slot in (verified.0 + 1..=up_to.0).map(Slot) {
            if slot > image.compacted_to {
                check_row(identity, ballot, slot, image, context)?;
            }
        }
        *self.verified.of(identity) = Some((ballot, verified.max(up_to)));
        Ok(())
    }
}

/// The slot must be durable at this ballot. A row of another ballot will do if its value is
/// decided.
fn check_row(
    identity: Identity,
    ballot: Ballot,
    slot: Slot,
    image: &Image,
    context: &Context<'_>,
) -> Verdict {
    let row = image.rows.get(&slot).filter(|_| image.holds(slot));
    let Some(row) = row else {
        ensure!(
            NAME,
            false,
            "{} accepts {slot} at {ballot} before it is durable",
            identity.id
        );
        return Ok(());
    };
    if row.ballot == ballot {
        let sent = context.proposed(ballot, slot);
        ensure!(
            NAME,
            sent.is_none_or(|chain| chain == row.chain),
            "{} accepts a different value for {slot} at {ballot} than was sent",
            identity.id
        );
    } else {
        ensure!(
            NAME,
            context.settled(slot) == Some(row.chain),
            "{} accepts {slot} at {ballot}, but the durable row is of {} and not decided",
            identity.id,
            row.ballot
        );
    }
    Ok(())
}

fn check_promise(
    identity: Identity,
    promise: &Promise,
    from: Slot,
    image: &Image,
    context: &Context<'_>,
) -> Verdict {
    let (ballot, promised) = (promise.ballot, image.promised);
    ensure!(
        NAME,
        promised >= ballot,
        "Promise {ballot}, but {promised} is durable"
    );
    let seq = promise.disk_seq;
    ensure!(
        NAME,
        seq <= image.disk_seq,
        "{} reports transaction {seq}, which is not durable",
        identity.id
    );
    let damaged = image.damaged.iter().find(|slot| **slot > context.commit);
    ensure!(
        NAME,
        damaged.is_none(),
        "{} promises {ballot} while {damaged:?} is damaged",
        identity.id
    );
    for entry in &promise.entries {
        let row = image.rows.get(&entry.slot);
        // The page may have waited in the core. Meanwhile the row may have been replaced by a
        // decided one, or by one of the ballot that is promised here.
        let held = row.is_some_and(|row| row == entry || row.ballot > entry.ballot);
        let compacted = entry.slot <= image.compacted_to;
        ensure!(
            NAME,
            held || compacted,
            "{} reports {}, which is not durable",
            identity.id,
            entry.slot
        );
    }
    if promise.pages == 1 {
        let first = from.max(context.commit.max(promise.decided).next());
        check_complete(identity, promise, image, first)?;
    }
    Ok(())
}

/// A promise must report every requested row that was accepted below its ballot and may be
/// undecided. If r2 left out a row, a new leader could not see that a quorum had chosen its value,
/// and would propose another one.
fn check_complete(identity: Identity, promise: &Promise, image: &Image, first: Slot) -> Verdict {
    let reported = |row: &Entry| {
        let found = promise
            .entries
            .binary_search_by_key(&row.slot, |entry| entry.slot);
        row.ballot >= promise.ballot || found.is_ok()
    };
    let hidden = image.rows.range(first..).find(|(_, row)| !reported(row));
    let hidden = hidden.map(|(slot, _)| *slot);
    ensure!(
        NAME,
        hidden.is_none(),
        "{} does not report {hidden:?} to {}",
        identity.id,
        promise.ballot
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::PersistBeforeSend;
    use crate::environment::disk::Image;
    use crate::invariants::testing::{at, ballot, entries, identity, image, violation};
    use crate::invariants::{Context, History};
    use crate::violation::Verdict;
    use paxos::message::{Accept, Accepted, Promise};
    use paxos::{Ballot, DiskSeq, Entry, Message, Slot};

    /// A history in which these rows were sent at `ballot`.
    fn history(ballot: Ballot, rows: &[Entry]) -> History {
        let mut history = History::default();
        let (base, first, decided) = (at(1), at(1), at(0));
        let entries = rows.to_vec();
        let accept = Accept {
            ballot,
            base,
            first,
            entries,
            decided,
        };
        history
            .values
            .on_accept(identity(1), &accept)
            .expect("one value");
        history.slot_order.on_accept(&accept).expect("one base");
        history
    }

    fn sent(message: &Message, image: &Image, history: &History) -> Verdict {
        let context = Context {
            history,
            commit: Slot::GENESIS,
        };
        PersistBeforeSend::default().on_send(identity(2), message, image, &context)
    }

    fn accepted(ballot: Ballot, up_to: u64) -> Message {
        let (up_to, disk_seq) = (at(up_to), DiskSeq(0));
        Message::Accepted(Accepted {
            ballot,
            up_to,
            disk_seq,
        })
    }

    #[test]
    fn detects_accepting_a_row_that_is_not_durable() {
        let (at_ballot, rows) = (ballot(1, 1), entries(ballot(1, 1), 3, b'a'));
        let history = history(at_ballot, &rows);
        let held = image(at_ballot, &rows[..2]);
        assert_eq!(sent(&accepted(at_ballot, 2), &held, &history), Ok(()));
        assert_eq!(
            violation(sent(&accepted(at_ballot, 3), &held, &history)),
            Some("I6")
        );
        let low = image(Ballot::ZERO, &rows);
        assert_eq!(
            violation(sent(&accepted(at_ballot, 2), &low, &history)),
            Some("I6")
        );
        let mut damaged_image = image(at_ballot, &rows);
        damaged_image.damaged.insert(at(2));
        assert_eq!(
            violation(sent(&accepted(at_ballot, 3), &damaged_image, &history)),
            Some("I6")
        );
    }

    #[test]
    fn counts_a_row_of_another_ballot_only_if_decided() {
        let (low, high) = (ballot(1, 1), ballot(2, 3));
        let mut history = history(high, &entries(high, 1, b'a'));
        let held = image(high, &entries(low, 1, b'a'));
        assert_eq!(
            violation(sent(&accepted(high, 1), &held, &history)),
            Some("I6")
        );
        let chain = held.rows[&at(1)].chain;
        history
            .agreement
            .on_decided(at(1), chain)
            .expect("decided once");
        assert_eq!(sent(&accepted(high, 1), &held, &history), Ok(()));
    }

    fn promise(ballot: Ballot, entries: &[Entry]) -> Message {
        Message::Promise(Promise {
            ballot,
            decided: at(0),
            compacted_to: at(0),
            page: 0,
            pages: 1,
            entries: entries.to_vec(),
            disk_seq: DiskSeq(0),
        })
    }

    #[test]
    fn requires_a_promise_to_report_exactly_the_durable_rows() {
        let (low, high) = (ballot(1, 1), ballot(2, 3));
        let (rows, history) = (entries(low, 3, b'a'), History::default());
        let held = image(high, &rows[..2]);
        assert_eq!(sent(&promise(high, &rows[..2]), &held, &history), Ok(()));
        let too_much = sent(&promise(high, &rows), &held, &history);
        assert_eq!(
            violation(too_much),
            Some("I6"),
            "reports a row that is not durable"
        );
        let too_little = sent(&promise(high, &rows[..1]), &held, &history);
        assert_eq!(
            violation(too_little),
            Some("I6"),
            "does not report a durable row"
        );
        let early = image(low, &rows[..2]);
        let early = sent(&promise(high, &rows[..2]), &early, &history);
        assert_eq!(violation(early), Some("I6"), "D1");
        let mut damaged_image = held;
        damaged_image.damaged.insert(at(2));
        let damaged_image = sent(&promise(high, &rows[..2]), &damaged_image, &history);
        assert_eq!(
            violation(damaged_image),
            Some("I6"),
            "promises although a row is damaged"
        );
    }
}
