//! Queries for imports and exports. They check no permissions, because only gateways and operators can ask.
//!
//! Tests: tests/suite/features/transfer.rs.

use std::collections::BTreeSet;

use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{
    FileContent, FindImportedRequest, FoundEntry, FoundImported, PlanNamesRequest, PlannedNames,
    PlannedRoom, TransferRequest, TransferResponse, room_event,
};
use rusqlite::{Connection, params};
use sha2::{Digest as _, Sha256};

use crate::features::files;
use crate::features::transfer::{corrections, local_changes, messages, outline, selection};
use crate::model::error::{CommandError, QueryError, StorageError};
use crate::model::ids::{FileId, RoomId, Seq, from_sql};
use crate::model::rules::Rules;
use crate::names::free;
use crate::shared::reader::Reader;
use crate::storage::import_keys::Imported;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Reader {
    pub fn transfer(&mut self, request: TransferRequest) -> Result<TransferResponse, QueryError> {
        let request = request
            .kind
            .ok_or_else(|| QueryError::Invalid("kind is missing".to_owned()))?;
        let most = limits::IMPORT_KEYS_REQUESTED_MAX;
        if matches!(&request, Request::FindImported(find) if find.keys.len() > most) {
            return Err(QueryError::Invalid(format!("keys: at most {most}")));
        }
        let view = self.read(|connection| {
            Ok(match &request {
                Request::Outline(request) => {
                    Response::Outline(outline::read(connection, &request.key_prefix)?)
                }
                Request::PlanNames(request) => {
                    Response::PlanNames(plan_names(connection, request)?)
                }
                Request::FindImported(request) => {
                    Response::FindImported(find_imported(connection, request)?)
                }
                Request::Messages(request) => {
                    Response::Messages(messages::page(connection, request)?)
                }
                Request::Content(file) => Response::Content(content(connection, FileId(*file))?),
                Request::Selection(selected) => {
                    Response::Outline(selection::outline(connection, selected)?)
                }
                Request::Versions(request) => {
                    Response::Versions(selection::page(connection, request)?)
                }
                Request::Tombstones(after) => {
                    Response::Tombstones(local_changes::tombstones(connection, *after)?)
                }
            })
        })?;
        Ok(TransferResponse {
            kind: Some(view.value),
        })
    }
}

/// Predicts the names that an import will give to accounts and rooms. If no numbered variant of a
/// name is free, the wanted name is returned, because the import command will have other numbers to
/// try.
fn plan_names(
    connection: &Connection,
    request: &PlanNamesRequest,
) -> Result<PlannedNames, StorageError> {
    let rules = Rules::CURRENT;
    let mut planned = PlannedNames::default();
    let mut keys = BTreeSet::new();
    let take = |keys: &mut BTreeSet<String>, wanted: &str, found| match found {
        Ok(names::Name { text, folded }) => {
            keys.insert(folded);
            Ok(text)
        }
        Err(CommandError::Refused(_)) => Ok(wanted.to_owned()),
        Err(CommandError::Storage(error)) => Err(error),
    };
    for wanted in &request.people {
        let found = free::person(connection, wanted, rules, |key| keys.contains(key));
        planned.people.push(take(&mut keys, wanted, found)?);
    }
    keys.clear();
    let has_rooms = connection.exists("SELECT 1 FROM rooms WHERE id = ?1", [RoomId::GENERAL])?;
    let query = "SELECT id FROM imported_names WHERE kind = ?1";
    let imported: Vec<i64> = connection.rows(query, [Imported::Room as i64], |row| row.get(0))?;
    let imported: BTreeSet<i64> = imported.into_iter().collect();
    for wanted in &request.public_rooms {
        let key = free::valid_room(wanted, rules)
            .map(|name| name.folded)
            .unwrap_or_default();
        let empty: Option<(i64, String)> = match has_rooms {
            // Reuse an empty room only if it is `general` or an admin's, and has no guest. Otherwise a member
            // could gain control of imported history by creating its room first, or a guest could read it.
            true => connection.find_row(
                "SELECT r.id, r.name FROM rooms r WHERE r.name_folded = ?1 AND r.kind = 1 AND r.messages = 0
                   AND (r.id = 1 OR EXISTS (SELECT 1 FROM accounts a WHERE a.id = r.created_by AND a.role <= 2))
                   AND NOT EXISTS (SELECT 1 FROM members m CROSS JOIN accounts a ON a.id = m.user
                                   WHERE m.room = r.id AND a.role = 5)",
                [&key],
                |row| Ok((row.get(0)?, row.get(1)?)),
            )?,
            // `general` does not exist yet, but the first account will create it.
            false => (key == "general").then(|| (1, key.clone())),
        };
        planned.public_rooms.push(match empty {
            Some((room, name)) if !imported.contains(&room) && keys.insert(key) => PlannedRoom {
                name,
                empty_room: from_sql(room),
            },
            _ => {
                let found = free::room(connection, wanted, rules, |key| keys.contains(key));
                PlannedRoom {
                    name: take(&mut keys, wanted, found)?,
                    empty_room: 0,
                }
            }
        });
    }
    for wanted in &request.private_rooms {
        let name = free::valid_room(wanted, rules);
        planned
            .private_rooms
            .push(name.map_or_else(|_| wanted.clone(), |name| name.text));
    }
    Ok(planned)
}

fn find_imported(
    connection: &Connection,
    request: &FindImportedRequest,
) -> Result<FoundImported, StorageError> {
    let (room, mut entries) = (RoomId(request.room), Vec::new());
    for key in &request.keys {
        let query = "SELECT seq FROM imported_entries WHERE room = ?1 AND source_key = ?2";
        let seq: Option<i64> = connection.find_value(query, params![room, key])?;
        let event = match seq {
            Some(seq) => {
                lookup::event_at(connection, room, Seq(from_sql(seq)))?.unwrap_or_default()
            }
            None => Default::default(),
        };
        let is_undone = local_changes::is_undone(connection, &event)?;
        let is_current = corrections::current_text(connection, &event)?.is_some();
        let (text, missing_files) = match event.kind {
            Some(room_event::Kind::Message(message)) if !message.deleted => {
                (Some(message.body), message.missing_files)
            }
            Some(room_event::Kind::Edited(edit)) if is_current || !edit.body.is_empty() => {
                (Some(edit.body), Vec::new())
            }
            Some(room_event::Kind::Topic(set)) => (Some(set.topic), Vec::new()),
            _ => (None, Vec::new()),
        };
        entries.push(FoundEntry {
            is_known: seq.is_some(),
            seq: event.seq,
            is_current,
            is_undone,
            local_text: local_changes::edited_text(connection, room, Seq(event.seq))?,
            has_text: text.is_some(),
            author: event.author,
            text_sha256: text
                .map(|text| Sha256::digest(text).to_vec())
                .unwrap_or_default(),
            missing_files,
        });
    }
    Ok(FoundImported { entries })
}

fn content(connection: &Connection, id: FileId) -> rusqlite::Result<FileContent> {
    let query = "SELECT name, size, media_type, width, height, blurhash FROM files WHERE id = ?1";
    Ok(FileContent {
        file: connection.find_row(query, [id], |row| files::rows::from_row(id, row))?,
        chunks: files::rows::chunks_of(connection, id)?,
    })
}
