//! Draws the steps of a life, each after it has seen the results of the earlier ones.
//!
//! Most commands are sensible, so that a life gets somewhere; each field is odd with a small
//! probability. Every seed also has a character: some kinds of commands and one kind of account
//! that it prefers. That reaches long chains of rare commands, which an even mix hardly does.

mod bodies;
mod bots;
mod draw;
mod history;
mod later;
mod pictures;
mod polls;
mod sign_in;
mod teams;
mod versions;

use machine::Applied;
use machine::limits::{
    BATCH_VERSION, BATCH_VERSION_OLDEST, BATCH_VERSION_PREVIOUS, REGISTER_NODE_VERSION,
};
use proto::v1::{Batch, Command, RegisterNode};
use simulator::environment::random::Random;

use crate::generator::draw::Draw;
use crate::kind::Kind;
use crate::limits::{LONG_LIFE_STEPS, STEPS_MAX, STEPS_MIN};
use crate::origin::{Origin, VERSIONS};
use crate::step::{Content, Proposal, Step};
use crate::team::{Standing, Team};

/// Numbers at which a conversion or an addition may go wrong.
pub(crate) const EDGES: [u64; 9] = [
    0,
    1,
    2,
    (1 << 32) - 1,
    1 << 32,
    (1 << 63) - 1,
    1 << 63,
    u64::MAX - 1,
    u64::MAX,
];

/// A word in most texts, for searches and keywords.
pub(crate) const COMMON_WORD: &str = "news";

/// The leader's clock at the first entry of an empty state, milliseconds since 1970.
const START_MS: u64 = 1_800_000_000_000;

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// The first commands of a life. They give it every kind of account within a few steps.
const FOUNDING: [Kind; 17] = [
    Kind::CreateAccount,
    Kind::CreateAccount,
    Kind::CreateAccount,
    Kind::CreateRoom,
    Kind::CreateRoom,
    Kind::CreateInvitation,
    Kind::CreateAccount,
    Kind::CreateAccount,
    Kind::SetRole,
    Kind::AddMember,
    Kind::CreateBot,
    Kind::CreateHook,
    Kind::CreateOutgoingHook,
    Kind::StartPush,
    Kind::SubscribePush,
    Kind::AddReminder,
    Kind::SendReminder,
];

/// Lengths of a burst, each just above a limit of the machine: sessions, tokens and stored answers;
/// reminders and uploads; edits that one entry erases.
const BURSTS: [usize; 3] = [65, 101, 257];

pub(crate) struct Generator {
    random: Random,
    /// Makes cids, hashes and marks unique.
    serial: u64,
    /// Each kind as often as it is likely.
    kinds: Vec<Kind>,
    /// The probability of an odd value in a field, in 1,000.
    oddity: u64,
    favourite: Standing,
    /// Whether this life has snapshots and restores, which take as long as all its commands.
    is_thorough: bool,
    /// The batch version that the leader writes.
    version: u32,
    /// The commands that are left of [`FOUNDING`], the next one last.
    founding: Vec<Kind>,
    steps_left: u64,
    /// The checks with which every life ends, the next one last.
    ending: Vec<Step>,
    /// Earlier commands, for retries.
    sent: Vec<Command>,
}

impl Generator {
    pub(crate) fn new(seed: u64, origin: Origin) -> Self {
        let mut random = Random::new(seed);
        let mut kinds = Vec::new();
        for kind in Kind::ALL {
            let factor = if random.per_mille(100) { 6 } else { 1 };
            kinds.extend(std::iter::repeat_n(*kind, kind.weight() * factor));
        }
        let version = match origin {
            Origin::Empty => random.pick(&[&VERSIONS[..], &[BATCH_VERSION]].concat()),
            Origin::Format7 | Origin::Format14 => origin.version(),
        };
        let steps_left = if seed % 500 == 499 {
            LONG_LIFE_STEPS
        } else {
            random.between(STEPS_MIN, STEPS_MAX)
        };
        let ending = vec![
            Step::Replay { seed },
            Step::Inspect { seed },
            Step::CheckForDamage,
        ];
        let mut founding: Vec<Kind> = FOUNDING.into_iter().rev().collect();
        if random.per_mille(300) {
            // An empty cluster then has accounts before it has an owner.
            founding.push(Kind::Import);
        }
        if random.per_mille(200) {
            // A sync needs a provider and a linked account, which few lives reach by chance.
            let sso = [
                [Kind::ApplyIdentity; 5].as_slice(),
                &[Kind::ChangeSignIn; 3],
            ];
            founding.splice(0..0, sso.concat());
        }
        Self {
            serial: 0,
            kinds,
            oddity: random.pick(&[20, 60, 120]),
            favourite: random.pick(&Standing::ALL),
            is_thorough: seed.is_multiple_of(5),
            version,
            founding,
            steps_left,
            ending,
            sent: Vec::new(),
            random,
        }
    }

    pub(crate) fn next_step(&mut self, team: &Team, applied: &Applied) -> Option<Step> {
        if self.steps_left == 0 {
            return self.ending.pop();
        }
        self.steps_left -= 1;
        let seed = self.random.next();
        Some(match self.random.index(1000) {
            0..8 => Step::Inspect { seed },
            8..11 => Step::CheckForDamage,
            11..18 => Step::Restart,
            18..28 if self.is_thorough => Step::InstallSnapshot,
            28..36 if self.is_thorough => Step::Restore {
                end_sessions: self.random.per_mille(400),
            },
            36..40 if self.is_thorough => Step::Replay { seed },
            _ => Step::Propose(self.proposal(team, applied)),
        })
    }

    fn proposal(&mut self, team: &Team, applied: &Applied) -> Proposal {
        // Uploads expire after a day, and entries of the audit log after a year.
        let passed_ms = match self.random.index(1000) {
            0..3 => 400 * DAY_MS,
            3..12 => DAY_MS,
            12..60 => 60_000,
            _ => self.random.between(1, 2000),
        };
        let slot = applied.slot.next().0;
        let at_ms = applied.timestamp.0.max(START_MS) + passed_ms;
        let content = match self.random.index(1000) {
            0..6 => Content::Register(RegisterNode {
                version: REGISTER_NODE_VERSION,
                disk_id: vec![self.random.pick(&[1, 2, 3]); self.random.pick(&[16, 16, 16, 0])],
                address: self.random.pick(&["a:1", "b:2", ""]).to_owned(),
                ..Default::default()
            }),
            6..10 => Content::Seal {
                voters: [1, self.random.between(2, 3), self.random.between(4, 5)],
            },
            10..14 => Content::Ready,
            _ => Content::Batch(self.batch(team, slot, at_ms)),
        };
        Proposal {
            slot,
            at_ms,
            commits: self.random.per_mille(250),
            content,
        }
    }

    fn batch(&mut self, team: &Team, slot: u64, now_ms: u64) -> Batch {
        self.upgrade();
        let commands = if !self.founding.is_empty() {
            vec![self.command(team, slot, now_ms)]
        } else if self.random.per_mille(2) {
            self.burst(team, slot, now_ms)
        } else {
            let count = self.random.pick(&[1, 1, 1, 1, 2, 2, 3, 5]);
            (0..count)
                .map(|_| self.command(team, slot, now_ms))
                .collect()
        };
        self.sent.extend(commands.iter().take(5).cloned());
        // A new leader writes an older version until it knows those of all voters.
        let is_new_leader = team.version == self.version && self.random.per_mille(20);
        let version = match (is_new_leader, self.version) {
            (true, BATCH_VERSION) => BATCH_VERSION_PREVIOUS,
            (true, _) => BATCH_VERSION_OLDEST,
            (false, version) => version,
        };
        Batch {
            version,
            commands,
            ..Default::default()
        }
    }

    /// Now and then the cluster moves on to a later release, or directly to this program.
    fn upgrade(&mut self) {
        let is_first = self.version == BATCH_VERSION_OLDEST;
        if self.version < BATCH_VERSION && self.random.per_mille(if is_first { 30 } else { 15 }) {
            let mut later = VERSIONS.to_vec();
            later.retain(|version| *version > self.version);
            self.version = self.random.pick(&later);
        }
    }

    /// Many commands that differ only in their cids, hashes and marks.
    fn burst(&mut self, team: &Team, slot: u64, now_ms: u64) -> Vec<Command> {
        let count = self.random.pick(&BURSTS);
        let start = self.random.clone();
        let again = |_| {
            self.random.clone_from(&start);
            self.command(team, slot, now_ms)
        };
        (0..count).map(again).collect()
    }

    fn command(&mut self, team: &Team, slot: u64, now_ms: u64) -> Command {
        loop {
            let (kind, oddity) = match self.founding.pop() {
                Some(kind) => (kind, 0),
                None => (self.random.pick(&self.kinds), self.oddity),
            };
            let mut draw = Draw {
                random: &mut self.random,
                serial: &mut self.serial,
                team,
                oddity,
                favourite: self.favourite,
                slot,
                now_ms,
            };
            let command = draw.command(kind, &self.sent);
            // No leader proposes a newer command while a voter runs a release.
            if versions::first_version(&command) <= self.version {
                return command;
            }
        }
    }
}
