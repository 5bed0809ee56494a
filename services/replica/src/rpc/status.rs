//! The status of a replica, for operators and other services.

use std::path::Path;
use std::time::Duration;

use paxos::status::{RoleName, Status};
use proto::v1 as pb;
use proto::v1::get_status_response::Phase;

use crate::errors::RpcError;
use crate::lifecycle::stage::{Member, Shared, Stage};
use crate::wire;

/// The status of a replica that is not a running member.
pub(crate) fn non_member(shared: &Shared) -> pb::GetStatusResponse {
    let identity = shared.identity();
    let genesis = identity
        .as_ref()
        .and_then(|identity| identity.genesis.as_ref());
    let (mut why, mut remedy) = (String::new(), "");
    let mut owner = genesis.map(|genesis| wal::Owner {
        cluster_id: genesis.cluster_id,
        node: genesis.node_id,
    });
    let phase = match shared.stage() {
        Stage::Bootstrapping(_) => Phase::Unformed,
        Stage::Starting | Stage::Member(_) => Phase::Starting,
        Stage::Restoring(reason) => {
            reason.as_ref().clone_into(&mut why);
            Phase::Restoring
        }
        Stage::Quarantined(found) => {
            why.clone_from(&found.why);
            remedy = found.remedy;
            owner = owner.or(found.owner);
            Phase::Quarantined
        }
    };
    pb::GetStatusResponse {
        cluster_id: owner
            .map(|owner| owner.cluster_id.to_string())
            .unwrap_or_default(),
        cluster_name: genesis
            .map(|genesis| genesis.cluster_name.clone())
            .unwrap_or_default(),
        node: owner.map_or(0, |owner| owner.node.0),
        disk_id: identity
            .as_ref()
            .map(|identity| identity.disk_id.to_string())
            .unwrap_or_default(),
        phase: or_stopping(shared, phase).into(),
        uptime_ms: shared.uptime_ms(),
        log_bytes: bytes_of(shared.data(), "log.db"),
        state_bytes: bytes_of(shared.data(), "state.db"),
        version: ops::version::VERSION.to_owned(),
        is_quick_build: ops::version::is_quick_build(),
        batch_version: machine::limits::BATCH_VERSION,
        zone: shared.zone.clone(),
        why,
        remedy: remedy.to_owned(),
        client_epoch: shared
            .genesis()
            .map_or(0, |genesis| genesis.client_epoch.max(1)),
        ..pb::GetStatusResponse::default()
    }
}

/// The recorded backups and the archive's health. Unlike the rest of the status, this reads the
/// database.
pub(crate) async fn backups(member: &Member) -> Result<pb::BackupStatus, RpcError> {
    let (now, now_ms) = (std::time::Instant::now(), ops::clock::now_ms());
    let reported = member.archiver.position(now);
    let read = move |reader: &mut machine::Reader| reader.backup_status(now_ms, reported);
    let (mut status, last_change) = member.reads.read(0, read).await?;
    member
        .archiver
        .complete(status.archive.as_mut(), last_change, now, now_ms);
    Ok(status)
}

/// The data that no replica has any more.
pub(crate) async fn losses(member: &Member) -> Result<pb::Losses, RpcError> {
    let files = member.files.lost_files();
    let read = move |reader: &mut machine::Reader| {
        Ok(pb::Losses {
            state: reader.losses()?,
            last_ms: reader.last_loss_ms(ops::clock::now_ms())?,
            files: reader.describe_files(&files)?,
        })
    };
    member.reads.read(0, read).await
}

/// The status of a member, as of this call.
pub(crate) async fn member(shared: &Shared, member: &Member) -> pb::GetStatusResponse {
    let status = member.driver.status_now().await;
    let configuration = &status.configuration;
    let files = member.files.progress();
    let vitals = member.signals.vitals.report();
    pb::GetStatusResponse {
        cluster_id: member.cluster.cluster_id.to_string(),
        cluster_name: member.cluster.cluster_name.clone(),
        shard: member.cluster.shard,
        node: status.node.0,
        disk_id: member.cluster.disk_id.to_string(),
        phase: or_stopping(shared, Phase::Member).into(),
        role: role(&status).to_owned(),
        ballot: wire::ballot(status.promised),
        leader: status.leader.map_or(0, |node| node.0),
        epoch: configuration.epoch.0,
        voters: configuration.voters.iter().map(|node| node.0).collect(),
        decided: status.decided.0,
        applied: member.signals.applied().0,
        chain: status.chain.0.to_vec(),
        undecided_slots: status.undecided_slots,
        quorum_connected: status.quorum_connected,
        peers: peers(member, &status),
        uptime_ms: shared.uptime_ms(),
        log_bytes: bytes_of(shared.data(), "log.db"),
        state_bytes: bytes_of(shared.data(), "state.db"),
        commit_latency_us: member.signals.commit_us(),
        version: ops::version::VERSION.to_owned(),
        is_quick_build: ops::version::is_quick_build(),
        batch_version: machine::limits::BATCH_VERSION,
        learners: learners(member, &status),
        voter: status.is_voter,
        admitted: status.admitted,
        damaged_slots: status.damaged_slots,
        no_space: status.no_space,
        compacted_to: status.compacted_to.0,
        why: String::new(),
        remedy: String::new(),
        epoch_ready: status.ready,
        client_epoch: member.cluster.restore_generation(),
        trouble: member.trouble().unwrap_or_default(),
        bugs: member.findings.bugs(),
        missing_chunks: files.reported_missing(),
        unavailable_chunks: files.chunks.unavailable(),
        files_checked_to: Some(files.checked_to.map_or(0, |slot| slot.0)),
        doubtful_chunks: files.chunks.doubtful,
        lost_chunks: files.chunks.lost,
        zone: shared.zone.clone(),
        hashed_rows: member.pinned_states.hashed_rows(),
        deep_check: member.deep_check.progress(),
        disk_stalled_ms: vitals.disk_stalled.map_or(0, millis),
        last_write_ms: Some(millis(vitals.last_write.elapsed())),
        disk_slow: vitals.is_disk_slow,
        stuck_ms: vitals.stuck.map_or(0, millis),
        clock_ahead_ms: member.signals.vitals.clock_ahead_ms(),
        confirmed_ms: member.signals.clock.confirmed_ms(),
        last_interruption: member.interruptions.latest(member.now()),
        shares_files: member.files.storage.is_shared(),
        // If the free space cannot be read, assume that there is some. The log writer will report the cause.
        no_space_for_files: !member.files.space.is_left().unwrap_or(true),
    }
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

fn peers(member: &Member, status: &Status) -> Vec<pb::PeerStatus> {
    let now = member.now();
    let peer = |(node, known): (&paxos::NodeId, &paxos::PeerStatus)| pb::PeerStatus {
        node: node.0,
        address: member.directory.address_of(*node).unwrap_or_default(),
        heard: known.reachable,
        decided: known.decided.0,
        connected: member.peers.is_open(*node),
        no_space: known.no_space,
        silent_ms: match known.reachable {
            true => 0,
            false => known.last_contact.map_or(now.0, |at| now.since(at)),
        },
    };
    status.peers.iter().map(peer).collect()
}

fn learners(member: &Member, status: &Status) -> Vec<pb::LearnerStatus> {
    let now = member.now();
    let learner =
        |(node, known): (&paxos::NodeId, &paxos::status::LearnerStatus)| pb::LearnerStatus {
            node: node.0,
            address: member.directory.address_of(*node).unwrap_or_default(),
            decided: known.decided.0,
            last_heard_ms: now.since(known.last_contact),
        };
    status.learners.iter().map(learner).collect()
}

fn or_stopping(shared: &Shared, otherwise: Phase) -> Phase {
    if shared.stopping.is_cancelled() {
        Phase::Stopping
    } else {
        otherwise
    }
}

/// The role that `chatterbox status` shows. A node without a vote is a learner.
const fn role(status: &Status) -> &'static str {
    match status.role {
        _ if !status.is_voter => "learner",
        RoleName::Follower => "follower",
        RoleName::Candidate => "candidate",
        RoleName::Leader => "leader",
    }
}

/// The disk space of a SQLite file with its write-ahead log.
pub(crate) fn bytes_of(data: &Path, name: &str) -> u64 {
    let size = |name: &str| machine::occupied_bytes(&data.join(name));
    size(name) + size(&format!("{name}-wal"))
}

#[cfg(test)]
pub(crate) mod tests {
    use std::collections::BTreeSet;

    use super::{RoleName, Status};
    use paxos::Core;
    use paxos::config::Configuration;
    use paxos::ids::{Millis, NodeId};
    use paxos::restored::{Options, Restored};

    /// The status of a new node 1 of three.
    pub(crate) fn status() -> Status {
        let voters: BTreeSet<NodeId> = (1..=3).map(NodeId).collect();
        let options = Options {
            node: NodeId(1),
            configuration: Configuration::first(voters),
            seed: 1,
        };
        Core::new(options, Restored::empty(), Millis(0)).status()
    }

    #[test]
    fn reports_a_node_without_a_vote_as_learner() {
        let mut status = status();
        assert_eq!(super::role(&status), "follower");
        status.role = RoleName::Leader;
        assert_eq!(super::role(&status), "leader");
        status.is_voter = false;
        assert_eq!(super::role(&status), "learner");
    }
}
