//! Writes a ZIP from its first byte to its last, with a manifest of what it contains.

use std::cell::Cell;
use std::collections::HashSet;
use std::io::{self, Write};
use std::rc::Rc;

use data_encoding::HEXLOWER;
use proto::v1::Outline;
use proto::v1::record_transfer::Kind;
use ring::digest::{Context, SHA256};
use serde::{Deserialize, Serialize};
use zip::write::{SimpleFileOptions, StreamWriter};
use zip::{CompressionMethod, ZipWriter};

use super::messages;
use crate::{Cluster, Error, cluster};

pub(crate) const MANIFEST: &str = "manifest.json";

#[derive(Serialize, Deserialize)]
pub(crate) struct Manifest {
    created: String,
    slot: u64,
    pub(crate) files: Vec<Listed>,
}

#[derive(PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Listed {
    pub(crate) path: String,
    size: u64,
    pub(super) sha256: String,
}

pub(super) struct Packer<'a> {
    cluster: &'a dyn Cluster,
    zip: ZipWriter<StreamWriter<Outlet<'a>>>,
    is_abandoned: Rc<Cell<bool>>,
    manifest: Manifest,
    /// In lower case, as on the disks of macOS and Windows.
    paths: HashSet<String>,
    options: SimpleFileOptions,
    /// The paths of the files that still exist, but whose content no replica has.
    pub(super) lost: Vec<String>,
}

impl<'a> Packer<'a> {
    pub(super) fn new(cluster: &'a dyn Cluster, outline: &Outline, out: &'a mut dyn Write) -> Self {
        let is_abandoned = Rc::new(Cell::new(false));
        let at = jiff::tz::Offset::UTC.to_datetime(
            jiff::Timestamp::from_millisecond(outline.at_ms.cast_signed()).unwrap_or_default(),
        );
        let [month, day, hour, minute] =
            [at.month(), at.day(), at.hour(), at.minute()].map(i8::cast_unsigned);
        let modified = zip::DateTime::from_date_and_time(
            at.year().cast_unsigned(),
            month,
            day,
            hour,
            minute,
            0,
        )
        .unwrap_or_default();
        Self {
            cluster,
            zip: ZipWriter::new_stream(Outlet {
                out,
                is_abandoned: Rc::clone(&is_abandoned),
            }),
            is_abandoned,
            manifest: Manifest {
                created: super::time(outline.at_ms),
                slot: outline.slot,
                files: Vec::new(),
            },
            paths: HashSet::new(),
            lost: Vec::new(),
            options: SimpleFileOptions::default()
                .last_modified_time(modified)
                .unix_permissions(0o600),
        }
    }

    /// Runs `fill`, and ends the archive with the manifest, whose hash goes into the audit log and is returned.
    /// After an error the archive has no end, so that no program takes it for whole.
    pub(super) fn pack(
        mut self,
        kind: Kind,
        fill: impl FnOnce(&mut Self) -> Result<(), Error>,
    ) -> Result<String, Error> {
        let hash = fill(&mut self).and_then(|()| {
            let manifest = serde_json::to_vec_pretty(&self.manifest).map_err(io::Error::from)?;
            self.text(MANIFEST, |out| Ok(out.write_all(&manifest)?))?;
            let hash = self
                .manifest
                .files
                .pop()
                .map(|listed| listed.sha256)
                .unwrap_or_default();
            cluster::record(self.cluster, kind, &hash).map(|()| hash)
        });
        self.is_abandoned.set(hash.is_err());
        let ended = self
            .zip
            .finish()
            .map_err(io::Error::from)
            .and_then(|mut out| out.flush());
        hash.and_then(|hash| Ok(ended.map(|()| hash)?))
    }

    /// An entry that is packed, and whose size is not known in advance.
    pub(super) fn text<T>(
        &mut self,
        path: &str,
        write: impl FnOnce(&mut dyn Write) -> Result<T, Error>,
    ) -> Result<T, Error> {
        self.entry(path, self.options.large_file(true), write)
    }

    /// Stores a file of the chat as `folder/NAME`, or in a numbered folder if that is taken. Returns its path; `None`
    /// if the file is deleted.
    pub(super) fn file(&mut self, folder: &str, file: u64) -> Result<Option<String>, Error> {
        let cluster = self.cluster;
        let Some(found) = messages::content(cluster, file)? else {
            return Ok(None);
        };
        let about = found.file.clone().unwrap_or_default();
        let name = portable(&about.name);
        // A room, an account or an emoji can be called `aux`.
        let folder = Vec::from_iter(folder.split('/').map(portable)).join("/");
        let mut path = format!("{folder}/{name}");
        for number in 2.. {
            if self.paths.insert(path.to_lowercase()) {
                break;
            }
            path = format!("{folder}-{number}/{name}");
        }
        // Most files are compressed already. Readers of a stream find the end of an entry only if it is deflated.
        let options = self
            .options
            .compression_level(Some(1))
            .large_file(about.size >= u64::from(u32::MAX / 2));
        let is_whole = self.entry(&path, options, |out| {
            messages::copy(cluster, file, &found, out)
        })?;
        if !is_whole && messages::content(cluster, file)?.is_some() {
            self.lost.push(path.clone());
        }
        Ok(is_whole.then_some(path))
    }

    fn entry<T>(
        &mut self,
        path: &str,
        options: SimpleFileOptions,
        write: impl FnOnce(&mut dyn Write) -> Result<T, Error>,
    ) -> Result<T, Error> {
        self.zip
            .start_file(
                path,
                options.compression_method(CompressionMethod::Deflated),
            )
            .map_err(io::Error::from)?;
        let mut hashing = Hashing::new(&mut self.zip);
        let result = write(&mut hashing)?;
        self.manifest.files.push(hashing.listed(path));
        Ok(result)
    }
}

/// A name that Windows can extract too. Stored names keep these characters, because browsers replace them.
fn portable(name: &str) -> String {
    content::file_name::tidy(name).replace(['<', '>', ':', '"', '|', '?', '*'], "_")
}

/// Drops what is written once the archive is abandoned.
struct Outlet<'a> {
    out: &'a mut dyn Write,
    is_abandoned: Rc<Cell<bool>>,
}

impl Write for Outlet<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.is_abandoned.get() {
            Ok(bytes.len())
        } else {
            self.out.write(bytes)
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

pub(crate) struct Hashing<W> {
    inner: W,
    hash: Context,
    size: u64,
}

impl<W> Hashing<W> {
    pub(crate) fn new(inner: W) -> Self {
        Self {
            inner,
            hash: Context::new(&SHA256),
            size: 0,
        }
    }

    pub(crate) fn listed(self, path: &str) -> Listed {
        Listed {
            path: path.to_owned(),
            size: self.size,
            sha256: HEXLOWER.encode(self.hash.finish().as_ref()),
        }
    }
}

impl<W: Write> Write for Hashing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.inner.write(bytes)?;
        self.hash.update(&bytes[..count]);
        self.size += count as u64;
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}
