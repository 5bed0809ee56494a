//! Everything between the gateway and the replicas: which one leads, commands on their way to it,
//! reads, and the followed log.

// The connections, and the state of the cluster.
pub(crate) mod channels;
pub(crate) mod cluster;

// Commands.
pub(crate) mod router;

// Reads, which are never older than what clients have already seen.
pub(crate) mod reads;
pub(crate) mod seen;

// The log, which brings all events.
pub(crate) mod tail;

/// What a feature needs of the replicas. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Replicas {
    /// Reads from whichever replica is recent enough.
    pub(crate) reads: reads::Reads,
    /// Submits commands to the leader and returns their outcomes.
    pub(crate) router: router::Router,
    /// The current view of the replicas.
    pub(crate) cluster: cluster::Cluster,
}
