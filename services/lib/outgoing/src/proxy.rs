//! Chooses the connections that go through `outgoing_proxy`.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::BoxFuture;
use ipnet::IpNet;
use reqwest::{ClientBuilder, Proxy, Url};
use tokio::task::spawn_blocking;
use tower::layer::layer_fn;
use tower::{BoxError, Service};

use super::{contains, is_public};

/// Makes a client tunnel through `proxy` to public hosts. It connects to all others directly, where its
/// resolver allows `networks` only.
pub(super) fn route(client: ClientBuilder, proxy: Url, networks: Arc<[IpNet]>) -> ClientBuilder {
    let choose = move |target: &Url| is_for_proxy(target, &networks).then(|| proxy.clone());
    client
        .proxy(Proxy::custom(choose))
        .connector_layer(layer_fn(OnBlockingThread))
}

/// Blocks while the name is resolved.
fn is_for_proxy(target: &Url, networks: &[IpNet]) -> bool {
    match target.socket_addrs(|| None) {
        Ok(found) => found
            .iter()
            .all(|found| is_public(found.ip()) && !contains(networks, found.ip())),
        // Behind many proxies, only the proxy can resolve public names. A name without a dot is internal.
        Err(_) => target
            .domain()
            .is_some_and(|name| name.trim_end_matches('.').contains('.')),
    }
}

/// Begins each connection on a thread that may block, because reqwest chooses the proxy synchronously.
/// A name server that does not answer would otherwise stop a thread that serves other users.
#[derive(Clone)]
struct OnBlockingThread<S>(S);

impl<S, Target> Service<Target> for OnBlockingThread<S>
where
    S: Service<Target, Error = BoxError> + Clone + Send + 'static,
    S::Future: Send + 'static,
    Target: Send + 'static,
{
    type Response = S::Response;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<S::Response, BoxError>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, target: Target) -> Self::Future {
        // The original is ready; its clone need not be.
        let clone = self.0.clone();
        let mut ready = std::mem::replace(&mut self.0, clone);
        Box::pin(async move {
            let connecting = spawn_blocking(move || ready.call(target)).await?;
            connecting.await
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uses_the_proxy_only_for_public_addresses_outside_of_the_networks() {
        let networks = ["8.8.4.0/24".parse().expect("a network")];
        for (target, expected) in [
            ("https://8.8.8.8", true),
            ("https://8.8.4.4", false),
            ("https://10.0.0.1", false),
            ("https://localhost", false),
        ] {
            let url = target.parse().expect("a URL");
            assert_eq!(is_for_proxy(&url, &networks), expected, "{target}");
        }
    }
}
