//! Exports spans by OTLP over gRPC or HTTP, with TLS if the endpoint is `https`. Configured by the
//! [standard variables][1].
//!
//! `opentelemetry-otlp` encodes, sends and retries. The variables are read here, because the library ignores those
//! for certificates, reports no invalid values, and lacks some of the defaults that the manual documents.
//!
//! [1]: https://opentelemetry.io/docs/specs/otel/protocol/exporter/

mod tls;

use std::collections::HashMap;
use std::str::FromStr as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::http::uri::Scheme;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};
use hyper_rustls::HttpsConnectorBuilder;
use opentelemetry_http::hyper::HyperClient;
use opentelemetry_http::{Bytes, HttpClient, HttpError, Request, Response};
use opentelemetry_otlp::{
    Compression, Protocol, RetryPolicy, SpanExporter as Otlp, WithExportConfig as _,
    WithHttpConfig as _, WithTonicConfig as _,
};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::{OTelSdkError, OTelSdkResult};
use opentelemetry_sdk::trace::{SpanData, SpanExporter};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, percent_encode};
use tokio::runtime::Handle;
use tonic::metadata::MetadataMap;

use self::tls::Files;
use crate::errors::chain;
use crate::otel::Variables;
use crate::shutdown::Token;

/// Default timeout for exporting a batch.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The pauses between the attempts to export a batch, which go on until its timeout.
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// The standard port of OTLP over HTTP; gRPC has 4317.
const HTTP_PORT: u16 = 4318;

/// Each variable exists for traces alone, which takes precedence, and for all signals of OTLP.
const FOR_TRACES: &str = "OTEL_EXPORTER_OTLP_TRACES_";
const FOR_ALL: &str = "OTEL_EXPORTER_OTLP_";

/// Reads a setting from the first variable that has a usable value.
fn first_set<T>(setting: &str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
    [FOR_TRACES, FOR_ALL]
        .iter()
        .find_map(|prefix| read(&format!("{prefix}{setting}")))
}

#[derive(Debug)]
struct Options {
    endpoint: Uri,
    /// Whether the endpoint was set for traces alone.
    is_for_traces: bool,
    headers: HeaderMap,
    is_compressed: bool,
    timeout: Duration,
}

#[derive(Debug)]
pub(crate) struct Exporter {
    retrying: Arc<Otlp>,
    /// Used after `stop`: a receiver that is down must not delay the end of the service.
    single_attempt: Arc<Otlp>,
    /// For a batch, with all attempts to send it.
    timeout: Duration,
    /// Whether the last batch failed.
    is_failing: AtomicBool,
    /// The SDK exports from a thread outside the runtime.
    runtime: Handle,
    /// Cancelled when the service ends.
    stop: Token,
}

pub(crate) fn has_endpoint(variables: &Variables<'_>) -> bool {
    first_set("ENDPOINT", |name| variables.text(name)).is_some()
}

/// Creates the exporter, which connects when it has spans to send. Returns `None` with a warning if
/// a variable prevents it. Must be called in a runtime.
pub(crate) fn exporter(variables: &Variables<'_>, stop: Token) -> Option<Exporter> {
    let (endpoint, is_for_traces) = endpoint(variables)?;
    let protocol = protocol(variables, &endpoint);
    let compressions = [("none", false), ("gzip", true)];
    let is_compressed = first_set("COMPRESSION", |name| variables.one_of(name, &compressions));
    let timeout = first_set("TIMEOUT", |name| variables.timeout(name)).unwrap_or(TIMEOUT);
    let export_timeout = variables.timeout("OTEL_BSP_EXPORT_TIMEOUT");
    let options = Options {
        endpoint,
        is_for_traces,
        headers: headers(variables),
        is_compressed: is_compressed.unwrap_or(false),
        timeout: export_timeout.map_or(timeout, |export_timeout| export_timeout.min(timeout)),
    };
    let build = |retries: RetryPolicy| match protocol {
        Protocol::Grpc => grpc(variables, &options, retries),
        _ => http(variables, &options, retries),
    };
    let retries = RetryPolicy::recommended()
        .with_max_retries(usize::MAX)
        .with_initial_delay(PAUSE_MIN)
        .with_max_jitter(PAUSE_MIN)
        .with_max_delay(PAUSE_MAX);
    match build(retries).and_then(|retrying| Ok((retrying, build(RetryPolicy::disabled())?))) {
        Ok((retrying, single_attempt)) => Some(Exporter {
            retrying: Arc::new(retrying),
            single_attempt: Arc::new(single_attempt),
            timeout: options.timeout,
            is_failing: AtomicBool::new(false),
            runtime: Handle::current(),
            stop,
        }),
        Err(why) => {
            variables.warn(format!("traces are not exported: {why}"));
            None
        }
    }
}

/// The endpoint, and whether it was set for traces alone.
fn endpoint(variables: &Variables<'_>) -> Option<(Uri, bool)> {
    first_set("ENDPOINT", |name| {
        let text = variables.text(name)?;
        let found = if text.contains("://") {
            Uri::from_str(&text)
        } else {
            // The standard allows `host:port` for gRPC.
            let is_insecure = first_set("INSECURE", |name| {
                variables.one_of(name, &[("true", true), ("false", false)])
            });
            let scheme = if is_insecure == Some(true) {
                "http"
            } else {
                "https"
            };
            variables.warn(format!(
                "{name} has no http:// or https://; using {scheme}://"
            ));
            Uri::from_str(&format!("{scheme}://{text}"))
        };
        let known = [Some(&Scheme::HTTP), Some(&Scheme::HTTPS)];
        let usable = found.ok().filter(|uri| {
            known.contains(&uri.scheme()) && uri.host().is_some_and(|h| !h.is_empty())
        });
        if usable.is_none() {
            // Does not print the value, which may contain a password.
            variables.warn(format!(
                "{name} is invalid and ignored; it must be http://HOST:PORT or https://HOST:PORT"
            ));
        }
        Some((usable?, name.starts_with(FOR_TRACES)))
    })
}

/// The protocol, by default that of the port.
fn protocol(variables: &Variables<'_>, endpoint: &Uri) -> Protocol {
    let known = [
        ("grpc", Protocol::Grpc),
        ("http/protobuf", Protocol::HttpBinary),
    ];
    first_set("PROTOCOL", |name| variables.one_of(name, &known)).unwrap_or_else(|| {
        match endpoint.port_u16() {
            Some(HTTP_PORT) => Protocol::HttpBinary,
            _ => Protocol::Grpc,
        }
    })
}

/// Parses `KEY=VALUE,KEY=VALUE` with percent-encoded values. Warnings never contain a value,
/// because most are secrets.
fn headers(variables: &Variables<'_>) -> HeaderMap {
    let set = first_set("HEADERS", |name| {
        Some((name.to_owned(), variables.text(name)?))
    });
    let mut headers = HeaderMap::new();
    let Some((name, list)) = set else {
        return headers;
    };
    for pair in list
        .split(',')
        .map(str::trim)
        .filter(|pair| !pair.is_empty())
    {
        let (key, value) = pair.split_once('=').unwrap_or_default();
        let value = percent_decode_str(value.trim()).decode_utf8().ok();
        let header = HeaderName::from_str(key.trim())
            .ok()
            .zip(value.and_then(|value| HeaderValue::from_str(&value).ok()));
        match header {
            Some((key, value)) => {
                headers.insert(key, value);
            }
            None => variables.warn(format!(
                "{name} has an invalid entry, which is ignored; each must be KEY=VALUE"
            )),
        }
    }
    headers
}

fn grpc(
    variables: &Variables<'_>,
    options: &Options,
    retries: RetryPolicy,
) -> Result<Otlp, String> {
    let mut builder = Otlp::builder()
        .with_tonic()
        .with_endpoint(options.endpoint.to_string())
        .with_metadata(MetadataMap::from_headers(options.headers.clone()))
        .with_timeout(options.timeout)
        .with_retry_policy(retries);
    if options.endpoint.scheme() == Some(&Scheme::HTTPS) {
        builder = builder.with_tls_config(Files::read(variables)?.for_grpc());
    }
    if options.is_compressed {
        builder = builder.with_compression(Compression::Gzip);
    }
    builder.build().map_err(|error| chain(&error))
}

fn http(
    variables: &Variables<'_>,
    options: &Options,
    retries: RetryPolicy,
) -> Result<Otlp, String> {
    let mut endpoint = options.endpoint.to_string();
    if !options.is_for_traces {
        endpoint = format!("{}/v1/traces", endpoint.trim_end_matches('/'));
    }
    let files = match options.endpoint.scheme() == Some(&Scheme::HTTPS) {
        true => Files::read(variables)?,
        false => Files::none(),
    };
    let connector = HttpsConnectorBuilder::new()
        .with_tls_config(files.for_http()?)
        .https_or_http()
        .enable_http1()
        .build();
    // The builder expects percent-encoded values.
    let headers = options.headers.iter().map(|(name, value)| {
        let value = percent_encode(value.as_bytes(), NON_ALPHANUMERIC);
        (name.to_string(), value.to_string())
    });
    let mut builder = Otlp::builder()
        .with_http()
        .with_protocol(Protocol::HttpBinary)
        .with_http_client(LoggingClient {
            client: HyperClient::new(connector, options.timeout, None),
            is_failing: AtomicBool::new(false),
        })
        .with_endpoint(endpoint)
        .with_headers(HashMap::from_iter(headers))
        .with_timeout(options.timeout)
        .with_retry_policy(retries);
    if options.is_compressed {
        builder = builder.with_compression(Compression::Gzip);
    }
    builder.build().map_err(|error| chain(&error))
}

/// Logs why a connection begins to fail, which the library reports only as a "network error".
#[derive(Debug)]
struct LoggingClient<C> {
    client: C,
    is_failing: AtomicBool,
}

#[tonic::async_trait]
impl<C: HttpClient> HttpClient for LoggingClient<C> {
    async fn send_bytes(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let sent = self.client.send_bytes(request).await;
        let was_failing = self.is_failing.swap(sent.is_err(), Ordering::Relaxed);
        if let (Err(error), false) = (&sent, was_failing) {
            tracing::warn!(why = chain(&**error), "cannot reach the trace collector");
        }
        sent
    }
}

impl SpanExporter for Exporter {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let (retrying, single_attempt) = (self.retrying.clone(), self.single_attempt.clone());
        let (timeout, stop) = (self.timeout, self.stop.clone());
        let sending = self.runtime.spawn(async move {
            let export = async {
                match stop
                    .run_until_cancelled(retrying.export(batch.clone()))
                    .await
                {
                    Some(sent) => sent,
                    None => single_attempt.export(batch).await,
                }
            };
            let sent = tokio::time::timeout(timeout, export).await;
            sent.unwrap_or(Err(OTelSdkError::Timeout(timeout)))
        });
        let sent = sending.await;
        let sent = sent.unwrap_or_else(|error| Err(OTelSdkError::InternalFailure(chain(&error))));
        // Log only the first failure and the recovery.
        let was_failing = self.is_failing.swap(sent.is_err(), Ordering::Relaxed);
        match &sent {
            Err(why) if !was_failing => tracing::warn!(%why, "cannot export traces"),
            Ok(()) if was_failing => tracing::info!("exporting traces again"),
            _ => {}
        }
        sent
    }

    fn set_resource(&mut self, resource: &Resource) {
        // The SDK calls this before the first export, so nothing shares the exporters yet.
        let exporters = [&mut self.retrying, &mut self.single_attempt];
        for exporter in exporters.into_iter().filter_map(Arc::get_mut) {
            exporter.set_resource(resource);
        }
    }
}
