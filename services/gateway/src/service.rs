//! The lifecycle of the gateway: start, serve, and stop without losing an acknowledgement.

use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use ops::background::Background;
use ops::shutdown::Token as Stop;
use tokio::net::TcpListener;
use tokio::time::timeout;

use crate::features::Features;
use crate::server::routes;
use gateway_config::Options;
use gateway_core::app::App;
use gateway_core::limits::{CLOSE_TIMEOUT, DRAIN_TIMEOUT};
use gateway_core::port::Port;
use gateway_core::telemetry::metrics;
use gateway_core::telemetry::metrics::Snapshot;
use images::process as preview_process;

/// Why the gateway could not start or continue.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the HTTP server failed: {0}")]
    Serve(#[from] io::Error),
    /// The port for metrics is not available.
    #[error("{0}")]
    Metrics(#[from] ops::net::Error),
    #[error("cannot start threads: {0}")]
    Background(#[source] io::Error),
    /// The certificate for connections to the other services is invalid.
    #[error("invalid `tls` setting: {0}")]
    Tls(#[from] tls::Error),
    /// The certificate of the public port is invalid.
    #[error("the setting public_tls: {0}")]
    PublicTls(#[source] tls::Error),
}

/// The entry point of the gateway process: runs until a signal stops it. `args` begin with the name
/// of the program.
pub fn main(args: Vec<OsString>) -> ExitCode {
    if args
        .get(1)
        .is_some_and(|name| name == preview_process::COMMAND)
    {
        return preview_process::main(args.get(2));
    }
    ops::process::run(args, async |mut options: Options, shutdown| {
        if let Some(limit) = ops::config::open_file_limit()
            && options.fit_connections(limit)
        {
            tracing::warn!(
                "the open file limit is {limit}, so this gateway accepts only {} connections and \
                 {} WebSockets. To accept more, raise the limit with `ulimit -n`, or with \
                 LimitNOFILE in a systemd unit",
                options.connections,
                options.sockets
            );
        }
        let listener = ops::net::bind(&options.listen, "CHATTERBOX_GATEWAY_LISTEN").await?;
        tracing::info!(address = options.listen, "listening");
        Ok(serve(options, listener, std::env::current_exe().ok(), shutdown).await?)
    })
}

/// Serves on `listener` until `stop` is cancelled. Then it notifies all clients, waits up to 3 s
/// for the requests in flight, and returns.
///
/// # Errors
///
/// If a certificate is invalid, or if the public port or the one for metrics fails.
pub async fn run(options: Options, listener: TcpListener, stop: Stop) -> Result<(), Error> {
    serve(options, listener, None, stop).await
}

/// `program` is the `chatterbox` binary, which checks the cluster for problems. A test's binary cannot.
async fn serve(
    options: Options,
    listener: TcpListener,
    program: Option<PathBuf>,
    stop: Stop,
) -> Result<(), Error> {
    let tls = tls::Mutual::start(&options.tls, tls::Role::Gateway)?;
    let certificate = match options.public_tls.as_os_str().is_empty() {
        true => None,
        false => Some(tls::Public::start(&options.public_tls).map_err(Error::PublicTls)?),
    };
    let (internal, public) = (tls.clone(), certificate.clone());
    let background = Background::start().map_err(Error::Background)?;
    let app = App::start(options, tls, background);
    let features = Features::start(&app, program);
    app.follow_cluster(Box::new(features.jobs.clone()), features.slack.wakeups());
    let served = Stop::new();
    let measured = Arc::clone(&app);
    let (mut registry, refresh) = metrics::registry(move || snapshot(&measured));
    ops::metrics::certificates(&mut registry, move || {
        let public = public.iter().map(|public| ("public", public.days_left()));
        internal.days_left().into_iter().chain(public).collect()
    });
    let (listen, setting) = (&app.options.metrics, "CHATTERBOX_GATEWAY_METRICS");
    ops::metrics::serve(listen, setting, registry, refresh, served.clone()).await?;
    let router = routes::router(&app, &features);
    let mut server = Port::new(&app, router, certificate, served.clone()).spawn(listener);
    tokio::select! {
        ended = &mut server => return flatten(ended),
        () = stop.cancelled() => {}
    }
    drain(&app, &features).await;
    served.cancel();
    match timeout(CLOSE_TIMEOUT, &mut server).await {
        Ok(ended) => flatten(ended),
        // Only idle connections are left, and nothing is lost with them.
        Err(_) => {
            server.abort();
            Ok(())
        }
    }
}

fn snapshot(app: &App) -> Snapshot {
    let view = app.replicas.cluster.view();
    Snapshot {
        sockets: app.sockets.len() as u64,
        connections: app.connection_limiter.open_connections(),
        followed_slot: app.hub.position_or_zero().0,
        ready: app.unready_reason().is_none(),
        quorum: view.quorum(),
        can_send: view.lasting_send_problem().is_none(),
        replicas_tunnelled: view.tunnelled().count() as u64,
        membership: view.membership,
        replicas_serving: view.nodes.iter().filter(|node| node.serves()).count() as u64,
    }
}

/// Clients get `bye`, and the outcome of their pending requests if it arrives in time. Health
/// checks fail meanwhile, so that load balancers send no new clients.
async fn drain(app: &App, features: &Features) {
    app.stopping.cancel();
    app.sockets.close();
    tracing::info!(sockets = app.sockets.len(), "draining connections");
    let view = app.replicas.cluster.view();
    let is_alone = view.gateways == [app.options.name.as_str()];
    app.hub.drain(is_alone).await;
    let (_, _, _, _, closed) = tokio::join!(
        timeout(CLOSE_TIMEOUT, app.replicas.cluster.leave()),
        timeout(DRAIN_TIMEOUT, features.sign_in.stop_rechecks()),
        timeout(DRAIN_TIMEOUT, features.jobs.stop()),
        timeout(DRAIN_TIMEOUT, app.auth.token_uses.report(&app.replicas)),
        timeout(DRAIN_TIMEOUT + CLOSE_TIMEOUT, app.sockets.wait()),
    );
    if closed.is_err() {
        tracing::warn!(
            sockets = app.sockets.len(),
            "stopping with open sockets: they did not close in time"
        );
    }
}

fn flatten(ended: Result<(), tokio::task::JoinError>) -> Result<(), Error> {
    ended.map_err(|error| Error::Serve(io::Error::other(error)))
}
