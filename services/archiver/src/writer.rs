//! Encrypts and stores segments and chunks.

use std::time::Duration;

use anyhow::bail;
use archive::encryption::Recipients;
use bytes::Bytes;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::layout::names::{Checksum, Name, checksum};
use crate::layout::timeline::Timeline;

/// The timeout of each attempt. The first one replaces a dead connection soon, and the last one
/// suffices for a slow connection.
const TIMEOUT_SECONDS: [u64; 3] = [5, 20, 120];

#[derive(Clone)]
pub(crate) struct Writer {
    pub(crate) timeline: Timeline,
    pub(crate) recipients: Recipients,
}

impl Writer {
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
        for seconds in TIMEOUT_SECONDS {
            if let Ok(result) = timeout(
                Duration::from_secs(seconds),
                store.put(&path, ciphertext.clone()),
            )
            .await
            {
                return result;
            }
        }
        bail!("{store} does not respond")
    }
}
