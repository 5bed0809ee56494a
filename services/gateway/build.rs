//! Makes sure that web/dist exists, which the gateway embeds. The web build fills it, and it is not
//! committed. `make programs` builds the page first; a release build without it, such as that of
//! `cargo install`, builds it here.
//!
//! Test builds read the page at run time, so a new page does not compile the gateway again.

use std::path::Path;
use std::process::Command;

fn main() {
    let web = Path::new("../../web");
    let dist = web.join("dist");
    let is_embedded = std::env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_none();
    let built = if is_embedded && !dist.join("index.html").exists() {
        npm(web, &["ci", "--no-audit", "--no-fund"]).and_then(|()| npm(web, &["run", "build"]))
    } else {
        std::fs::create_dir_all(&dist)
            .map_err(|error| format!("create {}: {error}", dist.display()))
    };
    if let Err(error) = built {
        println!("cargo::error=the web page cannot be built: {error}");
    }
    let watched = if is_embedded {
        &dist
    } else {
        Path::new("build.rs")
    };
    println!("cargo::rerun-if-changed={}", watched.display());
}

fn npm(web: &Path, args: &[&str]) -> Result<(), String> {
    let command = format!("npm {}", args.join(" "));
    let output = Command::new("npm")
        .args(args)
        .current_dir(web)
        .output()
        .map_err(|error| {
            format!("{command}: {error}. Install Node.js 20 or newer: https://nodejs.org")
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
