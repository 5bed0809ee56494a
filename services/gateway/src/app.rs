//! The state that all parts of the gateway share.

use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use axum::extract::ws::Utf8Bytes;
use axum::http::{HeaderMap, header};
use ops::background::Background;
use ops::shutdown::Token as Stop;
use tokio::sync::Semaphore;
use tokio_util::task::TaskTracker;

use crate::features::files::Files;
use crate::features::notifications::Notifier;
use crate::features::notifications::mail::mailer::Mailer;
use crate::features::presence::PresenceService;
use crate::shared::auth::Credentials;
use crate::shared::auth::cookies::SessionCookies;
use crate::shared::auth::origin::check_origin;
use crate::shared::auth::passwords::Passwords;
use crate::shared::auth::rate_limiter::RateLimiter;
use crate::shared::auth::session_cache::SessionCache;
use crate::shared::auth::token_uses::TokenUses;
use crate::shared::config::{Options, parse_network};
use crate::shared::errors::Error;
use crate::shared::limits::SLASH_COMMANDS_RUNNING_MAX;
use crate::shared::limits::user_limiter::UserLimiter;
use crate::shared::outgoing::Outgoing;
use crate::shared::proxies::TrustedProxies;
use crate::shared::replicas::Replicas;
use crate::shared::replicas::channels::Channels;
use crate::shared::replicas::cluster::Cluster;
use crate::shared::replicas::reads::Reads;
use crate::shared::replicas::router::Router;
use crate::shared::replicas::seen::SeenSlot;
use crate::shared::replicas::tail::Tail;
use crate::shared::telemetry::logs::ProxyWarnings;
use crate::transport::server::port::connection_limiter::ConnectionLimiter;
use crate::transport::socket::hub::Hub;
use frames::ids::Slot;
use frames::{Me, ServerFrame};

/// The gateway's shared state. There is one per process; every request and every socket holds a
/// reference to it.
#[derive(Debug)]
pub(crate) struct App {
    /// The validated settings. They do not change while the process runs.
    pub(crate) options: Options,
    pub(crate) replicas: Replicas,
    /// The current view of the replicas. Background tasks keep it up to date, and end when the last
    /// handle is dropped.
    pub(crate) cluster: Cluster,
    /// The gRPC connections to the replicas. A connection closes when its last user drops it.
    pub(crate) channels: Arc<Channels>,
    /// Submits commands to the leader and returns their outcomes. Its task owns all commands in
    /// flight, and ends when the last handle is dropped.
    pub(crate) router: Router,
    /// Reads from whichever replica is recent enough. Holds no state of its own.
    pub(crate) reads: Reads,
    /// Passes the events of the followed log on to the sockets. The task that follows the log
    /// shares it, so it lives as long as the process.
    pub(crate) hub: Arc<Hub>,
    /// Stores and reads the content of files. Holds no state of its own besides the memory that it
    /// may use.
    pub(crate) files: Files,
    /// Requests to addresses that users chose. `None`: this machine has no certificates for TLS.
    pub(crate) outgoing: Option<Outgoing>,
    /// Slash commands that wait for their programs.
    pub(crate) slash_commands: Arc<Semaphore>,
    /// `None`: this chat sends no mails.
    pub(crate) mailer: Option<Mailer>,
    /// Typing notifications and presence, of this gateway's users and of those elsewhere. Losing it
    /// costs nothing that the next announcements do not restore.
    pub(crate) presence: Arc<PresenceService>,
    /// Sessions that a replica has confirmed recently. Dropping an entry costs one read.
    pub(crate) sessions: Arc<SessionCache>,
    /// Access tokens whose use is not reported yet. Losing them makes a token look unused for longer.
    pub(crate) token_uses: TokenUses,
    /// Limits sockets and requests per user. Each socket holds a permit and returns it on drop.
    pub(crate) user_limiter: Arc<UserLimiter>,
    /// Hashes and verifies passwords on a bounded number of threads.
    pub(crate) passwords: Passwords,
    /// Counts password attempts and HTTP requests per account and per address.
    pub(crate) rate_limiter: RateLimiter,
    /// Limits connections to the public port. Each connection holds a permit and returns it on
    /// drop.
    pub(crate) connection_limiter: Arc<ConnectionLimiter>,
    /// Finds the address of a client behind a proxy, for the limits per address.
    pub(crate) trusted_proxies: TrustedProxies,
    /// Throttles the warnings about misconfigured proxies, which every request would repeat.
    pub(crate) proxy_warnings: ProxyWarnings,
    /// Cancelled when the gateway begins to stop: from then on it accepts no new sockets.
    pub(crate) stopping: Stop,
    /// Tracks the tasks of all sockets, so that a shutdown can wait for the last one.
    pub(crate) sockets: TaskTracker,
}

/// An authenticated user, and the session that proves it.
#[derive(Clone, Debug)]
pub(crate) struct Identity {
    pub(crate) user: Me,
    pub(crate) token_hash: [u8; 32],
}

/// Push services want an address in any case.
fn push_contact(options: &Options) -> String {
    let origins = options.public_origins.iter();
    let own = std::iter::once(&options.push_contact).chain(origins);
    let mut own = own.filter(|one| !one.is_empty() && !one.contains('*'));
    own.find(|one| one.starts_with("https://") || one.starts_with("mailto:"))
        .cloned()
        .unwrap_or_else(|| "mailto:admin@example.org".to_owned())
}

impl App {
    /// Creates the state and starts the background tasks that feed it.
    pub(crate) fn start(options: Options, tls: tls::Mutual, background: Background) -> Arc<Self> {
        let channels = Arc::new(Channels::new(tls, background));
        let connections = Arc::new(AtomicU32::new(0));
        let seen = Arc::new(SeenSlot::default());
        let sessions = Arc::new(SessionCache::default());
        let cluster = Cluster::start(&options, Arc::clone(&channels), Arc::clone(&connections));
        let hub = Arc::new(Hub::new(Arc::clone(&seen), Arc::clone(&sessions)));
        let name = options.name.clone();
        let tail = Tail::new(
            cluster.clone(),
            Arc::clone(&channels),
            Arc::clone(&hub),
            name,
        );
        tokio::spawn(tail.run());
        let reads = Reads::new(cluster.clone(), Arc::clone(&channels), Arc::clone(&seen));
        let presence = PresenceService::start(
            cluster.clone(),
            Arc::clone(&channels),
            Arc::clone(&hub),
            reads.clone(),
        );
        let router = Router::start(cluster.clone(), Arc::clone(&channels), seen);
        let networks = options.outgoing_networks.iter();
        let networks: Vec<_> = networks.filter_map(|one| parse_network(one)).collect();
        let outgoing = Outgoing::new(&networks).inspect_err(|error| {
            tracing::warn!(%error, "no notifications for closed pages: TLS is not possible");
        });
        let outgoing = outgoing.ok();
        if let Some(outgoing) = outgoing.clone() {
            let notifier = Notifier {
                reads: reads.clone(),
                router: router.clone(),
                hub: Arc::clone(&hub),
                presence: Arc::clone(&presence),
                outgoing,
                contact: push_contact(&options),
            };
            tokio::spawn(notifier.run());
        }
        Arc::new(Self {
            replicas: Replicas {
                reads: reads.clone(),
                router: router.clone(),
                cluster: cluster.clone(),
            },
            mailer: options.mailer().and_then(Result::ok),
            outgoing,
            slash_commands: Arc::new(Semaphore::new(SLASH_COMMANDS_RUNNING_MAX)),
            presence,
            files: Files::new(cluster.clone(), Arc::clone(&channels)),
            router,
            reads,
            user_limiter: Arc::new(UserLimiter::new(&options, connections)),
            passwords: Passwords::new(options.argon2_memory_kib, options.argon2_passes),
            rate_limiter: RateLimiter::new(&options),
            connection_limiter: Arc::new(ConnectionLimiter::new(&options)),
            trusted_proxies: TrustedProxies::new(&options),
            proxy_warnings: ProxyWarnings::new(),
            options,
            cluster,
            channels,
            hub,
            sessions,
            token_uses: TokenUses::default(),
            stopping: Stop::new(),
            sockets: TaskTracker::new(),
        })
    }

    /// The user whose session token the request carries.
    pub(crate) async fn authenticate(&self, headers: &HeaderMap) -> Result<Identity, Error> {
        for token in Credentials::from_headers(headers, &self.cookies()).tokens() {
            let token_hash = token.hash();
            let user = match self.sessions.get(&token_hash) {
                Some(user) => Some(user),
                None => self.find_session(token_hash, Slot(0)).await?,
            };
            if let Some(user) = user {
                self.token_uses.note(&user, token_hash);
                return Ok(Identity { user, token_hash });
            }
        }
        Err(Error::unauthenticated())
    }

    /// The names of this cluster's session cookies.
    pub(crate) fn cookies(&self) -> SessionCookies {
        SessionCookies::new(&self.cluster.view().cluster_id)
    }

    /// Looks a session up at the replicas, bypassing the cache, in a state that contains
    /// `min_slot`. `None`: there is no such session.
    pub(crate) async fn find_session(
        &self,
        token_hash: [u8; 32],
        min_slot: Slot,
    ) -> Result<Option<Me>, Error> {
        let lookup = self.sessions.begin_lookup();
        let found = self.reads.find_session(token_hash, min_slot).await?;
        if let Some(user) = &found {
            self.sessions.insert(lookup, token_hash, user.clone());
        }
        Ok(found)
    }

    /// Checks again that the session of a request exists, after work that took long enough for it
    /// to have ended. Commands in the log carry no session, so the state machine cannot check this.
    pub(crate) async fn require_session(&self, caller: &Identity) -> Result<(), Error> {
        let found = self.find_session(caller.token_hash, Slot(0)).await?;
        found.map(drop).ok_or_else(Error::unauthenticated)
    }

    /// Rejects requests that another website made the browser send: see [`check_origin`].
    pub(crate) fn check_origin(&self, headers: &HeaderMap) -> Result<(), Error> {
        let credentials = Credentials::from_headers(headers, &self.cookies());
        check_origin(headers, &credentials, &self.options.public_origins).inspect_err(|_| {
            if self.proxy_warnings.origin.due() {
                tracing::warn!(
                    origin = ?headers.get(header::ORIGIN),
                    host = ?headers.get(header::HOST),
                    forwarded_host = ?headers.get("x-forwarded-host"),
                    "rejected a request of another website. If the page is yours, configure the \
                     proxy to forward the Host header, or add the origin to public_origins"
                );
            }
        })
    }

    pub(crate) fn cluster_frame(&self) -> Option<Utf8Bytes> {
        let cluster = self.cluster.view().frame(&self.options);
        crate::shared::convert::serialise(&ServerFrame::Cluster(cluster))
    }

    /// Why this gateway cannot serve requests at the moment; `None` if it can.
    pub(crate) fn unready_reason(&self) -> Option<String> {
        if self.stopping.is_cancelled() {
            return Some("the gateway is shutting down".to_owned());
        }
        let view = self.cluster.view();
        if !view.nodes.iter().any(|node| node.serves()) {
            return Some(match (view.cluster_id.is_empty(), view.membership) {
                (true, false) => {
                    format!(
                        "waiting for the membership service at {}",
                        self.options.membership
                    )
                }
                (true, true) => format!("the cluster is not bootstrapped: {}", view.waiting_for),
                (false, _) => "no replica is reachable".to_owned(),
            });
        }
        self.hub
            .position()
            .is_none()
            .then(|| "not following a replica's log yet".to_owned())
    }
}
