//! Records the interfaces of a release into `fixtures/released/COMMIT`, which must contain the
//! release's `operate.sh`:
//!
//! ```text
//! cargo run -p scenarios --features tools --bin released -- COMMIT DIRECTORY
//! ```
//!
//! DIRECTORY has the programs of that commit. The gRPC contract is that of the current sources, so
//! the tool refuses to run if `proto/` differs from the commit.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};
use scenarios::released::{self, Names};

/// Some frames and values depend on timing. Only what every round shows is recorded.
const ROUNDS: usize = 3;

#[tokio::main]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [release, programs] = args.as_slice() else {
        bail!("usage: released COMMIT DIRECTORY");
    };
    let programs = Some(Path::new(programs));
    git(&["diff", "--quiet", release, "--", ":(top)proto/chatterbox"])
        .context("the .proto files must be those of the release")?;
    let makefile = git(&["show", &format!("{release}:Makefile")])?;
    let mut recordings = BTreeMap::from([
        ("flags", released::flags(programs)?),
        ("grpc", released::grpc()?),
        ("make", released::make_targets(&makefile)),
        ("settings", released::settings(programs)?),
    ]);
    for _ in 0..ROUNDS {
        let (answers, metrics) = released::observe(programs).await?;
        let (additions, openapi) = released::observe_additions(programs).await?;
        for (name, names) in [
            ("additions", additions),
            ("answers", answers),
            ("commands", released::operate(release, programs)?),
            ("metrics", metrics),
            ("openapi", openapi),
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
