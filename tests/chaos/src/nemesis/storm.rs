//! A reconnect storm: many clients from one IP address connect at once and replay their rooms.

use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use wire::{Account, Socket};

const ACCOUNTS: usize = 50;
const SOCKETS: usize = 10 * ACCOUNTS;
const WAVES: usize = 3;
const TIMEOUT: Duration = Duration::from_secs(120);

/// Keeps its accounts for the next storm.
#[derive(Debug, Default)]
pub(super) struct Storm(Vec<Account>);

impl Storm {
    /// Returns a summary, or fails if a client does not become live.
    pub(super) async fn run(&mut self, gateways: &[String]) -> Result<String> {
        for number in self.0.len()..ACCOUNTS {
            self.0
                .push(Account::sign_up(gateways, &format!("storm-{number}"), TIMEOUT).await?);
        }
        let mut slowest = Duration::ZERO;
        for _ in 0..WAVES {
            let began = Instant::now();
            let clients: JoinSet<Socket> = self
                .0
                .iter()
                .cycle()
                .take(SOCKETS)
                .map(|account| connect_with_retries(gateways.to_vec(), account.clone()))
                .collect();
            timeout(TIMEOUT, clients.join_all())
                .await
                .with_context(|| format!("some clients were still offline after {TIMEOUT:?}"))?;
            slowest = slowest.max(began.elapsed());
        }
        Ok(format!(
            "{SOCKETS} clients were live within {slowest:.1?}, {WAVES} times"
        ))
    }
}

async fn connect_with_retries(gateways: Vec<String>, account: Account) -> Socket {
    loop {
        match connect(&gateways[fastrand::usize(..gateways.len())], &account).await {
            Ok(socket) => return socket,
            Err(_) => sleep(Duration::from_millis(fastrand::u64(..1000))).await,
        }
    }
}

/// Returns when all rooms are live.
async fn connect(gateway: &str, account: &Account) -> Result<Socket> {
    let mut socket = Socket::open(gateway, account).await?;
    let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}});
    socket.write(start.to_string().into()).await?;
    let (mut rooms, mut live) = (None, 0);
    while rooms != Some(live) {
        let frame: Value = serde_json::from_str(&socket.next().await?)?;
        rooms = rooms.or_else(|| frame["rooms"].as_array().map(Vec::len));
        live += usize::from(frame["t"] == "live");
    }
    Ok(socket)
}
