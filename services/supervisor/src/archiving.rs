//! The archiver of a local cluster: its settings, and what `up` reports about it.

use std::path::Path;

use anyhow::Context;
use cluster_client::args::{ClusterArgs, DataArgs};
use cluster_client::backup::disk::shared_disk_warning;
use cluster_client::backup::record;
use cluster_client::local::archiving::Archiving;
use cluster_client::local::kind::Kind;
use cluster_client::local::state::State;
use cluster_client::terminal::Output;

use crate::args::UpArgs;
use crate::logs;

/// Checks an archive location, and the settings that the archiver would inherit. The caller of `up`
/// provides it, because services do not depend on each other.
pub type CheckArchive = fn(&str) -> anyhow::Result<()>;

/// `None` if archiving is off. Rejects options that the archiver would reject.
pub(crate) fn from_args(args: &UpArgs, check: CheckArchive) -> anyhow::Result<Option<Archiving>> {
    let Some(to) = args.archive_to.as_deref().filter(|to| !to.is_empty()) else {
        return Ok(None);
    };
    let recipients = args
        .recipients
        .load()?
        .context(
            "an archive is always encrypted: create a key with `chatterbox backup keygen`, then \
             pass its public key with --recipient or CHATTERBOX_BACKUP_RECIPIENTS",
        )?
        .to_string();
    let to = if to.contains("://") {
        to.to_owned()
    } else {
        let path = std::path::absolute(to).with_context(|| format!("cannot find {to}"))?;
        path.display().to_string()
    };
    check(&to)?;
    Ok(Some(Archiving { to, recipients }))
}

/// Reports on the archiver once the cluster is ready, and tells the cluster to expect it, so that an
/// archiver that never connects raises an alert. A failing archiver never stops the chat.
pub(crate) async fn report(data: &Path, output: &mut Output) -> anyhow::Result<()> {
    let state = State::require(data)?;
    let archiver = state.processes_of(Kind::Archiver).next();
    let Some((archiver, archiving)) = archiver.zip(state.plan.archiving.as_ref()) else {
        return Ok(());
    };
    let cluster = ClusterArgs {
        data: DataArgs { data: data.into() },
        membership: None,
        replica: Vec::new(),
    };
    if let Err(error) = Box::pin(record::archiving(&cluster, true)).await {
        output.line(&format!("WARNING: {error:#}. Run `chatterbox archive on`."))?;
    }
    if let Some(warning) = shared_disk_warning(&archiving.to, data) {
        output.line(&format!("WARNING: {warning}"))?;
    }
    if archiver.pid.is_some() && archiver.restarts == 0 {
        output.line(&format!("  archiving to {}", archiving.to))?;
    } else {
        output.line(&format!(
            "WARNING: the archiver has exited and will be restarted; the end of its log:\n{}",
            logs::tail(data, &archiver.name, 3)
        ))?;
    }
    Ok(())
}
