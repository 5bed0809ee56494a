//! Presents a bot's permissions as Slack's scopes. The state machine enforces them; the checks here only
//! choose the error.

use proto::v1::{ListNewsRequest, ListNewsResponse};

use crate::actor::Actor;
use crate::failure::Failure;
use frames::BotPermission;
use gateway_core::errors::Error;

pub(super) const MISSING_SCOPE: &str = "missing_scope";

const READ_SCOPES: &str = "app_mentions:read,bookmarks:read,channels:history,channels:read,emoji:read,\
    files:read,groups:history,groups:read,im:history,im:read,mpim:history,mpim:read,pins:read,reactions:read,\
    search:read,team:read,usergroups:read,users.profile:read,users:read";
const WRITE_SCOPES: &str = "assistant:write,bookmarks:write,chat:write,chat:write.customize,commands,\
    connections:write,files:write,im:write,mpim:write,pins:write,reactions:write";

/// The label on the admin page, and the scopes. Errors name the first scope.
const fn describe(permission: BotPermission) -> (&'static str, &'static [&'static str]) {
    match permission {
        BotPermission::PublicRooms => (
            "List and join public rooms",
            &["channels:join", "chat:write.public"],
        ),
        // Every token has `users:read`, for the people that it can see.
        BotPermission::People => ("See and message everyone", &[]),
        BotPermission::EmailAddresses => ("Read email addresses", &["users:read.email"]),
        BotPermission::ManageRooms => ("Manage rooms", &["channels:manage", "groups:write"]),
        BotPermission::NotifyEveryone => ("Notify everyone in a room", &[]),
    }
}

/// The scopes of a token, separated by commas. Errbot does not start without them.
pub(super) fn list(may_write: bool, granted: &[BotPermission]) -> String {
    let mut scopes = vec![READ_SCOPES];
    scopes.extend(may_write.then_some(WRITE_SCOPES));
    scopes.extend(granted.iter().flat_map(|one| describe(*one).1));
    scopes.join(",")
}

/// What a list of Slack's scopes means in Chatterbox.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Requested {
    /// The permissions that the scopes need, in ascending order.
    pub permissions: Vec<BotPermission>,
    /// Scopes for features that Chatterbox lacks, in alphabetical order.
    pub unsupported: Vec<String>,
}

/// Maps the scopes of a manifest or an OAuth request to permissions. `chat:write` does not grant
/// `NotifyEveryone`, because nearly every bot requests that scope and few mention everyone.
pub fn requested<'s>(scopes: impl IntoIterator<Item = &'s str>) -> Requested {
    let mut found = Requested::default();
    for scope in scopes {
        let is_in = |list: &str| list.split(',').any(|known| known == scope);
        match scope {
            "channels:read" | "channels:join" | "chat:write.public" => {
                found.permissions.push(BotPermission::PublicRooms);
            }
            "users:read" | "usergroups:read" => found.permissions.push(BotPermission::People),
            "users:read.email" => found.permissions.push(BotPermission::EmailAddresses),
            "channels:manage"
            | "channels:write.invites"
            | "channels:write.topic"
            | "groups:write"
            | "groups:write.invites"
            | "groups:write.topic" => found.permissions.push(BotPermission::ManageRooms),
            _ if is_in(READ_SCOPES) || is_in(WRITE_SCOPES) => {}
            _ => found.unsupported.push(scope.to_owned()),
        }
    }
    found.permissions.sort_unstable();
    found.permissions.dedup();
    found.unsupported.sort_unstable();
    found.unsupported.dedup();
    found
}

fn granted_in(news: ListNewsResponse) -> Vec<BotPermission> {
    let state = news.bot.unwrap_or_default();
    state
        .permissions()
        .filter_map(BotPermission::from_wire)
        .collect()
}

impl Actor {
    /// Without a position, this request returns the bot's state and no events.
    fn state_request(&self) -> ListNewsRequest {
        ListNewsRequest {
            user: self.id.0,
            limit: 1,
            ..Default::default()
        }
    }

    pub(super) async fn permissions(&self) -> Result<Vec<BotPermission>, Error> {
        match self.is_bot {
            true => self.query(self.state_request()).await.map(granted_in),
            false => Ok(Vec::new()),
        }
    }

    /// Rejects a bot that lacks the permission. A user's rights depend on the role instead.
    pub(super) async fn require(&self, permission: BotPermission) -> Result<(), Failure> {
        let pick = |news| granted_in(news).contains(&permission).then_some(());
        if !self.is_bot || self.find(self.state_request(), pick).await?.is_some() {
            return Ok(());
        }
        let (label, scopes) = describe(permission);
        let mut remedy =
            format!("ask an admin to turn on \"{label}\" for this bot under Bots and tokens");
        if permission == BotPermission::PublicRooms {
            remedy += &format!(", or send /invite @{} in the channel", self.name);
        }
        let provided = list(true, &self.permissions().await?);
        Err(Failure::new(MISSING_SCOPE, remedy)
            .with_field("needed", scopes.first().copied().into())
            .with_field("provided", provided.into()))
    }
}
