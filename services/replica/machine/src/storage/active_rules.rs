//! Stores the batch version whose rules are in effect.

use rusqlite::Connection;

use crate::model::rules::Rules;
use crate::storage::sql::Sql as _;

/// The rules after all applied batches. A state without a row has the oldest rules: it may come from the
/// first release, or be empty and about to replay that release's log. In a new cluster, the first batch
/// raises the rules before any command runs.
pub(crate) fn stored(connection: &Connection) -> rusqlite::Result<Rules> {
    let version: Option<u32> =
        connection.find_value("SELECT version FROM rules WHERE id = 1", [])?;
    Ok(version.map_or(Rules::OLDEST, Rules::of_version))
}

/// Stores the rules of `batch_version` if they are newer than `before`, the rules so far. Returns
/// the rules that are now in effect.
pub(crate) fn advance(
    connection: &Connection,
    before: Rules,
    batch_version: u32,
) -> rusqlite::Result<Rules> {
    if batch_version <= before.version() {
        return Ok(before);
    }
    connection.run(
        "INSERT OR REPLACE INTO rules (id, version) VALUES (1, ?1)",
        [batch_version],
    )?;
    Ok(Rules::of_version(batch_version))
}
