//! Chatterbox: a message is a message in a room.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::{CreateRoom, JoinRoom, command, outcome};
use scenarios::{Cluster, ports};
use wire::Account;

use super::peer::Peer;
use crate::client::{Connection, Grpc, Kind, Stream};
use crate::limits::{REPLICAS, SETUP_AT_ONCE, START_TIMEOUT, USERS_PER_ROOM};

/// Each writes into a room of its own.
const AUTHORS: usize = 16;

/// The settings that protect a gateway, and would only slow down the generator. All clients share the
/// address of this machine.
const LIMITS: [&str; 12] = [
    "CHATTERBOX_GATEWAY_ROOMS_PER_HOUR",
    "CHATTERBOX_GATEWAY_ADDED_MEMBERS_PER_HOUR",
    "CHATTERBOX_GATEWAY_SENDS_PER_SECOND",
    "CHATTERBOX_GATEWAY_SENDS_BURST",
    "CHATTERBOX_GATEWAY_SIGN_UPS_PER_SECOND",
    "CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE",
    "CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS",
    "CHATTERBOX_GATEWAY_SOCKETS_PER_USER",
    "CHATTERBOX_GATEWAY_SOCKETS",
    "CHATTERBOX_GATEWAY_CONNECTIONS",
    "CHATTERBOX_GATEWAY_CONNECTIONS_PER_ADDRESS",
    "CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS",
];

#[derive(Debug)]
pub(super) struct Chatterbox {
    pub(super) cluster: Cluster,
}

fn raised_limits() -> [(&'static str, String); LIMITS.len()] {
    LIMITS.map(|name| (name, "1000000".to_owned()))
}

/// Starts a cluster as an operator does: with a supervisor, and with TLS between the services. Returns
/// the supervisor and the port of the gateway.
pub(super) async fn up(program: &Path, root: &Path) -> Result<(Peer, u16)> {
    let replicas = u16::try_from(REPLICAS)?;
    // The gateway and membership come first, and then the replicas.
    let port = ports::block(2 + replicas);
    let mut command = Command::new(program);
    command
        .args(["up", "--foreground", "--data"])
        .arg(root.join("data"));
    for (flag, value) in [
        ("--port", port),
        ("--base-port", port + 2),
        ("--replicas", replicas),
    ] {
        command.arg(flag).arg(value.to_string());
    }
    command.env("CHATTERBOX_TRIAL", "1");
    command.envs(raised_limits());
    let supervisor = Peer::start(command, &root.join("up.log"))?;
    Ok((supervisor.ready(port, "Ready in").await?, port))
}

impl Chatterbox {
    /// Starts the services one by one and without TLS, so that a series can reach and kill each.
    pub(super) async fn start(program: &Path, replicas: usize, root: &Path) -> Result<Self> {
        for service in ["replica", "gateway", "membership"] {
            std::os::unix::fs::symlink(program, root.join(service))?;
        }
        let limits = raised_limits();
        let mut cluster = Cluster::start_of(Some(root), replicas, &[], &limits).await?;
        // The check would read every message between two measurements.
        cluster.skip_deep_check();
        Ok(Self { cluster })
    }

    /// host:port of the current leader.
    async fn leader(&self) -> Result<String> {
        let leader = self.cluster.leader(START_TIMEOUT).await?;
        Ok(self.cluster.replicas[leader].address.clone())
    }

    /// Process ids of replicas, gateways and membership.
    #[must_use]
    pub(super) fn pids(&self) -> Vec<u32> {
        let cluster = &self.cluster;
        let replicas = cluster.replicas.iter().map(|replica| &replica.process);
        let all = replicas
            .chain(&cluster.gateways)
            .chain([&cluster.membership]);
        all.filter_map(scenarios::process::Process::id).collect()
    }

    /// Signs up this number of accounts, whose names begin with `prefix`.
    async fn accounts(&self, prefix: &str, count: usize) -> Result<Vec<Account>> {
        let bases = &self.cluster.gateway_urls;
        let made = stream::iter(0..count).map(|number| async move {
            let name = format!("{prefix}{number}");
            Account::sign_up(bases, &name, Duration::from_secs(20)).await
        });
        made.buffered(SETUP_AT_ONCE).try_collect().await
    }

    /// Creates a public room with these members.
    async fn room(&self, leader: &Stream, name: &str, members: &[Account]) -> Result<u64> {
        let owner = members.first().context("a room has members")?.user;
        let create = CreateRoom {
            name: name.to_owned(),
            private: false,
        };
        let made = leader
            .command(owner, command::Body::CreateRoom(create))
            .await?;
        let Some(outcome::Result::RoomChanged(changed)) = made.result else {
            anyhow::bail!("the room was not created: {made:?}");
        };
        let room = changed.room;
        for member in &members[1..] {
            let join = command::Body::JoinRoom(JoinRoom { room });
            leader.command(member.user, join).await?;
        }
        Ok(room)
    }

    /// Opens streams to the leader, with an account and a room for each author.
    pub(super) async fn grpc(&self, connections: usize, prefix: &str) -> Result<Kind> {
        let leader = self.leader().await?;
        let mut streams = Vec::new();
        for _ in 0..connections {
            streams.push(Stream::open(&leader).await?);
        }
        let accounts = self.accounts(prefix, AUTHORS).await?;
        let mut authors = Vec::new();
        for account in &accounts {
            let name = format!("{prefix}-{}", account.user);
            let room = self
                .room(&streams[0], &name, std::slice::from_ref(account))
                .await?;
            authors.push((account.user, room));
        }
        Ok(Kind::Grpc(Arc::new(Grpc { streams, authors })))
    }

    /// Opens a socket for each of this number of users, four per room.
    pub(super) async fn web(&self, users: usize, prefix: &str) -> Result<Kind> {
        let leader = Stream::open(&self.leader().await?).await?;
        let accounts = self.accounts(prefix, users).await?;
        let mut sockets = Vec::new();
        for (number, four) in accounts.chunks(USERS_PER_ROOM).enumerate() {
            let name = format!("{prefix}-room-{number}");
            let room = self.room(&leader, &name, four).await?;
            for account in four {
                sockets.push(
                    Connection::open(&self.cluster.gateway_urls[0], account, room, None).await?,
                );
            }
        }
        Ok(Kind::Web(sockets.into()))
    }
}
