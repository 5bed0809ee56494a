//! How the log shows imports and exports. A step of an import appears without its texts and email addresses.

use proto::v1::Import;
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_access::Change;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::Import(c) => ("import", summary(c)),
        Body::RecordTransfer(c) => (
            "record_transfer",
            json!({"kind": c.kind().as_str_name(), "detail": c.detail}),
        ),
        _ => return None,
    })
}

fn summary(command: &Import) -> Value {
    let owner = command.owner;
    match &command.step {
        Some(Step::Person(person)) => json!({"person": person.key}),
        Some(Step::Room(room)) => json!({"room": room.key}),
        Some(Step::Entries(step)) => json!({"room": step.room, "entries": step.entries.len()}),
        Some(Step::Corrections(step)) => {
            json!({"room": step.room, "corrections": step.texts.len()})
        }
        Some(Step::CreateFile(file)) => json!({"owner": owner, "new_file_bytes": file.size}),
        Some(Step::AppendFile(append)) => json!({"file": append.file, "offset": append.offset}),
        Some(Step::DeleteFile(delete)) => json!({"deleted_file": delete.file}),
        Some(Step::Picture(picture)) => json!({"picture": picture.key}),
        Some(Step::Deactivate(_)) => json!({"deactivated": owner}),
        Some(Step::Access(access)) => match &access.change {
            Some(Change::LowerRole(role)) => json!({"demoted": owner, "role": role}),
            Some(Change::Deactivate(_)) => json!({"deactivated": owner}),
            Some(Change::MakePrivate(step)) => json!({"made_private": step.room}),
            Some(Change::RemoveManager(room)) => json!({"without_manager": room}),
            Some(Change::Markers(markers)) => json!({"markers": markers.keys.len()}),
            None => json!({}),
        },
        None => json!({}),
    }
}
