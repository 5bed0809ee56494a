//! An HTTP server on loopback that keeps the body of every request: a program, or a push service.

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Result;
use axum::body::Bytes;
use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// Computes the response to a body.
type Respond = fn(&[u8]) -> Value;

#[derive(Clone)]
struct Inbox {
    bodies: Arc<Mutex<Vec<Vec<u8>>>>,
    respond: Respond,
}

/// Dropping it ends the server.
pub(super) struct Receiver {
    /// `http://127.0.0.1:port/`.
    pub(super) url: String,
    inbox: Inbox,
    server: JoinHandle<std::io::Result<()>>,
}

impl Receiver {
    pub(super) async fn start(respond: Respond) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}/", listener.local_addr()?);
        let inbox = Inbox {
            bodies: Arc::default(),
            respond,
        };
        let router = Router::new()
            .fallback(post(receive))
            .with_state(inbox.clone());
        let server = tokio::spawn(axum::serve(listener, router).into_future());
        Ok(Self { url, inbox, server })
    }

    /// The bodies that have arrived after the previous call, in their order.
    pub(super) fn take(&self) -> Vec<Vec<u8>> {
        let bodies = self.inbox.bodies.lock();
        std::mem::take(&mut *bodies.unwrap_or_else(PoisonError::into_inner))
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn receive(State(inbox): State<Inbox>, body: Bytes) -> Json<Value> {
    let mut bodies = inbox.bodies.lock().unwrap_or_else(PoisonError::into_inner);
    bodies.push(body.to_vec());
    Json((inbox.respond)(&body))
}
