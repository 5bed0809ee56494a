//! CPU time, memory, wake-ups and written bytes of processes, from the kernel.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use nix::time::{ClockId, clock_getcpuclockid};
use nix::unistd::Pid;
use tokio::time::{Instant, sleep};

use crate::limits::{IDLE_WINDOW, START_TIMEOUT};

/// The unit of `/proc/PID/stat`, which is fixed on Linux.
const TICK_US: u64 = 10_000;
/// Positions in `/proc/PID/stat`, counted from the field after the name.
const PARENT: usize = 1;
const CHILDREN_TICKS: [usize; 2] = [13, 14];

/// The resources that processes have used so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// User and system time.
    pub cpu_us: u64,
    /// Bytes sent to the storage layer.
    pub written_bytes: u64,
}

impl Usage {
    #[must_use]
    pub fn since(self, before: Self) -> Self {
        Self {
            cpu_us: self.cpu_us.saturating_sub(before.cpu_us),
            written_bytes: self.written_bytes.saturating_sub(before.written_bytes),
        }
    }

    /// The CPU time as a percentage of one core during `time`.
    #[must_use]
    pub fn percent_of(self, time: Duration) -> f64 {
        self.cpu_us as f64 / time.as_secs_f64() / 1e4
    }
}

/// The sum over all processes that still run, with their threads and children that have ended.
#[must_use]
pub fn usage(pids: &[u32]) -> Usage {
    let mut sum = Usage::default();
    for &pid in pids {
        let stat = text(pid, "stat");
        let ticks = CHILDREN_TICKS
            .iter()
            .filter_map(|at| stat_field(&stat, *at));
        sum.cpu_us += cpu_us(pid).unwrap_or(0) + ticks.sum::<u64>() * TICK_US;
        sum.written_bytes += number_after(&text(pid, "io"), "\nwrite_bytes:");
    }
    sum
}

/// The proportional set size (PSS) of the processes. A page that several of them share, such as one
/// of their program, counts once.
#[must_use]
pub fn memory_kib(pids: &[u32]) -> u64 {
    sum_of_mappings(pids, "\nPss:")
}

/// The part of [`memory_kib`] that is mapped from files, such as code. The kernel can drop these pages.
#[must_use]
pub fn mapped_files_kib(pids: &[u32]) -> u64 {
    sum_of_mappings(pids, "\nPss_File:")
}

fn sum_of_mappings(pids: &[u32], label: &str) -> u64 {
    let kib = |pid: &u32| number_after(&text(*pid, "smaps_rollup"), label);
    pids.iter().map(kib).sum()
}

/// How often each thread has gone to sleep. Preemptions depend on other load, and are not counted.
#[derive(Debug, Default)]
pub struct WakeUps(BTreeMap<u32, u64>);

impl WakeUps {
    #[must_use]
    pub fn of(pids: &[u32]) -> Self {
        let mut threads = BTreeMap::new();
        for pid in pids {
            for thread in ids_in(Path::new(&format!("/proc/{pid}/task"))) {
                let status = text(*pid, &format!("task/{thread}/status"));
                threads.insert(thread, number_after(&status, "\nvoluntary_ctxt_switches:"));
            }
        }
        Self(threads)
    }

    #[must_use]
    pub fn since(&self, before: &Self) -> u64 {
        let earlier = |thread| before.0.get(thread).copied().unwrap_or(0);
        let threads = self.0.iter();
        threads
            .map(|(thread, count)| count.saturating_sub(earlier(thread)))
            .sum()
    }
}

/// These processes and all their descendants; a parent comes before its children.
#[must_use]
pub fn with_descendants(mut pids: Vec<u32>) -> Vec<u32> {
    let parent = |pid| Some((pid, stat_field(&text(pid, "stat"), PARENT)?));
    let all: Vec<(u32, u64)> = ids_in(Path::new("/proc")).filter_map(parent).collect();
    let mut next = 0;
    while let Some(&pid) = pids.get(next) {
        let children = all.iter().filter(|(_, parent)| *parent == u64::from(pid));
        pids.extend(children.map(|(child, _)| child));
        next += 1;
    }
    pids
}

/// Waits until the processes use less than a fifth of a core, and returns what they have used meanwhile.
pub async fn wait_until_idle(pids: &[u32]) -> Usage {
    let (began, first) = (Instant::now(), usage(pids));
    loop {
        let before = usage(pids);
        sleep(IDLE_WINDOW).await;
        let used = Duration::from_micros(usage(pids).since(before).cpu_us);
        if used < IDLE_WINDOW / 5 || began.elapsed() > START_TIMEOUT {
            return usage(pids).since(first);
        }
    }
}

/// The CPU time that this process has used.
pub fn own() -> Result<Usage> {
    let cpu = ClockId::CLOCK_PROCESS_CPUTIME_ID.now();
    Ok(Usage {
        cpu_us: micros(cpu.context("read the CPU clock")?.into()),
        written_bytes: 0,
    })
}

/// The ticks of `/proc` would be too coarse: an idle server uses a few of them in ten seconds.
fn cpu_us(pid: u32) -> Option<u64> {
    let clock = clock_getcpuclockid(Pid::from_raw(pid.cast_signed())).ok()?;
    Some(micros(clock.now().ok()?.into()))
}

fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}

/// Empty if the process has ended.
fn text(pid: u32, name: &str) -> String {
    fs::read_to_string(format!("/proc/{pid}/{name}")).unwrap_or_default()
}

/// The ids of the processes or threads in a folder of `/proc`.
fn ids_in(folder: &Path) -> impl Iterator<Item = u32> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

/// The name of the process, which comes before the fields, may contain any characters.
fn stat_field(stat: &str, position: usize) -> Option<u64> {
    let after_name = stat.rsplit_once(')')?.1;
    after_name.split_whitespace().nth(position)?.parse().ok()
}

fn number_after(text: &str, key: &str) -> u64 {
    let rest = text.split_once(key).map_or("", |(_, rest)| rest);
    let word = rest.split_whitespace().next().unwrap_or_default();
    word.parse().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader};
    use std::process::{Command, Stdio};

    use super::*;

    #[test]
    fn process_names_may_contain_spaces_and_brackets() {
        let stat = "7 (a) b) S 1 7 7 0 -1 4194304 100 0 0 0 42 8 5 3 20 0";
        assert_eq!(stat_field(stat, PARENT), Some(1));
        assert_eq!(
            CHILDREN_TICKS.map(|at| stat_field(stat, at)),
            [Some(5), Some(3)]
        );
        assert_eq!(stat_field("nonsense", PARENT), None);
    }

    #[test]
    fn tells_a_key_from_longer_ones() {
        let rollup = "Rss: 900 kB\nSwapPss: 7 kB\nPss_Anon: 3 kB\nPss:\t  512 kB\n";
        assert_eq!(number_after(rollup, "\nPss:"), 512);
        assert_eq!(
            number_after("cancelled_write_bytes: 9", "\nwrite_bytes:"),
            0
        );
    }

    #[test]
    fn counts_the_time_of_a_thread_that_has_ended() {
        let pids = [std::process::id()];
        let before = (usage(&pids), own().unwrap());
        let spin =
            || while micros(ClockId::CLOCK_THREAD_CPUTIME_ID.now().unwrap().into()) < 5000 {};
        std::thread::spawn(spin).join().unwrap();
        assert!(usage(&pids).since(before.0).cpu_us >= 4999);
        assert!(own().unwrap().since(before.1).cpu_us >= 4999);
        assert!((1..memory_kib(&pids)).contains(&mapped_files_kib(&pids)));
    }

    #[test]
    fn counts_wake_ups_of_threads_that_begin_or_stay() {
        let before = WakeUps([(1, 10), (2, 500)].into());
        assert_eq!(WakeUps([(1, 14), (3, 2)].into()).since(&before), 6);
        std::thread::sleep(Duration::from_millis(20));
        assert!(WakeUps::of(&[std::process::id()]).since(&WakeUps::default()) > 0);
    }

    #[test]
    fn finds_the_child_of_a_child() {
        let mut shell = Command::new("sh")
            .args(["-c", "sh -c 'echo $$; read line'; true"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(shell.stdout.take().unwrap()).lines();
        let inner = lines.next().unwrap().unwrap().parse().unwrap();
        assert_eq!(with_descendants(vec![shell.id()]), [shell.id(), inner]);
        shell.wait().unwrap();
    }
}
