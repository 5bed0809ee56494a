//! The ways from the gateway to a program: by a name inside `outgoing_networks`, and through
//! `outgoing_proxy`.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use rustls::pki_types::PrivatePkcs8KeyDer;
use scenarios::client::GENERAL;
use serde_json::json;
use tempfile::NamedTempFile;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_rustls::TlsAcceptor;

use super::super::support::chat::Chat;
use super::super::support::receiver::Receiver;
use super::super::support::user::secret;
use super::run;

/// Only the proxy knows this name.
const OUTSIDE: &str = "program.invalid";
/// More tunnels than a test opens.
const TUNNELS_MAX: usize = 16;

/// A program with TLS on loopback, and a proxy whose tunnels all lead to it.
struct Network {
    program: Receiver,
    tls_port: u16,
    proxy_port: u16,
    /// The head of each request to the proxy.
    tunnels: mpsc::Receiver<String>,
    certificate: NamedTempFile,
}

impl Network {
    async fn start() -> Result<Self> {
        let own = rcgen::generate_simple_self_signed([OUTSIDE.to_owned(), "localhost".to_owned()])?;
        let certificate = NamedTempFile::new()?;
        std::fs::write(&certificate, own.cert.pem())?;
        let key = PrivatePkcs8KeyDer::from(own.signing_key.serialize_der());
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = rustls::ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(vec![own.cert.der().clone()], key.into())?;
        let acceptor = TlsAcceptor::from(Arc::new(config));

        let program = Receiver::start().await?;
        let plain = program.url.replace("http://", "");
        let tls_port =
            serve(move |client| end_tls(client, acceptor.clone(), plain.clone())).await?;
        let (heads, tunnels) = mpsc::channel(TUNNELS_MAX);
        let proxy_port = serve(move |client| tunnel(client, heads.clone(), tls_port)).await?;
        Ok(Self {
            program,
            tls_port,
            proxy_port,
            tunnels,
            certificate,
        })
    }

    async fn start_chat(&self, proxy_host: &str, networks: &str) -> Result<Chat> {
        let proxy = format!("http://ann:hunter%402@{proxy_host}:{}", self.proxy_port);
        let certificate = self.certificate.path().to_str().context("a path")?;
        Chat::start_with(&[
            ("CHATTERBOX_GATEWAY_OUTGOING_NETWORKS", networks),
            ("CHATTERBOX_GATEWAY_OUTGOING_PROXY", &proxy),
            ("SSL_CERT_FILE", certificate),
            ("RUST_LOG", "info"),
            // The C library then asks no name server.
            ("RES_OPTIONS", "attempts:0"),
        ])
        .await
    }

    /// Runs a command, and answers it as the program.
    async fn require_answer(&mut self, chat: &Chat, command: &str) -> Result<()> {
        let running = run(&chat.owner, command);
        let request = self.program.next().await?;
        assert_eq!(request.header("proxy-authorization"), "");
        request.respond(200, &[], "here")?;
        assert_eq!(running.await??["text"], "here", "{command}");
        Ok(())
    }
}

/// Serves each connection to a new port on loopback, until the test ends.
async fn serve<F>(handle: impl Fn(TcpStream) -> F + Send + 'static) -> Result<u16>
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let port = listener.local_addr()?.port();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(handle(client));
        }
    });
    Ok(port)
}

async fn end_tls(client: TcpStream, acceptor: TlsAcceptor, program: String) -> Result<()> {
    let mut client = Box::pin(acceptor.accept(client)).await?;
    copy_bidirectional(&mut client, &mut TcpStream::connect(program).await?).await?;
    Ok(())
}

async fn tunnel(client: TcpStream, heads: mpsc::Sender<String>, port: u16) -> Result<()> {
    let (mut client, mut head) = (BufReader::new(client), String::new());
    while !head.ends_with("\r\n\r\n") && client.read_line(&mut head).await? > 0 {}
    heads.send(head).await?;
    let mut server = TcpStream::connect(("127.0.0.1", port)).await?;
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
    copy_bidirectional(&mut client, &mut server).await?;
    Ok(())
}

async fn register(chat: &Chat, status: u16, command: &str, url: &str) -> Result<()> {
    let hook = json!({"name": command, "command": command, "url": url, "secret": secret()});
    chat.owner
        .expect(status, "POST outgoing-hooks", hook)
        .await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn reaches_names_inside_the_networks_without_the_proxy() -> Result<()> {
    let mut network = Network::start().await?;
    let chat = network.start_chat("127.0.0.1", "127.0.0.1").await?;
    let by_name = network.program.url.replace("127.0.0.1", "localhost");
    register(&chat, 201, "plain", &by_name).await?;
    network.require_answer(&chat, "/plain").await?;
    let with_tls = format!("https://localhost:{}/", network.tls_port);
    register(&chat, 201, "tls", &with_tls).await?;
    network.require_answer(&chat, "/tls").await?;
    assert!(network.tunnels.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_names_of_other_private_addresses_despite_a_proxy() -> Result<()> {
    let network = Network::start().await?;
    let chat = network.start_chat("127.0.0.1", "127.0.0.2").await?;
    let by_name = network.program.url.replace("127.0.0.1", "localhost");
    register(&chat, 400, "plain", &by_name).await?;
    for (command, url) in [
        (
            "private",
            format!("https://localhost:{}/", network.tls_port),
        ),
        ("unknown", format!("http://{OUTSIDE}/")),
    ] {
        register(&chat, 201, command, &url).await?;
        let answer = run(&chat.owner, &format!("/{command}")).await??;
        assert_eq!(answer["failure"], "unreachable", "{url}");
    }
    assert!(network.tunnels.is_empty() && network.program.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn tunnels_through_the_proxy_and_hides_its_password() -> Result<()> {
    let mut network = Network::start().await?;
    // The proxy is outside of these networks.
    let chat = network.start_chat("localhost", "127.0.0.2").await?;
    let url = format!("https://{OUTSIDE}/");
    register(&chat, 201, "outside", &url).await?;
    network.require_answer(&chat, "/outside").await?;
    let head = network.tunnels.try_recv()?;
    assert!(
        head.starts_with(&format!("CONNECT {OUTSIDE}:443 ")),
        "{head}"
    );
    // "ann:hunter@2"
    assert!(head.contains("Basic YW5uOmh1bnRlckAy\r\n"), "{head}");

    let hook = json!({"name": "Listener", "room": GENERAL, "url": url, "secret": secret()});
    chat.owner.expect(201, "POST outgoing-hooks", hook).await?;
    chat.owner.post(GENERAL, "through").await?;
    let request = network.program.next().await?;
    assert!(std::str::from_utf8(&request.body)?.contains("text=through"));
    network.tunnels.try_recv()?;

    let mut logs = String::new();
    for entry in std::fs::read_dir(chat.cluster.directory())? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "log") {
            logs.push_str(&std::fs::read_to_string(path)?);
        }
    }
    assert!(logs.contains("outgoing_proxy=(hidden)"), "{logs}");
    assert!(!logs.contains("hunter"), "{logs}");
    Ok(())
}
