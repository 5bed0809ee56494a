//! Keeps a copy of the settings in the replicated state, so that every backup and archive has them.

use std::path::Path;

use archive::StateReader;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use cluster_client::local::plan::REPLICAS_MAX;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{ARCHIVE_TO, PUBLIC_TLS, Scope, scope};
use prost::Message as _;
use proto::v1::record_backup::Kind;
use proto::v1::{SavedSettings, SharedSettings};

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

/// Gives a new roster the settings that the replicas in `data` have, as after a restore. Returns whether there are any.
///
/// The archive stays off, because this may be a test copy of a cluster that is still writing to it.
pub(crate) fn restore(data: &Path, local: &mut Local) -> bool {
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
        return false;
    };
    let voters = roster::settings(&local.roster).voters;
    local.roster.settings = Some(SharedSettings { voters, ..shared });
    for setting in values {
        let applies = match scope(&setting.name) {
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
    true
}
