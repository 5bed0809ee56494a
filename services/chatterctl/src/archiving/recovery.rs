//! Point-in-time restore: turns a base backup and the log after it into a plain backup in a private
//! work directory.
//!
//! Must hold: the result is exactly the requested point. If the archive cannot provide that point, the
//! error names the cause and the last good point. Tests: tests/api/archive.

pub(crate) mod applier;
pub(crate) mod catalog;
mod files;
pub(crate) mod inputs;
pub(super) mod replay;
pub(crate) mod target;

use anyhow::{Context as _, bail};
use archive::Backup;
use proto::v1::AuditEntry;
use terminal::Output;

use self::inputs::Recovery;
use self::target::{Point, Target};

pub(crate) struct Recovered {
    pub(crate) backup: Backup,
    pub(crate) point: Point,
    /// The entry that [`Target::BeforeAudit`] names.
    pub(crate) undone: Option<AuditEntry>,
}

impl Recovery<'_> {
    pub(crate) async fn run(
        &self,
        target: Target,
        allow_missing_files: bool,
        output: &mut Output,
    ) -> anyhow::Result<Recovered> {
        let replayed = self.replay(target).await?;
        let point = replayed.point;
        if let Some(problem) = &replayed.problem {
            bail!(
                "{problem}\nThe last good point is {point}. To restore it, use --to-slot {}",
                point.slot
            );
        }
        for failure in replayed.state.skipped()? {
            output.line(&format!("LEFT OUT: {failure}. The cause is a bug."))?;
        }
        let backup = replayed.state.export(&self.work.join("recovered"))?;
        let mut undone = None;
        if let Target::BeforeAudit(id) = target {
            // A mistyped id would otherwise select an arbitrary slot.
            let next = replayed.next.as_slice();
            applier::Running::start(&replayed.state, next)?
                .finish()
                .await?;
            let found = replayed.state.audit_up_to(id, 1)?.pop();
            undone = Some(found.filter(|entry| entry.id == id).with_context(|| {
                format!("the audit log has no entry {id}: see `chatterbox archive list --audit`")
            })?);
        }
        drop(replayed);
        self.fetch_files(&backup, allow_missing_files).await?;
        Ok(Recovered {
            backup,
            point,
            undone,
        })
    }
}

/// Drops `task` on SIGINT or SIGTERM, so that its decrypted files are deleted.
pub(crate) async fn interruptible<T>(
    task: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let stop = ops::shutdown::on_signals()?;
    tokio::select! {
        biased;
        () = stop.cancelled() => bail!("interrupted"),
        result = task => result,
    }
}
