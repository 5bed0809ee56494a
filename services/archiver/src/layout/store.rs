//! The location of an archive: a directory, or a folder of a bucket.
//!
//! Must hold: an object that can be listed is complete and durable.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use archive::create_private_directory;
use bucket::Bucket;
use bytes::Bytes;
use tokio::task::spawn_blocking;

/// In a directory, an object is written in this subfolder of its top folder and then renamed.
pub(crate) const PARTIAL: &str = "partial";

/// The device and inode of an archive directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RootId(u64, u64);

/// Names of objects and folders are relative paths without a final slash.
#[derive(Clone, Debug)]
pub enum Store {
    Directory(PathBuf),
    Bucket(Arc<Bucket>),
}

impl Store {
    /// Checks the settings, but does not access the location.
    pub fn open(location: &str) -> anyhow::Result<Self> {
        if location.starts_with("s3:") {
            return Ok(Self::Bucket(Arc::new(Bucket::open(location)?)));
        }
        ensure!(
            !location.is_empty() && !location.contains("://"),
            "the archive's location must be a directory or s3://BUCKET/FOLDER"
        );
        Ok(Self::Directory(location.into()))
    }

    /// The location as the cluster remembers it: an absolute path or a URL.
    pub fn location(&self) -> String {
        match self {
            Self::Directory(root) => {
                let absolute = std::path::absolute(root).unwrap_or_else(|_| root.clone());
                absolute
                    .components()
                    .collect::<PathBuf>()
                    .display()
                    .to_string()
            }
            Self::Bucket(bucket) => bucket.url().to_owned(),
        }
    }

    /// Changes when a disk is mounted or unmounted at the directory. `None` for a bucket.
    pub(crate) async fn root_id(&self) -> anyhow::Result<Option<RootId>> {
        let Self::Directory(root) = self else {
            return Ok(None);
        };
        let found = on_disk(root, "", |root, _| if_present(root.metadata())).await;
        let found = found.with_context(|| format!("cannot access {self}"))?;
        let found =
            found.with_context(|| format!("{self} has disappeared: mount its disk again"))?;
        Ok(Some(RootId(found.dev(), found.ino())))
    }

    pub async fn put(&self, name: &str, content: Bytes) -> anyhow::Result<()> {
        match self {
            Self::Bucket(bucket) => bucket.put(name, content).await.map_err(Into::into),
            Self::Directory(root) => {
                on_disk(root, name, move |root, name| {
                    write(root, name, &content[..])
                })
                .await
            }
        }
        .with_context(|| format!("cannot write {self}/{name}"))
    }

    pub async fn put_file(&self, name: &str, path: &Path) -> anyhow::Result<()> {
        match self {
            Self::Bucket(bucket) => bucket.put_file(name, path).await.map_err(Into::into),
            Self::Directory(root) => {
                let file = File::open(path)?;
                on_disk(root, name, |root, name| write(root, name, file)).await
            }
        }
        .with_context(|| format!("cannot write {self}/{name}"))
    }

    /// Reads a small object. Returns `None` if it is missing.
    pub async fn find(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        match self {
            Self::Bucket(bucket) => bucket.find(name).await.map_err(bucket_read_error),
            Self::Directory(root) => on_disk(root, name, |root, name| {
                if_present(fs::read(root.join(name)).map(Bytes::from))
            })
            .await
            .map_err(|error| Unreadable(error.to_string()).into()),
        }
        .with_context(|| format!("cannot read {self}/{name}"))
    }

    /// Opens a large object. An object in a bucket is downloaded to a temporary file in `work`.
    pub(crate) async fn open_file(&self, name: &str, work: &Path) -> anyhow::Result<File> {
        let opened =
            async {
                match self {
                    Self::Bucket(bucket) => {
                        let file = tempfile::tempfile_in(work)?;
                        bucket
                            .get_file(name, &file)
                            .await
                            .map_err(bucket_read_error)?;
                        anyhow::Ok(file)
                    }
                    Self::Directory(root) => Ok(File::open(root.join(name))
                        .map_err(|error| Unreadable(error.to_string()))?),
                }
            };
        opened
            .await
            .with_context(|| format!("cannot read {self}/{name}"))
    }

    /// Deletes an object if it exists. Returns `false` if a bucket lock still protects it.
    pub async fn delete(&self, name: &str) -> anyhow::Result<bool> {
        match self {
            Self::Bucket(bucket) => bucket.delete_unless_locked(name).await.map_err(Into::into),
            Self::Directory(root) => on_disk(root, name, remove).await.map(|()| true),
        }
        .with_context(|| format!("cannot delete {self}/{name}"))
    }

    /// The names of the objects in a folder that has no subfolders, without the folder's name.
    pub async fn objects(&self, folder: &str) -> anyhow::Result<Vec<String>> {
        match self {
            Self::Bucket(bucket) => bucket.subfolder(folder).list("").await.map_err(Into::into),
            Self::Directory(root) => {
                on_disk(root, folder, |root, name| list(&root.join(name), false)).await
            }
        }
        .with_context(|| format!("cannot list {self}/{folder}"))
    }

    /// The names of a folder's subfolders. The top folder has the empty name.
    pub async fn folders(&self, folder: &str) -> anyhow::Result<Vec<String>> {
        match self {
            Self::Bucket(bucket) => bucket.subfolder(folder).folders().await.map_err(Into::into),
            Self::Directory(root) => {
                on_disk(root, folder, |root, name| list(&root.join(name), true)).await
            }
        }
        .with_context(|| format!("cannot list {self}/{folder}"))
    }
}

impl fmt::Display for Store {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory(root) => root.display().fmt(formatter),
            Self::Bucket(bucket) => formatter.write_str(bucket.url()),
        }
    }
}

/// The storage cannot deliver one object, although it may deliver others.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct Unreadable(pub(super) String);

fn bucket_read_error(error: bucket::Error) -> anyhow::Error {
    match error.is_unreadable_object() || error.is_missing_object() {
        true => Unreadable(error.to_string()).into(),
        false => error.into(),
    }
}

async fn on_disk<T: Send + 'static>(
    root: &Path,
    name: &str,
    access: impl FnOnce(&Path, &Path) -> io::Result<T> + Send + 'static,
) -> anyhow::Result<T> {
    let (root, name) = (root.to_owned(), PathBuf::from(name));
    Ok(spawn_blocking(move || access(&root, &name)).await??)
}

fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

fn write(root: &Path, name: &Path, mut content: impl Read) -> io::Result<()> {
    // Creating the root would put the archive on the disk that contains the mount point.
    root.metadata()?;
    let partial = root
        .join(name.iter().next().unwrap_or_default())
        .join(PARTIAL);
    create_private_directory(&partial)?;
    let mut file = tempfile::NamedTempFile::new_in(partial)?;
    io::copy(&mut content, file.as_file_mut())?;
    file.as_file().sync_all()?;
    let path = root.join(name);
    let folder = path.parent().unwrap_or(root);
    let changed_folders = if folder.is_dir() { 1 } else { usize::MAX };
    create_private_directory(folder)?;
    file.persist(&path)?;
    let mut folders = name.ancestors().skip(1).take(changed_folders);
    folders.try_for_each(|folder| File::open(root.join(folder))?.sync_all())
}

/// Also removes the folders that become empty, as a bucket does.
fn remove(root: &Path, name: &Path) -> io::Result<()> {
    if_present(fs::remove_file(root.join(name)))?;
    for folder in name.ancestors().skip(1) {
        let path = root.join(folder);
        if folder.iter().count() == 1 && fs::read_dir(&path).is_ok_and(|left| left.count() == 1) {
            let _ = fs::remove_dir(path.join(PARTIAL));
        }
        if folder.as_os_str().is_empty() || fs::remove_dir(path).is_err() {
            break;
        }
    }
    Ok(())
}

fn list(directory: &Path, folders: bool) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in if_present(fs::read_dir(directory))?.into_iter().flatten() {
        let entry = entry?;
        if entry.file_type()?.is_dir() == folders {
            names.extend(entry.file_name().into_string());
        }
    }
    Ok(names)
}
