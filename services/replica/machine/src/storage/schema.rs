//! Creates and checks the tables of `state.db`, its `application_id` and format, and the `applied` row.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;

use paxos::config::Configuration;
use paxos::entry::Chain;
use paxos::ids::{Slot, Timestamp};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, params_from_iter};

use crate::limits;
use crate::model::applied::Applied;
use crate::model::error::{Error, StorageError};
use crate::model::ids::from_sql;
use crate::storage::sql::Sql as _;
use crate::storage::{checksum, fingerprints};

/// The SQL schema, whose comments document every table and column.
pub(crate) const SCHEMA: &str = include_str!("schema.sql");

/// How far the log is applied, as this connection sees it.
pub(crate) fn read_applied(connection: &Connection) -> Result<Applied, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT slot, chain, timestamp, configuration, crc FROM applied WHERE id = 1",
    )?;
    let mut found = statement.query([])?;
    let Some(row) = found.next()? else {
        return Err(StorageError::Damaged("`applied` has no row".to_owned()));
    };
    checksum::require_intact(row, 4)?;
    let configuration = match row.get::<_, Option<Vec<u8>>>(3)? {
        None => None,
        Some(bytes) => Some(Configuration::decode(&bytes).ok_or_else(|| {
            StorageError::Damaged("the configuration in `applied` cannot be read".to_owned())
        })?),
    };
    Ok(Applied {
        slot: Slot(from_sql(row.get(0)?)),
        chain: Chain(row.get(1)?),
        timestamp: Timestamp(from_sql(row.get(2)?)),
        configuration,
    })
}

/// Stores the applied position. Must run in the same transaction as the effects of the entries.
pub(crate) fn write_applied(
    connection: &Connection,
    applied: &Applied,
) -> Result<(), StorageError> {
    let configuration = applied.configuration.as_ref().map(Configuration::encode);
    let row = [
        checksum::number(applied.slot.0),
        ValueRef::Blob(&applied.chain.0),
        checksum::number(applied.timestamp.0),
        configuration
            .as_deref()
            .map_or(ValueRef::Null, ValueRef::Blob),
    ];
    let changed = connection
        .prepare_cached(
            "UPDATE applied SET slot = ?1, chain = ?2, timestamp = ?3, configuration = ?4,
                                crc = ?5
             WHERE id = 1",
        )?
        .execute(params_from_iter(checksum::with_crc(&row)?))?;
    if changed == 1 {
        Ok(())
    } else {
        Err(StorageError::Damaged("`applied` has no row".to_owned()))
    }
}

/// Runs one of SQLite's checks: a pragma that returns `ok` or its first finding.
pub(crate) fn check(connection: &Connection, path: &Path, pragma: &str) -> Result<(), Error> {
    let found: String = connection
        .query_row(pragma, [], |row| row.get(0))
        .map_err(|source| Error::sqlite("check", path, source))?;
    if found == "ok" {
        return Ok(());
    }
    // A finding may follow a line with the name of the database.
    let found = found.lines().last().unwrap_or_default();
    // SQLite's texts for a page of a B-tree, a page of a list and a pointer map that it cannot read.
    let unreadable = [
        "unable to get the page",
        "failed to get page",
        "Failed to read ptrmap",
    ];
    Err(match unreadable.iter().any(|text| found.contains(text)) {
        true => Error::bad_page(path),
        // Each page passes its checksum, but they contradict each other: the disk has lost a write.
        false => Error::wrong_rows(path, found.to_owned()),
    })
}

/// Whether the file is empty: without tables, and without another application's id or version.
pub(crate) fn is_blank(connection: &Connection, path: &Path) -> Result<bool, Error> {
    let failed = |source| Error::sqlite("read", path, source);
    let tables: i64 = connection
        .query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))
        .map_err(failed)?;
    Ok(tables == 0
        && pragma(connection, path, "application_id")? == 0
        && pragma(connection, path, "user_version")? == 0)
}

/// Creates the tables of an empty file. Every file of this format is created here or is a `VACUUM` of such a
/// file, which creates them in the same order. So all have the same schema pages, on which `salvage` relies.
pub(crate) fn create(connection: &mut Connection) -> Result<(), StorageError> {
    let transaction = connection.transaction()?;
    create_missing(&transaction)?;
    transaction.execute(
        "INSERT INTO applied (id, slot, chain, timestamp, crc) VALUES (1, 0, zeroblob(32), 0, 0)",
        [],
    )?;
    write_applied(&transaction, &Applied::GENESIS)?;
    fingerprints::recompute(&transaction)?;
    transaction.pragma_update(None, "application_id", limits::APPLICATION_ID)?;
    transaction.pragma_update(None, "user_version", limits::FORMAT_VERSION)?;
    transaction.commit()?;
    Ok(())
}

/// A statement without comments and extra white space, for comparing schemas. SQLite stores the
/// text of each `CREATE`, and a changed comment must not make a file unreadable.
fn normalized(statement: &str) -> String {
    let code = statement
        .lines()
        .map(|line| line.split("--").next().unwrap_or_default());
    let words: Vec<&str> = code.flat_map(str::split_whitespace).collect();
    words.join(" ")
}

/// The statements of [`SCHEMA`], by the name of the table or index.
static STATEMENTS: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let schema = normalized(SCHEMA);
    let statements = schema.split(';').map(str::trim);
    let named = statements.filter_map(|statement| {
        let name = statement
            .split(' ')
            .skip_while(|word| !matches!(*word, "TABLE" | "INDEX"))
            .nth(1)?;
        Some((name.to_owned(), statement.to_owned()))
    });
    named.collect()
});

/// The statements in the file. SQLite's automatic indexes have none.
fn stored_statements(connection: &Connection) -> rusqlite::Result<BTreeMap<String, String>> {
    connection
        .prepare("SELECT name, sql FROM sqlite_schema WHERE sql IS NOT NULL")?
        .query_map([], |row| {
            Ok((row.get(0)?, normalized(&row.get::<_, String>(1)?)))
        })?
        .collect()
}

pub(crate) fn has_table(connection: &Connection, name: &str) -> rusqlite::Result<bool> {
    connection.exists("SELECT 1 FROM sqlite_schema WHERE name = ?1", [name])
}

/// Checks that the file has exactly the tables and indexes of this format.
pub(crate) fn require_statements(connection: &Connection) -> Result<(), StorageError> {
    if stored_statements(connection)? == *STATEMENTS {
        return Ok(());
    }
    Err(StorageError::Damaged(
        "its tables are not those of this format".to_owned(),
    ))
}

/// Creates tables and indexes that an older file lacks: tables first, because the indexes need
/// them.
pub(crate) fn create_missing(connection: &Connection) -> rusqlite::Result<()> {
    let stored = stored_statements(connection)?;
    let mut missing: Vec<&String> = STATEMENTS
        .iter()
        .filter_map(|(name, statement)| (!stored.contains_key(name)).then_some(statement))
        .collect();
    missing.sort_by_key(|statement| !statement.starts_with("CREATE TABLE"));
    missing
        .iter()
        .try_for_each(|statement| connection.execute_batch(statement))
}

/// Checks that the file is a Chatterbox state, in a format that this binary can read or migrate.
pub(crate) fn require_format(connection: &Connection, path: &Path) -> Result<(), Error> {
    let application_id = pragma(connection, path, "application_id")?;
    if application_id != limits::APPLICATION_ID {
        let found = format!("an SQLite file with application id {application_id:#010x}");
        return Err(Error::NotOurs {
            path: path.to_path_buf(),
            found,
        });
    }
    let found = format(connection, path)?;
    if found > limits::FORMAT_VERSION {
        let known = limits::FORMAT_VERSION;
        return Err(Error::NewerFormat {
            path: path.to_path_buf(),
            found,
            known,
        });
    }
    if found < limits::FORMAT_VERSION_OLDEST {
        return Err(Error::OlderFormat {
            path: path.to_path_buf(),
            found,
            needed: limits::FORMAT_VERSION_OLDEST,
        });
    }
    if found != limits::FORMAT_VERSION && !limits::FORMAT_VERSIONS_RELEASED.contains(&found) {
        let path = path.to_path_buf();
        return Err(Error::UnreleasedFormat { path, found });
    }
    let has_checksums = sqlite::has_checksums(connection);
    let has_checksums = has_checksums.map_err(|source| Error::sqlite("read", path, source))?;
    if found == limits::FORMAT_VERSION && !has_checksums {
        return Err(Error::damaged(
            path,
            "its header says that its pages have no checksums",
        ));
    }
    Ok(())
}

pub(crate) fn format(connection: &Connection, path: &Path) -> Result<i32, Error> {
    pragma(connection, path, "user_version")
}

fn pragma(connection: &Connection, path: &Path, name: &str) -> Result<i32, Error> {
    connection
        .pragma_query_value(None, name, |row| row.get(0))
        .map_err(|source| Error::sqlite("read", path, source))
}
