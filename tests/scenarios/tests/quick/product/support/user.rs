//! Requests to a gateway: anonymous ones, and those of an account.

use anyhow::{Context as _, Result, ensure};
use reqwest::RequestBuilder;
use scenarios::Client;
use serde_json::{Value, json};
use uuid::Uuid;
use wire::{Account, Socket};

use super::wait::{Deadline, TIMEOUT};

pub(crate) const PASSWORD: &str = "correct horse";

/// The body of a request that has none.
pub(crate) const NO_BODY: Value = Value::Null;

/// A new secret for a token or a webhook.
pub(crate) fn secret() -> String {
    Uuid::new_v4().simple().to_string()
}

/// One field of each object in a list. The result is a JSON array, so it compares with `json!`.
pub(crate) fn column(list: &Value, field: &str) -> Value {
    let Some(list) = list.as_array() else {
        return Value::Null;
    };
    list.iter().map(|entry| entry[field].clone()).collect()
}

/// Fails unless `actual` has all fields of the object `expected`. A `null` stands for a missing field.
#[track_caller]
pub(crate) fn assert_fields(actual: &Value, expected: &Value) {
    assert!(actual.is_object() && expected.is_object(), "{actual}");
    for (name, value) in expected.as_object().into_iter().flatten() {
        assert_eq!(&actual[name], value, "`{name}` of {actual}");
    }
}

#[derive(Clone)]
pub(crate) struct Gateway {
    /// `http://host:port`.
    pub(crate) url: String,
    pub(crate) http: reqwest::Client,
}

impl Gateway {
    pub(super) fn new(url: &str) -> Result<Self> {
        // A pooled connection would not survive a restart of the gateway.
        let http = reqwest::Client::builder().pool_max_idle_per_host(0);
        Ok(Self {
            url: url.to_owned(),
            http: http.no_proxy().timeout(TIMEOUT).build()?,
        })
    }

    pub(super) async fn sign_up(&self, name: &str) -> Result<User> {
        let urls = std::slice::from_ref(&self.url);
        let account = Account::sign_up_with(urls, name, PASSWORD, TIMEOUT).await?;
        Ok(self.user(name, account))
    }

    pub(crate) async fn sign_in(&self, name: &str) -> Result<User> {
        let urls = std::slice::from_ref(&self.url);
        let account = Account::sign_in(urls, name, PASSWORD, TIMEOUT).await?;
        Ok(self.user(name, account))
    }

    fn user(&self, name: &str, account: Account) -> User {
        User {
            id: account.user,
            name: name.to_owned(),
            token: account.token,
            gateway: self.clone(),
        }
    }

    /// Posts JSON without a session, as a program does. Returns status and body, such as `200 ok`.
    pub(crate) async fn post(&self, url: &str, payload: Value) -> Result<String> {
        status_and_body(self.http.post(url).json(&payload)).await
    }
}

/// Sends a request. Returns status and body, such as `200 ok`.
pub(crate) async fn status_and_body(request: RequestBuilder) -> Result<String> {
    let response = request.send().await?;
    let status = response.status().as_u16();
    Ok(format!("{status} {}", response.text().await?))
}

/// An account with a session or an access token. It has no open socket, so it counts as offline.
#[derive(Clone)]
pub(crate) struct User {
    pub(crate) id: u64,
    pub(crate) name: String,
    pub(crate) token: String,
    gateway: Gateway,
}

impl User {
    /// Sends a request such as `POST hooks`, and adds a `cid` to its body. Repeats it after a server
    /// error, as the protocol demands. A response that is not JSON is returned as a string.
    pub(crate) async fn call(&self, route: &str, mut body: Value) -> Result<(u16, Value)> {
        let (method, path) = route.split_once(' ').context("a method and a path")?;
        let url = format!("{}/api/v1/{path}", self.gateway.url);
        if body.is_object() {
            body["cid"] = json!(Uuid::now_v7());
        }
        let deadline = Deadline::start();
        loop {
            let mut request = self.gateway.http.request(method.parse()?, &url);
            if body.is_object() {
                request = request.json(&body);
            }
            let response = request.bearer_auth(&self.token).send().await?;
            let status = response.status().as_u16();
            // `Response::text` would remove the byte order mark of a CSV file.
            let text = String::from_utf8(response.bytes().await?.to_vec())?;
            if status < 500 {
                let json = serde_json::from_str(&text);
                return Ok((status, json.unwrap_or(Value::String(text))));
            }
            deadline.retry(&format!("{route}: {text}")).await?;
        }
    }

    /// Like [`User::call`], but fails unless the response has this status.
    pub(crate) async fn expect(&self, status: u16, route: &str, body: Value) -> Result<Value> {
        let (actual, response) = self.call(route, body.clone()).await?;
        ensure!(
            actual == status,
            "{route} {body} as {}: expected {status}, got {actual} {response}",
            self.name
        );
        Ok(response)
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value> {
        self.expect(200, &format!("GET {path}"), NO_BODY).await
    }

    /// Creates an access token or a bot, and returns the caller that the new token stands for.
    pub(crate) async fn token(&self, route: &str, mut body: Value) -> Result<Self> {
        body["secret"] = json!(secret());
        let created = self.expect(201, route, body.clone()).await?;
        let mut user = Self {
            name: body["name"].as_str().context("a name")?.to_owned(),
            token: created["token"].as_str().context("a token")?.to_owned(),
            ..self.clone()
        };
        let me = user.get("me").await?;
        user.id = me["user"]["id"].as_u64().context("an id")?;
        Ok(user)
    }

    pub(crate) async fn token_with_scope(&self, scope: &str) -> Result<Self> {
        let token = json!({"name": format!("{scope} token"), "scope": scope});
        self.token("POST me/tokens", token).await
    }

    /// Posts a message and returns its `seq`.
    pub(crate) async fn post(&self, room: u64, text: &str) -> Result<u64> {
        let route = format!("POST rooms/{room}/messages");
        let posted = self.expect(201, &route, json!({"body": text})).await?;
        posted["seq"].as_u64().context("a seq")
    }

    /// The messages of a room as a JSON array, the oldest first.
    pub(crate) async fn messages(&self, room: u64) -> Result<Value> {
        let page = self.get(&format!("rooms/{room}/events?limit=200")).await?;
        let events = page["events"].as_array().context("events")?.iter();
        let messages = events.filter(|event| event["kind"] == "message");
        Ok(messages.cloned().collect())
    }

    pub(crate) async fn texts(&self, room: u64) -> Result<Value> {
        Ok(column(&self.messages(room).await?, "body"))
    }

    pub(crate) async fn wait_for_message(&self, room: u64, text: &str) -> Result<Value> {
        let deadline = Deadline::start();
        loop {
            let messages = self.messages(room).await?;
            let mut all = messages.as_array().into_iter().flatten();
            if let Some(message) = all.find(|message| message["body"] == text) {
                return Ok(message.clone());
            }
            deadline.retry(&format!("no {text:?}: {messages}")).await?;
        }
    }

    /// The id of the entry with this name in the list `rooms` or `people`.
    pub(crate) async fn id_of(&self, list: &str, name: &str) -> Result<u64> {
        let answer = self.get(list).await?;
        let mut entries = answer[list].as_array().into_iter().flatten();
        let id = entries
            .find(|entry| entry["name"] == name)
            .and_then(|entry| entry["id"].as_u64());
        id.with_context(|| format!("{name} in {answer}"))
    }

    /// The direct room with the account of this name, if there is one.
    pub(crate) async fn direct_room(&self, with: &str) -> Result<Option<u64>> {
        let list = self.get("rooms").await?;
        let mut rooms = list["rooms"].as_array().context("rooms")?.iter();
        let room = rooms.find(|room| {
            let name = room["name"].as_str().unwrap_or_default();
            room["kind"] == "direct" && name.contains(with)
        });
        Ok(room.and_then(|room| room["id"].as_u64()))
    }

    fn account(&self) -> Account {
        Account {
            user: self.id,
            token: self.token.clone(),
        }
    }

    /// Opens a socket, with which the user is online.
    pub(crate) async fn connect(&self) -> Result<Client> {
        let mut client = Client::with(&self.gateway.url, self.account());
        client.connect().await?;
        Ok(client)
    }

    /// Sends a request that only the socket has, and returns its room.
    pub(crate) async fn over_socket(&self, frame: Value) -> Result<u64> {
        let done = self.connect().await?.change(frame).await?;
        done["room"].as_u64().context("a room")
    }

    /// Opens a socket and sends `start`, without expecting that the gateway admits it.
    pub(crate) async fn open_socket(&self) -> Result<Socket> {
        let mut socket = Socket::open(&self.gateway.url, &self.account()).await?;
        let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}});
        socket.write(start.to_string().into()).await?;
        Ok(socket)
    }
}
