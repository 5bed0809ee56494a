//! The audit log as a table for spreadsheets.

use content::csv::{quoted, text};
use jiff::Timestamp;
use serde::Serialize;

use frames::AuditEntry;

/// The byte order mark tells Excel that names are in UTF-8.
pub(super) const HEAD: &str = "\u{feff}time,author,author_id,action,user,user_id,room,role,address,method,provider,reason,detail\r\n";

pub(super) fn row(entry: &AuditEntry) -> String {
    let time = i64::try_from(entry.ts).unwrap_or(i64::MAX);
    let time = Timestamp::from_millisecond(time).unwrap_or(Timestamp::MAX);
    let user = entry.user.as_ref();
    // People and groups share their names, so one column serves both.
    let subject = user.map(|user| &user.name).or(entry.group.as_ref());
    // No room can have this name.
    let room = entry.room_name.as_deref().map(|name| match name {
        "" => "(private)",
        name => name,
    });
    let added = entry.added.iter().map(|one| format!("added {}", one.name));
    let removed = entry
        .removed
        .iter()
        .map(|one| format!("removed {}", one.name));
    let details: Vec<String> = added.chain(removed).chain(entry.detail.clone()).collect();
    let cells = [
        time.to_string(),
        text(if entry.by_operator {
            "(operator)"
        } else {
            &entry.author.name
        }),
        entry.author.id.to_string(),
        word(&entry.action),
        subject.map_or(String::new(), |name| text(name)),
        user.map_or(String::new(), |user| user.id.to_string()),
        room.map_or(String::new(), text),
        entry.role.as_ref().map_or(String::new(), word),
        entry.address.clone().unwrap_or_default(),
        entry.method.as_ref().map_or(String::new(), word),
        entry.provider.as_deref().map_or(String::new(), text),
        entry.reason.as_deref().map_or(String::new(), text),
        text(&details.join("; ")),
    ];
    let cells = cells.map(|cell| quoted(&cell));
    format!("{}\r\n", cells.join(","))
}

/// As in JSON.
fn word(value: &impl Serialize) -> String {
    let value = serde_json::to_value(value).unwrap_or_default();
    value.as_str().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use frames::ids::UserId;
    use frames::{AccountRole, AuditAction, Person};

    fn person(id: u64, name: &str) -> Person {
        Person {
            id: UserId(id),
            name: name.to_owned(),
        }
    }

    #[test]
    fn writes_a_row_with_the_time_in_utc() {
        let entry = AuditEntry {
            id: "65536".to_owned(),
            ts: 1_797_800_762_000,
            author: person(1, "Łukasz \"Luk\" 山田"),
            action: AuditAction::RoleChanged,
            user: Some(person(2, "=1+1")),
            room: None,
            group: None,
            added: Vec::new(),
            removed: Vec::new(),
            room_name: Some(String::new()),
            role: Some(AccountRole::Admin),
            address: Some("192.0.2.7".to_owned()),
            emoji: None,
            method: None,
            provider: Some("=Id".to_owned()),
            reason: None,
            by_operator: false,
            detail: None,
        };
        let expected = "\"2026-12-20T21:06:02Z\",\"Łukasz \"\"Luk\"\" 山田\",\"1\",\"role_changed\",\
                        \"'=1+1\",\"2\",\"(private)\",\"admin\",\"192.0.2.7\",\"\",\"'=Id\",\"\",\"\"\r\n";
        assert_eq!(row(&entry), expected);
    }
}
