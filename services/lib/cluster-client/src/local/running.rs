//! Finds running services of local clusters by their log files.
//!
//! The files tell more than the process ids in `cluster.json`: they are right after the supervisor
//! died, when `cluster.json` was lost, and when another program has the same id by now.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use crate::local::plan::{ARCHIVER, log_file};

/// A service that writes to `DATA/logs/NAME.log`.
struct Service {
    pid: u32,
    data: PathBuf,
    name: String,
}

/// The name and process id of each service that runs in `data`.
pub(crate) fn services_in(data: &Path) -> impl Iterator<Item = (String, u32)> {
    let own = services().filter(move |service| service.data == data);
    own.map(|service| (service.name, service.pid))
}

/// Whether this process still is the service that writes to `log`.
pub fn is_service(pid: u32, log: &Path) -> bool {
    service(pid).is_some_and(|service| log_file(&service.data, &service.name) == log)
}

/// The environment that a process was started with. `None` if it has ended.
pub fn environment(pid: u32) -> Option<BTreeMap<String, String>> {
    let bytes = fs::read(format!("/proc/{pid}/environ")).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    let pairs = text.split('\0').filter_map(|one| one.split_once('='));
    Some(
        pairs
            .map(|(name, value)| (name.into(), value.into()))
            .collect(),
    )
}

/// Whether a process runs the same binary as this one.
pub fn runs_this_program(pid: u32) -> bool {
    let program = |process: &str| {
        let file = fs::metadata(format!("/proc/{process}/exe")).ok()?;
        Some((file.dev(), file.ino()))
    };
    program(&pid.to_string()) == program("self")
}

/// Data directories of the local clusters that run on this machine, as far as this user may see them.
pub(crate) fn clusters() -> BTreeSet<PathBuf> {
    services().map(|service| service.data).collect()
}

fn services() -> impl Iterator<Item = Service> {
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    all.filter_map(|entry| service(entry.file_name().to_str()?.parse().ok()?))
}

fn service(pid: u32) -> Option<Service> {
    let link = |name: &str| fs::read_link(format!("/proc/{pid}/{name}")).ok();
    let log = link("fd/2")?;
    let name = without_deleted(log.file_name()?)?.strip_suffix(".log")?;
    let logs = log.parent()?;
    if logs.file_name() != Some(OsStr::new("logs")) {
        return None;
    }
    let program = match name.split_once('-').map_or(name, |(kind, _)| kind) {
        "membership" => "membership",
        "gateway" => "gateway",
        ARCHIVER => "chatterctl",
        replica if replica.strip_prefix('r')?.parse::<u16>().is_ok() => "replica",
        _ => return None,
    };
    let exe = link("exe")?;
    let exe = without_deleted(exe.file_name()?)?;
    (exe == program || exe == "chatterbox").then(|| Service {
        pid,
        data: logs.parent().unwrap_or(logs).to_owned(),
        name: name.to_owned(),
    })
}

/// Linux appends this to the name of a file that was deleted or replaced while it is in use.
fn without_deleted(name: &OsStr) -> Option<&str> {
    Some(name.to_str()?.trim_end_matches(" (deleted)"))
}
