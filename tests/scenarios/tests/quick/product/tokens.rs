//! Access tokens: what a program may do in the name of a user, and until when.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};
use tokio::time::timeout;
use wire::Socket;

use super::support::chat::Chat;
use super::support::clock::{DAY_MS, HOUR_MS, SECOND_MS};
use super::support::user::{NO_BODY, PASSWORD, User, assert_fields, column, secret};
use super::support::wait::{Deadline, TIMEOUT};

/// The entry of a token in the list of the user's sessions.
async fn entry(user: &User, token: &User) -> Result<Value> {
    let list = user.get("me/sessions").await?;
    let mut sessions = list["sessions"].as_array().context("sessions")?.iter();
    let entry = sessions.find(|session| session["device"] == token.name);
    Ok(entry.cloned().unwrap_or_default())
}

/// Reads until the gateway closes the socket as `unauthenticated`.
async fn require_signed_out(mut socket: Socket) -> Result<()> {
    loop {
        let frame = timeout(TIMEOUT, socket.next()).await;
        if let Err(closed) = frame.context("the socket is still open")? {
            assert!(closed.to_string().contains("4501"), "{closed}");
            return Ok(());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn allows_what_the_scope_and_the_role_allow_until_the_token_is_revoked() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, member) = (&chat.owner, chat.member("Mia").await?);
    let read = owner.token_with_scope("read").await?;
    let write = owner.token_with_scope("write").await?;
    let all = owner.token_with_scope("all").await?;
    let of_member = member.token_with_scope("all").await?;

    let token = json!({"name": "more", "scope": "read", "secret": secret()});
    for (route, body, statuses) in [
        ("GET rooms/1/events", NO_BODY, [200, 200, 200, 200]),
        (
            "POST rooms/1/messages",
            json!({"body": "hi"}),
            [403, 201, 201, 201],
        ),
        ("GET me/sessions", NO_BODY, [403, 403, 200, 200]),
        ("POST me/tokens", token, [403, 403, 201, 201]),
        ("GET audit", NO_BODY, [403, 403, 200, 403]),
    ] {
        for (user, status) in [&read, &write, &all, &of_member].into_iter().zip(statuses) {
            user.expect(status, route, body.clone()).await?;
        }
    }
    let expected = json!({"author": {"id": owner.id, "name": "Olga"}, "shown_name": null});
    assert_fields(&owner.messages(GENERAL).await?[0], &expected);
    require_signed_out(read.open_socket().await?).await?;

    let listed = entry(owner, &write).await?;
    assert_eq!(listed["scope"], "write");
    let id = listed["id"].as_str().context("an id")?;
    let revoke = format!("DELETE me/sessions/{id}");
    // Whatever the response is, another user must not end the token.
    member.call(&revoke, NO_BODY).await?;
    let mut socket = write.open_socket().await?;
    while !socket.next().await?.contains(r#""t":"ready""#) {}
    owner.expect(204, &revoke, NO_BODY).await?;
    write.expect(401, "GET rooms", NO_BODY).await?;
    require_signed_out(socket).await?;
    assert_eq!(entry(owner, &write).await?, Value::Null);
    read.get("rooms").await?;

    let change = json!({"current": PASSWORD, "password": "another horse"});
    owner.expect(204, "POST me/password", change).await?;
    read.expect(401, "GET rooms", NO_BODY).await?;
    of_member.get("rooms").await?;
    chat.change(member.id, json!({"active": false})).await?;
    of_member.expect(401, "GET rooms", NO_BODY).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn ends_a_token_at_its_time_and_not_at_a_restart() -> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    let start_ms = chat.clock.now_ms();
    let until = |name: &str, after_ms: u64| {
        let token = json!({"name": name, "scope": "write", "until_ms": start_ms + after_ms});
        owner.token("POST me/tokens", token)
    };
    let for_an_hour = until("for an hour", HOUR_MS).await?;
    let for_a_day = until("for a day", DAY_MS).await?;
    let for_a_week = until("for a week", 7 * DAY_MS).await?;
    let endless = owner.token_with_scope("write").await?;

    // The gateway caches a session on a monotonic timer, which the moved clock does not end. So
    // each token is first used again at the time in question, after a restart has emptied the cache.
    chat.restart().await?;
    chat.clock.advance(23 * HOUR_MS)?;
    for_an_hour.expect(401, "GET rooms", NO_BODY).await?;
    for_a_day.post(GENERAL, "still valid").await?;
    let listed = entry(&owner, &for_a_day).await?;
    assert_eq!(listed["until_ms"], start_ms + DAY_MS);
    assert!(listed["used_ms"].as_u64() >= Some(start_ms), "{listed}");

    // Neither an open socket nor the cache, which lasts for 30 s, outlives the token.
    let left_ms = start_ms + 7 * DAY_MS - chat.clock.now_ms();
    chat.clock.advance(left_ms - SECOND_MS / 2)?;
    require_signed_out(for_a_week.open_socket().await?).await?;
    let deadline = Deadline::start();
    while for_a_week.call("GET rooms", NO_BODY).await?.0 != 401 {
        deadline.retry("the token is still valid").await?;
    }
    endless.get("rooms").await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_a_token_create_none_that_outlives_it() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let end_ms = chat.clock.now_ms() + DAY_MS;
    let new =
        |name: &str, until_ms: u64| json!({"name": name, "scope": "all", "until_ms": until_ms});
    let parent = owner.token("POST me/tokens", new("parent", end_ms)).await?;
    for (name, requested_ms, expected_ms) in [
        ("endless", 0, end_ms),
        ("longer", end_ms + HOUR_MS, end_ms),
        ("shorter", end_ms - HOUR_MS, end_ms - HOUR_MS),
    ] {
        let child = parent.token("POST me/tokens", new(name, requested_ms));
        let listed = entry(owner, &child.await?).await?;
        assert_eq!(listed["until_ms"], expected_ms, "{name}");
    }
    let bot = parent.token("POST bots", json!({"name": "Robot"})).await?;
    assert_fields(
        &bot.get("me").await?["user"],
        &json!({"role": "bot", "until_ms": end_ms}),
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_a_bot_only_until_its_token_expires() -> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    let end_ms = chat.clock.now_ms() + HOUR_MS;
    let parent = json!({"name": "parent", "scope": "all", "until_ms": end_ms});
    let parent = owner.token("POST me/tokens", parent).await?;
    parent.token("POST bots", json!({"name": "Brief"})).await?;
    owner.token("POST bots", json!({"name": "Lasting"})).await?;
    let list = owner.get("bots").await?;
    assert_eq!(column(&list["bots"], "name"), json!(["Brief", "Lasting"]));

    chat.clock.advance(HOUR_MS)?;
    let list = owner.get("bots").await?;
    assert_eq!(column(&list["bots"], "name"), json!(["Lasting"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn ends_the_descendants_of_a_revoked_token_with_their_sockets() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let new = |name: &str| json!({"name": name, "scope": "all"});
    let parent = owner.token("POST me/tokens", new("parent")).await?;
    let child = parent.token("POST me/tokens", new("child")).await?;
    let grandchild = child.token("POST me/tokens", new("grandchild")).await?;
    let bot = child.token("POST bots", json!({"name": "Robot"})).await?;
    let unrelated = owner.token("POST me/tokens", new("unrelated")).await?;
    let unrelated_bot = owner.token("POST bots", json!({"name": "Deploy"})).await?;
    let mut sockets = Vec::new();
    for token in [&child, &grandchild, &bot] {
        let mut socket = token.open_socket().await?;
        while !socket.next().await?.contains(r#""t":"ready""#) {}
        sockets.push((token, socket));
    }

    let listed = entry(owner, &parent).await?;
    let id = listed["id"].as_str().context("an id")?;
    let revoke = format!("DELETE me/sessions/{id}");
    owner.expect(204, &revoke, NO_BODY).await?;
    for (token, socket) in sockets {
        require_signed_out(socket).await?;
        let deadline = Deadline::start();
        while token.call("GET rooms", NO_BODY).await?.0 != 401 {
            deadline.retry("a descendant is still valid").await?;
        }
    }
    unrelated.get("rooms").await?;
    unrelated_bot.get("rooms").await?;

    let log = owner.get("audit").await?;
    let entries = log["entries"].as_array().context("entries")?.iter();
    let revoked = entries.filter(|entry| entry["action"] == "token_revoked");
    let mut accounts: Vec<_> = revoked
        .map(|entry| entry["user"]["name"].as_str())
        .collect();
    accounts.sort_unstable();
    assert_eq!(accounts, ["Olga", "Olga", "Olga", "Robot"].map(Some));
    Ok(())
}

/// Release 2925fb2b promises the whole WebSocket to the scope `write`.
#[tokio::test(flavor = "multi_thread")]
async fn manages_rooms_on_a_socket_with_the_scope_write() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, mia) = (&chat.owner, chat.member("Mia").await?);
    let write = owner.token_with_scope("write").await?;
    let create = json!({"t": "create", "name": "lab"});
    let room = write.over_socket(create).await?;
    let seq = mia.post(GENERAL, "hello").await?;
    for request in [
        json!({"t": "invite", "room": room, "user": mia.id}),
        json!({"t": "remove", "room": room, "user": mia.id}),
        json!({"t": "rename", "room": room, "name": "studio"}),
        json!({"t": "archive", "room": room, "archived": true}),
        json!({"t": "take_away", "room": GENERAL, "seq": seq}),
    ] {
        let expected = request["room"].as_u64();
        assert_eq!(Some(write.over_socket(request).await?), expected);
    }
    Ok(())
}
