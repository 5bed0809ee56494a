//! What an operator should know besides the state of the replicas: supervisor, certificates, and
//! whether this command asked the right place in the right way.

use std::path::Path;
use std::time::Duration;

use crate::local::ca;
use crate::local::plan::certificates;
use crate::local::state::elsewhere;
use serde::Serialize;
use tls::Role;
use tls::authority::Authority;
use tokio::time::timeout;

use crate::remote;

/// Remaining days below which a certificate is reported. The built-in authority renews with 30 days
/// left; the alerts in docker/observe use the same limit.
const DAYS_MIN: i64 = 7;

const PROBE_TIMEOUT: Duration = Duration::from_millis(700);

/// The field names are those of the JSON output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Issue {
    pub message: String,
    pub remedy: String,
    /// Whether `status` exits with 1 because of it.
    pub severe: bool,
}

/// Replaces the error of a request by its reason, if the process at `address` expects TLS or plain
/// text. The error itself would be about HTTP/2 frames.
pub async fn explain(address: &str, error: anyhow::Error) -> anyhow::Error {
    match wrong_encryption(address, &format!("{error:#}")).await {
        Some(Issue {
            message, remedy, ..
        }) => anyhow::anyhow!("{message}: {remedy}"),
        None => error,
    }
}

/// Something that failed alike on a majority. The chat goes on, so it is not severe.
pub(super) fn bug(text: &str) -> Issue {
    Issue {
        message: format!("bug: {text}"),
        remedy: "please report it: docs/runbooks/bug.md".to_owned(),
        severe: false,
    }
}

/// A local cluster whose supervisor died.
pub(super) fn no_supervisor() -> Issue {
    Issue {
        message:
            "no supervisor is running: a process that exits is not restarted, and certificates \
             are not renewed"
                .to_owned(),
        remedy: "chatterbox up, which adopts the running processes without downtime".to_owned(),
        severe: true,
    }
}

/// The archiver of a local cluster is waiting for its restart.
pub(super) fn no_archiver() -> Issue {
    Issue {
        message: "the archiver has exited, so new messages are not archived".to_owned(),
        remedy: "chatterbox logs archiver".to_owned(),
        severe: false,
    }
}

/// The certificate that this command needs cannot be used.
pub(super) fn unusable_certificate(error: &str) -> Issue {
    Issue {
        message: format!("cannot query the replicas: {error}"),
        remedy: "docs/runbooks/certificate-ends.md".to_owned(),
        severe: true,
    }
}

/// Certificates of a local cluster that expire, and an authority that cannot renew them.
pub(super) fn of_local_certificates(data: &Path) -> Vec<Issue> {
    let directory = certificates(data);
    let mut issues = Vec::new();
    if let Err(error) = Authority::check(&directory.join(ca::AUTHORITY)) {
        issues.push(Issue {
            message: format!("the internal TLS certificates cannot be renewed: {error}"),
            remedy: "docs/operate/tls.md, \"Rotate the CA\"".to_owned(),
            severe: false,
        });
    }
    let expiry = Role::ALL.map(|role| tls::expiry(&ca::role_directory(&directory, role)));
    let expiry = expiry.into_iter().flatten();
    let days = expiry
        .map(|found| found.certificate.min(found.authority))
        .min();
    let remedy = "the supervisor renews them within ten seconds, or logs why it cannot: \
                  chatterbox logs supervisor";
    issues.extend(days.and_then(|days| expiring("an internal TLS certificate", days, remedy)));
    issues
}

/// The certificate for browsers.
pub(super) fn of_public_certificate(gateway: &str, days: i64) -> Option<Issue> {
    let remedy = "with automatic HTTPS, run `chatterbox server renew`; otherwise get a new certificate from \
                  its issuer and replace tls.crt and tls.key; no restart is needed";
    expiring(
        &format!("the public certificate of {gateway}"),
        days,
        remedy,
    )
}

/// The certificate that this command uses.
pub(super) fn of_own_certificate() -> Option<Issue> {
    let days = remote::certificate_days_left()?;
    let remedy =
        "chatterbox ca ensure, then copy each role's directory to the machines with that role";
    expiring("this command's certificate", days, remedy)
}

fn expiring(certificate: &str, days: i64, remedy: &str) -> Option<Issue> {
    let message = match days {
        DAYS_MIN.. => return None,
        0 => format!("{certificate} expires today"),
        1 => format!("{certificate} expires in 1 day"),
        2.. => format!("{certificate} expires in {days} days"),
        -1 => format!("{certificate} has expired: new connections fail"),
        _ => format!(
            "{certificate} expired {} ago: new connections fail",
            crate::terminal::counted(-1 - days, "day", "days")
        ),
    };
    Some(Issue {
        message,
        remedy: remedy.to_owned(),
        severe: days < 0,
    })
}

/// No cluster was named, so the default address was asked, and nothing responds there.
pub(super) fn wrong_place(data: &Path, address: &str) -> Issue {
    let data = data.display();
    Issue {
        message: format!("there is no local cluster in {data}, and nothing responds at {address}"),
        remedy: format!(
            "specify the data directory with --data, or the address with --membership{}",
            elsewhere()
        ),
        severe: true,
    }
}

/// Why a process that listens at `address` did not respond to this command, but with `error`.
pub(super) async fn wrong_encryption(address: &str, error: &str) -> Option<Issue> {
    let uses_tls = timeout(PROBE_TIMEOUT, tls::uses_tls(address))
        .await
        .ok()?
        .ok()?;
    let (message, remedy) = match (uses_tls, remote::has_certificate()) {
        (true, false) => (
            "uses TLS, and this command has no certificate",
            format!(
                "specify the operator certificate's directory with --tls, or the local \
                 cluster's data directory with --data{}",
                elsewhere()
            ),
        ),
        // One that is overloaded fails in other ways.
        (true, true) if error.contains("certificate") || error.contains("alert") => (
            "rejects this command's certificate, or uses a certificate from another CA",
            "specify that cluster's operator certificate with --tls".to_owned(),
        ),
        (false, true) => (
            "uses plain text, but this command has a certificate",
            "omit --tls, and unset CHATTERBOX_TLS".to_owned(),
        ),
        (true, true) | (false, false) => return None,
    };
    Some(Issue {
        message: format!("{address} {message}"),
        remedy,
        severe: true,
    })
}

#[cfg(test)]
mod tests {
    use crate::local::ca;

    use super::{expiring, of_local_certificates};

    #[test]
    fn reports_days_left_and_fails_after_expiry() {
        let report = |days| {
            let issue = expiring("it", days, "renew")?;
            Some((issue.message, issue.severe))
        };
        for (days, expected) in [
            (7, None),
            (6, Some(("it expires in 6 days", false))),
            (0, Some(("it expires today", false))),
            (-1, Some(("it has expired: new connections fail", true))),
            (
                -4,
                Some(("it expired 3 days ago: new connections fail", true)),
            ),
        ] {
            let expected = expected.map(|(message, severe)| (message.to_owned(), severe));
            assert_eq!(report(days), expected, "{days}");
        }
    }

    /// Otherwise the operator would notice after 60 days, when no certificate can be renewed.
    #[test]
    fn reports_an_authority_whose_key_does_not_match() {
        let directory = tempfile::tempdir().expect("directory");
        let (data, other) = (directory.path(), directory.path().join("other"));
        let day = std::time::Duration::from_secs(24 * 3600);
        ca::ensure(&data.join("tls"), "local", day * 90).expect("made");
        ca::ensure(&other, "local", day).expect("made");
        assert_eq!(of_local_certificates(data), []);
        std::fs::copy(other.join("ca/ca.crt"), data.join("tls/ca/ca.crt")).expect("copied");
        let issues = of_local_certificates(data);
        assert!(
            issues.len() == 1 && issues[0].message.contains("copy the matching key there"),
            "{issues:?}"
        );
        std::fs::copy(other.join("ca/ca.key"), data.join("tls/ca/ca.key")).expect("copied");
        ca::ensure(&data.join("tls"), "local", day * 3).expect("renewed");
        let issues = of_local_certificates(data);
        assert!(
            issues[0].message.contains("expires in 2 days"),
            "{issues:?}"
        );
    }
}
