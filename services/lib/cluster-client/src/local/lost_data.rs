//! Tells a directory that has lost its replicas from one whose first start was interrupted.
//!
//! An empty cluster at the team's URL would hide the loss, and new messages would end up apart from the
//! old ones once a missing volume is mounted again.

use std::path::Path;

use crate::terminal::shell_word;
use anyhow::bail;

use crate::local::plan::log_file;
use crate::local::server_file::Local;
use crate::local::state::State;
use crate::local::{rebuild, roster};

/// Whether the membership service has recorded that the replicas have formed a cluster.
pub fn has_formed(data: &Path) -> bool {
    rebuild::membership_file(data)["held"] == true
}

/// Fails if the directory had a cluster, and no replica is left.
pub fn require_replicas(data: &Path, state: Option<&State>) -> anyhow::Result<()> {
    let had_cluster = has_formed(data)
        || state.map_or_else(|| log_file(data, "r1").exists(), |state| !state.is_new);
    if !had_cluster || rebuild::highest_replica(data).is_some() {
        return Ok(());
    }
    // The other servers have the data.
    if Local::load(data)
        .ok()
        .flatten()
        .is_some_and(|local| roster::has_grown(&local.roster))
    {
        return Ok(());
    }
    let start_over = match state {
        Some(_) => format!(
            "run `chatterbox purge --data {}`",
            shell_word(data.display())
        ),
        None => "empty the directory".to_owned(),
    };
    bail!(
        "{} had a cluster, but the data of its replicas (r1, r2, …) is missing. If it is on another \
         volume, mount that volume. If it is lost, run `chatterbox restore --data {}`. \
         To start again with no accounts and messages, {start_over}",
        data.display(),
        shell_word(data.display())
    )
}
