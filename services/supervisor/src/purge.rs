//! `chatterbox purge`: deletes the data of the local cluster after confirmation.

use std::fs;
use std::io::BufRead;
use std::process::ExitCode;

use anyhow::{Context, bail};
use cluster_client::backup::daily;
use cluster_client::local::plan::{ARCHIVER, REPLICAS_MAX, certificates};
use cluster_client::local::server_file;
use cluster_client::local::state::{LOCKS, Lock, State, elsewhere};
use cluster_client::terminal::Output;

use crate::args::PurgeArgs;
use crate::{replace, slots};

/// A word, because `y` is typed too easily by accident.
const WORD: &str = "delete";

pub fn run(
    args: &PurgeArgs,
    input: &mut impl BufRead,
    output: &mut Output,
) -> anyhow::Result<ExitCode> {
    let directory = &args.data.data;
    // A rebuilt state is no proof, because the replicas may belong to another kind of cluster.
    let known = directory.join("cluster.json").exists();
    let Some(state) = State::load(directory)?.filter(|_| known) else {
        if directory.exists() {
            // A mistyped --data must not delete other files.
            bail!(
                "{} contains no cluster.json, so it is not a Chatterbox data directory; nothing \
                 was deleted",
                directory.display()
            );
        }
        bail!(
            "{} does not exist, so nothing was deleted{}",
            directory.display(),
            elsewhere()
        );
    };
    let data = directory
        .canonicalize()
        .context("cannot find the data directory")?;
    if Lock::is_held(&data)? || !state.running(&data).is_empty() {
        bail!("the cluster is running: stop it first with `chatterbox down`");
    }
    if !args.yes {
        output.line(&format!(
            "This deletes every message, account and backup in {}.",
            data.display()
        ))?;
        output.prompt(&format!("Type \"{WORD}\" to confirm: "))?;
        let mut answer = String::new();
        input
            .read_line(&mut answer)
            .context("cannot read the answer")?;
        if answer.trim() != WORD {
            output.line("Nothing was deleted.")?;
            return Ok(ExitCode::FAILURE);
        }
    }
    // Deletes cluster.json last, so that the command can be repeated after an interruption.
    for process in &state.processes {
        remove(&data.join(&process.name))?;
    }
    // Archiving may have been on during an earlier run.
    remove(&data.join(ARCHIVER))?;
    // A server lists only the processes that it runs now.
    for slot in 1..=REPLICAS_MAX {
        remove(&slots::directory(&data, slot))?;
    }
    remove(&data.join("membership"))?;
    let others = [slots::TRASH, replace::STAGING, daily::DIRECTORY].map(|name| data.join(name));
    for directory in replace::set_aside(&data).into_iter().chain(others) {
        remove(&directory)?;
    }
    let _ = fs::remove_file(daily::error_file(&data));
    remove(&server_file::directory(&data))?;
    remove(&data.join("logs"))?;
    remove(&certificates(&data))?;
    for file in LOCKS
        .into_iter()
        .chain(["trial", "cluster.json.new", "cluster.json"])
    {
        let _ = fs::remove_file(data.join(file));
    }
    // Fails if the directory still contains other files, which are kept, and for the package's directory.
    let _ = fs::remove_dir(&data);
    output.line("Deleted.")?;
    Ok(ExitCode::SUCCESS)
}

fn remove(directory: &std::path::Path) -> anyhow::Result<()> {
    match fs::remove_dir_all(directory) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(error).with_context(|| format!("cannot delete {}", directory.display()))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::process::ExitCode;

    use cluster_client::args::DataArgs;
    use cluster_client::local::plan::Plan;
    use cluster_client::local::state::Lock;
    use cluster_client::terminal::Output;

    use super::{PurgeArgs, State, fs, run};

    fn purge(data: &Path, yes: bool, answer: &str) -> anyhow::Result<ExitCode> {
        let args = PurgeArgs {
            data: DataArgs {
                data: data.to_owned(),
            },
            yes,
        };
        run(
            &args,
            &mut answer.as_bytes(),
            &mut Output::to(std::io::sink()),
        )
    }

    fn cluster(data: &Path) {
        fs::create_dir_all(data.join("r1")).expect("directory");
        fs::write(data.join("r1/log.db"), "precious").expect("write");
        State::new(Plan::new(None, None, None, None, None))
            .save(data)
            .expect("save");
    }

    #[test]
    fn asks_for_confirmation() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path().join("data");
        cluster(&data);
        for answer in ["", "y\n", "yes\n", "DELETE\n"] {
            purge(&data, false, answer).expect("asked");
            assert!(data.join("r1/log.db").exists(), "{answer:?}");
        }
        purge(&data, false, "delete\n").expect("deleted");
        assert!(!data.exists());
        cluster(&data);
        purge(&data, true, "").expect("deleted without asking");
        assert!(!data.exists());
    }

    #[test]
    fn keeps_running_clusters_and_other_files() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        fs::write(data.join("thesis.txt"), "precious").expect("write");
        assert!(purge(data, true, "").is_err(), "no cluster.json");
        cluster(data);
        let lock = Lock::take(data).expect("take").expect("free");
        assert!(purge(data, true, "").is_err(), "it runs");
        drop(lock);
        purge(data, true, "").expect("deleted");
        assert!(data.join("thesis.txt").exists() && !data.join("r1").exists());
    }
}
