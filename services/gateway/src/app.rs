//! Wires the floors: creates the state of each part, and hands each handler the part that it takes.

use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use axum::extract::FromRef;
use ops::background::Background;
use ops::shutdown::Token as Stop;
use tokio_util::task::TaskTracker;

use crate::features::files::Files;
use crate::features::integrations::Integrations;
use crate::features::notifications::http::Senders;
use crate::features::notifications::mail::mailer::Mailer;
use crate::features::presence::PresenceService;
use crate::features::sign_in::SignIn;
use crate::features::slack::Slack;
use crate::features::team::people::PeopleCache;
use crate::features::transfer::Transfers;
use crate::shared::auth::Auth;
use crate::shared::config::Options;
use crate::shared::jobs::Jobs;
use crate::shared::outgoing;
use crate::shared::replicas::Replicas;
use crate::shared::replicas::channels::Channels;
use crate::shared::replicas::cluster::Cluster;
use crate::shared::replicas::reads::Reads;
use crate::shared::replicas::router::Router;
use crate::shared::replicas::seen::SeenSlot;
use crate::shared::replicas::tail::LogConsumer as _;
use crate::shared::replicas::tail::Tail;
use crate::shared::replicas::team_changes::TeamFeed;
use crate::shared::smtp::Smtp;
use crate::shared::state::{Config, SharedState};
use crate::transport::scheduler::Scheduler;
use crate::transport::server::port::connection_limiter::ConnectionLimiter;
use crate::transport::socket::admission::Admission;
use crate::transport::socket::hub::Hub;

/// The gateway's shared state. There is one per process; every request and every socket holds a
/// reference to it.
#[derive(Debug)]
pub(crate) struct App {
    pub(crate) options: Config,
    pub(crate) replicas: Replicas,
    pub(crate) auth: Auth,
    /// Passes the events of the followed log on to the sockets. The task that follows the log
    /// shares it, so it lives as long as the process.
    pub(crate) hub: Arc<Hub>,
    /// Stores and reads the content of files. Holds no state of its own besides the memory that it
    /// may use.
    pub(crate) files: Files,
    /// Imports and exports.
    pub(crate) transfers: Transfers,
    /// The ways out, for mails and for requests to other servers.
    pub(crate) senders: Senders,
    /// Second factors, providers and the ways back in.
    pub(crate) sign_in: SignIn,
    /// The work that one gateway does for all.
    pub(crate) jobs: Jobs,
    /// Webhooks and slash commands.
    pub(crate) integrations: Integrations,
    /// Slack's API for bots.
    pub(crate) slack: Slack,
    /// Typing notifications and presence, of this gateway's users and of those elsewhere. Losing it
    /// costs nothing that the next announcements do not restore.
    pub(crate) presence: Arc<PresenceService>,
    /// Changes of people, groups and settings, for the sockets that ask for them.
    pub(crate) team: Arc<TeamFeed>,
    people: PeopleCache,
    pub(crate) admission: Admission,
    pub(crate) scheduler: Scheduler,
    /// Limits connections to the public port. Each connection holds a permit and returns it on
    /// drop.
    pub(crate) connection_limiter: Arc<ConnectionLimiter>,
    /// Cancelled when the gateway begins to stop: from then on it accepts no new sockets.
    pub(crate) stopping: Stop,
    /// Tracks the tasks of all sockets, so that a shutdown can wait for the last one.
    pub(crate) sockets: TaskTracker,
}

impl App {
    /// Creates the state and starts the background tasks that feed it.
    pub(crate) fn start(options: Options, tls: tls::Mutual, background: Background) -> Arc<Self> {
        let options = Config(Arc::new(options));
        let channels = Arc::new(Channels::new(tls, background));
        let connections = Arc::new(AtomicU32::new(0));
        let seen = Arc::new(SeenSlot::default());
        let cluster = Cluster::start(&options, Arc::clone(&channels), Arc::clone(&connections));
        let replicas = Replicas {
            reads: Reads::new(cluster.clone(), Arc::clone(&channels), Arc::clone(&seen)),
            router: Router::start(cluster.clone(), Arc::clone(&channels), Arc::clone(&seen)),
            cluster,
            channels,
        };
        let auth = Auth::new(options.clone(), replicas.clone(), connections);
        let hub = Arc::new(Hub::new(seen, Arc::clone(&auth.sessions)));

        let presence = PresenceService::start(&replicas, hub.clone());
        let outgoing = outgoing::guard(&options).inspect_err(|error| {
            tracing::warn!(%error, "cannot set up TLS, so push notifications are disabled");
        });
        let outgoing = outgoing.ok();
        let smtp = Smtp::new(&options.smtp_url, &options.mail_from, &options.public_url);
        let mailer = smtp.map(Mailer::new);
        let files = Files::new(replicas.clone(), options.clone());
        let senders = Senders { mailer, outgoing };
        let sign_in = SignIn::new(&auth, &options, &senders);
        let jobs = crate::jobs::start(&options, &replicas, &files, &presence, &senders, &sign_in);
        let name = options.name.clone();
        let team = TeamFeed::start(replicas.reads.clone());
        let (stopping, sockets) = (Stop::new(), TaskTracker::new());
        let slack = Slack::start(
            &auth,
            &options,
            &files,
            &presence,
            senders.outgoing.clone(),
            (stopping.clone(), sockets.clone()),
        );
        tokio::spawn(
            Tail::new(
                &replicas,
                Arc::clone(&hub),
                jobs.clone(),
                Arc::clone(&team),
                slack.wakeups(),
                name,
            )
            .run(),
        );
        Arc::new(Self {
            transfers: Transfers::new(&auth, &options, &files),
            files,
            integrations: Integrations::new(
                &auth,
                options.clone(),
                senders.outgoing.clone(),
                slack.clone(),
            ),
            slack,
            senders,
            sign_in,
            people: PeopleCache::default(),
            admission: Admission::default(),
            scheduler: Scheduler::default(),
            connection_limiter: Arc::new(ConnectionLimiter::new(&options)),
            options,
            replicas,
            auth,
            hub,
            presence,
            jobs,
            team,
            stopping,
            sockets,
        })
    }

    /// Why this gateway cannot serve requests at the moment; `None` if it can.
    pub(crate) fn unready_reason(&self) -> Option<String> {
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
        self.hub
            .position()
            .is_none()
            .then(|| "not following a replica's log yet".to_owned())
    }
}

impl SharedState for Arc<App> {
    fn replicas(&self) -> &Replicas {
        &self.replicas
    }

    fn auth(&self) -> &Auth {
        &self.auth
    }

    fn config(&self) -> &Config {
        &self.options
    }
}

impl FromRef<Arc<App>> for Files {
    fn from_ref(app: &Arc<App>) -> Self {
        app.files.clone()
    }
}

impl FromRef<Arc<App>> for Integrations {
    fn from_ref(app: &Arc<App>) -> Self {
        app.integrations.clone()
    }
}

impl FromRef<Arc<App>> for Senders {
    fn from_ref(app: &Arc<App>) -> Self {
        app.senders.clone()
    }
}

impl FromRef<Arc<App>> for SignIn {
    fn from_ref(app: &Arc<App>) -> Self {
        app.sign_in.clone()
    }
}

impl FromRef<Arc<App>> for Slack {
    fn from_ref(app: &Arc<App>) -> Self {
        app.slack.clone()
    }
}

impl FromRef<Arc<App>> for Transfers {
    fn from_ref(app: &Arc<App>) -> Self {
        app.transfers.clone()
    }
}

impl FromRef<Arc<App>> for PeopleCache {
    fn from_ref(app: &Arc<App>) -> Self {
        app.people.clone()
    }
}
