//! Lists users' email addresses, and finds the users who are due an email about unread messages.
//! Tests: tests/suite/features/jobs.rs.

use std::cell::Cell;

use proto::v1::{ListMailAddressesRequest, ListMailAddressesResponse, MailAddress};
use rusqlite::Connection;

use crate::features::mentions::audience::old_rules::Audiences;
use crate::features::mentions::rows::WHOLE_ROOM;
use crate::features::sessions::unverified::Unverified;
use crate::features::threads::thread_states::with_news;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::room_kind;
use crate::permissions::programs::is_program;
use crate::shared::blocking::has_blocked;
use crate::shared::reader::{Reader, View};
use crate::storage::import_runs;
use crate::storage::sql::Sql as _;

impl Reader {
    pub fn mail_addresses(
        &mut self,
        request: &ListMailAddressesRequest,
    ) -> Result<View<Vec<MailAddress>>, Error> {
        self.read(|connection| Ok(page(connection, request)?.addresses))
    }

    /// Like [`Self::mail_addresses`], with the cursor of a paged request.
    pub fn mail_address_page(
        &mut self,
        request: &ListMailAddressesRequest,
    ) -> Result<ListMailAddressesResponse, Error> {
        Ok(self.read(|connection| page(connection, request))?.value)
    }
}

fn page(
    connection: &Connection,
    request: &ListMailAddressesRequest,
) -> Result<ListMailAddressesResponse, StorageError> {
    let mut page = ListMailAddressesResponse::default();
    let users = if request.user == 0 {
        let after = to_sql_saturating(request.after_user);
        let last: Option<i64> = connection.find_value(
            "SELECT user FROM mail_addresses WHERE user > ?1 ORDER BY user LIMIT 1 OFFSET ?2",
            [after, limits::MAIL_PAGE_USERS_MAX as i64 - 1],
        )?;
        let last = last.filter(|_| request.paged);
        page.next = last.map_or(0, from_sql);
        [after.saturating_add(1), last.unwrap_or(i64::MAX)]
    } else {
        [to_sql(request.user); 2]
    };
    let (mut audiences, mut examined) = (Audiences::default(), 0);
    for mut address in recipients(connection, users)? {
        if request.paged && examined >= limits::MAIL_PAGE_ROWS_MAX {
            page.next = address.user - 1;
            break;
        }
        if request.only_unread {
            let rows = Rows::default();
            let found = unread_since_ms(connection, &address, &mut audiences, &rows)?;
            examined += rows.0.get();
            address.is_estimate = rows.is_exceeded();
            let earliest_ms = address.is_estimate.then_some(address.sent_ms + 1);
            let Some(since_ms) = earliest_ms.or(found) else {
                continue;
            };
            address.unread_since_ms = since_ms;
        }
        page.addresses.push(address);
    }
    Ok(page)
}

/// Counts the rows that were examined for one user.
#[derive(Default)]
struct Rows(Cell<usize>);

impl Rows {
    /// Counts `rows` more rows, and returns whether the total is still within the limit.
    fn add(&self, rows: usize) -> bool {
        self.0.set(self.0.get() + rows);
        !self.is_exceeded()
    }

    const fn is_exceeded(&self) -> bool {
        self.0.get() > limits::MAIL_USER_ROWS_MAX
    }
}

/// The addresses that may get emails now, without those of users whom an identity provider no
/// longer confirms. These users still see their address, and can unsubscribe.
fn recipients(connection: &Connection, users: [i64; 2]) -> Result<Vec<MailAddress>, StorageError> {
    let unverified = Unverified::read(connection)?;
    let mut recipients = Vec::new();
    for address in addresses_between(connection, users)? {
        if !unverified.contains(connection, UserId(address.user))? {
            recipients.push(address);
        }
    }
    Ok(recipients)
}

/// All addresses, or one user's.
pub(super) fn addresses(
    connection: &Connection,
    of: Option<UserId>,
) -> rusqlite::Result<Vec<MailAddress>> {
    addresses_between(
        connection,
        of.map_or([0, i64::MAX], |user| [to_sql(user.0); 2]),
    )
}

/// The addresses in the inclusive range of user ids `users`.
fn addresses_between(
    connection: &Connection,
    users: [i64; 2],
) -> rusqlite::Result<Vec<MailAddress>> {
    let mut statement = connection.prepare_cached(
        "SELECT m.user, m.address, m.language, m.sent_ms, m.mailed_ms
         FROM mail_addresses m CROSS JOIN accounts a ON a.id = m.user
         WHERE m.user BETWEEN ?1 AND ?2 AND a.deactivated_slot = 0
           AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = m.user AND rejected = 1)
         ORDER BY m.user",
    )?;
    let (mut found, mut addresses) = (statement.query(users)?, Vec::new());
    while let Some(row) = found.next()? {
        let user = from_sql(row.get(0)?);
        if !is_program(connection, UserId(user))? {
            addresses.push(MailAddress {
                user,
                address: row.get(1)?,
                language: row.get(2)?,
                sent_ms: from_sql(row.get(3)?),
                mailed_ms: from_sql(row.get(4)?),
                ..MailAddress::default()
            });
        }
    }
    Ok(addresses)
}

/// The time of the oldest unread mention or direct message that no email has reported yet. The
/// result is incomplete if `rows` exceeds its limit.
fn unread_since_ms(
    connection: &Connection,
    of: &MailAddress,
    audiences: &mut Audiences,
    rows: &Rows,
) -> Result<Option<u64>, StorageError> {
    // A reply that appears only in its thread is tracked by the thread's read marker, and any other
    // message by the room's. Each query reads from one marker. Its third column is true for a
    // message that the other marker tracks, which is then skipped.
    const MESSAGES: &str = "SELECT author, ts,
           EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = events.seq), seq
         FROM events INDEXED BY messages_by_room
         WHERE room = ?1 AND seq > ?2 AND seq < ?3 AND kind = 1 AND deleted = 0 ORDER BY seq DESC";
    const MENTIONS: &str = "SELECT e.author, e.ts,
           EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq), m.seq
         FROM mentions m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
         WHERE m.user = ?3 AND m.room = ?1 AND m.seq > ?2 ORDER BY m.seq DESC";
    const REPLIES: &str =
        "SELECT e.author, e.ts, 0, r.seq FROM thread_replies r INDEXED BY replies_by_thread
         CROSS JOIN events e ON e.room = r.room AND e.seq = r.seq
         WHERE r.room = ?1 AND r.thread = ?3 AND r.seq > ?2 ORDER BY r.seq DESC";
    const MENTIONS_IN_REPLIES: &str = "SELECT e.author, e.ts,
           NOT EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq), m.seq
         FROM mentions m INDEXED BY mentions_by_thread
         CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
         WHERE m.user = ?4 AND m.room = ?1 AND m.thread = ?3 AND m.seq > ?2 ORDER BY m.seq DESC";
    const LARGE_MENTIONS: &str = "SELECT e.author, e.ts,
           EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq), m.seq
         FROM mention_blocks m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
         WHERE m.block = ?3 >> 6 AND m.room = ?1 AND m.seq > ?2 AND m.bits >> (?3 & 63) & 1
         ORDER BY m.seq DESC";
    const LARGE_MENTIONS_IN_REPLIES: &str = "SELECT e.author, e.ts,
           NOT EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq), m.seq
         FROM mention_blocks m INDEXED BY mention_blocks_by_thread
         CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
         WHERE m.block = ?4 >> 6 AND m.room = ?1 AND m.thread = ?3 AND m.seq > ?2
           AND m.bits >> (?4 & 63) & 1 ORDER BY m.seq DESC";
    let rooms: u32 = connection.value(
        "SELECT count(*) FROM (SELECT 1 FROM members WHERE user = ?1 LIMIT ?2)",
        [to_sql(of.user), limits::MAIL_USER_ROWS_MAX as i64 + 1],
    )?;
    if !rows.add(rooms as usize) {
        return Ok(None);
    }
    let mut oldest_ms = None;
    // Read each list from its newest message back to the last email, so that the cost does not keep growing
    // for a user who never reads.
    let mut examine = |list: &str, values: &[i64]| -> Result<(), StorageError> {
        if !rows.add(1) {
            return Ok(());
        }
        let room = RoomId(values.first().copied().map_or(0, from_sql));
        let is_direct = [MESSAGES, REPLIES].contains(&list);
        let mut statement = connection.prepare_cached(list)?;
        let messages = statement.query_map(rusqlite::params_from_iter(values), |row| {
            let has_other_marker: bool = row.get(2)?;
            Ok((
                from_sql(row.get(0)?),
                from_sql(row.get(1)?),
                has_other_marker,
                Seq(from_sql(row.get(3)?)),
            ))
        })?;
        for message in messages {
            let (author, at_ms, has_other_marker, seq) = message?;
            if at_ms <= of.sent_ms || !rows.add(1) {
                break;
            }
            let is_unread = author != of.user && !has_other_marker;
            if is_unread
                && oldest_ms.is_none_or(|oldest_ms| at_ms < oldest_ms)
                && !audiences.excludes(connection, room, seq, of.user)?
                && !(is_direct && has_blocked(connection, UserId(of.user), UserId(author))?)
            {
                oldest_ms = Some(at_ms);
            }
        }
        Ok(())
    };
    // Level 2 is `NotificationLevel::Nothing`.
    let mut statement = connection.prepare_cached(
        "SELECT r.id, r.kind, ifnull(k.seq, 0) FROM members m CROSS JOIN rooms r ON r.id = m.room
         LEFT JOIN read_markers k ON k.user = m.user AND k.room = m.room
         LEFT JOIN notification_settings s ON s.user = m.user AND s.room = m.room
         WHERE m.user = ?1 AND s.level IS NOT 2 AND (r.head > ifnull(k.seq, 0) OR EXISTS (
           SELECT 1 FROM thread_markers t INDEXED BY threads_with_news
           WHERE t.user = m.user AND t.room = m.room AND t.has_news = 1))
           AND r.name_folded NOT LIKE '+!%'",
    )?;
    let user = to_sql(of.user);
    let mut unread_rooms = statement.query([user])?;
    while !rows.is_exceeded()
        && let Some(row) = unread_rooms.next()?
    {
        let (room, kind, read): (i64, i64, i64) = (row.get(0)?, row.get(1)?, row.get(2)?);
        let is_direct = kind == room_kind::DIRECT;
        if is_direct {
            for (above, below) in
                import_runs::gaps(connection, RoomId(from_sql(room)), Seq(from_sql(read)))?
            {
                examine(MESSAGES, &[room, to_sql(above.0), to_sql(below.0)])?;
            }
        } else {
            examine(MENTIONS, &[room, read, user])?;
            examine(MENTIONS, &[room, read, to_sql(WHOLE_ROOM)])?;
            examine(LARGE_MENTIONS, &[room, read, user])?;
        }
        let threads = with_news(connection, UserId(of.user), RoomId(from_sql(room)))?;
        for (id, marker) in threads.into_iter().take(limits::UNREAD_THREADS_MAX) {
            let (thread, read) = (to_sql(id.thread.0), to_sql(marker.seq.0));
            if is_direct {
                examine(REPLIES, &[room, read, thread])?;
            } else {
                examine(MENTIONS_IN_REPLIES, &[room, read, thread, user])?;
                examine(LARGE_MENTIONS_IN_REPLIES, &[room, read, thread, user])?;
            }
        }
    }
    Ok(oldest_ms)
}
