//! Counts the system calls with which processes sync files.
//!
//! `perf stat` counts the kernel's tracepoints. Unlike `strace` it never stops a thread, so CPU time
//! can be measured in the same window. It needs root, or a kernel that opens tracepoints to users.

use std::process::Stdio;

use anyhow::{Context as _, Result, bail, ensure};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};

const CALLS: [&str; 4] = ["fsync", "fdatasync", "syncfs", "msync"];
const EVENT: &str = "syscalls:sys_enter_";
/// `perf` fails if a thread ends while it attaches to the threads.
const ATTEMPTS: usize = 3;

/// A running count. Threads and children that the processes start later are included.
#[derive(Debug)]
pub struct Syncs(Child);

impl Syncs {
    /// Returns once the count has begun.
    pub async fn start(pids: &[u32]) -> Result<Self> {
        let mut attempt = 1;
        loop {
            match Self::attach(pids).await {
                Err(_) if attempt < ATTEMPTS => attempt += 1,
                result => return result,
            }
        }
    }

    /// `perf` counts for as long as its command runs. With `cat`, an echo shows that it has begun, and
    /// the end of the input ends it.
    async fn attach(pids: &[u32]) -> Result<Self> {
        let events = CALLS.map(|call| format!("{EVENT}{call}")).join(",");
        let pids: Vec<String> = pids.iter().map(u32::to_string).collect();
        let mut perf = Command::new("perf")
            .args([
                "stat",
                "-x,",
                "-e",
                &events,
                "-p",
                &pids.join(","),
                "--",
                "cat",
            ])
            .env("LC_ALL", "C")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("perf is not installed (linux-perf)")?;
        if let (Some(input), Some(echo)) = (&mut perf.stdin, &mut perf.stdout)
            && input.write_u8(b'\n').await.is_ok()
            && echo.read_u8().await.is_ok()
        {
            return Ok(Self(perf));
        }
        let output = perf.wait_with_output().await?;
        let errors = String::from_utf8_lossy(&output.stderr);
        bail!("perf cannot count tracepoints, which needs root\n{errors}")
    }

    pub async fn stop(self) -> Result<u64> {
        let output = self.0.wait_with_output().await?;
        sum(&String::from_utf8_lossy(&output.stderr))
    }
}

/// Adds up the report of `perf stat`, which has a line for each event.
fn sum(report: &str) -> Result<u64> {
    let lines: Vec<&str> = report.lines().filter(|line| line.contains(EVENT)).collect();
    ensure!(lines.len() == CALLS.len(), "perf has not counted\n{report}");
    let count = |line: &&str| match line.split(',').next().unwrap_or_default() {
        // No thread has run.
        "<not counted>" => Ok(0),
        count => count
            .parse::<u64>()
            .with_context(|| format!("perf reports `{line}`")),
    };
    lines.iter().map(count).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(counts: [&str; 4]) -> String {
        let line = |(count, call)| format!("{count},,{EVENT}{call},3260879,100.00,,\n");
        counts.into_iter().zip(CALLS).map(line).collect()
    }

    #[test]
    fn adds_up_all_kinds_of_sync() {
        assert_eq!(sum(&report(["12", "3", "0", "1"])).unwrap(), 16);
        assert_eq!(sum(&report(["<not counted>"; 4])).unwrap(), 0);
    }

    /// A count that has failed must not look like a server that never syncs.
    #[test]
    fn refuses_a_report_without_counts() {
        assert!(sum("").is_err());
        assert!(sum(&report(["1", "<not supported>", "0", "0"])).is_err());
    }
}
