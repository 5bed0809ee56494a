//! How the log shows the commands for uploaded files.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::CreateFile(c) => ("create_file", json!({"name": c.name, "size": c.size})),
        Body::AppendFile(c) => (
            "append_file",
            json!({"file": c.file, "offset": c.offset, "chunks": c.chunks.len()}),
        ),
        Body::DeleteFile(c) => ("delete_file", json!({"file": c.file})),
        _ => return None,
    })
}
