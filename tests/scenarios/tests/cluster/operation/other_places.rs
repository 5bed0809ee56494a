//! Commands find a local cluster by its addresses, and from another directory they name what is
//! missing instead of reporting that the chat is down.

use anyhow::{Result, ensure};
use scenarios::Local;
use scenarios::process::{binary, chatterctl, run};
use tokio::process::Command;

#[tokio::test(flavor = "multi_thread")]
async fn finds_the_certificate_or_names_what_is_missing() -> Result<()> {
    let local = Local::up().await?;
    let [membership, replica] = local.services();
    let url = format!("http://{membership}");
    for args in [
        ["status", "--membership", &url],
        ["status", "--replica", &replica],
        ["log", &replica, "--decode"],
        ["log", "r1", "--json"],
    ] {
        let (output, ok) = local.run(&args).await?;
        ensure!(ok, "{args:?}: {output}");
    }
    // Without the data directory there is no certificate.
    let option = format!("--data {}", local.data());
    for args in [
        vec!["status", "--membership", &url],
        vec!["status", "--replica", &replica],
        vec!["node", "list", "--membership", &url],
        vec!["log", &replica],
    ] {
        let (output, ok) = chatterctl(&args).await?;
        ensure!(!ok, "{args:?} succeeded without a certificate: {output}");
        for words in ["uses TLS", "--tls", &option] {
            ensure!(output.contains(words), "{args:?}: {words}: {output}");
        }
    }
    let elsewhere = tempfile::tempdir()?;
    for command in [vec!["status"], vec!["kill", "r1"], vec!["logs"]] {
        let mut program = Command::new(binary("chatterctl")?);
        program.current_dir(elsewhere.path()).args(&command);
        let (text, ok) = run(program.env_remove("CHATTERBOX_DATA")).await?;
        // Another cluster may respond at the default port.
        let found_another = command == ["status"] && ok;
        ensure!(
            found_another || text.contains(&option),
            "{command:?}: {text}"
        );
    }
    Ok(())
}
