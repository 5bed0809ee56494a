//! Keeps a copy of the settings in the replicated state, so that every backup and archive has them.

use std::path::Path;

use archive::StateReader;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use cluster_client::http;
use cluster_client::local::plan::REPLICAS_MAX;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{ARCHIVE_TO, COPY_TO, PUBLIC_TLS, Scope, scope};
use cluster_client::local::state::State;
use cluster_client::terminal::Output;
use futures_util::future::join_all;
use prost::Message as _;
use proto::v1::record_backup::Kind;
use proto::v1::{SavedSettings, SharedSettings};
use tokio::net::lookup_host;

/// The settings with which a copy would reach the users or the backups of its original.
const OUTWARD: [&str; 3] = [
    COPY_TO,
    "CHATTERBOX_GATEWAY_MAIL_FROM",
    "CHATTERBOX_GATEWAY_SMTP_URL",
];

/// Writes the settings to the log, unless this server has done so already.
pub(crate) async fn save(data: &Path) -> anyhow::Result<()> {
    let local = Local::require(data)?;
    let environment = local.environment();
    let shared = roster::settings(&local.roster);
    if environment.is_empty() && shared.domain.is_empty() && local.machine.saved.is_empty() {
        return Ok(());
    }
    let values = environment
        .keys()
        .filter_map(|name| local.setting(name))
        .cloned()
        .collect();
    let bytes = SavedSettings {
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

/// Gives a new roster the settings that the replicas in `data` have, as after a restore.
///
/// The archive stays off, because this may be a test copy of a cluster that is still writing to it. If the domain shows
/// that it is one, so does everything else that would act in the name of the original.
pub(crate) async fn restore(
    data: &Path,
    local: &mut Local,
    output: &mut Output,
) -> anyhow::Result<()> {
    let read = |slot: u16| {
        let state = data.join(format!("r{slot}")).join("state.db");
        let bytes = StateReader::open(state).ok()?.server_settings().ok()?;
        SavedSettings::decode(bytes.as_slice()).ok()
    };
    let Some(SavedSettings {
        shared: Some(shared),
        values,
    }) = (1..=REPLICAS_MAX).find_map(read)
    else {
        return Ok(());
    };
    output.line("Using the settings that the data contains: see `chatterbox settings`.")?;
    let is_copy = is_served_elsewhere(&shared.domain, data).await;
    if is_copy {
        output.line(&format!(
            "Another server still answers at {0}, so this cluster starts without the domain, email and copy_to. If \
             it replaces that server, run `chatterbox set domain={0}` with those settings.",
            shared.domain
        ))?;
    } else {
        let voters = roster::settings(&local.roster).voters;
        local.roster.settings = Some(SharedSettings { voters, ..shared });
    }
    for setting in values {
        let applies = match scope(&setting.name) {
            Some(Scope::Cluster) if OUTWARD.contains(&setting.name.as_str()) => !is_copy,
            Some(Scope::Cluster) => setting.name != ARCHIVE_TO,
            // The others name addresses and directories of the old machine.
            _ => {
                (setting.name == PUBLIC_TLS || setting.name.ends_with("_CONFIG"))
                    && Path::new(&setting.value).exists()
            }
        };
        if applies {
            local.set(&setting.name, &setting.value, "the restored data");
        }
    }
    Ok(())
}

/// Whether the domain leads to a working cluster other than the one in `data`.
async fn is_served_elsewhere(domain: &str, data: &Path) -> bool {
    let runs_here = State::require(data).is_ok_and(|state| !state.running(data).is_empty());
    if domain.is_empty() || runs_here {
        return false;
    }
    // One of its servers may be off, and a proxy in front of them needs the name.
    let addresses = lookup_host((domain, 443)).await.into_iter().flatten();
    let hosts = addresses
        .map(|one| one.to_string())
        .chain([domain.to_owned()]);
    let is_ready = async |host| http::is_ready(&format!("https://{host}")).await;
    join_all(hosts.map(is_ready)).await.contains(&true)
}
