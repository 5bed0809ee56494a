//! Socket Mode: a bot connects, and gets events, slash commands and clicks.
//!
//! Must hold: every event reaches the bot at least once and in the order of the log, whichever process dies. So
//! events are read from the state, after a position that moves only when the bot is known to have them. Of several
//! sockets of a bot, the state names the one that gets them.
//!
//! [`feed`] reads the events, [`session`] speaks to the bot, and [`window`] knows what has arrived.

mod feed;
mod requests;
mod rtm;
mod session;
mod window;

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::{Extension, Query, State};
use axum::response::{IntoResponse as _, Response};
use proto::Reason;
use proto::v1::OpenBotSocket;
use proto::v1::record_bot::Step;
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest as _, Sha256};
use std::ops::Deref;
use std::time::Duration;

use super::Slack;
use super::actor::{Actor, retrying};
use super::address::Addresses;
use super::failure::Failure;
use super::methods::{Answer, Call};
use super::recipient::Recipient;
use gateway_core::errors::Error;
use gateway_core::limits::SOCKET_READ_BUFFER_BYTES;
use gateway_core::port::connection_limiter::Proxied;
use gateway_shared::limits::HOOK_BODY_BYTES_MAX;
use gateway_shared::sealed::Content;

/// What a socket needs to know of the call that has opened it. The state counts its one use.
#[derive(Serialize, Deserialize)]
struct Ticket {
    token_hash: [u8; 32],
    /// The handshake of Python's client does not tell.
    api: String,
    page: String,
    #[serde(default)]
    is_rtm: bool,
}

impl Content for Ticket {
    const PURPOSE: &'static str = "socket of a bot";
    const VALID_FOR: Duration = Duration::from_secs(60);
}

/// One socket of a bot.
#[derive(Debug)]
struct Connection {
    /// As `BotState.holder`.
    id: u64,
    recipient: Recipient,
    /// The bot uses the legacy RTM API instead of Socket Mode.
    is_rtm: bool,
}

impl Deref for Connection {
    type Target = Recipient;

    fn deref(&self) -> &Recipient {
        &self.recipient
    }
}

/// `apps.connections.open`.
pub(super) async fn open(call: &Call) -> Answer {
    issue_url(call, false).await
}

/// Also serves `rtm.connect`.
pub(super) async fn issue_url(call: &Call, is_rtm: bool) -> Answer {
    let ticket = Ticket {
        token_hash: call.caller.token_hash,
        api: call.addresses.api.clone(),
        page: call.addresses.page.clone(),
        is_rtm,
    };
    let ticket = retrying(|| call.actor.slack.key()).await?.seal(&ticket)?;
    call.actor
        .record(Step::Ticket(Sha256::digest(&ticket).to_vec()))
        .await?;
    Ok(json!({"url": call.addresses.socket(&ticket)}))
}

#[derive(Deserialize)]
pub(super) struct Parameters {
    #[serde(default)]
    ticket: String,
}

/// `GET /slack/socket`. No cookie counts, so any origin may ask; Go's client names that of Slack.
pub(super) async fn upgrade(
    State(slack): State<Slack>,
    Query(Parameters { ticket }): Query<Parameters>,
    proxied: Option<Extension<Proxied>>,
    socket: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(socket) = socket else {
        let remedy =
            "this is a WebSocket endpoint; a proxy must forward the Upgrade and Connection headers";
        return Failure::invalid(remedy).with_status();
    };
    let admitted = async {
        let connection = connection(&slack, &ticket).await?;
        let permit = slack.auth.user_limiter.open_socket(connection.bot.id);
        let permit =
            permit.ok_or_else(|| Error::rate_limited("the bot has too many sockets", 1000))?;
        let calls = slack.calls.sockets.open(connection.id);
        let (ticket, socket) = (Sha256::digest(&ticket).to_vec(), connection.id);
        let opened = connection
            .bot
            .record(Step::Open(OpenBotSocket { ticket, socket }))
            .await;
        opened.map_err(|failure| {
            if failure.is_temporary() {
                failure
            } else {
                expired()
            }
        })?;
        Ok::<_, Failure>((connection, permit, calls))
    };
    let (connection, permit, calls) = match admitted.await {
        Ok(admitted) => admitted,
        Err(failure) => return failure.with_status(),
    };
    let sockets = slack.sockets.clone();
    socket
        .max_message_size(HOOK_BODY_BYTES_MAX)
        .read_buffer_size(SOCKET_READ_BUFFER_BYTES)
        .on_upgrade(move |socket| {
            sockets.track_future(async move {
                let _permits = (permit, proxied);
                Box::pin(session::run(socket, &connection, calls)).await;
            })
        })
        .into_response()
}

async fn connection(slack: &Slack, ticket: &str) -> Result<Connection, Failure> {
    if slack.stopping.is_cancelled() {
        return Err(Error::overloaded("the gateway is shutting down", 1000)
            .because(Reason::SHUTTING_DOWN)
            .into());
    }
    let (
        Ticket {
            token_hash,
            api,
            page,
            is_rtm,
        },
        _,
    ) = slack.key().await?.open(ticket).ok_or_else(expired)?;
    let caller = slack.auth.identify(token_hash).await?.ok_or_else(expired)?;
    Ok(Connection {
        id: rand::random_range(1..=u64::MAX),
        is_rtm,
        recipient: Recipient {
            bot: Actor::new(slack, &caller.user),
            token_hash,
            addresses: Addresses { api, page },
        },
    })
}

fn expired() -> Failure {
    let remedy = "the URL is valid for one connection and expires after a minute: call \
        apps.connections.open again";
    Failure::new(super::failure::EXPIRED, remedy)
}
