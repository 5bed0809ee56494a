//! New users and changed rooms as Slack's events.
//!
//! The feed has only ids. The objects come from the same reads as in `users.info` and `conversations.info`, so
//! an event never shows more than those methods do.

use proto::v1::directory_change::Kind;
use proto::v1::{BotEventKind, DirectoryChange};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::Recipient;
use super::events::Event;
use crate::ids::{self, Ts};
use crate::limits::READ_RETRY_PAUSE;
use crate::objects;
use frames::RoomKind;
use gateway_core::convert;
use gateway_core::errors::Error;

impl Recipient {
    /// Waits through any outage. `None`: the bot cannot see the user or room.
    pub(crate) async fn directory_event(
        &self,
        position: u64,
        change: &DirectoryChange,
    ) -> Option<Event> {
        let mut inner = loop {
            match self.describe(change).await {
                Err(error) if error.is_temporary() => sleep(READ_RETRY_PAUSE).await,
                found => break found.ok()??,
            }
        };
        inner["event_ts"] = Ts::new(change.at_ms, 0).to_string().into();
        let second = change.at_ms / 1000;
        let id = format!("EvD{position}T{second}");
        Some(Event::new(
            BotEventKind::Member,
            self.bot.id.0,
            &id,
            second,
            &inner,
        ))
    }

    async fn describe(&self, change: &DirectoryChange) -> Result<Option<Value>, Error> {
        let verb = match change.kind() {
            Kind::Unspecified => return Ok(None),
            Kind::UserCreated => {
                let person = self.bot.people(vec![change.user], false).await?.pop();
                let Some(person) = person.filter(|person| person.active) else {
                    return Ok(None);
                };
                let mut users = [objects::user(&person, &self.addresses)];
                self.bot.add_emails(&mut users).await?;
                return Ok(Some(
                    json!({"type": "team_join", "user": users[0], "cache_ts": change.at_ms / 1000}),
                ));
            }
            Kind::RoomCreated => "created",
            Kind::RoomRenamed => "rename",
            Kind::RoomArchived => "archive",
            Kind::RoomRestored => "unarchive",
        };
        let found = self.bot.query(self.bot.room_request(change.room)).await?;
        let Some(room) = found.rooms.into_iter().next().map(convert::summary) else {
            return Ok(None);
        };
        let name = match room.about.kind {
            RoomKind::Public => format!("channel_{verb}"),
            RoomKind::Private => format!("group_{verb}"),
            // slack-machine cannot answer in a room that is not in its cache, and it ignores `im_created`.
            // `member_joined_channel` would fill the cache too, but other bots respond to it with a greeting.
            RoomKind::Direct => "group_unarchive".to_owned(),
        };
        let channel = objects::channel(&room, self.bot.id);
        Ok(Some(if name.ends_with("archive") {
            let user = ids::user(change.user);
            json!({"type": name, "channel": channel["id"], "user": user, "actor_id": user, "is_moved": 0})
        } else {
            json!({"type": name, "channel": channel})
        }))
    }
}
