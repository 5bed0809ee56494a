//! The archiver of the local mode, and the faults of its storage.
//!
//! The archiver writes to `mount/archive`. `mount` is a link to `volume`, which stands for a network
//! file system, or to `bare`, the empty directory that is left when that is unmounted.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, bail, ensure};
use scenarios::process::{binary, chatterctl};
use tokio::process::{Child, Command};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::controls;
use crate::ending::succeed;
use crate::environment::{ArchiveAccess, ArchiveFault, Disk, disk};
use crate::limits::{LOST_SEGMENTS, START_TIMEOUT};

const CHECK_PAUSE: Duration = Duration::from_millis(300);

/// Dropping it kills the archiver.
#[derive(Debug)]
pub(super) struct Archive {
    home: PathBuf,
    archiver: Child,
    fault: watch::Sender<Option<ArchiveFault>>,
}

impl Archive {
    /// Starts the archiver of a running cluster, and waits until a test restore has succeeded.
    pub(super) async fn start(root: &Path, membership: &str, library: &Path) -> Result<Self> {
        let home = root.join("nodes/archiver");
        for folder in ["volume/archive", "bare", "work"] {
            fs::create_dir_all(home.join(folder))?;
        }
        symlink("volume", home.join("mount"))?;
        controls::create(&home)?;
        let recipient = create_key(&home.join("key.txt").to_string_lossy()).await?;
        let output = File::create(root.join("output/archiver.log"))?;
        let archiver = Command::new(binary("chatterbox")?)
            .args(["archive", "run", "--membership", membership])
            .args(["--recipient", &recipient, "--to"])
            .arg(home.join("mount/archive"))
            .arg("--work")
            .arg(home.join("work"))
            .env("LD_PRELOAD", library)
            .env("INTERPOSE_DISK", home.join(controls::DISK))
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .kill_on_drop(true)
            .spawn()?;
        let archive = Self {
            home,
            archiver,
            fault: watch::Sender::new(None),
        };
        archive.record_restore_test(membership).await?;
        Ok(archive)
    }

    /// Without a recorded test restore, a healthy cluster rightly raises an alert.
    async fn record_restore_test(&self, membership: &str) -> Result<()> {
        let access = self.access();
        let check = [
            "archive",
            "check",
            &access.location,
            "--identity",
            &access.identity,
        ];
        let check = [
            &check[..],
            &["--membership", membership, "--work", &access.work],
        ]
        .concat();
        let deadline = Instant::now() + START_TIMEOUT;
        loop {
            sleep(CHECK_PAUSE).await;
            match succeed(&check).await {
                Err(_) if Instant::now() < deadline => {}
                result => return result.context("the first test restore of the archive"),
            }
        }
    }

    pub(super) fn access(&self) -> ArchiveAccess {
        let path = |name: &str| self.home.join(name).display().to_string();
        ArchiveAccess {
            location: path("mount/archive"),
            storage: path("volume/archive"),
            identity: path("key.txt"),
            work: path("work"),
            fault: self.fault.subscribe(),
        }
    }

    /// Replaces the active fault, and returns a description.
    pub(super) fn set_fault(&mut self, fault: Option<ArchiveFault>) -> Result<String> {
        let words = match fault {
            Some(ArchiveFault::Loss) => self.lose_newest_objects()?,
            Some(ArchiveFault::Unmount) => {
                self.mount("bare")?;
                "the archive's directory has vanished".to_owned()
            }
            Some(ArchiveFault::Hang) => {
                controls::set_disk(&self.home, Disk::Hung)?;
                "the archiver's writes hang".to_owned()
            }
            Some(ArchiveFault::Reject) => {
                controls::set_disk(&self.home, Disk::Rejecting)?;
                "the archiver's writes fail".to_owned()
            }
            None => {
                controls::set_disk(&self.home, Disk::Healthy)?;
                self.mount("volume")?;
                disk::empty(&self.home.join("bare"))?;
                String::new()
            }
        };
        self.fault.send_replace(fault);
        Ok(words)
    }

    fn mount(&self, directory: &str) -> Result<()> {
        let next = self.home.join("mount.next");
        symlink(directory, &next)?;
        Ok(fs::rename(next, self.home.join("mount"))?)
    }

    /// Deletes the newest segments of the log, and the parts of files that were written with them.
    fn lose_newest_objects(&self) -> Result<String> {
        let (mut segments, mut parts) = (Vec::new(), Vec::new());
        for timeline in fs::read_dir(self.home.join("volume/archive"))? {
            let timeline = timeline?.path();
            segments.extend(objects(&timeline.join("log"))?);
            parts.extend(objects(&timeline.join("files"))?);
        }
        segments.sort();
        segments.drain(..segments.len().saturating_sub(LOST_SEGMENTS));
        let (since, _) = segments.first().context("the archive has no segment yet")?;
        parts.retain(|(written, _)| written >= since);
        for (_, path) in segments.iter().chain(&parts) {
            fs::remove_file(path)?;
        }
        Ok(format!(
            "deleted the newest {} segments and {} parts of files",
            segments.len(),
            parts.len()
        ))
    }

    /// Kills the archiver. Fails if it had already exited.
    pub(super) async fn stop(&mut self) -> Result<()> {
        if let Some(status) = self.archiver.try_wait()? {
            bail!("the archiver ended unexpectedly with {status}");
        }
        Ok(self.archiver.kill().await?)
    }
}

/// Writes a private key to the file `identity`, and returns its public key.
async fn create_key(identity: &str) -> Result<String> {
    succeed(&["backup", "keygen", "--output", identity]).await?;
    let (output, is_confirmed) = chatterctl(&["backup", "keygen", "--confirm", identity]).await?;
    ensure!(is_confirmed, "backup keygen: {output}");
    let key = output
        .split_whitespace()
        .find(|word| word.starts_with("age1"));
    Ok(key
        .with_context(|| format!("no public key in: {output}"))?
        .to_owned())
}

/// The files in the subfolders of `folder`, each with the time of its last write.
fn objects(folder: &Path) -> Result<Vec<(SystemTime, PathBuf)>> {
    let mut objects = Vec::new();
    if !folder.is_dir() {
        return Ok(objects);
    }
    for group in fs::read_dir(folder)? {
        for object in fs::read_dir(group?.path())? {
            let object = object?;
            objects.push((object.metadata()?.modified()?, object.path()));
        }
    }
    Ok(objects)
}
