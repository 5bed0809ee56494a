//! Exports spans by OTLP over gRPC or HTTP, with TLS if the endpoint is `https`. Configured by the
//! [standard variables][1].
//!
//! Does not use the exporter of `opentelemetry-otlp`, which reads the same variables behind its
//! caller's back and fails for valid ones (`OTEL_EXPORTER_OTLP_COMPRESSION=none`). Messages and
//! encoding are those of `opentelemetry-proto`.
//!
//! [1]: https://opentelemetry.io/docs/specs/otel/protocol/exporter/

mod http;
mod retry;
mod tls;

use std::str::FromStr as _;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::http::uri::Scheme;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_client::TraceServiceClient;
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::transform::common::tonic::ResourceAttributesWithSchema;
use opentelemetry_proto::transform::trace::tonic::group_spans_by_resource_and_scope;
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::{OTelSdkError, OTelSdkResult};
use opentelemetry_sdk::trace::{SpanData, SpanExporter};
use percent_encoding::percent_decode_str;
use tokio::runtime::Handle;
use tonic::Code;
use tonic::codec::CompressionEncoding;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;

use self::http::Http;
use self::retry::Failure;
use self::tls::Files;
use crate::errors::chain;
use crate::otel::Variables;
use crate::shutdown::Token;

const USER_AGENT: &str = concat!("Chatterbox-OTLP-Exporter-Rust/", env!("CARGO_PKG_VERSION"));
/// Default timeout for exporting a batch.
const TIMEOUT: Duration = Duration::from_secs(10);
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

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Protocol {
    Grpc,
    Http,
}

#[derive(Debug)]
struct Options {
    endpoint: Uri,
    headers: HeaderMap,
    is_compressed: bool,
    timeout: Duration,
}

#[derive(Debug)]
pub(crate) struct Exporter {
    client: Client,
    resource: ResourceAttributesWithSchema,
    /// For a batch, with all attempts to send it.
    timeout: Duration,
    /// Whether the last batch failed.
    is_failing: AtomicBool,
    /// The SDK exports from a thread outside the runtime.
    runtime: Handle,
    /// Cancelled when the service ends.
    stop: Token,
}

#[derive(Clone, Debug)]
enum Client {
    Grpc(Box<TraceServiceClient<Channel>>, MetadataMap),
    Http(Box<Http>),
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
        headers: headers(variables),
        is_compressed: is_compressed.unwrap_or(false),
        timeout: export_timeout.map_or(timeout, |export_timeout| export_timeout.min(timeout)),
    };
    let timeout = options.timeout;
    let client = match protocol {
        Protocol::Grpc => grpc(variables, options),
        Protocol::Http => {
            Http::new(variables, options, is_for_traces).map(|http| Client::Http(Box::new(http)))
        }
    };
    match client {
        Ok(client) => Some(Exporter {
            client,
            resource: ResourceAttributesWithSchema::default(),
            timeout,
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
    let known = [("grpc", Protocol::Grpc), ("http/protobuf", Protocol::Http)];
    first_set("PROTOCOL", |name| variables.one_of(name, &known)).unwrap_or_else(|| {
        match endpoint.port_u16() {
            Some(HTTP_PORT) => Protocol::Http,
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

fn grpc(variables: &Variables<'_>, options: Options) -> Result<Client, String> {
    let is_encrypted = options.endpoint.scheme() == Some(&Scheme::HTTPS);
    let failed = |error: tonic::transport::Error| chain(&error);
    let mut endpoint = Channel::builder(options.endpoint)
        .user_agent(USER_AGENT)
        .map_err(failed)?
        .timeout(options.timeout);
    if is_encrypted {
        let tls = Files::read(variables)?.for_grpc();
        endpoint = endpoint.tls_config(tls).map_err(failed)?;
    }
    let mut client = TraceServiceClient::new(endpoint.connect_lazy());
    if options.is_compressed {
        client = client
            .send_compressed(CompressionEncoding::Gzip)
            .accept_compressed(CompressionEncoding::Gzip);
    }
    Ok(Client::Grpc(
        Box::new(client),
        MetadataMap::from_headers(options.headers),
    ))
}

impl Client {
    async fn send(&self, spans: ExportTraceServiceRequest) -> Result<(), Failure> {
        let response = match self {
            Self::Grpc(client, metadata) => {
                let mut request = tonic::Request::new(spans);
                *request.metadata_mut() = metadata.clone();
                let sent = client.clone().export(request).await;
                sent.map_err(|status| match status.code() {
                    Code::Cancelled
                    | Code::DeadlineExceeded
                    | Code::Aborted
                    | Code::OutOfRange
                    | Code::Unavailable
                    | Code::DataLoss => Failure::temporary(chain(&status)),
                    _ => Failure::permanent(chain(&status)),
                })?
                .into_inner()
            }
            Self::Http(http) => http.send(&spans).await?,
        };
        accepted(response)
    }
}

/// A receiver may accept a part of a batch. The rest must not be sent again.
fn accepted(response: ExportTraceServiceResponse) -> Result<(), Failure> {
    match response.partial_success {
        Some(partial) if partial.rejected_spans > 0 => Err(Failure::permanent(format!(
            "the receiver rejected {} spans: {}",
            partial.rejected_spans, partial.error_message
        ))),
        _ => Ok(()),
    }
}

impl SpanExporter for Exporter {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let resource_spans = group_spans_by_resource_and_scope(batch, &self.resource);
        let (client, timeout, stop) = (self.client.clone(), self.timeout, self.stop.clone());
        let sending = self.runtime.spawn(async move {
            let request = ExportTraceServiceRequest { resource_spans };
            let send = || client.send(request.clone());
            retry::until_sent(timeout, retry::PAUSE, stop, send).await
        });
        let sent = sending.await.unwrap_or_else(|error| Err(chain(&error)));
        // Log only the first failure and the recovery.
        let was_failing = self.is_failing.swap(sent.is_err(), Ordering::Relaxed);
        match &sent {
            Err(why) if !was_failing => tracing::warn!(why, "cannot export traces"),
            Ok(()) if was_failing => tracing::info!("exporting traces again"),
            _ => {}
        }
        sent.map_err(OTelSdkError::InternalFailure)
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.resource = resource.into();
    }
}
