//! Another authority for a running cluster, as docs/operate/tls.md describes it.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::process::chatterctl;
use scenarios::{Client, Local};
use tokio::time::{Instant, sleep};

/// The supervisor renews certificates within ten seconds.
const TIMEOUT: Duration = Duration::from_secs(40);
/// The services read their files every two seconds.
const READ_INTERVAL: Duration = Duration::from_secs(4);

const ROLES: [&str; 4] = ["membership", "replica", "gateway", "operator"];

/// Waits until all services trust exactly the authorities in `expected`.
async fn wait_until_trusted(local: &Local, expected: &str) -> Result<()> {
    let deadline = Instant::now() + TIMEOUT;
    let is_trusted = |role: &&str| {
        let found = fs::read_to_string(local.tls().join(role).join("ca.crt"));
        found.is_ok_and(|text| text == expected)
    };
    while !ROLES.iter().all(is_trusted) {
        ensure!(
            Instant::now() < deadline,
            "the certificates were not renewed"
        );
        sleep(Duration::from_millis(100)).await;
    }
    sleep(READ_INTERVAL).await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn replaces_the_authority_of_a_running_cluster() -> Result<()> {
    let local = Local::up().await?;
    let mut alice = Client::sign_up(&local.gateway(), "alice").await?;
    let new = local.sibling("new");
    let directory = new.display().to_string();
    let made = chatterctl(&["ca", "ensure", "--dir", &directory, "--cluster", "local"]).await?;
    ensure!(made.1, "{}", made.0);
    let own = local.tls().join("ca");
    let read = |directory: &Path| fs::read_to_string(directory.join("ca.crt"));
    let (before, after) = (read(&own)?, read(&new.join("ca"))?);

    let both = format!("{before}{after}");
    fs::write(own.join("ca.crt"), &both)?;
    wait_until_trusted(&local, &both).await?;
    fs::copy(new.join("ca/ca.key"), own.join("ca.key"))?;
    let both = format!("{after}{before}");
    fs::write(own.join("ca.crt"), &both)?;
    wait_until_trusted(&local, &both).await?;
    fs::write(own.join("ca.crt"), &after)?;
    wait_until_trusted(&local, &after).await?;
    alice.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(ok && !output.contains("to do"), "{output}");

    // A key that was forgotten is reported at once, not when the certificates expire.
    fs::write(own.join("ca.crt"), &before)?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(ok, "the chat still works: {output}");
    for words in ["cannot be renewed", "copy the matching key there"] {
        ensure!(output.contains(words), "{words}: {output}");
    }
    let stopped = local.run(&["down"]).await?;
    ensure!(stopped.1, "{}", stopped.0);
    let (output, ok) = local.run(&["up"]).await?;
    ensure!(ok && output.contains("WARNING"), "{output}");
    Ok(())
}
