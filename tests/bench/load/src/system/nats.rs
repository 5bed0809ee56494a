//! NATS: a message is a publish that a JetStream stream acknowledges.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};
use async_nats::jetstream::{self, stream};
use scenarios::ports;
use tokio::time::{Instant, sleep};

use super::peer::{self, Peer, find};
use crate::client::{Kind, SUBJECT};
use crate::limits::{POLL_INTERVAL, START_TIMEOUT};

const STREAM: &str = "BENCH";

#[derive(Debug)]
pub(super) struct Nats {
    pub(super) nodes: Vec<Peer>,
    /// Server name and URL.
    urls: Vec<(String, String)>,
    replicas: usize,
}

/// Whether this version can sync before the acknowledgement: `sync_interval` requires 2.10.
fn syncs(version: &str) -> bool {
    let mut parts = version
        .split('.')
        .filter_map(|part| part.parse::<u32>().ok());
    matches!((parts.next(), parts.next()), (Some(major), Some(minor)) if (major, minor) >= (2, 10))
}

fn version() -> Result<String> {
    let program = find("nats-server").context("nats-server is not installed")?;
    peer::version(&program)
}

pub(super) fn version_and_durability() -> Result<String> {
    let version = version()?;
    let durability = if syncs(&version) { "with" } else { "without" };
    Ok(format!("{version}, {durability} disk syncs"))
}

impl Nats {
    pub(super) async fn start(replicas: usize, root: &Path) -> Result<Self> {
        let program = find("nats-server").context("nats-server is not installed")?;
        let always = if syncs(&version()?) {
            "sync_interval: always"
        } else {
            ""
        };
        let routes: Vec<u16> = (0..replicas).map(|_| ports::free()).collect();
        let known: Vec<String> = routes
            .iter()
            .map(|port| format!("nats://127.0.0.1:{port}"))
            .collect();
        let known = known.join(", ");
        let (mut nodes, mut urls) = (Vec::new(), Vec::new());
        for (number, route) in routes.iter().enumerate() {
            let (name, port) = (format!("n{number}"), ports::free());
            let store = root.join(&name).display().to_string();
            let config = format!(
                "server_name: {name}\nlisten: 127.0.0.1:{port}\n\
                 jetstream {{ store_dir: \"{store}\"\n {always} }}\n\
                 cluster {{ name: bench\n listen: 127.0.0.1:{route}\n routes: [{known}] }}\n"
            );
            let path = root.join(format!("{name}.conf"));
            std::fs::write(&path, config)?;
            let mut command = Command::new(&program);
            command.arg("-c").arg(&path);
            nodes.push(Peer::start(command, &root.join(format!("{name}.log")))?);
            urls.push((name, format!("nats://127.0.0.1:{port}")));
        }
        Ok(Self {
            nodes,
            urls,
            replicas,
        })
    }

    /// Connects to the server that leads the stream.
    pub(super) async fn client(&self, connections: usize) -> Result<Kind> {
        let deadline = Instant::now() + START_TIMEOUT;
        let leader = loop {
            match self.stream_leader().await {
                Ok(leader) => break leader,
                Err(error) => ensure!(Instant::now() < deadline, "no stream: {error:#}"),
            }
            sleep(POLL_INTERVAL).await;
        };
        let url = self.urls.iter().find(|(name, _)| *name == leader);
        let (_, url) = url.with_context(|| format!("{leader} leads but is unknown"))?;
        let mut contexts = Vec::new();
        for _ in 0..connections {
            contexts.push(jetstream::new(async_nats::connect(url).await?));
        }
        Ok(Kind::Nats(contexts))
    }

    async fn stream_leader(&self) -> Result<String> {
        let context = jetstream::new(async_nats::connect(&self.urls[0].1).await?);
        let config = stream::Config {
            name: STREAM.to_owned(),
            subjects: vec![SUBJECT.to_owned()],
            num_replicas: self.replicas,
            storage: stream::StorageType::File,
            ..stream::Config::default()
        };
        let mut stream = context.get_or_create_stream(config).await?;
        let cluster = stream.info().await?.cluster.clone();
        let leader = cluster.and_then(|cluster| cluster.leader);
        match leader {
            Some(leader) if !leader.is_empty() => Ok(leader),
            _ => bail!("the stream has no leader yet"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::syncs;

    #[test]
    fn derives_sync_support_from_the_version() {
        assert!(!syncs("2.9.10"));
        assert!(syncs("2.10.0"));
        assert!(syncs("3.0.1"));
        assert!(!syncs("something else"));
    }
}
