//! Sorted lists of chunk names. They are in temporary files, because they grow with the number of files.
//!
//! A list has one name per line. Its last line is the SHA-256 of the other lines.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, BufWriter, Lines, Seek as _, Write as _};
use std::path::Path;

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};

const CHECKSUM_PREFIX: &str = "sha256 ";

pub(super) struct Writer {
    file: BufWriter<File>,
    sum: Sha256,
}

impl Writer {
    pub(super) fn new(work: &Path) -> io::Result<Self> {
        Ok(Self {
            file: BufWriter::new(tempfile::tempfile_in(work)?),
            sum: Sha256::new(),
        })
    }

    /// Names must be added in ascending order.
    pub(super) fn add(&mut self, name: &str) -> io::Result<()> {
        self.sum.update(format!("{name}\n"));
        writeln!(self.file, "{name}")
    }

    pub(super) fn finish(mut self) -> io::Result<File> {
        writeln!(self.file, "{}", last_line(self.sum))?;
        Ok(self.file.into_inner()?)
    }
}

/// Fails with [`io::ErrorKind::InvalidData`] if the list is corrupt, at the latest at its end.
pub(super) struct Reader {
    lines: Lines<BufReader<File>>,
    sum: Sha256,
    /// The current name; `None` at the end.
    head: Option<String>,
}

impl Reader {
    pub(super) fn new(mut file: File) -> io::Result<Self> {
        file.rewind()?;
        let mut reader = Self {
            lines: BufReader::new(file).lines(),
            sum: Sha256::new(),
            head: None,
        };
        reader.advance()?;
        Ok(reader)
    }

    /// The names of successive calls must ascend.
    pub(super) fn contains(&mut self, name: &str) -> io::Result<bool> {
        while self.head.as_deref().is_some_and(|head| head < name) {
            self.advance()?;
        }
        Ok(self.head.as_deref() == Some(name))
    }

    fn advance(&mut self) -> io::Result<()> {
        let corrupt = || io::Error::new(io::ErrorKind::InvalidData, "the list is corrupt");
        let line = self.lines.next().ok_or_else(corrupt)??;
        if line.starts_with(CHECKSUM_PREFIX) {
            self.head = None;
            let is_intact = line == last_line(self.sum.clone());
            return is_intact.then_some(()).ok_or_else(corrupt);
        }
        if self.head.as_ref().is_some_and(|head| *head >= line) {
            return Err(corrupt());
        }
        self.sum.update(format!("{line}\n"));
        self.head = Some(line);
        Ok(())
    }
}

/// The names that are in either list. Verifies both.
pub(super) fn union(one: File, other: File, work: &Path) -> io::Result<File> {
    let mut readers = [Reader::new(one)?, Reader::new(other)?];
    let mut union = Writer::new(work)?;
    while let Some(name) = readers.iter().flat_map(|list| &list.head).min().cloned() {
        union.add(&name)?;
        for reader in &mut readers {
            if reader.head.as_ref() == Some(&name) {
                reader.advance()?;
            }
        }
    }
    union.finish()
}

fn last_line(sum: Sha256) -> String {
    format!("{CHECKSUM_PREFIX}{}", HEXLOWER.encode(&sum.finalize()))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::FileExt as _;

    use super::{File, Reader, Writer, io, union};

    fn list(names: &[&str]) -> File {
        let mut writer = Writer::new(&std::env::temp_dir()).expect("created");
        for name in names {
            writer.add(name).expect("added");
        }
        writer.finish().expect("finished")
    }

    #[test]
    fn a_union_has_the_names_of_both_lists() {
        let (one, other) = (list(&["b", "d"]), list(&["a", "d", "f"]));
        let both = union(one, other, &std::env::temp_dir()).expect("merged");
        let mut both = Reader::new(both).expect("opened");
        let names = ["a", "b", "c", "d", "e", "f", "g"].into_iter();
        let found: String = names
            .filter(|name| both.contains(name).expect("read"))
            .collect();
        assert_eq!(found, "abdf");
    }

    #[test]
    fn rejects_a_changed_truncated_or_unsorted_list() {
        let (changed, truncated) = (list(&["a", "c"]), list(&["a", "c"]));
        changed.write_all_at(b"b", 0).expect("changed");
        truncated.set_len(4).expect("truncated");
        for corrupt in [changed, truncated, list(&["c", "a"])] {
            let error = union(list(&[]), corrupt, &std::env::temp_dir()).expect_err("corrupt");
            assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        }
    }
}
