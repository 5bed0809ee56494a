//! A user of any chat server, who is in one room.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Result, bail, ensure};
use scenarios::client::GENERAL;
use serde_json::Value;
use tokio::time::{Instant, sleep, sleep_until};
use wire::Account;

use super::web::Connection;
use super::xmpp::{self, Xmpp};
use crate::board::Board;
use crate::limits::{CHAT_TIMEOUT, POLL_INTERVAL, READ_INTERVAL, START_TIMEOUT};
use crate::system::System;

/// The name of a room for all users. In Chatterbox it exists, and every account is in it.
pub const EVERYONE: &str = "general";

/// What a user needs to connect.
#[derive(Debug)]
pub enum Login {
    Chatterbox { base: String, account: Account },
    Xmpp { port: u16, name: String },
}

impl Login {
    /// Creates an account at the server on this port of loopback.
    pub async fn sign_up(system: System, port: u16, name: String) -> Result<Self> {
        let base = format!("http://127.0.0.1:{port}");
        Ok(match system {
            System::Chatterbox => {
                let bases = std::slice::from_ref(&base);
                let account = Account::sign_up(bases, &name, CHAT_TIMEOUT).await?;
                Self::Chatterbox { base, account }
            }
            System::Ejabberd => {
                xmpp::register(port, &name).await?;
                Self::Xmpp { port, name }
            }
            System::Etcd | System::Nats => bail!("{} is not a chat server", system.name()),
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
        })
    }

    /// Has the server do the work that waits for a reader: Chatterbox may put off its search index
    /// until a search.
    pub async fn demand_index(&self) -> Result<()> {
        let Self::Chatterbox { base, account } = self else {
            return Ok(());
        };
        let (http, began) = (reqwest::Client::new(), Instant::now());
        let url = format!("{base}/api/v1/search?q=0");
        loop {
            let answer: Value = serde_json::from_slice(&account.get(&http, &url).await?)?;
            if answer["lags"] == false {
                return Ok(());
            }
            ensure!(began.elapsed() < START_TIMEOUT, "the search index lags");
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// A connected client. Dropping it disconnects.
#[derive(Debug)]
pub enum Member {
    Chatterbox(Connection),
    Xmpp(Xmpp),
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
        }
    }

    /// Begins to receive messages, after the user has joined the room.
    pub fn listen(&mut self) -> Result<()> {
        match self {
            Self::Chatterbox(_) => Ok(()),
            Self::Xmpp(client) => client.listen(),
        }
    }

    /// Sends a text into the room. It must contain nothing that JSON or XML would escape.
    pub async fn send(&mut self, text: &str) -> Result<()> {
        match self {
            Self::Chatterbox(page) => page.send(text).await,
            Self::Xmpp(client) => client.send(text).await,
        }
    }

    /// Marks each further message as read, and counts the markers that the server has confirmed. Like the
    /// web app, it sends a marker at once, but at most one per interval.
    pub async fn keep_marking(&self, confirmed: &AtomicU64) -> Result<Infallible> {
        let socket = self.web_socket()?;
        let mut latest = socket.latest();
        loop {
            latest.changed().await?;
            let next = Instant::now() + READ_INTERVAL;
            let frame = latest.borrow_and_update().clone();
            socket.mark_read(&frame).await?;
            confirmed.fetch_add(1, Ordering::Relaxed);
            sleep_until(next).await;
        }
    }

    /// The frames that the server has sent so far, without heartbeats.
    pub fn received(&self) -> Result<u64> {
        self.web_socket()?.received()
    }

    fn web_socket(&self) -> Result<&Connection> {
        match self {
            Self::Chatterbox(socket) => Ok(socket),
            Self::Xmpp(_) => bail!("this workload needs Chatterbox"),
        }
    }
}
