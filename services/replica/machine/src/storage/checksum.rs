//! Checksums in the most important rows. Unlike the checksum of a page, they show which rows of a damaged page are
//! intact, and they cover the time before a file gained page checksums.
//!
//! Must hold: a checksummed row that differs from what was written is reported as damaged. Tests:
//! below, and tests/suite/storage/damage.rs.

use rusqlite::Row;
use rusqlite::types::ValueRef;

use crate::model::error::StorageError;
use crate::model::ids;

/// Encodes a value into `sink`, such that different sequences of values never have the same bytes.
pub(crate) fn feed(value: ValueRef<'_>, mut sink: impl FnMut(&[u8])) -> Result<(), StorageError> {
    let (tag, bytes) = match value {
        ValueRef::Null => {
            sink(&[0]);
            return Ok(());
        }
        ValueRef::Integer(number) => {
            sink(&[1]);
            sink(&number.to_le_bytes());
            return Ok(());
        }
        ValueRef::Real(_) => {
            return Err(StorageError::Damaged(
                "a floating-point number, which no table has".to_owned(),
            ));
        }
        ValueRef::Text(text) => (2, text),
        ValueRef::Blob(blob) => (3, blob),
    };
    sink(&[tag]);
    sink(&(bytes.len() as u64).to_le_bytes());
    sink(bytes);
    Ok(())
}

/// The columns of a new row, followed by their checksum.
pub(crate) fn with_crc<'a>(
    row: &'a [ValueRef<'a>],
) -> Result<impl Iterator<Item = ValueRef<'a>>, StorageError> {
    let crc = ValueRef::Integer(crc_of(row.iter().copied())?);
    Ok(row.iter().copied().chain([crc]))
}

/// Checks the first `columns` columns of a row against the checksum in the next one.
pub(crate) fn require_intact(row: &Row<'_>, columns: usize) -> Result<(), StorageError> {
    let mut hasher = crc32fast::Hasher::new();
    for column in 0..columns {
        feed(row.get_ref(column)?, |bytes| hasher.update(bytes))?;
    }
    let stored: i64 = row.get(columns)?;
    if stored == as_column(hasher) {
        return Ok(());
    }
    let key = match row.get_ref(0)? {
        ValueRef::Integer(key) => key.to_string(),
        other => format!("{other:?}"),
    };
    Err(StorageError::Damaged(format!(
        "the row {key} is not as it was written"
    )))
}

pub(crate) fn crc_of<'a>(row: impl Iterator<Item = ValueRef<'a>>) -> Result<i64, StorageError> {
    let mut hasher = crc32fast::Hasher::new();
    for value in row {
        feed(value, |bytes| hasher.update(bytes))?;
    }
    Ok(as_column(hasher))
}

/// Converts the CRC to its column value. It is stored as a signed 32-bit number, for which SQLite
/// needs at most four bytes; an unsigned one could need six.
fn as_column(hasher: crc32fast::Hasher) -> i64 {
    i64::from(hasher.finalize().cast_signed())
}

pub(crate) const fn number(number: u64) -> ValueRef<'static> {
    ValueRef::Integer(ids::to_sql(number))
}

/// A number, or NULL.
pub(crate) const fn optional_number(value: Option<u64>) -> ValueRef<'static> {
    match value {
        Some(value) => number(value),
        None => ValueRef::Null,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Property: the checksum depends on each value, its type, and where it ends.
    #[test]
    fn covers_values_types_and_boundaries() {
        let rows: [&[ValueRef<'_>]; 7] = [
            &[ValueRef::Text(b"ab"), ValueRef::Text(b"c")],
            &[ValueRef::Text(b"a"), ValueRef::Text(b"bc")],
            &[ValueRef::Text(b"abc")],
            &[ValueRef::Blob(b"ab"), ValueRef::Text(b"c")],
            &[ValueRef::Null, ValueRef::Integer(0)],
            &[ValueRef::Integer(0), ValueRef::Null],
            &[ValueRef::Integer(1), ValueRef::Null],
        ];
        let crcs: Vec<i64> = rows
            .iter()
            .map(|row| crc_of(row.iter().copied()).unwrap())
            .collect();
        for (index, crc) in crcs.iter().enumerate() {
            assert!(!crcs[..index].contains(crc), "{index}");
            assert!(i32::try_from(*crc).is_ok(), "four bytes");
        }
        assert!(crc_of([ValueRef::Real(1.0)].into_iter()).is_err());
    }
}
