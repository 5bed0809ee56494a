//! Notifies all sockets when the state of the cluster changes.

use std::sync::Arc;

use tokio::time::{Instant, sleep, sleep_until};

use crate::app::App;
use crate::shared::limits::{CLUSTER_FRAME_INTERVAL, CLUSTER_SLOTS_INTERVAL};
use frames::{Cluster, ServerFrame};

pub(crate) async fn run(app: Arc<App>) {
    let mut view = app.replicas.cluster.watch();
    let mut sent: Option<Cluster> = None;
    let mut sent_at = Instant::now();
    loop {
        let current = view.borrow_and_update().frame(&app.options);
        let changed = sent.as_ref().map(without_uptime) != Some(without_uptime(&current));
        let important = sent.as_ref().map(without_slots) != Some(without_slots(&current));
        let slots_due = sent_at + CLUSTER_SLOTS_INTERVAL;
        if important || changed && Instant::now() >= slots_due {
            if let Some(text) =
                crate::shared::convert::serialise(&ServerFrame::Cluster(current.clone()))
            {
                app.hub.broadcast_cluster(&text);
            }
            sent = Some(current);
            sent_at = Instant::now();
            sleep(CLUSTER_FRAME_INTERVAL).await;
            continue;
        }
        tokio::select! {
            change = view.changed() => if change.is_err() { return },
            () = sleep_until(slots_due), if changed => {}
        }
    }
}

/// Slots advance with each message. Clients need them less often than the other changes.
fn without_slots(cluster: &Cluster) -> Cluster {
    let mut cluster = cluster.clone();
    for replica in &mut cluster.replicas {
        (replica.decided, replica.applied, replica.lag) = (None, None, None);
        (replica.uptime_ms, replica.log_bytes, replica.disk_us) = (None, None, None);
    }
    cluster
}

/// Uptime changes all the time and is no reason for a frame.
fn without_uptime(cluster: &Cluster) -> Cluster {
    let mut cluster = cluster.clone();
    for replica in &mut cluster.replicas {
        replica.uptime_ms = None;
    }
    cluster
}

#[cfg(test)]
mod tests {
    use super::*;
    use frames::ids::{NodeId, Slot};
    use frames::{Replica, Role};

    fn cluster(decided: u64, uptime_ms: u64) -> Cluster {
        Cluster {
            cluster: "test".to_owned(),
            shard: 0,
            quorum: true,
            leader: None,
            voters: 1,
            up: 1,
            epoch: 1,
            replicas: vec![Replica {
                node: NodeId(1),
                name: "r1".to_owned(),
                role: Role::Follower,
                ballot: None,
                decided: Some(Slot(decided)),
                applied: None,
                lag: None,
                uptime_ms: Some(uptime_ms),
                log_bytes: None,
                disk_us: None,
                suspected: false,
            }],
            membership: true,
            gateway: "g1".to_owned(),
            demo: false,
        }
    }

    /// An idle cluster sends no frames just because time passes.
    #[test]
    fn ignores_changes_of_uptime() {
        let [before, later, moved] = [cluster(7, 1), cluster(7, 2), cluster(8, 2)];
        assert_eq!(without_uptime(&before), without_uptime(&later));
        assert_ne!(without_uptime(&before), without_uptime(&moved));
        assert_eq!(without_slots(&before), without_slots(&moved));
    }
}
