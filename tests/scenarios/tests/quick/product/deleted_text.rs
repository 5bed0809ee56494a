//! The text of a deleted message leaves every file of a replica.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use serde_json::json;

use super::support::chat::Chat;
use super::support::clock::MINUTE_MS;
use super::support::wait::Deadline;

const WORD: &str = "xylophonist";

/// The files below this directory that contain the word.
fn files_with(word: &str, directory: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files_with(word, &path)?);
        } else if !path.ends_with("log.ballast") {
            // The replica may delete a file meanwhile.
            let bytes = fs::read(&path).unwrap_or_default();
            found.extend(
                String::from_utf8_lossy(&bytes)
                    .contains(word)
                    .then_some(path),
            );
        }
    }
    Ok(found)
}

#[tokio::test(flavor = "multi_thread")]
async fn removes_a_deleted_text_from_all_files_within_seventy_minutes() -> Result<()> {
    let mut chat = Chat::start().await?;
    let data = chat.cluster.replicas[0].data.clone();
    // Longer than a page, so that it also leaves free pages behind.
    let seq = chat
        .owner
        .post(GENERAL, &format!("{WORD} ").repeat(500))
        .await?;
    chat.owner.post(GENERAL, "kept").await?;
    let deadline = Deadline::start();
    let search = format!("search?q={WORD}");
    while !chat.owner.get(&search).await?.to_string().contains(WORD) {
        deadline.retry("the message is not found").await?;
    }
    let backups = tempfile::tempdir()?;
    let into = backups.path().display().to_string();
    let (said, is_made) = chat.cluster.ctl(&["backup", "--into", &into]).await?;
    ensure!(is_made, "{said}");
    let delete = json!({"t": "delete", "room": GENERAL, "seq": seq});
    chat.owner.connect().await?.change(delete).await?;
    let before = format!("{:?}", files_with(WORD, &data)?);
    for file in ["log.db", "state.db", "search.db", "snapshot.db"] {
        ensure!(before.contains(file), "{file} is not among {before}");
    }

    chat.clock.advance(70 * MINUTE_MS)?;
    let deadline = Deadline::start();
    loop {
        let left = files_with(WORD, &data)?;
        if left.is_empty() {
            break;
        }
        deadline.retry(&format!("the text is in {left:?}")).await?;
    }
    chat.crash().await?;
    chat.owner.wait_for_message(GENERAL, "kept").await?;
    Ok(())
}
