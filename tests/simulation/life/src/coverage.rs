//! What the lives have reached. A generator that misses a goal finds no bug behind it.

use std::collections::BTreeSet;

use machine::limits::CID_BYTES;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::outcome::Result as Answer;
use proto::v1::proof::Second;
use proto::v1::{Command, Outcome, SignInMethod, notice};

use crate::kind::Kind;
use crate::oracle::queries::QUERIES_WITH_MARKS;
use crate::oracle::{accepted, sign_in};
use crate::origin::{Origin, VERSIONS};
use crate::step::Step;
use crate::team::{Standing, Team};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Goal {
    Accepted(Kind),
    /// For its author or its content, not for its cid or its order.
    Refused(Kind),
    Author(Standing),
    Target(Standing),
    TargetIsAuthor,
    Retry,
    /// A gateway has taken the lease that another one held before.
    LeaseTakenOver,
    /// A session has begun with this kind of second factor.
    SignedInWith(SignInMethod),
    /// A used code, challenge or link was offered again.
    Replay,
    /// An account with a second factor has tried to sign in without it.
    SecondFactorSkipped,
    Identity(Occasion),
    /// A step that the oracle has judged has deleted a message.
    Expired,
    /// A step has deleted a room of an erased account.
    Purged,
    /// A text was removed under a legal hold, and exported afterwards.
    Hidden,
    /// The queries have run on a state with packed events.
    Packed,
    FindingAccepted,
    SkippedStepRefused,
    /// A token that another token has created was seen to work.
    ChildWorks,
    ChildEndedWithParent,
    /// A gateway has sent the due reminder of an account with this standing.
    Reminded(Standing),
    Origin(Origin),
    Version(u32),
    Step(&'static str),
    /// This query has shown a mark to a reader who may see it.
    Shown(&'static str),
}

#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Coverage {
    pub commands: u64,
    reached: BTreeSet<Goal>,
}

impl Coverage {
    pub fn add(&mut self, other: &Self) {
        self.commands += other.commands;
        self.reached.extend(&other.reached);
    }

    /// The goals that were not reached.
    #[must_use]
    pub fn missed(&self) -> Vec<String> {
        let mut goals = vec![Goal::TargetIsAuthor, Goal::Retry];
        goals.extend([
            Goal::LeaseTakenOver,
            Goal::Expired,
            Goal::Purged,
            Goal::Hidden,
            Goal::Packed,
            Goal::FindingAccepted,
            Goal::SkippedStepRefused,
            Goal::ChildWorks,
            Goal::ChildEndedWithParent,
            Goal::Replay,
            Goal::SecondFactorSkipped,
        ]);
        let factors = [
            SignInMethod::Totp,
            SignInMethod::RecoveryCode,
            SignInMethod::Passkey,
        ];
        goals.extend(factors.map(Goal::SignedInWith));
        let occasions = [
            Occasion::SignIn,
            Occasion::Link,
            Occasion::Present,
            Occasion::Absent,
            Occasion::Unconfirmed,
        ];
        goals.extend(occasions.map(Goal::Identity));
        goals.extend(Kind::ALL.iter().copied().map(Goal::Accepted));
        goals.extend(Kind::ALL.iter().copied().map(Goal::Refused));
        goals.extend(Standing::ALL.map(Goal::Author));
        goals.extend(Standing::ALL.map(Goal::Target));
        goals.extend([Standing::Member, Standing::Service].map(Goal::Reminded));
        goals.extend(Origin::ALL.map(Goal::Origin));
        goals.extend(VERSIONS.map(Goal::Version));
        goals.extend(Step::NAMES.map(Goal::Step));
        goals.extend(QUERIES_WITH_MARKS.map(Goal::Shown));
        goals.retain(|goal| !self.reached.contains(goal));
        goals.iter().map(|goal| format!("{goal:?}")).collect()
    }

    pub(crate) fn reach(&mut self, goal: Goal) {
        self.reached.insert(goal);
    }

    /// `team`: as it was before the command.
    pub(crate) fn count(&mut self, team: &Team, command: &Command, outcome: &Outcome, now_ms: u64) {
        self.commands += 1;
        match &command.body {
            _ if outcome.duplicate => self.reach(Goal::Retry),
            Some(body) if command.cid.len() == CID_BYTES => {
                self.count_accounts(team, command.author, body);
                if sign_in::is_replay(team, command.author, body) {
                    self.reach(Goal::Replay);
                }
                if sign_in::skips_second_factor(team, command.author, body) {
                    self.reach(Goal::SecondFactorSkipped);
                }
                self.count_variants(team, body, accepted(outcome).is_some());
                if let Some(Answer::Refusal(_)) = &outcome.result {
                    self.reach(Goal::Refused(Kind::of(body)));
                } else {
                    self.reach(Goal::Accepted(Kind::of(body)));
                }
            }
            _ => {}
        }
        if let (Some(Body::SendReminder(send)), Some(_)) = (&command.body, accepted(outcome))
            && let Some((user, at_ms)) = team.reminders.get(&send.reminder)
            && *at_ms <= now_ms
        {
            self.reach(Goal::Reminded(team.standing(*user)));
        }
    }

    /// Counts commands whose fields make them do something else than the others of their kind.
    fn count_variants(&mut self, team: &Team, body: &Body, is_accepted: bool) {
        let goal = match body {
            Body::RenewLease(lease) if is_accepted && team.is_leased_to_other(&lease.holder, 0) => {
                Goal::LeaseTakenOver
            }
            Body::StartSession(start) if is_accepted => Goal::SignedInWith(
                match start.proof.as_ref().and_then(|one| one.second.as_ref()) {
                    Some(Second::TotpStep(_)) => SignInMethod::Totp,
                    Some(Second::RecoveryHash(_)) => SignInMethod::RecoveryCode,
                    Some(Second::Passkey(_)) => SignInMethod::Passkey,
                    None => return,
                },
            ),
            Body::ApplyIdentity(apply) if is_accepted => Goal::Identity(apply.occasion()),
            Body::PostNotice(post) => {
                match post.notice.as_ref().and_then(|one| one.kind.as_ref()) {
                    Some(notice::Kind::Finding(_)) if is_accepted => Goal::FindingAccepted,
                    Some(notice::Kind::Skipped(_)) if !is_accepted => Goal::SkippedStepRefused,
                    _ => return,
                }
            }
            _ => return,
        };
        self.reach(goal);
    }

    fn count_accounts(&mut self, team: &Team, author: u64, body: &Body) {
        self.reach(Goal::Author(team.standing(author)));
        let target = match body {
            Body::SetRole(command) => command.user,
            Body::SetActive(command) => command.user,
            Body::ResetPassword(command) => command.user,
            Body::RestoreAccess(command) => command.user,
            Body::EraseAccount(command) => command.user,
            Body::AddMember(command) => command.user,
            Body::RemoveMember(command) => command.user,
            Body::DeleteHook(command) => command.hook,
            _ => return,
        };
        self.reach(Goal::Target(team.standing(target)));
        if target == author {
            self.reach(Goal::TargetIsAuthor);
        }
    }
}
