//! Runs the library in a child process. Synced data survives every power loss, unsynced data does
//! not survive all of them, and the wall clock, the disk and TCP handshakes behave as requested.
//!
//! The child is this test program, started again with `CHILD` set.

#![cfg(target_os = "linux")]

use std::fs::{self, File};
use std::io::Write as _;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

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
        .env("INTERPOSE_DISK", directory.join("disk"))
        .env("INTERPOSE_HANDSHAKES", directory.join("handshakes"))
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

/// Runs a child that changes its own control file, and requires it to pass.
fn passes_with_control(test: &str, control: &str, bytes: u64) -> Result<()> {
    let directory = TempDir::new()?;
    File::create(directory.path().join(control))?.set_len(bytes)?;
    let output = child(test, directory.path())?;
    let passed = String::from_utf8_lossy(&output.stdout).contains("1 passed");
    ensure!(passed, "{output:?}");
    Ok(())
}

/// Sets a value of a control file from another process, because this one's disk may hang.
fn set_control(control: &str, index: usize, value: i64) -> Result<()> {
    let bytes = value.to_le_bytes().map(|byte| format!("\\{byte:03o}"));
    let status = Command::new("sh")
        .args([
            "-c",
            r#"printf "$1" | dd of="$2" bs=8 seek="$3" conv=notrunc status=none"#,
            "sh",
        ])
        .arg(bytes.concat())
        .arg(data()?.with_file_name(control))
        .arg(index.to_string())
        .env_remove("LD_PRELOAD")
        .status()?;
    ensure!(status.success(), "dd: {status}");
    Ok(())
}

#[test]
#[ignore = "the child of the test below"]
fn uses_a_faulty_disk() -> Result<()> {
    let mut file = File::create(data()?)?;
    set_control("disk", 0, 200)?;
    let began = Instant::now();
    file.sync_data()?;
    assert!(began.elapsed() >= Duration::from_millis(200));

    set_control("disk", 0, -2)?;
    assert_eq!(
        file.write(b"x").unwrap_err().raw_os_error(),
        Some(libc::EIO)
    );
    assert!(file.sync_all().is_err());

    set_control("disk", 0, -1)?;
    let writer = std::thread::spawn(move || file.write_all(b"x"));
    std::thread::sleep(Duration::from_millis(200));
    assert!(!writer.is_finished() && fs::read(data()?)?.is_empty());
    set_control("disk", 0, 0)?;
    writer.join().unwrap()?;
    assert_eq!(fs::read(data()?)?, b"x");
    Ok(())
}

#[test]
fn a_disk_can_be_slow_reject_writes_or_hang_until_it_is_healed() -> Result<()> {
    passes_with_control("uses_a_faulty_disk", "disk", 8)
}

#[tokio::test]
#[ignore = "the child of the test below"]
async fn connects_over_a_faulty_network() -> Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = listener.local_addr()?;
    let (delay, loss) = (
        2 * usize::from(address.port()),
        2 * usize::from(address.port()) + 1,
    );
    set_control("handshakes", delay, 300)?;
    let began = Instant::now();
    TcpStream::connect(address).await?;
    assert!(began.elapsed() >= Duration::from_millis(300));

    // The timeout also shows that the runtime's only thread is not blocked.
    set_control("handshakes", loss, 1000)?;
    let abandoned = timeout(Duration::from_millis(500), TcpStream::connect(address));
    assert!(abandoned.await.is_err());
    let mut waiting = Box::pin(TcpStream::connect(address));
    assert!(
        timeout(Duration::from_millis(500), &mut waiting)
            .await
            .is_err()
    );
    set_control("handshakes", loss, 0)?;
    timeout(Duration::from_secs(10), waiting).await??;
    Ok(())
}

#[test]
fn a_handshake_takes_a_round_trip_and_hangs_while_packets_are_lost() -> Result<()> {
    passes_with_control("connects_over_a_faulty_network", "handshakes", 16 << 16)
}
