//! The state of the cluster, as clients see it.

use serde::{Deserialize, Serialize};

use crate::ids::{NodeId, Slot};

/// The role of a replica, as far as this gateway knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// It orders all commands.
    Leader,
    /// It follows a leader, or waits for one.
    Follower,
    /// It is trying to become the leader.
    Candidate,
    /// It does not answer this gateway.
    Unreachable,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Replica {
    pub node: NodeId,
    /// Its display name, such as `r1`.
    pub name: String,
    pub role: Role,
    /// The ballot that it has promised, as `round.node`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ballot: Option<String>,
    /// The highest slot that it knows to be decided.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub decided: Option<Slot>,
    /// The last slot that its state machine has applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<Slot>,
    /// How many slots it is behind the highest decided slot that any replica knows.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lag: Option<u64>,
    /// Milliseconds since its process started.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub uptime_ms: Option<u64>,
    /// Size of its log on disk.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log_bytes: Option<u64>,
    /// Microseconds that its disk takes for a write to the log, smoothed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub disk_us: Option<u64>,
    /// The membership service has not heard from it.
    pub suspected: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Cluster {
    /// The name that the operator gave the cluster.
    pub cluster: String,
    /// The number of the Paxos group.
    pub shard: u32,
    /// Messages can be committed: a leader reaches a majority.
    pub quorum: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub leader: Option<NodeId>,
    /// The number of voters.
    pub voters: u32,
    /// The number of voters that answer this gateway.
    pub up: u32,
    /// The number of the current set of voters.
    pub epoch: u64,
    /// Sorted by node.
    pub replicas: Vec<Replica>,
    /// The membership service answers this gateway.
    pub membership: bool,
    pub gateway: String,
    /// Fault injection is enabled: owners and admins can break replicas on purpose.
    #[serde(default)]
    pub demo: bool,
}
