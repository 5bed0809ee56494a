//! Data of a version, kept: the directories of a whole cluster with one of everything that a cluster
//! can store, a backup of it, and what its people could read. Later versions are started on them
//! (tests/quick/upgrade.rs).
//!
//! `cargo run -p scenarios --features tools --bin fixture` makes one; its name says the formats of
//! its files.

mod conversation;
mod history;
mod integrations;
mod make;
mod outside;
mod pictures;
mod sign_in;
mod slack_bot;
mod stopped;
mod working_day;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use flate2::read::GzDecoder;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use crate::Client;

pub use integrations::Integrations;
pub use make::make;
pub use outside::Outside;
pub use sign_in::Protected;
pub use slack_bot::Assistant;
pub use stopped::{End, make as make_stopped};

/// How many replicas each kept cluster has.
pub const REPLICAS: usize = 3;
/// What people saw, beside the directories.
const SEEN: &str = "seen.json";
/// A backup, beside the directories.
pub const BACKUP: &str = "backup";
/// The export of Slack that was imported, beside the directories. Formats before state 19 have none.
pub const EXPORT: &str = "export";
const SOON: Duration = Duration::from_secs(20);

/// What the people of a fixture saw before everything was stopped.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Seen {
    /// The first one is the owner.
    pub people: Vec<Person>,
    /// The ids and contents of files that the owner can read.
    #[serde(default)]
    pub files: Vec<(String, String)>,
    /// Formats before state 14 have none.
    pub integrations: Option<Integrations>,
    /// Formats before state 19 have none.
    pub protected: Option<Protected>,
    /// Formats before state 20 have none.
    pub assistant: Option<Assistant>,
}

impl Seen {
    /// Adds a newest entry to the audit logs that people have read.
    pub fn expect_audit_entry(&mut self, action: &str) {
        for (path, then) in self.people.iter_mut().flat_map(|one| &mut one.answers) {
            if path.starts_with("/api/v1/audit")
                && let Some(Value::Array(entries)) = then.get_mut("entries")
            {
                entries.insert(0, serde_json::json!({"action": action}));
            }
        }
    }
}

/// One person: how to come back, and what there was.
#[derive(Debug, Serialize, Deserialize)]
pub struct Person {
    /// The name of the account.
    pub name: String,
    /// Its password; without one there is the session alone.
    pub password: Option<String>,
    /// The account.
    pub user: u64,
    /// A session.
    pub token: String,
    /// Answers of `GET`, by path.
    pub answers: Vec<(String, Value)>,
    /// Whole histories by room.
    pub histories: Vec<(u64, Vec<Value>)>,
}

/// The formats of the files of a replica: `state.db` and `log.db`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Formats {
    /// `PRAGMA user_version` of `state.db`.
    pub state: u32,
    /// `PRAGMA user_version` of `log.db`.
    pub log: u32,
}

impl Formats {
    /// The formats of the replica whose directory this is.
    ///
    /// # Errors
    /// When a file cannot be read.
    pub fn of(replica: &Path) -> Result<Self> {
        // Of a copy: to open a file may change it, and its newest pages are in the one beside it.
        let copies = TempDir::new()?;
        let version = |name: &str| -> Result<u32> {
            for file in [name.to_owned(), format!("{name}-wal")] {
                let from = replica.join(&file);
                if from.exists() {
                    std::fs::copy(&from, copies.path().join(&file))
                        .with_context(|| format!("copy {}", from.display()))?;
                }
            }
            let connection = rusqlite::Connection::open(copies.path().join(name))?;
            Ok(connection.query_row("PRAGMA user_version", [], |row| row.get(0))?)
        };
        Ok(Self {
            state: version("state.db")?,
            log: version("log.db")?,
        })
    }

    /// Where the fixture of these formats lies.
    pub fn path(self) -> PathBuf {
        folder().join(format!("state{}-log{}.tar.gz", self.state, self.log))
    }
}

/// Where the fixtures lie.
pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures")
}

/// All fixtures that are kept, by name.
///
/// # Errors
/// When their folder cannot be read.
pub fn kept() -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder())? {
        let path = entry?.path();
        found.extend(path.to_string_lossy().ends_with(".tar.gz").then_some(path));
    }
    found.sort();
    Ok(found)
}

/// Waits until a room has a message that ends with this text, and returns the room's history.
///
/// # Errors
/// When the message does not arrive.
pub async fn until_posted(client: &Client, room: u64, text: &str) -> Result<Vec<Value>> {
    let deadline = Instant::now() + SOON;
    loop {
        let path = format!("/api/v1/rooms/{room}/events?after=0&limit=200");
        let events: Vec<Value> = serde_json::from_value(client.get(&path).await?["events"].take())?;
        let mut bodies = events.iter().filter_map(|event| event["body"].as_str());
        if bodies.any(|body| body.ends_with(text)) {
            return Ok(events);
        }
        ensure!(Instant::now() < deadline, "room {room} lacks {text:?}");
        sleep(Duration::from_millis(50)).await;
    }
}

/// What a person is answered, without the room of the cluster, in which every start adds events, and
/// by a search index that has caught up.
///
/// # Errors
/// When the answer is not 200 with JSON, or the index stays behind.
pub async fn answer(client: &Client, path: &str) -> Result<Value> {
    let deadline = Instant::now() + SOON;
    let mut answer = client.get(path).await?;
    while answer["lags"] == true {
        ensure!(Instant::now() < deadline, "the search index lags");
        sleep(Duration::from_millis(50)).await;
        answer = client.get(path).await?;
    }
    if let Some(fields) = answer.as_object_mut() {
        fields.remove("lags");
        // The list "Later" names the slot at which it was read.
        if path.starts_with("/api/v1/later") {
            fields.remove("slot");
        }
    }
    if let Some(rooms) = answer["rooms"].as_array_mut() {
        rooms.retain(|room| room["system"] != true);
    }
    Ok(answer)
}

/// The data of a fixture in a new directory, and what its people saw.
///
/// # Errors
/// When the file is none that [`make`] made.
pub fn unpack(path: &Path) -> Result<(TempDir, Seen)> {
    let named = || format!("unpack {}", path.display());
    let directory = TempDir::new()?;
    let file = File::open(path).with_context(named)?;
    tar::Archive::new(GzDecoder::new(file))
        .unpack(directory.path())
        .with_context(named)?;
    let text = std::fs::read(directory.path().join(SEEN)).with_context(named)?;
    Ok((directory, serde_json::from_slice(&text)?))
}

/// Whether `now` says all that `then` said: what a later version says besides is its own.
///
/// # Errors
/// When something is missing or another; names the place.
pub fn says_all(then: &Value, now: &Value, place: &str) -> Result<()> {
    match (then, now) {
        (Value::Object(then), Value::Object(now)) => {
            for (key, value) in then {
                let place = format!("{place}.{key}");
                says_all(value, now.get(key).unwrap_or(&Value::Null), &place)?;
            }
        }
        (Value::Array(then), Value::Array(now)) => {
            ensure!(
                then.len() == now.len(),
                "{place}: {} before, {} now",
                then.len(),
                now.len()
            );
            for (index, (then, now)) in then.iter().zip(now).enumerate() {
                says_all(then, now, &format!("{place}[{index}]"))?;
            }
        }
        // A provider is synced again when its interval has passed since the fixture was recorded.
        (then, now) if place.ends_with(".compared_ms") => ensure!(
            then.as_u64() <= now.as_u64(),
            "{place}: {then} before, {now} now"
        ),
        (then, now) => ensure!(then == now, "{place}: {then} before, {now} now"),
    }
    Ok(())
}
