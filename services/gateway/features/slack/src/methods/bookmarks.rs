//! `bookmarks.*`. Rooms have no bookmarks bar, so a bookmark is a pinned message with its link.

use content::payload::{list, text};
use proto::v1::{DeleteMessage, LinkedEvent, PinMessage, PostMessage, command};
use serde_json::{Value, json};

use super::{Answer, Call, marks};
use crate::draft::{Content, Draft};
use crate::failure::Failure;
use crate::ids::{self, Channel, TEAM};
use crate::objects;

/// Distinguishes a bookmark from other pinned messages.
const BLOCK_ID: &str = "bookmark";

#[derive(Default)]
struct Bookmark {
    title: String,
    link: String,
    /// With colons, or empty.
    emoji: String,
    seq: u64,
    author: u64,
    created_ms: u64,
    updated_ms: u64,
}

impl Bookmark {
    fn of(found: &LinkedEvent) -> Option<Self> {
        let (event, message) = objects::parts(found)?;
        let stored: Value = serde_json::from_str(&message.blocks).ok()?;
        let block = Some(&stored["blocks"][0]).filter(|block| block["block_id"] == BLOCK_ID)?;
        let parts = list(&block["elements"][0], "elements");
        let part = |kind: &str| parts.iter().find(|one| one["type"] == kind);
        let link = part("link")?;
        Some(Self {
            title: text(link, "text"),
            link: text(link, "url"),
            emoji: part("emoji").map_or_else(String::new, |one| format!(":{}:", text(one, "name"))),
            seq: event.seq,
            author: event.author,
            created_ms: event.timestamp_ms,
            updated_ms: message.state.as_ref().map_or(0, |state| state.edited_ms),
        })
    }

    /// Takes the fields that the call has, and returns the message.
    async fn update(&mut self, call: &Call) -> Result<Draft, Failure> {
        for (name, field) in [
            ("title", &mut self.title),
            ("link", &mut self.link),
            ("emoji", &mut self.emoji),
        ] {
            if call.arguments.has(name) {
                call.arguments.text(name).trim().clone_into(field);
            }
        }
        if self.title.is_empty() {
            return Err(Failure::invalid("missing required field: title"));
        }
        if !crate::inputs::is_url(&self.link) {
            let remedy = "link must start with https:// or http://";
            return Err(Failure::new("invalid_link", remedy));
        }
        let emoji = self.emoji.trim_matches(':');
        if !emoji
            .chars()
            .all(|c| c.is_alphanumeric() || "_+-:".contains(c))
        {
            let remedy = "emoji must be a name, such as :link:";
            return Err(Failure::new("invalid_emoji", remedy));
        }
        let icon = match emoji {
            "" => json!({"type": "text", "text": "🔖"}),
            name => json!({"type": "emoji", "name": name}),
        };
        let link = json!({"type": "link", "url": self.link, "text": self.title});
        let line = json!({"type": "rich_text_section", "elements": [icon, {"type": "text", "text": " "}, link]});
        let content = Content {
            blocks: vec![json!({"type": "rich_text", "block_id": BLOCK_ID, "elements": [line]})],
            ..Content::default()
        };
        let draft = Draft::new(&call.actor, content).await?.whole()?;
        if draft.blocks.is_empty() {
            return Err(Failure::invalid("title and link are too long"));
        }
        Ok(draft)
    }

    fn id(&self) -> String {
        format!("Bk{:08}", self.seq)
    }

    fn object(&self, channel: Channel) -> Value {
        json!({
            "id": self.id(),
            "channel_id": channel.id(),
            "type": "link",
            "title": self.title,
            "link": self.link,
            "emoji": self.emoji,
            "rank": format!("{:012}", self.seq),
            "date_created": self.created_ms / 1000,
            "date_updated": self.updated_ms / 1000,
            "last_updated_by_user_id": ids::user(self.author),
            "last_updated_by_team_id": TEAM,
            "app_id": ids::app(self.author),
        })
    }
}

async fn channel(call: &Call) -> Result<Channel, Failure> {
    let id = call.arguments.required("channel_id")?;
    Ok(Channel::of(&call.actor.room(&id).await?))
}

/// Oldest first.
async fn all(call: &Call, channel: Channel) -> Result<Vec<Bookmark>, Failure> {
    let pinned = marks::pinned(call, channel).await?;
    let mut bookmarks: Vec<Bookmark> = pinned.iter().filter_map(Bookmark::of).collect();
    bookmarks.sort_by_key(|one| one.seq);
    Ok(bookmarks)
}

/// The bookmark of the argument `bookmark_id`, if the caller has added it.
async fn own(call: &Call, channel: Channel) -> Result<Bookmark, Failure> {
    let id = call.arguments.required("bookmark_id")?;
    let mut bookmarks = all(call, channel).await?.into_iter();
    match bookmarks.find(|one| one.id() == id) {
        Some(found) if found.author == call.actor.id.0 => Ok(found),
        Some(_) => Err(Failure::new(
            "permission_denied",
            "a bot can change only its own bookmarks",
        )),
        None => Err(Failure::new(
            "not_found",
            "the channel has no bookmark with this id",
        )),
    }
}

async fn delete(call: &Call, room: u64, seq: u64) -> Answer {
    let deletion = command::Body::DeleteMessage(DeleteMessage { room, seq });
    call.actor.submit(deletion).await.map(|_| json!({}))
}

pub(super) async fn add(call: &Call) -> Answer {
    if call.arguments.required("type")? != "link" {
        return Err(Failure::new("invalid_bookmark_type", "type must be link"));
    }
    let (channel, mut bookmark) = (channel(call).await?, Bookmark::default());
    let room = channel.room;
    let like = PostMessage {
        room,
        ..PostMessage::default()
    };
    let posted = bookmark.update(call).await?.post(&call.actor, like).await?;
    let seq = posted.seq;
    let pin = command::Body::PinMessage(PinMessage { room, seq });
    if let Err(failure) = call.actor.submit(pin).await {
        // The bot cannot remove a message that is not a bookmark, because it has no id for it.
        drop(delete(call, room, seq).await);
        return Err(failure.renamed("invalid_arguments", "too_many_bookmarks"));
    }
    (bookmark.seq, bookmark.author) = (seq, call.actor.id.0);
    bookmark.created_ms = posted.timestamp_ms;
    Ok(json!({"bookmark": bookmark.object(channel)}))
}

pub(super) async fn edit(call: &Call) -> Answer {
    let channel = channel(call).await?;
    let mut bookmark = own(call, channel).await?;
    let draft = bookmark.update(call).await?;
    draft
        .replace(&call.actor, channel.room, bookmark.seq)
        .await?;
    bookmark.updated_ms = ops::clock::now_ms();
    Ok(json!({"bookmark": bookmark.object(channel)}))
}

pub(super) async fn remove(call: &Call) -> Answer {
    let channel = channel(call).await?;
    delete(call, channel.room, own(call, channel).await?.seq).await
}

pub(super) async fn in_channel(call: &Call) -> Answer {
    let channel = channel(call).await?;
    let bookmarks = all(call, channel).await?;
    let objects: Vec<Value> = bookmarks.iter().map(|one| one.object(channel)).collect();
    Ok(json!({ "bookmarks": objects }))
}
