//! The events of the cluster room. They are data; the client supplies the text.

use serde::{Deserialize, Serialize};

use crate::ids::NodeId;

/// Something that happened in the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(tag = "what")]
pub enum ClusterEvent {
    /// A new leader was elected.
    #[serde(rename = "elected")]
    LeaderElected {
        node: NodeId,
        /// The new leader's ballot, as `round.node`.
        ballot: String,
        /// The version number of the voter set.
        epoch: u64,
        /// The previous leader, if known.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<NodeId>,
        /// Milliseconds from the previous leader's last activity until the new leader accepted
        /// commands.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        gap_ms: Option<u64>,
    },
    /// The leader lost contact with a voter.
    #[serde(rename = "silent")]
    VoterUnreachable {
        node: NodeId,
        /// How long the voter has been unreachable, in milliseconds.
        for_ms: u64,
    },
    /// The leader regained contact with a voter.
    #[serde(rename = "heard")]
    VoterReachable {
        node: NodeId,
        /// How long the voter was unreachable, in milliseconds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        after_ms: Option<u64>,
    },
    /// Users could not send messages for a while, and now can again.
    #[serde(rename = "outage")]
    Outage { duration_ms: u64 },
    /// The set of voters changed.
    #[serde(rename = "voters")]
    VotersChanged {
        /// The version number of the new voter set.
        epoch: u64,
        /// All voters of the new set.
        voters: Vec<NodeId>,
        added: Vec<NodeId>,
        removed: Vec<NodeId>,
    },
    /// A request or other work in a slot was skipped, because it failed in the same way on a
    /// majority of the replicas.
    #[serde(rename = "skipped")]
    StepSkipped { slot: u64 },
    /// An integrity check reports corruption in data that is identical on a majority of the
    /// replicas.
    #[serde(rename = "finding")]
    SharedFinding,
}
