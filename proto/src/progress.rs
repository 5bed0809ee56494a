//! Describes the progress of a snapshot to an operator.

use std::fmt;

use crate::v1::SnapshotProgress;

/// Completes a sentence such as "r1 is …".
impl fmt::Display for SnapshotProgress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_checking {
            return f.write_str("checking the copy of its state");
        }
        let percent = self.copied_bytes.saturating_mul(100) / self.state_bytes.max(1);
        write!(f, "copying its state ({percent}%)")
    }
}
