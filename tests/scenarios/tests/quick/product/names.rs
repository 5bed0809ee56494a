//! An ambiguous name is an error, and an id means exactly one room or person.

use anyhow::Result;
use scenarios::client::GENERAL;
use scenarios::process::binary;
use scenarios::slack_bot::SlackBot;
use scenarios::slack_export::{SlackExport, import};
use serde_json::json;
use tokio::process::Command;

use super::support::chat::Chat;
use super::support::program::Program;
use super::support::user::{User, column, secret};
use super::support::wait::Deadline;

async fn create_room(creator: &User, name: &str, private: bool, invited: &User) -> Result<u64> {
    let room = creator
        .over_socket(json!({"t": "create", "name": name, "private": private}))
        .await?;
    creator
        .over_socket(json!({"t": "invite", "room": room, "user": invited.id}))
        .await?;
    Ok(room)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_cannot_divert_posts_by_naming_a_room() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, bob, account) = (
        &chat.owner,
        chat.member("Bob").await?,
        chat.bot("Grafana").await?,
    );
    let bot = SlackBot::new(&chat.gateway.url, &account.token);
    let post = |channel: &str| {
        bot.attempt(
            "chat.postMessage",
            json!({"channel": channel, "text": "slack"}),
        )
    };
    let program = binary("chatterbox")?;
    let send = |room: &str| {
        Command::new(&program)
            .args(["send", "--room", room, "cli"])
            .env("CHATTERBOX_URL", &chat.gateway.url)
            .env("CHATTERBOX_TOKEN", &account.token)
            .output()
    };
    let alerts = create_room(owner, "alerts", true, &account).await?;
    assert_eq!(post("#alerts").await?["ok"], true);

    let (id, slack_id) = (alerts.to_string(), format!("C{alerts:08}"));
    let mut decoys = Vec::new();
    for name in ["Alerts", &id, &slack_id, &format!("G{id}")] {
        decoys.push(create_room(&bob, name, false, &account).await?);
    }
    let rejected = post("#alerts").await?;
    assert_eq!(rejected["error"], "ambiguous_name_use_id");
    assert!(rejected.to_string().contains(&slack_id), "{rejected}");
    let deadline = Deadline::start();
    while owner.get("bots").await?["bots"][0]["troubles"][0]["kind"] != "ambiguous_name" {
        deadline.retry("admins see no report").await?;
    }
    assert_eq!(post(&format!("G{id}")).await?["error"], rejected["error"]);
    let rejected = send("#alerts").await?;
    assert_eq!(rejected.status.code(), Some(1));
    assert!(String::from_utf8(rejected.stderr)?.contains("use one of the ids"));

    assert_eq!(post(&format!("#{slack_id}")).await?["ok"], true);
    assert!(send(&format!("id:{id}")).await?.status.success());
    assert_eq!(owner.texts(alerts).await?, json!(["slack", "slack", "cli"]));
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("room.html");
    chat.cluster
        .ctl(&[
            "export",
            &file.to_string_lossy(),
            "--private",
            "--room",
            &id,
        ])
        .await?;
    assert!(std::fs::read_to_string(file)?.contains("alerts"));

    // An id that the bot can no longer use does not become a name.
    account
        .over_socket(json!({"t": "leave", "room": alerts}))
        .await?;
    assert_eq!(post(&slack_id).await?["error"], "channel_not_found");
    assert!(!send(&format!("id:{id}")).await?.status.success());
    for decoy in decoys {
        assert_eq!(bob.texts(decoy).await?, json!([]));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn integrations_mention_exactly_the_person_with_the_id() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, ann, account) = (
        &chat.owner,
        chat.member("Ann").await?,
        chat.bot("Desk").await?,
    );
    chat.member("Ann 2").await?;
    chat.member("U00000999").await?;
    owner
        .over_socket(json!({"t": "invite", "room": GENERAL, "user": account.id}))
        .await?;
    let text = format!("<@U{:08}> 2 tickets <@U00000999>", ann.id);
    let payload = json!({"channel": "general", "text": text, "response_type": "in_channel"});

    let bot = SlackBot::new(&chat.gateway.url, &account.token);
    bot.call("chat.postMessage", payload.clone()).await?;
    let secret = secret();
    let hook = json!({"name": "Hook", "room": GENERAL, "secret": secret});
    owner.expect(201, "POST hooks", hook).await?;
    let url = format!("{}/hooks/{secret}", chat.gateway.url);
    assert_eq!(chat.gateway.post(&url, payload.clone()).await?, "200 ok");
    let mut echo = Program::register(&chat, json!({"name": "Echo", "command": "/echo"})).await?;
    let run = owner.expect(200, "POST rooms/1/commands", json!({"text": "/echo"}));
    tokio::try_join!(run, async { echo.next(&chat).await?.reply(&payload) })?;

    let mentions = column(&owner.messages(GENERAL).await?, "mentions");
    assert_eq!(mentions, json!([[ann.id], [ann.id], [ann.id]]));
    let history = bot
        .call("conversations.history", json!({"channel": "general"}))
        .await?;
    let text = text.replace("<@U00000999>", "@U00000999");
    assert_eq!(
        column(&history["messages"], "text"),
        json!([text, text, text])
    );

    // The command's bot now shares a room with Ann, but must not reveal her in another room.
    let lab = create_room(owner, "lab", true, &account).await?;
    let route = format!("POST rooms/{lab}/commands");
    let run = owner.expect(200, &route, json!({"text": "/echo"}));
    let text = format!("@Ann <@{}> <@{}>", ann.id, owner.id);
    let payload = json!({"text": text, "response_type": "in_channel"});
    tokio::try_join!(run, async { echo.next(&chat).await?.reply(&payload) })?;
    let message = &owner.messages(lab).await?[0];
    assert_eq!(message["mentions"], json!([owner.id]));
    let body = format!("@Ann @¦{}¦ @{}¦", ann.id, owner.name);
    assert_eq!(message["body"], body.replace('¦', "\u{2063}"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_mention_keeps_its_person_through_an_export() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut slack = SlackExport::new(folder.path().join("slack"))?;
    for (id, name) in [("U1", "Ann"), ("U2", "Ben"), ("U3", "Ann")] {
        slack.person(id, name)?;
    }
    slack.channel("C1", "harbour", &["U1", "U2"])?;
    slack.message(
        "harbour",
        json!({"user": "U2", "text": "<@U1> 2 tickets are open, <@U3>"}),
    )?;
    let mut source = slack.folder().to_owned();
    for format in ["slack", "mattermost"] {
        let chat = Chat::start().await?;
        let owner = &chat.owner;
        let (report, is_done) = import(&chat.cluster, format, &source, &[]).await?;
        assert!(is_done, "{report}");
        let room = owner.id_of("rooms", "harbour").await?;
        owner
            .over_socket(json!({"t": "join", "room": room}))
            .await?;
        assert_eq!(
            owner.texts(room).await?,
            json!(["@Ann\u{2063} 2 tickets are open, @Ann 2"])
        );
        let (first, second) = (
            owner.id_of("people", "Ann").await?,
            owner.id_of("people", "Ann 2").await?,
        );
        let reader = SlackBot::new(
            &chat.gateway.url,
            &owner.token_with_scope("read").await?.token,
        );
        let history = reader
            .call("conversations.history", json!({"channel": "harbour"}))
            .await?;
        assert_eq!(
            history["messages"][0]["text"],
            format!("<@U{first:08}> 2 tickets are open, <@U{second:08}>")
        );
        source = folder.path().join(format!("from-{format}.zip"));
        chat.cluster
            .ctl(&["export", &source.to_string_lossy()])
            .await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_import_mentions_a_renamed_account_by_its_new_name() -> Result<()> {
    let (chat, folder) = (Chat::start().await?, tempfile::tempdir()?);
    let ann = chat.member("Ann").await?;
    let mut slack = SlackExport::new(folder.path().join("slack"))?;
    slack.person("U1", "Ann")?;
    slack.channel("C1", "harbour", &["U1"])?;
    let map = folder.path().join("map.csv");
    std::fs::write(&map, "U1,Ann\n")?;
    let map = map.to_string_lossy();
    for options in [&["--map", &map][..], &[]] {
        slack.message("harbour", json!({"user": "U1", "text": "<@U1>"}))?;
        import(&chat.cluster, "slack", slack.folder(), options).await?;
        ann.call("PATCH me", json!({"name": "Anna"})).await?;
    }
    let room = ann.id_of("rooms", "harbour").await?;
    assert_eq!(ann.texts(room).await?, json!(["@Ann", "@Anna"]));
    let (report, is_whole) = import(&chat.cluster, "slack", slack.folder(), &["--check"]).await?;
    assert!(is_whole, "{report}");
    Ok(())
}
