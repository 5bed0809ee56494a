//! Compares two states table by table. Their digests cannot be compared, because a restore removes
//! the nodes and voters of the old cluster, frees the lease for jobs, and adds an audit entry.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::Path;

use anyhow::{Context as _, Result, bail, ensure};
use prost::Message as _;
use proto::v1::Jobs;
use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags};

/// The tables that describe the cluster instead of the chat. Their rows are also part of `fingerprints`.
const OF_THE_CLUSTER: [&str; 5] = ["applied", "clock", "fingerprints", "nodes", "restores"];

/// The hashes of a table's rows.
type Table = BTreeSet<u64>;

/// A summary of every table in a `state.db`.
#[derive(Debug)]
pub(super) struct Tables {
    /// The last applied slot, or the one that was restored.
    pub(super) slot: i64,
    tables: BTreeMap<String, Table>,
}

impl Tables {
    /// The replica may be running.
    pub(super) fn read(path: &Path) -> Result<Self> {
        let connection = Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_ONLY);
        let tables = Self::of(&connection.with_context(|| format!("open {}", path.display()))?);
        tables.with_context(|| format!("read {}", path.display()))
    }

    fn of(connection: &Connection) -> Result<Self> {
        let transaction = connection.unchecked_transaction()?;
        // A restore moves the slot to a new range, and records itself in the last restored one.
        let query = "SELECT iif(EXISTS (SELECT 1 FROM restores), (SELECT max(id) >> 16 FROM audit), slot) FROM applied";
        let slot = transaction.query_row(query, [], |row| row.get(0))?;
        let mut listing =
            transaction.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'")?;
        let mut tables = BTreeMap::new();
        for name in listing.query_map([], |row| row.get::<_, String>(0))? {
            let name = name?;
            if !OF_THE_CLUSTER.contains(&name.as_str()) {
                let table = summarise(connection, &name, slot)?;
                tables.insert(name, table);
            }
        }
        Ok(Self { slot, tables })
    }

    /// Each row must be in the original before the backup or after it, and no row that was there both
    /// times may be missing. Returns the number of rows.
    pub(super) fn require_between(&self, [before, after]: [&Self; 2]) -> Result<usize> {
        for name in before.tables.keys().chain(self.tables.keys()) {
            let tables = [self, before, after].map(|state| state.tables.get(name));
            let [Some(found), Some(before), Some(after)] = tables else {
                bail!("the table {name} is in only one of the states");
            };
            let missing = (before & after).difference(found).count();
            let unknown = found.difference(&(before | after)).count();
            ensure!(
                missing + unknown == 0,
                "at slot {} the restored table {name} lacks {missing} rows, and has {unknown} unknown ones",
                self.slot
            );
        }
        Ok(self.tables.values().map(Table::len).sum())
    }
}

fn summarise(connection: &Connection, name: &str, slot: i64) -> Result<Table> {
    let mut query = format!("SELECT * FROM \"{name}\"");
    if name == "audit" {
        // The entry of a restore takes the last id of the restored slot.
        let restore_id = ((slot + 1) << proto::EVENT_ORDINAL_BITS) - 1;
        query.push_str(&format!(" WHERE id != {restore_id}"));
    }
    let mut statement = connection.prepare(&query)?;
    let columns = statement.column_count();
    let mut rows = statement.query([])?;
    let mut table = Table::default();
    while let Some(row) = rows.next()? {
        let mut hasher = DefaultHasher::new();
        for column in 0..columns {
            match row.get_ref(column)? {
                ValueRef::Null => 0_u8.hash(&mut hasher),
                ValueRef::Integer(number) => (1_u8, number).hash(&mut hasher),
                ValueRef::Real(number) => (2_u8, number.to_bits()).hash(&mut hasher),
                ValueRef::Blob(bytes) if name == "jobs" => without_lease(bytes)?.hash(&mut hasher),
                ValueRef::Text(bytes) | ValueRef::Blob(bytes) => (3_u8, bytes).hash(&mut hasher),
            }
        }
        table.insert(hasher.finish());
    }
    Ok(table)
}

/// The stored `Jobs` as a restore leaves them.
fn without_lease(stored: &[u8]) -> Result<Vec<u8>> {
    let mut jobs = Jobs::decode(stored).context("decode the table jobs")?;
    jobs.lease_until_ms = 0;
    jobs.archived = None;
    Ok(jobs.encode_to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(change: &str) -> Result<Tables> {
        let connection = Connection::open_in_memory()?;
        connection.execute_batch(
            "CREATE TABLE applied (slot); INSERT INTO applied VALUES (1030);
             CREATE TABLE restores (slot); CREATE TABLE audit (id);
             CREATE TABLE nodes (id); INSERT INTO nodes VALUES (1025);
             CREATE TABLE hooks (id, name); INSERT INTO hooks VALUES (1, 'a'), (2, 'b');",
        )?;
        connection.execute_batch(change)?;
        Tables::of(&connection)
    }

    #[test]
    fn finds_every_change_but_those_of_a_restore() -> Result<()> {
        let original = state("")?;
        assert_eq!(
            state("DELETE FROM nodes")?.require_between([&original; 2])?,
            2
        );
        for change in [
            "DELETE FROM hooks WHERE id = 2",
            "UPDATE hooks SET name = 'c' WHERE id = 2",
            "DROP TABLE hooks",
        ] {
            let error = state(change)?
                .require_between([&original; 2])
                .expect_err(change);
            assert!(error.to_string().contains("table hooks"), "{error}");
        }
        Ok(())
    }

    #[test]
    fn ignores_only_the_audit_entry_of_the_restore() -> Result<()> {
        let last_id = (1031_i64 << proto::EVENT_ORDINAL_BITS) - 1;
        let with = |id: i64| state(&format!("INSERT INTO audit VALUES ({id})"));
        let original = state("")?;
        with(last_id)?.require_between([&original; 2])?;
        assert!(with(last_id - 1)?.require_between([&original; 2]).is_err());
        Ok(())
    }

    #[test]
    fn compares_the_results_of_jobs_but_not_the_end_of_their_lease() -> Result<()> {
        let with = |lease_until_ms, error: &str| {
            let status = proto::v1::JobStatus {
                error: error.to_owned(),
                ..Default::default()
            };
            let jobs = Jobs {
                lease_until_ms,
                statuses: vec![status],
                ..Jobs::default()
            };
            let hex: String = jobs
                .encode_to_vec()
                .iter()
                .map(|byte| format!("{byte:02x}"))
                .collect();
            state(&format!(
                "CREATE TABLE jobs (jobs); INSERT INTO jobs VALUES (x'{hex}')"
            ))
        };
        let original = with(6000, "refused")?;
        with(0, "refused")?.require_between([&original; 2])?;
        assert!(with(0, "")?.require_between([&original; 2]).is_err());
        Ok(())
    }
}
