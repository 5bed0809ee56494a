//! Ends every cluster with the deep check, so that each test also shows that what it has stored
//! would survive the next start and the daily check.
//!
//! The check reads the files of the stopped replicas. So it needs no quorum, and it also covers
//! replicas that a test has killed or paused.

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::Cluster;
use crate::process::binary;

/// How long replicas get to end before they are killed. One commits its state within 100 ms, but a
/// leader waits much longer for a successor.
const STOP_TIMEOUT: Duration = Duration::from_millis(250);

impl Cluster {
    /// Leaves out the deep check at the end, for a test that leaves a disk damaged on purpose.
    pub fn skip_deep_check(&mut self) {
        self.needs_deep_check = false;
    }

    /// Ends all processes, and runs `chatterbox verify --deep` on the files of all replicas.
    /// Returns its output, or fails with it. Dropping the cluster does this unless it was done.
    pub fn end_with_deep_check(&mut self) -> Result<String> {
        self.needs_deep_check = false;
        self.end_processes();
        check(self.replicas.iter().map(|replica| replica.data.clone()))
    }

    fn end_processes(&mut self) {
        for process in self.gateways.iter_mut().chain([&mut self.membership]) {
            process.kill();
        }
        for replica in &mut self.replicas {
            if replica.process.is_running() {
                // This only sends the signals, so that all replicas stop at the same slot. An
                // error means that the process has not ended yet.
                let _ = replica.process.resume();
                let _ = replica.process.stop(Duration::ZERO);
            }
        }
        let deadline = Instant::now() + STOP_TIMEOUT;
        for replica in &mut self.replicas {
            let left = deadline.saturating_duration_since(Instant::now());
            if replica.process.wait_exit(left).is_err() {
                replica.process.kill();
            }
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // A second panic would abort all tests of this program.
        if self.needs_deep_check
            && !std::thread::panicking()
            && let Err(error) = self.end_with_deep_check()
        {
            let thread = std::thread::current();
            report(&format!(
                "{}: the deep check at the end of the cluster failed:\n{error:#}\n{}",
                thread.name().unwrap_or_default(),
                self.tails()
            ));
        }
    }
}

/// Stops a cluster that `chatterbox up` has started in this directory, and runs the deep check on
/// it if necessary.
pub(crate) fn end_local(data: &Path, needs_deep_check: bool) {
    let end = || -> Result<()> {
        let mut down = Command::new(binary("chatterctl")?);
        down.arg("down").arg("--data").arg(data).output()?;
        // A second panic would abort all tests of this program, and a failed start leaves no data.
        if !needs_deep_check || std::thread::panicking() || !data.exists() {
            return Ok(());
        }
        check(std::fs::read_dir(data)?.flatten().map(|entry| entry.path())).map(drop)
    };
    if let Err(error) = end()
        && needs_deep_check
        && !std::thread::panicking()
    {
        let thread = std::thread::current();
        report(&format!(
            "{}: the deep check at the end of the local cluster failed:\n{error:#}\n",
            thread.name().unwrap_or_default()
        ));
    }
}

/// Checks those of these directories that belong to a replica. Returns the output, or fails with it.
fn check(directories: impl Iterator<Item = PathBuf>) -> Result<String> {
    let mut command = Command::new(binary("chatterctl")?);
    command.args(["verify", "--deep"]).stdin(Stdio::null());
    let mut has_disks = false;
    // A replica that was wiped or removed from the cluster has no log.
    for directory in directories.filter(|directory| directory.join("log.db").exists()) {
        command.arg("--stopped").arg(directory);
        has_disks = true;
    }
    if !has_disks {
        return Ok(String::new());
    }
    let output = command.output()?;
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    ensure!(output.status.success(), "{text}");
    Ok(text)
}

/// A cluster is also dropped while its test returns an error. `drop` cannot see that, and a panic
/// would discard the error. So the tiers collect findings in a file, and fail the suite for them.
fn report(finding: &str) {
    let Some(path) = std::env::var_os("FINDINGS_FILE").filter(|path| !path.is_empty()) else {
        panic!(
            "{finding}\nTo see whether the test itself fails, too, set FINDINGS_FILE to a path."
        );
    };
    // A single write in append mode keeps the findings of concurrent tests apart.
    let file = File::options().create(true).append(true).open(&path);
    if let Err(error) = file.and_then(|mut file| file.write_all(finding.as_bytes())) {
        panic!("{finding}\ncannot append to FINDINGS_FILE: {error}");
    }
}
