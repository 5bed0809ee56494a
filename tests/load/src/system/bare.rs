//! Starts the nodes of the [bare log](crate::bare), which are processes of this program.

use std::path::Path;
use std::process::Command;

use anyhow::Result;
use futures_util::future;
use scenarios::ports;

use super::peer::Peer;
use crate::bare::Connection;
use crate::client::Kind;
use crate::record::Subject;

#[derive(Debug)]
pub(super) struct Bare {
    pub(super) nodes: Vec<Peer>,
    leader_port: u16,
}

pub(super) fn subject() -> Subject {
    Subject {
        system: "bare log".to_owned(),
        version: format!("bare log {}", env!("CARGO_PKG_VERSION")),
        durability: "fdatasync on a majority, and no other work".to_owned(),
    }
}

impl Bare {
    pub(super) fn start(replicas: usize, root: &Path) -> Result<Self> {
        let ports: Vec<u16> = (0..replicas).map(|_| ports::free()).collect();
        let start = |index: usize| {
            let path = root.join(index.to_string());
            let mut command = Command::new(scenarios::process::binary("load")?);
            command.arg("bare-node").arg(&path).arg(index.to_string());
            command.args(ports.iter().map(u16::to_string));
            Peer::start(command, &path.with_extension("log"))
        };
        Ok(Self {
            nodes: (0..replicas).map(start).collect::<Result<_>>()?,
            leader_port: ports[0],
        })
    }

    pub(super) async fn client(&self, connections: usize) -> Result<Kind> {
        let opening = (0..connections).map(|_| Connection::open(self.leader_port));
        Ok(Kind::Bare(future::try_join_all(opening).await?.into()))
    }
}
