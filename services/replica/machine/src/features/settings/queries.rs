//! Reads the team settings for gateways and users.

use proto::v1::{GetSettingsResponse, GetTeamResponse};

use crate::features::settings::rows;
use crate::model::error::Error;
use crate::model::ids::UserId;
use crate::permissions::{Read, reader_role, reads_public_rooms};
use crate::shared::reader::{Reader, View};

impl Reader {
    /// The settings that only signed-in users see. Guests and bots get no default rooms.
    pub fn team(&mut self, caller: UserId) -> Result<View<GetTeamResponse>, Error> {
        self.read(|connection| {
            let Some(role) = reader_role(connection, caller, Read::Own)? else {
                return Ok(GetTeamResponse::default());
            };
            let stored = rows::read(connection)?;
            let mut default_rooms = Vec::new();
            for room in stored.default_rooms {
                if role.is_insider() && rows::is_open_to_newcomers(connection, room)? {
                    default_rooms.push(room);
                }
            }
            Ok(GetTeamResponse {
                public_rooms_readable: reads_public_rooms(connection, caller)?,
                default_rooms,
                call_url: stored.call_url,
                device_history_off: stored.device_history_off,
                huddles: stored.huddles,
                manager_webhooks_off: stored.manager_webhooks_off,
            })
        })
    }

    pub fn settings(&mut self) -> Result<View<GetSettingsResponse>, Error> {
        self.read(|connection| {
            let stored = rows::read(connection)?;
            Ok(GetSettingsResponse {
                sign_up: stored.sign_up,
                team: stored.team.clone(),
                settings: Some(stored),
                providers: Vec::new(),
                has_accounts: rows::has_owner(connection)?,
            })
        })
    }
}
