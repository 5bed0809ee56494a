//! Goal: only clients with a valid certificate of the right authority, cluster and role are
//! accepted, and certificates can be replaced while connections are open. Method: real servers and
//! clients on loopback.

#![allow(clippy::expect_used, reason = "tests may panic")]

use std::path::{Path, PathBuf};
use std::time::Duration;

use tls::access::Table;
use tls::authority::{Authority, PEERS_FILE};
use tls::{Identity, Mutual, Role};
use tokio::net::TcpListener;
use tokio::time::{Instant, sleep};
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Code, Status};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

const HOUR: Duration = Duration::from_secs(3600);
/// The files are polled every two seconds.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(10);

struct Certificates {
    directory: tempfile::TempDir,
}

impl Certificates {
    fn new() -> Self {
        Self {
            directory: tempfile::tempdir().expect("directory"),
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Issues a certificate from an authority that is created at first use.
    fn issue(&self, authority: &str, cluster: &str, role: Role, valid: Duration) -> PathBuf {
        let into = self.path(&format!("{authority}-{cluster}-{role}"));
        self.issue_into(authority, cluster, role, valid, &into);
        into
    }

    fn issue_into(&self, authority: &str, cluster: &str, role: Role, valid: Duration, into: &Path) {
        let authority =
            Authority::open_or_create(&self.path(authority), cluster).expect("authority");
        let identity = Identity::new(cluster, role).expect("name");
        authority.issue(&identity, valid, into).expect("issued");
    }
}

/// Only replicas may watch; all roles may check.
const ACCESS: Table = &[
    ("grpc.health.v1.Health/Watch", &[Role::Replica]),
    ("grpc.health.v1.Health/Check", &Role::ALL),
];

async fn serve(tls: &Mutual) -> Endpoint {
    let (_, health) = tonic_health::server::health_reporter();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("bound"));
    let server = Server::builder()
        .layer(tls.access(ACCESS))
        .add_service(health);
    tokio::spawn(server.serve_with_incoming(tls.incoming(listener)));
    Endpoint::from_shared(url)
        .expect("a URL")
        .connect_timeout(Duration::from_secs(30))
}

async fn check(channel: Channel) -> Result<(), Status> {
    let request = HealthCheckRequest::default();
    HealthClient::new(channel).check(request).await.map(drop)
}

/// Connects and sends a request. The error contains all causes.
async fn call(tls: &Mutual, endpoint: &Endpoint, to: &'static [Role]) -> Result<(), String> {
    let describe = |error: &dyn std::error::Error| {
        let mut text = error.to_string();
        let mut cause = error.source();
        while let Some(next) = cause {
            text.push_str(&format!(": {next}"));
            cause = next.source();
        }
        text
    };
    let channel = tls.connect(endpoint, to).await.map_err(|e| describe(&e))?;
    check(channel).await.map_err(|status| describe(&status))
}

#[tokio::test]
async fn connects_only_services_of_one_cluster() {
    let certificates = Certificates::new();
    let server = certificates.issue("ca", "one", Role::Replica, HOUR);
    let server = Mutual::start(&server, Role::Replica).expect("server");
    let endpoint = serve(&server).await;
    let load = |directory: PathBuf| Mutual::load(&directory, &Role::ALL).expect("client");
    let gateway = load(certificates.issue("ca", "one", Role::Gateway, HOUR));
    call(&gateway, &endpoint, &[Role::Replica])
        .await
        .expect("same cluster");

    let plain = call(&Mutual::plain(), &endpoint, &[Role::Replica]).await;
    plain.expect_err("without a certificate");
    let wrong = load(certificates.issue("other", "one", Role::Gateway, HOUR));
    let error = call(&wrong, &endpoint, &[Role::Replica])
        .await
        .expect_err("another authority");
    assert!(error.contains("invalid peer certificate"), "{error}");
    // Both clusters trust this authority.
    let foreign = load(certificates.issue("ca", "two", Role::Gateway, HOUR));
    let error = call(&foreign, &endpoint, &[Role::Replica])
        .await
        .expect_err("another cluster");
    assert!(error.contains("expected cluster two"), "{error}");
    call(&gateway, &endpoint, &[Role::Replica])
        .await
        .expect("still serves");
}

#[tokio::test]
async fn enforces_roles_of_client_and_server() {
    let certificates = Certificates::new();
    let server = certificates.issue("ca", "one", Role::Replica, HOUR);
    let server = Mutual::start(&server, Role::Replica).expect("server");
    let endpoint = serve(&server).await;
    for role in Role::ALL {
        let client = certificates.issue("ca", "one", role, HOUR);
        let client = Mutual::start(&client, role).expect("client");
        let channel = client
            .connect(&endpoint, &[Role::Replica])
            .await
            .expect("connected");
        check(channel.clone()).await.expect("allowed for all roles");
        let watched = HealthClient::new(channel)
            .watch(HealthCheckRequest::default())
            .await;
        match watched {
            Ok(_) => assert_eq!(role, Role::Replica),
            Err(status) => {
                assert_ne!(role, Role::Replica);
                assert_eq!(status.code(), Code::PermissionDenied);
                let wanted = format!("{role} of one may not call grpc.health.v1.Health/Watch");
                assert_eq!(status.message(), wanted);
            }
        }
        let error = call(&client, &endpoint, &[Role::Membership])
            .await
            .expect_err("a server with another role");
        assert!(
            error.contains("replica of one, expected role membership"),
            "{error}"
        );
    }
}

#[tokio::test]
async fn reports_unusable_files_at_start() {
    let certificates = Certificates::new();
    let gateway = certificates.issue("ca", "one", Role::Gateway, HOUR);
    let error_of = |directory: &Path, role| {
        Mutual::start(directory, role)
            .expect_err("refused")
            .to_string()
    };
    let wrong = error_of(&gateway, Role::Replica);
    assert!(
        wrong.contains("belongs to gateway of one, expected replica"),
        "{wrong}"
    );
    let missing = error_of(&certificates.path("nowhere"), Role::Replica);
    assert!(
        missing.contains("ca.crt") && missing.contains("No such file"),
        "{missing}"
    );
    // The key of another certificate.
    let other = certificates.issue("ca", "one", Role::Replica, HOUR);
    std::fs::copy(other.join(tls::KEY_FILE), gateway.join(tls::KEY_FILE)).expect("copied");
    let pair = error_of(&gateway, Role::Gateway);
    assert!(pair.contains("do not match"), "{pair}");
    let expired = certificates.issue("ca", "one", Role::Operator, Duration::ZERO);
    // A certificate is valid until the end of its last second.
    sleep(Duration::from_secs(2)).await;
    let expired = error_of(&expired, Role::Operator);
    assert!(expired.contains("xpired"), "{expired}");
    assert!(
        Mutual::start(Path::new(""), Role::Replica)
            .expect("plain")
            .identity()
            .is_none()
    );
}

/// A client whose certificate expires while it runs cannot open new connections.
#[tokio::test]
async fn refuses_an_expired_certificate() {
    let certificates = Certificates::new();
    let server = certificates.issue("ca", "one", Role::Replica, HOUR);
    let server = Mutual::start(&server, Role::Replica).expect("server");
    let endpoint = serve(&server).await;
    let short = Duration::from_secs(3);
    let client = certificates.issue("ca", "one", Role::Gateway, short);
    let client = Mutual::start(&client, Role::Gateway).expect("client");
    call(&client, &endpoint, &[Role::Replica])
        .await
        .expect("in time");
    // Waits for the expiry, which only real time brings.
    sleep(short + Duration::from_secs(2)).await;
    let error = call(&client, &endpoint, &[Role::Replica])
        .await
        .expect_err("too late");
    assert!(error.contains("CertificateExpired"), "{error}");
}

/// Authority and certificates are replaced while a connection is open. That connection continues,
/// and new ones use the new certificates.
#[tokio::test]
async fn replaces_certificates_without_a_restart() {
    let certificates = Certificates::new();
    let server_files = certificates.issue("old", "one", Role::Replica, HOUR);
    let client_files = certificates.issue("old", "one", Role::Gateway, HOUR);
    let server = Mutual::start(&server_files, Role::Replica).expect("server");
    let client = Mutual::start(&client_files, Role::Gateway).expect("client");
    let endpoint = serve(&server).await;
    let open = client
        .connect(&endpoint, &[Role::Replica])
        .await
        .expect("connected");
    check(open.clone()).await.expect("open");

    // An invalid file changes nothing.
    let key = server_files.join(tls::KEY_FILE);
    let before = std::fs::read(&key).expect("a key");
    std::fs::write(&key, "nonsense").expect("written");
    sleep(RELOAD_TIMEOUT / 2).await;
    call(&client, &endpoint, &[Role::Replica])
        .await
        .expect("the previous one stays in use");
    std::fs::write(&key, before).expect("written");

    certificates.issue_into("new", "one", Role::Replica, HOUR, &server_files);
    let deadline = Instant::now() + RELOAD_TIMEOUT;
    while call(&client, &endpoint, &[Role::Replica]).await.is_ok() {
        assert!(
            Instant::now() < deadline,
            "the server still has the old certificate"
        );
        sleep(Duration::from_millis(100)).await;
    }
    check(open.clone())
        .await
        .expect("the open connection continues");
    certificates.issue_into("new", "one", Role::Gateway, HOUR, &client_files);
    let deadline = Instant::now() + RELOAD_TIMEOUT;
    while let Err(error) = call(&client, &endpoint, &[Role::Replica]).await {
        assert!(
            Instant::now() < deadline,
            "the client still has the old one: {error}"
        );
        sleep(Duration::from_millis(100)).await;
    }
    check(open).await.expect("the open connection continues");
}

/// Connections without a handshake do not delay other clients.
#[tokio::test]
async fn serves_while_idle_connections_are_open() {
    let certificates = Certificates::new();
    let server = certificates.issue("ca", "one", Role::Replica, HOUR);
    let server = Mutual::start(&server, Role::Replica).expect("server");
    let endpoint = serve(&server).await;
    let client = certificates.issue("ca", "one", Role::Gateway, HOUR);
    let client = Mutual::start(&client, Role::Gateway).expect("client");
    let authority = endpoint.uri().authority().expect("host:port").to_string();
    let mut idle = Vec::new();
    for _ in 0..100 {
        idle.push(
            tokio::net::TcpStream::connect(&authority)
                .await
                .expect("connected"),
        );
    }
    call(&client, &endpoint, &[Role::Replica])
        .await
        .expect("served");
    // A server that waited for these handshakes would have closed one before it served the client.
    for connection in idle {
        let connection = connection.into_std().expect("a non-blocking socket");
        let open = connection.peek(&mut [0]).expect_err("still open");
        assert_eq!(open.kind(), std::io::ErrorKind::WouldBlock);
    }
}

/// Each end has its own CA. Whichever end stops trusting the other, the open connection ends.
#[tokio::test]
async fn ends_open_connections_when_a_ca_is_no_longer_trusted() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio_stream::StreamExt as _;

    let run = async |distrusting: &str| {
        let certificates = Certificates::new();
        let authority = |name: &str| {
            Authority::open_or_create(&certificates.path(name), "one").expect("authority")
        };
        let trust = |name: &str, peers: &str| {
            let file = authority(name).directory().join(PEERS_FILE);
            std::fs::write(file, peers).expect("written");
            let identity = Identity::new("one", Role::Replica).expect("name");
            let into = certificates.path(&format!("{name}-replica"));
            let issued = authority(name).ensure(&identity, HOUR, &into);
            (issued.expect("ensured"), into)
        };
        let start = |name: &str, other: &str| {
            let (_, directory) = trust(name, authority(other).certificates());
            Mutual::start(&directory, Role::Replica).expect("loaded")
        };
        let (server, client) = (start("server", "client"), start("client", "server"));
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("bound").to_string();
        let mut incoming = server.incoming(listener);
        let mut sender = client.open(&address, &[Role::Replica]).await.expect("open");
        let mut receiver = incoming.next().await.expect("one").expect("accepted");
        let mut exchange = async || {
            sender.write_u8(1).await?;
            sender.flush().await?;
            receiver.read_u8().await
        };
        exchange().await.expect("both trust each other");

        let (issued, _) = trust(distrusting, "");
        assert!(!issued, "a change of the peers needs no new certificate");
        let deadline = Instant::now() + RELOAD_TIMEOUT;
        let error = loop {
            match exchange().await {
                Ok(_) => assert!(Instant::now() < deadline, "the connection stays open"),
                Err(error) => break error,
            }
            sleep(Duration::from_millis(50)).await;
        };
        assert_eq!(error.to_string(), "the peer's CA is no longer trusted");
    };
    tokio::join!(Box::pin(run("server")), Box::pin(run("client")));
}
