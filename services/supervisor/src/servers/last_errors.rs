//! Remembers the last error of each task that retries, so that a repeated error is logged once.

use std::collections::HashMap;

/// The last error of each task, by the task's name.
#[derive(Debug, Default)]
pub(crate) struct LastErrors(HashMap<&'static str, String>);

impl LastErrors {
    /// Records the result of an attempt. Returns its error, unless the previous attempt had the same one.
    pub(crate) fn record(
        &mut self,
        task: &'static str,
        result: anyhow::Result<()>,
    ) -> Option<String> {
        let error = result.err().map(|error| format!("{error:#}"));
        let error = error.unwrap_or_default();
        let before = self.0.insert(task, error.clone());
        (!error.is_empty() && before.as_ref() != Some(&error)).then_some(error)
    }
}
