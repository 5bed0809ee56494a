//! The tokens, webhooks, subscriptions and reminders of a fixture still do their work.

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::upgrade::Outside;
use scenarios::upgrade::{Integrations, until_posted};
use scenarios::{Client, Cluster};
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};
use wire::ask;

use super::SOON;

/// Listens at the stored address. Only then is the gateway allowed to call it, because until then the
/// port may belong to another test.
pub(super) async fn serve(cluster: &mut Cluster, stored: &Integrations) -> Result<Outside> {
    let outside = Outside::at(&stored.address).await?;
    let gateway = &mut cluster.gateways[0];
    gateway.stop(SOON)?;
    for (variable, value) in outside.gateway_settings() {
        gateway.set_env(variable, &value);
    }
    gateway.restart()?;
    cluster.ready(SOON).await?;
    Ok(outside)
}

/// No socket may be open yet: a user who is at the page gets no push notification.
pub(super) async fn work(
    base: &str,
    owner: &Client,
    stored: &Integrations,
    outside: &mut Outside,
) -> Result<()> {
    tokens_authenticate(base, owner, stored).await?;
    tokens_end_with_their_parent(base, &stored.token_chain).await?;
    the_hook_posts(base, owner, stored).await?;
    programs_are_called(base, owner, stored, outside).await?;
    the_subscription_is_notified(base, owner, stored, outside).await?;
    reminders_fire_once(base, owner, stored).await
}

/// The author of the message in the first room that ends with this text.
async fn author_of(owner: &Client, text: &str) -> Result<Value> {
    let history = until_posted(owner, GENERAL, text).await?;
    let has_text = |event: &&Value| {
        event["body"]
            .as_str()
            .is_some_and(|body| body.ends_with(text))
    };
    Ok(history.iter().find(has_text).context("the message")?["author"]["name"].clone())
}

async fn post(base: &str, token: &str, text: &str) -> Result<Value> {
    ask(
        base,
        token,
        "POST",
        "rooms/1/messages",
        json!({"body": text}),
    )
    .await
}

async fn tokens_authenticate(base: &str, owner: &Client, stored: &Integrations) -> Result<()> {
    let request = wire::request(base, &stored.read_token, "GET", "me")?;
    let me: Value = request.send().await?.json().await?;
    ensure!(me["user"]["id"] == owner.user, "the token is answered {me}");
    let written = post(base, &stored.read_token, "beyond its scope").await;
    ensure!(
        written
            .as_ref()
            .is_err_and(|error| error.to_string().contains("403")),
        "a token for reading writes: {written:?}"
    );
    post(base, &stored.bot_token, "beep again").await?;
    ensure!(author_of(owner, "beep again").await? == "Robot");
    Ok(())
}

async fn tokens_end_with_their_parent(base: &str, chain: &[String]) -> Result<()> {
    let Some(parent) = chain.first() else {
        return Ok(());
    };
    for token in chain {
        let status = status_of(base, token).await?;
        ensure!(status == 200, "a token of the chain is answered {status}");
    }
    ask(base, parent, "POST", "sign-out", json!({})).await?;
    let deadline = Instant::now() + SOON;
    for token in chain {
        while status_of(base, token).await? != 401 {
            ensure!(Instant::now() < deadline, "a token outlives its parent");
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}

async fn status_of(base: &str, token: &str) -> Result<u16> {
    let request = wire::request(base, token, "GET", "me")?;
    Ok(request.send().await?.status().as_u16())
}

async fn the_hook_posts(base: &str, owner: &Client, stored: &Integrations) -> Result<()> {
    let request = wire::http().post(format!("{base}{}", stored.hook_path));
    let response = request.json(&json!({"text": "all clear"})).send().await?;
    response.error_for_status()?;
    ensure!(author_of(owner, "all clear").await? == "Alerts");
    Ok(())
}

async fn programs_are_called(
    base: &str,
    owner: &Client,
    stored: &Integrations,
    outside: &mut Outside,
) -> Result<()> {
    post(base, owner.token(), "build it").await?;
    let command = json!({"text": "/deploy it"});
    let answer = ask(base, owner.token(), "POST", "rooms/1/commands", command).await?;
    ensure!(answer["text"] == "answer of /command", "{answer}");
    for (path, text) in [("/hook", "build it"), ("/command", "it")] {
        let form = outside.request(path).await?.form();
        let field = |name| form.get(name).map(String::as_str);
        ensure!(
            field("token") == Some(stored.signing_secret.as_str()),
            "{form:?}"
        );
        ensure!(field("text") == Some(text), "{form:?}");
    }
    ensure!(author_of(owner, "answer of /hook").await? == "Builder");
    Ok(())
}

/// A push service refuses notifications that are signed with another key than the browser was given.
async fn the_subscription_is_notified(
    base: &str,
    owner: &Client,
    stored: &Integrations,
    outside: &mut Outside,
) -> Result<()> {
    post(base, owner.token(), "a rocket").await?;
    let request = outside.request("/push").await?;
    let proof = request.header("authorization").context("a proof")?;
    ensure!(
        proof.ends_with(&format!("k={}", stored.push_key)),
        "{proof}"
    );
    Ok(())
}

/// A new reminder proves that the gateway has looked for due ones since its start.
async fn reminders_fire_once(base: &str, owner: &Client, stored: &Integrations) -> Result<()> {
    let due = json!({"text": "coffee", "at_ms": 1});
    ask(base, owner.token(), "POST", "reminders", due).await?;
    let history = until_posted(owner, stored.reminder_room, "coffee").await?;
    let fired: Vec<_> = history
        .iter()
        .filter_map(|event| event["body"].as_str())
        .collect();
    ensure!(fired == ["⏰ tea", "⏰ coffee"], "{fired:?}");
    let waiting = owner.get("/api/v1/reminders").await?["reminders"].take();
    let is_one = waiting.as_array().is_some_and(|all| all.len() == 1);
    ensure!(is_one && waiting[0]["text"] == "celebrate", "{waiting}");
    Ok(())
}
