//! Stores the identity of this disk (disk id and genesis), the promise and the active
//! configuration, as one row with two copies.
//!
//! Reads and writes the tables `meta_a` and `meta_b`. Must hold: identity and promise are never
//! guessed. If neither copy can be trusted, the identity is lost and the node must not vote again.
//! Tests: `tests/suite/faults/damage.rs`.

use std::path::Path;

use bytes::Bytes;
use paxos::config::Configuration;
use paxos::entry::Chain;
use paxos::ids::{Ballot, Epoch, NodeId, Round, Slot};
use rusqlite::{Connection, Row, params};
use uuid::Uuid;

use crate::error::Error;

/// The record that names a cluster and its first voters, as stored on this node. All first voters
/// hold the same one before any of them votes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Genesis {
    /// Random id of the cluster.
    pub cluster_id: Uuid,
    /// The cluster's name in the operator's configuration.
    pub cluster_name: String,
    /// The id that this node has in the cluster.
    pub node_id: NodeId,
    /// The encoded record, with the voters' disk ids and addresses. Opaque to this crate.
    pub bytes: Bytes,
}

/// The disk and the node that it belongs to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Identity {
    /// Generated with log.db. A node id belongs to one disk for ever.
    pub disk_id: Uuid,
    /// `None` until the node joins a cluster. Never replaced after that.
    pub genesis: Option<Genesis>,
    /// Whether all first voters are known to hold the genesis. Voting requires it.
    pub confirmed: bool,
}

/// The identity, promise and configuration: the row that is stored twice.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Meta {
    /// Incremented with each change. After a lost write it shows which copy is newer.
    pub(crate) revision: u64,
    pub(crate) identity: Identity,
    /// The highest ballot that this node has promised.
    pub(crate) promised: Ballot,
    /// The configuration of the active epoch; `None` in the first epoch, whose configuration is in
    /// the genesis. A node takes part in an epoch only after storing this (rule D7 in
    /// docs/consensus.md).
    pub(crate) configuration: Option<Configuration>,
    /// Rows up to this slot are deleted, or about to be.
    pub(crate) compacted_to: Slot,
    /// The slot and chain (the log's running hash) of a snapshot that was announced but is not
    /// installed yet (`install.rs`).
    pub(crate) incoming: Option<(Slot, Chain)>,
}

const TABLES: [&str; 2] = ["meta_a", "meta_b"];

impl Meta {
    /// The state of a new disk.
    pub(crate) fn new(disk_id: Uuid) -> Self {
        Self {
            revision: 1,
            identity: Identity {
                disk_id,
                genesis: None,
                confirmed: false,
            },
            promised: Ballot::ZERO,
            configuration: None,
            compacted_to: Slot::GENESIS,
            incoming: None,
        }
    }

    fn crc(&self) -> u32 {
        let mut hasher = crc32fast::Hasher::new();
        let mut field = |bytes: &[u8]| {
            // The length comes first, so that different rows never yield the same bytes.
            hasher.update(&(bytes.len() as u64).to_le_bytes());
            hasher.update(bytes);
        };
        field(&self.revision.to_le_bytes());
        field(self.identity.disk_id.as_bytes());
        if let Some(genesis) = &self.identity.genesis {
            field(genesis.cluster_id.as_bytes());
            field(genesis.cluster_name.as_bytes());
            field(&genesis.node_id.0.to_le_bytes());
            field(&genesis.bytes);
        }
        field(&[u8::from(self.identity.confirmed)]);
        field(&self.promised.epoch.0.to_le_bytes());
        field(&self.promised.round.0.to_le_bytes());
        field(&self.promised.node.0.to_le_bytes());
        let configuration = self.configuration.as_ref().map(Configuration::encode);
        field(configuration.as_deref().unwrap_or_default());
        field(&self.compacted_to.0.to_le_bytes());
        if let Some((slot, chain)) = &self.incoming {
            field(&slot.0.to_le_bytes());
            field(&chain.0);
        }
        hasher.finalize()
    }
}

/// Writes both copies, inside the caller's transaction.
pub(crate) fn store(connection: &Connection, meta: &Meta) -> rusqlite::Result<()> {
    let genesis = meta.identity.genesis.as_ref();
    let configuration = meta.configuration.as_ref().map(Configuration::encode);
    for table in TABLES {
        let sql = format!(
            "INSERT OR REPLACE INTO {table} (id, revision, disk_id, cluster_id, cluster_name, \
             node_id, genesis, confirmed, promised_epoch, promised_round, promised_node, \
             configuration, compacted_to, incoming_slot, incoming_chain, crc) \
             VALUES (1, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
        );
        connection.prepare_cached(&sql)?.execute(params![
            meta.revision.cast_signed(),
            meta.identity.disk_id.to_string(),
            genesis.map(|g| g.cluster_id.to_string()),
            genesis.map(|g| g.cluster_name.as_str()),
            genesis.map(|g| g.node_id.0.cast_signed()),
            genesis.map(|g| g.bytes.as_ref()),
            meta.identity.confirmed,
            meta.promised.epoch.0.cast_signed(),
            meta.promised.round.0.cast_signed(),
            meta.promised.node.0.cast_signed(),
            configuration.as_deref(),
            meta.compacted_to.0.cast_signed(),
            meta.incoming.map(|(slot, _)| slot.0.cast_signed()),
            meta.incoming.map(|(_, chain)| chain.0),
            meta.crc(),
        ])?;
    }
    Ok(())
}

/// Reads both copies and returns the newest valid one. The flag is set if the other copy has to be
/// rewritten.
pub(crate) fn load(connection: &Connection, path: &Path) -> Result<(Meta, bool), Error> {
    let [a, b] = TABLES.map(|table| read_copy(connection, table));
    let lost = |why: String| Error::IdentityLost {
        path: path.to_path_buf(),
        why,
    };
    match (a, b) {
        (Ok(a), Ok(b)) if a == b => Ok((a, false)),
        // Both are intact, but one is older, because the disk lost a write. The newer one belongs
        // to a committed transaction, or SQLite would not return it.
        (Ok(a), Ok(b)) if a.revision != b.revision && a.identity.disk_id == b.identity.disk_id => {
            let newer = if a.revision > b.revision { a } else { b };
            tracing::warn!(
                path = %path.display(), revision = newer.revision,
                "one copy of the identity is older than the other: the disk lost a write; \
                 the newer copy is used and the other one rewritten; check the disk"
            );
            Ok((newer, true))
        }
        (Ok(_), Ok(_)) => Err(lost(
            "its two copies are intact but contradict each other".into(),
        )),
        (Ok(meta), Err(why)) | (Err(why), Ok(meta)) => {
            tracing::warn!(
                path = %path.display(), %why,
                "one copy of the identity is damaged: repaired from the other; check the disk"
            );
            Ok((meta, true))
        }
        (Err(a), Err(b)) => Err(lost(format!("first copy: {a}; second copy: {b}"))),
    }
}

/// Reads one copy, or returns the reason why it cannot be trusted.
fn read_copy(connection: &Connection, table: &str) -> Result<Meta, String> {
    let sql = format!(
        "SELECT revision, disk_id, cluster_id, cluster_name, node_id, genesis, confirmed, \
         promised_epoch, promised_round, promised_node, compacted_to, configuration, \
         incoming_slot, incoming_chain, crc FROM {table} WHERE id = 1"
    );
    let read = connection.query_row(&sql, [], |row| Ok((decode(row)?, row.get::<_, u32>(14)?)));
    match read {
        Ok((Some(meta), crc)) if meta.crc() == crc => Ok(meta),
        Ok((Some(_), _)) => Err("its checksum is wrong".to_owned()),
        Ok((None, _)) => Err("its columns are inconsistent".to_owned()),
        Err(rusqlite::Error::QueryReturnedNoRows) => Err("it is missing".to_owned()),
        Err(error) => Err(error.to_string()),
    }
}

/// Decodes a row; `None` for columns that [`store`] never writes.
fn decode(row: &Row<'_>) -> rusqlite::Result<Option<Meta>> {
    let number = |column: usize| row.get::<_, i64>(column).map(i64::cast_unsigned);
    let Ok(disk_id) = Uuid::try_parse(row.get_ref(1)?.as_str()?) else {
        return Ok(None);
    };
    let genesis = match (
        row.get::<_, Option<String>>(2)?
            .map(|id| Uuid::try_parse(&id)),
        row.get::<_, Option<String>>(3)?,
        row.get::<_, Option<i64>>(4)?,
        row.get::<_, Option<Vec<u8>>>(5)?,
    ) {
        (Some(Ok(cluster_id)), Some(cluster_name), Some(node), Some(bytes)) => Some(Genesis {
            cluster_id,
            cluster_name,
            node_id: NodeId(node.cast_unsigned()),
            bytes: bytes.into(),
        }),
        (None, None, None, None) => None,
        _ => return Ok(None),
    };
    let confirmed = match row.get::<_, i64>(6)? {
        0 => false,
        1 => true,
        _ => return Ok(None),
    };
    let configuration = match row.get::<_, Option<Vec<u8>>>(11)? {
        Some(bytes) => match Configuration::decode(&bytes) {
            Some(configuration) => Some(configuration),
            None => return Ok(None),
        },
        None => None,
    };
    let incoming = match (
        row.get::<_, Option<i64>>(12)?,
        row.get::<_, Option<[u8; 32]>>(13)?,
    ) {
        (Some(slot), Some(chain)) => Some((Slot(slot.cast_unsigned()), Chain(chain))),
        (None, None) => None,
        _ => return Ok(None),
    };
    Ok(Some(Meta {
        revision: number(0)?,
        identity: Identity {
            disk_id,
            genesis,
            confirmed,
        },
        promised: Ballot {
            epoch: Epoch(number(7)?),
            round: Round(number(8)?),
            node: NodeId(number(9)?),
        },
        configuration,
        compacted_to: Slot(number(10)?),
        incoming,
    }))
}
