//! Makes sure that web/dist exists, because the gateway embeds it. `make` builds the web app first.
//! For `cargo install` and other plain Cargo commands, this script builds it.

use std::path::Path;
use std::process::Command;

fn main() {
    let web = Path::new("../../web");
    let dist = web.join("dist");
    if !dist.join("index.html").exists()
        && let Err(error) =
            npm(web, &["ci", "--no-audit", "--no-fund"]).and_then(|()| npm(web, &["run", "build"]))
    {
        println!("cargo::error=cannot build the web app: {error}");
    }
    println!("cargo::rerun-if-changed={}", dist.display());
}

fn npm(web: &Path, args: &[&str]) -> Result<(), String> {
    let command = format!("npm {}", args.join(" "));
    let output = Command::new("npm")
        .args(args)
        .current_dir(web)
        .output()
        .map_err(|error| {
            format!("{command}: {error}. Install Node.js 20.19 or later: https://nodejs.org")
        })?;
    if output.status.success() {
        return Ok(());
    }
    // One line, because Cargo shows only the first one of a message.
    let text = String::from_utf8_lossy(&output.stderr)
        .trim()
        .replace('\n', " | ");
    Err(format!("{command} failed: {text}"))
}
