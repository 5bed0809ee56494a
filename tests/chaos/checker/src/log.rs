//! The log of a node, and a hash of its state.
//!
//! They are recorded after the run, when all replicas are idle but still running. The log is read
//! through `Admin.ReadLog`, and the state from `state.db`.

use std::fs::File;
use std::io::{BufRead as _, BufReader, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use prost::Message as _;
use proto::Query as _;
use proto::v1::admin_client::AdminClient;
use proto::v1::chat_client::ChatClient;
use proto::v1::{Batch, Entry, GetSettingsRequest, GetStatusRequest, ReadLogRequest};
use serde::{Deserialize, Serialize};
use tonic::transport::Endpoint;
use uuid::Uuid;

use crate::limits::{CONNECT_TIMEOUT, LOG_MESSAGE_BYTES_MAX};

/// The log of one node. It contains no rows up to `compacted_to`; their effects are in the state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeLog {
    pub node: u64,
    /// The newest epoch that the node has entered.
    pub epoch: u64,
    /// The voters of that epoch.
    pub voters: Vec<u64>,
    pub compacted_to: u64,
    /// The commit index of the node, which is the slot of the last row.
    pub decided: u64,
    /// The rows from `compacted_to + 1` to `decided`.
    #[serde(skip)]
    pub rows: Vec<LogRow>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogRow {
    pub slot: u64,
    /// The hash over the log up to this row, in hexadecimal digits. Equal chains mean equal logs.
    pub chain: String,
    /// The ballot of the row. It may differ between nodes.
    pub ballot: String,
    pub commands: Vec<CommandId>,
}

/// Identifies a command in a log. Only its first occurrence takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandId {
    /// The id of the user; 0 for a sign-up.
    pub author: u64,
    /// The author's id for the command.
    pub cid: Uuid,
}

/// The state of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeState {
    pub node: u64,
    /// The last applied slot.
    pub slot: u64,
    /// The hash over all tables, in hexadecimal digits.
    pub hash: String,
    /// The damage that a check of the file has found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage: Option<String>,
}

impl NodeLog {
    /// Reads the whole log of the running replica at `address` (host:port). The rows contain no
    /// texts of messages, but the chain covers them.
    ///
    /// # Errors
    ///
    /// If the replica does not answer, or leaves out a row.
    pub async fn fetch(address: &str) -> Result<Self> {
        let channel = Endpoint::from_shared(format!("http://{address}"))?
            .connect_timeout(CONNECT_TIMEOUT)
            .connect()
            .await
            .with_context(|| format!("connect to the replica at {address}"))?;
        let mut admin = AdminClient::new(channel).max_decoding_message_size(LOG_MESSAGE_BYTES_MAX);
        let status = admin
            .get_status(GetStatusRequest::default())
            .await?
            .into_inner();
        let request = ReadLogRequest {
            from: status.compacted_to + 1,
            upto: status.decided,
        };
        let mut entries = admin.read_log(request).await?.into_inner();
        let mut rows = Vec::new();
        while let Some(found) = entries.message().await? {
            let entry = found.entry.context("the replica sent an empty entry")?;
            rows.push(LogRow::from_entry(&entry)?);
        }
        // The replica may have compacted or decided slots since it reported its status.
        let log = Self {
            node: status.node,
            epoch: status.epoch,
            voters: status.voters,
            compacted_to: rows
                .first()
                .map_or(status.decided, |row| row.slot.saturating_sub(1)),
            decided: rows.last().map_or(status.decided, |row| row.slot),
            rows,
        };
        log.validate()?;
        Ok(log)
    }

    /// Reads a file that [`NodeLog::write`] has written.
    ///
    /// # Errors
    ///
    /// If the file cannot be read or parsed. The error names the line.
    pub fn read(path: &Path) -> Result<Self> {
        let file = File::open(path).with_context(|| format!("read {}", path.display()))?;
        let mut lines = BufReader::new(file).lines();
        let first = lines.next().context("the file is empty")??;
        let mut log: Self =
            serde_json::from_str(&first).with_context(|| format!("{} line 1", path.display()))?;
        for (index, line) in lines.enumerate() {
            let row = serde_json::from_str(&line?)
                .with_context(|| format!("{} line {}", path.display(), index + 2))?;
            log.rows.push(row);
        }
        log.validate()
            .with_context(|| format!("read {}", path.display()))?;
        Ok(log)
    }

    /// Writes `FOLDER/logs/rN.jsonl`: one line about the log, and one for each row.
    ///
    /// # Errors
    ///
    /// If the file cannot be written.
    pub fn write(&self, folder: &Path) -> Result<()> {
        let logs = folder.join(crate::folder::LOGS);
        std::fs::create_dir_all(&logs)?;
        let path = logs.join(format!("r{}.jsonl", self.node));
        let file = File::create(&path).with_context(|| format!("write {}", path.display()))?;
        let mut file = BufWriter::new(file);
        serde_json::to_writer(&mut file, self)?;
        file.write_all(b"\n")?;
        for row in &self.rows {
            serde_json::to_writer(&mut file, row)?;
            file.write_all(b"\n")?;
        }
        file.flush()?;
        Ok(())
    }

    /// The row of a slot, if it is in the log.
    #[must_use]
    pub fn row(&self, slot: u64) -> Option<&LogRow> {
        let index = slot.checked_sub(self.compacted_to)?.checked_sub(1)?;
        self.rows.get(usize::try_from(index).ok()?)
    }

    fn validate(&self) -> Result<()> {
        for (row, slot) in self.rows.iter().zip(self.compacted_to + 1..) {
            if row.slot != slot {
                bail!(
                    "the log of r{} has slot {} in place of {slot}",
                    self.node,
                    row.slot
                );
            }
        }
        let end = self.compacted_to + self.rows.len() as u64;
        if end != self.decided {
            bail!(
                "the log of r{} ends at {end}, but should end at {}",
                self.node,
                self.decided
            );
        }
        Ok(())
    }
}

impl LogRow {
    fn from_entry(entry: &Entry) -> Result<Self> {
        let commands = if entry.kind == KIND_BATCH {
            let batch = Batch::decode(entry.payload.clone())
                .with_context(|| format!("cannot decode the batch in slot {}", entry.slot))?;
            let ids = batch.commands.iter().map(|command| {
                Ok(CommandId {
                    author: command.author,
                    cid: Uuid::from_slice(&command.cid)?,
                })
            });
            ids.collect::<Result<_>>()?
        } else {
            Vec::new()
        };
        let ballot = entry.ballot.as_ref().map_or_else(String::new, |ballot| {
            format!("{}.{}@r{}", ballot.epoch, ballot.round, ballot.node)
        });
        let hex = |sum: String, byte: &u8| sum + &format!("{byte:02x}");
        Ok(Self {
            slot: entry.slot,
            chain: entry.chain.iter().fold(String::new(), hex),
            ballot,
            commands,
        })
    }
}

/// `paxos::EntryKind::Batch` in the gRPC interface.
const KIND_BATCH: u32 = 1;

/// Makes a running replica commit what it has applied, so that its `state.db` shows it.
///
/// # Errors
///
/// If the replica does not answer.
pub async fn commit_state(address: &str) -> Result<()> {
    let endpoint = Endpoint::from_shared(format!("http://{address}"))?;
    let mut chat = ChatClient::new(endpoint.connect_timeout(CONNECT_TIMEOUT).connect_lazy());
    // Every read waits for that commit.
    let read = chat.query(GetSettingsRequest::default().into_query()).await;
    read.with_context(|| format!("read from the replica at {address}"))?;
    Ok(())
}

/// Records the log of a running replica, and the hash of its state, in the folder of a run.
///
/// # Errors
///
/// If the replica does not answer, `state_db` cannot be read, or the folder cannot be written.
pub async fn record_node(address: &str, state_db: PathBuf, folder: &Path) -> Result<()> {
    let log = NodeLog::fetch(address).await?;
    commit_state(address).await?;
    log.write(folder)?;
    let node = log.node;
    let state = tokio::task::spawn_blocking(move || NodeState::read(node, &state_db));
    state.await??.write(folder)
}

impl NodeState {
    /// Computes the hash of a `state.db`, and checks the file for damage. The replica may be
    /// running.
    ///
    /// # Errors
    ///
    /// If the file cannot be opened or hashed. Damage that the check finds is not an error, but
    /// recorded.
    pub fn read(node: u64, state_db: &Path) -> Result<Self> {
        let mut reader = machine::Reader::open(state_db)
            .with_context(|| format!("open {}", state_db.display()))?;
        let view = reader
            .state_hash()
            .with_context(|| format!("hash {}", state_db.display()))?;
        let damage = reader.check().err().map(|error| error.to_string());
        Ok(Self {
            node,
            slot: view.applied.0,
            hash: view.value.to_string(),
            damage,
        })
    }

    /// Writes `FOLDER/states/rN.json`.
    ///
    /// # Errors
    ///
    /// If the file cannot be written.
    pub fn write(&self, folder: &Path) -> Result<()> {
        let states = folder.join(crate::folder::STATES);
        std::fs::create_dir_all(&states)?;
        let path = states.join(format!("r{}.json", self.node));
        std::fs::write(&path, serde_json::to_vec(self)?)
            .with_context(|| format!("write {}", path.display()))
    }
}
