//! A hash of the state, to compare replicas.
//!
//! It covers the rows of every table in the order of the primary key. So it depends on their
//! content, and not on how SQLite stores them.
//!
//! Must hold: a state that format 14 can represent has the same hash as in a binary that uses
//! format 14. Replicas with that format and with a later one can then be compared during a rolling
//! upgrade.

use std::fmt;
use std::mem::take;

use prost::Message as _;
use proto::v1::{ProfileDetails, TeamSettings};
use rusqlite::Connection;
use rusqlite::types::{Value, ValueRef};
use sha2::{Digest as _, Sha256};

use crate::model::error::StorageError;
use crate::model::ids::to_sql;
use crate::storage::tables::TABLES;
use crate::storage::{checksum, encoded};

/// The last format that changed the hash of every state.
const HASHED_FORMAT: i32 = 14;
/// Tables added after format 14, which are hashed only if they have rows. They stay empty until all voters
/// support them.
const LATER_TABLES: &[&str] = &[
    "token_parents",
    "last_activity",
    "jobs",
    "invitation_terms",
    "user_groups",
    "group_members",
    "message_calls",
    "room_controls",
    "followed_groups",
    "room_deletions",
    "thread_markers",
    "thread_replies",
    "reminder_subjects",
    "saved_messages",
    "scheduled_messages",
    "emoji",
    "link_previews",
    "link_preview_jobs",
    "session_terms",
    "second_factors",
    "used_nonces",
    "tickets",
    "account_addresses",
    "password_links",
    "providers",
    "identities",
    "invitation_addresses",
    "imported_names",
    "imported_entries",
    "imported_runs",
    "room_retention",
    "erased_accounts",
    "bots",
    "streams",
    "views",
    "identity_states",
    "confirmations",
    "provider_sessions",
    "sidebar_sections",
    "discarded_texts",
    "mention_blocks",
    "hidden_rooms",
    "blocked_accounts",
    "hourly_counts",
    "held_accounts",
    "held_rooms",
    "room_purges",
    "packed_events",
    "packing",
    "polls",
    "poll_votes",
    "huddles",
    "invitation_parents",
];

/// Splits a column into the values that format 14 stores instead, and the remaining bytes that format 14
/// cannot represent. The remainder is empty until all voters support the new fields.
type Split = fn(ValueRef<'_>) -> Result<(Vec<Value>, Vec<u8>), StorageError>;

/// Columns that later formats added to tables of format 14: table, column, and how it is hashed.
const LATER_COLUMNS: [(&str, &str, Split); 3] = [
    ("accounts", "profile", |column| {
        let mut rest: ProfileDetails = encoded::decode(column)?;
        let (colour, status) = (take(&mut rest.colour), take(&mut rest.status));
        let status = status.unwrap_or_default();
        let (emoji, text, until_ms) = (status.emoji, status.text, to_sql(status.until_ms));
        let values = vec![colour.into(), emoji.into(), text.into(), until_ms.into()];
        Ok((values, rest.encode_to_vec()))
    }),
    ("settings", "settings", |column| {
        let mut rest: TeamSettings = encoded::decode(column)?;
        let values = vec![take(&mut rest.sign_up).into(), take(&mut rest.team).into()];
        Ok((values, rest.encode_to_vec()))
    }),
    ("mail_addresses", "mailed_ms", |column| {
        let mut rest = Vec::new();
        if column != ValueRef::Integer(0) {
            checksum::feed(column, |bytes| rest.extend_from_slice(bytes))?;
        }
        Ok((Vec::new(), rest))
    }),
];

/// SHA-256 over the content of all tables.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct StateHash(pub [u8; 32]);

impl fmt::Display for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        data_encoding::HEXLOWER.encode_write(&self.0, f)
    }
}

impl fmt::Debug for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

pub(crate) fn state_hash(connection: &Connection) -> Result<StateHash, StorageError> {
    state_hash_with(connection, || Ok(()))
}

/// Hashes the state, and calls `note_row` for each row. An error from `note_row` aborts the hash.
pub(crate) fn state_hash_with(
    connection: &Connection,
    mut note_row: impl FnMut() -> Result<(), StorageError>,
) -> Result<StateHash, StorageError> {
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
        let split_of = |column: &str| {
            let mut later = LATER_COLUMNS.into_iter();
            later
                .find_map(|(of, name, split)| (of == table.name && name == column).then_some(split))
        };
        let columns: Vec<_> = statement.column_names().into_iter().map(split_of).collect();
        let mut rows = statement.query([])?;
        let mut rows_count: u64 = 0;
        while let Some(row) = rows.next()? {
            note_row()?;
            rows_count += 1;
            for (column, split) in columns.iter().enumerate() {
                let Some(split) = split else {
                    checksum::feed(row.get_ref(column)?, |bytes| hash.update(bytes))?;
                    continue;
                };
                let (mut values, rest) = split(row.get_ref(column)?)?;
                values.extend((!rest.is_empty()).then_some(Value::Blob(rest)));
                for value in &values {
                    checksum::feed(value.into(), |bytes| hash.update(bytes))?;
                }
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

    #[test]
    fn covers_what_format_14_cannot_hold_in_its_tables() {
        let connection = Connection::open_in_memory().unwrap();
        connection
            .execute_batch(crate::storage::schema::SCHEMA)
            .unwrap();
        let hash_after = |statement| {
            connection.execute(statement, []).unwrap();
            state_hash(&connection).unwrap()
        };
        assert_ne!(
            hash_after("INSERT INTO mail_addresses VALUES (1, '', '', 5, 0)"),
            hash_after("UPDATE mail_addresses SET mailed_ms = 5"),
        );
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
