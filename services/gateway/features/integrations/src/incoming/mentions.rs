//! Mentions by id in the messages of webhooks and slash commands: `<@U00000007>`, or `<@7>` with the `user_id`
//! that outgoing requests carry.
//!
//! A payload is converted before its room is known, so the conversion leaves a placeholder that mentions nobody.
//! Only members of the room are resolved: a guest could otherwise look up names with a command that echoes its text.

use content::references::add_names;
use proto::names::{SEPARATOR, exact, inert, number, slack_id};
use proto::v1::{ListMembersRequest, Member};
use serde_json::Value;

use super::Message;
use frames::ids::RoomId;
use gateway_core::errors::Error;
use gateway_core::limits::MESSAGE_BYTES_MAX;
use gateway_core::replicas::Replicas;

fn user_id(text: &str) -> Option<u64> {
    slack_id(text, "U").or_else(|| number(text))
}

/// Makes each mention by id convert to `@`, a separator, the id and another separator.
pub(super) fn with_placeholders(payload: &Value) -> Value {
    let mut payload = payload.clone();
    add_names(&mut payload, &mut |id| user_id(id).map(|_| inert(id)));
    payload
}

impl Message {
    /// Replaces placeholders with the names of the room's members.
    pub(crate) async fn resolve_mentions(
        &mut self,
        replicas: &Replicas,
        room: RoomId,
    ) -> Result<(), Error> {
        let start = format!("@{SEPARATOR}");
        if !self.texts.iter().any(|text| text.contains(&start)) {
            return Ok(());
        }
        let request = ListMembersRequest {
            room: room.0,
            ..Default::default()
        };
        // The leader knows a member who joined a moment ago.
        let found = replicas.reads.query_leader(request).await?;
        let members = found.map(|found| found.members).unwrap_or_default();
        for text in &mut self.texts {
            *text = with_names(text, &start, &members);
        }
        Ok(())
    }
}

/// Keeps a placeholder if the name would make the text too long for a message.
fn with_names(text: &str, start: &str, members: &[Member]) -> String {
    let mut parts = text.split(start);
    let mut out = parts.next().unwrap_or_default().to_owned();
    let mut unread = text.len() - out.len();
    for part in parts {
        unread -= start.len() + part.len();
        let named = part.split_once(SEPARATOR).and_then(|(id, rest)| {
            let id = user_id(id)?;
            let member = members.iter().find(|member| member.user == id)?;
            Some(format!("@{}{rest}", exact(&member.name)))
        });
        match named.filter(|named| out.len() + named.len() + unread <= MESSAGE_BYTES_MAX) {
            Some(named) => out.push_str(&named),
            None => out.extend([start, part]),
        }
    }
    out
}
