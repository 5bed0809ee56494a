//! The audit log: who changed accounts, rights and integrations, when and from where.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::clock::DAY_MS;
use super::support::user::{NO_BODY, PASSWORD, User, column, secret};

/// The entries of a page, the oldest first, each as its author, action, user, room and role.
fn summary(page: &Value) -> Vec<String> {
    let entries = page["entries"].as_array().into_iter().flatten().rev();
    let line = |entry: &Value| {
        let (author, user) = (&entry["author"]["name"], &entry["user"]["name"]);
        let parts = [
            author,
            &entry["action"],
            user,
            &entry["room_name"],
            &entry["role"],
        ];
        let parts: Vec<&str> = parts.into_iter().filter_map(Value::as_str).collect();
        parts.join(" | ")
    };
    entries.map(line).collect()
}

async fn entries(admin: &User, query: &str) -> Result<Vec<String>> {
    Ok(summary(&admin.get(&format!("audit?{query}")).await?))
}

#[tokio::test(flavor = "multi_thread")]
async fn records_changes_over_http_and_the_socket_with_time_and_address() -> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    let ada = chat.user_with_role("Ada", "admin").await?;
    let mia = chat.member("Mia").await?;
    chat.gateway.sign_in("Mia").await?;
    mia.token_with_scope("read").await?;
    let change = json!({"current": PASSWORD, "password": "another horse"});
    mia.expect(204, "POST me/password", change).await?;
    let seq = mia.post(GENERAL, "spam").await?;
    // A refused request changes nothing, so it has no entry.
    let promote = format!("PATCH people/{}", mia.id);
    mia.expect(403, &promote, json!({"role": "admin"})).await?;

    let mut socket = ada.connect().await?;
    let lab = socket.create_room("lab").await?;
    for frame in [
        json!({"t": "take_away", "room": GENERAL, "seq": seq}),
        json!({"t": "invite", "room": lab, "user": mia.id}),
        json!({"t": "remove", "room": lab, "user": mia.id}),
        json!({"t": "archive", "room": lab, "archived": true}),
        json!({"t": "archive", "room": lab, "archived": false}),
    ] {
        socket.change(frame).await?;
    }
    drop(socket);

    let hook = json!({"name": "CI", "room": lab, "secret": secret()});
    let hook = ada.expect(201, "POST hooks", hook).await?;
    let delete = format!("DELETE hooks/{}", hook["id"]);
    ada.expect(204, &delete, NO_BODY).await?;
    let invitation = json!({"secret": secret(), "uses": 1, "role": "guest"});
    let invitation = ada.expect(201, "POST invitations", invitation).await?;
    let revoke = format!("DELETE invitations/{}", invitation["id"]);
    ada.expect(204, &revoke, NO_BODY).await?;
    let reset = format!("POST people/{}/password", mia.id);
    ada.expect(204, &reset, json!({"password": PASSWORD}))
        .await?;
    chat.bot("Deploy").await?;
    chat.change(mia.id, json!({"active": false})).await?;
    chat.change(mia.id, json!({"active": true})).await?;

    chat.restart().await?;
    chat.clock.advance(DAY_MS)?;
    let before_ms = chat.clock.now_ms();
    let settings = json!({"sign_up": "closed"});
    owner.expect(204, "PATCH settings", settings).await?;

    let log = ada.get("audit").await?;
    let expected = [
        "Olga | signed_up",
        "Ada | signed_up",
        "Olga | role_changed | Ada | admin",
        "Mia | signed_up",
        "Mia | signed_in",
        "Mia | token_created",
        "Mia | password_changed",
        "Ada | message_removed | Mia | general",
        "Ada | member_removed | Mia | lab",
        "Ada | room_archived | lab",
        "Ada | room_restored | lab",
        "Ada | hook_created | CI | lab",
        "Ada | hook_deleted | CI",
        "Ada | invitation_created | guest",
        "Ada | invitation_revoked",
        "Ada | password_reset | Mia",
        "Olga | bot_created | Deploy",
        "Olga | deactivated | Mia",
        "Olga | reactivated | Mia",
        "Olga | settings_changed",
    ];
    assert_eq!(summary(&log), expected);
    let addresses = column(&log["entries"], "address");
    assert_eq!(addresses, json!(vec!["127.0.0.1"; expected.len()]));
    let newest_ms = log["entries"][0]["ts"].as_u64().context("a time")?;
    assert!((before_ms..=chat.clock.now_ms()).contains(&newest_ms));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn filters_pages_and_exports_the_log_for_admins_only() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let ada = chat.user_with_role("Ada", "admin").await?;
    let formula = chat.member("=1+1").await?;
    let private = json!({"t": "create", "name": "board", "private": true});
    let board = owner.over_socket(private).await?;
    let archive = json!({"t": "archive", "room": board, "archived": true});
    owner.over_socket(archive).await?;

    let sign_ups = ["Olga | signed_up", "Ada | signed_up", "=1+1 | signed_up"];
    assert_eq!(entries(&ada, "action=signed_up").await?, sign_ups);
    let of_ada = [sign_ups[1], "Olga | role_changed | Ada | admin"];
    assert_eq!(entries(&ada, &format!("person={}", ada.id)).await?, of_ada);
    let page = ada.get("audit?action=signed_up&limit=2").await?;
    assert_eq!(summary(&page), sign_ups[1..]);
    let next = page["next"].as_str().context("a next page")?;
    let query = format!("action=signed_up&before={next}");
    assert_eq!(entries(&ada, &query).await?, sign_ups[..1]);

    // Only its members learn the name of a private room.
    let archived = "action=room_archived";
    assert_eq!(
        entries(owner, archived).await?,
        ["Olga | room_archived | board"]
    );
    assert_eq!(entries(&ada, archived).await?, ["Olga | room_archived | "]);

    let path = format!("audit.csv?action=signed_up&person={}", formula.id);
    let file = ada.get(&path).await?;
    let lines: Vec<&str> = file.as_str().context("text")?.split("\r\n").collect();
    assert_eq!(lines.len(), 3, "{file}");
    let head = "\u{feff}time,author,author_id,action,user,user_id,room,role,address,method,provider,reason,detail";
    assert_eq!([lines[0], lines[2]], [head, ""]);
    let (time, row) = lines[1].split_once(',').context("cells")?;
    assert!(time.contains('T') && time.ends_with("Z\""), "{time}");
    assert_eq!(
        row,
        r#""'=1+1","3","signed_up","","","","","127.0.0.1","","","","""#
    );

    chat.require_admin_for(&[("GET audit", NO_BODY), ("GET audit.csv", NO_BODY)])
        .await?;
    chat.change(ada.id, json!({"role": "member"})).await?;
    ada.expect(403, "GET audit", NO_BODY).await?;
    Ok(())
}
