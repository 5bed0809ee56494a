//! The events of the cluster room. They are data; the client supplies the text.

use serde::{Deserialize, Serialize};

use crate::ids::NodeId;

/// Something that happened in the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "what")]
pub enum ClusterEvent {
    /// A new leader was elected.
    #[serde(rename = "elected")]
    LeaderElected {
        node: NodeId,
        /// Its ballot, as `round.node`.
        ballot: String,
        /// The number of the set of voters.
        epoch: u64,
        /// The leader before it, if known.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<NodeId>,
        /// Milliseconds from the last sign of the previous leader until this one accepted commands.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        gap_ms: Option<u64>,
    },
    /// The leader does not hear from a voter.
    #[serde(rename = "silent")]
    VoterUnreachable {
        node: NodeId,
        /// How long already, in milliseconds.
        for_ms: u64,
    },
    /// The leader hears from a voter again.
    #[serde(rename = "heard")]
    VoterReachable {
        node: NodeId,
        /// How long the voter was unreachable, in milliseconds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        after_ms: Option<u64>,
    },
    /// The set of voters changed.
    #[serde(rename = "voters")]
    VotersChanged {
        /// The number of the new set.
        epoch: u64,
        /// All voters of the new set.
        voters: Vec<NodeId>,
        added: Vec<NodeId>,
        removed: Vec<NodeId>,
    },
    /// A request, or other work for a slot, failed alike on a majority and was left out.
    #[serde(rename = "skipped")]
    StepSkipped { slot: u64 },
    /// A check reports damage in data that a majority has alike.
    #[serde(rename = "finding")]
    SharedFinding,
}
