//! Custom emoji and previews of links: docs/protocol.md, section 1.4.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, UserId};
use crate::limits::LINK_BYTES_MAX;

/// A custom emoji, which texts and reactions name as `:name:`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct EmojiEntry {
    /// Without colons.
    pub name: String,
    /// Its content is at `files/{id}`.
    pub picture: FileId,
    /// Left out for guests and bots, unless they have created it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub created_by: Option<UserId>,
    /// Milliseconds since 1970.
    pub created_ms: u64,
}

impl From<v1::CustomEmoji> for EmojiEntry {
    fn from(emoji: v1::CustomEmoji) -> Self {
        Self {
            name: emoji.name,
            picture: FileId(emoji.file),
            created_by: (emoji.created_by > 0).then_some(UserId(emoji.created_by)),
            created_ms: emoji.created_ms,
        }
    }
}

/// Answers `GET /api/v1/emoji`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct EmojiAnswer {
    /// Ordered by name.
    pub emoji: Vec<EmojiEntry>,
}

/// What a foreign page says about itself. All texts are plain, and must never be shown as markup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LinkPreview {
    /// The link as it stands in the message.
    pub url: String,
    /// The name that the site gives itself, or else its host.
    pub site: String,
    /// Left out for a link to a picture.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub title: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub description: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub picture: Option<LinkPicture>,
}

/// The chat's own copy of a page's picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LinkPicture {
    /// Its content is at `files/{id}`.
    pub id: FileId,
    /// In pixels.
    pub width: u32,
    pub height: u32,
}

impl From<v1::LinkPreview> for LinkPreview {
    fn from(preview: v1::LinkPreview) -> Self {
        let picture = LinkPicture {
            id: FileId(preview.picture),
            width: preview.width,
            height: preview.height,
        };
        Self {
            url: preview.url,
            site: preview.site,
            title: preview.title,
            description: preview.description,
            picture: (preview.picture > 0).then_some(picture),
        }
    }
}

/// Answers `GET /api/v1/rooms/{room}/messages/{seq}/previews`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LinkPreviewsAnswer {
    /// In the order of their links.
    pub previews: Vec<LinkPreview>,
}

/// `POST /api/v1/rooms/{room}/messages/{seq}/previews/remove`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RemoveLinkPreview {
    pub cid: Cid,
    /// As in the preview.
    #[schemars(length(max = LINK_BYTES_MAX))]
    pub url: String,
}

/// Answers `GET /api/v1/link-previews`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LinkPreviewSettingsAnswer {
    /// Whether new messages get previews of their links.
    pub enabled: bool,
}

/// `PUT /api/v1/link-previews`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct EnableLinkPreviews {
    pub cid: Cid,
    pub enabled: bool,
}
