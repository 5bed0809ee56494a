//! Reads the audit log for admins.

use proto::v1::{AuditAction, AuditEntry, AuditRecord};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{NO_ONE, UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::roles::Role;
use crate::permissions::{Read, reader_role};
use crate::shared::reader::{Reader, View};
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

impl Reader {
    /// The entries with ids below `before`, newest first; 0 starts at the newest. `None` if `caller` may not
    /// see them.
    pub fn audit(
        &mut self,
        caller: UserId,
        before: u64,
        limit: usize,
    ) -> Result<View<Option<Vec<AuditEntry>>>, Error> {
        self.read(|connection| {
            if reader_role(connection, caller, Read::Audit)?.is_none() {
                return Ok(None);
            }
            let before = if before == 0 {
                i64::MAX
            } else {
                to_sql_saturating(before)
            };
            let limit = limit.min(limits::AUDIT_LISTED_MAX) as i64;
            entries_before(connection, caller, before, limit).map(Some)
        })
    }
}

pub(super) fn entries_before(
    connection: &Connection,
    caller: UserId,
    before: i64,
    limit: i64,
) -> Result<Vec<AuditEntry>, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT e.id, e.at_ms, e.author, ifnull(a.name, ''), e.record
         FROM audit e LEFT JOIN accounts a ON a.id = e.author
         WHERE e.id < ?1 ORDER BY e.id DESC",
    )?;
    let is_owner = reader_role(connection, caller, Read::Audit)? == Some(Role::Owner);
    let mut rows = statement.query([before])?;
    let mut entries = Vec::new();
    while (entries.len() as i64) < limit
        && let Some(row) = rows.next()?
    {
        let mut record: AuditRecord = encoded::decode(row.get_ref(4)?)?;
        let is_hold = matches!(
            record.action(),
            AuditAction::LegalHoldPlaced | AuditAction::LegalHoldLifted
        );
        // Only owners and operators may learn who is on hold or whose messages were exported, because it could be
        // the admin who asks.
        let is_admin = !is_owner && caller != NO_ONE;
        if is_admin && is_hold && record.user != 0 {
            continue;
        }
        if is_admin && record.action() == AuditAction::MessagesSelected {
            record.detail.clear();
        }
        let mut entry = AuditEntry {
            id: from_sql(row.get(0)?),
            timestamp_ms: from_sql(row.get(1)?),
            author: from_sql(row.get(2)?),
            author_name: row.get(3)?,
            ..AuditEntry::default()
        };
        let is_oversight = matches!(
            record.action(),
            AuditAction::GuestAdded
                | AuditAction::ManagerAppointed
                | AuditAction::ManagerDismissed
                | AuditAction::RoomRenamed
                | AuditAction::RoomArchived
                | AuditAction::RoomReopened
        );
        name_subjects(
            connection,
            caller,
            is_owner && (is_hold || is_oversight),
            &mut entry,
            &record,
        )?;
        entry.record = Some(record);
        entries.push(entry);
    }
    Ok(entries)
}

/// Adds the user and room names to an entry, hiding private rooms that the caller is not in.
/// `names_any_room` shows those rooms too. It is set when an owner reads about a legal hold,
/// a guest or a room's management, because an owner can list those rooms anyway.
fn name_subjects(
    connection: &Connection,
    caller: UserId,
    names_any_room: bool,
    entry: &mut AuditEntry,
    record: &AuditRecord,
) -> rusqlite::Result<()> {
    (entry.user_name, entry.room_name) = connection.row(
        "SELECT ifnull((SELECT name FROM accounts WHERE id = ?1), ''),
                ifnull((SELECT name FROM rooms r WHERE r.id = ?2 AND r.name_folded NOT LIKE '+!%'
                          AND (r.kind = 1 OR ?4 OR EXISTS
                            (SELECT 1 FROM members WHERE room = ?2 AND user = ?3))), '')",
        params![
            to_sql(record.user),
            to_sql(record.room),
            caller,
            names_any_room
        ],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    for user in record.added.iter().chain(&record.removed) {
        let query = "SELECT name FROM accounts WHERE id = ?1";
        let name = connection.find_value(query, [to_sql(*user)])?;
        entry.names.insert(*user, name.unwrap_or_default());
    }
    Ok(())
}
