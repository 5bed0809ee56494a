//! Posts cluster events into the room `#cluster` while this replica leads.
//!
//! In: the driver's status, and the events that the room already has. Out: commands, which take the
//! same path as those of clients. Must hold: this changes nothing but the room. No election and no
//! vote depends on an event, and the number of events is limited ([`observer`]).
//!
//! Elections and silent voters are posted here, because only the leader knows of them. A change of
//! voters becomes an event when the state machine applies its `Seal`. Why events go through the
//! log: docs/adr/0010-what-happens-to-the-cluster-goes-through-the-log.md

mod observer;

use proto::v1::SubmitResponse;
use proto::v1::notice::Kind as ClusterEvent;
use proto::v1::submit_response::Kind;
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
    loop {
        let status = member.driver.next_status().await;
        observer.observe(member.now(), &status);
        if let Some(posted) = &mut pending {
            match is_applied(posted) {
                None => continue,
                Some(true) => observer.note_posted(&posted.event),
                Some(false) => {}
            }
            pending = None;
        }
        let reports = member.reported_voters.get();
        if let Some(event) = observer.next_event(member.now(), &status, &reports) {
            pending = submit(member, event).await;
        }
    }
}

/// `None` while the result is open. After `false` the observer decides again whether the event is
/// still true; a second copy of an event has no effect.
fn is_applied(pending: &mut Pending) -> Option<bool> {
    let is_late = pending.since.elapsed() >= CLUSTER_EVENT_TIMEOUT;
    match pending.responses.try_recv() {
        Ok(responses) => {
            let is_outcome =
                |response: &SubmitResponse| matches!(response.kind, Some(Kind::Outcome(_)));
            Some(responses.iter().any(is_outcome))
        }
        Err(mpsc::error::TryRecvError::Empty) if !is_late => None,
        Err(_) => Some(false),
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
    // An error means that the driver has ended. This task ends soon, too.
    let sent = member.driver.submissions.send(vec![submission]).await;
    sent.ok()?;
    Some(Pending {
        event,
        responses,
        since: Instant::now(),
    })
}
