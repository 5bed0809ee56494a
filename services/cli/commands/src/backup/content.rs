//! Adds the content of files to a backup: from the backup before it, or from the replicas.
//!
//! Must hold: a file is left out only if every voter has answered that it lacks the content, or if the
//! operator allows it. Unless a replica reports its deletion, it is recorded as lost, so that this backup
//! does not displace the last one that has it ([`super::retention`]).

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use anyhow::{Context, bail};
use archive::{Chunk, Content, PartialFiles};
use cluster_client::backup::download::{Gap, RESUME_DELAY, RESUME_PATIENCE, download_from};
use cluster_client::remote;
use cluster_client::status::view::View;
use cluster_client::terminal::{Output, ProgressLine};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::files_client::FilesClient;
use tokio::task::{block_in_place, spawn_blocking};
use tonic::transport::Channel;

use super::destination::{Destination, Reuse};

/// Chunks at the same time. Each waits for the network, and for a disk unless its file is recent.
const PARALLEL: usize = 16;

/// Where the content comes from, and where it goes.
struct Transfer<'a> {
    destination: &'a Arc<Destination>,
    /// The replicas that responded when the backup began, by name.
    replicas: Vec<(&'a str, FilesClient<Channel>)>,
    voters: &'a [String],
    allow_missing: bool,
}

/// `previous`: the backup whose chunks `destination` reuses. `allow_missing`: leaves out
/// content that a voter without an answer may have. Returns why the backup is incomplete, if it is.
pub(super) async fn fetch(
    partial: &mut PartialFiles,
    view: &View,
    destination: &Arc<Destination>,
    previous: Option<&Path>,
    allow_missing: bool,
    output: &mut Output,
) -> anyhow::Result<Option<String>> {
    let transfer = Transfer {
        destination,
        replicas: connect(view).await?,
        voters: &view.voter_names,
        allow_missing,
    };
    let (mut after, mut damaged, mut lost) = (None, BTreeSet::new(), BTreeSet::new());
    let (mut line, mut count) = (ProgressLine::default(), 0_u64);
    loop {
        let chunks = partial.chunks(after)?;
        let Some(last) = chunks.last().copied() else {
            break;
        };
        after = Some(last);
        block_in_place(|| destination.begin_page(&chunks))?;
        let added = stream::iter(chunks).map(|chunk| transfer.add(chunk));
        let mut added = added.buffer_unordered(PARALLEL);
        while let Some(one) = added.try_next().await? {
            count += 1;
            line.show(|| format!("File chunks saved: {count}"));
            match one.gap {
                Some(Gap::Deleted) => partial.note_missing([one.chunk.file]),
                Some(Gap::Lost) => {
                    partial.note_lost(one.chunk.file);
                    lost.insert(one.chunk.file.0);
                }
                None => {}
            }
            if one.was_damaged {
                damaged.insert(one.chunk.file.0);
            }
        }
    }
    if let (Some(previous), Some(first)) = (&previous, damaged.first()) {
        output.line(&format!(
            "Corrupt files in {}: {} (first: files/{first}). They were downloaded again. \
             Earlier backups may share the corrupt files, so check this disk",
            previous.display(),
            damaged.len()
        ))?;
    }
    let deleted = partial.missing() - lost.len();
    if deleted > 0 {
        output.line(&format!(
            "Files skipped because they were deleted during the backup: {deleted}"
        ))?;
    }
    let losses = block_in_place(|| partial.losses())?;
    for line in losses.state.iter().chain(&losses.files) {
        output.line(&format!("LOST: {line}"))?;
    }
    Ok(lost.first().map(|first| {
        format!(
            "The backup is incomplete. Files skipped: {} (first: files/{first}). No \
             reachable replica has their content. Run `chatterbox verify --deep`",
            lost.len()
        )
    }))
}

async fn connect(view: &View) -> anyhow::Result<Vec<(&str, FilesClient<Channel>)>> {
    let mut replicas: Vec<_> = view.replicas.iter().collect();
    replicas.retain(|replica| replica.is_reachable());
    // Followers first, to keep the load off the leader.
    replicas.sort_by_key(|replica| replica.role == "leader");
    let (mut clients, mut down) = (Vec::new(), Vec::new());
    for replica in replicas {
        let (list, channel) = match remote::channel(&replica.address).await {
            Ok(channel) => (&mut clients, channel),
            Err(_) => (&mut down, remote::lazy_channel(&replica.address)?),
        };
        list.push((replica.name.as_str(), FilesClient::new(channel)));
    }
    // A replica that is down may be restarting. It is asked last, so that no chunk waits for it needlessly.
    clients.append(&mut down);
    Ok(clients)
}

/// What became of a chunk.
struct Added {
    chunk: Chunk,
    gap: Option<Gap>,
    /// The previous backup has a chunk of this name, but not whole.
    was_damaged: bool,
}

impl Transfer<'_> {
    async fn add(&self, chunk: Chunk) -> anyhow::Result<Added> {
        let destination = Arc::clone(self.destination);
        let reuse = spawn_blocking(move || destination.reuse(chunk)).await?;
        let reuse = reuse.context("cannot store a file")?;
        let mut added = Added {
            chunk,
            gap: None,
            was_damaged: reuse == Reuse::Damaged,
        };
        if reuse == Reuse::Linked {
            return Ok(added);
        }
        match self.download(chunk).await? {
            Ok(content) => {
                let destination = Arc::clone(self.destination);
                let stored = spawn_blocking(move || destination.put(chunk, &content)).await?;
                stored.context("cannot store a file")?;
            }
            Err(gap) => added.gap = Some(gap),
        }
        Ok(added)
    }

    async fn download(&self, chunk: Chunk) -> anyhow::Result<Result<Content, Gap>> {
        let mut undecided: Vec<&str> = self.voters.iter().map(String::as_str).collect();
        let began = Instant::now();
        let failures = loop {
            let mut failures = Vec::new();
            for (name, client) in &self.replicas {
                match download_from(client.clone(), chunk).await {
                    Ok(Err(Gap::Lost)) => undecided.retain(|voter| voter != name),
                    Ok(answer) => return Ok(answer),
                    Err(error) => failures.push(format!(" ({name}: {error:#})")),
                }
            }
            // If none responds, they may be restarting.
            if failures.len() < self.replicas.len() || began.elapsed() >= RESUME_PATIENCE {
                break failures;
            }
            tokio::time::sleep(RESUME_DELAY).await;
        };
        if undecided.is_empty() || self.allow_missing {
            return Ok(Err(Gap::Lost));
        }
        bail!(
            "no replica returned the content of files/{}, but {} may have it{}: try again when \
             all voters are reachable, or skip the file with --allow-missing-files",
            chunk.file.0,
            undecided.join(" or "),
            failures.concat()
        );
    }
}
