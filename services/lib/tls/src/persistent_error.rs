//! Reports an error in files that another program writes, once and only if it persists.

#[derive(Debug, Default)]
pub(crate) struct PersistentError {
    last: String,
    reported: bool,
}

impl PersistentError {
    /// Records the error found by one check (empty: none) and returns whether to log it. Files that
    /// are written one after the other do not match for a moment, so only an error that persists
    /// until the next check counts. It is logged once.
    pub(crate) fn should_log(&mut self, error: &str) -> bool {
        let persists = error == self.last;
        self.reported &= persists;
        let report = persists && !error.is_empty() && !self.reported;
        self.reported |= report;
        error.clone_into(&mut self.last);
        report
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Temporary errors are ignored, persistent ones reported once, and again if they return.
    #[test]
    fn reports_persistent_errors_once() {
        let mut persistent_error = PersistentError::default();
        let errors = ["", "a", "", "a", "a", "a", "b", "b", "", "b", "b"];
        let report = errors.map(|error| persistent_error.should_log(error));
        let checks: Vec<usize> = (0..report.len()).filter(|check| report[*check]).collect();
        assert_eq!(checks, [4, 7, 10]);
    }
}
