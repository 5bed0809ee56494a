//! Every file that names the product's version agrees with the workspace.

use std::process::Command;

use anyhow::{Result, ensure};
use tidy::root;

#[test]
fn all_files_have_the_workspace_version() -> Result<()> {
    let output = Command::new(root().join(".github/release.sh"))
        .args(["check", concat!("v", env!("CARGO_PKG_VERSION"))])
        .output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{errors}");
    Ok(())
}
