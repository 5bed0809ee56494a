//! The state of the cluster, as clients see it.

use serde::{Deserialize, Serialize};

use crate::ids::{NodeId, Slot};

/// The role of a replica, as far as this gateway knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// The replica orders all commands.
    Leader,
    /// The replica follows a leader or is waiting for one.
    Follower,
    /// The replica is trying to become the leader.
    Candidate,
    /// The replica does not respond to this gateway.
    Unreachable,
}

/// Why the cluster cannot rely on a replica that responds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ReplicaProblem {
    /// Its disk does not complete writes.
    DiskStalled,
    /// Its disk is nearly full.
    DiskFull,
    /// It has lost contact with a running voter, or receives no new entries.
    Network,
    /// Its data is being restored or repaired, or it is quarantined.
    Data,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Replica {
    pub node: NodeId,
    /// The replica's display name, such as `r1`.
    pub name: String,
    pub role: Role,
    /// The ballot that the replica has promised, as `round.node`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ballot: Option<String>,
    /// The highest slot that the replica knows to be decided.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub decided: Option<Slot>,
    /// The last slot that the replica has applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<Slot>,
    /// How many slots the replica is behind the cluster's highest decided slot.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lag: Option<u64>,
    /// The replica's uptime in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub uptime_ms: Option<u64>,
    /// The size of the replica's log on disk.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log_bytes: Option<u64>,
    /// The smoothed disk latency of log writes, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub disk_us: Option<u64>,
    /// The membership service has not heard from the replica.
    pub suspected: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<ReplicaProblem>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Cluster {
    /// The name that the operator gave the cluster.
    pub cluster: String,
    /// The number of the Paxos group.
    pub shard: u32,
    /// Whether a leader can reach a majority and decides this gateway's commands.
    pub quorum: bool,
    /// So many disks are nearly full that new messages are rejected.
    #[serde(default)]
    pub read_only: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub leader: Option<NodeId>,
    /// The number of voters.
    pub voters: u32,
    /// The number of voters that respond to this gateway and whose disk is not stalled.
    pub up: u32,
    /// How many more voters can fail without stopping the cluster.
    #[serde(default)]
    pub may_fail: u32,
    /// The version number of the current voter set.
    pub epoch: u64,
    /// Sorted by node.
    pub replicas: Vec<Replica>,
    /// Whether this gateway can reach the membership service.
    pub membership: bool,
    pub gateway: String,
    /// Fault injection is enabled: owners and admins can break replicas on purpose.
    #[serde(default)]
    pub demo: bool,
}

/// How urgent a problem is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProblemLevel {
    /// Users are affected now.
    Outage,
    /// Something has failed, or is about to.
    Warning,
    /// Nothing has failed, but one failure would lose data.
    Risk,
}

/// A problem of the cluster, as `chatterbox status` lists it. The texts are in English.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Problem {
    /// Stays the same while the problem lasts, such as `server-down:chat-2`.
    pub id: String,
    pub level: ProblemLevel,
    pub message: String,
    /// What an operator should do. Commands are in backticks.
    pub remedy: String,
}

/// Response to `GET /api/v1/problems`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProblemsAnswer {
    /// The most urgent first.
    pub problems: Vec<Problem>,
}
