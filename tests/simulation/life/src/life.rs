//! Takes the steps of a life, and has each judged.

use bytes::Bytes;
use machine::{AppliedEntry, StateHash};
use paxos::config::Seal;
use paxos::entry::EntryKind;
use paxos::ids::{Epoch, NodeId};
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::{Batch, ExpireMessages};

use crate::coverage::{Coverage, Goal};
use crate::oracle::preserved::{self, Preserved};
use crate::oracle::retries::Answers;
use crate::oracle::{accepted, commands, history, manageable, queries, sign_in};
use crate::origin::Origin;
use crate::replica::Replica;
use crate::step::{Content, Proposal, Step};
use crate::team::Team;
use crate::violation::{Checked, require};

/// A life in which all invariants held.
#[derive(Debug)]
pub struct Report {
    pub digest: StateHash,
    pub coverage: Coverage,
}

pub(crate) struct Life {
    pub(crate) replica: Replica,
    pub(crate) team: Team,
    answers: Answers,
    preserved: Preserved,
    coverage: Coverage,
}

impl Life {
    pub(crate) fn begin(origin: Origin) -> Checked<Self> {
        let mut replica = Replica::open(origin.state()?)?;
        let mut team = Team::new(origin.version());
        if origin != Origin::Empty {
            team.read_from(&mut replica.reader()?)?;
        }
        let mut coverage = Coverage::default();
        coverage.reach(Goal::Origin(origin));
        Ok(Self {
            replica,
            team,
            answers: Answers::default(),
            preserved: Preserved::default(),
            coverage,
        })
    }

    pub(crate) fn after(origin: Origin, steps: &[Step]) -> Checked<Self> {
        steps.iter().try_fold(Self::begin(origin)?, Self::take)
    }

    /// Consumes the life, because some steps close the machine and may fail to open it again.
    pub(crate) fn take(mut self, step: &Step) -> Checked<Self> {
        self.coverage.reach(Goal::Step(step.name()));
        match step {
            Step::Propose(proposal) => self.propose(proposal)?,
            Step::Inspect { seed } => {
                queries::inspect(&mut self.replica, &self.team, &mut self.coverage, *seed)?;
                self.check_preserved()?;
            }
            Step::CheckForDamage => self.replica.check_for_damage()?,
            Step::Restart => self.replica = self.replica.restart()?,
            Step::InstallSnapshot => self.replica = self.replica.install_snapshot()?,
            Step::Restore { end_sessions } => {
                self.replica = self.replica.restore(*end_sessions)?;
                self.team.lease = Default::default();
            }
            Step::Replay { seed } => self.replica.replay(*seed)?,
        }
        Ok(self)
    }

    pub(crate) fn end(mut self) -> Checked<Report> {
        self.check_preserved()?;
        let digest = self.replica.digest()?;
        manageable::check(&self.team, &mut self.replica)?;
        Ok(Report {
            digest,
            coverage: self.coverage,
        })
    }

    fn propose(&mut self, proposal: &Proposal) -> Checked {
        while self.replica.applied().slot.next().0 < proposal.slot {
            self.replica.append(EntryKind::Noop, 0, Bytes::new())?;
        }
        let (kind, payload) = match &proposal.content {
            Content::Batch(batch) => (EntryKind::Batch, Bytes::from(batch.encode_to_vec())),
            Content::Register(node) => (EntryKind::RegisterNode, Bytes::from(node.encode_to_vec())),
            Content::Seal { voters } => (EntryKind::Seal, self.next_seal(*voters).encode()),
            Content::Ready => (EntryKind::Ready, Bytes::new()),
        };
        let applied = self.replica.append(kind, proposal.at_ms, payload)?;
        if let Content::Batch(batch) = &proposal.content {
            self.judge(batch, &applied)?;
            self.preserved.learn(&self.team, batch, &applied.effects);
        }
        self.team.learn_effects(&applied.effects);
        if let Content::Batch(batch) = &proposal.content {
            self.follow_purges(batch)?;
            if preserved::changes_holds(batch) {
                self.check_preserved()?;
            }
        }
        if proposal.commits {
            self.replica.commit()?;
        }
        Ok(())
    }

    fn check_preserved(&mut self) -> Checked {
        if self
            .preserved
            .check(&self.team, &mut self.replica.reader()?)?
        {
            self.coverage.reach(Goal::Hidden);
        }
        Ok(())
    }

    fn follow_purges(&mut self, batch: &Batch) -> Checked {
        let step = Some(Body::ExpireMessages(ExpireMessages { room: 0 }));
        let has_step = batch.commands.iter().any(|command| command.body == step);
        if !has_step || self.team.history.purged.is_empty() {
            return Ok(());
        }
        self.replica.commit()?;
        let mut reader = self.replica.reader()?;
        for room in history::purged_rooms(&self.team, &mut reader, batch.commands.len() == 1)? {
            self.team.learn_room_deletion(room, "");
            self.coverage.reach(Goal::Purged);
        }
        Ok(())
    }

    fn next_seal(&self, voters: [u64; 3]) -> Seal {
        let active = self.replica.applied().configuration.as_ref();
        Seal {
            epoch: active.map_or(Epoch::FIRST, |active| active.epoch).next(),
            starter: NodeId(voters[0]),
            voters: voters.into_iter().map(NodeId).collect(),
        }
    }

    fn judge(&mut self, batch: &Batch, applied: &AppliedEntry) -> Checked {
        let (asked, answered) = (batch.commands.len(), applied.outcomes.len());
        require(asked == answered, "no-error", || {
            format!("{asked} commands have {answered} answers")
        })?;
        self.team.advance_version(batch.version);
        self.coverage.reach(Goal::Version(self.team.version));
        let now_ms = applied.time.now_ms;
        history::check_keys(&self.team, &applied.effects)?;
        if let ([command], [outcome]) = (&batch.commands[..], &applied.outcomes[..])
            && accepted(outcome).is_some()
            && history::check_expiry(&self.team, command, &applied.effects, now_ms)?
        {
            self.coverage.reach(Goal::Expired);
        }
        let answers = batch.commands.iter().zip(&applied.outcomes);
        for (index, (command, outcome)) in answers.enumerate() {
            self.answers.check(command, outcome)?;
            // Effects do not name their command, so members are known only between two entries.
            if index == 0 {
                commands::check(&self.team, command, outcome, now_ms)?;
            }
            sign_in::check(&self.team, command, outcome)?;
            self.coverage.count(&self.team, command, outcome, now_ms);
            self.team.learn(command, outcome, index, now_ms);
            self.team
                .learn_guest_ends(command, outcome, applied.time.confirmed_ms);
        }
        Ok(())
    }
}
