//! Tests whether the leader decides this gateway's commands, after one has timed out.
//!
//! Users' commands cannot show that. One of them may fail for its own reasons, and a gateway that is not
//! ready has no users whose commands could show its recovery. A healthy gateway sends no test commands.

use std::sync::Arc;

use proto::v1::{ReportTokenUse, command};
use tokio::sync::Notify;
use tokio::time::sleep;
use uuid::Uuid;

use super::Router;
use crate::limits::TEST_COMMAND_PAUSE;
use crate::replicas::cluster::Cluster;
use frames::ErrorCode;
use frames::ids::{Cid, UserId};

/// Runs as long as the gateway.
pub(super) async fn run(router: Router, cluster: Cluster, timed_out: Arc<Notify>) {
    let mut is_failing = false;
    loop {
        if !is_failing {
            timed_out.notified().await;
        }
        // Without a quorum, the view has the reason already.
        if cluster
            .watch()
            .wait_for(|view| view.quorum())
            .await
            .is_err()
        {
            return;
        }
        // A report of no tokens changes nothing.
        let body = command::Body::ReportTokenUse(ReportTokenUse::default());
        let result = router.execute(UserId(0), Cid(Uuid::now_v7()), body).await;
        // The other errors are responses of a leader that works, or have signals of their own.
        let failed = result.is_err_and(|error| error.code == ErrorCode::Internal);
        if std::mem::replace(&mut is_failing, failed) != failed {
            cluster.set_commands_fail(failed).await;
        }
        sleep(TEST_COMMAND_PAUSE).await;
    }
}
