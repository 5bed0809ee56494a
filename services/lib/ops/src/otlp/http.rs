//! Sends each batch as a protobuf request over HTTP.

use std::io::Write as _;
use std::str::FromStr as _;

use axum::body::Body;
use axum::http::header::{CONTENT_ENCODING, CONTENT_TYPE, USER_AGENT};
use axum::http::uri::Scheme;
use axum::http::{HeaderMap, HeaderValue, Request, StatusCode, Uri};
use flate2::Compression;
use flate2::write::GzEncoder;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use prost::Message as _;

use super::Options;
use super::retry::Failure;
use super::tls::Files;
use crate::errors::chain;
use crate::otel::Variables;
use crate::retry_after;

/// Path below an endpoint for all signals.
const PATH: &str = "v1/traces";
/// Longer answers are not read.
const RESPONSE_BYTES_MAX: usize = 64 * 1024;

#[derive(Clone, Debug)]
pub(super) struct Http {
    client: Client<HttpsConnector<HttpConnector>, Body>,
    endpoint: Uri,
    headers: HeaderMap,
    is_compressed: bool,
}

impl Http {
    pub(super) fn new(
        variables: &Variables<'_>,
        options: Options,
        is_for_traces: bool,
    ) -> Result<Self, String> {
        let endpoint = match is_for_traces {
            true => options.endpoint.clone(),
            false => {
                let base = options.endpoint.to_string();
                let endpoint = format!("{}/{PATH}", base.trim_end_matches('/'));
                Uri::from_str(&endpoint).map_err(|error| chain(&error))?
            }
        };
        let files = match options.endpoint.scheme() == Some(&Scheme::HTTPS) {
            true => Files::read(variables)?,
            false => Files::none(),
        };
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(files.for_http()?)
            .https_or_http()
            .enable_http1()
            .build();
        let mut headers = options.headers;
        headers.insert(USER_AGENT, HeaderValue::from_static(super::USER_AGENT));
        headers.insert(
            CONTENT_TYPE,
            HeaderValue::from_static("application/x-protobuf"),
        );
        if options.is_compressed {
            headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
        }
        Ok(Self {
            client: Client::builder(TokioExecutor::new()).build(connector),
            endpoint,
            headers,
            is_compressed: options.is_compressed,
        })
    }

    pub(super) async fn send(
        &self,
        spans: &ExportTraceServiceRequest,
    ) -> Result<ExportTraceServiceResponse, Failure> {
        let mut body = spans.encode_to_vec();
        if self.is_compressed {
            body = compress(&body).map_err(|error| Failure::permanent(chain(&error)))?;
        }
        let mut request = Request::post(self.endpoint.clone())
            .body(Body::from(body))
            .map_err(|error| Failure::permanent(chain(&error)))?;
        *request.headers_mut() = self.headers.clone();
        let response = self.client.request(request).await;
        let response = response.map_err(|error| Failure::temporary(chain(&error)))?;
        let status = response.status();
        if !status.is_success() {
            let is_temporary = matches!(
                status,
                StatusCode::TOO_MANY_REQUESTS
                    | StatusCode::BAD_GATEWAY
                    | StatusCode::SERVICE_UNAVAILABLE
                    | StatusCode::GATEWAY_TIMEOUT
            );
            return Err(Failure {
                why: format!("the receiver responded with {status}"),
                retry_after: is_temporary
                    .then(|| retry_after::read(response.headers()).unwrap_or_default()),
            });
        }
        let body = axum::body::to_bytes(Body::new(response.into_body()), RESPONSE_BYTES_MAX).await;
        // The batch has arrived. Some receivers answer with a text.
        let body = body.unwrap_or_default();
        Ok(ExportTraceServiceResponse::decode(body).unwrap_or_default())
    }
}

fn compress(bytes: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes)?;
    encoder.finish()
}
