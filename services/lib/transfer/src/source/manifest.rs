//! Compares one of our own exports with its manifest.

use std::io::{self, BufReader};

use super::archive::Archive;
use crate::Error;
use crate::export::packer::{Hashing, MANIFEST, Manifest};

/// Does nothing if `folder` has no manifest.
pub(super) fn verify(archive: &Archive, folder: &str) -> Result<(), Error> {
    let Some(entry) = archive.find(&format!("{folder}{MANIFEST}")) else {
        return Ok(());
    };
    let manifest: Manifest = archive.read(entry, |content| {
        let content = encoding_rs_io::DecodeReaderBytesBuilder::new()
            .strip_bom(true)
            .build(content);
        serde_json::from_reader(BufReader::new(content))
            .map_err(|error| archive.damaged(entry, error))
    })?;
    for listed in manifest.files {
        let mut hashing = Hashing::new(io::sink());
        let found = archive.find(&format!("{folder}{}", listed.path));
        if let Some(entry) = found {
            archive.read(entry, |content| {
                io::copy(content, &mut hashing).map_err(|error| archive.damaged(entry, error))
            })?;
        }
        if found.is_none() || hashing.listed(&listed.path) != listed {
            return Err(Error::Input(format!(
                "{:?} is missing or differs from {MANIFEST}: copy the export again, or remove \
                 {MANIFEST} if the change is intentional",
                listed.path
            )));
        }
    }
    Ok(())
}
