//! The events of the room `cluster`: elections, unreachable voters, outages, changes of the voters. On
//! the wire such an event is a `Notice`.
//!
//! The leader proposes them as `PostNotice` commands; a `Seal` adds one automatically. Every
//! account is in the room without a row in `members`, and no account can write there.
//!
//! Must hold:
//!
//! - **An event depends on the log alone.** What a leader measured (which node, for how long) is in
//!   its command, like a timestamp. Nothing is measured here.
//! - **Each incident is reported once.** The cid follows from the content ([`command`]), and no
//!   other cid is accepted, so a second report is a duplicate. An election has one event per
//!   ballot. A node alternates between unreachable and reachable, however many leaders report it:
//!   see the table `watched`.
//! - **The room begins with the first reported election or skipped step** (skipped.rs). Until
//!   then a `Seal` emits no event, and the name `cluster` is free.
//! - **No event causes another one.** Nothing is proposed here.
//!
//! Tests: tests/suite/features/cluster/events.rs, and below.

use std::collections::BTreeSet;

use paxos::config::Configuration;
use paxos::ids::{NodeId, Slot};
use paxos::limits::VOTERS_MAX;
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::notice::Kind;
use proto::v1::{
    AuditAction, Command, NodeHeard, NodeSilent, Notice, PostNotice, VotersChanged, room_event,
};
use rusqlite::{Connection, params};
use sha2::{Digest as _, Sha256};

use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind::{self, CLUSTER_NAME, CLUSTER_NAME_FOLDED};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The command with which a leader reports an event.
#[must_use]
pub fn command(kind: Kind) -> Command {
    let event = Notice { kind: Some(kind) };
    Command {
        cid: event_cid(&event).to_vec().into(),
        author: UserId::REPLICAS.0,
        body: Some(Body::PostNotice(PostNotice {
            notice: Some(event),
        })),
        ..Command::default()
    }
}

/// Identifies an event: an election by its ballot, others by their whole content.
fn event_cid(event: &Notice) -> [u8; limits::CID_BYTES] {
    let mut hash = Sha256::new();
    hash.update(b"chatterbox notice");
    match &event.kind {
        Some(Kind::Elected(elected)) => {
            for number in [elected.epoch, elected.round, elected.node] {
                hash.update(number.to_be_bytes());
            }
        }
        _ => hash.update(event.encode_to_vec()),
    }
    let digest: [u8; 32] = hash.finalize().into();
    let mut cid = [0; limits::CID_BYTES];
    cid.copy_from_slice(&digest[..limits::CID_BYTES]);
    // Make it a version 8 UUID (RFC 9562), whose content is up to us. Clients use version 7.
    cid[6] = cid[6] & 0x0f | 0x80;
    cid[8] = cid[8] & 0x3f | 0x80;
    cid
}

impl Context<'_> {
    /// Emits the event that a leader reports, unless it is outdated.
    pub(crate) fn post_cluster_event(
        &mut self,
        author: UserId,
        command_cid: &[u8],
        command: PostNotice,
    ) -> Result<Answer, CommandError> {
        let invalid = CommandError::Refused(CommandRefusal::ClusterEventInvalid);
        let Some(event) = command.notice else {
            return Err(invalid);
        };
        if author != UserId::REPLICAS || event_cid(&event) != command_cid || !is_valid(&event) {
            return Err(invalid);
        }
        let is_new = match &event.kind {
            Some(Kind::Elected(elected)) => {
                self.create_cluster_room()?;
                self.watch_initial_voters(&elected.voters)?;
                true
            }
            Some(Kind::Silent(silent)) => self.record_unreachable(silent)?,
            Some(Kind::Heard(heard)) => self.record_reachable(heard)?,
            Some(Kind::Skipped(_) | Kind::Finding(_)) if !self.rules.has(Rule::BUG_EVENTS) => {
                return Err(invalid);
            }
            Some(Kind::Skipped(step)) => {
                self.require_skipped(step)?;
                false
            }
            Some(Kind::Finding(_)) => self.has_cluster_room()?,
            Some(Kind::Outage(_)) if self.rules.has(Rule::OUTAGE_EVENTS) => {
                self.has_cluster_room()?
            }
            Some(Kind::Outage(_) | Kind::Voters(_)) | None => return Err(invalid),
        };
        if is_new {
            self.emit_cluster_event(as_stored(event))?;
        }
        Ok(Answer::done())
    }

    /// Emits the change of voters that a `Seal` makes, if the room exists.
    pub(crate) fn voters_changed(&mut self, next: &Configuration) -> Result<(), StorageError> {
        if !self.has_cluster_room()? {
            return Ok(());
        }
        let before = watched(self.connection)?;
        let before: BTreeSet<NodeId> = before.into_iter().map(|(node, _)| node).collect();
        let numbers = |nodes: &mut dyn Iterator<Item = &NodeId>| nodes.map(|node| node.0).collect();
        let changed = VotersChanged {
            epoch: next.epoch.0,
            voters: numbers(&mut next.voters.iter()),
            added: numbers(&mut next.voters.difference(&before)),
            removed: numbers(&mut before.difference(&next.voters)),
        };
        for (number, node) in changed.removed.iter().enumerate() {
            self.record_replica(number, AuditAction::ReplicaRemoved, *node)?;
            self.connection
                .run("DELETE FROM watched WHERE node = ?1", [to_sql(*node)])?;
        }
        self.watch(&changed.added)?;
        let kind = Some(Kind::Voters(changed));
        self.emit_cluster_event(Notice { kind })
    }

    pub(crate) fn has_cluster_room(&mut self) -> rusqlite::Result<bool> {
        self.cache.has_room(self.connection, RoomId::CLUSTER)
    }

    pub(super) fn create_cluster_room(&mut self) -> Result<(), StorageError> {
        if self.has_cluster_room()? {
            return Ok(());
        }
        self.connection.run(
            "INSERT INTO rooms (id, name, name_folded, kind, topic, archived, created_by,
                                created_slot, created_ms, head, messages, members)
             VALUES (?1, ?2, ?3, ?4, '', 0, 0, ?5, ?6, 0, 0, 0)",
            params![
                RoomId::CLUSTER,
                CLUSTER_NAME,
                CLUSTER_NAME_FOLDED,
                room_kind::SYSTEM,
                to_sql(self.slot.0),
                to_sql(self.timestamp.0)
            ],
        )?;
        Ok(())
    }

    /// Stores the voters from the first election report. After that, each `Seal` updates them.
    fn watch_initial_voters(&self, voters: &[u64]) -> rusqlite::Result<()> {
        if watched(self.connection)?.is_empty() {
            self.watch(voters)?;
        }
        Ok(())
    }

    fn watch(&self, nodes: &[u64]) -> rusqlite::Result<()> {
        for node in nodes {
            self.connection.run(
                "INSERT INTO watched (node, silent_slot) VALUES (?1, 0)",
                [to_sql(*node)],
            )?;
        }
        Ok(())
    }

    /// Marks the node as unreachable. Returns whether it was reachable until now.
    fn record_unreachable(&self, silent: &NodeSilent) -> rusqlite::Result<bool> {
        let changed = self
            .connection
            .prepare_cached(
                "UPDATE watched SET silent_slot = ?2 WHERE node = ?1 AND silent_slot = 0",
            )?
            .execute([to_sql(silent.node), to_sql(self.slot.0)])?;
        Ok(changed == 1)
    }

    /// Marks the node as reachable, if it was reported as unreachable at `heard.silent_slot`.
    /// Returns whether it was.
    fn record_reachable(&self, heard: &NodeHeard) -> rusqlite::Result<bool> {
        let changed = self
            .connection
            .prepare_cached(
                "UPDATE watched SET silent_slot = 0 WHERE node = ?1 AND silent_slot = ?2",
            )?
            .execute([to_sql(heard.node), to_sql(heard.silent_slot)])?;
        Ok(changed == 1)
    }

    pub(super) fn emit_cluster_event(&mut self, event: Notice) -> Result<(), StorageError> {
        let kind = room_event::Kind::Notice(event);
        self.emit_room_event(RoomId::CLUSTER, UserId(0), kind)?;
        Ok(())
    }
}

/// Stores an outage as a `Heard` event with a flag.
fn as_stored(event: Notice) -> Notice {
    let Some(Kind::Outage(outage)) = event.kind else {
        return event;
    };
    let kind = Some(Kind::Heard(NodeHeard {
        node: outage.leader,
        silent_slot: 0,
        after_ms: outage.duration_ms,
        ends_outage: true,
    }));
    Notice { kind }
}

/// Whether a correct leader could have sent this event.
fn is_valid(event: &Notice) -> bool {
    match &event.kind {
        Some(Kind::Elected(elected)) => {
            let voters = &elected.voters;
            (1..=VOTERS_MAX).contains(&voters.len())
                && voters.is_sorted_by(|a, b| a < b)
                && voters.contains(&elected.node)
        }
        Some(Kind::Heard(heard)) => heard.silent_slot > 0,
        Some(Kind::Outage(outage)) => outage.duration_ms > 0,
        Some(Kind::Silent(_) | Kind::Skipped(_) | Kind::Finding(_)) => true,
        Some(Kind::Voters(_)) | None => false,
    }
}

/// The voters, each with the slot at which it was reported as unreachable, or `None` if it is
/// reachable.
pub(crate) fn watched(connection: &Connection) -> rusqlite::Result<Vec<(NodeId, Option<Slot>)>> {
    connection.rows(
        "SELECT node, silent_slot FROM watched ORDER BY node",
        [],
        |row| {
            let silent = Slot(from_sql(row.get(1)?));
            let silent = (silent > Slot::GENESIS).then_some(silent);
            Ok((NodeId(from_sql(row.get(0)?)), silent))
        },
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use proto::v1::LeaderElected;

    fn all() -> [Kind; 4] {
        [
            Kind::Elected(LeaderElected {
                epoch: 2,
                round: 7,
                node: 3,
                previous: 1,
                gap_ms: 380,
                voters: vec![2, 3, 1030],
            }),
            Kind::Silent(NodeSilent {
                node: 1,
                for_ms: 2_000,
            }),
            Kind::Heard(NodeHeard {
                node: 1,
                silent_slot: 90,
                after_ms: 0,
                ends_outage: false,
            }),
            Kind::Voters(VotersChanged {
                epoch: 3,
                voters: vec![2, 3],
                added: Vec::new(),
                removed: vec![u64::MAX],
            }),
        ]
    }

    /// Property: an election is identified by its ballot, other events by their content. No cid can
    /// equal a client's, which has version 7.
    #[test]
    fn derives_the_cid_from_the_event() {
        let cids: BTreeSet<_> = all().map(|kind| command(kind).cid).into_iter().collect();
        assert_eq!(cids.len(), all().len());
        assert!(cids.iter().all(|cid| cid[6] >> 4 == 8));
        let [Kind::Elected(elected), ..] = all() else {
            unreachable!("the first one")
        };
        let longer = LeaderElected {
            gap_ms: 500,
            ..elected.clone()
        };
        let next = LeaderElected {
            round: 8,
            ..elected.clone()
        };
        let [elected, longer, next] = [elected, longer, next].map(Kind::Elected).map(command);
        assert_eq!(elected.cid, longer.cid);
        assert_ne!(elected.cid, next.cid);
    }
}
