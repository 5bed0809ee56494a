//! Keeps the messages and findings of an export on disk, and returns the messages of a room by time.

use std::path::Path;

use frames::ImportFinding;
use rusqlite::{Connection, params};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sqlite as _;

use super::keys::Key;
use super::{Message, RoomIndex};
use crate::Error;
use crate::limits::{PAGE_BYTES_MAX, PAGE_MESSAGES_MAX};

/// Nothing has to survive the process, so there is no journal, and the one transaction is never committed.
const SCHEMA: &str = "
    PRAGMA journal_mode = OFF;
    PRAGMA synchronous = OFF;
    PRAGMA locking_mode = EXCLUSIVE;
    PRAGMA page_size = 16384;
    PRAGMA cache_size = -16384;
    CREATE TABLE messages (room INTEGER, at_us INTEGER, place INTEGER, message BLOB,
        PRIMARY KEY (room, at_us, place)) WITHOUT ROWID;
    CREATE TABLE seen (room INTEGER, key BLOB, times INTEGER, PRIMARY KEY (room, key)) WITHOUT ROWID;
    CREATE TABLE tombstones (key BLOB, room INTEGER, PRIMARY KEY (key, room)) WITHOUT ROWID;
    CREATE TABLE deferred (value BLOB);
    CREATE TABLE findings (room INTEGER, finding BLOB);
    BEGIN;";

pub(crate) struct Spool {
    database: Connection,
    pub(crate) messages: u64,
}

/// The place in a room after which a page begins.
#[derive(Clone, Copy, Default)]
pub(crate) struct Cursor(i64, i64);

impl Spool {
    /// The file has no name afterwards, so even a killed process leaves no texts behind.
    pub(super) fn create(scratch: &Path) -> Result<Self, Error> {
        let file = tempfile::NamedTempFile::new_in(scratch).map_err(Error::scratch)?;
        let database = Connection::open(file.path())?;
        database.execute_batch(SCHEMA)?;
        Ok(Self {
            database,
            messages: 0,
        })
    }

    /// How often the room has had this key before.
    pub(super) fn repetitions(&self, room: RoomIndex, key: Key) -> Result<u32, Error> {
        let count = "INSERT INTO seen VALUES (?1, ?2, 0) ON CONFLICT DO UPDATE SET times = times + 1 RETURNING times";
        Ok(self
            .database
            .prepare_cached(count)?
            .query_row(params![room as i64, key.to_vec()], |row| row.get(0))?)
    }

    pub(super) fn add(
        &mut self,
        room: RoomIndex,
        order_us: u64,
        message: &Message,
    ) -> Result<(), Error> {
        self.messages += 1;
        let message = serde_json::to_vec(message).map_err(Error::scratch)?;
        let mut insert = self
            .database
            .prepare_cached("INSERT INTO messages VALUES (?1, ?2, ?3, ?4)")?;
        insert.execute(params![
            room as i64,
            order_us as i64,
            self.messages as i64,
            message
        ])?;
        Ok(())
    }

    /// The next messages; none at the end of the room.
    pub(crate) fn page(&self, room: RoomIndex, cursor: &mut Cursor) -> Result<Vec<Message>, Error> {
        let mut select = self.database.prepare_cached(
            "SELECT at_us, place, message FROM messages WHERE room = ?1 AND (at_us, place) > (?2, ?3) ORDER BY at_us, place",
        )?;
        let mut rows = select.query([room as i64, cursor.0, cursor.1])?;
        let (mut page, mut bytes) = (Vec::new(), 0);
        while page.len() < PAGE_MESSAGES_MAX
            && bytes < PAGE_BYTES_MAX
            && let Some(row) = rows.next()?
        {
            *cursor = Cursor(row.get(0)?, row.get(1)?);
            let message: Vec<u8> = row.get(2)?;
            bytes += message.len();
            page.push(serde_json::from_slice(&message).map_err(Error::scratch)?);
        }
        Ok(page)
    }

    /// `room`: an id in the cluster.
    pub(crate) fn add_tombstone(&self, key: &[u8], room: u64) -> Result<(), Error> {
        let insert = "INSERT OR IGNORE INTO tombstones VALUES (?1, ?2)";
        self.database
            .prepare_cached(insert)?
            .execute(params![key, room as i64])?;
        Ok(())
    }

    /// The rooms of the cluster in which the message with this key was deleted.
    pub(crate) fn tombstones(&self, key: Key) -> Result<Vec<u64>, Error> {
        let mut select = self
            .database
            .prepare_cached("SELECT room FROM tombstones WHERE key = ?1")?;
        let rooms = select.query_map([key.to_vec()], |row| Ok(row.get::<_, i64>(0)? as u64))?;
        Ok(rooms.collect::<Result<_, _>>()?)
    }

    /// Keeps a value for [`Self::each_deferred`].
    pub(crate) fn defer(&self, value: &impl Serialize) -> Result<(), Error> {
        let value = serde_json::to_vec(value).map_err(Error::scratch)?;
        self.database
            .prepare_cached("INSERT INTO deferred VALUES (?1)")?
            .execute([value])?;
        Ok(())
    }

    pub(crate) fn each_deferred<T: DeserializeOwned>(
        &self,
        mut take: impl FnMut(T) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut select = self
            .database
            .prepare("SELECT value FROM deferred ORDER BY rowid")?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            take(serde_json::from_slice(&row.get::<_, Vec<u8>>(0)?).map_err(Error::scratch)?)?;
        }
        Ok(())
    }

    pub(super) fn note(
        &self,
        room: Option<RoomIndex>,
        finding: &ImportFinding,
    ) -> Result<(), Error> {
        let finding = serde_json::to_vec(finding).map_err(Error::scratch)?;
        let mut insert = self
            .database
            .prepare_cached("INSERT INTO findings VALUES (?1, ?2)")?;
        insert.execute(params![room.map(|room| room as i64), finding])?;
        Ok(())
    }

    pub(crate) fn each_finding(
        &self,
        mut take: impl FnMut(Option<RoomIndex>, ImportFinding) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut select = self
            .database
            .prepare("SELECT room, finding FROM findings ORDER BY rowid")?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            let (room, finding): (Option<i64>, Vec<u8>) = (row.get(0)?, row.get(1)?);
            take(
                room.map(|room| room as RoomIndex),
                serde_json::from_slice(&finding).map_err(Error::scratch)?,
            )?;
        }
        Ok(())
    }
}
