//! Point-in-time restore: turns a base backup and the log after it into a plain backup in a private
//! work directory.
//!
//! Must hold: the result is exactly the requested point. If the archive cannot provide that point, the
//! error names the cause and the last good point. Tests: tests/api/archive.

pub(crate) mod applier;
pub(crate) mod catalog;
mod files;
pub(crate) mod inputs;
pub(crate) mod replay;
pub(crate) mod target;
mod times;

use anyhow::{Context as _, bail, ensure};
use archive::{Backup, CLOCK_TOLERANCE_MS, FileId, segment};
use cluster_client::terminal::Output;
use ops::clock::now_ms;
use proto::v1::AuditEntry;

use self::inputs::Recovery;
use self::replay::Replayed;
use self::target::{Point, Target, format_time};

pub(crate) struct Recovered {
    pub(crate) backup: Backup,
    pub(crate) point: Point,
    /// The files that were deleted before they could be archived.
    pub(crate) deleted_files: Vec<FileId>,
    /// The entry that [`Target::BeforeAudit`] names.
    pub(crate) undone: Option<AuditEntry>,
}

impl Recovery<'_> {
    pub(crate) async fn run(
        &self,
        mut target: Target,
        allow_missing_files: bool,
        output: &mut Output,
    ) -> anyhow::Result<Recovered> {
        if let Target::Time { ms, .. } = target
            && let monthly = self.history.monthly().await?
            && let Some(base) = monthly.iter().rfind(|base| base.time_ms == ms)
        {
            target = Target::Slot(base.slot);
        }
        if let Target::Time { ms, slot } = &mut target {
            *slot = times::last_slot_by(self.history, *ms).await?;
        }
        let replayed = self.replay(target).await?;
        let point = replayed.point;
        if let Some(problem) = &replayed.problem {
            bail!(
                "{problem}\nThe last good point is {point}. To restore it, use --to-slot {}",
                point.slot
            );
        }
        if let Target::Time { ms, .. } = target {
            self.require_true_times(ms, &replayed)?;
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
        let deleted_files = self.fetch_files(&backup, allow_missing_files).await?;
        Ok(Recovered {
            backup,
            point,
            deleted_files,
            undone,
        })
    }

    /// Changes that were made before `target_ms` may be dated after it, by a clock that was ahead and
    /// whose correction the archive does not have.
    fn require_true_times(&self, target_ms: u64, replayed: &Replayed) -> anyhow::Result<()> {
        let is_ahead = |log_ms: u64, clock_ms| log_ms.saturating_sub(clock_ms) > CLOCK_TOLERANCE_MS;
        let next = replayed.next.as_ref();
        let next_ms = next.map_or(0, |next| segment::time_ms(next, replayed.point.time_ms));
        // A base backup also has the archiver's clock, which still shows the jump when it is long past.
        let mut earlier = self
            .history
            .bases
            .iter()
            .filter(|base| base.made_ms <= target_ms && base.slot > replayed.point.slot);
        ensure!(
            !is_ahead(next_ms, now_ms()) && !earlier.any(|base| is_ahead(base.time_ms, target_ms)),
            "the log's time jumps ahead of the clock after {}, to {}, so --to-time would leave out \
             changes that were made before {}. Use --before-audit or --to-slot instead. To restore the \
             point before the jump, use --to-slot {}",
            replayed.point,
            format_time(next_ms),
            format_time(target_ms),
            replayed.point.slot
        );
        Ok(())
    }
}
