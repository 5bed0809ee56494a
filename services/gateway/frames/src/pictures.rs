//! Custom emoji and previews of links: docs/protocol.md, section 1.4.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, UserId};

#[cfg(feature = "openapi")]
use crate::limits::LINK_BYTES_MAX;

/// A custom emoji, written as `:name:` in messages and reactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct EmojiEntry {
    /// The emoji name, without colons.
    pub name: String,
    /// Download the image from `files/{id}`.
    pub picture: FileId,
    /// The user who added the emoji. Guests and bots see this field only for their own emoji.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub created_by: Option<UserId>,
    /// Unix time in milliseconds.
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

/// Response to `GET /api/v1/emoji`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct EmojiAnswer {
    /// Ordered by name.
    pub emoji: Vec<EmojiEntry>,
}

/// Metadata from an external web page. All strings are plain text and must never be rendered as
/// markup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LinkPreview {
    /// The URL as written in the message.
    pub url: String,
    /// The site's name, or its host name if it declares none.
    pub site: String,
    /// Omitted if the link points to an image.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub title: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub description: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub picture: Option<LinkPicture>,
}

/// The server's copy of a link preview image.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LinkPicture {
    /// Download the image from `files/{id}`.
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

/// Response to `GET /api/v1/rooms/{room}/messages/{seq}/previews`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LinkPreviewsAnswer {
    /// In the order in which the links appear.
    pub previews: Vec<LinkPreview>,
}

/// Request body for `POST /api/v1/rooms/{room}/messages/{seq}/previews/remove`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RemoveLinkPreview {
    pub cid: Cid,
    /// The `url` of the preview to remove.
    #[cfg_attr(feature = "openapi", schemars(length(max = LINK_BYTES_MAX)))]
    pub url: String,
}

/// Response to `GET /api/v1/link-previews`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LinkPreviewSettingsAnswer {
    /// Whether new messages get link previews.
    pub enabled: bool,
}

/// Request body for `PUT /api/v1/link-previews`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct EnableLinkPreviews {
    pub cid: Cid,
    pub enabled: bool,
}
