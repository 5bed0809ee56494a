//! Serves a service's metrics as OpenMetrics over HTTP.
//!
//! They have a port of their own, which is closed unless the setting `metrics` names it: metrics
//! are for operators, the public port is for users. Each service defines its metrics in
//! `metrics.rs`, with a function that refreshes gauges before each scrape.

use std::fmt;
use std::sync::Arc;

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
pub use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::MetricType;
pub use prometheus_client::metrics::counter::Counter;
pub use prometheus_client::metrics::family::Family;
pub use prometheus_client::metrics::gauge::Gauge;
pub use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
pub use prometheus_client::registry::{Registry, Unit};

use crate::shutdown::Token;
use crate::version;

/// Defined by OpenMetrics 1.0.
const CONTENT_TYPE: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Name and value of one label. The number of values must be small and fixed.
pub type Label = [(&'static str, &'static str); 1];

/// A histogram of seconds, with buckets from 50 µs to 26 s that double.
#[must_use]
pub fn durations() -> Histogram {
    Histogram::new(exponential_buckets(0.000_05, 2.0, 20))
}

/// A histogram of counts, with buckets from 1 to 1024 that double.
#[must_use]
pub fn numbers() -> Histogram {
    Histogram::new(exponential_buckets(1.0, 2.0, 11))
}

/// Converts a value for a gauge, saturating.
#[must_use]
pub fn gauge(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// Registers the remaining validity of the process's certificates in whole days, negative after
/// expiry. `days_left` returns the certificates' labels and is called at each scrape.
pub fn certificates(
    registry: &mut Registry,
    days_left: impl Fn() -> Vec<(&'static str, i64)> + Send + Sync + 'static,
) {
    registry.register_collector(Box::new(Certificates(days_left)));
}

struct Certificates<F>(F);

impl<F> fmt::Debug for Certificates<F> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Certificates")
    }
}

impl<F: Fn() -> Vec<(&'static str, i64)> + Send + Sync + 'static> Collector for Certificates<F> {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let help = "Days until a certificate expires; negative after expiry";
        let name = "certificate_days_left";
        let mut metric = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
        for (certificate, days) in (self.0)() {
            let label: Label = [("certificate", certificate)];
            metric.encode_family(&label)?.encode_gauge(&days)?;
        }
        Ok(())
    }
}

/// Serves `GET /metrics` at `listen` until `stop`; does nothing if `listen` is empty. `refresh` is
/// called before each response. `setting` is the variable that errors about the port name.
///
/// # Errors
/// If the port is not available.
pub async fn serve(
    listen: &str,
    setting: &'static str,
    registry: Registry,
    refresh: impl Fn() + Send + Sync + 'static,
    stop: Token,
) -> Result<(), crate::net::Error> {
    let refresh = move || {
        refresh();
        std::future::ready(())
    };
    serve_async(listen, setting, registry, refresh, stop).await
}

/// Like [`serve`], with an asynchronous `refresh`.
///
/// # Errors
/// If the port is not available.
pub async fn serve_async<F: Future<Output = ()> + Send + 'static>(
    listen: &str,
    setting: &'static str,
    mut registry: Registry,
    refresh: impl Fn() -> F + Send + Sync + 'static,
    stop: Token,
) -> Result<(), crate::net::Error> {
    if listen.is_empty() {
        return Ok(());
    }
    let listener = match crate::net::bind(listen, setting).await {
        // The machine's address has changed, which must not take the chat down.
        Err(crate::net::Error::Other { source, .. })
            if source.kind() == std::io::ErrorKind::AddrNotAvailable =>
        {
            tracing::error!(
                address = listen,
                setting,
                "not serving metrics, because this machine does not have that address"
            );
            return Ok(());
        }
        bound => bound?,
    };
    tracing::info!(address = listen, "serving metrics");
    register_build_info(&mut registry);
    let shared = Arc::new((registry, refresh));
    let handler = move || {
        let shared = Arc::clone(&shared);
        async move {
            let (registry, refresh) = &*shared;
            refresh().await;
            text(registry)
        }
    };
    let routes = Router::new().route("/metrics", get(handler));
    tokio::spawn(async move {
        let server = axum::serve(listener, routes)
            .with_graceful_shutdown(async move { stop.cancelled().await });
        if let Err(error) = server.await {
            tracing::warn!(%error, "metrics endpoint stopped");
        }
    });
    Ok(())
}

fn register_build_info(registry: &mut Registry) {
    let labels = [("version", version::VERSION), ("commit", version::commit())];
    let info = Family::<[(&str, &str); 2], Gauge>::default();
    info.get_or_create(&labels).set(1);
    registry.register("build_info", "Version and commit; always 1", info);
}

fn text(registry: &Registry) -> Response {
    let mut text = String::new();
    match encode(&mut text, registry) {
        Ok(()) => ([(header::CONTENT_TYPE, CONTENT_TYPE)], text).into_response(),
        Err(error) => {
            tracing::error!(%error, "bug: cannot encode the metrics");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Metrics are refreshed before each response and encoded as OpenMetrics.
    #[tokio::test]
    async fn serves_refreshed_metrics() -> Result<(), Box<dyn std::error::Error>> {
        let mut registry = Registry::with_prefix("test");
        let sockets = Gauge::<i64>::default();
        registry.register("sockets", "Open sockets", sockets.clone());
        certificates(&mut registry, || vec![("service", 29), ("public", -1)]);
        let stop = Token::new();
        let refresh = move || {
            sockets.inc();
        };
        let port = std::net::SocketAddr::from(([127, 0, 0, 1], testkit::ports::free()));
        serve(
            &port.to_string(),
            "TEST_METRICS",
            registry,
            refresh,
            stop.clone(),
        )
        .await?;
        for expected in ["test_sockets 1\n", "test_sockets 2\n"] {
            let mut stream = tokio::net::TcpStream::connect(port).await?;
            let request = b"GET /metrics HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n";
            tokio::io::AsyncWriteExt::write_all(&mut stream, request).await?;
            let mut response = String::new();
            tokio::io::AsyncReadExt::read_to_string(&mut stream, &mut response).await?;
            assert!(response.contains(CONTENT_TYPE), "{response}");
            assert!(response.contains(expected), "{response}");
            for days in [
                "{certificate=\"service\"} 29\n",
                "{certificate=\"public\"} -1\n",
            ] {
                let expected = format!("test_certificate_days_left{days}");
                assert!(response.contains(&expected), "{response}");
            }
            assert!(response.ends_with("# EOF\n"), "{response}");
        }
        stop.cancel();
        Ok(())
    }
}
