//! Where a periodic check continues after a restart.
//!
//! A bookmark is not synced. If it is lost or unreadable, the check starts from the beginning.

use std::path::{Path, PathBuf};

#[derive(Debug)]
pub(crate) struct Bookmark(PathBuf);

impl Bookmark {
    pub(crate) fn new(data: &Path, check: &str) -> Self {
        Self(data.join(format!("{check}.position")))
    }

    pub(crate) async fn load<const N: usize>(&self) -> Option<[u64; N]> {
        let path = self.0.clone();
        let text = tokio::task::spawn_blocking(move || std::fs::read_to_string(path));
        let text = text.await.ok()?.ok()?;
        // Without the line break, the last number may be incomplete.
        let numbers = text
            .strip_suffix('\n')?
            .split(' ')
            .map(|one| one.parse().ok());
        numbers.collect::<Option<Vec<u64>>>()?.try_into().ok()
    }

    pub(crate) async fn save<const N: usize>(&self, position: [u64; N]) {
        let path = self.0.clone();
        let text = position.map(|number| number.to_string()).join(" ") + "\n";
        let written = tokio::task::spawn_blocking(move || std::fs::write(path, text)).await;
        if let Ok(Err(error)) = written {
            tracing::debug!(%error, "cannot save the position of a check");
        }
    }
}
