//! The text of a deleted message leaves every file of a replica.

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use serde_json::json;

use super::support::chat::Chat;
use super::support::disk::files_with;
use super::support::wait::Deadline;

const WORD: &str = "xylophonist";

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
    let before = format!("{:?}", files_with(&[WORD], &data)?);
    for file in ["log.db", "state.db", "search.db", "snapshot.db"] {
        ensure!(before.contains(file), "{file} is not among {before}");
    }

    chat.until_wiped(&[WORD]).await?;
    chat.crash().await?;
    chat.owner.wait_for_message(GENERAL, "kept").await?;
    Ok(())
}
