//! What a fixture stores of an import, of retention and of an erased account.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::time::{Instant, sleep};
use wire::{Account, ask};

use super::make::run_cli;
use super::{EXPORT, SOON};
use crate::slack_export::{BEGIN, SlackExport};
use crate::{Client, Cluster};

/// Returns the imported rooms, which the owner has joined.
pub(super) async fn add(
    cluster: &Cluster,
    programs: Option<&Path>,
    owner: &Account,
) -> Result<Vec<u64>> {
    let mut export = SlackExport::new(cluster.directory().join(EXPORT))?;
    export.person("U1", "Hanna")?;
    export.person("U2", "Ivo")?;
    export.bot("U3", "Tide")?;
    export.channel("C1", "harbour", &["U1", "U2"])?;
    export.channel("C2", "gossip", &["U1", "U2"])?;
    let question = json!({
        "user": "U1",
        "text": "Which berth is free?",
        "edited": {"user": "U1", "ts": format!("{}.000000", BEGIN + 60)},
        "reactions": [{"name": "eyes", "users": ["U2"]}],
        "files": [export.file("F1", "berths.txt", b"Four and five")?, {"id": "F2", "name": "map.pdf", "size": 9}],
    });
    let root = export.message("harbour", question)?;
    export.message(
        "harbour",
        json!({"user": "U1", "text": "Never mind", "thread_ts": root}),
    )?;
    export.message(
        "harbour",
        json!({"user": "U2", "text": "Goes with its author"}),
    )?;
    export.message(
        "gossip",
        json!({"user": "U1", "text": "Goes with its time", "reactions": [{"name": "eyes", "users": ["U1"]}]}),
    )?;
    let import: &[&str] = match programs {
        // COMPAT(1.1): always pass the option, which version 1.1 lacks.
        Some(_) => &["import", "slack"],
        None => &["import", "slack", "--allow-missing"],
    };
    run_cli(cluster, programs, import, export.folder()).await?;

    let base = &cluster.gateway_urls[0];
    let mut client = Client::with(base, owner.clone());
    client.connect().await?;
    let [harbour, gossip] = [
        id_of(&client, "rooms", "harbour").await?,
        id_of(&client, "rooms", "gossip").await?,
    ];
    // Earlier releases cannot give an imported bot a token.
    if programs.is_none() {
        let path = format!(
            "imported-bots/{}/token",
            id_of(&client, "people", "Tide").await?
        );
        ask(
            base,
            &owner.token,
            "POST",
            &path,
            json!({"secret": "i".repeat(40)}),
        )
        .await?;
    }
    // No message that a later test reads may expire before it.
    for (path, body) in [
        ("retention".to_owned(), json!({"days": 36_500})),
        (
            "rooms/1/retention".to_owned(),
            json!({"days": 0, "hold": true}),
        ),
        (
            format!("rooms/{gossip}/retention"),
            json!({"days": 30, "hold": false}),
        ),
    ] {
        ask(base, &owner.token, "PUT", &path, body).await?;
    }
    let erase = format!("people/{}/erase", id_of(&client, "people", "Ivo").await?);
    ask(
        base,
        &owner.token,
        "POST",
        &erase,
        json!({"messages": true}),
    )
    .await?;
    for room in [harbour, gossip] {
        client.join(room).await?;
        let deadline = Instant::now() + SOON;
        while !client
            .whole_history(room)
            .await?
            .iter()
            .any(|event| event["expired"] == true)
        {
            ensure!(
                Instant::now() < deadline,
                "nothing has expired in room {room}"
            );
            sleep(Duration::from_millis(100)).await;
        }
    }
    Ok(vec![harbour, gossip])
}

/// `list`: `rooms` or `people`.
async fn id_of(client: &Client, list: &str, name: &str) -> Result<u64> {
    let answer = client.get(&format!("/api/v1/{list}")).await?;
    let mut entries = answer[list].as_array().into_iter().flatten();
    let found = entries.find(|entry| entry["name"] == name);
    found
        .and_then(|entry| entry["id"].as_u64())
        .with_context(|| format!("{name} in {answer}"))
}
