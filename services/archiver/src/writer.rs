//! Encrypts and stores segments and chunks.

use std::time::Duration;

use anyhow::{anyhow, ensure};
use archive::encryption::Recipients;
use bytes::Bytes;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::health::Health;
use crate::inventory::Inventory;
use crate::layout::names::{Checksum, ChunkName, FILES, Name, checksum};
use crate::layout::store::{RootId, Store};
use crate::layout::timeline::Timeline;

/// The timeout of each attempt. The first one replaces a dead connection soon, and the last one
/// suffices for a slow connection.
const TIMEOUT_SECONDS: [u64; 3] = [5, 20, 120];
const OPERATION: &str = "write to the archive";

#[derive(Clone)]
pub(crate) struct Writer {
    pub(crate) timeline: Timeline,
    pub(crate) recipients: Recipients,
    /// The directory in which the timeline was found or begun.
    pub(crate) root: Option<RootId>,
    pub(crate) health: Health,
    pub(crate) inventory: Inventory,
}

impl Writer {
    /// Fails if the archive's disk was unmounted. Writes would then go to the disk below the mount point.
    pub(crate) async fn require_same_root(&self) -> anyhow::Result<()> {
        let store = &self.timeline.store;
        ensure!(
            store.root_id().await? == self.root,
            "{store} is no longer the same directory: check that its disk is mounted"
        );
        Ok(())
    }

    /// Makes a bucket's default retention cover the older chunks that the newest point needs.
    pub(crate) async fn extend_retention(self) -> anyhow::Result<()> {
        let Store::Bucket(bucket) = &self.timeline.store else {
            return Ok(());
        };
        let needed = self.inventory.chunks();
        let is_needed = |path: &str| {
            let name = path.rsplit('/').next().and_then(ChunkName::parse);
            Ok(name.is_some_and(|name| needed.contains(&(name.file, name.start))))
        };
        let folder = bucket.subfolder(&self.timeline.to_string());
        if let Some(warning) = folder.extend_retention(FILES, is_needed).await? {
            tracing::warn!("{warning}");
        }
        Ok(())
    }

    pub(crate) async fn put<N: Name>(
        &self,
        plain: Bytes,
        name: impl FnOnce(Checksum) -> N,
    ) -> anyhow::Result<()> {
        let recipients = self.recipients.clone();
        let encrypt = move || {
            let ciphertext = recipients.encrypt(&plain)?;
            anyhow::Ok((checksum(&ciphertext[..])?, Bytes::from(ciphertext)))
        };
        let (checksum, ciphertext) = spawn_blocking(encrypt).await??;
        let (store, path) = (&self.timeline.store, self.timeline.path(&name(checksum)));
        let silent = || anyhow!("{store} does not respond");
        for seconds in TIMEOUT_SECONDS {
            let put = async {
                self.require_same_root().await?;
                store.put(&path, ciphertext.clone()).await
            };
            if let Ok(result) = timeout(Duration::from_secs(seconds), put).await {
                // The caller reports an error.
                self.health.succeeded(OPERATION);
                return result;
            }
            // The caller learns of this only after minutes.
            self.health.failed(OPERATION, &silent());
        }
        Err(silent())
    }
}
