//! What a client receives when it connects: the account, and the rooms that the user is in.

use proto::v1 as pb;
use proto::v1::{GetUserStateRequest, GetUserStateResponse, JoinedRoom, RoomKind};
use rusqlite::{Connection, params};

use crate::features::accounts::queries::{PROFILE_COLUMNS, profile_of};
use crate::features::rooms::room_settings;
use crate::features::threads::thread_states;
use crate::features::{read_markers, settings};
use crate::model::error::{Error, QueryError};
use crate::model::ids::{RoomId, UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::room_kind;
use crate::permissions::{Read, reader_role};
use crate::shared::authorization;
use crate::shared::reader::{Reader, View};
use crate::shared::{managers, room_controls};
use crate::storage::active_rules;
use crate::storage::restores;
use crate::storage::sql::Sql as _;
use QueryError::NotFound;

/// The cluster room, which users see even before its first event. Every account is a member.
fn cluster_room(connection: &Connection) -> rusqlite::Result<JoinedRoom> {
    Ok(JoinedRoom {
        room: RoomId::CLUSTER.0,
        name: room_kind::CLUSTER_NAME.to_owned(),
        head: authorization::head(connection, RoomId::CLUSTER)?.map_or(0, |head| head.0),
        members: restores::accounts(connection)?,
        system: true,
        kind: RoomKind::Public.into(),
        ..JoinedRoom::default()
    })
}

fn add_last_time(connection: &Connection, room: &mut JoinedRoom) -> rusqlite::Result<()> {
    let query = "SELECT ts FROM events WHERE room = ?1 AND seq = ?2";
    let found = connection.find_value(query, [room.room, room.head].map(to_sql))?;
    room.last_ms = found.map_or(0, from_sql);
    Ok(())
}

impl Reader {
    /// The account and its rooms, ordered by id, with the cluster room last. `None` if the account does not
    /// exist or is deactivated.
    pub fn user_state(
        &mut self,
        user: UserId,
    ) -> Result<View<Option<GetUserStateResponse>>, Error> {
        self.requested_user_state(&GetUserStateRequest {
            user: user.0,
            ..Default::default()
        })
    }

    pub(super) fn requested_user_state(
        &mut self,
        request: &GetUserStateRequest,
    ) -> Result<View<Option<GetUserStateResponse>>, Error> {
        let user = UserId(request.user);
        self.read(|connection| {
            if reader_role(connection, user, Read::Own)?.is_none() {
                return Ok(None);
            }
            let mut statement = connection.prepare_cached(&format!(
                "SELECT a.name, a.user_seq, {PROFILE_COLUMNS}
                 FROM accounts a WHERE a.id = ?1"
            ))?;
            let mut found = statement.query([user])?;
            let Some(row) = found.next()? else {
                return Ok(None);
            };
            let (name, user_seq) = (row.get(0)?, row.get(1)?);
            let profile = profile_of(row, 2)?;
            let mut statement = connection.prepare_cached(
                "SELECT r.id, r.name, r.head, r.members, r.kind, r.name_folded, r.topic, r.archived
                 FROM members m CROSS JOIN rooms r ON r.id = m.room
                 WHERE m.user = ?1 AND m.room > ?2 AND r.name_folded NOT LIKE '+!%' ORDER BY m.room",
            )?;
            let mut found =
                statement.query(params![user, to_sql_saturating(request.after_room)])?;
            let rules = active_rules::stored(connection)?;
            let (mut rooms, mut unchanged) = (Vec::new(), Vec::new());
            let (mut listed, mut last, mut next) = (0, 0, 0);
            let knows_user_events =
                request.known_useq > 0 && request.known_useq == from_sql(user_seq);
            while let Some(row) = found.next()? {
                if request.limit > 0 && listed >= request.limit as usize {
                    next = last;
                    break;
                }
                let (id, head) = (from_sql(row.get(0)?), from_sql(row.get(2)?));
                (listed, last) = (listed + 1, id);
                if knows_user_events && request.known_heads.get(&id) == Some(&head) {
                    unchanged.push(id);
                    continue;
                }
                let kind = row.get(4)?;
                let mut room = JoinedRoom {
                    room: id,
                    name: row.get(1)?,
                    head,
                    members: from_sql(row.get(3)?),
                    kind: room_kind::to_wire(kind)?.into(),
                    people: room_kind::people_of(kind, &row.get::<_, String>(5)?)?,
                    topic: row.get(6)?,
                    archived: row.get(7)?,
                    managers: managers::of(connection, rules, RoomId(id))?,
                    controls: room_controls::of(connection, RoomId(id))?,
                    ..JoinedRoom::default()
                };
                read_markers::add_unread(connection, user, &mut room)?;
                thread_states::add_news(connection, user, &mut room)?;
                room_settings::add_to(connection, user, &mut room)?;
                listed += room.threads.len();
                rooms.push(room);
            }
            if next == 0 {
                let mut cluster = cluster_room(connection)?;
                room_settings::add_to(connection, user, &mut cluster)?;
                rooms.push(cluster);
            }
            if request.with_last_ms {
                for room in &mut rooms {
                    add_last_time(connection, room)?;
                }
            }
            Ok(Some(GetUserStateResponse {
                user: user.0,
                name,
                profile: Some(profile),
                useq: from_sql(user_seq),
                rooms,
                unchanged,
                next,
                // The function `user_state` below fills this in from the view.
                applied: 0,
                team: settings::rows::read(connection)?.team,
            }))
        })
    }
}

pub(crate) fn user_state(
    reader: &mut Reader,
    request: &pb::GetUserStateRequest,
) -> Result<pb::GetUserStateResponse, QueryError> {
    let view = reader.requested_user_state(request)?;
    let state = view.value.ok_or(NotFound("person"))?;
    Ok(pb::GetUserStateResponse {
        applied: view.applied.0,
        ..state
    })
}
