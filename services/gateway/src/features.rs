//! Creates the state of each feature, and connects the features to the core and to each other.

use std::path::PathBuf;
use std::sync::Arc;

use gateway_chat::Chat;
use gateway_config::smtp::Smtp;
use gateway_core::app::App;
use gateway_core::state::BaseState;
use gateway_integrations::Integrations;
use gateway_notifications::Notifications;
use gateway_notifications::problems::Watch;
use gateway_shared::credentials::passwords::Passwords;
use gateway_shared::files::Files;
use gateway_shared::jobs::Jobs;
use gateway_shared::mailer::Mailer;
use gateway_shared::outgoing;
use gateway_shared::outgoing::Senders;
use gateway_sign_in::SignIn;
use gateway_slack::Slack;
use gateway_transfer::Transfers;

/// The state of all features. There is one per process.
pub(crate) struct Features {
    pub(crate) base: BaseState,
    pub(crate) chat: Chat,
    pub(crate) integrations: Integrations,
    pub(crate) notifications: Notifications,
    pub(crate) sign_in: SignIn,
    pub(crate) slack: Slack,
    pub(crate) transfers: Transfers,
    /// The background jobs, which one gateway runs for the whole cluster.
    pub(crate) jobs: Jobs,
}

impl Features {
    /// Creates the state and starts the features' background tasks. `program` is the `chatterbox` binary.
    pub(crate) fn start(app: &App, program: Option<PathBuf>) -> Arc<Self> {
        let App {
            options,
            replicas,
            auth,
            presence,
            ..
        } = app;
        let outgoing = outgoing::guard(options).inspect_err(|error| {
            tracing::warn!(%error, "cannot set up TLS, so push notifications are disabled");
        });
        let outgoing = outgoing.ok();
        // Not an error, so that an installation with such a value still starts.
        if options.ignores_public_url() {
            tracing::warn!(
                public_url = options.public_url,
                "public_url is ignored: it must be a URL such as https://chat.example.org/"
            );
        }
        let smtp = Smtp::new(&options.smtp_url, &options.mail_from, &options.public_url);
        let senders = Senders {
            mailer: smtp.map(Mailer::new),
            outgoing: outgoing.clone(),
        };
        let files = Files::new(replicas.clone(), options.clone());
        let passwords = Arc::new(Passwords::new(
            options.argon2_memory_kib,
            options.argon2_passes,
        ));
        let sign_in = SignIn::new(auth, &passwords, options, &senders);
        let shutdown = (app.stopping.clone(), app.sockets.clone());
        let slack = Slack::start(auth, options, &files, presence, outgoing.clone(), shutdown);
        let jobs = crate::jobs::start(
            options, replicas, &files, presence, &senders, &sign_in, &slack,
        );
        let mailer = senders.mailer.clone();
        let problems = Watch::start(program, options, replicas, mailer, &app.stopping);
        let bots = Arc::new(slack.clone());
        Arc::new(Self {
            base: BaseState(auth.clone()),
            chat: Chat::new(auth, &passwords, &files, &senders, &presence.huddles),
            integrations: Integrations::new(auth, options.clone(), outgoing, bots),
            notifications: Notifications::new(auth, senders, problems),
            sign_in,
            slack,
            transfers: Transfers::new(auth, options, &files),
            jobs,
        })
    }
}
