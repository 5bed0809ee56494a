//! A problem with its cause and remedy. Also finds those of this command: whether it has asked the right place in the
//! right way.

use std::path::Path;
use std::time::Duration;

use crate::local::state::elsewhere;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use crate::remote;

/// Remaining days below which a certificate is reported. The built-in authority renews with 30 days
/// left; the alerts in docker/observe use the same limit.
const DAYS_MIN: i64 = 7;

const PROBE_TIMEOUT: Duration = Duration::from_millis(700);

/// The field names are those of the JSON output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issue {
    /// The kind of problem and its subject, such as `server-down:chat-2`. It stays the same while the problem lasts.
    pub id: String,
    pub message: String,
    /// What owners and admins see instead of a message that names private rooms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub summary: Option<String>,
    /// Commands are in backticks.
    pub remedy: String,
    /// Whether `status` exits with 1 because of it.
    pub severe: bool,
}

impl Issue {
    pub fn new(
        id: impl Into<String>,
        message: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            id: id.into(),
            message: message.into(),
            summary: None,
            remedy: remedy.into(),
            severe: false,
        }
    }

    pub(super) fn severe(self, severe: bool) -> Self {
        Self { severe, ..self }
    }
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
    let id = format!("bug:{:x}", crate::local::settings::hash(text));
    Issue::new(
        id,
        format!("bug: {text}"),
        "please report it: docs/runbooks/bug.md",
    )
}

/// The certificate that this command needs cannot be used.
pub(super) fn unusable_certificate(error: &str) -> Issue {
    let message = format!("cannot query the replicas: {error}");
    Issue::new(
        "operator-certificate",
        message,
        "see docs/runbooks/certificate-ends.md",
    )
    .severe(true)
}

/// The certificate for browsers.
pub(super) fn of_public_certificate(gateway: &str, days: i64) -> Option<Issue> {
    let remedy = "with automatic HTTPS, run `chatterbox server renew`; otherwise get a new certificate from \
                  its issuer and replace tls.crt and tls.key; no restart is needed";
    let id = format!("public-certificate:{gateway}");
    expiring(
        &id,
        &format!("the public certificate of {gateway}"),
        days,
        remedy,
    )
}

/// The same for the certificate in a gateway's `public_tls` directory.
pub(super) fn of_public_certificate_in(gateway: &str, directory: &str) -> Option<Issue> {
    let pem = std::fs::read_to_string(Path::new(directory).join(tls::CERTIFICATE_FILE)).ok()?;
    let days = tls::certificate_days_left(&tls::first_certificate(&pem)?)?;
    of_public_certificate(gateway, days)
}

/// The certificate that this command uses.
pub(super) fn of_own_certificate() -> Option<Issue> {
    let days = remote::certificate_days_left()?;
    let remedy = "run `chatterbox ca ensure`, then copy each role's directory to the machines with that role";
    expiring(
        "internal-certificate",
        "an internal TLS certificate",
        days,
        remedy,
    )
}

pub(super) fn expiring(id: &str, certificate: &str, days: i64, remedy: &str) -> Option<Issue> {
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
    Some(Issue::new(id, message, remedy).severe(days < 0))
}

/// No cluster was named, so the default address was asked, and nothing responds there.
pub(super) fn wrong_place(data: &Path, address: &str) -> Issue {
    let data = data.display();
    let message = format!("there is no local cluster in {data}, and nothing responds at {address}");
    let remedy = format!(
        "specify the data directory with --data, or the address with --membership{}",
        elsewhere()
    );
    Issue::new("no-cluster", message, remedy).severe(true)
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
    Some(Issue::new("encryption", format!("{address} {message}"), remedy).severe(true))
}

#[cfg(test)]
mod tests {
    use super::expiring;

    #[test]
    fn reports_days_left_and_fails_after_expiry() {
        let report = |days| {
            let issue = expiring("id", "it", days, "renew")?;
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
}
