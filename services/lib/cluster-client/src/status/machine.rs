//! The problems that only a server's own machine can see. Its supervisor reports them to the other servers.

use std::io::ErrorKind;
use std::net::{SocketAddr, UdpSocket};
use std::path::Path;

use tls::Role;
use tls::authority::Authority;

use super::issues::{self, Issue, expiring};
use crate::backup::{daily, disk};
use crate::local::kind::Kind;
use crate::local::plan::certificates;
use crate::local::server_file::Local;
use crate::local::state::State;
use crate::local::{ca, roster};
use crate::terminal::bytes;

/// With less, a replica cannot even start.
const FULL_BYTES: u64 = 1 << 20;

/// How problems name a server. A cluster that is only for this computer needs no name.
pub(super) fn name_of(local: Option<&Local>) -> String {
    let shared = local.filter(|local| roster::is_shared(&local.roster));
    shared.map_or_else(|| "this server".to_owned(), |local| local.server().name)
}

/// For a server whose processes run.
pub fn issues(data: &Path, state: &State, local: Option<&Local>) -> Vec<Issue> {
    let name = name_of(local);
    let mut issues = Vec::from_iter(of_disk(data, &name));
    if !state.plan.plain {
        issues.extend(of_certificates(data, &name));
    }
    if let Some(directory) = local.and_then(|local| local.look_up(Kind::Gateway, "public_tls"))
        && let Some(gateway) = state.processes_of(Kind::Gateway).next()
    {
        issues.extend(issues::of_public_certificate_in(
            gateway.shown_name(),
            &directory,
        ));
    }
    if state
        .processes_of(Kind::Archiver)
        .any(|one| one.pid.is_none())
    {
        issues.push(Issue::new(
            format!("archiver:{name}"),
            format!("the archiver of {name} has exited, so new messages are not archived"),
            format!("run `chatterbox logs archiver` on {name}"),
        ));
    }
    if let Ok(error) = std::fs::read_to_string(daily::error_file(data)) {
        issues.push(Issue::new(
            format!("backup-failed:{name}"),
            format!("the last backup of {name} has failed: {error}"),
            format!(
                "remove the cause, and run `chatterbox backup` on {name} (docs/operate/backup.md)"
            ),
        ));
    }
    issues.extend(local.and_then(|local| of_metrics(local, &name)));
    issues
}

/// Metrics at an address that the machine no longer has.
fn of_metrics(local: &Local, name: &str) -> Option<Issue> {
    let lost = |kind: Kind| {
        let address: SocketAddr = local.look_up(kind, "metrics")?.parse().ok()?;
        let error = UdpSocket::bind((address.ip(), 0)).err()?;
        (error.kind() == ErrorKind::AddrNotAvailable).then_some((kind.program(), address))
    };
    let lost: Vec<(&str, SocketAddr)> = Kind::SERVICES.into_iter().filter_map(lost).collect();
    let ip = lost.first()?.1.ip();
    let assignments: Vec<String> = lost
        .iter()
        .map(|(service, address)| format!("{service}.metrics=127.0.0.1:{}", address.port()))
        .collect();
    Some(Issue::new(
        format!("metrics:{name}"),
        format!("{name} serves no metrics at {ip}, because it does not have that address"),
        format!(
            "run `chatterbox set {}` on {name}, or use its new address if Prometheus runs elsewhere",
            assignments.join(" ")
        ),
    ))
}

pub(super) fn no_supervisor(name: &str) -> Issue {
    let message = format!(
        "no supervisor is running on {name}: a process that exits is not restarted, and certificates are not renewed"
    );
    let remedy = "run `chatterbox up`, which adopts the running processes without downtime";
    Issue::new(format!("supervisor:{name}"), message, remedy).severe(true)
}

pub(super) const FREE_SPACE: &str = "free some space (never delete log.db*), or enlarge the volume; \
    Chatterbox then recovers by itself (docs/runbooks/disk-full.md)";

fn of_disk(data: &Path, name: &str) -> Option<Issue> {
    let (free, reserve) = disk::free_and_reserve(data)?;
    let message = match free {
        _ if free >= reserve => return None,
        ..FULL_BYTES => format!("the disk of {name} is full"),
        _ => format!("the disk of {name} has only {} left", bytes(free)),
    };
    Some(Issue::new(format!("disk-full:{name}"), message, FREE_SPACE))
}

/// Certificates that expire, and an authority that cannot renew them.
fn of_certificates(data: &Path, name: &str) -> Vec<Issue> {
    let directory = certificates(data);
    let mut issues = Vec::new();
    if let Err(error) = Authority::check(&directory.join(ca::AUTHORITY)) {
        issues.push(Issue::new(
            format!("authority:{name}"),
            format!("the internal TLS certificates of {name} cannot be renewed: {error}"),
            "follow \"Rotate the CA\" in docs/operate/tls.md",
        ));
    }
    let expiry = Role::ALL.map(|role| tls::expiry(&ca::role_directory(&directory, role)));
    let days = expiry
        .into_iter()
        .flatten()
        .map(|found| found.certificate.min(found.authority))
        .min();
    let remedy = "the supervisor renews them within ten seconds, or `chatterbox logs supervisor` shows why it cannot";
    let (id, subject) = (
        format!("internal-certificate:{name}"),
        format!("an internal TLS certificate of {name}"),
    );
    issues.extend(days.and_then(|days| expiring(&id, &subject, days, remedy)));
    issues
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Otherwise the operator would notice after 60 days, when no certificate can be renewed.
    #[test]
    fn reports_an_authority_whose_key_does_not_match() {
        let directory = tempfile::tempdir().expect("directory");
        let (data, other) = (directory.path(), directory.path().join("other"));
        let day = std::time::Duration::from_secs(24 * 3600);
        ca::ensure(&data.join("tls"), "local", day * 90).expect("made");
        ca::ensure(&other, "local", day).expect("made");
        assert_eq!(of_certificates(data, "a"), []);
        std::fs::copy(other.join("ca/ca.crt"), data.join("tls/ca/ca.crt")).expect("copied");
        let issues = of_certificates(data, "a");
        assert!(
            issues.len() == 1 && issues[0].message.contains("copy the matching key there"),
            "{issues:?}"
        );
        std::fs::copy(other.join("ca/ca.key"), data.join("tls/ca/ca.key")).expect("copied");
        ca::ensure(&data.join("tls"), "local", day * 3).expect("renewed");
        let issues = of_certificates(data, "a");
        assert!(
            issues[0].message.contains("expires in 2 days"),
            "{issues:?}"
        );
    }
}
