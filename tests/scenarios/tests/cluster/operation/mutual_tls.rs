//! Mutual TLS between the services of a local cluster, as `chatterbox up` starts it: clients
//! without a suitable certificate are refused, and certificates can be replaced under load.

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use proto::v1::admin_client::AdminClient;
use proto::v1::heartbeat_request::Kind;
use proto::v1::membership_client::MembershipClient;
use proto::v1::peer_client::PeerClient;
use proto::v1::{
    BackupRequest, GetServersRequest, GetStatusRequest, HeartbeatRequest, ReplicaHeartbeat,
    SetDrainingRequest,
};
use scenarios::client::GENERAL;
use scenarios::process::chatterctl;
use scenarios::{Client, Local, Reply};
use tls::authority::Authority;
use tls::tunnel::Tunnel;
use tls::{Identity, Mutual, Role};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};
use tonic::Code;
use tonic::transport::Endpoint;

const TIMEOUT: Duration = Duration::from_secs(40);
const HOUR: Duration = Duration::from_secs(3600);

fn endpoint(address: &str) -> Result<Endpoint> {
    Ok(Endpoint::from_shared(format!("http://{address}"))?)
}

fn membership_of(local: &Local) -> Result<Endpoint> {
    endpoint(&local.services()[0])
}

fn replica_of(local: &Local) -> Result<Endpoint> {
    endpoint(&local.services()[1])
}

/// A client with a certificate of `authority`, a directory below that of the cluster.
fn client_of(local: &Local, authority: &str, cluster: &str, role: Role) -> Result<Mutual> {
    let authority = Authority::open_or_create(&local.tls().join(authority), cluster)?;
    let into = local.sibling(&format!("{cluster}-{role}"));
    authority.issue(&Identity::new(cluster, role)?, HOUR, &into)?;
    Ok(Mutual::load(&into, &[role])?)
}

fn refused<T>(call: &str, answer: Result<T, tonic::Status>) -> Result<()> {
    match answer {
        Err(status) if status.code() == Code::PermissionDenied => Ok(()),
        Err(status) => bail!("{call}: {status}"),
        Ok(_) => bail!("{call}: not refused"),
    }
}

/// A tunnel leads only a gateway to another voter, which checks the gateway's own certificate.
async fn check_tunnels(local: &Local) -> Result<()> {
    let through = |role, node| -> Result<_> {
        let via = local.services()[1].clone();
        let client = client_of(local, "ca", "local", role)?;
        let channel = client.connect_through(&replica_of(local)?, Tunnel { via, node });
        Ok(AdminClient::new(channel))
    };
    let mut admin = through(Role::Gateway, 2)?;
    ensure!(
        admin
            .get_status(GetStatusRequest::default())
            .await?
            .get_ref()
            .node
            == 2
    );
    refused("a backup", admin.backup(BackupRequest::default()).await)?;
    for (role, node) in [(Role::Operator, 2), (Role::Gateway, 1), (Role::Gateway, 99)] {
        let status = through(role, node)?
            .get_status(GetStatusRequest::default())
            .await;
        ensure!(status.is_err(), "a {role} got a tunnel to r{node}");
    }
    Ok(())
}

/// A gateway's certificate must permit only the methods that gateways need.
async fn check_permissions_of_a_gateway(local: &Local) -> Result<()> {
    let gateway = client_of(local, "ca", "local", Role::Gateway)?;
    let replica = gateway
        .connect(&replica_of(local)?, &[Role::Replica])
        .await?;
    let mut admin = AdminClient::new(replica.clone());
    admin.get_status(GetStatusRequest::default()).await?;
    refused("a backup", admin.backup(BackupRequest::default()).await)?;
    let stream = tokio_stream::iter(Vec::new());
    refused(
        "a peer's stream",
        PeerClient::new(replica).exchange(stream).await,
    )?;
    let mut direct = gateway.open(&local.services()[1], &[Role::Replica]).await?;
    direct.write_all(b"chatterbox-peer/1\n").await?;
    direct.shutdown().await?;
    let mut answer = Vec::new();
    // The replica ends the connection without TLS's closing message, which is an error here.
    let _ = timeout(TIMEOUT, direct.read_to_end(&mut answer)).await?;
    let answer = String::from_utf8_lossy(&answer);
    ensure!(
        answer.contains("may not call chatterbox.v1.Peer/Exchange"),
        "a direct connection: {answer}"
    );
    let channel = gateway
        .connect(&membership_of(local)?, &[Role::Membership])
        .await?;
    let mut membership = MembershipClient::new(channel);
    let servers = membership
        .get_servers(GetServersRequest {})
        .await?
        .into_inner();
    let drain = SetDrainingRequest {
        node: 1,
        draining: true,
    };
    refused("a drain", membership.set_draining(drain).await)?;
    let beat = HeartbeatRequest {
        cluster_id: servers.cluster_id,
        kind: Some(Kind::Replica(ReplicaHeartbeat::default())),
    };
    refused("a replica's heartbeat", membership.heartbeat(beat).await)?;
    let log = local.log("r1")?;
    ensure!(
        log.contains("rejected a call that the client's role does not allow"),
        "the log of r1 does not report it"
    );

    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_clients_without_a_suitable_certificate() -> Result<()> {
    let local = Local::up().await?;
    let clients = [
        ("without TLS", Mutual::plain()),
        (
            "with a certificate of another authority",
            client_of(&local, "another", "local", Role::Operator)?,
        ),
        (
            "with a certificate of another cluster",
            client_of(&local, "ca", "elsewhere", Role::Operator)?,
        ),
    ];
    for (description, client) in clients {
        let status = async {
            let channel = client.connect(&replica_of(&local)?, &Role::ALL).await?;
            let status = AdminClient::new(channel)
                .get_status(GetStatusRequest::default())
                .await;
            anyhow::Ok(status?)
        };
        ensure!(
            status.await.is_err(),
            "a replica answers a client {description}"
        );
        let servers = async {
            let channel = client.connect(&membership_of(&local)?, &Role::ALL).await?;
            let servers = MembershipClient::new(channel)
                .get_servers(GetServersRequest {})
                .await;
            anyhow::Ok(servers?)
        };
        ensure!(
            servers.await.is_err(),
            "membership answers a client {description}"
        );
    }
    for name in ["r1", "membership"] {
        let log = local.log(name)?;
        ensure!(
            log.contains("rejected a connection"),
            "the log of {name} does not report it"
        );
    }

    check_permissions_of_a_gateway(&local).await?;
    check_tunnels(&local).await?;
    let data = local.data();
    let (output, done) = chatterctl(&["node", "list", "--data", &data]).await?;
    ensure!(
        done,
        "`--data` does not provide the certificate of an operator: {output}"
    );
    let url = format!("http://127.0.0.1:{}", local.port + 1);
    let (output, done) = chatterctl(&["node", "list", "--membership", &url]).await?;
    ensure!(
        !done,
        "membership answers chatterctl without a certificate: {output}"
    );
    Ok(())
}

async fn issue_all(local: &Local) -> Result<()> {
    let directory = local.tls().display().to_string();
    for role in Role::ALL {
        let args = [
            "ca",
            "issue",
            "--dir",
            &directory,
            "--cluster",
            "local",
            "--role",
            role.name(),
        ];
        let (output, done) = chatterctl(&args).await?;
        ensure!(done, "{output}");
    }
    Ok(())
}

fn all_use_the_new_certificate(local: &Local) -> Result<bool> {
    for name in ["membership", "r1", "r2", "r3", "gateway-1"] {
        if !local.log(name)?.contains("a new certificate is in use") {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Sends a message and returns its number in the room.
async fn send(alice: &mut Client, body: String, sent: &mut Vec<String>) -> Result<u64> {
    let Reply::Ack { seq, .. } = alice.send_until_acked(GENERAL, &body, TIMEOUT).await? else {
        bail!("{body} was refused");
    };
    sent.push(body);
    Ok(seq)
}

/// The answer of a port to an HTTP request in plain text; `None` if the port is closed.
async fn plain_answer(port: u16) -> Result<Option<Vec<u8>>> {
    let Ok(mut stream) = TcpStream::connect(("127.0.0.1", port)).await else {
        return Ok(None);
    };
    // The port may close the connection before everything is written.
    let _ = stream
        .write_all(b"GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
        .await;
    let mut answer = vec![0; 64];
    let read = timeout(TIMEOUT, stream.read(&mut answer)).await?;
    answer.truncate(read.unwrap_or(0));
    Ok(Some(answer))
}

/// Of all ports of a local cluster, only the public one may answer without a certificate.
#[tokio::test(flavor = "multi_thread")]
async fn only_the_public_port_answers_without_a_certificate() -> Result<()> {
    let local = Local::up().await?;
    let (mut open, mut answers) = (Vec::new(), Vec::new());
    // The ports of the gateway and of membership, and from the eleventh on those of the replicas.
    for port in local.port..local.port + 14 {
        let Some(answer) = plain_answer(port).await? else {
            continue;
        };
        open.push(port - local.port);
        let head = String::from_utf8_lossy(&answer[..answer.len().min(12)]);
        println!("port +{}: {head:?}", port - local.port);
        if head.starts_with("HTTP/") {
            answers.push(port - local.port);
        } else {
            // Either nothing or a TLS alert.
            ensure!(matches!(answer.first(), None | Some(0x15)), "{answer:?}");
        }
    }
    ensure!(answers == [0], "ports +{answers:?} answer");
    for expected in [0, 1, 11, 12, 13] {
        ensure!(open.contains(&expected), "only ports +{open:?} are open");
    }
    Ok(())
}

/// A replica is killed after the change, so that connections are made with the new certificates.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_certificates_under_load_without_losing_messages() -> Result<()> {
    let local = Local::up().await?;
    let data = local.data();
    let mut alice = Client::sign_up(&local.gateway(), "alice").await?;
    let mut sent = Vec::new();
    let mut last = 0;
    let (mut issued, mut killed) = (false, false);
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let body = format!("message {}", sent.len());
        last = last.max(send(&mut alice, body, &mut sent).await?);
        if sent.len() == 50 {
            issue_all(&local).await?;
            issued = true;
        }
        let due = issued && !killed && sent.len() % 20 == 0;
        if due && all_use_the_new_certificate(&local)? {
            let (output, done) = chatterctl(&["kill", "r2", "--data", &data]).await?;
            ensure!(done, "{output}");
            killed = true;
        }
        // Waits until the restarted process has loaded its certificate.
        if killed
            && local
                .log("r2")?
                .matches("mutual TLS between the services")
                .count()
                > 1
        {
            break;
        }
        ensure!(
            Instant::now() < deadline,
            "not all services use the new certificate after {TIMEOUT:?}"
        );
        sleep(Duration::from_millis(2)).await;
    }
    for number in 0..100 {
        last = last.max(send(&mut alice, format!("at the end {number}"), &mut sent).await?);
    }
    let mut bob = Client::sign_up(&local.gateway(), "bob").await?;
    bob.read_to(GENERAL, last, TIMEOUT).await?;
    let (output, equal) = chatterctl(&["verify", "--data", &data]).await?;
    ensure!(equal, "{output}");
    alice.read_to(GENERAL, last, TIMEOUT).await?;
    let bodies = alice.bodies(GENERAL);
    let of_alice: Vec<&String> = bodies.iter().filter(|body| sent.contains(body)).collect();
    ensure!(
        of_alice == sent.iter().collect::<Vec<_>>(),
        "{} of {}",
        of_alice.len(),
        sent.len()
    );
    Ok(())
}
