//! Renders the report of an earlier run again: `report RUN.json` writes `report.html`, `report.svg`
//! and `report.md` beside it.

use std::path::Path;
use std::{env, fs};

use anyhow::{Context, Result, bail};
use chaos::record::Record;
use chaos::report;

fn main() -> Result<()> {
    let mut arguments = env::args_os().skip(1);
    let (Some(path), None) = (arguments.next(), arguments.next()) else {
        bail!("usage: report RUN.json");
    };
    let path = Path::new(&path);
    let text = fs::read_to_string(path)
        .with_context(|| format!("read {}: it must be the run.json of a run", path.display()))?;
    let record: Record = serde_json::from_str(&text).with_context(|| {
        format!(
            "{} is not a valid record; render it with the version that wrote it",
            path.display()
        )
    })?;
    report::write(&record, &path.with_file_name(""))?;
    eprintln!("wrote {}", path.with_file_name("report.html").display());
    Ok(())
}
