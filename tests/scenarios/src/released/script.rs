//! Runs the `requests.txt` of a release against a new cluster, and notes the shape of each response.
//!
//! Each line is a step of one actor, who has cookies and at most one WebSocket:
//!
//! ```text
//! ACTOR METHOD PATH STATUS [BODY]   a relative PATH is below /api/v1; BODY is JSON, gif or @FILE
//! ACTOR open PATH                   opens the WebSocket
//! ACTOR send FRAME
//! ACTOR until TEXT                  skips frames until one contains TEXT
//! ACTOR totp KEY                    the current code
//! ACTOR passkey HANDLE CHALLENGE    answers a WebAuthn challenge; the HANDLE `new` registers
//! ```
//!
//! `NAME = STEP` keeps the result, which later lines insert as `${NAME/json/pointer}`. An actor of that
//! name sends the result's `token`. `STEP => TEXT` requires TEXT in the result. `${cid}`, `${secret}`,
//! `${tomorrow}` (in milliseconds), `${tomorrow_seconds}` and `${outside}` are predefined, and JSON bodies
//! below /api/v1 get a `cid`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use anyhow::{Context as _, Result, ensure};
use reqwest::header::HeaderMap;
use reqwest::redirect::Policy;
use serde_json::{Value, json};
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;
use wire::Socket;

use super::client::{WITHIN, exchange};
use super::outside::{GIF, Outside, PREVIEW_NETWORKS, PUBLIC_URL};
use super::{Names, folder, shape};
use crate::{Cluster, authenticator};

/// Returns the shapes by step. `programs`: `None` for the binaries of the workspace.
///
/// # Errors
/// When a step fails.
pub async fn run(release: &str, programs: Option<&Path>) -> Result<Names> {
    let outside = Outside::at("127.0.0.1:0").await?;
    let mut settings = outside.gateway_settings();
    settings.extend([
        (PREVIEW_NETWORKS, "127.0.0.1".to_owned()),
        ("CHATTERBOX_GATEWAY_SENDS_BURST", "1000".to_owned()),
        ("CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE", "100".to_owned()),
    ]);
    let cluster = Cluster::start_of(programs, 1, &[], &settings).await?;
    let tomorrow = UNIX_EPOCH.elapsed()?.as_secs() + 86_400;
    let mut script = Script {
        base: cluster.gateway_urls[0].clone(),
        folder: folder(release),
        http: reqwest::Client::builder()
            .redirect(Policy::none())
            .build()?,
        variables: json!({
            "outside": outside.url(""),
            "secret": "s".repeat(40),
            "tomorrow": tomorrow * 1000,
            "tomorrow_seconds": tomorrow,
        }),
        cookies: BTreeMap::new(),
        sockets: BTreeMap::new(),
        names: Names::new(),
    };
    for line in std::fs::read_to_string(script.folder.join("requests.txt"))?.lines() {
        if !line.is_empty() && !line.starts_with('#') {
            let result = Box::pin(script.line(line)).await;
            result.with_context(|| format!("requests.txt of {release}: {line}"))?;
        }
    }
    Ok(script.names)
}

struct Script {
    base: String,
    folder: PathBuf,
    http: reqwest::Client,
    variables: Value,
    /// `name=value` by actor and name.
    cookies: BTreeMap<String, BTreeMap<String, String>>,
    sockets: BTreeMap<String, Socket>,
    names: Names,
}

impl Script {
    async fn line(&mut self, line: &str) -> Result<()> {
        self.variables["cid"] = json!(Uuid::now_v7());
        let (name, step) = line.split_once(" = ").unwrap_or(("_", line));
        let (topic, expected) = split(step, " => ");
        let step = self.expand(topic)?;
        let (actor, rest) = split(&step, " ");
        let result = match split(rest, " ") {
            ("open", path) => self.open(actor, path).await?,
            ("send", frame) => {
                let socket = self.sockets.get_mut(actor).context("not connected")?;
                socket.write(Message::text(frame.to_owned())).await?;
                Value::Null
            }
            ("until", text) => timeout(WITHIN, self.until(topic, actor, text)).await??,
            ("totp", key) => json!(authenticator::current_code(key)?),
            ("passkey", rest) => {
                let (handle, challenge) = split(rest, " ");
                let handle = (handle != "new").then_some(handle);
                authenticator::passkey(&serde_json::from_str(challenge)?, handle)?
            }
            (method, rest) => self.request(topic, actor, method, rest).await?,
        };
        // Slack's API and MCP report errors with status 200.
        let has_failed = result["ok"] == false || result["result"]["isError"] == true;
        ensure!(
            !has_failed && result.to_string().contains(expected),
            "{result}"
        );
        self.variables[name] = result;
        Ok(())
    }

    fn expand(&self, text: &str) -> Result<String> {
        let mut parts = text.split("${");
        let mut expanded = parts.next().unwrap_or_default().to_owned();
        for (pointer, rest) in parts.map(|part| split(part, "}")) {
            let value = self.variables.pointer(&format!("/{pointer}"));
            let root = &self.variables[split(pointer, "/").0];
            match value.with_context(|| format!("no {pointer} in {root}"))? {
                Value::String(text) => expanded.push_str(text),
                other => expanded.push_str(&other.to_string()),
            }
            expanded.push_str(rest);
        }
        Ok(expanded)
    }

    /// Ignores the host of an absolute URL, because no server listens at the gateway's public URL.
    fn url(&self, path: &str) -> Result<String> {
        let url = reqwest::Url::parse(PUBLIC_URL)?
            .join("/api/v1/")?
            .join(path)?;
        let query = url.query().map(|query| format!("?{query}"));
        Ok(format!(
            "{}{}{}",
            self.base,
            url.path(),
            query.unwrap_or_default()
        ))
    }

    fn credentials(&self, actor: &str) -> Result<HeaderMap> {
        let mut headers = HeaderMap::new();
        if let Some(token) = self.variables[actor]["token"].as_str() {
            headers.insert("authorization", format!("Bearer {token}").parse()?);
        } else if let Some(cookies) = self.cookies.get(actor) {
            let pairs: Vec<&str> = cookies.values().map(String::as_str).collect();
            headers.insert("cookie", pairs.join("; ").parse()?);
            headers.insert("origin", self.base.parse()?);
        }
        Ok(headers)
    }

    async fn request(
        &mut self,
        topic: &str,
        actor: &str,
        method: &str,
        rest: &str,
    ) -> Result<Value> {
        let (path, rest) = split(rest, " ");
        let (status, body) = split(rest, " ");
        let url = self.url(path)?;
        let request = self.http.request(method.parse()?, &url);
        let mut request = request.headers(self.credentials(actor)?);
        if let Some(file) = body.strip_prefix('@') {
            request = request.body(std::fs::read(self.folder.join(file))?);
        } else if body == "gif" {
            request = request.body(GIF);
        } else if !body.is_empty() {
            let mut body: Value = serde_json::from_str(body)?;
            if url.contains("/api/v1/") {
                body["cid"] = self.variables["cid"].clone();
            }
            request = request.json(&body);
        }
        let (headers, body) = exchange(&mut self.names, topic, status.parse()?, request).await?;
        for cookie in headers.get_all("set-cookie") {
            let pair = split(cookie.to_str()?, ";").0;
            // The recorded releases had no device cookie, and a device keeps it after a sign-out.
            if pair.starts_with("chatterbox_device") {
                continue;
            }
            let cookies = self.cookies.entry(actor.to_owned()).or_default();
            cookies.insert(split(pair, "=").0.to_owned(), pair.to_owned());
        }
        // An import streams lines of progress, and then its report.
        let body = String::from_utf8_lossy(&body);
        let last = body.lines().next_back().unwrap_or_default();
        Ok(self.note(topic, last).unwrap_or_default())
    }

    async fn open(&mut self, actor: &str, path: &str) -> Result<Value> {
        let mut headers = HeaderMap::new();
        if path.starts_with("/ws") {
            headers.extend(self.credentials(actor)?);
            headers.insert("sec-websocket-protocol", "chatterbox.v1.json".parse()?);
        }
        let socket = Socket::connect(&self.url(path)?, headers).await?;
        self.sockets.insert(actor.to_owned(), socket);
        Ok(Value::Null)
    }

    /// Skipped frames depend on timing, so they are not noted.
    async fn until(&mut self, topic: &str, actor: &str, text: &str) -> Result<Value> {
        loop {
            let socket = self.sockets.get_mut(actor).context("not connected")?;
            let frame = socket.next().await?;
            if frame.contains(text) {
                return self.note(topic, &frame);
            }
        }
    }

    fn note(&mut self, topic: &str, json: &str) -> Result<Value> {
        let value: Value = serde_json::from_str(json)?;
        shape::add(&value, "", self.names.entry(topic.to_owned()).or_default());
        Ok(value)
    }
}

fn split<'a>(text: &'a str, separator: &str) -> (&'a str, &'a str) {
    text.split_once(separator).unwrap_or((text, ""))
}
