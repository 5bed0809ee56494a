//! Runs the library in a child process. Synced data survives every power loss, unsynced data does
//! not survive all of them, and the wall clock has the requested offset.
//!
//! The child is this test program, started again with `CHILD` set.

#![cfg(target_os = "linux")]

use std::fs::{self, File};
use std::io::Write as _;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;

const SYNCED: &[u8] = &[b's'; 3000];
const LATER: &[u8] = &[b'l'; 2000];
const SEEDS: u64 = 30;

/// The dynamic linker only prints a warning if the library is missing, so this checks it.
fn library() -> Result<PathBuf> {
    let library = std::env::current_exe()?.with_file_name("libinterpose.so");
    ensure!(
        library.exists(),
        "{} is missing: cargo build -p interpose --lib",
        library.display()
    );
    Ok(testkit::preloadable(&library)?)
}

/// Runs one test of this program in a child process with the library.
fn child(test: &str, directory: &Path) -> Result<Output> {
    fs::create_dir_all(directory.join("undo"))?;
    let ran = Command::new(std::env::current_exe()?)
        .args([test, "--exact", "--nocapture", "--ignored"])
        .env("LD_PRELOAD", library()?)
        .env("INTERPOSE_UNDO", directory.join("undo"))
        .env("INTERPOSE_CLOCK", directory.join("clock"))
        .env("CHILD", directory.join("data"))
        .output()?;
    Ok(ran)
}

fn data() -> Result<PathBuf> {
    let data = std::env::var_os("CHILD").context("only a parent starts this")?;
    Ok(PathBuf::from(data))
}

#[test]
#[ignore = "the child of the test below"]
fn writes_and_dies() {
    fs::create_dir_all(data().unwrap()).unwrap();
    let file = File::options()
        .create_new(true)
        .read(true)
        .write(true)
        .open(data().unwrap().join("file"))
        .unwrap();
    file.write_all_at(SYNCED, 0).unwrap();
    file.sync_data().unwrap();
    // Overwrites synced data, appends to it, and then truncates the file.
    file.write_all_at(LATER, 100).unwrap();
    file.write_all_at(LATER, 3000).unwrap();
    file.set_len(50).unwrap();
    std::process::abort();
}

/// After a power loss the file is as it was at the sync, or has some of the later changes. Each of
/// the extremes occurs with some seed.
#[test]
fn loses_unsynced_changes() {
    let (mut as_synced, mut as_written) = (0, 0);
    for seed in 0..SEEDS {
        let directory = TempDir::new().unwrap();
        child("writes_and_dies", directory.path()).unwrap();
        let path = directory.path().join("data/file");
        assert_eq!(
            fs::read(&path).unwrap(),
            &SYNCED[..50],
            "killing the process loses nothing"
        );
        let power_off = Command::new(env!("CARGO_BIN_EXE_power-off"))
            .args([directory.path().join("undo"), directory.path().join("data")])
            .arg(seed.to_string())
            .output()
            .unwrap();
        assert!(power_off.status.success(), "{power_off:?}");
        let left = fs::read(&path).unwrap();
        as_synced += u32::from(left == SYNCED);
        as_written += u32::from(left == SYNCED[..50]);
        assert!(
            left.starts_with(&SYNCED[..50]),
            "unchanged bytes are still there"
        );
    }
    assert!(as_synced > 0, "some power losses undo everything");
    assert!(as_written > 0, "some undo nothing");
}

#[test]
#[ignore = "the child of the test below"]
fn syncs_and_dies() {
    fs::create_dir_all(data().unwrap()).unwrap();
    let mut file = File::create(data().unwrap().join("file")).unwrap();
    for _ in 0..10 {
        file.write_all(SYNCED).unwrap();
    }
    file.sync_all().unwrap();
    std::process::abort();
}

/// Synced data survives with every seed.
#[test]
fn keeps_synced_data() {
    for seed in 0..SEEDS {
        let directory = TempDir::new().unwrap();
        child("syncs_and_dies", directory.path()).unwrap();
        let power_off = Command::new(env!("CARGO_BIN_EXE_power-off"))
            .args([directory.path().join("undo"), directory.path().join("data")])
            .arg(seed.to_string())
            .status()
            .unwrap();
        assert!(power_off.success());
        let left = fs::read(directory.path().join("data/file")).unwrap();
        assert!(left == SYNCED.repeat(10), "seed {seed}");
    }
}

#[test]
#[ignore = "the child of the test below"]
fn prints_time() {
    let since = SystemTime::UNIX_EPOCH.elapsed().unwrap();
    println!("now={}", since.as_secs());
}

/// The wall clock has the offset from the file, forwards and backwards.
#[test]
fn shifts_wall_clock() {
    for hours in [-5_i64, 0, 7] {
        let directory = TempDir::new().unwrap();
        fs::write(
            directory.path().join("clock"),
            (hours * 3_600_000).to_le_bytes(),
        )
        .unwrap();
        let output = child("prints_time", directory.path()).unwrap();
        let output = String::from_utf8(output.stdout).unwrap();
        let now: i64 = output
            .split("now=")
            .nth(1)
            .and_then(|rest| rest.split_whitespace().next())
            .unwrap()
            .parse()
            .unwrap();
        let here = SystemTime::UNIX_EPOCH.elapsed().unwrap();
        let off = now - i64::try_from(here.as_secs()).unwrap();
        let wanted = hours * 3600;
        assert!((off - wanted).abs() <= 60, "{off} for {wanted}");
        assert!(here > Duration::ZERO);
    }
}
