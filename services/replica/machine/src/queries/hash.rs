//! A hash of the state, to compare replicas.
//!
//! It covers the rows of every table in the order of the primary key. So it depends on their
//! content, and not on how SQLite stores them.
//!
//! Must hold: a state that format 14 can hold has the hash that a program of that format computes.
//! Replicas of both formats can then be compared during a rolling upgrade.

use std::fmt;

use rusqlite::Connection;
use rusqlite::types::ValueRef;
use sha2::{Digest as _, Sha256};

use crate::error::StorageError;
use crate::storage::checksum;
use crate::storage::tables::TABLES;

/// The last format that has changed the hash of every state.
const HASHED_FORMAT: i32 = 14;
/// Tables of later formats, which count only if they have rows. They stay empty until all voters
/// know them.
const LATER_TABLES: [&str; 1] = ["token_parents"];

/// SHA-256 over the content of all tables.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct StateHash(pub [u8; 32]);

impl fmt::Display for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

pub(crate) fn state_hash(connection: &Connection) -> Result<StateHash, StorageError> {
    let mut hash = Sha256::new();
    hash.update(HASHED_FORMAT.to_le_bytes());
    for table in TABLES {
        let mut statement = connection.prepare_cached(&table.rows())?;
        if LATER_TABLES.contains(&table.name) && !statement.exists([])? {
            continue;
        }
        checksum::feed(ValueRef::Text(table.name.as_bytes()), |bytes| {
            hash.update(bytes)
        })?;
        let columns = statement.column_count();
        let mut rows = statement.query([])?;
        let mut rows_count: u64 = 0;
        while let Some(row) = rows.next()? {
            rows_count += 1;
            for column in 0..columns {
                checksum::feed(row.get_ref(column)?, |bytes| hash.update(bytes))?;
            }
        }
        // The count marks where one table ends and the next one begins.
        hash.update(rows_count.to_le_bytes());
    }
    Ok(StateHash(hash.finalize().into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_hash_of_format_14_until_a_later_table_has_rows() {
        const EMPTY_TABLES_OF_FORMAT_14: &str =
            "6cb7919974254689380b211456c44628c53dd45e765cbe594dafa614a9663b0a";
        let connection = Connection::open_in_memory().unwrap();
        connection
            .execute_batch(crate::storage::schema::SCHEMA)
            .unwrap();
        let hash = || state_hash(&connection).unwrap().to_string();
        assert_eq!(hash(), EMPTY_TABLES_OF_FORMAT_14);
        let insert = "INSERT INTO token_parents VALUES (zeroblob(32), zeroblob(32))";
        connection.execute(insert, []).unwrap();
        assert_ne!(hash(), EMPTY_TABLES_OF_FORMAT_14);
    }

    /// Property: the hash covers every column of every table.
    #[test]
    fn covers_the_whole_schema() {
        let connection = Connection::open_in_memory().unwrap();
        connection
            .execute_batch(crate::storage::schema::SCHEMA)
            .unwrap();
        let mut statement = connection
            .prepare(
                "SELECT s.name, c.name FROM sqlite_schema s JOIN pragma_table_info(s.name) c
                 WHERE s.type = 'table' ORDER BY s.rootpage, c.cid",
            )
            .unwrap();
        let in_schema: Vec<(String, String)> = statement
            .query_map([], |row| Ok((row.get(0)?, row.get(1)?)))
            .unwrap()
            .map(Result::unwrap)
            .collect();
        let mut in_hash = Vec::new();
        for table in TABLES {
            let statement = connection.prepare(&table.rows()).unwrap();
            let names = statement.column_names();
            in_hash.extend(
                names
                    .iter()
                    .map(|column| (table.name.to_owned(), (*column).to_owned())),
            );
        }
        assert_eq!(in_hash, in_schema);
    }
}
