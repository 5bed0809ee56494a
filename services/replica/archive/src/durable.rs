//! Files that survive a power loss, and their checksums.

use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};

use crate::Error;

pub(crate) fn io(doing: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Error {
    let path = path.to_path_buf();
    move |source| Error::Io {
        doing,
        path,
        source,
    }
}

/// `path` with `suffix` appended to its name, also if `path` ends with a slash.
pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.components().collect::<PathBuf>().into_os_string();
    name.push(suffix);
    PathBuf::from(name)
}

/// The directory that contains a file or directory.
pub(crate) fn parent(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        _ => Path::new("."),
    }
}

/// Creates a directory and its missing parents, readable by the owner only, because backups hold
/// everything that users write.
pub(crate) fn create_directory(path: &Path) -> Result<(), Error> {
    files::create_private_directory(path).map_err(io("create", path))
}

/// Makes a file readable by its owner only, so that this holds wherever it is moved.
pub(crate) fn restrict_to_owner(path: &Path) -> Result<(), Error> {
    fs::set_permissions(path, fs::Permissions::from_mode(0o600)).map_err(io("protect", path))
}

/// Makes the names in a directory durable.
pub(crate) fn sync_directory(path: &Path) -> Result<(), Error> {
    File::open(path)
        .and_then(|directory| directory.sync_all())
        .map_err(io("sync", path))
}

/// Creates a file that only its owner can read.
pub(crate) fn create_new(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    options.write(true).create_new(true).mode(0o600).open(path)
}

/// Writes a new file and makes its content durable, but not its name.
pub(crate) fn write_new(path: &Path, content: &[u8]) -> Result<(), Error> {
    let write = || {
        let mut file = create_new(path)?;
        file.write_all(content)?;
        file.sync_all()
    };
    write().map_err(io("write", path))
}

/// Copies a file to a new one and makes its content durable, but not its name.
pub(crate) fn copy_new(from: &Path, to: &Path) -> Result<(), Error> {
    let mut source = File::open(from).map_err(io("read", from))?;
    let mut write = || {
        let mut file = create_new(to)?;
        io::copy(&mut source, &mut file)?;
        file.sync_all()
    };
    write().map_err(io("write", to))
}

/// Reads a file of at most `bytes_max` bytes.
pub(crate) fn read_small(path: &Path, bytes_max: u64) -> Result<Vec<u8>, Error> {
    let read = || {
        let mut bytes = Vec::new();
        File::open(path)?
            .take(bytes_max + 1)
            .read_to_end(&mut bytes)?;
        if bytes.len() as u64 > bytes_max {
            return Err(io::Error::from(io::ErrorKind::FileTooLarge));
        }
        Ok(bytes)
    };
    read().map_err(io("read", path))
}

pub(crate) fn sha256(bytes: &[u8]) -> [u8; 32] {
    Sha256::digest(bytes).into()
}

/// Whether a directory is missing or has no entry but `name`. The `lost+found` of a new file system does
/// not count.
pub(crate) fn is_empty_besides(path: &Path, name: &str) -> Result<bool, Error> {
    let entries = match fs::read_dir(path) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(true),
        Err(error) => return Err(io("read", path)(error)),
    };
    for entry in entries {
        let entry = entry.map_err(io("read", path))?;
        if entry.file_name() != "lost+found" && entry.file_name() != name {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Encodes bytes as lower-case hexadecimal.
pub(crate) fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

/// Decodes hexadecimal.
pub(crate) fn unhex(text: &str) -> Option<Vec<u8>> {
    data_encoding::HEXLOWER_PERMISSIVE
        .decode(text.as_bytes())
        .ok()
}
