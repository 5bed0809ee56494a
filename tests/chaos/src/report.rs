//! The report of a run as an HTML page, a timeline and Markdown tables.
//!
//! Pure functions from a [`Record`] to text. The page loads no other files. All text of the record
//! is escaped, so that a message that broke the product cannot break its report.

pub(crate) mod figures;
mod markdown;
mod page;
mod timeline;
mod words;

use std::path::Path;

use anyhow::{Context as _, Result};

pub use markdown::markdown;
pub use page::html;
pub use timeline::svg;

use crate::record::Record;

/// Writes `report.html`, `report.svg` and `report.md` into a folder.
pub fn write(record: &Record, folder: &Path) -> Result<()> {
    for (name, text) in [
        ("report.html", html(record)),
        ("report.svg", svg(record)),
        ("report.md", markdown(record)),
    ] {
        let path = folder.join(name);
        std::fs::write(&path, text)
            .with_context(|| format!("write {}: is the folder writable?", path.display()))?;
    }
    Ok(())
}
