//! Reads and writes the stored team settings.

use prost::Message as _;
use proto::v1::{SignInPolicy, SignUpMode, TeamSettings};
use rusqlite::Connection;

use crate::model::error::StorageError;
use crate::model::ids::to_sql;
use crate::model::room_kind;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

pub(crate) fn read(connection: &Connection) -> Result<TeamSettings, StorageError> {
    let stored = encoded::read(connection, "SELECT settings FROM settings WHERE id = 1", [])?;
    let settings = stored.unwrap_or_else(|| TeamSettings {
        sign_up: SignUpMode::Open.into(),
        ..TeamSettings::default()
    });
    // A damaged value must not fall back to open sign-up.
    if !is_known(settings.sign_up) {
        let number = settings.sign_up;
        return Err(StorageError::Damaged(format!(
            "unknown sign-up mode {number}"
        )));
    }
    Ok(settings)
}

pub(crate) fn write(connection: &Connection, settings: &TeamSettings) -> rusqlite::Result<()> {
    connection.run(
        "INSERT OR REPLACE INTO settings (id, settings) VALUES (1, ?1)",
        [settings.encode_to_vec()],
    )
}

/// Whether the room is public and not archived.
pub(crate) fn is_open_to_newcomers(connection: &Connection, room: u64) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM rooms WHERE id = ?1 AND kind = ?2 AND archived = 0",
        [to_sql(room), room_kind::PUBLIC],
    )
}

pub(super) fn is_known(mode: i32) -> bool {
    SignUpMode::try_from(mode).is_ok_and(|mode| mode != SignUpMode::Unspecified)
}

pub(crate) fn policy(connection: &Connection) -> Result<SignInPolicy, StorageError> {
    Ok(read(connection)?.sign_in.unwrap_or_default())
}

/// Whether the first owner has signed up. An import can create accounts before that, and the last owner
/// cannot give up the role.
pub(crate) fn has_owner(connection: &Connection) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM accounts INDEXED BY owners WHERE role = 1",
        [],
    )
}
