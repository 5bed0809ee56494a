//! `chatterbox import` and `chatterbox export` on a running cluster. tests/api has the formats' details.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use scenarios::Cluster;
use scenarios::slack_export::{BEGIN, SlackExport, import};
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::user::{User, assert_fields, column};

const CONTENT: &[u8] = b"Berths four and five\n\xff\x00";

fn sample(folder: &Path) -> Result<SlackExport> {
    let mut export = SlackExport::new(folder.join("slack"))?;
    export.person("U1", "Hanna")?;
    export.person("U2", "Olga")?;
    export.channel("C1", "harbour", &["U1", "U2"])?;
    export.direct("D1", ["U1", "U2"])?;
    let question = json!({
        "user": "U1",
        "text": "Berth 4 &amp; 5, <@U2>?",
        "reactions": [{"name": "eyes", "users": ["U2"]}],
        "files": [export.file("F1", "plan.bin", CONTENT)?],
    });
    let root = export.message("harbour", question)?;
    export.message(
        "harbour",
        json!({"user": "U2", "text": "Taken", "thread_ts": root}),
    )?;
    export.message("D1", json!({"user": "U1", "text": "Between us"}))?;
    Ok(export)
}

/// Checks the thread of [`sample`], as a member of its room reads it.
async fn reads_the_thread(user: &User) -> Result<()> {
    let messages = user.messages(user.id_of("rooms", "harbour").await?).await?;
    let expected = json!({"body": "Berth 4 & 5, @Olga?", "imported": true, "ts": (BEGIN + 1) * 1000, "replies": 1});
    assert_fields(&messages[0], &expected);
    assert_eq!(column(&messages[0]["reactions"], "emoji"), json!(["👀"]));
    assert_fields(
        &messages[1],
        &json!({"body": "Taken", "reply_to": messages[0]["seq"]}),
    );
    let file = messages[0]["files"][0]["id"].as_str().context("a file")?;
    assert_eq!(
        user.connect().await?.file(file).await?.as_deref(),
        Ok(CONTENT)
    );
    Ok(())
}

async fn export(cluster: &Cluster, to: &Path, options: &[&str]) -> Result<Value> {
    let to = to.to_string_lossy();
    let (report, is_done) = cluster
        .ctl_json(&[&["export", &to], options].concat())
        .await?;
    ensure!(is_done, "{report}");
    Ok(report)
}

#[tokio::test(flavor = "multi_thread")]
async fn moves_a_team_in_out_and_in_again() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut slack = sample(folder.path())?;
    let (source, map) = (slack.folder().to_owned(), folder.path().join("map.csv"));
    std::fs::write(&map, "U2,Olga\n")?;
    let map = map.to_string_lossy();
    let chat = Chat::start().await?;
    let run = async |options: &[&str]| {
        import(
            &chat.cluster,
            "slack",
            &source,
            &[&["--map", &map], options].concat(),
        )
        .await
    };
    let contents = json!({"people": 2, "rooms": 2, "messages": 3, "replies": 1, "reactions": 1, "files": 1, "skipped": 0});

    let (report, is_done) = run(&["--dry-run"]).await?;
    assert!(is_done, "{report}");
    assert_fields(&report, &contents);
    let (report, is_whole) = run(&["--check"]).await?;
    assert!(!is_whole && report["added"]["messages"] == 3, "{report}");

    for added in [3, 0] {
        let (report, is_done) = run(&[]).await?;
        assert!(is_done && report["added"]["messages"] == added, "{report}");
        assert_fields(&report, &contents);
    }
    reads_the_thread(&chat.owner).await?;
    let unread = chat.owner.get("unread").await?;
    let rooms = unread["rooms"].as_array().context("rooms")?;
    assert!(
        rooms
            .iter()
            .all(|room| room["unread"].as_u64().unwrap_or(0) == 0),
        "{unread}"
    );

    slack.message(
        "harbour",
        json!({"user": "U1", "text": "From a later export"}),
    )?;
    let (report, is_whole) = run(&["--check"]).await?;
    assert!(!is_whole && report["missing"] == 1, "{report}");
    assert_eq!(run(&[]).await?.0["added"]["messages"], 1);
    let (report, is_whole) = run(&["--check"]).await?;
    assert!(is_whole, "{report}");

    let public = export(&chat.cluster, &folder.path().join("public.zip"), &[]).await?;
    assert_eq!(public["messages"], 3);
    let zip = folder.path().join("all.zip");
    let first = export(&chat.cluster, &zip, &["--private"]).await?;
    let contents = json!({"people": 2, "messages": 4, "replies": 1, "reactions": 1, "files": 1});
    assert_fields(&first, &contents);
    let recorded =
        json!({"action": "exported_all", "detail": first["manifest_sha256"], "by_operator": true});
    assert_fields(&chat.owner.get("audit").await?["entries"][0], &recorded);
    drop(chat);

    let chat = Chat::start().await?;
    std::fs::write(&*map, "olga,Olga\n")?;
    for options in [&["--map", &map][..], &["--map", &map, "--check"]] {
        let (report, is_done) = import(&chat.cluster, "mattermost", &zip, options).await?;
        assert!(is_done, "{report}");
    }
    reads_the_thread(&chat.owner).await?;
    let second = export(
        &chat.cluster,
        &folder.path().join("again.zip"),
        &["--private"],
    )
    .await?;
    assert_fields(&second, &contents);
    assert_eq!(second["rooms"], first["rooms"]);
    Ok(())
}
