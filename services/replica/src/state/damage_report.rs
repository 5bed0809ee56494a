//! What a running replica knows about damage in its own `state.db`.

use std::sync::Arc;
use std::time::{Duration, Instant};

use machine::DamageKind;
use paxos::ids::Slot;
use tokio::sync::watch;

#[derive(Debug, Default)]
pub(crate) struct DamageReport(watch::Sender<Report>);

#[derive(Debug, Default)]
struct Report {
    /// The first finding.
    found: Option<Arc<str>>,
    /// Whether that finding is a page that SQLite rejects.
    is_bad_page: bool,
    /// An entry needs a damaged page, or a table has wrong rows. The replica then serves no clients either.
    has_stopped_applying: bool,
    /// The time until which the findings of reads are ignored.
    ignored_until: Option<Instant>,
    /// The slot of the copy that was kept for a salvage.
    copy: Option<Slot>,
    /// Why the last attempt at a repair failed.
    obstacle: Option<String>,
}

impl DamageReport {
    /// Reports a failed read of the state. If the file seems damaged, `diagnosis/damage.rs` takes over.
    pub(crate) fn note(&self, error: &machine::Error) {
        let machine::Error::Damaged { kind, found, .. } = error else {
            return;
        };
        // No later read would notice wrong rows, so no part of the state may stay in use.
        if *kind == DamageKind::WrongRows && !self.has_stopped_applying() {
            return self.note_stopped_applying(found);
        }
        let is_first = self.0.send_if_modified(|report| {
            let is_ignored = report
                .ignored_until
                .is_some_and(|until| Instant::now() < until);
            let is_first = report.found.is_none() && !is_ignored;
            if is_first {
                report.found = Some(found.as_str().into());
                report.is_bad_page = *kind == DamageKind::BadPage;
            }
            is_first
        });
        if is_first {
            tracing::error!(
                found,
                "state.db seems damaged; its intact parts stay in use until a replacement is ready"
            );
        }
    }

    pub(crate) fn note_stopped_applying(&self, found: &str) {
        tracing::error!(
            found,
            "state.db is damaged; this replica keeps voting while it is repaired"
        );
        self.0.send_modify(|report| {
            report.found.get_or_insert_with(|| found.into());
            report.has_stopped_applying = true;
        });
    }

    /// The damage that is being diagnosed or repaired.
    pub(crate) fn found(&self) -> Option<Arc<str>> {
        self.0.borrow().found.clone()
    }

    pub(crate) fn is_bad_page(&self) -> bool {
        self.0.borrow().is_bad_page
    }

    pub(crate) fn has_stopped_applying(&self) -> bool {
        self.0.borrow().has_stopped_applying
    }

    /// Waits until damage is found, and describes it.
    pub(crate) async fn wait(&self) -> Arc<str> {
        self.wait_for(|report| report.found.is_some()).await
    }

    /// Waits until damage has stopped the applying of entries, and describes it.
    pub(crate) async fn wait_until_stopped_applying(&self) -> Arc<str> {
        self.wait_for(|report| report.has_stopped_applying).await
    }

    async fn wait_for(&self, is_due: fn(&Report) -> bool) -> Arc<str> {
        // This cannot fail, because `self` owns the sender.
        drop(self.0.subscribe().wait_for(is_due).await);
        self.found().unwrap_or_default()
    }

    /// Clears the report because the state is kept, and ignores the findings of reads for `pause`.
    pub(crate) fn forget(&self, pause: Duration) {
        self.0.send_modify(|report| {
            report.ignored_until = Some(Instant::now() + pause);
            report.found.take_if(|_| !report.has_stopped_applying);
        });
    }

    pub(crate) fn note_copy(&self, slot: Slot) {
        self.0.send_modify(|report| report.copy = Some(slot));
    }

    pub(crate) fn copy(&self) -> Option<Slot> {
        self.0.borrow().copy
    }

    pub(crate) fn note_obstacle(&self, obstacle: String) {
        self.0
            .send_modify(|report| report.obstacle = Some(obstacle));
    }

    /// The text for `chatterbox status`.
    pub(crate) fn trouble(&self) -> Option<String> {
        let report = self.0.borrow();
        let found = report.found.as_ref()?;
        let text = || {
            format!(
                "state.db seems damaged ({found}); it is being repaired from the other replicas"
            )
        };
        Some(report.obstacle.clone().unwrap_or_else(text))
    }
}
