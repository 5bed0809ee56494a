//! Records the changes in a directory, and makes calls fail on request.
//!
//! In: the calls that `intercept.rs` receives. Out: the [`Event`]s of each [`crate::Disk`], in
//! order. The files themselves always have what a running process sees (the page cache). What a
//! power loss leaves is derived from the events later, by `medium.rs`.
//!
//! Must hold: no change of a recorded file goes unnoticed ([`crate::Disk::verify`]); a call that
//! fails after [`crate::Disk::inject`] has no effect. Tests: `tests/faults/layer.rs`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use crate::event::{Call, CallKind, Event, Fault, FaultKind, FileId};
use crate::gate::{Gate, lock};

/// An error number of the C library.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Errno(pub(crate) i32);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FileKind {
    Regular,
    Directory,
}

/// An open file or directory, as the kernel describes it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Handle {
    pub(crate) fd: i32,
    pub(crate) kind: FileKind,
    /// Device and inode number, which do not change when the file is renamed.
    pub(crate) inode: (u64, u64),
    pub(crate) length: u64,
}

/// All recorded directories of this process.
struct Layer {
    /// By canonical path.
    directories: BTreeMap<PathBuf, Arc<Shared>>,
    /// The known files in them, by inode.
    files: BTreeMap<(u64, u64), (Arc<Shared>, FileId)>,
}

static LAYER: RwLock<Layer> = RwLock::new(Layer {
    directories: BTreeMap::new(),
    files: BTreeMap::new(),
});

/// A recorded directory. The intercepted calls and the [`crate::Disk`] share it.
pub(crate) struct Shared {
    /// The canonical path.
    pub(crate) path: PathBuf,
    pub(crate) recording: Mutex<Recording>,
    /// Every sync of a file passes it.
    pub(crate) gate: Gate,
}

#[derive(Default)]
pub(crate) struct Recording {
    pub(crate) events: Vec<Event>,
    /// The names that the process sees.
    pub(crate) names: BTreeMap<String, FileId>,
    /// The length that the process sees, for each file.
    pub(crate) lengths: Vec<u64>,
    /// Number of calls that changed or synced something, failed ones included.
    pub(crate) calls: u64,
    /// The fault to inject.
    pub(crate) fault: Option<Fault>,
    /// The first call that failed.
    pub(crate) failed_call: Option<Call>,
}

pub(crate) fn start_recording(shared: &Arc<Shared>) {
    let inodes = listing(&shared.path);
    let names = lock(&shared.recording).names.clone();
    let mut layer = LAYER.write().unwrap_or_else(PoisonError::into_inner);
    for (name, inode) in inodes {
        if let Some(file) = names.get(&name) {
            layer.files.insert(inode, (Arc::clone(shared), *file));
        }
    }
    let path = shared.path.clone();
    layer.directories.insert(path, Arc::clone(shared));
}

pub(crate) fn stop_recording(shared: &Arc<Shared>) {
    let mut layer = LAYER.write().unwrap_or_else(PoisonError::into_inner);
    layer.directories.remove(&shared.path);
    layer
        .files
        .retain(|_, (other, _)| !Arc::ptr_eq(other, shared));
}

impl Recording {
    /// Counts a call, and returns the fault to inject into it.
    fn begin(&mut self, kind: CallKind, name: &str) -> Option<FaultKind> {
        let number = self.calls;
        self.calls += 1;
        let fault = self.fault.filter(|fault| {
            fault.applies_to(kind)
                && number >= fault.from
                && (fault.lasting || self.failed_call.is_none())
        })?;
        if self.failed_call.is_none() {
            self.failed_call = Some(Call {
                number,
                kind,
                name: name.to_owned(),
                event: self.events.len(),
            });
        }
        Some(fault.kind)
    }

    /// Records a change that bypassed this layer: `open` with `O_TRUNC`.
    fn record_length(&mut self, file: FileId, length: u64) {
        if self.lengths[file.0] != length {
            self.lengths[file.0] = length;
            self.events.push(Event::Resized { file, length });
        }
    }

    /// Records a new file.
    fn create(&mut self, name: &str) -> FileId {
        let file = FileId(self.lengths.len());
        self.lengths.push(0);
        self.names.insert(name.to_owned(), file);
        self.events.push(Event::Created {
            file,
            name: name.to_owned(),
        });
        file
    }

    fn name(&self, file: FileId) -> String {
        let named = self.names.iter().find(|(_, found)| **found == file);
        named.map_or_else(|| "(deleted)".to_owned(), |(name, _)| name.clone())
    }
}

/// The directory and the last component of a path.
fn split(path: &Path) -> Option<(&Path, &str)> {
    Some((path.parent()?, path.file_name()?.to_str()?))
}

fn directory(path: &Path) -> Option<Arc<Shared>> {
    let layer = LAYER.read().unwrap_or_else(PoisonError::into_inner);
    layer.directories.get(path).cloned()
}

fn path_of(handle: &Handle) -> Option<PathBuf> {
    std::fs::read_link(format!("/proc/self/fd/{}", handle.fd)).ok()
}

/// The recorded file behind a descriptor, if it is in a recorded directory.
fn file(handle: &Handle) -> Option<(Arc<Shared>, FileId)> {
    if handle.kind != FileKind::Regular {
        return None;
    }
    let known = {
        let layer = LAYER.read().unwrap_or_else(PoisonError::into_inner);
        if layer.directories.is_empty() {
            return None;
        }
        layer.files.get(&handle.inode).cloned()
    };
    if known.is_some() {
        return known;
    }
    let path = path_of(handle)?;
    let (parent, name) = split(&path)?;
    let shared = directory(parent)?;
    let file = lock(&shared.recording).create(name);
    let mut layer = LAYER.write().unwrap_or_else(PoisonError::into_inner);
    layer
        .files
        .insert(handle.inode, (Arc::clone(&shared), file));
    Some((shared, file))
}

/// Removes a deleted file, because the file system may give its inode to another one.
fn release_inode(shared: &Arc<Shared>, file: FileId) {
    let mut layer = LAYER.write().unwrap_or_else(PoisonError::into_inner);
    layer
        .files
        .retain(|_, (other, found)| !(Arc::ptr_eq(other, shared) && *found == file));
}

pub(crate) fn write(
    handle: &Handle,
    offset: u64,
    bytes: &[u8],
    real: impl Fn(&[u8]) -> Result<i64, Errno>,
) -> Result<i64, Errno> {
    let Some((shared, file)) = file(handle) else {
        return real(bytes);
    };
    let mut recording = lock(&shared.recording);
    recording.record_length(file, handle.length);
    let name = recording.name(file);
    let mut part = bytes;
    if let Some(fault) = recording.begin(CallKind::Write, &name) {
        match fault {
            FaultKind::NoSpace { left_bytes } if left_bytes > 0 => {
                // The beginning of the write still fits.
                recording.fault = recording.fault.map(|fault| Fault {
                    kind: FaultKind::NoSpace { left_bytes: 0 },
                    ..fault
                });
                part = bytes.get(..left_bytes).unwrap_or(bytes);
            }
            other => return Err(other.errno()),
        }
    }
    let written = real(part)?;
    let done = part.get(..usize::try_from(written).unwrap_or(0));
    let done = done.unwrap_or(part);
    let end = offset + done.len() as u64;
    let length = recording.lengths[file.0].max(end);
    recording.lengths[file.0] = length;
    recording.events.push(Event::Wrote {
        file,
        offset,
        bytes: Arc::from(done),
    });
    Ok(written)
}

pub(crate) fn resize(
    handle: &Handle,
    length: u64,
    real: impl Fn() -> Result<i64, Errno>,
) -> Result<i64, Errno> {
    let Some((shared, file)) = file(handle) else {
        return real();
    };
    let mut recording = lock(&shared.recording);
    recording.record_length(file, handle.length);
    let name = recording.name(file);
    if let Some(fault) = recording.begin(CallKind::Resize, &name) {
        return Err(fault.errno());
    }
    let done = real()?;
    if recording.lengths[file.0] != length {
        recording.lengths[file.0] = length;
        recording.events.push(Event::Resized { file, length });
    }
    Ok(done)
}

pub(crate) fn sync(handle: &Handle) -> Result<(), Errno> {
    if handle.kind == FileKind::Directory {
        return path_of(handle)
            .and_then(|path| directory(&path))
            .map_or(Ok(()), |shared| sync_directory(&shared));
    }
    let Some((shared, file)) = file(handle) else {
        return Ok(());
    };
    shared.gate.pass();
    let mut recording = lock(&shared.recording);
    recording.record_length(file, handle.length);
    let name = recording.name(file);
    if let Some(fault) = recording.begin(CallKind::Sync, &name) {
        recording.events.push(Event::SyncFailed { file });
        return Err(fault.errno());
    }
    recording.events.push(Event::Synced { file });
    Ok(())
}

fn sync_directory(shared: &Arc<Shared>) -> Result<(), Errno> {
    // A file that was created and not written yet is not known.
    for (name, inode) in listing(&shared.path) {
        let mut recording = lock(&shared.recording);
        if !recording.names.contains_key(&name) {
            let file = recording.create(&name);
            drop(recording);
            let mut layer = LAYER.write().unwrap_or_else(PoisonError::into_inner);
            layer.files.insert(inode, (Arc::clone(shared), file));
        }
    }
    let mut recording = lock(&shared.recording);
    if let Some(fault) = recording.begin(CallKind::SyncDirectory, "") {
        return Err(fault.errno());
    }
    recording.events.push(Event::DirectorySynced);
    Ok(())
}

/// The names in a directory, with their inodes.
pub(crate) fn listing(path: &Path) -> Vec<(String, (u64, u64))> {
    use std::os::unix::fs::MetadataExt as _;
    let Ok(entries) = std::fs::read_dir(path) else {
        return Vec::new();
    };
    let mut found: Vec<_> = entries
        .filter_map(Result::ok)
        .filter_map(|entry| {
            let metadata = entry.metadata().ok()?;
            let name = entry.file_name().to_str()?.to_owned();
            Some((name, (metadata.dev(), metadata.ino())))
        })
        .collect();
    found.sort();
    found
}

pub(crate) fn unlink(path: &Path, real: impl Fn() -> Result<i64, Errno>) -> Result<i64, Errno> {
    let Some((shared, name)) = split(path).and_then(|(parent, name)| {
        let shared = directory(parent)?;
        Some((shared, name))
    }) else {
        return real();
    };
    let mut recording = lock(&shared.recording);
    if let Some(fault) = recording.begin(CallKind::Unlink, name) {
        return Err(fault.errno());
    }
    let done = real()?;
    let file = recording.names.remove(name);
    recording.events.push(Event::Unlinked {
        name: name.to_owned(),
    });
    drop(recording);
    if let Some(file) = file {
        release_inode(&shared, file);
    }
    Ok(done)
}

pub(crate) fn rename(
    from: &Path,
    to: &Path,
    real: impl Fn() -> Result<i64, Errno>,
) -> Result<i64, Errno> {
    let places = split(from).zip(split(to)).and_then(|(from, to)| {
        let shared = directory(from.0)?;
        Some((shared, from, to))
    });
    let Some((shared, from, to)) = places.filter(|(_, from, to)| from.0 == to.0) else {
        return real();
    };
    let mut recording = lock(&shared.recording);
    if let Some(fault) = recording.begin(CallKind::Rename, from.1) {
        return Err(fault.errno());
    }
    let done = real()?;
    let moved = recording.names.remove(from.1);
    let replaced = moved.and_then(|file| recording.names.insert(to.1.to_owned(), file));
    recording.events.push(Event::Renamed {
        from: from.1.to_owned(),
        to: to.1.to_owned(),
    });
    drop(recording);
    if let Some(file) = replaced {
        release_inode(&shared, file);
    }
    Ok(done)
}
