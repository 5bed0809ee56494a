//! The format of an undo record: a header of six little-endian numbers, then the bytes before the
//! change, then those after it.
//!
//! Each changed file has an undo file, named by its inode and creation time, because an inode may
//! be used again for another file.

pub(crate) const HEADER_BYTES: usize = 6 * 8;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RecordKind {
    /// Bytes were written.
    Written,
    /// The length was changed to `offset`.
    Resized,
    /// A sync has returned. It covers the changes with numbers up to `offset`.
    Synced,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Header {
    pub(crate) kind: RecordKind,
    /// Position among the changes of the file, from 1.
    pub(crate) number: u64,
    /// Where the bytes were written; for other kinds see [`RecordKind`].
    pub(crate) offset: u64,
    /// Length of the file before the change.
    pub(crate) length: u64,
    /// Number of bytes before the change that follow the header.
    pub(crate) before: u64,
    /// Number of bytes after the change that follow them.
    pub(crate) after: u64,
}

impl Header {
    pub(crate) fn encode(&self) -> [u8; HEADER_BYTES] {
        let kind = match self.kind {
            RecordKind::Written => 1,
            RecordKind::Resized => 2,
            RecordKind::Synced => 3,
        };
        let fields = [
            kind,
            self.number,
            self.offset,
            self.length,
            self.before,
            self.after,
        ];
        let mut bytes = [0; HEADER_BYTES];
        for (place, field) in bytes.chunks_exact_mut(8).zip(fields) {
            place.copy_from_slice(&field.to_le_bytes());
        }
        bytes
    }

    /// `None` if the bytes are not a header.
    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let mut fields = [0; 6];
        for (field, place) in fields
            .iter_mut()
            .zip(bytes.get(..HEADER_BYTES)?.chunks_exact(8))
        {
            *field = u64::from_le_bytes(place.try_into().ok()?);
        }
        let [kind, number, offset, length, before, after] = fields;
        let kind = match kind {
            1 => RecordKind::Written,
            2 => RecordKind::Resized,
            3 => RecordKind::Synced,
            _ => return None,
        };
        Some(Self {
            kind,
            number,
            offset,
            length,
            before,
            after,
        })
    }
}

/// The name of the undo file of a file.
pub(crate) fn name(inode: u64, created_ns: u128) -> String {
    format!("{inode}-{created_ns}.undo")
}
