//! The gateway's shared state, and the startup of the background tasks that feed it.

mod isolation;
mod leaderless;

use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use ops::background::Background;
use ops::shutdown::Token as Stop;
use tokio::sync::watch;
use tokio_util::task::TaskTracker;

use crate::auth::Auth;
use crate::port::connection_limiter::ConnectionLimiter;
use crate::presence::PresenceService;
use crate::replicas::Replicas;
use crate::replicas::channels::Channels;
use crate::replicas::cluster::{Cluster, SendProblem};
use crate::replicas::reads::Reads;
use crate::replicas::router::Router;
use crate::replicas::seen::SeenSlot;
use crate::replicas::tail::{JobListener, LogConsumer as _, Tail};
use crate::replicas::team_changes::TeamFeed;
use crate::replicas::wakeups::Wakeups;
use crate::scheduler::Scheduler;
use crate::socket::admission::Admission;
use crate::socket::cluster_updates;
use crate::socket::hub::Hub;
use crate::state::{Config, SharedState};
use gateway_config::Options;

/// The gateway's shared state. There is one per process; every request and every socket holds a
/// reference to it.
#[derive(Debug)]
pub struct App {
    pub options: Config,
    pub replicas: Replicas,
    pub auth: Auth,
    /// Sends events from the log that this gateway follows to the sockets. The task that follows
    /// the log shares the hub, so it lives as long as the process.
    pub hub: Arc<Hub>,
    /// Typing notifications and presence for the users of all gateways. This is soft state: the next
    /// announcements restore it.
    pub presence: Arc<PresenceService>,
    /// Changes to users, groups and team settings, for the sockets that subscribe to them.
    pub team: Arc<TeamFeed>,

    pub admission: Admission,
    pub scheduler: Scheduler,
    /// Limits connections to the public port. Each connection holds a permit and returns it on
    /// drop.
    pub connection_limiter: Arc<ConnectionLimiter>,
    /// Set while this gateway cannot send commands but another gateway may be able to. Its users
    /// should then move there.
    pub(crate) isolation: watch::Sender<Option<SendProblem>>,
    /// Whether the public port should refuse connections.
    pub(crate) port_closed: watch::Sender<bool>,
    /// Cancelled when the gateway begins to stop: from then on it accepts no new sockets.
    pub stopping: Stop,
    /// Tracks the tasks of all sockets, so that a shutdown can wait for the last one.
    pub sockets: TaskTracker,
}

impl App {
    /// Creates the state and starts the background tasks that feed it.
    pub fn start(options: Options, tls: tls::Mutual, background: Background) -> Arc<Self> {
        let options = Config(Arc::new(options));
        let channels = Arc::new(Channels::new(tls, background));
        let connections = Arc::new(AtomicU32::new(0));
        let seen = Arc::new(SeenSlot::default());
        let cluster = Cluster::start(&options, Arc::clone(&channels), Arc::clone(&connections));
        let scheduler = Scheduler::new(options.connections);
        let replicas = Replicas {
            reads: Reads::new(cluster.clone(), Arc::clone(&channels), Arc::clone(&seen)),
            router: Router::start(
                &options,
                cluster.clone(),
                Arc::clone(&channels),
                Arc::clone(&seen),
                Arc::new(scheduler.clone()),
            ),
            cluster,
            channels,
        };
        let auth = Auth::new(options.clone(), replicas.clone(), connections);
        let hub = Arc::new(Hub::new(seen, Arc::clone(&auth.sessions)));

        let presence = PresenceService::start(&replicas, hub.clone());
        let team = TeamFeed::start(replicas.reads.clone());
        Arc::new(Self {
            admission: Admission::default(),
            scheduler,
            connection_limiter: Arc::new(ConnectionLimiter::new(&options)),
            options,
            replicas,
            auth,
            hub,
            presence,
            team,
            isolation: watch::Sender::new(None),
            port_closed: watch::Sender::new(false),
            stopping: Stop::new(),
            sockets: TaskTracker::new(),
        })
    }

    /// Starts the tasks that follow the log and the cluster's status, and the task that reports the
    /// use of tokens.
    pub fn follow_cluster(self: &Arc<Self>, jobs: Box<dyn JobListener>, wakeups: Arc<Wakeups>) {
        let (hub, team) = (Arc::clone(&self.hub), Arc::clone(&self.team));
        let name = self.options.name.clone();
        tokio::spawn(Tail::new(&self.replicas, hub, jobs, team, wakeups, name).run());
        tokio::spawn(cluster_updates::run(Arc::clone(self)));
        tokio::spawn(isolation::run(Arc::clone(self)));
        tokio::spawn(leaderless::run(Arc::clone(self)));

        let app = Arc::clone(self);
        tokio::spawn(async move { app.auth.token_uses.run(&app.replicas).await });
    }

    /// Why this gateway cannot serve requests at the moment; `None` if it can.
    pub fn unready_reason(&self) -> Option<String> {
        if self.stopping.is_cancelled() {
            return Some("the gateway is shutting down".to_owned());
        }
        let view = self.replicas.cluster.view();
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
        if let Some(problem) = *self.isolation.borrow() {
            return Some(format!(
                "this gateway cannot send, but another one may: {problem}"
            ));
        }
        self.hub
            .position()
            .is_none()
            .then(|| "not following a replica's log yet".to_owned())
    }
}

impl SharedState for Arc<App> {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}
