//! Searches the bytes of the replicas' files.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

use super::chat::Chat;
use super::clock::MINUTE_MS;
use super::wait::{Deadline, TIMEOUT};

/// The files below this directory that contain one of the words, in any case, each with that word.
pub(crate) fn files_with<'w>(
    words: &[&'w str],
    directory: &Path,
) -> Result<Vec<(PathBuf, &'w str)>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files_with(words, &path)?);
        } else if !path.ends_with("log.ballast") {
            // The replica may delete a file meanwhile.
            let bytes = fs::read(&path).unwrap_or_default();
            let text = String::from_utf8_lossy(&bytes).to_ascii_lowercase();
            let contained = words
                .iter()
                .filter(|word| text.contains(&word.to_ascii_lowercase()));
            found.extend(contained.map(|word| (path.clone(), *word)));
        }
    }
    Ok(found)
}

impl Chat {
    /// Waits until every replica has each of the words in some file.
    pub(crate) async fn until_stored(&self, words: &[&str]) -> Result<()> {
        let deadline = Deadline::start();
        for replica in &self.cluster.replicas {
            loop {
                let found = files_with(words, &replica.data)?;
                if words
                    .iter()
                    .all(|word| found.iter().any(|one| one.1 == *word))
                {
                    break;
                }
                deadline
                    .retry(&format!("of {words:?} only {found:?}"))
                    .await?;
            }
        }
        Ok(())
    }

    /// Lets the time pass after which deleted texts have left all files, and waits until no file of any
    /// replica has one of the words. It sends no request meanwhile.
    pub(crate) async fn until_wiped(&mut self, words: &[&str]) -> Result<()> {
        // A replica that looks for deletions before it has this one would look again only ten minutes later.
        self.cluster
            .equal_chains(&self.cluster.all(), TIMEOUT)
            .await?;
        self.clock.advance(70 * MINUTE_MS)?;
        let deadline = Deadline::start();
        for replica in &self.cluster.replicas {
            loop {
                let left = files_with(words, &replica.data)?;
                if left.is_empty() {
                    break;
                }
                deadline.retry(&format!("still stored: {left:?}")).await?;
            }
        }
        Ok(())
    }
}
