//! A user of any chat server, who is in one room.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Result, bail};
use scenarios::client::GENERAL;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use wire::Account;

use super::matrix::{self, Matrix};
use super::web::Connection;
use super::xmpp::{self, Xmpp};
use crate::board::Board;
use crate::limits::{CHAT_TIMEOUT, READ_INTERVAL};

/// The name of a room for all users. In Chatterbox it exists, and every account is in it.
pub const EVERYONE: &str = "general";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    Chatterbox,
    Xmpp,
    Matrix,
}

impl Protocol {
    /// Whether the server keeps a private read marker. The markers of XMPP are messages to the room.
    #[must_use]
    pub fn has_read_markers(self) -> bool {
        self != Self::Xmpp
    }
}

/// What a user needs to connect.
#[derive(Debug)]
pub enum Login {
    Chatterbox { base: String, account: Account },
    Xmpp { port: u16, name: String },
    Matrix { base: String, token: String },
}

impl Login {
    /// Creates an account at the server on this port of loopback.
    pub async fn sign_up(protocol: Protocol, port: u16, name: String) -> Result<Self> {
        let base = format!("http://127.0.0.1:{port}");
        Ok(match protocol {
            Protocol::Chatterbox => {
                let bases = std::slice::from_ref(&base);
                let account = Account::sign_up(bases, &name, CHAT_TIMEOUT).await?;
                Self::Chatterbox { base, account }
            }
            Protocol::Xmpp => {
                xmpp::register(port, &name).await?;
                Self::Xmpp { port, name }
            }
            Protocol::Matrix => {
                let token = matrix::register(&base, &name).await?;
                Self::Matrix { base, token }
            }
        })
    }

    /// Connects a client that reports the messages that it receives to the board.
    pub async fn connect(&self, board: &Arc<Board>) -> Result<Member> {
        let board = Arc::clone(board);
        Ok(match self {
            Self::Chatterbox { base, account } => {
                Member::Chatterbox(Connection::open(base, account, GENERAL, Some(board)).await?)
            }
            Self::Xmpp { port, name } => Member::Xmpp(Xmpp::connect(*port, name, board).await?),
            Self::Matrix { base, token } => Member::Matrix(Matrix::new(base, token, board)?),
        })
    }

    /// Has the server do the work that waits for a reader: Chatterbox may put off its search index
    /// until a search.
    pub async fn demand_index(&self) -> Result<()> {
        if let Self::Chatterbox { base, account } = self {
            crate::series::probes::index_lag(base, account).await?;
        }
        Ok(())
    }
}

/// A connected client. Dropping it disconnects.
#[derive(Debug)]
pub enum Member {
    Chatterbox(Connection),
    Xmpp(Xmpp),
    Matrix(Matrix),
}

impl Member {
    /// Creates a public room, enters it, and returns its address.
    pub async fn create(&mut self, name: &str) -> Result<String> {
        match self {
            Self::Chatterbox(page) => {
                if name != EVERYONE {
                    page.room = page
                        .request(&format!(r#""t":"create","name":"{name}""#))
                        .await?;
                }
                Ok(page.room.to_string())
            }
            Self::Xmpp(client) => client.create(name).await,
            Self::Matrix(client) => client.create(name).await,
        }
    }

    pub async fn join(&mut self, room: &str) -> Result<()> {
        match self {
            Self::Chatterbox(page) => {
                if room != page.room.to_string() {
                    page.room = page
                        .request(&format!(r#""t":"join","room":{room}"#))
                        .await?;
                }
                Ok(())
            }
            Self::Xmpp(client) => client.join(room).await,
            Self::Matrix(client) => client.join(room).await,
        }
    }

    /// Begins to receive messages. It is called when the room is complete, because a client of Matrix
    /// would make a request for each user who joins.
    pub async fn listen(&mut self) -> Result<()> {
        match self {
            Self::Chatterbox(_) => Ok(()),
            Self::Xmpp(client) => client.listen(),
            Self::Matrix(client) => client.listen().await,
        }
    }

    /// Sends a text into the room. It must contain nothing that JSON or XML would escape.
    pub async fn send(&mut self, text: &str) -> Result<()> {
        match self {
            Self::Chatterbox(page) => page.send(text).await,
            Self::Xmpp(client) => client.send(text).await,
            Self::Matrix(client) => client.send(text).await,
        }
    }

    /// Marks each further message as read, and counts the markers that the server has confirmed.
    pub async fn keep_marking(&self, confirmed: &AtomicU64) -> Result<Infallible> {
        match self {
            Self::Chatterbox(page) => {
                mark_each(
                    page.latest(),
                    async |frame| page.mark_read(&frame).await,
                    confirmed,
                )
                .await
            }
            Self::Matrix(client) => {
                mark_each(
                    client.latest(),
                    async |id| client.mark_read(&id).await,
                    confirmed,
                )
                .await
            }
            Self::Xmpp(_) => bail!("XMPP has no private read markers"),
        }
    }

    /// The frames, reads or responses that the server has sent so far, without heartbeats.
    pub fn received(&self) -> Result<u64> {
        match self {
            Self::Chatterbox(page) => page.received(),
            Self::Xmpp(client) => client.received(),
            Self::Matrix(client) => client.received(),
        }
    }
}

/// Sends markers by the rules of the page: at once, but one at a time and one per interval.
async fn mark_each<T: Clone>(
    mut latest: watch::Receiver<T>,
    mark: impl AsyncFn(T) -> Result<()>,
    confirmed: &AtomicU64,
) -> Result<Infallible> {
    loop {
        latest.changed().await?;
        let next = Instant::now() + READ_INTERVAL;
        let message = latest.borrow_and_update().clone();
        mark(message).await?;
        confirmed.fetch_add(1, Ordering::Relaxed);
        sleep_until(next).await;
    }
}
