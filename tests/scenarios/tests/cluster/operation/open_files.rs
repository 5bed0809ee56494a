//! A gateway raises its limit on open files, and accepts no more connections than fit.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use scenarios::ports;
use scenarios::process::binary;

/// Sends a request, and returns its connection once the response has begun.
fn request(address: &str) -> Result<TcpStream> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(Duration::from_secs(20)))?;
    stream.write_all(b"GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n")?;
    let mut status = [0; 12];
    stream.read_exact(&mut status)?;
    ensure!(&status == b"HTTP/1.1 200");
    Ok(stream)
}

/// Opens more idle and more silent connections than the gateway has files.
fn serves_beside_idle_connections(address: &str) -> Result<()> {
    let deadline = Instant::now() + Duration::from_secs(20);
    while request(address).is_err() {
        ensure!(Instant::now() < deadline, "the gateway did not start");
        std::thread::sleep(Duration::from_millis(20));
    }
    let mut open = Vec::new();
    for _ in 0..300 {
        open.extend([TcpStream::connect(address)?, request(address)?]);
    }
    Ok(())
}

#[test]
fn fits_its_connections_to_the_open_file_limit() -> Result<()> {
    let log = tempfile::NamedTempFile::new()?;
    let address = format!("127.0.0.1:{}", ports::free());
    let mut gateway = Command::new("sh")
        .args(["-c", "ulimit -n 256 && ulimit -Sn 128 && exec \"$0\""])
        .arg(binary("gateway")?)
        .env("CHATTERBOX_GATEWAY_LISTEN", &address)
        .env("CHATTERBOX_GATEWAY_MEMBERSHIP", "http://127.0.0.1:9")
        .env("CHATTERBOX_GATEWAY_HEAD_TIMEOUT_MS", "600000")
        .stdin(Stdio::null())
        .stdout(log.as_file().try_clone()?)
        .stderr(log.as_file().try_clone()?)
        .spawn()?;
    let served = serves_beside_idle_connections(&address);
    gateway.kill()?;
    gateway.wait()?;
    let log = std::fs::read_to_string(log.path())?;
    let notice = "the open file limit is 256, so this gateway accepts only 192 connections";
    ensure!(log.contains(notice), "{log}");
    served
}
