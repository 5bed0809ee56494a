//! Records the interfaces of a release into `fixtures/released/COMMIT`, which must contain the
//! release's `operate.sh` and `requests.txt`:
//!
//! ```text
//! cargo run -p scenarios --features tools --bin released -- COMMIT DIRECTORY DESCRIPTORS
//! ```
//!
//! DIRECTORY has the binaries of that commit. DESCRIPTORS is the gRPC contract that their build wrote:
//! `DIRECTORY/build/proto-*/out/descriptor.bin`.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail, ensure};
use scenarios::released::{self, Names};

/// Some frames and values depend on timing. Only what every round shows is recorded.
const ROUNDS: usize = 3;

#[tokio::main]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [release, programs, descriptors] = args.as_slice() else {
        bail!("usage: released COMMIT DIRECTORY DESCRIPTORS");
    };
    let programs = Some(Path::new(programs));
    let makefile = git(&["show", &format!("{release}:Makefile")])?;
    let mut recordings = BTreeMap::from([
        ("flags", released::flags(programs)?),
        ("grpc", released::grpc(&std::fs::read(descriptors)?)?),
        ("make", released::make_targets(&makefile)),
        ("settings", released::settings(programs)?),
    ]);
    for _ in 0..ROUNDS {
        let responses = released::run_script(release, programs).await?;
        let (answers, metrics) = released::observe(programs).await?;
        let (additions, openapi) = released::observe_additions(programs).await?;
        for (name, names) in [
            ("additions", additions),
            ("answers", answers),
            ("commands", released::operate(release, programs)?),
            ("metrics", metrics),
            ("openapi", openapi),
            ("responses", responses),
        ] {
            recordings
                .entry(name)
                .and_modify(|known| keep_common(known, &names))
                .or_insert(names);
        }
    }
    for (name, names) in recordings {
        let path = released::folder(release).join(format!("{name}.json"));
        std::fs::write(&path, serde_json::to_string_pretty(&names)? + "\n")?;
        println!("{}: {} topics", path.display(), names.len());
    }
    Ok(())
}

fn keep_common(known: &mut Names, found: &Names) {
    known.retain(|topic, lines| {
        lines.retain(|line| found.get(topic).is_some_and(|found| found.contains(line)));
        !lines.is_empty()
    });
}

fn git(args: &[&str]) -> Result<String> {
    let output = Command::new("git").args(args).output()?;
    ensure!(output.status.success(), "git {args:?}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}
