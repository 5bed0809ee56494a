//! A gateway raises its limit on open files, and warns if it is too low for its connections.

use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use scenarios::ports;
use scenarios::process::binary;

/// Starts a gateway after `ulimit`, and returns its log and its limits.
fn start_with(ulimit: &str) -> Result<(String, String)> {
    let directory = tempfile::tempdir()?;
    let path = directory.path().join("log");
    let log = std::fs::File::create(&path)?;
    let mut gateway = Command::new("sh")
        .args(["-c", &format!("ulimit {ulimit} && exec \"$0\"")])
        .arg(binary("gateway")?)
        .env(
            "CHATTERBOX_GATEWAY_LISTEN",
            format!("127.0.0.1:{}", ports::free()),
        )
        .env("CHATTERBOX_GATEWAY_MEMBERSHIP", "http://127.0.0.1:9")
        .env("CHATTERBOX_GATEWAY_CONNECTIONS", "900")
        .stdin(Stdio::null())
        .stdout(log.try_clone()?)
        .stderr(log)
        .spawn()?;
    let deadline = Instant::now() + Duration::from_secs(20);
    let mut text = String::new();
    // The line after the warning.
    while !text.contains("NO TLS") && Instant::now() < deadline {
        std::thread::sleep(Duration::from_millis(20));
        text = std::fs::read_to_string(&path)?;
    }
    let limits = std::fs::read_to_string(format!("/proc/{}/limits", gateway.id()));
    gateway.kill()?;
    gateway.wait()?;
    ensure!(text.contains("NO TLS"), "{text}");
    Ok((text, limits?))
}

#[test]
fn raises_the_limit_on_open_files_or_warns() -> Result<()> {
    let (log, limits) = start_with("-Sn 256")?;
    ensure!(!log.contains("the open file limit is"), "{log}");
    let files = limits
        .lines()
        .find(|line| line.starts_with("Max open files"));
    let files: Vec<&str> = files.unwrap_or_default().split_whitespace().collect();
    ensure!(files.len() > 4 && files[3] == files[4], "{limits}");

    let (log, _) = start_with("-n 256")?;
    let warning = "the open file limit is 256, but connections=900 needs 1100";
    ensure!(log.matches(warning).count() == 1, "{log}");
    Ok(())
}
