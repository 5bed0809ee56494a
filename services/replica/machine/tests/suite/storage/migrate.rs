//! Migrating the state files of earlier releases.

use std::collections::BTreeSet;
use std::path::Path;

use machine::limits::{FORMAT_VERSION, FORMAT_VERSIONS_RELEASED};
use machine::{Error, Machine, StateHash, snapshot};
use paxos::entry::EntryKind;
use paxos::ids::Slot;
use prost::Message;
use proto::v1::command::Body;
use proto::v1::{
    AddMember, ArchiveRoom, Batch, ChangeProfile, ClaimMail, OpenDirectRoom, ProfileDetails,
    RemoveMember, RenameRoom, SetActive, SetMailAddress, SetRoomWishes, SetSignUpMode, SetTopic,
    SignUpMode, Status, TeamSettings, effect,
};
use rusqlite::{Connection, params};
use sha2::{Digest as _, Sha256};

use crate::storage::old_events;
use crate::support::{
    Fixture, Log, command, create_room, delete, edit, elected, join, leave, mark_read,
    node_reachable, node_unreachable, pin, post, react, reply, revoke, seal, sign_up, unpin,
    unreact,
};

/// A log as the first release wrote it, with every kind of event that the release had.
fn released_log() -> Log {
    let mut log = Log::new();
    log.released_batch(vec![sign_up(1, "Ann", 1), sign_up(2, "Bob", 2)]);
    log.released_batch(vec![elected(3, 1), node_unreachable(2, 2_000)]);
    let silent = log.entries.last().unwrap().slot;
    log.released_batch(vec![node_reachable(2, silent.0)]);
    log.push(EntryKind::Seal, seal(2, &[1, 2, 1030]).encode());
    log.released_batch(vec![post(3, 1, 1, "hi"), sign_up(5, "Cid Lee", 5)]);
    log.released_batch(vec![
        reply(4, 2, 1, "hi @ann and @Cid Lee, @Eve", 4),
        reply(6, 3, 1, "@room", 4),
        sign_up(7, "Eve", 7),
        leave(8, 2, 1),
    ]);
    let (room, user) = (2, 3);
    let (name, topic) = ("new".to_owned(), "a topic".to_owned());
    let bodies = [
        Body::RenameRoom(RenameRoom { room, name }),
        Body::SetTopic(SetTopic { room, topic }),
        Body::AddMember(AddMember { room, user }),
        Body::RemoveMember(RemoveMember { room, user }),
        Body::ArchiveRoom(ArchiveRoom {
            room,
            archived: true,
        }),
        Body::ArchiveRoom(ArchiveRoom {
            room,
            archived: false,
        }),
        Body::OpenDirectRoom(OpenDirectRoom { people: vec![2, 3] }),
        Body::SetRoomWishes(SetRoomWishes {
            room,
            level: 1,
            favourite: true,
            muted_until_ms: 0,
        }),
        Body::ChangeProfile(ChangeProfile {
            colour: Some(3),
            ..ChangeProfile::default()
        }),
        Body::SetActive(SetActive {
            user,
            active: false,
            by_token: false,
        }),
    ];
    let mut commands = vec![create_room(20, 1, "lab"), join(21, 2, room)];
    commands.extend(
        bodies
            .into_iter()
            .zip(22..)
            .map(|(body, cid)| command(cid, 1, body)),
    );
    for (text, cid) in [("kept", 40), ("deleted", 50)] {
        let seq = if cid == 40 { 10 } else { 16 };
        commands.extend([
            post(cid, 1, room, text),
            edit(cid + 1, 1, room, seq, "changed"),
            react(cid + 2, 2, room, seq, "👍"),
            unreact(cid + 3, 2, room, seq, "👍"),
            pin(cid + 4, 1, room, seq),
            unpin(cid + 5, 1, room, seq),
        ]);
    }
    commands.extend([
        delete(60, 1, room, 16),
        mark_read(61, 2, room, 12),
        revoke(62, 2, 2),
        command(
            63,
            1,
            Body::SetSignUpMode(SetSignUpMode {
                mode: SignUpMode::Closed.into(),
                ..SetSignUpMode::default()
            }),
        ),
    ]);
    log.released_batch(commands);
    log
}

/// Property: `released_log` has each kind of event of the first release, so that the tests below
/// migrate them all.
#[test]
fn migrates_each_kind_of_event() {
    let mut fixture = Fixture::new();
    fixture.machine.apply(&released_log().entries).unwrap();
    let effects = fixture.replayed_after(Slot(0));
    let kinds: BTreeSet<String> = effects
        .iter()
        .map(|effect| {
            let text = match effect.kind.as_ref().unwrap() {
                effect::Kind::Room(event) => format!("{:?}", event.kind.as_ref().unwrap()),
                effect::Kind::User(event) => format!("user {:?}", event.kind.as_ref().unwrap()),
            };
            text.split('(').next().unwrap().to_owned()
        })
        .collect();
    assert_eq!(kinds.len(), 16 + 7, "{kinds:?}");
}

/// The tables of format 14. `downgrade` drops all others, so that the tests check the migration of
/// each newer table.
const TABLES_14: &str = "
    applied rules nodes watched accounts searched_names former_names sessions tokens token_uses
    settings invitations producer_sessions rooms members read_markers notification_settings
    notification_preferences notification_keywords push_subscriptions hooks outgoing_hooks audit
    reminders service_accounts mail_addresses push events message_states reactions mentions
    removed_messages texts_to_forget user_events latest_user_events dedupe recent_answers files
    file_chunks file_usage";

/// Turns a file of the current format into one of format 26.
const FORMAT_26: &str = "
    DROP TABLE clock; DROP TABLE clock_corrections; DROP TABLE time_breaks; DROP TABLE restores;
    DROP TABLE invitation_parents; DROP TABLE confirmations; DROP TABLE losses; DROP TABLE fingerprints;
    DROP TABLE hidden_versions; DROP TABLE hold_release; DROP INDEX topics_by_room;
    DROP TABLE removals; DROP INDEX renames_by_room;
    CREATE TABLE producer_sessions (id INTEGER PRIMARY KEY, author INTEGER NOT NULL,
      last_seq INTEGER NOT NULL) STRICT;
    CREATE INDEX producer_sessions_by_author ON producer_sessions (author, id);
    PRAGMA user_version = 26;";

/// Turns a file of format 26 into one of format 23.
const FORMAT_23: &str = "
    DROP TABLE mention_blocks; DROP TABLE hidden_rooms; DROP TABLE blocked_accounts;
    DROP TABLE hourly_counts; DROP TABLE held_accounts; DROP TABLE room_purges;
    DROP TABLE held_rooms;
    PRAGMA user_version = 23;";

/// Turns a file of format 23 into one of format 20.
const FORMAT_20: &str = "
    DROP TABLE last_activity;
    DROP INDEX deleted_replies;
    DROP TABLE sidebar_sections;
    DROP TABLE room_controls; DROP TABLE followed_groups; DROP TABLE room_deletions;
    DROP TABLE identity_states; DROP TABLE provider_sessions; DROP TABLE discarded_texts;
    DROP INDEX password_links_by_creator; DROP INDEX open_invitations;
    PRAGMA user_version = 20;";

/// Turns a file of format 20 into one of format 14. `downgrade` then fills the added columns from
/// the stored protobuf messages.
const FORMAT_14: &str = "
    ALTER TABLE mail_addresses DROP COLUMN mailed_ms;
    ALTER TABLE accounts ADD COLUMN colour INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE accounts ADD COLUMN status_emoji TEXT NOT NULL DEFAULT '';
    ALTER TABLE accounts ADD COLUMN status_text TEXT NOT NULL DEFAULT '';
    ALTER TABLE accounts ADD COLUMN status_until_ms INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE settings ADD COLUMN sign_up INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE settings ADD COLUMN team TEXT NOT NULL DEFAULT '';
    PRAGMA user_version = 14;";

/// Turns a file of format 14 into one of format 7, except for its event tables.
const FORMAT_7: &str = "
    DROP TABLE outgoing_hooks; DROP TABLE audit; DROP TABLE token_uses; DROP TABLE tokens;
    DROP TABLE notification_preferences; DROP TABLE notification_keywords; DROP TABLE mail_addresses;
    DROP TABLE hooks; DROP TABLE reminders; DROP TABLE service_accounts; DROP TABLE push;
    DROP TABLE push_subscriptions; DROP TABLE files; DROP TABLE file_chunks; DROP TABLE file_usage;
    DROP TABLE searched_names; DROP TABLE rules; DROP TABLE texts_to_forget;
    DROP TABLE latest_user_events; DROP TABLE recent_answers;
    DROP INDEX people_notified_of_all; DROP INDEX threads_by_room; DROP INDEX mentions_by_thread;
    DROP INDEX owners; DROP INDEX sessions_by_user; DROP INDEX producer_sessions_by_author;
    ALTER TABLE notification_settings DROP COLUMN muted_until_ms;
    ALTER TABLE settings DROP COLUMN team;
    ALTER TABLE message_states DROP COLUMN last_reply;
    ALTER TABLE mentions DROP COLUMN thread;
    ALTER TABLE applied RENAME TO new_applied;
    ALTER TABLE accounts RENAME TO new_accounts;
    ALTER TABLE sessions RENAME TO new_sessions;
    CREATE TABLE applied (id INTEGER PRIMARY KEY CHECK (id = 1), slot INTEGER NOT NULL,
      chain BLOB NOT NULL CHECK (length(chain) = 32), timestamp INTEGER NOT NULL,
      configuration BLOB, crc INTEGER NOT NULL, flushes INTEGER NOT NULL) STRICT;
    INSERT INTO applied SELECT id, slot, chain, timestamp, configuration, crc, 0 FROM new_applied;
    CREATE TABLE accounts (id INTEGER PRIMARY KEY, name TEXT NOT NULL,
      name_folded TEXT NOT NULL UNIQUE, role INTEGER NOT NULL, useq INTEGER NOT NULL,
      created_slot INTEGER NOT NULL, created_ms INTEGER NOT NULL) STRICT;
    INSERT INTO accounts
      SELECT id, name, name_folded, role, user_seq, created_slot, created_ms FROM new_accounts;
    CREATE TABLE profiles (user INTEGER PRIMARY KEY, password TEXT NOT NULL,
      password_slot INTEGER NOT NULL, colour INTEGER NOT NULL, deactivated_slot INTEGER NOT NULL) STRICT;
    INSERT INTO profiles SELECT id, password, password_slot, colour, deactivated_slot FROM new_accounts
      WHERE password <> '' OR colour <> 0 OR deactivated_slot <> 0;
    CREATE TABLE sessions (token_hash BLOB PRIMARY KEY CHECK (length(token_hash) = 32),
      user INTEGER NOT NULL, created_slot INTEGER NOT NULL, created_ms INTEGER NOT NULL
    ) STRICT, WITHOUT ROWID;
    INSERT INTO sessions SELECT token_hash, user, created_slot, created_ms FROM new_sessions;
    CREATE INDEX sessions_by_user ON sessions (user);
    CREATE TABLE session_devices (token_hash BLOB PRIMARY KEY, device TEXT NOT NULL
    ) STRICT, WITHOUT ROWID;
    INSERT INTO session_devices SELECT token_hash, device FROM new_sessions WHERE device <> '';
    ALTER TABLE producer_sessions RENAME TO sender_sessions;
    CREATE INDEX sender_sessions_by_author ON sender_sessions (author, id);
    ALTER TABLE notification_settings RENAME TO room_wishes;
    ALTER TABLE removed_messages RENAME TO taken_away;
    DROP TABLE new_applied; DROP TABLE new_accounts; DROP TABLE new_sessions;
    PRAGMA user_version = 7;";

/// Converts the file to `format`, which must be the format of a release.
pub(super) fn downgrade(path: &Path, format: i32) {
    let connection = Connection::open(path).unwrap();
    connection.execute_batch(FORMAT_26).unwrap();
    if format == 26 {
        return;
    }
    connection.execute_batch(FORMAT_23).unwrap();
    if format == 23 {
        return;
    }
    connection.execute_batch(FORMAT_20).unwrap();
    if format == 20 {
        return;
    }
    drop_later_tables(&connection);
    connection.execute_batch(FORMAT_14).unwrap();
    for (id, details) in messages::<ProfileDetails>(&connection, "id, profile FROM accounts") {
        let status = details.status.unwrap_or_default();
        let update = "UPDATE accounts SET colour = ?2, status_emoji = ?3, status_text = ?4,
                      status_until_ms = ?5 WHERE id = ?1";
        let until_ms = status.until_ms.cast_signed();
        let values = params![id, details.colour, status.emoji, status.text, until_ms];
        connection.execute(update, values).unwrap();
    }
    for (_, settings) in messages::<TeamSettings>(&connection, "id, settings FROM settings") {
        let update = "UPDATE settings SET sign_up = ?1, team = ?2";
        let values = params![settings.sign_up, settings.team];
        connection.execute(update, values).unwrap();
    }
    let end =
        "ALTER TABLE accounts DROP COLUMN profile; ALTER TABLE settings DROP COLUMN settings;";
    connection.execute_batch(end).unwrap();
    if format == 7 {
        old_events::downgrade(&connection);
        connection.execute_batch(FORMAT_7).unwrap();
    }
}

fn drop_later_tables(connection: &Connection) {
    let query = "SELECT group_concat(name, ' ') FROM sqlite_schema WHERE type = 'table'";
    let names: String = connection.query_row(query, [], |row| row.get(0)).unwrap();
    let released: BTreeSet<&str> = TABLES_14.split_whitespace().collect();
    for name in names.split(' ').filter(|name| !released.contains(name)) {
        connection
            .execute_batch(&format!("DROP TABLE {name}"))
            .unwrap();
    }
}

fn messages<M: Message + Default>(connection: &Connection, columns: &str) -> Vec<(i64, M)> {
    let mut select = connection.prepare(&format!("SELECT {columns}")).unwrap();
    let rows = select.query_map([], |row| {
        let bytes: Vec<u8> = row.get(1)?;
        Ok((row.get(0)?, M::decode(&*bytes).unwrap()))
    });
    rows.unwrap().map(Result::unwrap).collect()
}

/// A log that the release with this format has written.
fn log_of(format: i32) -> Log {
    let mut log = released_log();
    if format == 7 {
        return log;
    }
    let status = Status {
        emoji: "🌴".to_owned(),
        text: "On holiday".to_owned(),
        until_ms: u64::MAX,
    };
    let bodies = [
        Body::ChangeProfile(ChangeProfile {
            status: Some(status),
            ..ChangeProfile::default()
        }),
        Body::SetSignUpMode(SetSignUpMode {
            team: Some("The Müllers".to_owned()),
            ..SetSignUpMode::default()
        }),
        Body::SetMailAddress(SetMailAddress {
            address: "ann@example.org".to_owned(),
            language: "de".to_owned(),
            signs_in: false,
        }),
    ];
    let mut push = |commands| {
        let version = match format {
            14 => 11,
            20 => 12,
            23 => 13,
            _ => 14,
        };
        let payload = Batch {
            version,
            commands,
            time: None,
        }
        .encode_to_vec();
        log.push(EntryKind::Batch, payload.into()).timestamp.0
    };
    let commands = bodies.into_iter().zip(70..);
    let sent_ms = push(commands.map(|(body, cid)| command(cid, 1, body)).collect());
    let claim = Body::ClaimMail(ClaimMail { user: 1, sent_ms });
    push(vec![command(79, 0, claim)]);
    log
}

fn with_format(log: &Log, format: i32) -> Fixture {
    let mut fixture = Fixture::new();
    fixture.machine.apply(&log.entries).unwrap();
    let path = fixture.path();
    // Closing the last connection copies the WAL into the file.
    fixture.machine = Machine::open(tempfile::tempdir().unwrap().path().join("other")).unwrap();
    downgrade(&path, format);
    fixture
}

fn hash_after(mut machine: Machine, log: &Log) -> StateHash {
    let applied = machine.applied().slot;
    let rest: Vec<_> = log
        .entries
        .iter()
        .filter(|entry| entry.slot > applied)
        .cloned()
        .collect();
    machine.apply(&rest).unwrap();
    machine.state_hash().unwrap()
}

/// A migrated file equals the state that this binary makes from the same log, and continues like it.
#[test]
fn migrates_older_files() {
    for format in FORMAT_VERSIONS_RELEASED {
        let mut log = log_of(format);
        let fixture = with_format(&log, format);
        let machine = Machine::open(fixture.path()).unwrap();
        drop(machine);
        let machine = Machine::open(fixture.path()).unwrap();
        machine.reader().unwrap().check().unwrap();
        let directory = tempfile::tempdir().unwrap();
        let mut fresh = Machine::open(directory.path().join("state.db")).unwrap();
        fresh.apply(&log.entries).unwrap();
        assert_eq!(machine.state_hash().unwrap(), fresh.state_hash().unwrap());
        log.batch(vec![
            elected(4, 2),
            node_unreachable(3, 2_000),
            edit(9, 1, 1, 4, "hi there"),
            mark_read(10, 1, 1, 5),
        ]);
        log.push(EntryKind::Seal, seal(3, &[2, 3, 1030]).encode());
        assert_eq!(hash_after(machine, &log), hash_after(fresh, &log));
    }
}

#[test]
fn refuses_formats_that_no_release_has_written() {
    for format in (7..FORMAT_VERSION).filter(|format| !FORMAT_VERSIONS_RELEASED.contains(format)) {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state.db");
        drop(Machine::open(&path).unwrap());
        let connection = Connection::open(&path).unwrap();
        connection
            .pragma_update(None, "user_version", format)
            .unwrap();
        let error = Machine::open(&path).unwrap_err();
        assert!(
            matches!(error, Error::UnreleasedFormat { found, .. } if found == format),
            "{error}"
        );
        assert!(!error.is_replaceable());
    }
}

/// During a rolling upgrade, a replica of the old release may offer its snapshot.
#[test]
fn installs_older_snapshots() {
    for format in FORMAT_VERSIONS_RELEASED {
        let log = log_of(format);
        let mut fixture = Fixture::new();
        fixture.machine.apply(&log.entries).unwrap();
        let whole = fixture.machine.state_hash().unwrap();
        let directory = tempfile::tempdir().unwrap();
        let snapshot = snapshot::make(&fixture.path(), directory.path()).unwrap();
        let file = std::fs::read_dir(directory.path())
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .max_by_key(|path| path.metadata().unwrap().len())
            .unwrap();
        let target = tempfile::tempdir().unwrap();
        let state = target.path().join("state.db");
        let copy = target.path().join("state.db.part");
        std::fs::copy(file, &copy).unwrap();
        downgrade(&copy, format);
        let bytes = std::fs::read(&copy).unwrap();
        let mut manifest = snapshot.manifest().clone();
        manifest.state_format = format.cast_unsigned();
        manifest.length = bytes.len() as u64;
        manifest.sha256 = Sha256::digest(&bytes).into();
        let manifest = snapshot::Manifest::from_wire(&manifest.to_wire()).unwrap();
        let verified = snapshot::verify(&copy, &manifest).unwrap();
        snapshot::install(verified, &state).unwrap();
        assert_eq!(Machine::open(&state).unwrap().state_hash().unwrap(), whole);
    }
}

/// Property: wherever a process is killed during a migration, the next start completes it. SQLite
/// only appends to the WAL here, so a crash leaves one of its prefixes.
#[test]
fn continues_after_a_crash_at_any_moment() {
    let mut log = released_log();
    let texts = (0..5 * machine::limits::MIGRATED_ROWS as u64 / 2).map(|n| format!("hi @Eve {n}"));
    let posts = texts
        .zip(1_000..)
        .map(|(text, cid)| reply(cid, 1, 1, &text, 4));
    log.released_batch(posts.collect());
    let mut fresh = Fixture::new();
    fresh.machine.apply(&log.entries).unwrap();
    let whole = fresh.machine.state_hash().unwrap();

    let fixture = with_format(&log, 7);
    let wal = |state: &Path| state.with_file_name("state.db-wal");
    let old = std::fs::read(fixture.path()).unwrap();
    // Another connection keeps the migration from removing the WAL.
    let other = Connection::open(fixture.path()).unwrap();
    other.execute_batch("SELECT * FROM applied").unwrap();
    let error = Machine::open(fixture.path()).unwrap_err();
    assert!(error.to_string().contains("locked"), "{error}");
    let frames = std::fs::read(wal(&fixture.path())).unwrap();
    assert_eq!(std::fs::read(fixture.path()).unwrap(), old, "no checkpoint");
    drop(other);

    let mut commits = 0;
    for end in ends_of_transactions(&frames) {
        commits += 1;
        let crashed = tempfile::tempdir().unwrap();
        let state = crashed.path().join("state.db");
        std::fs::write(&state, &old).unwrap();
        std::fs::write(wal(&state), &frames[..end]).unwrap();
        std::fs::write(state.with_extension("db.migrated"), &old[..end % old.len()]).unwrap();
        let machine = Machine::open(&state).unwrap();
        assert_eq!(machine.state_hash().unwrap(), whole, "after {commits}");
    }
    assert!(commits > 10, "{commits}");
}

/// Where each transaction ends in a WAL. The last frame of each has the new size of the file, see
/// <https://www.sqlite.org/fileformat.html#the_write_ahead_log>.
fn ends_of_transactions(wal: &[u8]) -> Vec<usize> {
    let frame_bytes = 24 + machine::limits::SQLITE_PAGE_BYTES as usize;
    let frames = wal[32..].chunks_exact(frame_bytes).zip(1..);
    frames
        .filter(|(frame, _)| frame[4..8] != [0; 4])
        .map(|(_, number)| 32 + number * frame_bytes)
        .collect()
}
