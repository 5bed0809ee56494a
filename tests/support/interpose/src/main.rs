//! Removes from the files of a killed process what a power loss would have removed:
//!
//! ```text
//! power-off UNDO DATA SEED
//! ```
//!
//! UNDO is the process's `INTERPOSE_UNDO`, DATA the directory with its files. First every change
//! that no sync covers is undone. Then some of them are applied again, because a disk may write
//! them in any order before the power fails. Depending on the seed these are none, the first ones,
//! or any. The last one may be applied in part.

#![allow(clippy::print_stdout, reason = "the result")]

#[allow(dead_code, reason = "records are only read here")]
mod format;

use std::fs;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use anyhow::{Context as _, Result, bail};

use crate::format::{HEADER_BYTES, Header, RecordKind, name};

/// The unit that a disk writes completely or not at all.
const SECTOR_BYTES: usize = 512;

/// An unsynced change.
#[derive(Debug)]
struct Change {
    header: Header,
    before: Vec<u8>,
    after: Vec<u8>,
}

#[derive(Default)]
struct Losses {
    pending: usize,
    kept: usize,
    files: usize,
}

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [undo, data, seed] = args.as_slice() else {
        bail!("usage: power-off UNDO DATA SEED");
    };
    let seed = seed
        .parse()
        .with_context(|| format!("SEED `{seed}` is not a number"))?;
    let mut random = fastrand::Rng::with_seed(seed);
    let mut losses = Losses::default();
    for path in regular_files(Path::new(data))? {
        let stat = fs::metadata(&path)?;
        let created = stat
            .created()
            .ok()
            .and_then(|at| at.duration_since(UNIX_EPOCH).ok());
        let record = name(stat.ino(), created.map_or(0, |created| created.as_nanos()));
        let record = Path::new(undo).join(record);
        if !record.exists() {
            continue;
        }
        let changes = pending(&fs::read(&record)?);
        if !changes.is_empty() {
            lose(&path, &changes, &mut random, &mut losses)
                .with_context(|| format!("undo changes of {}", path.display()))?;
        }
        fs::remove_file(&record)?;
    }
    println!(
        "{} unsynced changes in {} files, {} lost",
        losses.pending,
        losses.files,
        losses.pending - losses.kept
    );
    Ok(())
}

fn regular_files(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let entries =
        fs::read_dir(directory).with_context(|| format!("read {}", directory.display()))?;
    for entry in entries {
        let entry = entry?;
        let kind = entry.file_type()?;
        if kind.is_dir() {
            found.extend(regular_files(&entry.path())?);
        } else if kind.is_file() {
            found.push(entry.path());
        }
    }
    found.sort();
    Ok(found)
}

/// The changes that no sync covers. A record that is cut off belongs to a change that was never
/// made.
fn pending(record: &[u8]) -> Vec<Change> {
    let mut changes: Vec<Change> = Vec::new();
    let mut left = record;
    while let Some((change, rest)) = next(left) {
        left = rest;
        if change.header.kind == RecordKind::Synced {
            changes.retain(|earlier| earlier.header.number > change.header.offset);
        } else {
            changes.push(change);
        }
    }
    changes
}

fn next(record: &[u8]) -> Option<(Change, &[u8])> {
    let header = Header::decode(record)?;
    let rest = record.get(HEADER_BYTES..)?;
    let (before, rest) = rest.split_at_checked(usize::try_from(header.before).ok()?)?;
    let (after, rest) = rest.split_at_checked(usize::try_from(header.after).ok()?)?;
    let (before, after) = (before.to_vec(), after.to_vec());
    Some((
        Change {
            header,
            before,
            after,
        },
        rest,
    ))
}

fn lose(
    path: &Path,
    changes: &[Change],
    random: &mut fastrand::Rng,
    losses: &mut Losses,
) -> Result<()> {
    let file = fs::File::options().read(true).write(true).open(path)?;
    for change in changes.iter().rev() {
        file.write_all_at(&change.before, change.header.offset)?;
        file.set_len(change.header.length)?;
    }
    losses.files += 1;
    losses.pending += changes.len();
    // 0: no change survives; 1: a prefix, whose end may be torn; 2: any changes.
    let selection = random.u8(0..3);
    let prefix = random.usize(0..=changes.len());
    for (index, change) in changes.iter().enumerate() {
        let survives = match selection {
            0 => false,
            1 => index < prefix,
            _ => random.bool(),
        };
        if survives {
            redo(&file, change, change.after.len())?;
            losses.kept += 1;
        } else if selection == 1 && index == prefix && change.header.kind == RecordKind::Written {
            let sectors = change.after.len() / SECTOR_BYTES;
            redo(&file, change, random.usize(0..=sectors) * SECTOR_BYTES)?;
        }
    }
    Ok(file.sync_all()?)
}

fn redo(file: &fs::File, change: &Change, bytes: usize) -> Result<()> {
    if change.header.kind == RecordKind::Resized {
        return Ok(file.set_len(change.header.offset)?);
    }
    let part = change.after.get(..bytes).unwrap_or(&change.after);
    Ok(file.write_all_at(part, change.header.offset)?)
}
