//! The overview and the tables of people and rooms, for admins.

use axum::Json;
use axum::extract::State;
use ops::clock::now_ms;
use proto::v1::record_transfer::Kind;
use proto::v1::{
    GetOverviewRequest, GetPeopleTableRequest, GetRoomTableRequest, TablePage, TableSort,
};
use serde::Deserialize;

use crate::Chat;
use crate::selection::{page_size, search_text};
use frames::{
    AccountRole, ArchiveStatus, LastBackup, OverviewAnswer, PeopleTableAnswer, PeopleTableRow,
    PersonEntry, RoomTableAnswer, RoomTableRow,
};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Params};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::audit::record_read;

#[cfg(feature = "openapi")]
use {crate::limits::LIST_PAGE_MAX, gateway_shared::limits::SEARCH_CHARS_MAX};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/admin/overview" => overview,
            "getOverview", "Get user counts, activity and the last backup";
        get "/api/v1/admin/people" => people,
            "getPeopleTable", "List users with their joining date and last activity";
        get "/api/v1/admin/rooms" => rooms,
            "getRoomTable", "List rooms with their creation date and last activity";
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
enum SortColumn {
    Name,
    Created,
    Activity,
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct TableQuery {
    /// Searches for part of a name or of a user's email address, ignoring case and accents.
    #[cfg_attr(feature = "openapi", schemars(length(max = SEARCH_CHARS_MAX)))]
    q: Option<String>,
    /// Defaults to `name`.
    sort: Option<SortColumn>,
    /// Reverses the order.
    descending: bool,
    /// The number of matches to skip.
    offset: u32,
    /// Defaults to 500.
    #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = LIST_PAGE_MAX)))]
    page_size: Option<u32>,
}

impl TableQuery {
    fn page(&self) -> Result<TablePage, Error> {
        let sort = match self.sort {
            None | Some(SortColumn::Name) => TableSort::Name,
            Some(SortColumn::Created) => TableSort::Created,
            Some(SortColumn::Activity) => TableSort::Activity,
        };
        Ok(TablePage {
            text: search_text(self.q.as_deref())?,
            sort: sort.into(),
            descending: self.descending,
            offset: self.offset,
            limit: page_size(self.page_size)?,
        })
    }
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct PeopleFilter {
    /// Lists only accounts with this role.
    role: Option<AccountRole>,
    /// `false` lists only deactivated accounts, and `true` omits them.
    active: Option<bool>,
    /// Lists only the members of this room. For a private room that you are not in, the request is audited.
    room: u64,
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct RoomFilter {
    /// `true` lists only archived rooms, and `false` omits them.
    archived: Option<bool>,
    /// Also lists the private rooms that you are not in, without their topics and activity. This is audited.
    private: bool,
    /// Lists only this user's rooms. Implies `private`.
    member: u64,
    /// Lists only the unarchived rooms that this user alone manages. Implies `private`.
    only_manager: u64,
    /// Lists only the rooms without a manager.
    unmanaged: bool,
}

async fn overview(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<OverviewAnswer>, Error> {
    let request = GetOverviewRequest {
        user: admin.user.id.0,
        now_ms: now_ms(),
    };
    let found = replicas.reads.query_as_admin(request).await?;
    let backups = found.backups.unwrap_or_default();
    Ok(Json(OverviewAnswer {
        version: ops::version::VERSION.to_owned(),
        commit: ops::version::commit().to_owned(),
        people: found.people,
        guests: found.guests,
        deactivated: found.deactivated,
        active_day: found.active_day,
        active_week: found.active_week,
        active_month: found.active_month,
        last_backup: backups.last_backup.map(|backup| LastBackup {
            finished_ms: backup.finished_ms,
            bytes: backup.bytes,
        }),
        restore_tested_ms: Some(backups.restore_tested_ms).filter(|ms| *ms > 0),
        archive: backups.archive.map(ArchiveStatus::from),
    }))
}

async fn people(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
    Params(query): Params<TableQuery>,
    Params(filter): Params<PeopleFilter>,
) -> Result<Json<PeopleTableAnswer>, Error> {
    let request = GetPeopleTableRequest {
        user: admin.user.id.0,
        page: Some(query.page()?),
        role: filter.role.map_or(0, |role| role.to_wire().into()),
        active: filter.active,
        room: filter.room,
    };
    let found = replicas.reads.query_as_admin(request).await?;
    if found.reveals_private {
        record_read(&replicas, &admin, Kind::ListPrivate, None).await?;
    }
    let rows = found.rows.into_iter().map(|row| PeopleTableRow {
        person: PersonEntry::from_wire(row.person.unwrap_or_default()),
        email: Some(row.email).filter(|email| !email.is_empty()),
        created_ms: row.created_ms,
        active_ms: (row.active_ms > 0).then_some(row.active_ms),
        until_ms: (row.until_ms > 0).then_some(row.until_ms),
    });
    Ok(Json(PeopleTableAnswer {
        rows: rows.collect(),
        total: found.total,
        owners: found.owners,
    }))
}

async fn rooms(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
    Params(query): Params<TableQuery>,
    Params(filter): Params<RoomFilter>,
) -> Result<Json<RoomTableAnswer>, Error> {
    let request = GetRoomTableRequest {
        user: admin.user.id.0,
        page: Some(query.page()?),
        archived: filter
            .archived
            .or_else(|| (filter.only_manager > 0).then_some(false)),
        private: filter.private || filter.member > 0 || filter.only_manager > 0,
        member: filter.member,
        only_manager: (filter.unmanaged || filter.only_manager > 0).then_some(filter.only_manager),
    };
    let found = replicas.reads.query_as_admin(request).await?;
    if found.reveals_private {
        record_read(&replicas, &admin, Kind::ListPrivate, None).await?;
    }
    let rows = found.rows.into_iter().map(|row| RoomTableRow {
        room: convert::summary(row.room.unwrap_or_default()),
        created_ms: row.created_ms,
        active_ms: (row.active_ms > 0).then_some(row.active_ms),
        managers: row
            .managers
            .into_iter()
            .map(|one| convert::person(one.user, one.name))
            .collect(),
    });
    Ok(Json(RoomTableAnswer {
        rows: rows.collect(),
        total: found.total,
    }))
}
