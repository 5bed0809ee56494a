//! HTTPS on a local cluster: `up` and `status` ask the gateway in its own way, and report the days
//! that its certificate has left.

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use rcgen::{CertificateParams, KeyPair};
use scenarios::Local;
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(20);

fn issue(into: &Path, days: i64) -> Result<()> {
    let key = KeyPair::generate()?;
    let mut params = CertificateParams::new(vec!["localhost".to_owned()])?;
    let day = Duration::from_secs(24 * 3600);
    let now = std::time::SystemTime::now();
    let distance = day * u32::try_from(days.abs())?;
    let end = if days < 0 {
        now - distance
    } else {
        now + distance
    };
    params.not_after = end.into();
    std::fs::write(into.join("tls.key"), key.serialize_pem())?;
    std::fs::write(into.join("tls.crt"), params.self_signed(&key)?.pem())?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_the_days_left_of_the_public_certificate_and_keeps_it_at_the_next_start()
-> Result<()> {
    let directory = tempfile::tempdir()?;
    issue(directory.path(), 3)?;
    let setting = directory.path().display().to_string();
    let local = Local::up_with(&[], &[("CHATTERBOX_GATEWAY_PUBLIC_TLS", &setting)]).await?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(
        ok && output.contains("gateway-1 expires in 2 days"),
        "{output}"
    );

    issue(directory.path(), -3)?;
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let (output, ok) = local.run(&["status"]).await?;
        if !ok && output.contains("gateway-1 expired 3 days ago") {
            break;
        }
        ensure!(Instant::now() < deadline, "{output}");
        sleep(Duration::from_millis(200)).await;
    }

    local.run(&["down"]).await?;
    issue(directory.path(), 30)?;
    let (output, ok) = local.run(&["up"]).await?;
    ensure!(ok && output.contains("https://localhost:"), "{output}");
    Ok(())
}
