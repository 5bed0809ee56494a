//! The overview and the table of users. Each query returns `None` unless its user is an admin.

use std::collections::BTreeSet;

use proto::v1::{
    GetOverviewRequest, GetOverviewResponse, GetPeopleTableRequest, GetPeopleTableResponse,
    PeopleTableRow, Role, TablePage, TableSort,
};
use rusqlite::Connection;

use super::backups;
use super::last_activity::HOUR_MS;
use crate::features::accounts::queries::some_people;
use crate::model::error::Error;
use crate::model::fold::fold_for_search;
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::roles;
use crate::permissions::{Read, reader_role};
use crate::shared::reader::{Caller, Reader};
use crate::storage::sql::Sql as _;

/// The columns needed to count, search and sort accounts. Profiles are decoded only for the returned page.
struct Account {
    user: u64,
    name: String,
    email: String,
    role: Role,
    active: bool,
    erased: bool,
    created_ms: u64,
    active_ms: u64,
    until_ms: u64,
}

impl Reader {
    pub fn overview(
        &mut self,
        request: GetOverviewRequest,
    ) -> Result<Option<GetOverviewResponse>, Error> {
        let view = self.read(|connection| {
            if reader_role(connection, UserId(request.user), Read::Administration)?.is_none() {
                return Ok(None);
            }
            let mut overview = GetOverviewResponse {
                backups: Some(backups::status(connection, request.now_ms, None)?),
                ..GetOverviewResponse::default()
            };
            for account in all_accounts(connection)? {
                if account.role == Role::Bot || account.erased {
                    continue;
                }
                if !account.active {
                    overview.deactivated += 1;
                    continue;
                }
                let within = |days: u64| {
                    account.active_ms > request.now_ms.saturating_sub(days * 24 * HOUR_MS)
                };
                overview.people += 1;
                overview.guests += u32::from(account.role == Role::Guest);
                overview.active_day += u32::from(within(1));
                overview.active_week += u32::from(within(7));
                overview.active_month += u32::from(within(30));
            }
            Ok(Some(overview))
        })?;
        Ok(view.value)
    }

    pub fn people_table(
        &mut self,
        request: &GetPeopleTableRequest,
    ) -> Result<Option<GetPeopleTableResponse>, Error> {
        let page = request.page.clone().unwrap_or_default();
        let text = fold_for_search(page.text.trim());
        let view = self.read(|connection| {
            if reader_role(connection, UserId(request.user), Read::Administration)?.is_none() {
                return Ok(None);
            }
            let mut accounts = all_accounts(connection)?;
            let owners = accounts
                .iter()
                .filter(|one| one.active && one.role == Role::Owner)
                .count() as u32;
            let members: BTreeSet<u64> = BTreeSet::from_iter(connection.rows(
                "SELECT m.user FROM rooms r CROSS JOIN members m ON m.room = r.id
                 WHERE r.id = ?1 AND r.kind <= 2 AND r.name_folded NOT LIKE '+!%'",
                [RoomId(request.room)],
                |row| row.get(0).map(from_sql),
            )?);
            let reveals_private = !members.is_empty()
                && !members.contains(&request.user)
                && connection.exists(
                    "SELECT 1 FROM rooms WHERE id = ?1 AND kind = 2",
                    [RoomId(request.room)],
                )?;
            accounts.retain(|one| {
                (request.room == 0 || members.contains(&one.user))
                    && [Role::Unspecified, one.role].contains(&request.role())
                    && request.active.is_none_or(|active| active == one.active)
                    && (contains(&one.name, &text) || contains(&one.email, &text))
            });
            let total = accounts.len() as u32;
            let mut rows = Vec::new();
            for account in sorted_page(accounts, &page, |one| {
                (&one.name, one.created_ms, one.active_ms)
            }) {
                rows.push(PeopleTableRow {
                    person: some_people(connection, Caller::Gateway, &[account.user])?.pop(),
                    email: account.email,
                    created_ms: account.created_ms,
                    active_ms: account.active_ms,
                    until_ms: account.until_ms,
                });
            }
            Ok(Some(GetPeopleTableResponse {
                rows,
                total,
                owners,
                reveals_private,
            }))
        })?;
        Ok(view.value)
    }
}

fn all_accounts(connection: &Connection) -> rusqlite::Result<Vec<Account>> {
    connection.rows(
        "SELECT a.id, a.name, ifnull(m.address, ''), a.role, a.deactivated_slot = 0,
                x.user IS NOT NULL, a.created_ms, ifnull(l.active_ms, 0), ifnull(g.until_ms, 0)
         FROM accounts a
         LEFT JOIN account_addresses m ON m.user = a.id
         LEFT JOIN last_activity l ON l.user = a.id
         LEFT JOIN erased_accounts x ON x.user = a.id
         LEFT JOIN guest_ends g ON g.user = a.id
         ORDER BY a.id",
        [],
        |row| {
            Ok(Account {
                user: from_sql(row.get(0)?),
                name: row.get(1)?,
                email: row.get(2)?,
                role: roles::Role::from_number(row.get(3)?)
                    .map_or(Role::Unspecified, roles::Role::to_wire),
                active: row.get(4)?,
                erased: row.get(5)?,
                created_ms: from_sql(row.get(6)?),
                active_ms: from_sql(row.get(7)?),
                until_ms: from_sql(row.get(8)?),
            })
        },
    )
}

pub(super) fn contains(value: &str, folded: &str) -> bool {
    folded.is_empty() || fold_for_search(value).contains(folded)
}

/// `columns` returns a row's name, creation time and last activity. The sort is stable, so pages do not overlap.
pub(super) fn sorted_page<T>(
    mut rows: Vec<T>,
    page: &TablePage,
    columns: fn(&T) -> (&str, u64, u64),
) -> Vec<T> {
    rows.sort_by_cached_key(|row| {
        let (name, created_ms, active_ms) = columns(row);
        match page.sort() {
            TableSort::Name => (0, fold_for_search(name)),
            TableSort::Created => (created_ms, String::new()),
            TableSort::Activity => (active_ms, String::new()),
        }
    });
    if page.descending {
        rows.reverse();
    }
    rows.into_iter()
        .skip(page.offset as usize)
        .take(page.limit as usize)
        .collect()
}
