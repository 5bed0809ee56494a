//! Slack's Web API, Socket Mode and request URLs, so that bots for Slack run unchanged: docs/integrate/slack-bots.md.
//!
//! In: calls, uploads and sockets of bots, and what users ask of them. Out: our own commands and queries, in the
//! name of the token's account.
//! Must hold: this crate only translates. The state machine decides what an account may see and do, and
//! holds the position of each bot, so any gateway can continue after another.
//! Tests: tests/api/bots and tests/api/features/delivery.

pub mod actions;
mod actor;
mod address;
mod api;
pub mod apps;
mod arguments;
mod calls;
mod draft;
mod ephemeral;
mod escaping;
mod failure;
mod ids;
pub mod images;
mod inputs;
pub mod limits;
pub mod manifest;
mod methods;
pub mod oauth;
mod objects;
mod pace;
mod recipient;
mod references;
pub mod request_url;
mod responses;
pub mod scopes;
mod socket;
pub mod views;
mod warnings;

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use axum::response::{IntoResponse as _, Response};
use axum::routing::{get, post};
use ops::shutdown::Token as Stop;
use tokio::sync::OnceCell;
use tokio_util::task::TaskTracker;

use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::presence::PresenceService;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::wakeups::Wakeups;
use gateway_core::state::{Config, SharedState};
use gateway_shared::files::Files;
use gateway_shared::outgoing::{Outgoing, for_request_urls};
use gateway_shared::sealed::Key;

/// The state of the feature. Clones share everything.
#[derive(Clone)]
pub struct Slack(Arc<Parts>);

/// All of it may be lost.
pub struct Parts {
    auth: Auth,
    replicas: Replicas,
    config: Config,
    files: Files,
    presence: Arc<PresenceService>,
    /// `None`: this machine has no certificates for TLS.
    outgoing: Option<Outgoing>,
    /// The same guard, with the client for request URLs.
    to_bots: Option<Outgoing>,
    stopping: Stop,
    sockets: TaskTracker,
    wakeups: Arc<Wakeups>,
    key: OnceCell<Key>,
    pace: pace::Pace,
    calls: calls::Switchboard,
    streams: methods::streams::LateEdits,
    images: images::Images,
}

impl SharedState for Slack {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl Slack {
    /// Starts the tasks that receive calls. The last two arguments end the sockets.
    pub fn start(
        auth: &Auth,
        config: &Config,
        files: &Files,
        presence: &Arc<PresenceService>,
        outgoing: Option<Outgoing>,
        (stopping, sockets): (Stop, TaskTracker),
    ) -> Self {
        let slack = Self(Arc::new(Parts {
            auth: auth.clone(),
            replicas: auth.replicas.clone(),
            config: config.clone(),
            files: files.clone(),
            presence: Arc::clone(presence),
            outgoing,
            to_bots: for_request_urls(config, limits::BOT_CONNECT_TIMEOUT).ok(),
            stopping,
            sockets,
            wakeups: Arc::default(),
            key: OnceCell::new(),
            pace: pace::Pace::default(),
            calls: calls::Switchboard::new(),
            streams: methods::streams::LateEdits::default(),
            images: images::Images::default(),
        }));
        tokio::spawn(slack.clone().receive_relayed(presence.relayed_for_bots()));
        tokio::spawn(request_url::courier::run(slack.clone()));
        slack
    }

    /// For the task that follows the log.
    pub fn wakeups(&self) -> Arc<Wakeups> {
        Arc::clone(&self.wakeups)
    }

    async fn key(&self) -> Result<&Key, Error> {
        self.key.get_or_try_init(|| Key::read(&self.replicas)).await
    }
}

impl Deref for Slack {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.0
    }
}

impl fmt::Debug for Slack {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Slack").finish_non_exhaustive()
    }
}

/// These routes and the next ones follow Slack's API, and are no part of ours.
pub fn api_routes(state: &Slack) -> Router {
    let call = get(api::call).post(api::call);
    Router::new()
        .route("/slack/api/{method}", call.clone())
        // Some clients add a slash to an address that has one.
        .route("/slack/api//{method}", call)
        .route("/slack/oauth/v2/authorize", get(oauth::consent::authorize))
        .route("/slack/response/{token}", post(responses::receive))
        .with_state(state.clone())
}

pub fn upload_routes(state: &Slack) -> Router {
    Router::new()
        .route("/slack/upload/{token}", post(methods::upload::receive))
        .with_state(state.clone())
}

pub fn socket_routes(state: &Slack) -> Router {
    Router::new()
        .route("/slack/socket", get(socket::upgrade))
        .with_state(state.clone())
}

/// The response to a request that exceeds a limit of its route.
pub fn over_limit(error: Error) -> Response {
    failure::Failure::from(error).into_response()
}
