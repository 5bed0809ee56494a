//! The settings of a run.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, ensure};

use crate::limits::{
    CLIENTS_MAX, FILE_INTERVAL, RATE_PER_CLIENT_MAX, ROOMS_MAX, ROOMS_PER_CLIENT_MAX,
};

#[derive(Clone, Debug)]
pub struct Options {
    /// The folder of the run. The histories are `FOLDER/clients/NAME.jsonl`.
    pub folder: PathBuf,
    /// `http://host:port` of each gateway.
    pub gateways: Vec<String>,
    /// The number of clients, 1 to 1000.
    pub clients: usize,
    /// The number of rooms, 1 to 1000.
    pub rooms: usize,
    /// The number of rooms to which each client sends messages, 1 to 8 and at most `rooms`.
    pub rooms_per_client: usize,
    /// Messages per second of all clients together, at most 9 for each client.
    pub rate: f64,
    /// Determines the actions of each client, but not their timing, which depends on the cluster.
    pub seed: u64,
    /// The minimum length of a text, 1 to 4096.
    pub body_bytes: usize,
    /// The mean time after which a client changes to another gateway, whatever it is doing.
    pub reconnect_every: Duration,
    /// The mean time between two random pages of history.
    pub read_every: Duration,
    /// The mean time after which a client joins an additional room, or leaves it.
    pub visit_every: Duration,
    /// One in this many messages goes to a random room. If the client is not a member, the message
    /// is refused for good, and must never be shown. 0: none.
    pub stray_one_in: u32,
    /// In place of one in this many messages, the client edits or deletes an earlier one. 0: none.
    pub change_one_in: u32,
    /// In place of one in this many messages, the client moves a read marker. 0: none.
    pub mark_one_in: u32,
    /// Accounts that send files, in rooms of their own.
    pub uploaders: usize,
    /// The pause between two files of one account.
    pub upload_every: Duration,
}

impl Options {
    /// The default load: 40 clients with 300 messages per second in 16 rooms.
    #[must_use]
    pub fn new(folder: PathBuf, gateways: Vec<String>) -> Self {
        Self {
            folder,
            gateways,
            clients: 40,
            rooms: 16,
            rooms_per_client: 2,
            rate: 300.0,
            seed: 1,
            body_bytes: 64,
            reconnect_every: Duration::from_secs(20),
            read_every: Duration::from_secs(4),
            visit_every: Duration::from_secs(15),
            stray_one_in: 400,
            change_one_in: 12,
            mark_one_in: 12,
            uploaders: 0,
            upload_every: FILE_INTERVAL,
        }
    }

    pub(crate) fn validate(&self) -> Result<()> {
        ensure!(
            !self.gateways.is_empty(),
            "gateways: name at least one, as http://host:port"
        );
        let in_range = |name: &str, value: usize, max: usize| {
            ensure!(
                (1..=max).contains(&value),
                "{name} is {value}: must be 1 to {max}"
            );
            Ok(())
        };
        in_range("clients", self.clients, CLIENTS_MAX)?;
        in_range("rooms", self.rooms, ROOMS_MAX)?;
        in_range(
            "rooms_per_client",
            self.rooms_per_client,
            ROOMS_PER_CLIENT_MAX.min(self.rooms),
        )?;
        in_range("body_bytes", self.body_bytes, 4096)?;
        let rate_max = RATE_PER_CLIENT_MAX * self.clients as f64;
        ensure!(
            self.rate > 0.0 && self.rate <= rate_max,
            "rate is {} per second: {} clients send at most {rate_max}; take more clients",
            self.rate,
            self.clients
        );
        for (name, every) in [
            ("reconnect_every", self.reconnect_every),
            ("read_every", self.read_every),
            ("visit_every", self.visit_every),
        ] {
            ensure!(
                every >= Duration::from_millis(100),
                "{name} is {every:?}: must be at least 100 ms"
            );
        }
        Ok(())
    }

    /// The mean time between two messages of one client.
    pub(crate) fn pace(&self) -> Duration {
        Duration::from_secs_f64(self.clients as f64 / self.rate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_invalid_options() {
        let good = Options::new(PathBuf::new(), vec!["http://127.0.0.1:1".to_owned()]);
        assert!(good.validate().is_ok());
        assert_eq!(good.pace().as_millis(), 133);
        let too_fast = Options {
            rate: 1000.0,
            ..good.clone()
        };
        let message = too_fast.validate().expect_err("too fast").to_string();
        assert!(message.contains("take more clients"), "{message}");
        let without_gateways = Options {
            gateways: Vec::new(),
            ..good.clone()
        };
        assert!(without_gateways.validate().is_err());
        let too_few_rooms = Options { rooms: 1, ..good };
        let message = too_few_rooms
            .validate()
            .expect_err(
                "two rooms per client, but only one \
                                                           room",
            )
            .to_string();
        assert!(message.contains("rooms_per_client is 2"), "{message}");
    }
}
