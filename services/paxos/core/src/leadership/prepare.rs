//! Phase 1: promises, and which rows a new leader proposes again.
//!
//! Reads: `Prepare`, `Promise`, `Nack`. Emits: `Persist`, then `Prepare`, `Promise`; `CatchUp`.
//! Invariants: a promise is durable before it is sent (D1) and never decreases (I3); each slot gets
//! the value of the highest ballot among a quorum of promises.
//! Tests: below and tests/simulation/simulator
//!
//! A *chain* is the hash of the log up to a slot. Labels such as D1 refer to `docs/consensus.md`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::entry::{Chain, Entry, EntryKind};
use crate::ids::{Ballot, DiskSeq, Millis, NodeId, Slot, Timestamp};
use crate::limits::{ACCEPT_AHEAD_SLOTS_MAX, PAGE_BYTES, PROMISE_PAGES_MAX};
use crate::message::{Message, Nack, Prepare, Promise};
use crate::output::Event;
use crate::replication::persist::Held;

/// The state of a campaign.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Candidate {
    /// The ballot of the campaign, which this node has promised itself.
    pub(crate) ballot: Ballot,
    /// The slot after the commit index when the campaign began.
    from: Slot,
    /// When the candidate gives up. Extended with each sign of progress.
    pub(crate) deadline: Millis,
    /// Promises whose pages have not all arrived yet.
    partial: BTreeMap<NodeId, PartialPromise>,
    /// What the complete promises of other nodes report, besides rows.
    promises: BTreeMap<NodeId, Reported>,
    /// For each slot, the row with the highest ballot among the complete promises.
    best: BTreeMap<Slot, Entry>,
    /// Whether this is the fast start of an epoch, where no earlier ballot can have accepted rows.
    skips_phase_one: bool,
}

/// The pages of a promise that have arrived so far. An acceptor may promise the same ballot twice
/// with different rows, so pages of two versions must not be mixed.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PartialPromise {
    /// The acceptor's commit index, which identifies the version of the promise: at one promised
    /// ballot, undecided rows change only when the commit index rises.
    decided: Slot,
    pages: u32,
    arrived: BTreeMap<u32, Vec<Entry>>,
}

/// What a complete promise reports, besides rows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Reported {
    decided: Slot,
    compacted_to: Slot,
}

impl Candidate {
    /// A candidate that must first make its own promise durable.
    pub(crate) const fn new(ballot: Ballot, from: Slot, deadline: Millis) -> Self {
        Self {
            ballot,
            from,
            deadline,
            partial: BTreeMap::new(),
            promises: BTreeMap::new(),
            best: BTreeMap::new(),
            skips_phase_one: false,
        }
    }

    /// A candidate that skips phase 1, because the `Seal` named it to lead the new epoch at round
    /// 0.
    pub(crate) const fn starter(ballot: Ballot, from: Slot, deadline: Millis) -> Self {
        let mut candidate = Self::new(ballot, from, deadline);
        candidate.skips_phase_one = true;
        candidate
    }

    /// Whether this candidate leads as soon as its own promise is durable.
    pub(crate) const fn skips_phase_one(&self) -> bool {
        self.skips_phase_one
    }

    /// Adds a page. Returns whether it completes the promise of `from`.
    fn add(&mut self, from: NodeId, page: Promise) -> bool {
        if self.promises.contains_key(&from) {
            return false;
        }
        let (decided, pages) = (page.decided, page.pages);
        let fresh = || PartialPromise {
            decided,
            pages,
            arrived: BTreeMap::new(),
        };
        let partial = self.partial.entry(from).or_insert_with(fresh);
        if partial.decided < decided || (partial.decided == decided && partial.pages != pages) {
            *partial = fresh();
        } else if partial.decided > decided {
            return false;
        }
        partial.arrived.insert(page.page, page.entries);
        let arrived = u32::try_from(partial.arrived.len()).unwrap_or(u32::MAX);
        assert!(
            arrived <= partial.pages,
            "there are no more pages than announced"
        );
        if arrived < partial.pages {
            return false;
        }
        let rows = self
            .partial
            .remove(&from)
            .map(|partial| partial.arrived)
            .unwrap_or_default();
        for entry in rows.into_values().flatten() {
            keep_highest(&mut self.best, entry);
        }
        self.promises.insert(
            from,
            Reported {
                decided,
                compacted_to: page.compacted_to,
            },
        );
        true
    }

    /// The complete promise with the highest commit index.
    fn furthest(&self) -> Option<(NodeId, Reported)> {
        let reports = self
            .promises
            .iter()
            .map(|(node, reported)| (*node, *reported));
        reports.max_by_key(|(node, reported)| (reported.decided, *node))
    }
}

/// Keeps the row with the highest ballot for each slot (*Paxos Made Simple*, P2c).
fn keep_highest(best: &mut BTreeMap<Slot, Entry>, entry: Entry) {
    let known = best.get(&entry.slot).map(|other| other.ballot);
    if known.is_none_or(|ballot| ballot < entry.ballot) {
        best.insert(entry.slot, entry);
    }
}

/// The rows that a new leader proposes again.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Selection {
    /// Contiguous from the slot after the commit index, still with their old ballots.
    pub(crate) entries: Vec<Entry>,
    /// The first and last dropped slot, and whether the first is a hole (no promise had a row for
    /// it).
    pub(crate) dropped: Option<(Slot, Slot, bool)>,
}

impl Selection {
    /// Whether the last row is a `Seal`, above which nothing is proposed (R3).
    fn ends_epoch(&self) -> bool {
        let last = self.entries.last();
        last.is_some_and(|entry| entry.kind == EntryKind::Seal)
    }
}

/// Selects the rows above `decided`, up to the first one that does not continue the chain.
///
/// That row cannot have been chosen, nor any row above it. Suppose that slot k was chosen at ballot
/// b. Acceptors accept in slot order, so a quorum accepted all slots from base(b) to k at b. These
/// were therefore chosen, too, and those below base(b) were already decided. Every later leader
/// proposes the same values up to k and computes the same chain. So the rows of the highest ballots
/// up to k form one chain.
///
/// Example, with ballots written as round.node: r1 proposes `a` in slot 1024 and `b` in slot 1025
/// at ballot 1.1, and only its own disk has them. r2 is elected by r3 and puts `x` into slot 1024
/// at ballot 1.2. When r3 later gets promises from r1 and r2, `x` wins in slot 1024, and `b` does
/// not continue its chain. Proposing `b` again would be safe for agreement. But `b` may be a
/// client's second command and `a` its first: `b` would take effect without `a`, and timestamps
/// could decrease along the log.
pub(crate) fn select(
    decided: Slot,
    chain: Chain,
    timestamp: Timestamp,
    best: BTreeMap<Slot, Entry>,
) -> Selection {
    let reported = best.keys().next_back().copied();
    let mut selection = Selection {
        entries: Vec::new(),
        dropped: None,
    };
    let (mut chain, mut timestamp) = (chain, timestamp);
    let mut next = decided.next();
    for (slot, entry) in best {
        if slot <= decided {
            continue;
        }
        let hole = slot != next;
        if hole || !entry.follows(chain) || entry.timestamp <= timestamp {
            selection.dropped = Some((next, reported.unwrap_or(slot), hole));
            break;
        }
        if selection.ends_epoch() {
            selection.dropped = Some((next, reported.unwrap_or(slot), false));
            break;
        }
        (chain, timestamp, next) = (entry.chain, entry.timestamp, slot.next());
        selection.entries.push(entry);
    }
    let count = u64::try_from(selection.entries.len()).unwrap_or(u64::MAX);
    assert!(
        next == Slot(decided.next().0.saturating_add(count)),
        "the selected slots are contiguous"
    );
    selection
}

impl Core {
    /// Promises the ballot of a candidate, unless a higher one is promised.
    pub(crate) fn on_prepare(&mut self, from: NodeId, prepare: Prepare) {
        let ballot = prepare.ballot;
        // A damaged row may record the vote that made a value chosen. A promise without it would
        // report the slot as free.
        if ballot.node != from || !self.persists.has_capacity() || !self.may_promise() {
            return;
        }
        if !self.promises(from, ballot) {
            return;
        }
        for page in self.promise_pages(ballot, prepare.from) {
            self.hold(Held::Promise { to: from, page });
        }
    }

    /// The undecided rows as they are now, in pages.
    fn promise_pages(&self, ballot: Ballot, from: Slot) -> Vec<Promise> {
        let mut pages: Vec<Vec<Entry>> = Vec::from([Vec::new()]);
        let mut bytes = 0_usize;
        for entry in self.log.undecided(from) {
            let weight = entry.weight_bytes();
            // Every row fits into a page, so a page is empty only if there are no rows at all.
            if bytes.saturating_add(weight) > PAGE_BYTES {
                pages.push(Vec::new());
                bytes = 0;
            }
            bytes = bytes.saturating_add(weight);
            if let Some(page) = pages.last_mut() {
                page.push(entry.clone());
            }
        }
        let count = u32::try_from(pages.len()).unwrap_or(u32::MAX);
        assert!(count <= PROMISE_PAGES_MAX, "the undecided rows are bounded");
        let compacted_to = self.log.compacted_to();
        let decided = self.log.decided();
        let page = |(entries, page)| Promise {
            ballot,
            decided,
            compacted_to,
            page,
            pages: count,
            entries,
            disk_seq: DiskSeq(0),
        };
        pages.into_iter().zip(0_u32..).map(page).collect()
    }

    /// Continues a campaign once this node's own promise is durable (D1): sends `Prepare`, or leads
    /// at once if phase 1 is skipped.
    pub(crate) fn on_own_promise_durable(&mut self, ballot: Ballot) {
        match &self.role {
            Role::Candidate(candidate) if candidate.skips_phase_one => {
                self.lead(ballot, Vec::new());
            }
            Role::Candidate(_) => {
                self.send_prepare();
                self.lead_if_promised();
            }
            Role::Leader(_) | Role::Follower => {}
        }
    }

    /// Sends `Prepare` to all voters whose promise is not complete.
    pub(crate) fn send_prepare(&mut self) {
        let Role::Candidate(candidate) = &self.role else {
            return;
        };
        let ballot = candidate.ballot;
        if self.acceptor.durable != ballot {
            return;
        }
        assert!(
            ballot == self.acceptor.promised,
            "a candidate has promised its own ballot"
        );
        let prepare = Prepare {
            ballot,
            from: candidate.from,
        };
        let done: BTreeSet<NodeId> = candidate.promises.keys().copied().collect();
        for peer in self.peers() {
            if !done.contains(&peer) {
                self.send(peer, Message::Prepare(prepare));
            }
        }
    }

    pub(crate) fn on_promise(&mut self, from: NodeId, page: Promise) {
        self.witness(from, page.disk_seq);
        let deadline = self.now.plus(self.election_timeout_ms());
        let Role::Candidate(candidate) = &mut self.role else {
            return;
        };
        if page.ballot != candidate.ballot
            || self.acceptor.durable != page.ballot
            || !is_well_formed(&page)
        {
            return;
        }
        candidate.deadline = deadline;
        if candidate.add(from, page) {
            self.lead_if_promised();
        }
    }

    /// Completes phase 1 once a quorum has promised and this node has every slot that any of them
    /// knows to be decided. It fetches missing slots first, because decided slots must not be
    /// selected again.
    pub(crate) fn lead_if_promised(&mut self) {
        let Role::Candidate(candidate) = &self.role else {
            return;
        };
        let promised = candidate.promises.len().saturating_add(1);
        // A fetched row may have been this epoch's `Seal`. No node may lead the epoch after that
        // (R3).
        if self.acceptor.durable != candidate.ballot
            || !self.quorum.elects(promised)
            || self.is_sealed()
        {
            return;
        }
        let decided = self.log.decided();
        if let Some((node, furthest)) = candidate.furthest()
            && furthest.decided > decided
        {
            if furthest.compacted_to > decided {
                // Catching up needs a snapshot, which takes long, so let other nodes campaign.
                self.give_up();
            }
            self.fetch(node, furthest.decided);
            return;
        }
        let Role::Candidate(candidate) = core::mem::replace(&mut self.role, Role::Follower) else {
            return;
        };
        assert!(
            candidate.ballot == self.acceptor.promised,
            "a candidate has promised its own ballot"
        );
        let mut best = candidate.best;
        for entry in self.log.undecided(Slot::FIRST) {
            keep_highest(&mut best, entry.clone());
        }
        let selection = select(decided, self.log.chain(), self.log.timestamp(), best);
        if let Some((from, up_to, hole)) = selection.dropped {
            self.trace(Event::SuffixDropped { from, up_to, hole });
        }
        self.lead(candidate.ballot, selection.entries);
    }

    /// Gives up if an acceptor has promised a higher ballot.
    pub(crate) fn on_nack(&mut self, nack: Nack) {
        if nack.promised > self.acceptor.promised && nack.ballot == self.acceptor.promised {
            self.give_up();
        }
    }
}

/// Whether a page is internally consistent. A correct acceptor sends only such pages.
fn is_well_formed(page: &Promise) -> bool {
    let bound = page.decided.0.saturating_add(ACCEPT_AHEAD_SLOTS_MAX);
    let mut last = page.decided;
    let entries = page.entries.iter().all(|entry| {
        let rising = entry.slot > last;
        last = entry.slot;
        rising && entry.ballot < page.ballot && entry.fits_limits()
    });
    entries && page.page < page.pages && page.pages <= PROMISE_PAGES_MAX && last.0 <= bound
}

#[cfg(test)]
mod tests;
