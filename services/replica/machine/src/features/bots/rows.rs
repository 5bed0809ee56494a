//! The stored settings and position of each bot.

use prost::Message as _;
use proto::v1::BotState;
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{UserId, from_sql};
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// The bot's state, or the defaults if it has no row.
pub(crate) fn state(connection: &Connection, bot: UserId) -> Result<BotState, StorageError> {
    let query = "SELECT state FROM bots WHERE user = ?1";
    Ok(encoded::read(connection, query, [bot])?.unwrap_or_default())
}

/// Every bot's stored state, ordered by id. Includes bots that can no longer connect.
pub(crate) fn all(connection: &Connection) -> Result<Vec<(UserId, BotState)>, StorageError> {
    let mut statement = connection.prepare_cached("SELECT user, state FROM bots ORDER BY user")?;
    let (mut found, mut bots) = (statement.query([])?, Vec::new());
    while let Some(row) = found.next()? {
        let bot = UserId(from_sql(row.get(0)?));
        bots.push((bot, encoded::decode(row.get_ref(1)?)?));
    }
    Ok(bots)
}

/// The end of the bots' event feed: the `eid` of the newest event in any room, but never 0, which
/// means "no position". Using the end of the newest slot would loop: recording a position takes a
/// slot, which would advance the position again.
pub(crate) fn newest_position(connection: &Connection) -> rusqlite::Result<u64> {
    let newest = connection.value("SELECT ifnull(max(eid), 1) FROM events", [])?;
    Ok(from_sql(newest))
}

pub(crate) fn write(
    connection: &Connection,
    bot: UserId,
    state: &BotState,
) -> rusqlite::Result<()> {
    connection.run(
        "INSERT OR REPLACE INTO bots (user, state) VALUES (?1, ?2)",
        params![bot, state.encode_to_vec()],
    )
}

impl Context<'_> {
    pub(super) fn store_bot(&self, bot: UserId, state: &BotState) -> rusqlite::Result<()> {
        write(self.connection, bot, state)
    }
}
