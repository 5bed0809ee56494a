//! Reads the outline for an import or export: all users, rooms and custom emoji as of one slot.

use std::collections::BTreeSet;

use proto::v1::{ImportedKey, Outline, OutlineEmoji, OutlinePerson, OutlineRoom};
use rusqlite::Connection;

use crate::features::accounts::erased::Erased;
use crate::features::accounts::profiles;
use crate::features::bots::imported::token_issuers;
use crate::features::credentials::{addresses, identities};
use crate::features::settings;
use crate::features::transfer::local_changes;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::room_kind;
use crate::shared::holds;
use crate::storage::import_keys::Imported;
use crate::storage::schema;
use crate::storage::sql::Sql as _;
use crate::storage::{active_rules, clock};

pub(super) fn read(connection: &Connection, key_prefix: &str) -> Result<Outline, StorageError> {
    let applied = schema::read_applied(connection)?;
    let now_ms = clock::read(connection)?.now_ms;
    let emoji = connection.rows("SELECT name, file FROM emoji ORDER BY name", [], |row| {
        Ok(OutlineEmoji {
            name: row.get(0)?,
            file: from_sql(row.get(1)?),
        })
    })?;
    let keys = connection.rows(
        "SELECT source_key, id, name, kind FROM imported_names
         WHERE ?1 <> '' AND source_key > ?1 AND source_key < ?1 || char(1114111) ORDER BY source_key",
        [key_prefix],
        |row| {
            let kind: i64 = row.get(3)?;
            let created_account = kind == Imported::NewAccount as i64;
            Ok(ImportedKey {
                key: row.get(0)?,
                id: from_sql(row.get(1)?),
                name: row.get(2)?,
                is_account: created_account || kind == Imported::KnownAccount as i64,
                created_account,
            })
        },
    )?;
    Ok(Outline {
        slot: applied.slot.0,
        at_ms: now_ms,
        team: settings::rows::read(connection)?.team,
        people: people(connection, now_ms)?,
        rooms: rooms(connection)?,
        emoji,
        keys,
        local_changes: (!key_prefix.is_empty())
            .then(|| local_changes::accounts(connection))
            .transpose()?,
        joined_rooms: Vec::new(),
    })
}

fn people(connection: &Connection, now_ms: u64) -> Result<Vec<OutlinePerson>, StorageError> {
    let query = "SELECT id FROM imported_names WHERE kind = ?1";
    let imported: Vec<i64> =
        connection.rows(query, [Imported::NewAccount as i64], |row| row.get(0))?;
    let imported: BTreeSet<i64> = imported.into_iter().collect();
    let mut people = connection.rows(
        "SELECT id, name, role, deactivated_slot = 0, password = '' FROM accounts WHERE id > 0 ORDER BY id",
        [],
        |row| {
            Ok(OutlinePerson {
                user: from_sql(row.get(0)?),
                name: row.get(1)?,
                role: row.get(2)?,
                active: row.get(3)?,
                is_unclaimed: row.get(4)?,
                ..OutlinePerson::default()
            })
        },
    )?;
    let issuers = token_issuers(connection, now_ms)?;
    for person in &mut people {
        let user = UserId(person.user);
        let issued = issuers.iter().find(|(bot, _)| *bot == user);
        person.token_issuer = issued.map_or(0, |(_, issuer)| issuer.0);
        person.details = Some(profiles::details(connection, user)?);
        person.is_erased = Erased::of(connection, user)? != Erased::Nothing;
        person.address = addresses::of(connection, user)?.0;
        person.is_unclaimed &=
            imported.contains(&to_sql(user.0)) && identities::of(connection, user)?.is_empty();
    }
    Ok(people)
}

fn rooms(connection: &Connection) -> Result<Vec<OutlineRoom>, StorageError> {
    let mut rooms = connection.rows(
        "SELECT id, name, kind, topic, archived, head, created_by FROM rooms
         WHERE id < 4294967295 AND name_folded NOT LIKE '+!%' ORDER BY id",
        [],
        |row| {
            Ok(OutlineRoom {
                room: from_sql(row.get(0)?),
                name: row.get(1)?,
                kind: row.get(2)?,
                topic: row.get(3)?,
                archived: row.get(4)?,
                head: from_sql(row.get(5)?),
                manager: from_sql(row.get(6)?),
                ..OutlineRoom::default()
            })
        },
    )?;
    let rules = active_rules::stored(connection)?;
    for room in &mut rooms {
        room.kind = room_kind::to_wire(room.kind.into())?.into();
        let query = "SELECT user FROM members WHERE room = ?1 ORDER BY user";
        room.members =
            connection.rows(query, [to_sql(room.room)], |row| row.get(0).map(from_sql))?;
        let query = "SELECT ifnull(max(last_ms), 0) FROM imported_runs WHERE room = ?1";
        room.imported_until_ms = from_sql(connection.value(query, [to_sql(room.room)])?);
        // COMPAT(1.1): delete `hold` and its uses in the importer.
        room.hold = holds::stops_deletion(connection, rules, RoomId(room.room))?;
    }
    Ok(rooms)
}
