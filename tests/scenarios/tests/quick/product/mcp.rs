//! The Model Context Protocol over plain HTTP: who is admitted, and the rules of the transport. The official
//! SDKs try the tools in tests/api/bots.

use anyhow::{Context as _, Result};
use reqwest::{Method, RequestBuilder};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::user::{User, assert_fields, column};

const VERSION: &str = "mcp-protocol-version";
const NEWEST: &str = "2026-07-28";

fn anonymous(chat: &Chat, method: Method) -> RequestBuilder {
    let url = format!("{}/mcp", chat.gateway.url);
    chat.gateway.http.request(method, url)
}

fn post(chat: &Chat, user: &User) -> RequestBuilder {
    anonymous(chat, Method::POST).bearer_auth(&user.token)
}

fn request(method: &str, params: &Value) -> Value {
    json!({"jsonrpc": "2.0", "id": 7, "method": method, "params": params})
}

fn call(tool: &str, arguments: &Value) -> Value {
    request("tools/call", &json!({"name": tool, "arguments": arguments}))
}

/// The status, and the body, which is `null` if it is empty.
async fn answer(request: RequestBuilder) -> Result<(u16, Value)> {
    let response = request.send().await?;
    let status = response.status().as_u16();
    let body = match response.text().await?.as_str() {
        "" => Value::Null,
        text => serde_json::from_str(text)?,
    };
    Ok((status, body))
}

#[tokio::test(flavor = "multi_thread")]
async fn admits_only_access_tokens_in_the_header_and_from_no_other_website() -> Result<()> {
    let chat = Chat::start().await?;
    let token = chat.owner.token_with_scope("read").await?;
    let ping = request("ping", &json!({}));
    let cookie = format!("chatterbox_session={}", token.token);
    let with_cookie = |request: RequestBuilder| {
        let request = request.header("origin", &chat.gateway.url);
        request.header("cookie", &cookie)
    };
    let me = format!("{}/api/v1/me", chat.gateway.url);
    assert_eq!(answer(with_cookie(chat.gateway.http.get(me))).await?.0, 200);
    for refused in [
        anonymous(&chat, Method::POST),
        anonymous(&chat, Method::POST).bearer_auth("x".repeat(43)),
        with_cookie(anonymous(&chat, Method::POST)),
        // The session of a device.
        post(&chat, &chat.owner),
    ] {
        let response = refused.json(&ping).send().await?;
        assert_eq!(response.status(), 401);
        assert_eq!(response.headers()["www-authenticate"], "Bearer");
    }
    for (origin, status) in [
        (chat.gateway.url.as_str(), 200),
        ("https://elsewhere.example", 403),
        ("null", 403),
    ] {
        let request = post(&chat, &token).header("origin", origin).json(&ping);
        assert_eq!(answer(request).await?.0, status, "{origin}");
    }
    for method in [Method::GET, Method::DELETE] {
        let request = anonymous(&chat, method).bearer_auth(&token.token);
        let response = request.send().await?;
        assert_eq!(response.status(), 405);
        assert_eq!(response.headers()["allow"], "POST");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn negotiates_a_revision_and_refuses_malformed_messages() -> Result<()> {
    let chat = Chat::start().await?;
    let token = chat.owner.token_with_scope("write").await?;
    for (wanted, agreed) in [
        ("2025-06-18", "2025-06-18"),
        ("2024-11-05", "2025-11-25"),
        (NEWEST, "2025-11-25"),
    ] {
        let initialize = request("initialize", &json!({"protocolVersion": wanted}));
        let (_, body) = answer(post(&chat, &token).json(&initialize)).await?;
        assert_eq!(body["result"]["protocolVersion"], agreed);
    }
    let ping = request("ping", &json!({}));
    let unknown = post(&chat, &token).header(VERSION, "1999-01-01");
    let (status, body) = answer(unknown.json(&ping)).await?;
    assert_eq!((status, &body["error"]["code"]), (400, &json!(-32022)));
    assert_eq!(body["error"]["data"]["supported"][0], NEWEST);

    let with = |name: &str, value: Value| {
        let mut message = ping.clone();
        message[name] = value;
        message.to_string()
    };
    for (text, status, code, id) in [
        ("{".to_owned(), 400, -32700, None),
        (json!([ping]).to_string(), 400, -32600, None),
        (with("id", Value::Null), 400, -32600, None),
        (with("jsonrpc", json!("1.0")), 400, -32600, Some(7)),
        (with("method", json!(1)), 400, -32600, Some(7)),
        (with("params", json!([])), 400, -32600, Some(7)),
        (with("method", json!("prompts/list")), 200, -32601, Some(7)),
        (with("method", json!("initialize")), 200, -32602, Some(7)),
        (with("method", json!("tools/call")), 200, -32602, Some(7)),
        (call("rooms", &json!([])).to_string(), 200, -32602, Some(7)),
    ] {
        let (actual, body) = answer(post(&chat, &token).body(text.clone())).await?;
        let actual = (actual, &body["error"]["code"], body["id"].as_u64());
        assert_eq!(actual, (status, &json!(code), id), "{text}");
    }

    let mut notification = call("send", &json!({"room": GENERAL, "body": "unanswered"}));
    let fields = notification.as_object_mut().context("an object")?;
    fields.remove("id");
    let accepted = answer(post(&chat, &token).json(&notification)).await?;
    assert_eq!(accepted, (202, Value::Null));
    assert_eq!(chat.owner.texts(GENERAL).await?, json!([]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn compares_headers_and_body_in_the_revision_without_a_handshake() -> Result<()> {
    let chat = Chat::start().await?;
    let token = chat.owner.token_with_scope("read").await?;
    let meta = json!({
        "io.modelcontextprotocol/protocolVersion": NEWEST,
        "io.modelcontextprotocol/clientCapabilities": {},
    });
    let ask = |method: &str, params: &Value, [version, in_header, name]: [&str; 3]| {
        let post = post(&chat, &token).header(VERSION, version);
        let post = post.header("mcp-method", in_header);
        answer(post.header("mcp-name", name).json(&request(method, params)))
    };
    let params = json!({"_meta": meta, "name": "rooms"});
    let (_, listed) = ask("tools/list", &params, [NEWEST, "tools/list", ""]).await?;
    let cached = json!({"resultType": "complete", "cacheScope": "private"});
    assert_fields(&listed["result"], &cached);
    let reading = json!(["search", "rooms", "history", "thread", "unread", "news"]);
    assert_eq!(column(&listed["result"]["tools"], "name"), reading);

    let method = "tools/call";
    for (headers, status, code) in [
        ([NEWEST, method, "rooms"], 200, None),
        ([NEWEST, method, "=?base64?cm9vbXM=?="], 200, None),
        ([NEWEST, method, "search"], 400, Some(-32020)),
        ([NEWEST, "tools/list", "rooms"], 400, Some(-32020)),
        (["2025-11-25", method, "rooms"], 400, Some(-32020)),
    ] {
        let (actual, body) = ask(method, &params, headers).await?;
        let actual = (actual, body["error"]["code"].as_i64());
        assert_eq!(actual, (status, code), "{headers:?}");
    }
    let (status, body) = ask("tools/list", &json!({}), [NEWEST, "tools/list", ""]).await?;
    assert_eq!((status, &body["error"]["code"]), (400, &json!(-32602)));
    let (status, body) = ask("prompts/list", &params, [NEWEST, "prompts/list", ""]).await?;
    assert_eq!((status, &body["error"]["code"]), (404, &json!(-32601)));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn counts_messages_against_the_rate_of_the_user() -> Result<()> {
    let chat = Chat::start_with(&[
        ("CHATTERBOX_GATEWAY_SENDS_PER_SECOND", "1"),
        ("CHATTERBOX_GATEWAY_SENDS_BURST", "3"),
    ])
    .await?;
    let token = chat.owner.token_with_scope("write").await?;
    let send = call("send", &json!({"room": "#general", "body": "again"}));
    let sends = (0..20).map(|_| answer(post(&chat, &token).json(&send)));
    let mut sent = Vec::new();
    for (_, body) in futures_util::future::try_join_all(sends).await? {
        let result = &body["result"];
        match result["structuredContent"]["seq"].as_u64() {
            Some(seq) => sent.push(seq),
            None => {
                let text = result["content"][0]["text"].as_str().context("a text")?;
                assert!(text.ends_with("call again in 1 s"), "{text}");
            }
        }
    }
    assert!((1..20).contains(&sent.len()), "{sent:?}");
    sent.sort_unstable();
    let stored = chat.owner.messages(GENERAL).await?;
    assert_eq!(column(&stored, "seq"), json!(sent));
    Ok(())
}
