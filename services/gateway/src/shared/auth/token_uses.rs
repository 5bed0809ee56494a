//! Reports when access tokens were used, so that their owners find those that no program needs.
//!
//! In: the tokens of requests and sockets. Out: at most one command per [`TOKEN_USE_INTERVAL`], for all of
//! them. No request waits for it.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use proto::v1::{ReportTokenUse, command};
use tokio::time::sleep;
use uuid::Uuid;

use crate::shared::limits::{TOKEN_USE_INTERVAL, TOKEN_USES_MAX};
use crate::shared::replicas::router::{Router, accepted};
use frames::Me;
use frames::ids::{Cid, UserId};

/// The hashes of the access tokens that were used since the last report.
#[derive(Debug, Default)]
pub(crate) struct TokenUses {
    used: Mutex<HashSet<[u8; 32]>>,
}

impl TokenUses {
    fn used(&self) -> MutexGuard<'_, HashSet<[u8; 32]>> {
        self.used.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes a request. Sessions of devices are not reported.
    pub(crate) fn note(&self, user: &Me, token_hash: [u8; 32]) {
        if user.scope.is_some() {
            self.keep([token_hash]);
        }
    }

    fn keep(&self, token_hashes: impl IntoIterator<Item = [u8; 32]>) {
        let mut used = self.used();
        let space = TOKEN_USES_MAX.saturating_sub(used.len());
        used.extend(token_hashes.into_iter().take(space));
    }

    /// Runs as long as the gateway.
    pub(crate) async fn run(&self, router: &Router) {
        loop {
            sleep(TOKEN_USE_INTERVAL).await;
            self.report(router).await;
        }
    }

    pub(crate) async fn report(&self, router: &Router) {
        let used = std::mem::take(&mut *self.used());
        if used.is_empty() {
            return;
        }
        let body = command::Body::ReportTokenUse(ReportTokenUse {
            token_hashes: used.iter().map(|hash| hash.to_vec()).collect(),
        });
        let reported = router.execute(UserId(0), Cid(Uuid::now_v7()), body).await;
        if let Err(error) = reported.and_then(accepted) {
            tracing::debug!(%error, "the use of access tokens is reported later");
            self.keep(used);
        }
    }
}
