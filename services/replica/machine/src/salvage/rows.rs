//! Copies the rows of one table in the order of their keys, from copies that each have unreadable parts.

use rusqlite::types::Value;
use rusqlite::{Connection, ErrorCode, Row, params_from_iter};

use crate::model::error::StorageError;
use crate::storage::checksum;
use crate::storage::damage::CHECKED_TABLES;
use crate::storage::tables::Table;

/// The values of a primary key. An empty key is below all others.
pub(super) type Key = Vec<Value>;

pub(super) struct TableCopy<'a> {
    pub(super) table: &'static Table,
    pub(super) target: &'a Connection,
    /// Connections to the copies whose readable rows are right.
    pub(super) sources: Vec<&'a Connection>,
}

impl TableCopy<'_> {
    pub(super) fn clear(&self) -> rusqlite::Result<()> {
        self.target
            .execute_batch(&format!("DELETE FROM {}", self.table.name))
    }

    /// Copies the rows from the key `next` on and advances it, switching sources at each unreadable row. Returns
    /// `false` if no source can read the next row.
    pub(super) fn copy_from(&self, next: &mut Key) -> Result<bool, StorageError> {
        loop {
            let before = next.clone();
            for source in &self.sources {
                let from = next.clone();
                let is_complete =
                    self.scan(source, &self.table.rows_from(&from), &from, |row, key| {
                        *next = successor(key);
                        self.insert(row).map(|()| true)
                    })?;
                if is_complete {
                    return Ok(true);
                }
            }
            if *next == before {
                return Ok(false);
            }
        }
    }

    /// Copies the whole table, and takes the rows that no source can read from `filler`. Only a fingerprint can
    /// show that the result is right.
    pub(super) fn copy_with(&self, filler: Option<&Connection>) -> Result<(), StorageError> {
        let mut next = Key::new();
        let mut is_complete = self.copy_from(&mut next)?;
        // A damaged page of the filler may lead back to an earlier gap.
        let mut gaps = Vec::new();
        while !is_complete && !gaps.contains(&next) {
            gaps.push(next.clone());
            // The first key behind the gap, or an empty key for the end of the table.
            let (from, mut end) = (next.clone(), Key::new());
            if let Some(filler) = filler {
                self.scan(filler, &self.table.rows_from(&from), &from, |row, key| {
                    next.clone_from(&key);
                    is_complete = self.copy_from(&mut next)?;
                    let is_gap = !is_complete && next == key;
                    match is_gap {
                        true => self.insert(row)?,
                        false => end = key,
                    }
                    Ok(is_gap)
                })?;
            }
            // The sources may have rows behind the gap that the filler lacks.
            for source in &self.sources {
                self.copy_rows(source, &self.table.rows_before(&end), &end)?;
            }
            is_complete |= end.is_empty();
        }
        Ok(())
    }

    /// Copies the readable rows of a query's result.
    pub(super) fn copy_rows(
        &self,
        source: &Connection,
        query: &str,
        values: &[Value],
    ) -> Result<(), StorageError> {
        self.scan(source, query, values, |row, _| {
            self.insert(row).map(|()| true)
        })
        .map(drop)
    }

    pub(super) fn has_row(&self, key: &[Value]) -> rusqlite::Result<bool> {
        let mut statement = self.target.prepare_cached(&self.table.row())?;
        statement.exists(params_from_iter(key))
    }

    /// Passes each row of a query and its key to `visit`, while that returns `true`. Returns whether it has reached
    /// the last row.
    fn scan(
        &self,
        source: &Connection,
        query: &str,
        values: &[Value],
        mut visit: impl FnMut(&Row<'_>, Key) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let has_crc = CHECKED_TABLES.contains(&self.table.name.as_str());
        let mut statement = source.prepare_cached(query)?;
        let columns = statement.column_count();
        let key_columns = self
            .table
            .key
            .iter()
            .map(|name| statement.column_index(name));
        let key_columns = key_columns.collect::<Result<Vec<usize>, _>>()?;
        let mut rows = statement.query(params_from_iter(values))?;
        loop {
            let row = match rows.next() {
                Ok(Some(row)) => row,
                Ok(None) => return Ok(true),
                Err(error) if is_unreadable(&error) => return Ok(false),
                Err(error) => return Err(error.into()),
            };
            let Ok(key) = key_columns.iter().map(|&column| row.get(column)).collect() else {
                return Ok(false);
            };
            let is_damaged = has_crc && checksum::require_intact(row, columns - 1).is_err();
            if is_damaged || !visit(row, key)? {
                return Ok(false);
            }
        }
    }

    fn insert(&self, row: &Row<'_>) -> Result<(), StorageError> {
        let columns = 0..row.as_ref().column_count();
        let values = columns.map(|column| row.get_ref_unwrap(column));
        let mut insert = self.target.prepare_cached(&self.table.insert)?;
        insert.execute(params_from_iter(values))?;
        Ok(())
    }
}

/// Whether SQLite failed because of the file that it read, and not because of this machine.
fn is_unreadable(error: &rusqlite::Error) -> bool {
    matches!(
        error.sqlite_error_code(),
        None | Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase | ErrorCode::TooBig)
    )
}

/// The lowest key above this one. A search for the key itself would read its page, which may be damaged.
fn successor(mut key: Key) -> Key {
    match key.last_mut() {
        Some(Value::Integer(number)) => *number = number.saturating_add(1),
        Some(Value::Text(text)) => text.push('\0'),
        Some(Value::Blob(bytes)) => bytes.push(0),
        _ => {}
    }
    key
}
