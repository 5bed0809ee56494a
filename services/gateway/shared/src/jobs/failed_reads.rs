//! Decides when the failed reads of a job are worth showing to admins.

use gateway_core::errors::Error;

use crate::limits::JOB_FAILED_READS_MAX;

/// The reads that have failed in a row while the cluster had a quorum. An outage is not the failure of a job.
#[derive(Debug, Default)]
pub(super) struct FailedReads(u32);

impl FailedReads {
    /// Returns the result to report, if any: an error, or an empty text once the reads work again.
    pub(super) fn record(&mut self, error: Option<&Error>, has_quorum: bool) -> Option<String> {
        let Some(error) = error else {
            return (std::mem::take(&mut self.0) >= JOB_FAILED_READS_MAX).then(String::new);
        };
        self.0 = self.0.saturating_add(u32::from(has_quorum));
        (has_quorum && self.0 >= JOB_FAILED_READS_MAX)
            .then(|| format!("The job cannot read from the replicas: {}.", error.message))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_lasting_failures_and_their_end_but_no_outage() {
        let (mut reads, error) = (FailedReads::default(), Error::internal("timeout"));
        for _ in 1..JOB_FAILED_READS_MAX {
            assert_eq!(reads.record(Some(&error), false), None);
            assert_eq!(reads.record(Some(&error), true), None);
        }
        assert_eq!(
            reads.record(Some(&error), true).as_deref(),
            Some("The job cannot read from the replicas: timeout.")
        );
        assert_eq!(reads.record(None, true).as_deref(), Some(""));
        assert_eq!(reads.record(Some(&error), true), None);
        assert_eq!(reads.record(None, true), None);
    }
}
