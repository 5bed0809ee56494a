//! `chatterbox reset-password` on a running cluster.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::{Client, Cluster};
use wire::Account;

const TIMEOUT: Duration = Duration::from_secs(40);

#[tokio::test(flavor = "multi_thread")]
async fn lets_the_only_owner_in_again() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let gateways = &cluster.gateway_urls;
    let owner = Account::sign_up_with(gateways, "Alice", "forgotten for good", TIMEOUT).await?;
    Account::sign_up(gateways, "Bob", TIMEOUT).await?;
    for (name, reason) in [("Bob", "not an owner"), ("Eve", "no active account")] {
        let (output, done) = cluster.ctl(&["reset-password", name]).await?;
        ensure!(!done && output.contains(reason), "{output}");
    }

    let (output, done) = cluster.ctl(&["reset-password", "alice"]).await?;
    ensure!(done, "{output}");
    let password = output.lines().nth(1).context("a password")?;
    let old = Account::sign_in(gateways, "Alice", "forgotten for good", TIMEOUT).await;
    ensure!(old.is_err(), "the old password still works");
    let again = Account::sign_in(gateways, "Alice", password, TIMEOUT).await?;
    ensure!(again.user == owner.user);
    let client = Client::with(&gateways[0], again);
    let audit = client.get("/api/v1/audit?action=password_reset").await?;
    let entry = &audit["entries"][0];
    ensure!(entry["author"]["id"] == 0, "{audit}");
    ensure!(entry["user"]["name"] == "Alice", "{audit}");
    Ok(())
}
