//! Every process of a local cluster has a port of its own for metrics.

use anyhow::{Result, ensure};
use scenarios::Local;

async fn serves(port: u16, service: &str) -> Result<()> {
    let url = format!("http://127.0.0.1:{port}/metrics");
    let text = reqwest::get(&url).await?.text().await?;
    ensure!(
        text.contains(&format!("chatterbox_{service}_")),
        "{url} is not of a {service}: {text}"
    );
    Ok(())
}

/// The setting of the replicas reaches all of them, and only one could use its port.
#[tokio::test(flavor = "multi_thread")]
async fn counts_ports_up_from_the_setting() -> Result<()> {
    let first = scenarios::ports::block(12);
    let setting = format!("127.0.0.1:{first}");
    let option = (first + 4).to_string();
    let local = Local::up_with(
        &["--metrics", &option],
        &[("CHATTERBOX_REPLICA_METRICS", &setting)],
    )
    .await?;
    for offset in 0..3 {
        serves(first + offset, "replica").await?;
    }
    // `--metrics` numbers all processes: membership, three replicas, the gateway.
    serves(first + 4, "membership").await?;
    serves(first + 8, "gateway").await?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(
        ok && output.contains(&format!("r2 127.0.0.1:{}", first + 1)),
        "{output}"
    );
    Ok(())
}
