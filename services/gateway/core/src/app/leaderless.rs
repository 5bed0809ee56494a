//! Stops trusting cached sessions and open WebSockets when no replica confirms sessions any more. A majority that
//! this gateway cannot reach may have revoked them. Clients get a transient error, and keep their sessions.

use std::sync::Arc;

use tokio::time::{Instant, sleep};

use super::App;
use crate::limits::{LEADERLESS_CHECK_INTERVAL, SESSION_CACHED_FOR};

/// Runs as long as the gateway.
pub(crate) async fn run(app: Arc<App>) {
    let (cluster, reads) = (&app.replicas.cluster, &app.replicas.reads);
    let mut views = cluster.watch();
    while views.wait_for(|view| !view.quorum()).await.is_ok() {
        let trusted_until = Instant::now() + SESSION_CACHED_FOR;
        while !cluster.view().quorum() {
            if Instant::now() >= trusted_until && !reads.confirms_sessions().await {
                app.hub.close_all();
            }
            sleep(LEADERLESS_CHECK_INTERVAL).await;
        }
    }
}
