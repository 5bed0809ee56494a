//! Decides which tables a state can lose rows of, and makes the other tables agree with what is left.
//!
//! Must hold: a safe loss gives nobody more access, deletes nothing that is still usable, and frees no id or `seq` for
//! reuse. Tests: tests/suite/storage/lost_tables.rs.

use prost::Message as _;
use proto::v1::{Notice, PollTally, RoomEvent, room_event, user_event};
use rusqlite::Connection;

use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, Seq, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, packed_events};

/// Without these tables, ids would be reused or history would have gaps.
const ESSENTIAL: &str = "accounts applied events restores rooms rules user_events";

/// An outdated row of these tables could let someone in, or send something that was withdrawn.
const HARMFUL_IF_OUTDATED: &str =
    "account_addresses hooks mail_addresses outgoing_hooks password_links
    push_subscriptions reminders room_managers scheduled_messages tickets";

enum Repair {
    Sql(&'static str),
    Function(fn(&Connection) -> Result<(), StorageError>),
}

/// The tables whose rows may be lost without an operator, and what makes the loss safe. The repairs run in this order.
const SAFE: [(&str, Repair); 15] = [
    (
        "account_addresses audit clock clock_corrections discarded_texts emoji former_names former_room_names
         group_members hidden_rooms hooks hourly_counts huddles imported_names imported_runs jobs last_activity
         latest_user_events link_preview_jobs link_previews losses mail_addresses mention_blocks mentions
         message_calls notification_keywords notification_preferences notification_settings outgoing_hooks
         packing password_links push_subscriptions reactions recent_answers reminder_subjects reminders removals
         removed_messages room_managers saved_messages scheduled_messages searched_names sidebar_sections streams
         thread_markers tickets time_breaks token_uses used_nonces views watched",
        Repair::Sql(""),
    ),
    ("packed_events", Repair::Function(replace_packed_events)),
    ("dedupe imported_entries", Repair::Function(restore_answers)),
    ("polls poll_votes", Repair::Function(recount_polls)),
    ("members", Repair::Function(restore_members)),
    (
        "read_markers",
        Repair::Sql("INSERT OR IGNORE INTO read_markers (user, room, seq) SELECT user, room, joined_seq FROM members"),
    ),
    // The kinds are 1 a message, 70 an edit, 72 and 73 a reaction, 74 a pin and 75 its removal.
    (
        "message_states",
        Repair::Sql(
            "INSERT OR IGNORE INTO message_states (room, seq, rev, edit_seq, pinned_seq, replies, last_reply)
             SELECT e.room, e.reply_to, max(e.seq),
                    max(e.seq) FILTER (WHERE e.kind = 70 AND NOT m.deleted),
                    nullif(max(e.seq) FILTER (WHERE e.kind IN (74, 75) AND NOT m.deleted),
                           max(e.seq) FILTER (WHERE e.kind = 75)),
                    count(*) FILTER (WHERE e.kind = 1), max(e.seq) FILTER (WHERE e.kind = 1)
             FROM events e JOIN events m ON m.room = e.room AND m.seq = e.reply_to
             GROUP BY e.room, e.reply_to",
        ),
    ),
    (
        "texts_to_forget",
        Repair::Sql(
            "INSERT OR IGNORE INTO texts_to_forget (room, seq, after)
             SELECT m.room, m.seq, 0 FROM events e JOIN events m ON m.room = e.room AND m.seq = e.reply_to
             WHERE e.kind IN (70, 72, 73) AND m.deleted AND ('message', m.room, m.seq) NOT IN
                   (SELECT what, room, seq FROM losses)",
        ),
    ),
    (
        "thread_replies",
        Repair::Sql(
            "UPDATE thread_markers AS k SET has_news = 0 WHERE has_news AND NOT EXISTS (
               SELECT 1 FROM thread_replies r
               WHERE r.room = k.room AND r.thread = k.thread AND r.seq > k.seq AND r.author <> k.user)",
        ),
    ),
    // A file with an incomplete list of chunks cannot be read.
    (
        "file_chunks file_usage files",
        Repair::Sql(
            "DELETE FROM files WHERE chunks <> (SELECT count(*) FROM file_chunks WHERE file = files.id);
             DELETE FROM file_chunks WHERE file NOT IN (SELECT id FROM files);
             DELETE FROM emoji WHERE file NOT IN (SELECT id FROM files);
             DELETE FROM file_usage;
             INSERT INTO file_usage SELECT owner, sum(size) FROM files WHERE owner > 0 GROUP BY owner;
             INSERT INTO file_usage SELECT 0, coalesce(sum(size), 0) FROM files",
        ),
    ),
    // Subscriptions belong to the lost key.
    ("push", Repair::Sql("DELETE FROM push_subscriptions")),
    // A session without its limits could do more than before, so all sessions and tokens end.
    (
        "provider_sessions session_terms sessions token_parents tokens",
        Repair::Sql(
            "DELETE FROM provider_sessions; DELETE FROM session_terms; DELETE FROM sessions;
             DELETE FROM token_parents; DELETE FROM tokens; DELETE FROM token_uses;
             DELETE FROM push_subscriptions; DELETE FROM tickets",
        ),
    ),
    // A lost hold or a lost longer period must not let messages expire, so every room gets `HOLD_STOPS_EXPIRY`.
    (
        "held_accounts held_rooms room_retention",
        Repair::Sql(
            "INSERT INTO room_retention (room, days, hold) SELECT id, 0, 1 FROM rooms WHERE true
             ON CONFLICT DO UPDATE SET hold = 1",
        ),
    ),
    ("hold_release", Repair::Sql("INSERT OR REPLACE INTO hold_release VALUES (1, 0)")),
    (
        "invitation_addresses invitation_parents invitation_terms",
        Repair::Sql("UPDATE invitations SET uses_left = 0"),
    ),
];

fn names(list: &str, table: &str) -> bool {
    list.split_whitespace().any(|name| name == table)
}

pub(super) fn is_essential(table: &str) -> bool {
    names(ESSENTIAL, table)
}

pub(super) fn is_safe(table: &str) -> bool {
    SAFE.iter().any(|(list, _)| names(list, table))
}

pub(super) fn is_harmful_if_outdated(table: &str) -> bool {
    names(HARMFUL_IF_OUTDATED, table)
}

/// Runs the repairs for the tables that have lost rows.
pub(super) fn repair(target: &Connection, lost: &[&str]) -> Result<(), StorageError> {
    for (list, repair) in SAFE {
        match repair {
            _ if !lost.iter().any(|table| names(list, table)) => {}
            Repair::Sql(sql) => target.execute_batch(sql)?,
            Repair::Function(repair) => repair(target)?,
        }
    }
    Ok(())
}

/// Derives the memberships from the users' events, because a remaining row or an index may be outdated.
fn restore_members(target: &Connection) -> Result<(), StorageError> {
    target.execute_batch("CREATE TEMP TABLE joined (room, user, seq, PRIMARY KEY (room, user))")?;
    let query = format!("{} ORDER BY e.eid", event_rows::USER_EVENT_COLUMNS);
    let mut events = target.prepare(&query)?;
    let mut rows = events.query([])?;
    while let Some(row) = rows.next()? {
        let (_, event) = event_rows::user_event(row)?;
        match event.kind {
            Some(user_event::Kind::Joined(joined)) => target.run(
                "INSERT OR REPLACE INTO joined VALUES (?1, ?2, ?3)",
                [joined.room, event.user, joined.head].map(to_sql),
            )?,
            Some(user_event::Kind::Left(room)) => target.run(
                "DELETE FROM joined WHERE room = ?1 AND user = ?2",
                [room, event.user].map(to_sql),
            )?,
            _ => {}
        }
    }
    // The user's event may be lost too, so the room's events count as well: 4 left, 45 removed.
    Ok(target.execute_batch(
        "DELETE FROM joined WHERE (room, user) IN (
           SELECT j.room, j.user FROM events e CROSS JOIN joined j ON j.room = e.room AND j.user = e.author
           WHERE e.kind IN (4, 45) AND e.seq > j.seq);
         DELETE FROM members WHERE (room, user, joined_seq) NOT IN joined;
         INSERT OR IGNORE INTO members (room, user, joined_seq, joined_ms)
           SELECT j.room, j.user, j.seq, coalesce(e.ts, r.created_ms)
           FROM joined j JOIN rooms r ON r.id = j.room LEFT JOIN events e ON e.room = j.room AND e.seq = j.seq;
         UPDATE rooms SET members = (SELECT count(*) FROM members WHERE room = rooms.id)",
    )?)
}

/// Counts the remaining votes, so that those who have lost theirs can vote again.
fn recount_polls(target: &Connection) -> Result<(), StorageError> {
    target.execute_batch(
        "DELETE FROM poll_votes WHERE (room, seq) NOT IN (SELECT room, seq FROM polls)",
    )?;
    let polls: Vec<(i64, i64, Vec<u8>)> =
        target.rows("SELECT room, seq, tally FROM polls", [], |row| {
            row.try_into()
        })?;
    for (room, seq, tally) in polls {
        let mut tally = PollTally::decode(tally.as_slice()).unwrap_or_default();
        for (choice, count) in (0..).zip(&mut tally.counts) {
            let votes =
                "SELECT count(*) FROM poll_votes WHERE room = ?1 AND seq = ?2 AND choice = ?3";
            *count = target.value(votes, [room, seq, choice])?;
        }
        let voters = "SELECT count(DISTINCT user) FROM poll_votes WHERE room = ?1 AND seq = ?2";
        tally.voters = target.value(voters, [room, seq])?;
        let update = "UPDATE polls SET tally = ?3 WHERE room = ?1 AND seq = ?2";
        target.run(update, (room, seq, tally.encode_to_vec()))?;
    }
    Ok(())
}

/// Fills the gaps that lost blocks of expired events leave in the history.
fn replace_packed_events(target: &Connection) -> Result<(), StorageError> {
    let rooms = target.rows("SELECT id, head FROM rooms", [], |row| row.try_into())?;
    target.execute_batch("CREATE TEMP TABLE gaps (room, seq, PRIMARY KEY (room, seq))")?;
    let mut packed = packed_events::Finder::default();
    for (room, head) in rooms {
        let (room, head) = (RoomId(from_sql(room)), from_sql(head));
        let mut placeholders = Vec::new();
        for seq in (1..=head).map(Seq) {
            let row = "SELECT 1 FROM events WHERE room = ?1 AND seq = ?2";
            if target.exists(row, (room, seq))? || packed.find(target, room, seq)?.is_some() {
                continue;
            }
            target.run("INSERT INTO gaps VALUES (?1, ?2)", (room, seq))?;
            let event = RoomEvent {
                room: room.0,
                seq: seq.0,
                kind: Some(room_event::Kind::Notice(Notice::default())),
                ..RoomEvent::default()
            };
            placeholders.push((EventId::from_sql(0), event));
        }
        packed_events::pack(target, placeholders)?;
    }
    // A late retry of one of these messages is rejected (kind 5) instead of leading to its event (kind 7).
    Ok(target.run(
        "UPDATE dedupe SET kind = 5, number = ?1 WHERE kind = 7 AND (number, place) IN gaps",
        [to_sql(CommandRefusal::MessageDeleted.number())],
    )?)
}

/// Stores the answer or import key of each message again, so that a retry cannot post it twice.
fn restore_answers(target: &Connection) -> Result<(), StorageError> {
    let mut messages = target.prepare("SELECT eid, event FROM events WHERE kind = 1")?;
    let mut rows = messages.query([])?;
    while let Some(row) = rows.next()? {
        if let Some(room_event::Kind::Message(message)) = event_rows::kind_of(row.get_ref(1)?)? {
            let insert = match message.imported {
                true => {
                    "INSERT OR IGNORE INTO imported_entries SELECT room, ?1, seq FROM events WHERE eid = ?2"
                }
                false => {
                    "INSERT OR IGNORE INTO dedupe SELECT ?1, author, 1, eid, NULL FROM events WHERE eid = ?2"
                }
            };
            target.run(insert, (message.cid, row.get::<_, i64>(0)?))?;
        }
    }
    Ok(())
}
