//! Asks an OpenID Connect provider whether people still have access, in a sync or after a logout.
//!
//! Must hold: a gateway uses a rotating refresh token once and stores its successor. Providers treat a
//! second use as theft, and revoke the grant.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::get_credentials_request::Of;
use proto::v1::report_identity::Report;
use proto::v1::{GroupSources, LinkedAccount, Provider, ProviderLogout, ReportIdentity, outcome};
use ring::digest::{SHA256, digest};
use tokio::sync::Mutex;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::plan::Plan;
use crate::openid::refresh::Recheck;
use crate::password::credentials;
use crate::trouble::Trouble;
use crate::{NO_USER, SignIn};
use gateway_core::errors::Error;
use gateway_core::limits::COMMAND_RETRY_PAUSE;

const PARALLEL_RECHECKS: usize = 4;
/// After this many failures in a row, a round stops.
const FAILURES_IN_A_ROW_MAX: usize = 20;
/// The pause between rounds grows to a minute, the usual window of a rate limit.
const PAUSE_PER_FAILURE: Duration = Duration::from_secs(3);
/// The time in which another gateway stores a token that it has just rotated.
const ROTATION_GRACE: Duration = Duration::from_secs(1);

/// Serialises the rechecks of one account. Accounts share a lock by their id.
pub(crate) type Locks = Arc<[Mutex<()>; 32]>;

/// The provider's answer, and the command that records a rejection. `None`: there is no token to use.
type Checked = Option<(Result<Recheck, Trouble>, Body)>;

/// An account, the provider's answer, and the command that records a rejection.
type Answered<'a> = (&'a LinkedAccount, Recheck, Body);

impl SignIn {
    /// The inner error says why the provider counts as down.
    pub(super) async fn recheck_all(
        &self,
        provider: &Provider,
        linked: &HashMap<String, LinkedAccount>,
    ) -> Result<Result<Plan, Trouble>, Error> {
        let mut waiting: VecDeque<&LinkedAccount> = linked
            .values()
            .filter(|one| one.active && one.has_refresh_token)
            .collect();
        let mut answers = Vec::new();
        // Failed rechecks are repeated for as long as each round makes progress.
        loop {
            let before = answers.len();
            match self
                .recheck_round(provider, &mut waiting, &mut answers)
                .await?
            {
                None => return Ok(Ok(plan_for(provider, answers))),
                Some(trouble) if answers.is_empty() => return Ok(Err(trouble)),
                Some(trouble) if answers.len() == before => {
                    let mut plan = plan_for(provider, answers);
                    for account in waiting {
                        plan.add_failed(account);
                    }
                    plan.failure = Some(trouble);
                    return Ok(Ok(plan));
                }
                Some(_) => {
                    sleep(PAUSE_PER_FAILURE * waiting.len().min(FAILURES_IN_A_ROW_MAX) as u32).await
                }
            }
        }
    }

    /// Asks once about each waiting account, and queues it again if that fails. Returns the last failure.
    async fn recheck_round<'a>(
        &self,
        provider: &Provider,
        waiting: &mut VecDeque<&'a LinkedAccount>,
        answers: &mut Vec<Answered<'a>>,
    ) -> Result<Option<Trouble>, Error> {
        let (mut left, mut failures_in_a_row, mut failure) = (waiting.len(), 0, None);
        while left > 0 && failures_in_a_row < FAILURES_IN_A_ROW_MAX {
            let mut running = Vec::new();
            for account in waiting.drain(..left.min(PARALLEL_RECHECKS)) {
                let user = account.identity.as_ref().map_or(0, |one| one.user);
                running.push((account, self.start_recheck(provider, user)));
            }
            left -= running.len();
            for (account, task) in running {
                let checked = task
                    .await
                    .map_err(|_| Error::internal("a recheck was cancelled"))??;
                match checked {
                    None => {}
                    Some((Err(trouble), _)) => {
                        (failures_in_a_row, failure) = (failures_in_a_row + 1, Some(trouble));
                        waiting.push_back(account);
                    }
                    Some((Ok(answer), rejection)) => {
                        failures_in_a_row = 0;
                        answers.push((account, answer, rejection));
                    }
                }
            }
        }
        Ok(failure)
    }

    /// Waits until running rechecks have stored their tokens. It keeps the locks, so that no recheck starts
    /// before the process exits.
    pub async fn stop_rechecks(&self) {
        let locks: Vec<_> = self.rechecks.iter().map(Mutex::lock).collect();
        std::mem::forget(futures_util::future::join_all(locks).await);
    }

    /// Runs as a task of its own, so that a cancelled caller cannot lose a rotated token.
    fn start_recheck(&self, provider: &Provider, user: u64) -> JoinHandle<Result<Checked, Error>> {
        let (state, provider) = (self.clone(), provider.clone());
        tokio::spawn(async move {
            let _turn = state.rechecks[user as usize % state.rechecks.len()]
                .lock()
                .await;
            // Only the leader is sure to have the newest token.
            let account = credentials(&state.auth, Of::User(user)).await?;
            let identities = account
                .and_then(|one| one.sign_in)
                .unwrap_or_default()
                .identities;
            let identity = identities
                .into_iter()
                .find(|one| one.provider == provider.id)
                .unwrap_or_default();
            let token = identity.state.unwrap_or_default().refresh_token;
            if token.is_empty() {
                return Ok(None);
            }
            let answer = Box::pin(state.recheck(&provider, &identity.subject, &token)).await;
            Ok(Some((
                answer,
                report(&provider, &identity.subject, &token, Report::Rejected(true)),
            )))
        })
    }

    /// Retries until the cluster has stored the token, because the provider no longer accepts the old one.
    pub(crate) async fn store_refresh_token(
        &self,
        provider: &Provider,
        subject: &str,
        old: &str,
        new: &str,
    ) {
        let body = report(provider, subject, old, Report::Rotated(new.to_owned()));
        while self.submit_change(body.clone()).await.is_err() {
            sleep(COMMAND_RETRY_PAUSE).await;
        }
    }

    /// Applies a verified back-channel logout. `subject` may be empty.
    pub(crate) async fn log_out(
        &self,
        provider: &Provider,
        subject: &str,
        logout: ProviderLogout,
    ) -> Result<(), Error> {
        let body = report(provider, subject, "", Report::Logout(logout));
        if let outcome::Result::AccountCreated(account) =
            self.replicas().submit_once(NO_USER, body).await?
        {
            // In the background, because the provider waits for this request. If the recheck fails, the
            // next sync repeats it.
            let (state, task) = (self.clone(), self.start_recheck(provider, account.user));
            let provider = provider.clone();
            tokio::spawn(async move {
                let change = match task.await {
                    Ok(Ok(Some((Ok(Recheck::Rejected), rejection)))) => {
                        sleep(ROTATION_GRACE).await;
                        rejection
                    }
                    Ok(Ok(Some((Ok(Recheck::Active(refreshed)), _))))
                        if provider.held_sync.is_none() =>
                    {
                        // Only a sync can tell one person without groups from a provider that has
                        // stopped sending them, so a missing claim is left to the next sync.
                        let Some(person) =
                            refreshed.into_person(&provider, GroupSources::default())
                        else {
                            return;
                        };
                        let occasion = match person.is_excluded(&provider) {
                            true => Occasion::Absent,
                            false => Occasion::Present,
                        };
                        Body::ApplyIdentity(person.command(&provider, occasion))
                    }
                    _ => return,
                };
                let _ = state.submit_change(change).await;
            });
        }
        Ok(())
    }
}

/// Reads the answers only after all have arrived, because one person's groups claim shows what its absence
/// means for the others.
fn plan_for(provider: &Provider, answers: Vec<Answered<'_>>) -> Plan {
    let mut known = provider.refresh_groups.unwrap_or_default();
    for (_, answer, _) in &answers {
        if let Recheck::Active(refreshed) = answer {
            known.id_token |= refreshed.with_groups.id_token;
            known.userinfo |= refreshed.with_groups.userinfo;
        }
    }
    let mut plan = Plan::new(provider);
    plan.refresh_groups = Some(known);
    for (account, answer, rejection) in answers {
        let Recheck::Active(refreshed) = answer else {
            plan.add_removal(account, rejection, false);
            continue;
        };
        let (lacks_userinfo, unanswered) = (refreshed.lacks_userinfo, plan.unanswered_count());
        if let Some(person) = refreshed.into_person(provider, known) {
            plan.compare(provider, account, Some(&person));
        } else {
            plan.losses.count_unknown();
            plan.add_unanswered(account);
        }
        if lacks_userinfo && plan.unanswered_count() > unanswered {
            let reason = "the userinfo endpoint rejected the access token";
            plan.failure = Some(Trouble::bad_answer(reason));
        }
    }
    plan
}

fn report(provider: &Provider, subject: &str, used_token: &str, report: Report) -> Body {
    Body::ReportIdentity(ReportIdentity {
        provider: provider.id,
        subject: subject.to_owned(),
        used_token_hash: digest(&SHA256, used_token.as_bytes()).as_ref().to_vec(),
        report: Some(report),
    })
}
