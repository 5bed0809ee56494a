//! The status of the fake replicas.

use proto::v1::get_status_response::Phase;
use proto::v1::{Ballot, GetStatusResponse, WatchStatusRequest};
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use super::{FakeReplica, lock};

impl FakeReplica {
    pub(super) async fn status(&self) -> Result<GetStatusResponse, Status> {
        let mut changed = self.cluster.changed.subscribe();
        while self.faults(|faults| faults.status_stalls) {
            changed.changed().await.unwrap();
        }
        self.up()?;
        let leader = *lock(&self.cluster.leader);
        let applied = self.applied();
        Ok(GetStatusResponse {
            cluster_id: "c1".to_owned(),
            cluster_name: "test".to_owned(),
            node: self.node,
            phase: Phase::Member.into(),
            role: if leader == self.node {
                "leader"
            } else {
                "follower"
            }
            .to_owned(),
            ballot: Some(Ballot {
                epoch: 1,
                round: 7,
                node: leader,
            }),
            leader,
            epoch: 1,
            voters: vec![1, 2, 3],
            batch_version: match self.faults(|faults| faults.is_previous_release) {
                true => machine::limits::BATCH_VERSION_PREVIOUS,
                false => machine::limits::BATCH_VERSION,
            },
            decided: applied,
            applied,
            quorum_connected: *lock(&self.cluster.quorum),
            ..GetStatusResponse::default()
        })
    }

    /// Answers each request, and reports changes, until the stream has to end.
    pub(super) async fn send_statuses(
        self,
        mut requests: Streaming<WatchStatusRequest>,
        statuses: mpsc::Sender<Result<GetStatusResponse, Status>>,
    ) -> Option<()> {
        let mut changed = self.cluster.changed.subscribe();
        let (mut wants_slots, mut sent) = (false, None::<GetStatusResponse>);
        loop {
            let request = tokio::select! {
                request = requests.message() => Some(request.ok()??),
                _ = changed.changed(), if sent.is_some() => None,
            };
            let status = self.status().await.ok()?;
            if let Some(request) = request {
                wants_slots = request.slots;
                self.cluster.count(|all| all.status_requests += 1);
            } else {
                let mut known = sent.clone()?;
                if !wants_slots {
                    (known.decided, known.applied) = (status.decided, status.applied);
                }
                if known == status {
                    continue;
                }
                self.cluster.count(|all| all.status_changes += 1);
            }
            sent = Some(status.clone());
            statuses.send(Ok(status)).await.ok()?;
        }
    }
}
