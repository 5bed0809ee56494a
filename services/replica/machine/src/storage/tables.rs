//! Lists the tables of schema.sql, with the SQL that the integrity checks and the state hash use to
//! read them.

use std::sync::OnceLock;

use rusqlite::Connection;

use crate::storage::schema::SCHEMA;
use crate::storage::sql::Sql as _;

#[derive(Debug)]
pub(crate) struct Table {
    pub(crate) name: String,
    /// The columns of the primary key, which determines the order of the rows.
    key: Vec<String>,
}

impl Table {
    /// Selects all rows in order.
    pub(crate) fn rows(&self) -> String {
        self.ordered("")
    }

    /// Selects at most `?2` rows with a key above `?1`. For tables whose key is one column.
    pub(crate) fn rows_after(&self) -> String {
        let (name, key) = (&self.name, self.key.join(", "));
        format!("SELECT * FROM {name} WHERE {key} > ?1 ORDER BY {key} LIMIT ?2")
    }

    /// Selects the first row, and the last one.
    pub(crate) fn edges(&self) -> [String; 2] {
        ["", " DESC"].map(|direction| format!("{} LIMIT 1", self.ordered(direction)))
    }

    fn ordered(&self, direction: &str) -> String {
        let order = self.key.join(&format!("{direction}, "));
        format!("SELECT * FROM {} ORDER BY {order}{direction}", self.name)
    }
}

/// All tables, ordered by name. The list comes from an empty database with the schema, so a corrupt
/// file cannot hide a table from the checks.
pub(crate) fn all() -> rusqlite::Result<&'static [Table]> {
    static TABLES: OnceLock<Vec<Table>> = OnceLock::new();
    if let Some(tables) = TABLES.get() {
        return Ok(tables);
    }
    let empty = Connection::open_in_memory()?;
    empty.execute_batch(SCHEMA)?;
    let names = "SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name";
    let tables = empty.rows(names, [], |row| {
        let name: String = row.get(0)?;
        let columns = "SELECT name FROM pragma_table_info(?1) WHERE pk > 0 ORDER BY pk";
        let key = empty.rows(columns, [&name], |row| row.get(0))?;
        Ok(Table { name, key })
    })?;
    Ok(TABLES.get_or_init(|| tables))
}
