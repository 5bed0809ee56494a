//! Stores data of the current formats for `tests/quick/upgrade.rs`:
//!
//! ```text
//! cargo test --test quick --no-run && cargo run -p scenarios --features tools --bin fixture
//! ```
//!
//! `fixture DIRECTORY` uses the programs in DIRECTORY. With those of release 2925fb2b, `--condemned`
//! or `--quarantined` after it stores a cluster that the bugs of that release have stopped.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::path::Path;

use anyhow::{Result, bail};
use scenarios::upgrade::{End, make, make_stopped};

#[tokio::main]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let path = match args[..] {
        [] => Box::pin(make(None)).await?,
        [programs] => Box::pin(make(Some(Path::new(programs)))).await?,
        [programs, "--condemned"] => make_stopped(Path::new(programs), End::Condemned).await?,
        [programs, "--quarantined"] => make_stopped(Path::new(programs), End::Quarantined).await?,
        _ => bail!("usage: fixture [DIRECTORY [--condemned | --quarantined]]"),
    };
    let bytes = std::fs::metadata(&path)?.len();
    println!("{}: {bytes} bytes", path.display());
    Ok(())
}
