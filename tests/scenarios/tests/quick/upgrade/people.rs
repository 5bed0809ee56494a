//! The people of a fixture come back: they see what they saw, sign in and write.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use scenarios::upgrade::{self, Person, Seen, says_all};
use scenarios::{Client, Reply};
use serde_json::Value;
use wire::Account;

use super::SOON;

pub(super) fn with_session(base: &str, person: &Person) -> Client {
    let account = Account {
        user: person.user,
        token: person.token.clone(),
    };
    Client::with(base, account)
}

/// Leaves what a backup of this slot contains. The backups of the older fixtures lack the last
/// events, and then the recorded answers are not theirs.
pub(super) fn forget_after(seen: &mut Seen, slot: u64) {
    let is_later = |event: &Value| event["slot"].as_u64() > Some(slot);
    let histories = seen.people.iter().flat_map(|person| &person.histories);
    if !histories.flat_map(|(_, events)| events).any(is_later) {
        return;
    }
    for person in &mut seen.people {
        person.answers.clear();
        person.histories.retain_mut(|(_, events)| {
            events.retain(|event| !is_later(event));
            !events.is_empty()
        });
    }
}

/// A follower can deliver the backup before it has applied the backup's own audit entry, which is recorded without an id.
pub(super) fn forget_missing_audit_entry(seen: &mut Seen, backup: &Path) -> Result<()> {
    for (path, then) in seen.people.iter_mut().flat_map(|one| &mut one.answers) {
        if path.starts_with("/api/v1/audit")
            && let Some(Value::Array(entries)) = then.get_mut("entries")
            && entries.first().is_some_and(|entry| entry["id"].is_null())
        {
            let uri = format!("file:{}?immutable=1", backup.join("state.db").display());
            let stored: i64 = rusqlite::Connection::open(uri)?.query_row(
                "SELECT count(*) FROM audit",
                [],
                |row| row.get(0),
            )?;
            if usize::try_from(stored)? < entries.len() {
                entries.remove(0);
            }
        }
    }
    Ok(())
}

/// The stored sessions get the same answers, histories and files.
pub(super) async fn see_all(base: &str, seen: &Seen) -> Result<()> {
    for person in &seen.people {
        sees_all(&with_session(base, person), person).await?;
    }
    let owner = with_session(base, &seen.people[0]);
    for (id, then) in &seen.files {
        let now = owner.file(id).await?;
        ensure!(
            now.as_deref() == Ok(then.as_bytes()),
            "file {id} has changed"
        );
    }
    Ok(())
}

async fn sees_all(client: &Client, person: &Person) -> Result<()> {
    for (path, then) in &person.answers {
        let now = upgrade::answer(client, path).await?;
        says_all(then, &now, &format!("{}: {path}", person.name))?;
    }
    for (room, then) in &person.histories {
        let now = client.whole_history(*room).await?;
        let files = now.iter().filter_map(|event| event["files"].as_array());
        for file in files.flatten() {
            let content = client.file(file["id"].as_str().context("an id")?).await?;
            let size = content.as_ref().map(Vec::len).unwrap_or_default();
            ensure!(file["size"] == size, "{file}: {size} bytes");
        }
        let place = format!("{}: room {room}", person.name);
        let then = without_deleted_reactions(then);
        says_all(&then, &Value::Array(now), &place)?;
    }
    Ok(())
}

/// Releases up to 07c3d153 still showed the emoji of reactions to a deleted message.
fn without_deleted_reactions(history: &[Value]) -> Value {
    let mut events = history.to_vec();
    for event in events.iter_mut().filter(|event| event["emoji"].is_string()) {
        let target = history.iter().find(|target| target["seq"] == event["of"]);
        if target.is_some_and(|target| target["deleted"] == true) {
            event["emoji"] = "".into();
        }
    }
    Value::Array(events)
}

/// Everyone signs in, or without a password uses the stored session, and writes in each room.
pub(super) async fn go_on(base: &str, seen: &Seen) -> Result<()> {
    for person in &seen.people {
        let mut client = match &person.password {
            Some(password) => {
                let bases = [base.to_owned()];
                Client::with(
                    base,
                    Account::sign_in(&bases, &person.name, password, SOON).await?,
                )
            }
            None => with_session(base, person),
        };
        ensure!(client.user == person.user, "{} is another", person.name);
        for (room, history) in &person.histories {
            goes_on(&mut client, *room, history).await?;
        }
    }
    Ok(())
}

/// A message gets the number after what is there; an archived room takes none.
async fn goes_on(client: &mut Client, room: u64, history: &[Value]) -> Result<()> {
    let archived = history
        .last()
        .is_some_and(|last| last["kind"] == "archived");
    if archived {
        return Ok(());
    }
    let reply = client
        .send_until_acked(room, "and on it goes", SOON)
        .await?;
    let head = u64::try_from(history.len())?;
    ensure!(
        matches!(reply, Reply::Ack { seq, dup: false, .. } if seq > head),
        "room {room} had {head} events: {reply:?}"
    );
    Ok(())
}
