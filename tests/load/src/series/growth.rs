//! Measures what grows with the length of a room: the latency of sending, reading and searching,
//! the time to restart a replica, and the disk space per message.

use std::time::Duration;

use anyhow::Result;
use scenarios::bulk_load::BulkLoad;
use tokio::time::Instant;
use wire::Account;

use crate::client::Client;
use crate::limits::START_TIMEOUT;
use crate::record::{Cell, Record};
use crate::series::closed;
use crate::series::probes::{self, Disk};
use crate::system::Running;

/// The length of the messages in the room.
const BYTES: usize = 128;
/// The number of messages per bulk load, which keeps them in memory.
const PART: usize = 100_000;

/// A cluster with one growing room.
pub struct Growth {
    running: Running,
    account: Account,
    room: u64,
    client: Client,
    filled: usize,
}

impl Growth {
    pub async fn start(running: Running) -> Result<Self> {
        let (account, room) = running.chatterbox()?.sign_up("grower").await?;
        let client = running.client(1, "grow").await?;
        Ok(Self {
            running,
            account,
            room,
            client,
            filled: 0,
        })
    }

    /// Fills the room up to `cell.level` messages and measures. `wipe` adds the time that a replica
    /// needs to recover from an empty disk.
    pub async fn measure(&mut self, cell: Cell, wipe: bool) -> Result<Record> {
        let mut record = Record::new(cell.clone(), 1);
        let goal = usize::try_from(cell.level)?;
        let began = Instant::now();
        let added = goal.saturating_sub(self.filled);
        self.fill(added).await?;
        record.set("filled_per_s", added as f64 / began.elapsed().as_secs_f64());
        self.sends(&mut record).await?;
        let (gateway, account) = (self.running.chatterbox()?.gateway(), &self.account);
        for (prefix, range) in [("newest_page_", ""), ("first_page_", "after=0&")] {
            let url = format!(
                "{gateway}/api/v1/rooms/{}/events?{range}limit=50",
                self.room
            );
            record.set_latencies(prefix, &probes::reads(account, &url, "events").await?);
        }
        record.set_ms("index_lag_ms", probes::index_lag(gateway, account).await?);
        // The numbers in the texts start from 0 in each bulk load.
        let search = format!("{gateway}/api/v1/search?q={}", goal.min(PART) / 2);
        record.set_latencies("search_", &probes::reads(account, &search, "hits").await?);
        self.disk(&mut record).await?;
        let cluster = &mut self.running.chatterbox_mut()?.cluster;
        record.set_ms("restart_ms", probes::restart(cluster, Disk::Kept).await?);
        if wipe {
            record.set_ms("catch_up_ms", probes::restart(cluster, Disk::Empty).await?);
        }
        Ok(record)
    }

    async fn fill(&mut self, count: usize) -> Result<()> {
        let cluster = &self.running.chatterbox()?.cluster;
        let mut left = count;
        while left > 0 {
            let part = left.min(PART);
            let bulk_load = BulkLoad {
                author: self.account.user,
                room: self.room,
                count: part,
                bytes: BYTES,
            };
            bulk_load.run(cluster, START_TIMEOUT).await?;
            left -= part;
        }
        self.filled += count;
        Ok(())
    }

    async fn sends(&self, record: &mut Record) -> Result<()> {
        let times = (Duration::from_millis(500), Duration::from_secs(2));
        let sent = closed::run(&self.client, 1, BYTES, times, || Ok(())).await?;
        record.set_latencies("send_", &sent.latencies);
        Ok(())
    }

    async fn disk(&self, record: &mut Record) -> Result<()> {
        let cluster = &self.running.chatterbox()?.cluster;
        let status = cluster.status(0).await?;
        // Includes the messages that measured the latency of sending.
        let messages = self.filled as f64 + self.client.sent() as f64;
        let each = status.state_bytes as f64 / messages;
        record.set("state_bytes_per_message", each);
        record.set("log_bytes", status.log_bytes as f64);
        Ok(())
    }
}
