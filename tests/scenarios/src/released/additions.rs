//! Every route and every field of a frame that release 2925fb2b added, used once, and the requests
//! that its gateway sends to other programs.

use anyhow::{Context as _, Result, ensure};
use reqwest::Method;
use serde_json::{Value, json};
use testkit::http::Request;

use super::Names;
use super::client::Client;
use super::outside::{GIF, Outside, path_of_link};

const GENERAL: u64 = 1;
/// The year 2200.
const FAR_AHEAD_MS: u64 = 7_258_118_400_000;
/// The headers by which programs and push services check a request.
const SENT_HEADERS: [&str; 8] = [
    "authorization",
    "content-encoding",
    "content-type",
    "topic",
    "ttl",
    "urgency",
    "x-slack-request-timestamp",
    "x-slack-signature",
];

/// Talks to the gateway of a new cluster with the setting `demo`, and returns the shapes of
/// everything that it answered and sent. Its replica is cut off afterwards.
pub(super) async fn hold(base: &str, outside: &mut Outside) -> Result<Names> {
    let credentials = |name: &str| json!({"name": name, "password": "a released password"});
    let mut olga = Client::enter(base, "sign-up", credentials("Olga")).await?;
    // Paul opens no socket, because a user who is at the page gets no push notification.
    let mut paul = Client::enter(base, "sign-up", credentials("Paul")).await?;
    let team = json!({"team": "Released"});
    send(&mut olga, Method::PATCH, "settings", 204, team).await?;
    olga.connect().await?;
    profiles(&mut olga, &mut paul).await?;
    let notes = put_file(&mut olga).await?;
    let picture = upload(&mut olga).await?;
    messages(&mut olga, &mut paul, &notes, &picture).await?;
    downloads(&mut olga, &notes, &picture).await?;
    tokens(&mut olga).await?;
    incoming_hook(&mut olga).await?;
    outgoing_hook(&mut olga, outside).await?;
    slash_command(&mut olga, outside).await?;
    reminders(&mut olga).await?;
    notifications(&mut olga, &mut paul, outside).await?;
    administration(&mut olga, paul.user).await?;
    let cut_off = olga.http(Method::POST, "/api/v1/demo/1");
    let cut_off = cut_off.json(&json!({"fault": "cut_off"}));
    olga.exchange("POST demo/ID", 204, cut_off).await?;
    let mut names = olga.names;
    for (topic, lines) in paul.names {
        names.entry(topic).or_default().extend(lines);
    }
    Ok(names)
}

/// The topic of a path below `/api/v1`: without its query, and with `ID` for each number.
fn topic(path: &str) -> String {
    let parts = path.split('?').next().unwrap_or(path).split('/');
    let parts = parts.map(|part| {
        if part.parse::<u64>().is_ok() {
            "ID"
        } else {
            part
        }
    });
    parts.collect::<Vec<_>>().join("/")
}

async fn get(client: &mut Client, path: &str) -> Result<Value> {
    client.get(&topic(path), &format!("/api/v1/{path}")).await
}

async fn send(
    client: &mut Client,
    method: Method,
    path: &str,
    status: u16,
    body: Value,
) -> Result<Value> {
    let whole = format!("/api/v1/{path}");
    client
        .ask(method, &topic(path), &whole, status, Some(body))
        .await
}

async fn delete(client: &mut Client, path: &str) -> Result<()> {
    let whole = format!("/api/v1/{path}");
    client
        .ask(Method::DELETE, &topic(path), &whole, 204, None)
        .await?;
    Ok(())
}

fn string(value: &Value) -> Result<String> {
    Ok(value
        .as_str()
        .with_context(|| format!("{value} is no string"))?
        .to_owned())
}

async fn until_message(client: &mut Client, text: &str) -> Result<()> {
    let has_text = |frame: &Value| {
        frame["ev"]["body"]
            .as_str()
            .is_some_and(|body| body.contains(text))
    };
    client
        .until(has_text)
        .await
        .with_context(|| format!("wait for {text:?}"))?;
    Ok(())
}

/// Notes the headers and form fields of a request that the gateway sent.
fn note_request(client: &mut Client, request: &Request) {
    let lines = client
        .names
        .entry(format!("sent to {}", request.target))
        .or_default();
    let known = SENT_HEADERS
        .iter()
        .filter(|name| request.header(name).is_some());
    lines.extend(known.map(|name| format!("header {name}")));
    if request.header("content-encoding").is_none() {
        lines.extend(request.form().keys().map(|name| format!("field {name}")));
    }
}

async fn profiles(olga: &mut Client, paul: &mut Client) -> Result<()> {
    let status = json!({"status": {"emoji": "🌴", "text": "Away", "until_ms": FAR_AHEAD_MS}});
    send(olga, Method::PATCH, "me", 204, status.clone()).await?;
    olga.until(|frame| frame["profile"] == true).await?;
    olga.write(&json!({"t": "watch", "people": [paul.user]}))
        .await?;
    olga.until(|frame| frame["t"] == "presence").await?;
    send(paul, Method::PATCH, "me", 204, status).await?;
    olga.until(|frame| frame["people"][0]["profile"]["status"].is_object())
        .await?;
    for path in ["me", "people", "settings"] {
        get(olga, path).await?;
    }
    Ok(())
}

/// Uploads a file with one request, and returns its id.
async fn put_file(olga: &mut Client) -> Result<String> {
    let request = olga
        .http(Method::PUT, "/api/v1/files/notes.txt")
        .body("some notes");
    let (_, body) = olga.exchange("PUT files/NAME", 201, request).await?;
    string(&serde_json::from_slice::<Value>(&body)?["file"]["id"])
}

/// Uploads a picture in two parts and returns its id. Gives another upload up.
async fn upload(olga: &mut Client) -> Result<String> {
    let tus = |client: &Client, method, path: &str| {
        client.http(method, path).header("tus-resumable", "1.0.0")
    };
    let options = olga.http(Method::OPTIONS, "/api/v1/uploads");
    olga.exchange("OPTIONS uploads", 204, options).await?;
    let mut paths = Vec::new();
    for _ in 0..2 {
        // dot.gif, 1, 1 and 00TI:j in base64.
        let metadata = "filename ZG90LmdpZg==,width MQ==,height MQ==,blurhash MDBUSTpq";
        let begin = tus(olga, Method::POST, "/api/v1/uploads")
            .header("upload-length", GIF.len())
            .header("upload-metadata", metadata);
        let (headers, _) = olga.exchange("POST uploads", 201, begin).await?;
        let location = headers.get("location").context("a location")?;
        paths.push(format!("/api/v1/{}", location.to_str()?));
    }
    let (kept, given_up) = (&paths[0], &paths[1]);
    let options = olga.http(Method::OPTIONS, kept);
    olga.exchange("OPTIONS uploads/ID", 204, options).await?;
    let (first, second) = GIF.split_at(20);
    for (method, offset, part) in [(Method::PATCH, 0, first), (Method::POST, 20, second)] {
        let progress = tus(olga, Method::HEAD, kept);
        olga.exchange("HEAD uploads/ID", 200, progress).await?;
        let topic = format!("{method} uploads/ID");
        let mut request = tus(olga, method.clone(), kept)
            .header("content-type", "application/offset+octet-stream")
            .header("upload-offset", offset);
        if method == Method::POST {
            request = request.header("x-http-method-override", "PATCH");
        }
        olga.exchange(&topic, 204, request.body(part)).await?;
    }
    let end = tus(olga, Method::DELETE, given_up);
    olga.exchange("DELETE uploads/ID", 204, end).await?;
    Ok(kept.rsplit('/').next().context("an id")?.to_owned())
}

async fn messages(olga: &mut Client, paul: &mut Client, notes: &str, picture: &str) -> Result<()> {
    let frame = json!({"t": "send", "room": GENERAL, "body": "look", "files": [picture]});
    let first = olga.request(frame).await?["seq"].take();
    let with_file = json!({"body": "and read", "files": [notes]});
    send(olga, Method::POST, "rooms/1/messages", 201, with_file).await?;
    let reply = json!({"body": "thanks, @Olga", "reply_to": first});
    let reply = send(paul, Method::POST, "rooms/1/messages", 201, reply).await?;
    until_message(olga, "thanks").await?;
    for path in [
        "mentions?limit=5&min_slot=1",
        "threads?limit=5&min_slot=1",
        "rooms/1/files?before=99&limit=5&min_slot=1",
    ] {
        get(olga, path).await?;
    }
    olga.request(json!({"t": "read", "room": GENERAL, "seq": reply["seq"]}))
        .await?;
    // A user event may come before or after the `done` of its request, so the event is awaited.
    let cid = || uuid::Uuid::now_v7();
    olga.write(&json!({"t": "read", "cid": cid(), "room": GENERAL, "seq": first, "unread": true}))
        .await?;
    olga.until(|frame| frame["read"]["unread"] == true).await?;
    olga.write(&json!({
        "t": "wish",
        "cid": cid(),
        "room": GENERAL,
        "level": "all",
        "favourite": false,
        "muted_until_ms": FAR_AHEAD_MS,
    }))
    .await?;
    olga.until(|frame| frame["wishes"]["muted_until_ms"].is_u64())
        .await?;
    get(olga, "unread").await?;
    Ok(())
}

async fn downloads(olga: &mut Client, notes: &str, picture: &str) -> Result<()> {
    let path = format!("/api/v1/files/{picture}");
    let (headers, body) = olga
        .exchange("GET files/ID", 200, olga.http(Method::GET, &path))
        .await?;
    ensure!(body == GIF, "the picture has changed: {body:?}");
    let tag = headers.get("etag").context("an ETag")?;
    let cached = olga.http(Method::GET, &path).header("if-none-match", tag);
    olga.exchange("GET files/ID", 304, cached).await?;
    let preview = olga.http(Method::GET, &format!("{path}?preview"));
    olga.exchange("GET files/ID?preview", 200, preview).await?;
    let named = olga.http(
        Method::GET,
        &format!("/api/v1/files/{notes}/notes.txt?save"),
    );
    let part = named.header("range", "bytes=5-");
    let (_, body) = olga.exchange("GET files/ID/NAME", 206, part).await?;
    ensure!(body == b"notes", "the range has {body:?}");
    Ok(())
}

async fn tokens(olga: &mut Client) -> Result<()> {
    let secret = "t".repeat(40);
    let token =
        json!({"name": "Script", "secret": secret, "scope": "read", "until_ms": FAR_AHEAD_MS});
    let bot = json!({"name": "Robot", "secret": secret});
    for (path, body) in [("me/tokens", token), ("bots", bot)] {
        let token = string(&send(olga, Method::POST, path, 201, body).await?["token"])?;
        let me = wire::http().get(format!("{}/api/v1/me", olga.base()));
        let topic = format!("GET me with a token of {path}");
        olga.exchange(&topic, 200, me.bearer_auth(token)).await?;
    }
    get(olga, "me/sessions").await?;
    get(olga, "bots").await?;
    Ok(())
}

/// Posts without a session, as other programs do, and expects the word that Slack's clients know.
async fn post_as_program(olga: &mut Client, topic: &str, path: &str, payload: Value) -> Result<()> {
    let request = wire::http().post(format!("{}{path}", olga.base()));
    let (_, body) = olga.exchange(topic, 200, request.json(&payload)).await?;
    ensure!(body == b"ok", "{topic}: {body:?}");
    until_message(olga, &string(&payload["text"])?).await
}

async fn incoming_hook(olga: &mut Client) -> Result<()> {
    let secret = "h".repeat(40);
    let hook = json!({"name": "Alerts", "secret": secret, "room": GENERAL, "calls_room": true});
    let hook = send(olga, Method::POST, "hooks", 201, hook).await?;
    for (number, end) in ["", "/", "/markdown"].into_iter().enumerate() {
        let payload = json!({
            "text": format!("alert {number}"),
            "username": "Monitor",
            "icon_emoji": ":fire:",
        });
        let (topic, path) = (
            format!("POST /hooks/SECRET{end}"),
            format!("/hooks/{secret}{end}"),
        );
        post_as_program(olga, &topic, &path, payload).await?;
    }
    get(olga, "hooks").await?;
    get(olga, "rooms/1/events").await?;
    delete(olga, &format!("hooks/{}", hook["id"])).await
}

async fn outgoing_hook(olga: &mut Client, outside: &mut Outside) -> Result<()> {
    let hook = json!({
        "name": "Builder",
        "url": outside.url("/hook"),
        "secret": "s".repeat(32),
        "room": GENERAL,
        "words": ["build"],
    });
    send(olga, Method::POST, "outgoing-hooks", 201, hook).await?;
    send(
        olga,
        Method::POST,
        "rooms/1/messages",
        201,
        json!({"body": "build it"}),
    )
    .await?;
    note_request(olga, &outside.request("/hook").await?);
    until_message(olga, "answer of /hook").await
}

async fn slash_command(olga: &mut Client, outside: &mut Outside) -> Result<()> {
    let command = json!({
        "name": "Deployer",
        "url": outside.url("/command"),
        "secret": "s".repeat(32),
        "command": "deploy",
        "description": "Deploys",
    });
    send(olga, Method::POST, "outgoing-hooks", 201, command).await?;
    get(olga, "outgoing-hooks").await?;
    get(olga, "commands").await?;
    let run = olga.http(Method::POST, "/api/v1/rooms/1/commands");
    let run = run.json(&json!({"text": "/deploy now"}));
    olga.exchange("POST rooms/ID/commands", 200, run).await?;
    let request = outside.request("/command").await?;
    note_request(olga, &request);
    let later = path_of_link(
        request
            .form()
            .get("response_url")
            .context("a response_url")?,
    )?;
    let payload = json!({"text": "deployed", "response_type": "in_channel"});
    post_as_program(olga, "POST response_url", &later, payload).await
}

async fn reminders(olga: &mut Client) -> Result<()> {
    let reminder = json!({"text": "tea", "at_ms": FAR_AHEAD_MS});
    send(olga, Method::POST, "reminders", 204, reminder).await?;
    let id = string(&get(olga, "reminders").await?["reminders"][0]["id"])?;
    delete(olga, &format!("reminders/{id}")).await
}

async fn notifications(olga: &mut Client, paul: &mut Client, outside: &mut Outside) -> Result<()> {
    let preferences = json!({
        "keywords": ["rocket"],
        "hide_text": true,
        "time_zone": "Europe/Berlin",
        "quiet_from": 0,
        "quiet_until": 0,
        "paused_until_ms": 0,
    });
    send(
        paul,
        Method::PUT,
        "me/notifications",
        204,
        json!({"preferences": preferences}),
    )
    .await?;
    send(
        paul,
        Method::PUT,
        "me/push",
        204,
        outside.subscription("/push"),
    )
    .await?;
    send(
        olga,
        Method::POST,
        "rooms/1/messages",
        201,
        json!({"body": "a rocket"}),
    )
    .await?;
    note_request(olga, &outside.request("/push").await?);

    let address = json!({"email": "paul@chat.invalid", "language": "en"});
    let request = paul.http(Method::PUT, "/api/v1/me/email").json(&address);
    paul.exchange("PUT me/email", 204, request).await?;
    let link = format!("{}{}", paul.base(), outside.mailed_link().await?);
    for method in [Method::GET, Method::POST] {
        let topic = format!("{method} mail/LINK");
        paul.exchange(&topic, 200, wire::http().request(method, &link))
            .await?;
    }
    get(paul, "me/notifications").await?;
    delete(paul, "me/push").await?;
    delete(paul, "me/email").await
}

async fn administration(olga: &mut Client, paul: u64) -> Result<()> {
    let role = json!({"role": "moderator"});
    send(olga, Method::PATCH, &format!("people/{paul}"), 204, role).await?;
    let next = string(&get(olga, "audit?limit=1").await?["next"])?;
    get(olga, &format!("audit?before={next}")).await?;
    let filter = format!("?person={paul}&action=role_changed");
    get(olga, &format!("audit{filter}")).await?;
    let file = olga.http(Method::GET, &format!("/api/v1/audit.csv{filter}"));
    let (_, file) = olga.exchange("GET audit.csv", 200, file).await?;
    let file = String::from_utf8(file)?;
    let columns = file
        .lines()
        .next()
        .context("a head line")?
        .split(',')
        .enumerate();
    let lines = olga.names.entry("GET audit.csv".to_owned()).or_default();
    lines.extend(columns.map(|(index, name)| format!("column {index} {name}")));
    get(olga, "storage").await?;
    let docs = olga.http(Method::GET, "/api/v1/docs");
    olga.exchange("GET docs", 200, docs).await?;
    // The documentation has an ETag only if the page was built before the gateway.
    let lines = olga.names.entry("GET docs".to_owned()).or_default();
    lines.remove("header etag");
    Ok(())
}
