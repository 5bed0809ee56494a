//! The environment variables that should be the same on all servers, and that a joining server copies.

use cluster_client::backup::keys::RECIPIENTS_VARIABLE as RECIPIENTS;
use cluster_client::local::archiving::Archiving;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::Plan;
use cluster_client::local::server_file::Environment;

const ARCHIVE_TO: &str = "CHATTERBOX_ARCHIVE_TO";

/// Settings that name an address, a file or a property of one machine.
const PER_SERVER: [&str; 13] = [
    "ADVERTISE",
    "CONFIG",
    "DATA",
    "LISTEN",
    "MEMBERSHIP",
    "METRICS",
    "NAME",
    "PUBLIC_TLS",
    "REPLICAS",
    "SCRATCH_DIR",
    "TLS",
    "WORKER_THREADS",
    "ZONE",
];

fn is_shared(name: &str) -> bool {
    let mut prefixes = Kind::SERVICES.into_iter().map(Kind::prefix);
    match prefixes.find_map(|prefix| name.strip_prefix(prefix)) {
        Some(setting) => !PER_SERVER.contains(&setting),
        None => {
            name == RECIPIENTS
                || name.starts_with("CHATTERBOX_ARCHIVE_")
                || name.starts_with("AWS_")
        }
    }
}

/// The `copied` variables, overridden by those of this process. An empty value unsets a copied one.
pub(crate) fn shared(copied: &Environment, plan: &Plan) -> Environment {
    let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
        Some((name.into_string().ok()?, value.into_string().ok()?))
    };
    let own = std::env::vars_os().filter_map(text);
    let mut all = copied.clone();
    all.extend(own);
    all.retain(|name, value| is_shared(name) && !value.is_empty());
    if let Some(Archiving { to, recipients }) = plan.archiving.clone() {
        all.extend([(ARCHIVE_TO.into(), to), (RECIPIENTS.into(), recipients)]);
    }
    all
}

pub(crate) fn archiving(shared: &Environment) -> Option<Archiving> {
    Some(Archiving {
        to: shared.get(ARCHIVE_TO)?.clone(),
        recipients: shared.get(RECIPIENTS)?.clone(),
    })
}
