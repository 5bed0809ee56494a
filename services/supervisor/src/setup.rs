//! Creates the roster, and applies the options of `up` and `join` to it. A running supervisor acts on the change.

use std::net::IpAddr;
use std::path::Path;

use anyhow::{Context as _, bail, ensure};
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, certificates};
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{ARCHIVE_TO, BACKUPS};
use cluster_client::local::{ca, roster};
use proto::v1::{Roster, RosterServer, SharedSettings};
use tls::authority::Authority;

use crate::args::{ServerArgs, UpArgs};
use crate::network::{self, is_own_address};
use crate::{entry, identity};

const ACME_CA_BYTES_MAX: usize = 16 * 1024;

/// The roster of a new cluster of one server.
pub(crate) fn create(data: &Path, plan: &Plan) -> anyhow::Result<Local> {
    let authority =
        Authority::open_or_create(&certificates(data).join(ca::AUTHORITY), LOCAL_CLUSTER)?;
    let server = new_entry(
        &authority,
        plan,
        &ServerArgs::default(),
        network::main_address(),
    )?;
    let mut local = Local {
        own: server.id.clone(),
        ..Local::default()
    };
    local.machine.has_own_host = true;
    local.roster = Roster {
        id: uuid::Uuid::new_v4().to_string(),
        servers: vec![server],
        settings: Some(SharedSettings {
            voters: plan.replicas.into(),
            ..SharedSettings::default()
        }),
        ..Roster::default()
    };
    Ok(local)
}

/// Makes a setting that names a file independent of the current directory.
pub(crate) fn with_absolute_path(variable: &str, value: String) -> String {
    let is_path = match variable {
        ARCHIVE_TO | BACKUPS => !value.is_empty() && !value.contains("://"),
        _ => {
            ["_CONFIG", "_PUBLIC_TLS", "_SCRATCH_DIR", "_FILE"]
                .iter()
                .any(|end| variable.ends_with(end))
                && Path::new(&value).exists()
        }
    };
    let absolute = std::path::absolute(&value).ok().filter(|_| is_path);
    absolute.map_or(value, |path| path.display().to_string())
}

pub(crate) fn require_tls(plan: &Plan) -> anyhow::Result<()> {
    ensure!(
        !plan.plain,
        "servers always use TLS between them: start without --plain"
    );
    Ok(())
}

/// This server's first entry in a roster. `address` is its host, unless an option gives one.
pub(crate) fn new_entry(
    authority: &Authority,
    plan: &Plan,
    args: &ServerArgs,
    address: IpAddr,
) -> anyhow::Result<RosterServer> {
    let hostname = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let hostname = entry::name(hostname.trim().split('.').next().unwrap_or_default());
    let name = args
        .name
        .clone()
        .or_else(|| hostname.ok())
        .filter(|name| !name.is_empty());
    Ok(RosterServer {
        id: entry::id(authority.pin()),
        name: name.unwrap_or_else(|| "server".to_owned()),
        host: args
            .advertise
            .clone()
            .map_or_else(|| entry::host(&address.to_string()), Ok)?,
        port: plan.server_port().into(),
        public_host: plan.listens_on().to_string(),
        zone: args.zone.clone().unwrap_or_default(),
        authority: authority.certificates().to_owned(),
        ..RosterServer::default()
    })
}

/// Follows a change of the address of a cluster's only server. With several, the others do that.
pub(crate) fn refresh_host(local: &mut Local) {
    let host = local.server().host;
    if is_own_address(&host) && host != "127.0.0.1" {
        local.change_machine(|machine| machine.has_own_host = true);
    } else if local.machine.has_own_host
        && roster::members(&local.roster).len() == 1
        && let Ok(found) = entry::host(&network::main_address().to_string())
    {
        local.change_server(|server| server.host = found);
    }
}

/// Applies the options that describe the server and its cluster.
pub(crate) fn configure(local: &mut Local, args: &UpArgs) -> anyhow::Result<()> {
    let given = &args.server;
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
    let mut others = roster::members(&local.roster)
        .into_iter()
        .filter(|one| one.id != own.id);
    if let Some(other) = others.find(|one| one.name == own.name) {
        bail!(
            "the server at {} already has the name {}",
            other.host,
            other.name
        );
    }
    if given.advertise.is_some() {
        // A restart by systemd is no decision of an operator.
        let takes_over = !args.foreground && local.machine.is_copy;
        local.change_machine(|machine| {
            // Loopback is also what a machine without a network gets, and must stay if it was chosen.
            machine.has_own_host = is_own_address(&own.host) && own.host != "127.0.0.1";
            if takes_over {
                machine.is_copy = false;
                identity::describe(machine);
            }
        });
    }
    let mut settings = roster::settings(&local.roster);
    let before = settings.clone();
    set(&mut settings.leader_zone, &given.leader_zone);
    settings.voters = args.replicas.map_or(settings.voters, u32::from);
    ensure!(
        args.foreground
            || settings.voters >= 3
            || args.replicas.is_none()
            || !roster::has_grown(&local.roster),
        "a cluster that has had several servers needs 3, 5 or 7 voters"
    );
    settings.version += u64::from(settings != before);
    local.roster.settings = Some(settings);
    configure_https(local, given, args.foreground)
}

/// Applies the domain and the options for its CA.
pub(crate) fn configure_https(
    local: &mut Local,
    given: &ServerArgs,
    is_restart: bool,
) -> anyhow::Result<()> {
    let before = roster::settings(&local.roster);
    let mut settings = before.clone();
    set(&mut settings.domain, &given.domain);
    set(&mut settings.acme_directory, &given.acme_directory);
    set(&mut settings.acme_email, &given.acme_email);
    let acme_ca = given.acme_ca.as_deref().map(read_ca).transpose()?;
    set(&mut settings.acme_ca, &acme_ca);
    ensure!(
        given.domain.as_ref().is_none_or(String::is_empty)
            || local.look_up(Kind::Gateway, "public_tls").is_none(),
        "automatic HTTPS cannot be combined with your own certificate: turn one of them \
         off with `chatterbox set public_tls=` or `chatterbox set domain=`"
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
    let retries = has_failed && given.domain.is_some() && !is_restart;
    if retries || settings != before {
        let is_other_ca = settings.acme_directory != before.acme_directory;
        request_certificate(&mut local.roster, is_other_ca);
        if settings != before {
            local.roster.order.get_or_insert_default().failures = 0;
        }
    }
    ensure!(
        given.advertise.as_ref() != Some(&settings.domain),
        "{} will lead to all servers: give --advertise an address or a name of this server alone",
        settings.domain
    );
    settings.version += u64::from(settings != before);
    local.roster.settings = Some(settings);
    Ok(())
}

fn set(field: &mut String, value: &Option<String>) {
    if let Some(value) = value {
        field.clone_from(value);
    }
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
    if path.as_os_str().is_empty() {
        return Ok(String::new());
    }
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
