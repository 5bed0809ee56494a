//! Posts cluster events into the room `#cluster` while this replica leads.
//!
//! In: the driver's status, and the events that the room already has. Out: commands, which take the
//! same path as those of clients. Must hold: this changes nothing but the room. No election and no
//! vote depends on an event, and the rate of election and silence events is limited ([`observer`]).
//!
//! Elections, silent voters and [`outages`] are posted here, because only the leader knows of them.
//! A change of voters becomes an event when the state machine applies the `Seal` entry that ends
//! the old epoch. Why events go through the log:
//! docs/adr/0010-what-happens-to-the-cluster-goes-through-the-log.md

pub(crate) mod interruptions;
mod observer;
pub(crate) mod outages;

use paxos::status::RoleName;
use proto::v1::notice::Kind as ClusterEvent;
use proto::v1::submit_response::Kind;
use proto::v1::{SubmitResponse, outcome};
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::driver::batcher;
use crate::driver::pending_requests::{Key, ReplyStream, Submission};
use crate::lifecycle::stage::Member;
use crate::limits::CLUSTER_EVENT_TIMEOUT;
use observer::Observer;

/// An event that was submitted and has no result yet.
struct Pending {
    event: ClusterEvent,
    responses: mpsc::Receiver<Vec<SubmitResponse>>,
    since: Instant,
}

/// Posts one event at a time. Runs until it is dropped.
pub(crate) async fn post(member: &Member) {
    let mut observer = Observer::default();
    let mut pending: Option<Pending> = None;
    // Cleared once a bug event is rejected. Posting it may itself have triggered a bug, whose event
    // would then fail too, in an endless loop.
    let mut posts_bugs = true;
    loop {
        let status = member.driver.next_status().await;
        observer.observe(member.now(), &status);
        if let Some(posted) = &mut pending {
            match result_of(posted) {
                Posting::Open => continue,
                Posting::Applied { is_refused } => {
                    observer.note_posted(&posted.event);
                    member.findings.note_posted(&posted.event);
                    let is_bug = matches!(
                        posted.event,
                        ClusterEvent::Skipped(_) | ClusterEvent::Finding(_)
                    );
                    posts_bugs &= !(is_bug && is_refused);
                }
                Posting::Lost => {}
            }
            pending = None;
        }
        let reports = member.reported_voters.get();
        let may_post_bugs = posts_bugs && status.role == RoleName::Leader;
        let event = observer.next_event(member.now(), &status, &reports);
        let event = event.or_else(|| member.findings.next_event().filter(|_| may_post_bugs));
        if let Some(event) = event {
            pending = submit(member, event).await;
        }
    }
}

/// What has become of a submitted event.
enum Posting {
    Open,
    Applied {
        is_refused: bool,
    },
    /// No result arrived. The observer decides whether to post the event again; a duplicate has no effect.
    Lost,
}

fn result_of(pending: &mut Pending) -> Posting {
    let is_late = pending.since.elapsed() >= CLUSTER_EVENT_TIMEOUT;
    match pending.responses.try_recv() {
        Ok(responses) => {
            let applied = |response: &SubmitResponse| match &response.kind {
                Some(Kind::Outcome(applied)) => Some(Posting::Applied {
                    is_refused: matches!(applied.result, Some(outcome::Result::Refusal(_))),
                }),
                _ => None,
            };
            responses.iter().find_map(applied).unwrap_or(Posting::Lost)
        }
        Err(mpsc::error::TryRecvError::Empty) if !is_late => Posting::Open,
        Err(_) => Posting::Lost,
    }
}

async fn submit(member: &Member, event: ClusterEvent) -> Option<Pending> {
    let command = machine::cluster_event_command(event.clone());
    let key = Key::of(&command)?;
    let (stream, responses) = ReplyStream::new();
    let submission = Submission {
        key,
        bytes: batcher::encoded_bytes(&command),
        command,
        progress: false,
        stream,
        trace: None,
    };
    tracing::debug!(?event, "posting a cluster event");
    // An error means that the driver has stopped. This task stops soon, too.
    let sent = member.driver.submissions.send(vec![submission]).await;
    sent.ok()?;
    Some(Pending {
        event,
        responses,
        since: Instant::now(),
    })
}
