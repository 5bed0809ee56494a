//! `chatterbox user` on a running cluster.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::{Client, Cluster, authenticator};
use serde_json::{Value, json};
use wire::{Account, ask};

const TIMEOUT: Duration = Duration::from_secs(40);
const OLD: &str = "forgotten for good";
const NEW: &str = "chosen with the link";

async fn user(cluster: &Cluster, args: &[&str]) -> Result<String> {
    let (output, done) = cluster.ctl(&[&["user"], args].concat()).await?;
    ensure!(done, "{args:?}: {output}");
    Ok(output)
}

async fn refused(cluster: &Cluster, args: &[&str], reason: &str) -> Result<()> {
    let (output, done) = cluster.ctl(&[&["user"], args].concat()).await?;
    ensure!(!done && output.contains(reason), "{args:?}: {output}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_the_only_owner_in_again_although_the_leader_dies() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let gateways = cluster.gateway_urls.clone();
    let base = &gateways[0];
    let owner = Account::sign_up_with(&gateways, "Alice", OLD, TIMEOUT).await?;
    let bob = Account::sign_up(&gateways, "Bob", TIMEOUT).await?;
    let eve = Account::sign_up(&gateways, "Eve", TIMEOUT).await?;
    let person = format!("people/{}", eve.user);
    ask(
        base,
        &owner.token,
        "PATCH",
        &person,
        json!({"active": false}),
    )
    .await?;
    authenticator::add_app(base, &owner.token).await?;

    refused(
        &cluster,
        &["reset-password", "Mallory"],
        "there is no user named",
    )
    .await?;
    refused(&cluster, &["reset-password", "Eve"], "deactivated").await?;
    refused(
        &cluster,
        &["reset-password", "Bob", "--url", "chat"],
        "URL of the web app",
    )
    .await?;
    refused(
        &cluster,
        &["clear-second-factor", "Bob"],
        "two-factor authentication is not set up",
    )
    .await?;
    let listed: Value = serde_json::from_str(&user(&cluster, &["list", "--json"]).await?)?;
    let alice = &listed["users"][0];
    ensure!(
        alice["role"] == "owner" && alice["has_second_factor"] == true,
        "{listed}"
    );
    ensure!(listed["users"][2]["active"] == false, "{listed}");

    let output = user(&cluster, &["reset-password", "alice", "--url", base]).await?;
    ensure!(output.contains("clear-second-factor Alice"), "{output}");
    let start = format!("{base}/#/password/");
    let secret = output.lines().find_map(|line| line.strip_prefix(&start));
    let secret = secret.with_context(|| format!("no link in {output}"))?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.replicas[leader].process.kill();
    let leader = cluster.leader(TIMEOUT).await?;

    // The route is public; a token stands in for the origin that a browser names.
    let link = json!({"link": secret, "password": NEW});
    ask(base, &bob.token, "POST", "sign-in/password", link.clone()).await?;
    let again = ask(base, &bob.token, "POST", "sign-in/password", link).await;
    ensure!(format!("{again:?}").contains("404"), "{again:?}");
    let early = Account::sign_in(&gateways, "Alice", NEW, TIMEOUT).await;
    ensure!(early.is_err_and(|error| error.to_string().contains("second_factor_needed")));
    user(&cluster, &["clear-second-factor", "Alice"]).await?;
    ensure!(
        Account::sign_in(&gateways, "Alice", OLD, TIMEOUT)
            .await
            .is_err()
    );
    let back = Account::sign_in(&gateways, "Alice", NEW, TIMEOUT).await?;
    ensure!(back.user == owner.user);

    user(&cluster, &["make-owner", "Eve"]).await?;
    let table = user(&cluster, &["list"]).await?;
    let last: Vec<&str> = table
        .lines()
        .last()
        .context("a row")?
        .split_whitespace()
        .collect();
    ensure!(last[1..4] == ["Eve", "owner", "yes"], "{table}");
    let audit = Client::with(base, back).get("/api/v1/audit").await?;
    let entries = audit["entries"].as_array().context("entries")?.iter();
    let by_operator = entries.filter(|entry| entry["by_operator"] == true);
    let actions: Vec<&Value> = by_operator.map(|entry| &entry["action"]).collect();
    let expected = [
        "reactivated",
        "role_changed",
        "second_factor_cleared",
        "password_link_created",
    ];
    ensure!(json!(actions) == json!(expected), "{audit}");

    let node = format!("r{}", cluster.status(leader).await?.node);
    let (log, done) = cluster.ctl(&["log", &node, "--decode"]).await?;
    ensure!(
        done && log.contains("restore_access") && log.contains("use_password_link"),
        "{log}"
    );
    ensure!(!log.contains(secret) && !log.contains("argon2"), "{log}");
    Ok(())
}
