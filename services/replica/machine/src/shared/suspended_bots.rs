//! What happens to a bot when one of its admins loses rights (permissions/bot_admins.rs).

use prost::Message as _;
use rusqlite::params;

use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId};
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::permissions::bot_admins::bots_of;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// Makes gateways check their sockets if a bot depends on this account, whose rights have changed.
    pub(crate) fn recheck_bots_of(&mut self, user: UserId) -> Result<(), StorageError> {
        if !bots_of(self.connection, user)?.is_empty() {
            (self.team_changes.sessions, self.jobs_changed) = (true, true);
        }
        Ok(())
    }

    /// Suspends the bots through which a user who is no longer in a private room could go on reading it, unless
    /// the user is an owner.
    pub(crate) fn suspend_bots_in(
        &mut self,
        room: RoomId,
        user: UserId,
    ) -> Result<(), StorageError> {
        if !self.rules.has(Rule::DEPENDENT_GRANTS)
            || self.cache.known_room(self.connection, room)?.kind != room_kind::PRIVATE
        {
            return Ok(());
        }
        for (bot, mut state) in bots_of(self.connection, user)? {
            if !state.owners.contains(&user.0)
                && self.cache.is_member(self.connection, room, bot)?
            {
                state.owners.push(user.0);
                self.connection.run(
                    "UPDATE bots SET state = ?2 WHERE user = ?1",
                    params![bot, state.encode_to_vec()],
                )?;
                (self.team_changes.sessions, self.jobs_changed) = (true, true);
            }
        }
        Ok(())
    }
}
