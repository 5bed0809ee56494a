//! A chat server with its users: what all loads of the chat need.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::time::timeout;

use super::text::text;
use crate::board::Board;
use crate::client::{Login, Member};
use crate::limits::{CHAT_TIMEOUT, SETUP_AT_ONCE};
use crate::proc::{Usage, usage, wait_until_idle};
use crate::system::{ChatServer, System};

pub(super) struct Team {
    pub(super) server: ChatServer,
    pub(super) logins: Vec<Login>,
    pub(super) board: Arc<Board>,
}

impl Team {
    /// Starts a server and signs up this number of users.
    pub(super) async fn start(program: &Path, system: System, users: usize) -> Result<Self> {
        let server = ChatServer::start(program, system).await?;
        let sign_up = |number| Login::sign_up(system, server.port, format!("user{number}"));
        let logins = stream::iter(0..users).map(sign_up).buffered(SETUP_AT_ONCE);
        Ok(Self {
            logins: logins.try_collect().await.context("sign up")?,
            server,
            board: Arc::new(Board::new()?),
        })
    }

    /// Connects these users in a new room. Returns them once a first message has reached all.
    pub(super) async fn room(&self, name: &str, logins: &[Login]) -> Result<Vec<Member>> {
        let connecting = stream::iter(logins).map(|login| login.connect(&self.board));
        let connected = connecting.buffered(SETUP_AT_ONCE).try_collect().await;
        let mut members: Vec<Member> = connected.context("connect")?;
        let (owner, others) = members.split_first_mut().context("a room has members")?;
        let room = owner.create(name).await.context("create a room")?;
        let joining = stream::iter(others).map(|member| member.join(&room));
        let joined = joining
            .buffer_unordered(SETUP_AT_ONCE)
            .try_collect::<()>()
            .await;
        joined.context("join a room")?;
        members.iter_mut().try_for_each(Member::listen)?;
        self.deliver(&mut members[0], logins.len()).await?;
        Ok(members)
    }

    /// Sends a message, and waits until all `members` of the room have it, the sender too.
    pub(super) async fn deliver(&self, sender: &mut Member, members: usize) -> Result<()> {
        let number = self.board.send(u32::try_from(members)?);
        let delivery = async {
            sender.send(&text(number)).await?;
            self.board.arrival(number).await;
            Ok(())
        };
        let delivered = timeout(CHAT_TIMEOUT, delivery).await;
        delivered.context("a message did not reach all members")?
    }

    pub(super) fn usage(&self) -> Usage {
        usage(&self.server.pids())
    }

    pub(super) async fn demand_index(&self) -> Result<()> {
        let login = self.logins.first().context("a team has users")?;
        login.demand_index().await
    }

    /// Waits until the server has done the work that it has put off.
    pub(super) async fn settle(&self) -> Result<()> {
        self.demand_index().await?;
        wait_until_idle(&self.server.pids()).await;
        Ok(())
    }

    /// A server whose archive is set up wrongly still delivers, and would be measured with less work.
    pub(super) async fn check_archive(&self) -> Result<()> {
        let sent = self.board.sent();
        let archived = self.server.archived().await?.unwrap_or(sent);
        ensure!(
            archived >= sent,
            "the archive has {archived} of {sent} messages"
        );
        Ok(())
    }
}
