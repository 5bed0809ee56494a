//! The kinds of keys that record what an import has created.

use rusqlite::{Connection, params};

use crate::model::ids::to_sql;
use crate::storage::sql::Sql as _;

/// Values of `imported_names.kind`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Imported {
    NewAccount = 1,
    KnownAccount = 2,
    Room = 3,
    Picture = 4,
    Marker = 5,
}

impl Imported {
    /// Replaces the name that is remembered for this account or room.
    pub(crate) fn rename(
        self,
        connection: &Connection,
        id: u64,
        name: &str,
    ) -> rusqlite::Result<()> {
        connection.run(
            "UPDATE imported_names SET name = ?3 WHERE kind = ?1 AND id = ?2",
            params![self as i64, to_sql(id), name],
        )
    }
}
