//! Decodes the JSON of a gateway of any version into the types of the crate `frames`.
//!
//! The types of `frames` are strict, because the gateway checks requests with them. A later gateway
//! may send frames, events and values that they lack, and the chat must go on.

use frames::ids::Cid;
use frames::{
    AccountRole, ByeReason, ErrorCode, EventKind, NotificationLevel, RoomKind, ServerFrame,
    TokenScope,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

/// The frames that the client acts on. To skip a damaged one would leave the chat waiting for ever.
const NEEDED: [&str; 12] = [
    "hello", "ready", "ev", "gap", "live", "uev", "ack", "done", "err", "lag", "cluster", "bye",
];

/// Decodes a frame; `None` if it is unknown and the client can do without it.
pub(super) fn frame(text: &str) -> serde_json::Result<Option<ServerFrame>> {
    let json: Value = serde_json::from_str(text)?;
    let is_needed = json["t"].as_str().is_none_or(|tag| NEEDED.contains(&tag));
    match body(json) {
        Err(_) if !is_needed => Ok(None),
        decoded => decoded.map(Some),
    }
}

/// Decodes the body of an HTTP response.
pub(super) fn body<T: DeserializeOwned>(mut json: Value) -> serde_json::Result<T> {
    replace_unknown(&mut json);
    serde_json::from_value(json)
}

/// Replaces unknown values of the fields that the terminal does not show.
fn replace_unknown(json: &mut Value) {
    let is_event = json.get("author").is_some();
    let is_bye = json["t"] == "bye";
    if is_event && json["kind"] != "message" && EventKind::deserialize(&*json).is_err() {
        // The event keeps its `seq`, so that no gap appears, and concerns no message.
        json["kind"] = json!("unpinned");
        json["of"] = json!(0);
    }
    match json {
        Value::Array(items) => items.iter_mut().for_each(replace_unknown),
        Value::Object(fields) => {
            for (name, value) in fields {
                match name.as_str() {
                    "code" => known_or(value, ErrorCode::Internal),
                    "reason" if is_bye => known_or(value, ByeReason::Drain),
                    "role" => known_or(value, AccountRole::Guest),
                    "scope" => known_or(value, TokenScope::Read),
                    "level" => known_or(value, NotificationLevel::default()),
                    "kind" if !is_event => known_or(value, RoomKind::default()),
                    // A message that was submitted over gRPC may have any 16 bytes as its id.
                    "cid" if is_event => known_or(value, Cid(Uuid::now_v7())),
                    "replicas" => *value = json!([]),
                    _ => replace_unknown(value),
                }
            }
        }
        _ => {}
    }
}

fn known_or<T: Serialize + DeserializeOwned>(value: &mut Value, substitute: T) {
    if T::deserialize(&*value).is_err() {
        *value = json!(substitute);
    }
}

#[cfg(test)]
mod tests {
    use frames::EventsAnswer;

    use super::*;
    use crate::chat::room::format_event;

    #[test]
    fn accepts_unknown_fields_and_values_in_needed_frames() {
        for text in [
            r#"{"t":"hello","v":1,"cluster":"c","epoch":1,"gateway":"g","heartbeat_ms":1,
                "max_frame":1,"max_message":1,"max_inflight":1,"head_slot":1,"new":1}"#,
            r#"{"t":"ready","useq":1,
                "user":{"id":1,"name":"a","role":"new","scope":"new","colour":0,"has_password":true},
                "rooms":[{"id":1,"name":"general","head":3,"members":1,"kind":"new","level":"new"}]}"#,
            r#"{"t":"ev","room":1,"ev":{"seq":1,"slot":2,"ts":3,"author":{"id":1,"name":"a"},
                "kind":"new"}}"#,
            r#"{"t":"uev","useq":2,"left":7,"new":{"kind":"new"}}"#,
            r#"{"t":"err","code":"new","message":"m","temporary":true}"#,
            r#"{"t":"lag","rooms":{"1":5}}"#,
            r#"{"t":"cluster","cluster":"c","shard":0,"quorum":true,"voters":1,"up":1,"epoch":1,
                "replicas":[{"node":1,"name":"r1","role":"new","suspected":false}],
                "membership":true,"gateway":"g"}"#,
            r#"{"t":"bye","reason":"new","after_ms":5}"#,
        ] {
            assert!(frame(text).expect(text).is_some(), "{text}");
        }
    }

    #[test]
    fn skips_unknown_frames_but_reports_damaged_ones() {
        for text in [
            r#"{"t":"new","x":1}"#,
            r#"{"t":"presence","people":[{"id":1,"presence":"new"}]}"#,
        ] {
            assert_eq!(frame(text).expect(text), None);
        }
        for text in [r#"{"t":"ack"}"#, r#"{"t":"ev","room":1,"ev":7}"#, "[]", "x"] {
            assert!(frame(text).is_err(), "{text}");
        }
    }

    #[test]
    fn counts_unknown_events_without_showing_them() {
        let mut events = [
            json!({"kind": "new", "body": "hidden"}),
            json!({"kind": "notice", "notice": {"new": 1}}),
            json!({"kind": "message", "msg_no": 1, "cid": Uuid::nil(), "body": "hi"}),
            json!({"kind": "joined"}),
        ];
        for (seq, event) in (1..).zip(&mut events) {
            for number in ["seq", "slot", "ts"] {
                event[number] = json!(seq);
            }
            event["author"] = json!({"id": 1, "name": "bob"});
        }
        let page = json!({"events": events, "head": 4, "slot": 4});
        let page: EventsAnswer = body(page).expect("decodes");
        let seqs: Vec<u64> = page.events.iter().map(|event| event.seq.0).collect();
        assert_eq!(seqs, [1, 2, 3, 4]);
        let shown: Vec<String> = page.events.iter().filter_map(format_event).collect();
        assert_eq!(shown, ["bob: hi", "— bob joined —"]);
    }
}
