//! Remembers the last error of each task that retries, so that a repeated error is logged once.

use std::collections::HashMap;

/// The last error of each task, by the task's name.
#[derive(Debug, Default)]
pub(crate) struct LastErrors(HashMap<&'static str, String>);

impl LastErrors {
    /// Logs the error of an attempt, unless the previous attempt had the same one.
    pub(crate) fn log(&mut self, task: &'static str, result: anyhow::Result<()>) {
        let error = result
            .err()
            .map(|error| format!("{error:#}"))
            .unwrap_or_default();
        let before = self.0.insert(task, error.clone());
        if !error.is_empty() && before.as_ref() != Some(&error) {
            tracing::error!(error, "cannot {task}, will retry");
        }
    }
}
