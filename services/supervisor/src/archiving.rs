//! What `up` and `set` report about the archiver.

use std::path::Path;

use cluster_client::args::ClusterArgs;
use cluster_client::backup::disk::shared_disk_warning;
use cluster_client::backup::record;
use cluster_client::local::kind::Kind;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::ARCHIVE_TO;
use cluster_client::local::state::State;
use cluster_client::terminal::Output;

use crate::logs;

/// Reports on the archiver once the cluster is ready, and tells the cluster to expect it, so that an
/// archiver that never connects raises an alert. A failing archiver never stops the chat.
pub(crate) async fn report(data: &Path, output: &mut Output) -> anyhow::Result<()> {
    let (state, local) = (State::require(data)?, Local::require(data)?);
    let Some((archiver, to)) = state
        .processes_of(Kind::Archiver)
        .next()
        .zip(local.value(ARCHIVE_TO))
    else {
        return Ok(());
    };
    if let Err(error) = Box::pin(record::archiving(&ClusterArgs::local(data), true)).await {
        output.line(&format!("WARNING: {error:#}. Run `chatterbox archive on`."))?;
    }
    if let Some(warning) = shared_disk_warning(to, data) {
        output.line(&format!("WARNING: {warning}"))?;
    }
    if archiver.pid.is_some() && archiver.restarts == 0 {
        output.line(&format!("  archiving to {to}"))?;
    } else {
        output.line(&format!(
            "WARNING: the archiver has exited and will be restarted; the end of its log:\n{}",
            logs::tail(data, &archiver.name, 3)
        ))?;
    }
    Ok(())
}
