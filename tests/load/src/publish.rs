//! Writes results into the repository's documents.
//!
//! The published results are a file of the repository. A run replaces in it what it has measured, and
//! the generated parts of the documents are made from that file alone.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::limits::SLOW_WINDOW;
use crate::record::Results;
use crate::report;

const RESULTS: &str = "docs/images/benchmarks/results.json";
pub const TABLES: &str = "docs/benchmarks.md";
pub const README: &str = "README.md";

/// Publishes results in the repository at `root`. After an error nothing has changed.
pub fn publish(now: Results, root: &Path) -> Result<()> {
    let mut windows = now
        .records
        .iter()
        .filter_map(|record| record.figures.get("window_s"));
    ensure!(
        windows.all(|window| *window >= SLOW_WINDOW.as_secs_f64()),
        "cannot publish a slow pace of less than {SLOW_WINDOW:?}: it misses deferred work"
    );
    let results = Results::read(&root.join(RESULTS))?.replaced_by(now);
    for (name, text) in documents(&results, root)? {
        fs::write(root.join(name), text).with_context(|| format!("write {name}"))?;
    }
    results.write(&root.join(RESULTS))
}

/// The name of each document, and its text with these results.
fn documents(results: &Results, root: &Path) -> Result<[(&'static str, String); 2]> {
    let with = |name, generated: String| {
        let text = fs::read_to_string(root.join(name)).with_context(|| format!("read {name}"))?;
        anyhow::Ok((name, report::replace(&text, &generated).context(name)?))
    };
    Ok([
        with(TABLES, report::summary(results))?,
        with(README, report::headlines(results))?,
    ])
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;
    use crate::record::{Origin, Record};
    use crate::series::chat::Load;
    use crate::system::System;

    fn copy_of_repository() -> TempDir {
        let (root, copy) = (
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."),
            TempDir::new().unwrap(),
        );
        fs::create_dir_all(copy.path().join(RESULTS).parent().unwrap()).unwrap();
        for name in [RESULTS, TABLES, README] {
            fs::copy(root.join(name), copy.path().join(name)).unwrap();
        }
        copy
    }

    fn run(load: Load, figure: &str, value: f64) -> Results {
        let mut record = Record::new(load.cell(System::Chatterbox), 1);
        record.run = "2999-01-01 00:00:00".to_owned();
        record.set(figure, value);
        let began = record.run.clone();
        Results {
            runs: vec![Origin {
                began,
                ..Origin::default()
            }],
            records: vec![record],
        }
    }

    #[test]
    fn both_documents_get_a_new_figure_and_the_other_tables_stay() {
        let copy = copy_of_repository();
        publish(run(Load::Senders, "per_s", 123_456.0), copy.path()).unwrap();
        let text = |name| fs::read_to_string(copy.path().join(name)).unwrap();
        assert!(text(README).contains("- 123,456 messages per second from 50 users"));
        assert!(text(TABLES).contains("| messages per second | 123,456 |"));
        assert!(text(TABLES).contains("| messages per second, 1,000 in flight |"));
        assert!(text(RESULTS).contains("123456"));
    }

    #[test]
    fn refuses_a_window_that_misses_deferred_work() {
        let copy = copy_of_repository();
        let error = publish(run(Load::Slow, "window_s", 20.0), copy.path()).unwrap_err();
        assert!(error.to_string().contains("deferred work"), "{error}");
        publish(run(Load::Slow, "window_s", 64.0), copy.path()).unwrap();
    }
}
