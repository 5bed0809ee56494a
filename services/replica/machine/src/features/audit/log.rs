//! The audit log: who changed accounts, rights and integrations, and from where.
//!
//! Must hold: an entry is written in the same transaction as its change. Each new entry deletes
//! some entries that are older than a year. Tests: tests/suite/features/audit.rs.

use prost::Message as _;
use proto::v1::{AuditAction, AuditRecord};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::applied::Applied;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{EventId, NO_ONE, RoomId, UserId, from_sql, to_sql};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::clock::{self, Corrections};
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// Adds the current command's audit entry. It replaces any entry that a nested command has written.
    pub(crate) fn record(
        &self,
        author: UserId,
        action: AuditAction,
        about: AuditRecord,
    ) -> Result<(), StorageError> {
        self.record_numbered(0, author, action, about)
    }

    /// Records that a replica, which stores all data, has joined the cluster or is no longer a voter.
    pub(crate) fn record_replica(
        &self,
        number: usize,
        action: AuditAction,
        node: u64,
    ) -> Result<(), StorageError> {
        if !self.rules.has(Rule::AUDITED_COPIES) {
            return Ok(());
        }
        let about = AuditRecord {
            by_operator: true,
            detail: format!("r{node}"),
            ..AuditRecord::default()
        };
        self.record_numbered(number, NO_ONE, action, about)
    }

    /// Adds one of several audit entries for the current command. `number` must be below
    /// [`limits::COMMAND_EFFECTS_MAX`], so that the entry's id stays within the slot's range of ids.
    pub(crate) fn record_numbered(
        &self,
        number: usize,
        author: UserId,
        action: AuditAction,
        about: AuditRecord,
    ) -> Result<(), StorageError> {
        if !self.rules.has(Rule::AUDIT_LOG) {
            return Ok(());
        }
        let record = AuditRecord {
            action: action.into(),
            address: self.address.clone(),
            ..about
        };
        let ordinal = number * paxos::limits::BATCH_COMMANDS_MAX + self.index;
        let id = EventId::new(self.slot, ordinal as u64);
        let id = id.ok_or(Error::Unnumberable { slot: self.slot })?;
        self.connection.run(
            "INSERT OR REPLACE INTO audit (id, at_ms, author, record) VALUES (?1, ?2, ?3, ?4)",
            params![
                id.to_sql(),
                to_sql(self.timestamp.0),
                author,
                record.encode_to_vec()
            ],
        )?;
        self.delete_old_records()
    }

    /// Whether the newest entries have this action of the author, from the same address and the last few minutes.
    pub(crate) fn has_just_recorded(
        &self,
        author: UserId,
        action: AuditAction,
    ) -> Result<bool, StorageError> {
        let newest: Vec<(i64, i64, Vec<u8>)> = self.connection.rows(
            "SELECT author, at_ms, record FROM audit ORDER BY id DESC LIMIT 20",
            [],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
        )?;
        Ok(newest.iter().any(|(by, at_ms, record)| {
            from_sql(*by) == author.0
                && self.timestamp.0.abs_diff(from_sql(*at_ms)) < limits::AUDIT_REPEAT_MS
                && AuditRecord::decode(&record[..])
                    .is_ok_and(|one| one.action() == action && one.address == self.address)
        }))
    }

    fn delete_old_records(&self) -> Result<(), StorageError> {
        let kept_from = self.confirmed_ms.saturating_sub(limits::AUDIT_KEPT_MS);
        let corrections = Corrections::read(self.connection)?;
        let oldest: Vec<[i64; 3]> = self.connection.rows(
            "SELECT id, id >> 16, at_ms FROM audit ORDER BY id LIMIT ?1",
            [limits::AUDIT_DELETED_PER_ENTRY],
            |row| Ok([row.get(0)?, row.get(1)?, row.get(2)?]),
        )?;
        for [id, slot, at_ms] in oldest {
            if corrections.apply(from_sql(slot), from_sql(at_ms)) < kept_from {
                self.connection
                    .run("DELETE FROM audit WHERE id = ?1", [id])?;
            }
        }
        Ok(())
    }
}

/// Records that a new cluster was restored from the state `applied`. No command does this, so the entry takes
/// the last id of that slot, after all entries of the old cluster and before all new ones.
pub(crate) fn record_restore(
    connection: &Connection,
    applied: &Applied,
    restored_ms: u64,
) -> Result<(), StorageError> {
    let record = AuditRecord {
        action: AuditAction::ClusterRestored.into(),
        by_operator: true,
        detail: clock::read(connection)?.now_ms.to_string(),
        ..AuditRecord::default()
    };
    connection.run(
        "INSERT OR REPLACE INTO audit (id, at_ms, author, record) VALUES (?1, ?2, ?3, ?4)",
        params![
            EventId::last_of(applied.slot).to_sql(),
            to_sql(restored_ms),
            NO_ONE,
            record.encode_to_vec()
        ],
    )?;
    Ok(())
}

pub(crate) fn about(user: UserId) -> AuditRecord {
    AuditRecord {
        user: user.0,
        ..AuditRecord::default()
    }
}

pub(crate) fn in_room(room: RoomId) -> AuditRecord {
    AuditRecord {
        room: room.0,
        ..AuditRecord::default()
    }
}
