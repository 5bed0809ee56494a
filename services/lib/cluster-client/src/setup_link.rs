//! Creates the single-use link with which the first owner signs up.

use std::time::Duration;

use anyhow::bail;
use bytes::Bytes;
use data_encoding::BASE64URL_NOPAD;
use proto::v1::{Command, CreateInvitation, RefusalCode, Role, command, outcome};
use sha2::{Digest as _, Sha256};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::args::ClusterArgs;
use crate::{leader, remote};

/// What gateways put before the secret of an invitation when they hash it.
const HASH_PREFIX: &str = "chatterbox invitation v1\0";
/// A cluster that has just started needs a moment to elect a leader, which then learns the voters' versions.
const START_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Returns a new link below `page`, the URL of the web app, or `None` if the team has an owner.
pub async fn create(cluster: &ClusterArgs, page: &str) -> anyhow::Result<Option<String>> {
    let secret = BASE64URL_NOPAD.encode(&rand::random::<[u8; 32]>());
    let command = Command {
        cid: Bytes::copy_from_slice(Uuid::now_v7().as_bytes()),
        body: Some(command::Body::CreateInvitation(CreateInvitation {
            secret_hash: Sha256::digest(format!("{HASH_PREFIX}{secret}")).to_vec(),
            role: Role::Owner.into(),
            ..CreateInvitation::default()
        })),
        ..Command::default()
    };
    let submit = async || {
        let mut leader = Box::pin(leader::connect(cluster)).await?;
        let outcome = leader.submit_transfer(command.clone()).await;
        anyhow::Ok(outcome.map_err(remote::describe)?.into_inner())
    };
    let deadline = Instant::now() + START_TIMEOUT;
    let outcome = loop {
        match submit().await {
            Err(_) if Instant::now() < deadline => sleep(RETRY_DELAY).await,
            outcome => break outcome?,
        }
    };
    match outcome.result {
        Some(outcome::Result::Refusal(refusal)) if refusal.code() == RefusalCode::Forbidden => {
            Ok(None)
        }
        Some(outcome::Result::Refusal(refusal)) => bail!("{}", refusal.message),
        _ => {
            let page = page.trim_end_matches('/');
            Ok(Some(format!("{page}/#/invitation/{secret}")))
        }
    }
}
