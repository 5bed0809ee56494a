//! A user who stays with one gateway and keeps sending. The clients of the load cannot show whether
//! a gateway works, because they move to another one when it fails.

use checker::health::{Send, SendResult};
use serde_json::json;
use tokio::time::sleep;
use uuid::Uuid;
use wire::READ_TIMEOUT;

use super::Journal;
use crate::environment::Name;
use crate::limits::SAMPLE_PAUSE;

pub(super) struct Sender {
    pub(super) gateway: Name,
    pub(super) url: String,
    pub(super) token: String,
    pub(super) room: u64,
}

impl Sender {
    pub(super) async fn run(self, journal: Journal) {
        loop {
            let from_ms = journal.start.ms();
            let result = self.send().await;
            let send = Send {
                gateway: self.gateway.clone(),
                span: journal.since(from_ms),
                result,
            };
            journal.with(|all| all.sends.push(send));
            sleep(SAMPLE_PAUSE).await;
        }
    }

    async fn send(&self) -> SendResult {
        let url = format!("{}/api/v1/rooms/{}/messages", self.url, self.room);
        let request = wire::http().post(url).bearer_auth(&self.token);
        let request = request.json(&json!({"cid": Uuid::now_v7(), "body": "probe"}));
        match request.timeout(READ_TIMEOUT).send().await {
            Ok(response) if response.status().is_success() => SendResult::Acknowledged,
            Err(error) if error.is_connect() && !error.is_timeout() => SendResult::NotRunning,
            _ => SendResult::Failed,
        }
    }
}
