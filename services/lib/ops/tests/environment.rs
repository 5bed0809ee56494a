//! Starts a process per case, which starts telemetry like a service, sends a span and ends.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    reason = "tests: a panic is the report"
)]

use std::io::{BufRead as _, BufReader, Read as _};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use prost::Message as _;
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::codec::CompressionEncoding;
use tonic::{Request, Response, Status};

/// Set in the child process.
const CHILD: &str = "OPS_TEST_CHILD";
/// Logged by the child.
const RUNS: &str = "the service runs";
/// No process listens here.
const NOWHERE: &str = "http://127.0.0.1:1";

/// The child process: runs telemetry if [`CHILD`] is set.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs as a child process of other tests"]
async fn child() {
    if std::env::var_os(CHILD).is_none() {
        return;
    }
    let telemetry = ops::telemetry::start("ours").unwrap();
    tracing::info!("{RUNS}");
    let span = ops::traces::begin(
        None,
        || tracing::info_span!(target: ops::traces::TARGET, parent: None, "work", trace_id = tracing::field::Empty),
    );
    println!("exports: {}", span.is_some());
    drop(span);
    // Lets the parent decide when the service ends. By default stdin is closed.
    tokio::task::spawn_blocking(|| std::io::stdin().read_to_end(&mut Vec::new()))
        .await
        .unwrap()
        .unwrap();
    tokio::task::spawn_blocking(move || drop(telemetry))
        .await
        .unwrap();
}

struct Run {
    succeeded: bool,
    exports: bool,
    log: String,
}

/// The child with these variables and no other `OTEL_*` or `RUST_LOG`.
fn command(set: &[(&str, &str)]) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["child", "--ignored", "--exact", "--nocapture"]);
    for (name, _) in std::env::vars_os() {
        let name_text = name.to_string_lossy().into_owned();
        if name_text.starts_with("OTEL_") || name_text == "RUST_LOG" {
            command.env_remove(name);
        }
    }
    command.env(CHILD, "1").envs(set.iter().copied());
    command
}

fn run(set: &[(&str, &str)]) -> Run {
    let output = command(set).output().unwrap();
    Run {
        succeeded: output.status.success(),
        exports: String::from_utf8_lossy(&output.stdout).contains("exports: true"),
        log: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

/// Variables of the specification for a service that exports traces, each with a valid and an
/// invalid value. Those without an invalid value are not read.
const VARIABLES: &[(&str, &str, Option<&str>)] = &[
    ("OTEL_SDK_DISABLED", "false", Some("yes")),
    ("OTEL_RESOURCE_ATTRIBUTES", "a=b,c=d", Some("a")),
    ("OTEL_SERVICE_NAME", "chat", None),
    ("OTEL_LOG_LEVEL", "debug", None),
    ("OTEL_PROPAGATORS", "tracecontext,baggage", None),
    ("OTEL_TRACES_SAMPLER", "parentbased_always_on", Some("xray")),
    ("OTEL_BSP_SCHEDULE_DELAY", "100", Some("5s")),
    ("OTEL_BSP_EXPORT_TIMEOUT", "0", Some("-1")),
    ("OTEL_BSP_MAX_QUEUE_SIZE", "100", Some("99999999999999")),
    ("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "5000", Some("0")),
    ("OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", "100", None),
    ("OTEL_ATTRIBUTE_COUNT_LIMIT", "100", Some("many")),
    ("OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT", "100", None),
    ("OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "100", Some("-1")),
    ("OTEL_SPAN_EVENT_COUNT_LIMIT", "0", Some("1.5")),
    ("OTEL_SPAN_LINK_COUNT_LIMIT", "100", Some("1e3")),
    ("OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT", "100", Some("x")),
    ("OTEL_LINK_ATTRIBUTE_COUNT_LIMIT", "100", Some("x")),
    ("OTEL_TRACES_EXPORTER", "otlp", Some("zipkin")),
    ("OTEL_METRICS_EXPORTER", "none", None),
    ("OTEL_LOGS_EXPORTER", "none", None),
    (
        "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT",
        NOWHERE,
        Some("http://"),
    ),
    ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf", Some("http")),
    (
        "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL",
        "grpc",
        Some("http/json"),
    ),
    ("OTEL_EXPORTER_OTLP_COMPRESSION", "gzip", Some("zstd")),
    ("OTEL_EXPORTER_OTLP_TRACES_COMPRESSION", "none", Some("br")),
    ("OTEL_EXPORTER_OTLP_HEADERS", "a=b%20c,d=e", Some("a b=c")),
    ("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "a=b", Some("a")),
    ("OTEL_EXPORTER_OTLP_TIMEOUT", "1000", Some("10s")),
    ("OTEL_EXPORTER_OTLP_TRACES_TIMEOUT", "0", Some("-5")),
    ("OTEL_EXPORTER_OTLP_INSECURE", "true", None),
    ("OTEL_EXPORTER_OTLP_CERTIFICATE", "/not/there", None),
    ("OTEL_EXPORTER_OTLP_CLIENT_KEY", "/not/there", None),
    ("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", "/not/there", None),
];

/// For any value the service runs and exports, and a warning names the variable if its value is
/// invalid.
#[test]
fn starts_with_any_value_of_any_variable() {
    let endpoint = ("OTEL_EXPORTER_OTLP_ENDPOINT", NOWHERE);
    for (name, right, wrong) in VARIABLES {
        let values = [(*right, false), ("", false)];
        let wrong = wrong.map(|wrong| (wrong, true));
        for (value, is_wrong) in values.into_iter().chain(wrong) {
            let run_result = run(&[endpoint, (name, value)]);
            let what = format!("{name}=`{value}`: {}", run_result.log);
            assert!(
                run_result.succeeded && run_result.log.contains(RUNS),
                "{what}"
            );
            assert!(run_result.exports, "{what}");
            let warnings = run_result.log.lines().filter(|line| line.contains("WARN"));
            let named = warnings.filter(|line| line.contains(name)).count();
            assert_eq!(named > 0, is_wrong, "{what}");
        }
    }
}

/// If TLS is not usable, the service runs without traces and reports what is missing.
#[test]
fn reports_what_tls_is_missing() {
    let endpoint = ("OTEL_EXPORTER_OTLP_ENDPOINT", "https://127.0.0.1:1");
    let file = tempfile::NamedTempFile::new().unwrap();
    let file = file.path().to_str().unwrap();
    for protocol in ["grpc", "http/protobuf"] {
        for (name, value, named) in [
            ("OTEL_EXPORTER_OTLP_CERTIFICATE", "/not/there", "/not/there"),
            (
                "OTEL_EXPORTER_OTLP_CLIENT_KEY",
                file,
                "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE",
            ),
        ] {
            let run_result = run(&[
                endpoint,
                ("OTEL_EXPORTER_OTLP_PROTOCOL", protocol),
                (name, value),
            ]);
            assert!(
                run_result.succeeded && run_result.log.contains(RUNS),
                "{}",
                run_result.log
            );
            assert!(
                run_result.log.contains(name) && run_result.log.contains(named),
                "{}",
                run_result.log
            );
            assert!(!run_result.exports, "{}", run_result.log);
        }
    }
}

/// An invalid filter does not silence the log.
#[test]
fn logs_with_an_invalid_filter() {
    for (filter, is_wrong) in [
        ("info", false),
        ("INFO", false),
        ("", false),
        ("warning", true),
        ("verbose", true),
        ("info=x=y", true),
    ] {
        let run_result = run(&[("RUST_LOG", filter)]);
        assert!(
            run_result.succeeded && run_result.log.contains(RUNS),
            "{filter}: {}",
            run_result.log
        );
        assert_eq!(
            run_result.log.contains("RUST_LOG"),
            is_wrong,
            "{filter}: {}",
            run_result.log
        );
    }
    let run_result = run(&[("CHATTERBOX_LOG_FORMAT", "logfmt")]);
    assert!(
        run_result.log.contains(RUNS) && run_result.log.contains("CHATTERBOX_LOG_FORMAT"),
        "{}",
        run_result.log
    );
}

/// Headers and service name of each request received.
type Received = Arc<Mutex<Vec<(HeaderMap, String)>>>;

fn service(request: &ExportTraceServiceRequest) -> String {
    let resource = request.resource_spans[0].resource.as_ref().unwrap();
    let name = resource.attributes.iter().find(|a| a.key == "service.name");
    format!("{:?}", name.unwrap().value)
}

struct Grpc(Received);

#[tonic::async_trait]
impl TraceService for Grpc {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let headers = request.metadata().clone().into_headers();
        let received = (headers, service(request.get_ref()));
        self.0.lock().unwrap().push(received);
        Ok(Response::new(ExportTraceServiceResponse::default()))
    }
}

async fn receive_http(State(received): State<Received>, headers: HeaderMap, body: Bytes) {
    let mut plain = Vec::new();
    if headers.contains_key("content-encoding") {
        let mut decoder = flate2::read::GzDecoder::new(&body[..]);
        decoder.read_to_end(&mut plain).unwrap();
    } else {
        plain = body.to_vec();
    }
    let request = ExportTraceServiceRequest::decode(&plain[..]).unwrap();
    received.lock().unwrap().push((headers, service(&request)));
}

/// Spans arrive over both protocols, compressed or not, with the configured headers and service
/// name.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn exports_over_both_protocols() {
    let received = Received::default();
    let listen = || async { TcpListener::bind("127.0.0.1:0").await.unwrap() };
    let (grpc, http) = (listen().await, listen().await);
    let receivers = [
        ("grpc", grpc.local_addr().unwrap()),
        ("http/protobuf", http.local_addr().unwrap()),
    ];
    let traces = TraceServiceServer::new(Grpc(Arc::clone(&received)))
        .accept_compressed(CompressionEncoding::Gzip);
    tokio::spawn(
        tonic::transport::Server::builder()
            .add_service(traces)
            .serve_with_incoming(TcpListenerStream::new(grpc)),
    );
    let router = Router::new()
        .route("/base/v1/traces", post(receive_http))
        .with_state(Arc::clone(&received));
    tokio::spawn(async move { axum::serve(http, router).await });
    for (protocol, address) in receivers {
        let path = if protocol == "grpc" { "" } else { "/base/" };
        let endpoint = format!("http://{address}{path}");
        for compression in ["none", "gzip"] {
            let (endpoint, what) = (endpoint.clone(), format!("{protocol}, {compression}"));
            let run_result = tokio::task::spawn_blocking(move || {
                run(&[
                    ("OTEL_EXPORTER_OTLP_ENDPOINT", &endpoint),
                    ("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", ""),
                    ("OTEL_EXPORTER_OTLP_PROTOCOL", protocol),
                    ("OTEL_EXPORTER_OTLP_COMPRESSION", compression),
                    ("OTEL_EXPORTER_OTLP_HEADERS", "x-token=a%20b%2541"),
                    ("OTEL_EXPORTER_OTLP_TRACES_HEADERS", ""),
                    ("OTEL_RESOURCE_ATTRIBUTES", "service.name=theirs"),
                ])
            });
            let run_result = run_result.await.unwrap();
            let got = std::mem::take(&mut *received.lock().unwrap());
            let [(headers, service)] = &got[..] else {
                panic!("{what}: {got:?}; {}", run_result.log);
            };
            assert_eq!(headers["x-token"], "a b%41", "{what}");
            assert!(service.contains("theirs"), "{what}: {service}");
            let encoding = ["grpc-encoding", "content-encoding"]
                .iter()
                .find_map(|name| headers.get(*name));
            let is_compressed = encoding.is_some_and(|encoding| encoding == "gzip");
            assert_eq!(is_compressed, compression == "gzip", "{what}: {headers:?}");
        }
    }
}

/// A batch is sent again after a transient error, and not after a permanent one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retries_transient_errors_only() {
    let statuses = [StatusCode::SERVICE_UNAVAILABLE, StatusCode::BAD_REQUEST];
    let requests = Arc::new(Mutex::new(0));
    let counted = Arc::clone(&requests);
    let respond = async move |_: Bytes| {
        let mut count = counted.lock().unwrap();
        *count += 1;
        statuses[(*count - 1).min(1)]
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    let router = Router::new().route("/v1/traces", post(respond));
    tokio::spawn(async move { axum::serve(listener, router).await });
    let mut child = command(&[
        ("OTEL_EXPORTER_OTLP_ENDPOINT", &endpoint),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
        ("OTEL_BSP_SCHEDULE_DELAY", "1"),
    ]);
    child
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    let mut child = child.spawn().unwrap();
    let mut log = BufReader::new(child.stderr.take().unwrap())
        .lines()
        .map(Result::unwrap);
    let warning = log
        .find(|line| line.contains("cannot export traces"))
        .unwrap();
    drop(child.stdin.take());
    assert!(child.wait().unwrap().success());
    assert!(warning.contains("400"), "{warning}");
    assert_eq!(*requests.lock().unwrap(), 2);
}

#[test]
fn names_the_cause_of_a_failed_connection() {
    let closed = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr();
    let Run { log, .. } = run(&[
        (
            "OTEL_EXPORTER_OTLP_ENDPOINT",
            &format!("http://{}", closed.unwrap()),
        ),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
    ]);
    assert!(log.contains("Connection refused"), "{log}");
}
