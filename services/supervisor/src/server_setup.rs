//! Applies the options of `up` and `join` that describe a server or its cluster to the roster. A running
//! supervisor acts on the change.

use std::net::{IpAddr, TcpListener, TcpStream, ToSocketAddrs as _, UdpSocket};
use std::path::Path;
use std::time::Duration;

use crate::servers::entry;
use anyhow::{Context as _, ensure};
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, certificates};
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::{ca, roster};
use proto::v1::{Roster, RosterServer, SharedSettings};
use tls::authority::Authority;

use crate::args::{ServerArgs, UpArgs};
use crate::reach;

/// An address that is reserved for documentation, so only the default route leads to it.
const ELSEWHERE: &str = "192.0.2.1:9";
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const ACME_CA_BYTES_MAX: usize = 16 * 1024;

/// Creates the roster, if an option asks for it, or updates an existing one.
pub(crate) fn apply(data: &Path, plan: &Plan, args: &UpArgs) -> anyhow::Result<()> {
    let exists = server_file::exists(data);
    if !exists && !args.server.is_any_set() {
        return Ok(());
    }
    require_tls(plan)?;
    let known = Local::load(data)?.map(|local| local.server().host);
    if let Some(host) = args
        .server
        .advertise
        .as_ref()
        .filter(|host| known.as_ref() != Some(host))
    {
        require_own_address(host, plan.server_port())?;
    }
    if exists {
        return Local::update(data, |local| configure(local, plan, args));
    }
    let authority = certificates(data).join(ca::AUTHORITY);
    let authority = Authority::open_or_create(&authority, LOCAL_CLUSTER)?;
    let server = new_entry(&authority, plan, &args.server, own_address)?;
    let mut local = Local {
        own: server.id.clone(),
        roster: Roster {
            id: uuid::Uuid::new_v4().to_string(),
            servers: vec![server],
            settings: Some(SharedSettings {
                voters: plan.replicas.into(),
                ..SharedSettings::default()
            }),
            ..Roster::default()
        },
        ..Local::default()
    };
    configure(&mut local, plan, args)?;
    local.save(data)
}

/// Call it before the supervisor starts. A copy of a running server would vote in that server's name.
pub(crate) async fn require_no_twin(data: &Path) -> anyhow::Result<()> {
    let local = Local::load(data)?;
    let Some(server) = local
        .filter(|one| roster::has_grown(&one.roster))
        .map(|one| one.server())
    else {
        return Ok(());
    };
    let answer = cluster_client::servers::ask(&server, Default::default()).await;
    ensure!(
        answer.is_err(),
        "{} is a copy of the server {}, which runs at {}: delete the copy with `chatterbox purge`, and \
         use `chatterbox join` to add a server",
        data.display(),
        server.name,
        server.host
    );
    Ok(())
}

pub(crate) fn require_tls(plan: &Plan) -> anyhow::Result<()> {
    ensure!(
        !plan.plain,
        "servers always use TLS between them: start without --plain"
    );
    Ok(())
}

/// The replicas would restart with a mistyped address, and lose their quorum.
fn require_own_address(host: &str, port: u16) -> anyhow::Result<()> {
    // Fails if the supervisor listens there already.
    let _listener = TcpListener::bind((crate::servers::any_address(), port));
    let mut addresses = format!("{host}:{port}")
        .to_socket_addrs()
        .into_iter()
        .flatten();
    ensure!(
        addresses.any(|address| TcpStream::connect_timeout(&address, CONNECT_TIMEOUT).is_ok()),
        "this server cannot reach itself at {host}:{port}: give --advertise one of its own addresses, \
         or a name that resolves to one"
    );
    Ok(())
}

/// This server's first entry in a roster. `address` finds its IP address, unless an option gives a host.
pub(crate) fn new_entry(
    authority: &Authority,
    plan: &Plan,
    args: &ServerArgs,
    address: impl FnOnce() -> anyhow::Result<IpAddr>,
) -> anyhow::Result<RosterServer> {
    let host = match &args.advertise {
        Some(host) => host.clone(),
        None => entry::host(&address()?.to_string())?,
    };
    let hostname = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let hostname = entry::name(hostname.trim().split('.').next().unwrap_or_default());
    let name = args.name.clone().or_else(|| hostname.ok());
    Ok(RosterServer {
        id: entry::id(authority.pin()),
        name: name
            .filter(|name| !name.is_empty())
            .context("this server has no usable host name: give it a name with --name")?,
        host,
        port: plan.server_port().into(),
        public_host: plan.listens_on().to_string(),
        zone: args.zone.clone().unwrap_or_default(),
        authority: authority.certificates().to_owned(),
        ..RosterServer::default()
    })
}

/// The source address of the default route. Connecting a UDP socket sends no packet.
fn own_address() -> anyhow::Result<IpAddr> {
    let routed = UdpSocket::bind("0.0.0.0:0").and_then(|socket| {
        socket.connect(ELSEWHERE)?;
        Ok(socket.local_addr()?.ip())
    });
    let any = || reach::own_addresses().into_iter().min();
    routed.ok().or_else(any).context(
        "this machine has no network address: give the one that other servers will use with \
         --advertise",
    )
}

fn configure(local: &mut Local, plan: &Plan, args: &UpArgs) -> anyhow::Result<()> {
    let given = &args.server;
    let set = |field: &mut String, value: &Option<String>| {
        if let Some(value) = value {
            field.clone_from(value);
        }
    };
    local.change_server(|server| {
        set(&mut server.host, &given.advertise);
        set(&mut server.name, &given.name);
        set(&mut server.zone, &given.zone);
        set(
            &mut server.public_host,
            &args.host.map(|host| host.to_string()),
        );
    });
    let own = local.server();
    ensure!(!own.name.is_empty(), "--name must not be empty");
    for other in roster::members(&local.roster) {
        ensure!(
            other.id == own.id || (other.name != own.name && other.host != own.host),
            "the server {} at {} already has this name or address",
            other.name,
            other.host
        );
    }
    let before = roster::settings(&local.roster);
    let mut settings = before.clone();
    set(&mut settings.domain, &given.domain);
    set(&mut settings.acme_directory, &given.acme_directory);
    set(&mut settings.acme_email, &given.acme_email);
    let acme_ca = given.acme_ca.as_deref().map(read_ca).transpose()?;
    set(&mut settings.acme_ca, &acme_ca);
    ensure!(
        given.domain.as_ref().is_none_or(String::is_empty) || !plan.https,
        "automatic HTTPS cannot be combined with your own certificate: unset \
         CHATTERBOX_GATEWAY_PUBLIC_TLS, or turn automatic HTTPS off with --domain \"\""
    );
    if settings.domain.is_empty() && !before.domain.is_empty() {
        // Otherwise it would be served again when HTTPS is turned on for another domain.
        let version = local.roster.certificate.take().unwrap_or_default().version + 1;
        local.roster.certificate.get_or_insert_default().version = version;
    }
    let has_failed = local
        .roster
        .order
        .as_ref()
        .is_some_and(|one| one.failures > 0);
    // Repeating the command after a failure tries again at once. A restart by systemd does not.
    let retries = has_failed && given.domain.is_some() && !args.foreground;
    if retries || settings != before {
        let is_other_ca = settings.acme_directory != before.acme_directory;
        request_certificate(&mut local.roster, is_other_ca);
        if settings != before {
            local.roster.order.get_or_insert_default().failures = 0;
        }
    }
    set(&mut settings.leader_zone, &given.leader_zone);
    settings.voters = args.replicas.map_or(settings.voters, u32::from);
    settings.version += u64::from(settings != before);
    local.roster.settings = Some(settings);
    Ok(())
}

/// Ends the wait for the next order. With `renews`, a certificate that is still good is replaced too.
pub fn request_certificate(roster: &mut Roster, renews: bool) {
    let last = roster.order.take().unwrap_or_default();
    roster.order = Some(proto::v1::CertificateOrder {
        version: last.version + 1,
        requested: renews || last.requested,
        failures: last.failures,
        ..Default::default()
    });
}

fn read_ca(path: &Path) -> anyhow::Result<String> {
    let pem = std::fs::read_to_string(path);
    let pem = pem.with_context(|| format!("cannot read --acme-ca {}", path.display()))?;
    let pem = pem.trim_start_matches('\u{feff}');
    ensure!(
        pem.len() <= ACME_CA_BYTES_MAX && !tls::Pin::of_authorities(pem).is_empty(),
        "--acme-ca {} must contain the root certificate of the ACME server in PEM format, in at most \
         16 KiB",
        path.display()
    );
    Ok(pem.to_owned())
}
