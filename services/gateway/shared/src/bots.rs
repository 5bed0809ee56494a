//! What webhooks, slash commands and Slack's API have in common.

use std::fmt::Debug;

use content::emoji::with_emoji;
use futures_util::future::BoxFuture;
use proto::v1::{BotInfo, ListBotsRequest};

use frames::ids::UserId;
use frames::{CommandAnswer, CommandEntry, Me, RoomKind, RoomSummary};
use gateway_core::errors::Error;
use gateway_core::limits::EMOJI_BYTES_MAX;
use gateway_core::replicas::Replicas;

/// The bots that have settings, reports or a position. `UserId(0)`: for the gateway itself.
pub async fn list(replicas: &Replicas, user: UserId) -> Result<Vec<BotInfo>, Error> {
    let request = ListBotsRequest { user: user.0 };
    Ok(replicas.reads.query_as_admin(request).await?.bots)
}

pub fn commands(bot: &BotInfo) -> impl Iterator<Item = CommandEntry> {
    let commands = bot.state.iter().flat_map(|state| &state.commands);
    commands.map(|command| CommandEntry {
        name: command.name.clone(),
        description: command.description.clone(),
        should_escape: command.should_escape,
    })
}

/// Slack's name for direct messages; theirs are lists of people here.
pub fn channel_name(room: &RoomSummary) -> String {
    match room.about.kind {
        RoomKind::Direct => "directmessage".to_owned(),
        _ => room.name.clone(),
    }
}

/// `:fire:`, `fire` or the emoji itself. Another name may be that of a custom emoji, and stays in
/// colons: the state machine drops it if there is none.
pub fn shown_emoji(name: &str) -> String {
    let found = with_emoji(&format!(":{}:", name.trim().trim_matches(':')));
    let found = found.trim_matches(':');
    if frames::limits::is_emoji_name(found) {
        return format!(":{found}:");
    }
    if found.is_ascii() || found.len() > EMOJI_BYTES_MAX {
        return String::new();
    }
    found.to_owned()
}

/// Delivers slash commands to bots. Slack's API implements it, because it owns their sockets.
pub trait BotCommands: Debug + Send + Sync {
    /// Runs a command for a user who can write in the room.
    fn run<'a>(
        &'a self,
        bot: BotInfo,
        user: &'a Me,
        room: &'a RoomSummary,
        name: &'a str,
        text: String,
        tab: u32,
    ) -> BoxFuture<'a, Result<CommandAnswer, Error>>;
}
