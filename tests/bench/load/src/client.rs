//! Sends one message to any of the systems and waits until it is committed.

mod grpc;
mod member;
mod web;
mod xmpp;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context, Result};
use tokio::time::timeout;

pub use grpc::{Grpc, Stream};
pub use member::{EVERYONE, Login, Member};
pub use web::Connection;
pub use xmpp::{XMPP_HOST, XMPP_ROOMS};

use crate::board::body;
use crate::limits::{COMMIT_TIMEOUT, MESSAGE_BYTES};

#[derive(Clone)]
pub struct Client {
    kind: Kind,
    sent: Arc<AtomicU64>,
}

#[derive(Clone)]
pub enum Kind {
    /// Chatterbox, directly to the leader.
    Grpc(Arc<Grpc>),
    /// Chatterbox, through a gateway.
    Web(Arc<[Connection]>),
    /// Puts of etcd, each with a key of its own.
    Etcd(Vec<etcd_client::KvClient>),
    /// Acknowledged publishes to one stream.
    Nats(Vec<async_nats::jetstream::Context>),
}

pub const SUBJECT: &str = "bench.room";

impl Client {
    #[must_use]
    pub fn new(kind: Kind) -> Self {
        Self {
            kind,
            sent: Arc::new(AtomicU64::new(0)),
        }
    }

    /// Sends a message and returns when the system has acknowledged it.
    pub async fn commit(&self, lane: usize) -> Result<()> {
        timeout(COMMIT_TIMEOUT, self.commit_unbounded(lane))
            .await
            .context("no acknowledgement")?
    }

    async fn commit_unbounded(&self, lane: usize) -> Result<()> {
        let number = self.sent.fetch_add(1, Ordering::Relaxed);
        let body = body(number, MESSAGE_BYTES);
        match &self.kind {
            Kind::Web(sockets) => sockets[lane % sockets.len()].send(&body).await,
            Kind::Grpc(grpc) => grpc.commit(lane, body).await,
            Kind::Etcd(clients) => {
                let mut kv = clients[lane % clients.len()].clone();
                kv.put(format!("bench/{number:012}"), body, None).await?;
                Ok(())
            }
            Kind::Nats(contexts) => {
                let context = &contexts[lane % contexts.len()];
                let published = context.publish(SUBJECT, body.into()).await?;
                published.await?;
                Ok(())
            }
        }
    }
}
