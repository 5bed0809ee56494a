//! Posts an outage event, which says how long users could not send, once the cluster works again.
//!
//! An election's own event is not enough. An outage can end without an election, and the election that
//! ends a long outage is often quick.

use futures_util::future::join_all;
use paxos::ids::NodeId;
use paxos::status::{RoleName, Status};
use proto::v1::admin_client::AdminClient;
use proto::v1::notice::Kind as ClusterEvent;
use proto::v1::submit_response::Kind;
use proto::v1::{self as pb, GetStatusRequest, Outage};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::interruptions::{Interruption, Observation, outage_ms};
use crate::lifecycle::stage::Member;
use crate::limits::{
    CLUSTER_EVENT_TIMEOUT, CLUSTER_EVENTS_BURST, CLUSTER_EVENTS_REFILL_INTERVAL,
    OUTAGE_ANSWER_TIMEOUT,
};

/// The maximum number of attempts to post an outage event.
const ATTEMPTS: u32 = 3;

/// Detects, measures and posts outages until it is dropped.
pub(crate) async fn post(member: &Member) {
    let (found, mut waiting) = mpsc::channel(CLUSTER_EVENTS_BURST as usize);
    let (over, mut unmeasured) = mpsc::channel(1);
    // Three concurrent loops: observing must never pause, and measuring must not wait for posting, because
    // the other voters remember only their latest interruption.
    let observe = async {
        let mut last_progress = None;
        loop {
            let status = member.driver.next_status().await;
            let applied = member.signals.applied();
            let progress = Some((status.decided, applied));
            let is_waiting = status.undecided_slots > 0 || status.durable > applied;
            let has_advanced = std::mem::replace(&mut last_progress, progress) != progress;
            let seen = observation(member, &status);
            // While a command is stuck, for example on a disk that is not declared stalled yet,
            // heartbeats do not prove that the cluster works. So skip this observation. A long time
            // without observations counts as an interruption.
            if is_waiting && !has_advanced && seen != Observation::Interrupted {
                continue;
            }
            if let Some(own) = member.interruptions.observe(member.now(), seen)
                && matches!(seen, Observation::Leads(_))
            {
                let _ = over.try_send((own, status));
            }
        }
    };
    let measure = async {
        while let Some((own, status)) = unmeasured.recv().await {
            if let Some(outage) = Box::pin(measure(member, own, &status)).await {
                tracing::warn!(ms = outage.duration_ms, "users could not send messages");
                let _ = found.try_send(outage);
            }
        }
    };
    let submit = async {
        while let Some(outage) = waiting.recv().await {
            submit_with_retries(member, outage).await;
            sleep(CLUSTER_EVENTS_REFILL_INTERVAL).await;
        }
    };
    tokio::join!(observe, measure, submit);
}

fn observation(member: &Member, status: &Status) -> Observation {
    match status.role {
        _ if member.signals.vitals.is_disk_stalled() => Observation::Interrupted,
        RoleName::Leader if status.accepts_proposals => Observation::Leads(status.promised),
        RoleName::Follower if status.happy => Observation::Follows,
        _ => Observation::Interrupted,
    }
}

/// Asks the other voters how long the outage lasted. `None` if there was none, or too few voters respond.
async fn measure(member: &Member, own: Interruption, status: &Status) -> Option<Outage> {
    let (asked_at, asked_ms) = (member.now(), ops::clock::now_ms());
    let mut others = Vec::new();
    if !own.is_within(status.promised) {
        let reachable = status.peers.iter().filter(|(_, peer)| peer.reachable);
        let answers = join_all(reachable.map(|(node, _)| ask(member, *node))).await;
        others.extend(answers.into_iter().flatten());
        if (others.len() + 1) * 2 <= status.configuration.voters.len() {
            return None;
        }
    }
    let own = own.to_wire(asked_at);
    Some(Outage {
        duration_ms: outage_ms(own, &others)?,
        ended_ms: asked_ms.saturating_sub(own.ended_ms_ago),
        leader: status.node.0,
    })
}

/// The latest interruption of another voter, relative to the start of this call.
async fn ask(member: &Member, node: NodeId) -> Option<pb::Interruption> {
    let asked_at = member.now();
    let answer = async {
        let mut admin = AdminClient::new(member.connect(node).await.ok()?);
        let status = admin.get_status(GetStatusRequest::default()).await.ok()?;
        status.into_inner().last_interruption
    };
    let limit = member.peers.timeout(node, OUTAGE_ANSWER_TIMEOUT);
    let answer = timeout(limit, answer).await.ok()??;
    let took_ms = member.now().since(asked_at);
    Some(pb::Interruption {
        began_ms_ago: answer.began_ms_ago.map(|ms| ms.saturating_sub(took_ms)),
        ended_ms_ago: answer.ended_ms_ago.saturating_sub(took_ms),
    })
}

async fn submit_with_retries(member: &Member, outage: Outage) {
    for _ in 0..ATTEMPTS {
        let Some(mut pending) = super::submit(member, ClusterEvent::Outage(outage)).await else {
            return;
        };
        if let Ok(Some(responses)) = timeout(CLUSTER_EVENT_TIMEOUT, pending.responses.recv()).await
            && responses
                .iter()
                .any(|one| matches!(one.kind, Some(Kind::Outcome(_))))
        {
            return;
        }
        sleep(CLUSTER_EVENT_TIMEOUT).await;
    }
}
