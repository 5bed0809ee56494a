//! Keeps a copy of the settings in the replicated state, so that every backup and archive has them.

use std::path::Path;
use std::time::Duration;

use archive::StateReader;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use cluster_client::http;
use cluster_client::local::plan::REPLICAS_MAX;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{ARCHIVE_TO, BACKUPS, COPY_TO, PUBLIC_TLS, Scope, scope};
use cluster_client::local::state::State;
use cluster_client::terminal::Output;
use futures_util::future::join_all;
use prost::Message as _;
use proto::v1::record_backup::Kind;
use proto::v1::{RosterServer, SavedSettings, SharedSettings};
use tokio::net::lookup_host;

use crate::slots;

const QUORUM_CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// The settings with which a copy would reach the users or the backups of its original.
const OUTWARD: [&str; 5] = [
    ARCHIVE_TO,
    BACKUPS,
    COPY_TO,
    "CHATTERBOX_GATEWAY_MAIL_FROM",
    "CHATTERBOX_GATEWAY_SMTP_URL",
];

/// Writes the settings to the log, unless this server has done so already.
pub(crate) async fn save(data: &Path) -> anyhow::Result<()> {
    let local = Local::require(data)?;
    let environment = local.environment();
    let shared = roster::settings(&local.roster);
    let is_default =
        environment.is_empty() && shared.domain.is_empty() && !roster::has_grown(&local.roster);
    if is_default && local.machine.saved.is_empty() {
        return Ok(());
    }
    let values = environment
        .keys()
        .filter_map(|name| local.setting(name))
        .cloned()
        .collect();
    let servers = local.roster.servers.iter().map(|one| RosterServer {
        id: one.id.clone(),
        name: one.name.clone(),
        ..RosterServer::default()
    });
    let bytes = SavedSettings {
        roster_id: local.roster.id.clone(),
        servers: servers.collect(),
        shared: Some(shared),
        values,
    }
    .encode_to_vec();
    let digest = roster::sha256(&bytes);
    if digest == local.machine.saved {
        return Ok(());
    }
    Box::pin(record::submit(
        &ClusterArgs::local(data),
        None,
        Kind::ServerSettings(bytes),
    ))
    .await?;
    Local::update(data, |local| {
        local.change_machine(|machine| machine.saved = digest);
        Ok(())
    })
}

/// Whether a restored cluster takes the place of its original.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Successor {
    Yes,
    No,
    /// It gets the domain, but does not continue the archive.
    Unknown,
}

/// Adds the settings that the replicas in `data` have to those of `local`, as after a restore. If the domain shows that
/// the original is running, this is a copy in any case. Returns whether it replaces the original.
pub(crate) async fn restore(
    data: &Path,
    local: &mut Local,
    mut successor: Successor,
    output: &mut Output,
) -> anyhow::Result<Successor> {
    let read = |slot: u16| {
        let state = slots::directory(data, slot).join("state.db");
        let bytes = StateReader::open(state).ok()?.server_settings().ok()?;
        SavedSettings::decode(bytes.as_slice()).ok()
    };
    let saved = (1..=REPLICAS_MAX).find_map(read).unwrap_or_default();
    // The roster has newer settings than its own data.
    let Some(shared) = saved.shared.filter(|_| saved.roster_id != local.roster.id) else {
        return Ok(successor);
    };
    output.line("Using the settings that the data contains: see `chatterbox settings`.")?;
    let runs_here = State::require(data).is_ok_and(|state| !state.running(data).is_empty());
    if successor != Successor::No && !runs_here && is_served(&shared.domain).await {
        successor = Successor::No;
        output.line(&format!(
            "Another server still answers at {0}, so this cluster starts without the domain, email and off-site \
             backups. If it replaces that server, run `chatterbox set domain={0}` with those settings.",
            shared.domain
        ))?;
    }
    let own = roster::settings(&local.roster);
    if successor != Successor::No && own.domain.is_empty() {
        local.roster.settings = Some(SharedSettings {
            voters: own.voters,
            ..shared
        });
    }
    // A single server has no others to recognise, and must not open its ports for them.
    if successor == Successor::Yes && saved.servers.len() > 1 {
        local.roster.id = saved.roster_id;
        let is_new = |one: &RosterServer| roster::server(&local.roster, &one.id).is_none();
        let others: Vec<RosterServer> = saved.servers.into_iter().filter(is_new).collect();
        local.roster.servers.extend(others);
    }
    for setting in saved.values {
        let applies = match scope(&setting.name) {
            Some(Scope::Cluster) if setting.name == ARCHIVE_TO => successor == Successor::Yes,
            Some(Scope::Cluster) if OUTWARD.contains(&setting.name.as_str()) => {
                successor != Successor::No
            }
            Some(Scope::Cluster) => true,
            // The others name addresses and directories of the old machine.
            _ => {
                (setting.name == PUBLIC_TLS || setting.name.ends_with("_CONFIG"))
                    && Path::new(&setting.value).exists()
            }
        };
        if applies && local.value(&setting.name).is_none() {
            local.set(&setting.name, &setting.value, "the restored data");
        }
    }
    Ok(successor)
}

/// Whether a gateway answers at the domain, even without a quorum.
async fn is_served(domain: &str) -> bool {
    answers_at(domain, async |url| http::is_ready(&url).await).await
}

/// Whether a cluster with a quorum answers at the domain.
pub async fn has_quorum_at(domain: &str) -> bool {
    let has_quorum = async |url: String| {
        let client = http::probe(&url)
            .timeout(QUORUM_CHECK_TIMEOUT)
            .build()
            .ok()?;
        let response = client
            .get(format!("{url}/api/v1/cluster"))
            .send()
            .await
            .ok()?;
        response.json::<serde_json::Value>().await.ok()?["quorum"].as_bool()
    };
    answers_at(domain, async |url| has_quorum(url).await == Some(true)).await
}

async fn answers_at(domain: &str, check: impl AsyncFn(String) -> bool) -> bool {
    if domain.is_empty() {
        return false;
    }
    // One of its servers may be off, and a proxy in front of them needs the name.
    let addresses = lookup_host((domain, 443)).await.into_iter().flatten();
    let hosts = addresses
        .map(|one| one.to_string())
        .chain([domain.to_owned()]);
    let checks = hosts.map(|host| check(format!("https://{host}")));
    join_all(checks).await.contains(&true)
}
