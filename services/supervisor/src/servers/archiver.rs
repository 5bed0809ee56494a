//! Hands the archiver to another server when it keeps failing on this one.

use std::sync::Arc;
use std::time::Duration;

use cluster_client::remote;
use proto::v1::ArchiveProblem;
use tokio::time::sleep;

use crate::servers::shared::Shared;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The cluster reports a failure after 20 s, and still reports the previous server's for a moment.
const FAILED_CHECKS_MAX: u32 = 3;
/// Long enough for another server to take over. That one keeps the archiver as long as it works there.
const PASS_FOR: Duration = Duration::from_secs(60);

pub(crate) async fn watch(shared: Arc<Shared>) {
    let mut failed = 0;
    loop {
        sleep(CHECK_INTERVAL).await;
        failed = if is_failing(&shared).await == Some(true) {
            failed + 1
        } else {
            0
        };
        if failed >= FAILED_CHECKS_MAX && shared.able_to_archive().len() > 1 {
            tracing::warn!("archiving fails on this server, so another one takes over");
            shared.observed().passes_archiver = true;
            sleep(PASS_FOR).await;
            (shared.observed().passes_archiver, failed) = (false, 0);
        }
    }
}

async fn is_failing(shared: &Shared) -> Option<bool> {
    let is_here = shared.observed().processes.archives;
    if !is_here || shared.live_servers().len() < 2 {
        return None;
    }
    let status = remote::backup_status(&shared.leader().await?.address)
        .await
        .ok()?;
    Some(matches!(
        status.archive?.problem(),
        ArchiveProblem::Failing | ArchiveProblem::NoArchiver
    ))
}
