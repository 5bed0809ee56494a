//! Port 80: answers the CA's challenge, and redirects every other request to HTTPS.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse as _, Redirect, Response};
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use futures_util::future::OptionFuture;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};

use super::CHALLENGE_PATH;
use crate::network::{any_address, describe_port_error, public_host};
use crate::servers::limits::{HTTP_CONNECTIONS_MAX, HTTP_TIMEOUT, SYNC_INTERVAL};
use crate::servers::shared::Shared;

/// The smallest limit that hyper allows for a request's head.
const HEAD_BYTES_MAX: usize = 8192;

/// Listens while the cluster has a domain.
pub(crate) async fn serve(shared: Arc<Shared>) {
    let any = any_address();
    let wanted = |local: &Local| {
        let has_domain = !roster::settings(&local.roster).domain.is_empty();
        has_domain.then(|| SocketAddr::new(public_host(local, any), 80))
    };
    let mut changes = shared.local.subscribe();
    loop {
        let address = wanted(&shared.local());
        let listening = OptionFuture::from(address.map(|at| listen_with_retries(&shared, at)));
        let changed = async {
            changes
                .wait_for(|local| wanted(local) != address)
                .await
                .map(drop)
        };
        tokio::select! {
            Some(()) = listening => {}
            _ = changed => shared.observed().http_error = None,
        }
    }
}

async fn listen_with_retries(shared: &Arc<Shared>, address: SocketAddr) {
    loop {
        let Err(error) = listen(shared, address).await;
        let error = describe_port_error(address, &error);
        shared.observed().http_error = Some(error.clone());
        shared.log_once("answer challenges", Err(anyhow::Error::msg(error)));
        sleep(SYNC_INTERVAL).await;
    }
}

async fn listen(shared: &Arc<Shared>, address: SocketAddr) -> std::io::Result<Infallible> {
    let listener = TcpListener::bind(address).await?;
    shared.observed().http_error = None;
    let mut tasks = JoinSet::new();
    let mut open = std::collections::VecDeque::<AbortHandle>::new();
    loop {
        let (connection, _) = listener.accept().await?;
        while tasks.try_join_next().is_some() {}
        // The oldest connection makes room, so that idle clients cannot keep the CA out.
        if open.len() >= HTTP_CONNECTIONS_MAX
            && let Some(oldest) = open.pop_front()
        {
            oldest.abort();
        }
        let shared = Arc::clone(shared);
        let service = service_fn(move |request: hyper::Request<_>| {
            let response = respond(&shared.local.borrow(), request.uri());
            std::future::ready(Ok::<_, Infallible>(response))
        });
        let served = http1::Builder::new()
            .keep_alive(false)
            .max_buf_size(HEAD_BYTES_MAX)
            .serve_connection(TokioIo::new(connection), service);
        open.push_back(tasks.spawn(timeout(HTTP_TIMEOUT, served)));
    }
}

fn respond(local: &Local, uri: &Uri) -> Response {
    if let Some(token) = uri.path().strip_prefix(CHALLENGE_PATH) {
        let order = local.roster.order.as_ref();
        return match order.filter(|one| !token.is_empty() && one.challenge_token == token) {
            Some(order) => order.key_authorization.clone().into_response(),
            None => StatusCode::NOT_FOUND.into_response(),
        };
    }
    let served = roster::served_certificate(&local.roster).map(|one| one.domain.clone());
    let domain = served.unwrap_or_else(|| roster::settings(&local.roster).domain);
    let path = uri.path_and_query().map(|one| one.as_str());
    let path = path.filter(|path| path.starts_with('/')).unwrap_or("/");
    Redirect::permanent(&format!("https://{domain}{path}")).into_response()
}
