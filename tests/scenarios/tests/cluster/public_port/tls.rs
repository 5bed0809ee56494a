//! TLS on the public port.

use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rcgen::{CertificateParams, KeyPair};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster, Process, Service, ports, process};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio::time::{Instant, sleep, timeout};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

const TIMEOUT: Duration = Duration::from_secs(20);

/// Writes a new key and certificate, and returns the certificate.
fn issue(into: &Path) -> Result<CertificateDer<'static>> {
    let key = KeyPair::generate()?;
    let certificate = CertificateParams::new(vec!["localhost".to_owned()])?.self_signed(&key)?;
    std::fs::write(into.join("tls.key"), key.serialize_pem())?;
    std::fs::write(into.join("tls.crt"), certificate.pem())?;
    Ok(certificate.der().clone())
}

async fn connect(port: u16, trusted: &CertificateDer<'static>) -> Result<TlsStream<TcpStream>> {
    let mut roots = RootCertStore::empty();
    roots.add(trusted.clone())?;
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let connection = TcpStream::connect(("127.0.0.1", port)).await?;
    let name = ServerName::try_from("localhost")?;
    let connector = TlsConnector::from(Arc::new(config));
    Ok(timeout(TIMEOUT, connector.connect(name, connection)).await??)
}

async fn request(stream: &mut TlsStream<TcpStream>, request: &str) -> Result<String> {
    stream.write_all(request.as_bytes()).await?;
    let mut text = vec![0; 16 * 1024];
    let count = timeout(TIMEOUT, stream.read(&mut text)).await??;
    Ok(String::from_utf8_lossy(&text[..count]).to_lowercase())
}

/// `chatterbox chat` must work with a trusted gateway, and name the setting to change for an
/// untrusted one.
async fn check_chat_in_a_terminal(cluster: &Cluster, port: u16, directory: &Path) -> Result<()> {
    let url = format!("https://localhost:{port}");
    let chat = |trusted: &str| {
        let mut command = Command::new(process::binary("chatterctl")?);
        command
            .args(["chat", "--url", &url, "--name", "bob"])
            .env("SSL_CERT_FILE", directory.join(trusted))
            // As in a container, where nothing can be written.
            .env("XDG_STATE_HOME", "/proc")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .kill_on_drop(true);
        anyhow::Ok(command.spawn()?)
    };
    let other = directory.join("other");
    std::fs::create_dir(&other)?;
    issue(&other)?;
    let mut untrusting = chat("other/tls.crt")?;
    let output = untrusting.stdout.take().context("piped")?;
    let line = timeout(TIMEOUT, BufReader::new(output).lines().next_line()).await??;
    let line = line.context("there was no output")?;
    ensure!(line.contains("SSL_CERT_FILE"), "{line}");
    untrusting.kill().await?;

    let mut bob = chat("tls.crt")?;
    let mut stdin = bob.stdin.take().context("piped")?;
    stdin.write_all(b"hello over TLS\n").await?;
    drop(stdin);
    let ended = timeout(TIMEOUT, bob.wait_with_output()).await??;
    let output = String::from_utf8_lossy(&ended.stdout);
    ensure!(ended.status.success(), "{output}");
    ensure!(
        output.contains("bob stays signed in only until this command exits"),
        "{output}"
    );
    // The program ends after the acknowledgement and may not have printed the message, so another
    // user checks the room.
    let carol = Client::sign_up(&cluster.gateway_urls[0], "carol").await?;
    let history = carol.whole_history(GENERAL).await?;
    let hello = |event: &Value| event.to_string().contains("hello over TLS");
    ensure!(
        history.iter().filter(|event| hello(event)).count() == 1,
        "{output}"
    );
    Ok(())
}

const LIVE: &str = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

/// With a certificate, the port must refuse plain HTTP and send HSTS. A renewed certificate must be
/// used for new connections while old ones continue, and an invalid one must be ignored.
#[tokio::test(flavor = "multi_thread")]
async fn serves_https_and_reloads_certificates() -> Result<()> {
    let directory = tempfile::tempdir()?;
    let first = issue(directory.path())?;
    let cluster = Cluster::start(1).await?;
    let plain = reqwest::get(format!("{}/health/live", cluster.gateway_urls[0])).await?;
    let hsts = plain.headers().get("strict-transport-security");
    ensure!(hsts.is_none(), "HSTS over plain HTTP");
    Client::open_sign_up(&cluster.gateway_urls[0]).await?;

    let port = ports::free();
    let service = Service::gateway("encrypted", port, &cluster.membership_url)
        .env("CHATTERBOX_GATEWAY_PUBLIC_TLS", directory.path().display());
    let mut gateway = Process::start(service, directory.path())?;
    let deadline = Instant::now() + TIMEOUT;
    let mut old = loop {
        match connect(port, &first).await {
            Ok(stream) => break stream,
            Err(error) => ensure!(Instant::now() < deadline, "{error:#}: {}", gateway.output()),
        }
        sleep(Duration::from_millis(50)).await;
    };
    let answer = request(&mut old, LIVE).await?;
    ensure!(answer.starts_with("http/1.1 200"), "{answer}");
    ensure!(
        answer.contains("strict-transport-security: max-age=86400"),
        "{answer}"
    );
    let body = r#"{"cid":"01890a5d-ac96-774b-bcce-b302099a8057","name":"alice"}"#;
    let sign_up = format!(
        "POST /api/v1/sign-up HTTP/1.1\r\nHost: localhost\r\nOrigin: https://localhost\r\n\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    let answer = loop {
        let answer = request(&mut old, &sign_up).await?;
        // The gateway is still starting.
        if !answer.starts_with("http/1.1 5") || Instant::now() > deadline {
            break answer;
        }
        sleep(Duration::from_millis(50)).await;
    };
    ensure!(answer.starts_with("http/1.1 201"), "{answer}");
    ensure!(answer.contains("; secure"), "{answer}");
    let plain = reqwest::get(format!("http://127.0.0.1:{port}/health/live")).await;
    ensure!(plain.is_err(), "plain HTTP was answered: {plain:?}");

    let second = issue(directory.path())?;
    let deadline = Instant::now() + TIMEOUT;
    while let Err(error) = connect(port, &second).await {
        ensure!(Instant::now() < deadline, "{error:#}: {}", gateway.output());
        sleep(Duration::from_millis(100)).await;
    }
    let answer = request(&mut old, LIVE).await?;
    ensure!(answer.starts_with("http/1.1 200"), "{answer}");
    check_chat_in_a_terminal(&cluster, port, directory.path()).await?;
    std::fs::write(directory.path().join("tls.crt"), "nonsense")?;
    // The gateway reports files that are still faulty at the second check.
    let deadline = Instant::now() + TIMEOUT;
    while !gateway.output().contains("cannot be used") {
        ensure!(Instant::now() < deadline, "{}", gateway.output());
        sleep(Duration::from_millis(100)).await;
    }
    connect(port, &second).await?;
    gateway.kill();
    Ok(())
}

/// Browsers refuse an expired certificate without notifying the operator, so the gateway has to.
#[tokio::test(flavor = "multi_thread")]
async fn reports_an_expired_certificate_in_log_and_metrics() -> Result<()> {
    let directory = tempfile::tempdir()?;
    let key = KeyPair::generate()?;
    let mut params = CertificateParams::new(vec!["localhost".to_owned()])?;
    params.not_after = rcgen::date_time_ymd(2020, 1, 1);
    std::fs::write(directory.path().join("tls.key"), key.serialize_pem())?;
    std::fs::write(
        directory.path().join("tls.crt"),
        params.self_signed(&key)?.pem(),
    )?;
    let metrics = format!("127.0.0.1:{}", ports::free());
    let nowhere = format!("http://127.0.0.1:{}", ports::free());
    let service = Service::gateway("expired", ports::free(), &nowhere)
        .env("CHATTERBOX_GATEWAY_METRICS", &metrics)
        .env("CHATTERBOX_GATEWAY_PUBLIC_TLS", directory.path().display());
    let mut gateway = Process::start(service, directory.path())?;
    let deadline = Instant::now() + TIMEOUT;
    let figures = loop {
        if let Ok(answer) = reqwest::get(format!("http://{metrics}/metrics")).await {
            break answer.text().await?;
        }
        ensure!(Instant::now() < deadline, "{}", gateway.output());
        sleep(Duration::from_millis(50)).await;
    };
    let wanted = "chatterbox_gateway_certificate_days_left{certificate=\"public\"} -";
    ensure!(figures.contains(wanted), "{figures}");
    while !gateway.output().contains("the certificate has expired") {
        ensure!(Instant::now() < deadline, "{}", gateway.output());
        sleep(Duration::from_millis(50)).await;
    }
    gateway.kill();
    Ok(())
}
