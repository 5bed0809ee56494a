//! Checks the query plans of SQL statements: none may scan or sort a table that grows, unless
//! `EXCEPTIONS` lists it. Also checks that each statement is prepared only once. `SKIPPED_FILES`
//! and the code for snapshots and salvage are not checked.
//!
//! The tests read the statements from the sources of this crate, so that they cover new ones, too.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use rusqlite::{Connection, StatementStatus};

use crate::features::accounts::queries::PROFILE_COLUMNS;
use crate::features::rooms::queries::GUESTS_OF_ROOM;
use crate::limits;
use crate::machine::Machine;
use crate::permissions::programs::{BOT_IS_ENTITLED, CREATOR_IS_ENTITLED, CREATOR_IS_MANAGER};
use crate::permissions::{ACCOUNTS_OF_SHARED_ROOMS, ALL_ACCOUNTS};
use crate::search::Index;
use crate::storage::event_rows::{ROOM_EVENT_COLUMNS, USER_EVENT_COLUMNS};

/// Files that are not checked. Some of their statements read whole tables on purpose, but those
/// never run while a command is applied or a client waits. event_rows.rs is listed because it
/// contains SQL fragments that other files complete.
const SKIPPED_FILES: [&str; 9] = [
    "damage.rs",
    "holes.rs",
    "migrate.rs",
    "old_events.rs",
    "tables.rs",
    "schema.rs",
    "wal_rewrite.rs",
    "query_plans.rs",
    "event_rows.rs",
];

/// Tables that stay small, whatever users do.
const SMALL_TABLES: [&str; 16] = [
    "applied",
    "clock_corrections",
    "emoji",
    "hooks",
    "link_preview_jobs",
    "nodes",
    "outgoing_hooks",
    "periods",
    "progress",
    "providers",
    "push",
    "restores",
    "rules",
    "service_accounts",
    "settings",
    "watched",
];

/// Values for placeholders in statements: file, placeholder, values.
const PLACEHOLDERS: &[(&str, &str, &[&str])] = &[
    ("", "{PROFILE_COLUMNS}", &[PROFILE_COLUMNS]),
    ("", "{BOT_IS_ENTITLED}", &[BOT_IS_ENTITLED]),
    ("", "{CREATOR_IS_ENTITLED}", &[CREATOR_IS_ENTITLED]),
    ("", "{CREATOR_IS_MANAGER}", &[CREATOR_IS_MANAGER]),
    ("", "{comma}{set}", &["", ", pinned_seq = NULL"]),
    ("", "{scope}", &["", "AND r.kind = 3"]),
    ("", "{period}", &["1"]),
    (
        "",
        "{conditions}",
        &[
            "",
            "AND e.room IN (1, 2)",
            "AND e.ts < ?5 AND e.author IN (1, 2)",
        ],
    ),
    (
        "history.rs",
        "{condition} ?2 ORDER BY e.seq {order}",
        &[
            "<= ?2 ORDER BY e.seq DESC",
            "< ?2 ORDER BY e.seq DESC",
            "> ?2 ORDER BY e.seq ASC",
        ],
    ),
    (
        "replay.rs",
        "{order}",
        &["e.eid > ?1 AND e.eid <= ?2 ORDER BY e.eid"],
    ),
    (
        "",
        "{condition}",
        &[
            ALL_ACCOUNTS,
            ACCOUNTS_OF_SHARED_ROOMS,
            GUESTS_OF_ROOM,
            "a.id IN (SELECT user FROM members WHERE room = ?1)",
        ],
    ),
    ("nodes.rs", "{COLUMNS}", &["SELECT node FROM nodes"]),
    ("", "{0}", &[ROOM_EVENT_COLUMNS]),
    ("replay.rs", "{}", &[ROOM_EVENT_COLUMNS, USER_EVENT_COLUMNS]),
    ("transfer/selection.rs", "{}", &[USER_EVENT_COLUMNS]),
    ("", "{}", &[ROOM_EVENT_COLUMNS]),
    (
        "sign_in/queries.rs",
        "{columns}",
        &["SELECT a.id FROM accounts a
         WHERE a.deactivated_slot = 0"],
    ),
];

/// Accepted problems: a substring of the statement, a substring of the problem, and the reason.
const EXCEPTIONS: &[(&str, &str, &str)] = &[
    (
        "SELECT eid, kind, room, ts, event FROM events",
        "(rowid>?)",
        "at most ERASURE_EVENTS_MAX rows",
    ),
    (
        "seq >= ?2 ORDER BY seq LIMIT 1",
        "events_by_room",
        "takes the first row",
    ),
    (
        "FROM audit ORDER BY id DESC LIMIT 20",
        "SCAN audit",
        "takes the last rows",
    ),
    ("INSERT INTO backlog", "SCAN r", "once per search index"),
    (
        "FROM backlog",
        "SCAN backlog",
        "the first row, or the progress of a search index",
    ),
    (
        "sum(head), 0) FROM state.rooms",
        "SCAN state.rooms",
        "the progress of a search index that is being built",
    ),
    (
        "DELETE FROM push_subscriptions WHERE NOT EXISTS",
        "SCAN push_subscriptions",
        "once, when Rule::RECORDED_REVOCATION takes effect",
    ),
    (
        "SELECT at_ms, author, record FROM audit ORDER BY id",
        "SCAN audit",
        "once, when Rule::DEPENDENT_GRANTS takes effect",
    ),
    (
        "INSERT INTO room_managers",
        "SCAN r",
        "once, when Rule::MANAGERS takes effect",
    ),
    (
        "FROM former_room_names",
        "SCAN n",
        "the rooms that have had one name",
    ),
    (
        "SELECT id FROM invitations WHERE uses_left > 0 AND room = ?1",
        "SCAN invitations",
        "the open invitations, when a room becomes private",
    ),
    (
        "DELETE FROM confirmations WHERE provider = ?1",
        "SCAN confirmations",
        "when an owner deletes an identity provider",
    ),
    (
        "SELECT record FROM audit ORDER BY id",
        "SCAN audit",
        "once per import, for the decisions of admins",
    ),
    (
        "FROM discarded_texts ORDER BY slot LIMIT 2",
        "SCAN discarded_texts",
        "takes the first rows",
    ),
    (
        "INSERT OR IGNORE INTO session_terms",
        "SCAN sessions",
        "once, when the rule for sign-in begins",
    ),
    (
        "INSERT OR IGNORE INTO account_addresses",
        "SCAN mail_addresses",
        "once, when the rule for sign-in begins",
    ),
    (
        "kind = 1 AND deleted = 0 FROM events",
        "INTEGER PRIMARY KEY (rowid>?)",
        "a page of events",
    ),
    (
        "SELECT event, eid FROM events WHERE room = ?1 ORDER BY seq DESC",
        "events_by_room",
        "the cluster events of the last UPKEEP_PAUSE_SLOTS, once per start",
    ),
    (
        "seq > r.head - ?3 AND author = ?2",
        "events_by_room",
        "the last BOT_EXAMINED_MAX events of a room",
    ),
    (
        "SELECT ts FROM events WHERE eid > ?1 ORDER BY eid LIMIT 1",
        "INTEGER PRIMARY KEY (rowid>?)",
        "takes the first row",
    ),
    (
        "SELECT count(*) FROM events WHERE eid > ?1 AND +kind = 1",
        "INTEGER PRIMARY KEY (rowid>?)",
        "offline, for the dry run of a restore",
    ),
    (
        "SELECT eid >> 16, ts FROM events",
        "INTEGER PRIMARY KEY (rowid>?)",
        "in the background, the events since the previous search",
    ),
    (
        "WHERE k.has_news <> (",
        "SCAN k",
        "the deep check reads every marker",
    ),
    (
        "FROM texts_to_forget",
        "SCAN texts_to_forget",
        "takes the first row",
    ),
    (
        "FROM audit ORDER BY id LIMIT ?1",
        "SCAN audit",
        "takes the first rows",
    ),
    (
        "SELECT 1 FROM push_subscriptions LIMIT 1",
        "SCAN push_subscriptions",
        "takes the first row",
    ),
    (
        "SELECT 1 FROM notification_keywords LIMIT 1",
        "SCAN notification_keywords",
        "takes the first row",
    ),
    (
        "ORDER BY e.seq DESC LIMIT ?3",
        "events_by_room",
        "every row is part of the page",
    ),
    (
        "ORDER BY e.seq ASC LIMIT ?3",
        "events_by_room",
        "every row is part of the page",
    ),
    (
        "SELECT seq, author, ts, eid >> 16 FROM events",
        "messages_by_room",
        "up to the first message that is not due",
    ),
    (
        "SELECT 1 FROM events INDEXED BY messages_by_room",
        "messages_by_room",
        "takes the first row",
    ),
    (
        "(author = ?2 OR room = ?3 AND author = ?4)",
        "INTEGER PRIMARY KEY (rowid>?)",
        "at most ERASURE_EVENTS_MAX rows",
    ),
    (
        "SELECT eid, room, seq, ts, kind, author FROM events",
        "INTEGER PRIMARY KEY (rowid>?)",
        "at most BOT_EXAMINED_MAX rows",
    ),
    (
        "iif(reply_to IS NULL, x'', event)",
        "messages_by_room",
        "takes the first row",
    ),
    (
        "caller FROM huddles ORDER BY room",
        "SCAN huddles",
        "has a row only while a call is running",
    ),
    (
        "SELECT user, state FROM bots",
        "SCAN bots",
        "a list of what admins made",
    ),
    (
        "WHERE after_event IS NOT NULL",
        "unfinished_erasures",
        "takes the first row",
    ),
    (
        "WHERE held_event IS NOT NULL",
        "SCAN erased_accounts",
        "when an owner ends a hold",
    ),
    (
        "FROM losses",
        "SCAN losses",
        "for an operator; the table is empty unless data was lost",
    ),
    ("AS resumed_ms", "(rowid>?)", "takes the first row"),
    (
        "room_purges",
        "SCAN room_purges",
        "only erased accounts with rooms left to delete",
    ),
    (
        "SELECT room FROM room_deletions",
        "SCAN room_deletions",
        "only rooms whose deletion is under way, up to DELETED_ROOMS_MAX matches",
    ),
    (
        "DELETE FROM invitation_addresses",
        "SCAN invitation_addresses",
        "once per erased account, a list of what admins made",
    ),
    (
        "SELECT eid, deleted, event, room, author, ts FROM events",
        "(rowid>?)",
        "one page of the events in which an import looks for deleted messages",
    ),
    (
        "SELECT 1 FROM held_accounts UNION",
        "SCAN held_accounts",
        "takes the first row",
    ),
    (
        "SELECT min(seq), max(seq) FROM (",
        "topics_by_room",
        "an export reads the topics of a room once",
    ),
    (
        "INDEXED BY renames_by_room",
        "(room=?)",
        "takes the last EXPORTED_RENAMES_MAX rows",
    ),
    (
        "SELECT 1 FROM room_retention",
        "SCAN room_retention",
        "up to the first room with a time, past those that are only on hold",
    ),
    (
        "FROM sessions",
        "TEMP B-TREE",
        "an account has at most SESSIONS_MAX",
    ),
    (
        "FROM reactions",
        "TEMP B-TREE",
        "a message has at most REACTIONS_PER_MESSAGE_MAX",
    ),
    (
        "pinned_seq IS NOT NULL AND ?2 = ?3",
        "TEMP B-TREE",
        "a room has at most PINS_PER_ROOM_MAX",
    ),
    (
        "WHERE ?1 = ?1 ORDER BY a.id",
        "SCAN a",
        "the list of all people",
    ),
    (
        "SELECT o.user FROM members m",
        "TEMP B-TREE",
        "the list of people whom a guest knows",
    ),
    (
        "LEFT JOIN erased_accounts x ON x.user = a.id",
        "SCAN a",
        "admins count, search and sort all accounts",
    ),
    (
        "SELECT ts FROM events INDEXED BY messages_by_room",
        "messages_by_room",
        "takes the first row",
    ),
    (
        "FROM file_usage u",
        "TEMP B-TREE",
        "a list for admins, from a row for each account with files",
    ),
    (
        "FROM invitations i",
        "SCAN i",
        "a list for admins of what admins made",
    ),
    (
        "a.password_slot",
        "SCAN a",
        "continues with the name or number of the account",
    ),
    (
        "AND a.name_folded IN (?1, ?2)",
        "TEMP B-TREE",
        "a name has two keys",
    ),
    (
        "WHERE name_folded IN (?1, ?2)",
        "TEMP B-TREE",
        "a name has two keys",
    ),
    (
        "FROM searched_names s",
        "TEMP B-TREE",
        "accounts whose names differ only in accents",
    ),
    (
        "SELECT id, name FROM state.accounts",
        "SCAN state.accounts",
        "a search for a part of an author's name",
    ),
    (
        "INTO time_breaks",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    ("INTO time_breaks", "(room=?)", "takes the last row"),
    (
        "UPDATE discarded_texts",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    (
        "FROM password_links WHERE until_ms >",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    (
        "SET confirmed_ms = 0",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    (
        "SELECT user FROM second_factors ORDER BY user",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    (
        "_ms = ?1 WHERE",
        "SCAN",
        "once, when a wrong clock is corrected",
    ),
    (
        "SELECT id, name FROM accounts",
        "SCAN accounts",
        "once, when Rule::UNICODE_FOLDING takes effect",
    ),
    (
        "SELECT id, name FROM rooms",
        "SCAN rooms",
        "once, when Rule::UNICODE_FOLDING takes effect",
    ),
];

fn collect_sources(directory: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            collect_sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

/// The string literals of a source file, without those of its tests.
fn string_literals(source: &str) -> Vec<String> {
    let source = source.split("#[cfg(test)]").next().unwrap();
    let mut literals = Vec::new();
    for literal in source
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"))
        .collect::<Vec<_>>()
        .join("\n")
        .replace("'\"'", "")
        .replace("\\\"", "")
        .split('"')
        .skip(1)
        .step_by(2)
    {
        literals.push(literal.replace("\\\n", " "));
    }
    literals
}

fn is_statement(text: &str) -> bool {
    let verbs = ["SELECT ", "INSERT ", "UPDATE ", "DELETE ", "WITH "];
    verbs.iter().any(|verb| text.starts_with(verb))
        || text.starts_with('{') && (text.contains("} WHERE ") || text.contains("} AND "))
}

/// The statement with each possible value of its placeholders.
fn fill_placeholders(file: &str, statement: String) -> Vec<String> {
    let part = PLACEHOLDERS.iter().find(|(of, placeholder, _)| {
        statement.contains(placeholder) && (of.is_empty() || file.ends_with(of))
    });
    match part {
        Some((_, placeholder, values)) => values
            .iter()
            .flat_map(|value| fill_placeholders(file, statement.replace(placeholder, value)))
            .collect(),
        None => vec![statement],
    }
}

/// The table behind an alias in a plan.
fn table_of<'a>(statement: &'a str, alias: &'a str) -> &'a str {
    let words: Vec<&str> = statement
        .split_whitespace()
        .map(|word| word.trim_matches([',', '(', ')']))
        .collect();
    let named = words
        .windows(3)
        .find(|words| ["FROM", "JOIN"].contains(&words[0]) && words[2] == alias);
    named.map_or(alias, |words| words[1].trim_start_matches("state."))
}

/// The problem of a step in a plan, if it has one.
fn problem(statement: &str, step: &str) -> Option<String> {
    let words: Vec<&str> = step.split_whitespace().collect();
    let table = table_of(statement, words.get(1).copied().unwrap_or_default());
    let ranges = [
        "(room=?)",
        "(room=? AND seq>?)",
        "(room=? AND seq<?)",
        "(rowid>?)",
        "(rowid<?)",
    ];
    let is_range = ["events", "user_events", "mentions", "dedupe"].contains(&table)
        && ranges.iter().any(|range| step.ends_with(range));
    let is_scan = words.first() == Some(&"SCAN")
        && !SMALL_TABLES.contains(&table)
        && !step.contains("CONSTANT ROW")
        && !step.contains("VIRTUAL TABLE")
        && !step.starts_with("SCAN (subquery");
    let sorts = step.contains("TEMP B-TREE");
    (is_scan || is_range || sorts).then(|| format!("{step} [{table}]"))
}

/// A connection to a new index, on which the tables of its state can be used without a prefix.
fn connect(directory: &Path) -> Connection {
    let state = directory.join("state.db");
    let _machine = Machine::open(&state).unwrap();
    let _index = Index::open(&state).unwrap();
    let connection = Connection::open(directory.join("search.db")).unwrap();
    crate::search::periods::create(&connection, 1).unwrap();
    connection
        .execute("ATTACH DATABASE ?1 AS state", [state.to_str().unwrap()])
        .unwrap();
    connection
}

/// The statements of commands and reads, each with the name of its file.
fn statements() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let (mut files, mut statements) = (Vec::new(), Vec::new());
    collect_sources(&root, &mut files);
    for file in files {
        let name = file.strip_prefix(&root).unwrap().to_str().unwrap();
        let is_skipped = SKIPPED_FILES.iter().any(|skipped| file.ends_with(skipped));
        if is_skipped || name.starts_with("snapshot") || name.starts_with("salvage") {
            continue;
        }
        let literals = string_literals(&fs::read_to_string(&file).unwrap());
        for statement in literals.into_iter().filter(|text| is_statement(text)) {
            let filled = fill_placeholders(name, statement).into_iter();
            statements.extend(filled.map(|statement| (name.to_owned(), statement)));
        }
    }
    assert!(
        statements.len() > 150,
        "{} statements found",
        statements.len()
    );
    statements
}

/// Property: binding new values does not make SQLite prepare a statement again. Without
/// `SQLITE_ENABLE_QPSG` it would, because it plans with bound values, such as that of `LIMIT ?`.
#[test]
fn prepares_no_statement_again_for_new_parameters() {
    let directory = tempfile::tempdir().unwrap();
    let connection = connect(directory.path());
    let mut prepared_again = Vec::new();
    for (name, text) in statements() {
        let mut statement = connection.prepare(&text).unwrap();
        for value in [1, 2] {
            for index in 1..=statement.parameter_count() {
                statement.raw_bind_parameter(index, value).unwrap();
            }
            // Ignore errors from unsuitable values: SQLite prepares the statement again, if at all,
            // before it runs anything.
            let _ = statement.raw_query().next();
        }
        if statement.get_status(StatementStatus::RePrepare) > 0 {
            prepared_again.push(format!("{name}: {text}"));
        }
    }
    assert!(prepared_again.is_empty(), "{}", prepared_again.join("\n"));
}

#[test]
fn caches_every_statement() {
    // Room for the statements of the skipped files, which have a few per table.
    const RESERVE: usize = 128;
    let texts: BTreeSet<String> = statements().into_iter().map(|(_, text)| text).collect();
    assert!(
        texts.len() + RESERVE <= limits::STATEMENTS_CACHED_MAX,
        "{} statements",
        texts.len()
    );
}

/// Property: every statement that a command or a read runs finds its rows by an index, apart from
/// `EXCEPTIONS`. No plan depends on parameters, so these are the plans that run.
#[test]
fn no_statement_scans_a_growing_table() {
    let directory = tempfile::tempdir().unwrap();
    let connection = connect(directory.path());
    let (mut problems, mut used) = (Vec::new(), BTreeSet::new());
    for (name, statement) in statements() {
        let plan: rusqlite::Result<Vec<String>> = connection
            .prepare(&format!("EXPLAIN QUERY PLAN {statement}"))
            .and_then(|mut plan| plan.raw_query().mapped(|row| row.get(3)).collect());
        let plan = plan.unwrap_or_else(|error| panic!("{name}: {error}: {statement}"));
        for problem in plan.iter().filter_map(|step| problem(&statement, step)) {
            let exception = EXCEPTIONS
                .iter()
                .position(|(of, found, _)| statement.contains(of) && problem.contains(found));
            match exception {
                Some(exception) => _ = used.insert(exception),
                None => problems.push(format!("{name}: {problem}\n    {statement}")),
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert_eq!(
        used.len(),
        EXCEPTIONS.len(),
        "exceptions that nothing needs"
    );
}
