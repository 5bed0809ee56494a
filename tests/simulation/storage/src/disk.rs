//! The handle of a test to a recorded directory.
//!
//! Must hold: the directory exists longer than its recording. Tests: `tests/faults/layer.rs`.

use std::path::Path;
use std::sync::{Arc, Mutex};

use tempfile::TempDir;

use crate::event::{Call, Event, Fault};
use crate::gate::{Gate, lock};
use crate::layer::{self, Recording, Shared};
use crate::medium::{Image, Medium};

/// A temporary directory whose changes are recorded. Dropping it deletes the directory.
pub struct Disk {
    shared: Arc<Shared>,
    /// The content when the recording began.
    initial: Medium,
    /// Deleted after the recording has ended: any other file may then get the inode of one that was
    /// here.
    _directory: TempDir,
}

impl std::fmt::Debug for Disk {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Disk").field("path", &self.path()).finish()
    }
}

impl Disk {
    /// Records an empty directory.
    ///
    /// # Errors
    /// When the directory cannot be created.
    pub fn empty() -> std::io::Result<Self> {
        Self::after_kill(Medium::default())
    }

    /// Records a directory with these files, all of them durable, as after a crash.
    ///
    /// # Errors
    /// When the directory cannot be created.
    pub fn with_files(image: &Image) -> std::io::Result<Self> {
        let mut initial = Medium::default();
        for (name, content) in &image.files {
            initial.add_durable(name, content.clone());
        }
        Self::after_kill(initial)
    }

    /// Records a directory with the files that a process saw when it was killed. Its unsynced
    /// changes remain unsynced.
    ///
    /// # Errors
    /// When the directory cannot be created.
    ///
    /// # Panics
    /// When the linker did not replace the functions of the C library with those of this crate.
    pub fn after_kill(initial: Medium) -> std::io::Result<Self> {
        assert!(
            crate::intercept::linked()
                .iter()
                .all(|address| *address != 0),
            "the functions of this crate are linked"
        );
        let directory = crate::directory::temp_directory()?;
        let visible = Image {
            files: initial.visible_files(),
        };
        visible.write_to(directory.path())?;
        let shared = Arc::new(Shared {
            path: directory.path().canonicalize()?,
            recording: Mutex::new(Recording {
                names: initial.visible_names(),
                lengths: initial.lengths(),
                ..Recording::default()
            }),
            gate: Gate::default(),
        });
        layer::start_recording(&shared);
        Ok(Self {
            shared,
            initial,
            _directory: directory,
        })
    }

    /// The canonical path. The recorded code must use this one.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.shared.path
    }

    /// The content when the recording began.
    #[must_use]
    pub fn initial(&self) -> &Medium {
        &self.initial
    }

    /// Records how many requests were sent and acknowledged up to this moment.
    pub fn mark(&self, requested: usize, acked: usize) {
        let mut recording = lock(&self.shared.recording);
        recording.events.push(Event::Marked { requested, acked });
    }

    #[must_use]
    pub fn events(&self) -> Vec<Event> {
        lock(&self.shared.recording).events.clone()
    }

    /// Number of calls that changed or synced something, failed ones included.
    #[must_use]
    pub fn calls(&self) -> u64 {
        lock(&self.shared.recording).calls
    }

    /// Makes later calls fail.
    pub fn inject(&self, fault: Fault) {
        let mut recording = lock(&self.shared.recording);
        recording.fault = Some(fault);
        recording.failed_call = None;
    }

    /// The first call that failed since [`Disk::inject`].
    #[must_use]
    pub fn failed_call(&self) -> Option<Call> {
        lock(&self.shared.recording).failed_call.clone()
    }

    /// Blocks every sync of a file until [`Disk::release_syncs`].
    pub fn block_syncs(&self) {
        self.shared.gate.close();
    }

    /// Waits until a sync is blocked.
    pub fn wait_for_sync(&self) {
        self.shared.gate.wait_for_one();
    }

    pub fn release_syncs(&self) {
        self.shared.gate.open();
    }

    /// Compares the files with the recorded events, to prove that no change escaped the recording.
    ///
    /// # Errors
    /// The first difference.
    pub fn verify(&self) -> Result<(), String> {
        let mut medium = self.initial.clone();
        for event in &self.events() {
            medium.apply(event);
        }
        let recorded = medium.visible_files();
        for (name, _) in layer::listing(self.path()) {
            let found = std::fs::read(self.path().join(&name));
            let found = found.map_err(|error| format!("{name}: {error}"))?;
            match recorded.get(&name) {
                Some(content) if *content == found => {}
                // Created, but never written or synced, so there was nothing to record.
                None if found.is_empty() => {}
                Some(content) => {
                    return Err(format!(
                        "{name}: {} bytes were recorded, {} are there, or they differ",
                        content.len(),
                        found.len()
                    ));
                }
                None => return Err(format!("{name} was not recorded")),
            }
        }
        Ok(())
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.release_syncs();
        layer::stop_recording(&self.shared);
    }
}
