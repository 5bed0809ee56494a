//! A cluster that was restored from an archive with the commands of an operator.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;
use rusqlite::types::FromSql;
use rusqlite::{Connection, OpenFlags};
use scenarios::{Local, ports};
use workload::{FILE_NAME, FILE_START};

use crate::ending::succeed;

/// Dropping it stops the cluster.
#[derive(Debug)]
pub(super) struct Restored {
    pub(super) cluster: Local,
    /// The last slot of the old cluster that was restored.
    pub(super) slot: u64,
}

impl Restored {
    /// Restores and starts the cluster, and runs the deep check on it.
    pub(super) async fn start(archive: &str, identity: &str, folder: &Path) -> Result<Self> {
        let data = folder.join("data").display().to_string();
        let port = ports::block(24).to_string();
        let restore = ["restore", archive, "--identity", identity];
        succeed(&[restore, ["--data", &data, "--port", &port]].concat()).await?;
        // The restore records itself in the last restored slot.
        let slot = query::<i64>(&data, "SELECT max(id) >> 16 FROM audit")?.try_into()?;
        let mut cluster = Local::up_from(Path::new(&data)).await?;
        cluster.skip_deep_check();
        cluster.succeed(&["verify", "--deep"]).await?;
        Ok(Self { cluster, slot })
    }

    /// One sample of each kind of private data.
    pub(super) fn markers(&self) -> Result<BTreeMap<&'static str, Vec<u8>>> {
        let data = self.cluster.data();
        let text = |sql| query(&data, sql).map(String::into_bytes);
        Ok(BTreeMap::from([
            // The clients pad every message with dots.
            ("message text", vec![b'.'; 32]),
            (
                "room name",
                text("SELECT name FROM rooms WHERE name LIKE 'room-%'")?,
            ),
            ("file name", FILE_NAME.into()),
            ("file content", FILE_START.into()),
            ("webhook secret", text("SELECT secret FROM outgoing_hooks")?),
            ("cluster key", query(&data, "SELECT private_key FROM push")?),
        ]))
    }
}

fn query<T: FromSql>(data: &str, sql: &str) -> Result<T> {
    let state = Path::new(data).join("r1/state.db");
    let connection = Connection::open_with_flags(state, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    Ok(connection.query_row(sql, [], |row| row.get(0))?)
}
