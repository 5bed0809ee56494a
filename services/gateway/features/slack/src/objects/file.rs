//! Files as Slack's file objects.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use proto::v1::File;
use serde_json::{Value, json};

use crate::address::Addresses;
use crate::ids::{self, TEAM};

/// Only `files.info` and `files.list` add where the file is shared.
pub(crate) fn file(file: &File, owner: u64, created_ms: u64, addresses: &Addresses) -> Value {
    let name = utf8_percent_encode(&file.name, NON_ALPHANUMERIC).to_string();
    let path = format!("api/v1/files/{}/{}", file.file, name.replace("%2E", "."));
    let url = format!("{}{path}", addresses.api);
    let (_, extension) = file.name.rsplit_once('.').unwrap_or(("", "binary"));
    let mut object = json!({
        "id": ids::file(file.file),
        "name": file.name,
        "title": file.name,
        "size": file.size,
        "mimetype": file.media_type,
        "filetype": extension.to_lowercase(),
        "pretty_type": extension.to_uppercase(),
        "user": ids::user(owner),
        "user_team": TEAM,
        "created": created_ms / 1000,
        "timestamp": created_ms / 1000,
        "url_private": url,
        "url_private_download": format!("{url}?save"),
        "permalink": format!("{}{path}", addresses.page),
        "mode": "hosted",
        "file_access": "visible",
        "media_display_type": "unknown",
        "permalink_public": "",
        "external_type": "",
        "username": "",
        "channels": [],
        "groups": [],
        "ims": [],
        "shares": {},
        "display_as_bot": false,
        "editable": false,
        "has_rich_preview": false,
        "is_external": false,
        "is_public": false,
        "is_starred": false,
        "public_url_shared": false,
    });
    if file.width > 0 {
        (object["original_w"], object["original_h"]) = (file.width.into(), file.height.into());
    }
    object
}
