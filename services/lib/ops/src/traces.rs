//! Traces the path of a message through the services, and the time of each step.
//!
//! Services pass a trace on as a W3C `traceparent`. If the standard `OTEL_*` variables enable it,
//! [`crate::telemetry::start`] exports the spans. Otherwise [`begin`] and [`record`] return `None`
//! at no cost, so callers never check whether tracing is enabled.
//!
//! There are two kinds of spans. A [`Live`] one is a span of `tracing`: log lines within it carry
//! its `trace_id`. A span whose times are known only afterwards, such as an `fsync` on another
//! thread, is added by [`record`].

use std::collections::HashMap;
use std::fmt;
use std::sync::OnceLock;
use std::time::SystemTime;

use opentelemetry::propagation::TextMapPropagator as _;
use opentelemetry::trace::{
    Span as _, SpanContext, SpanId, TraceContextExt as _, TraceFlags, TraceId, TraceState,
    Tracer as _,
};
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::SdkTracer;
use tracing_opentelemetry::OpenTelemetrySpanExt as _;

pub use opentelemetry::KeyValue;

/// The target of exported spans; spans and events with other targets are not exported.
pub const TARGET: &str = "trace";

const HEADER: &str = "traceparent";

/// Set if spans are exported.
static EXPORTING: OnceLock<Exporting> = OnceLock::new();

#[derive(Debug)]
pub(crate) struct Exporting {
    pub(crate) tracer: SdkTracer,
    /// How many of a million messages pages should trace.
    pub(crate) page_ppm: u32,
}

pub(crate) fn set_exporting(exporting: Exporting) {
    // Cannot be set already: a second start of telemetry fails earlier.
    let _ = EXPORTING.set(exporting);
}

/// How many of a million messages a client that starts traces itself should trace; `None` if
/// nothing is exported.
pub fn page_ppm() -> Option<u32> {
    EXPORTING.get().map(|exporting| exporting.page_ppm)
}

/// Reference to a parent span: W3C Trace Context, level 1.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Context {
    trace: TraceId,
    span: SpanId,
    sampled: bool,
}

impl Context {
    /// Parses a `traceparent`. Returns `None` if it is invalid, as the standard requires: a broken
    /// trace header is no reason to refuse a message. Later versions are parsed like version 00.
    #[must_use]
    pub fn parse(traceparent: &str) -> Option<Self> {
        let headers = HashMap::from([(HEADER.to_owned(), traceparent.to_owned())]);
        let context = TraceContextPropagator::new()
            .extract_with_context(&opentelemetry::Context::new(), &headers);
        let span = context.span();
        let span = span.span_context();
        span.is_valid().then(|| Self {
            trace: span.trace_id(),
            span: span.span_id(),
            sampled: span.is_sampled(),
        })
    }

    /// Like [`Context::parse`], but only if spans are exported and this trace is sampled. For
    /// services that do not start the trace.
    #[must_use]
    pub fn sampled(traceparent: &str) -> Option<Self> {
        // Most requests are not traced, and parsing allocates.
        EXPORTING.get().filter(|_| !traceparent.is_empty())?;
        Self::parse(traceparent).filter(|context| context.sampled)
    }

    fn remote(self) -> opentelemetry::Context {
        let flags = TraceFlags::default().with_sampled(self.sampled);
        let span = SpanContext::new(self.trace, self.span, flags, true, TraceState::NONE);
        opentelemetry::Context::new().with_remote_span_context(span)
    }

    fn of(span: &SpanContext) -> Option<Self> {
        span.is_sampled().then_some(Self {
            trace: span.trace_id(),
            span: span.span_id(),
            sampled: true,
        })
    }
}

/// Formats a `traceparent`.
impl fmt::Display for Context {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut headers: HashMap<String, String> = HashMap::new();
        TraceContextPropagator::new().inject_context(&self.remote(), &mut headers);
        f.write_str(headers.get(HEADER).map_or("", String::as_str))
    }
}

/// A span that lasts until it is dropped.
#[derive(Debug)]
#[must_use = "the span ends when this is dropped"]
pub struct Live {
    span: tracing::Span,
    context: Context,
}

impl Live {
    #[must_use]
    pub const fn context(&self) -> Context {
        self.context
    }

    /// For fields that are set later, and for log lines within the span.
    #[must_use]
    pub const fn span(&self) -> &tracing::Span {
        &self.span
    }
}

/// Begins a span, if spans are exported and the sampler (`OTEL_TRACES_SAMPLER`) selects it. Without
/// a parent it starts a trace. `make` must create a span with the target [`TARGET`], no parent, and
/// an empty field `trace_id`.
pub fn begin(parent: Option<Context>, make: impl FnOnce() -> tracing::Span) -> Option<Live> {
    EXPORTING.get()?;
    let span = make();
    if let Some(parent) = parent {
        // Fails if no subscriber records the span; then it has no context either.
        span.set_parent(parent.remote()).ok()?;
    }
    let context = Context::of(span.context().span().span_context())?;
    span.record("trace_id", tracing::field::display(context.trace));
    Some(Live { span, context })
}

/// Adds a span that has already ended. `None` if spans are not exported or the sampler does not
/// select it.
pub fn record(
    name: &'static str,
    parent: Context,
    (began, ended): (SystemTime, SystemTime),
    attributes: Vec<KeyValue>,
) -> Option<Context> {
    let tracer = &EXPORTING.get()?.tracer;
    let builder = tracer
        .span_builder(name)
        .with_start_time(began)
        .with_attributes(attributes);
    let mut span = tracer.build_with_context(builder, &parent.remote());
    let context = Context::of(span.span_context());
    span.end_with_timestamp(ended);
    context
}

#[cfg(test)]
mod tests {
    use super::{Context, begin, page_ppm, record};
    use std::time::SystemTime;

    const GOOD: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    #[test]
    fn preserves_a_traceparent() {
        let context = Context::parse(GOOD).expect("the standard's own example");
        assert_eq!(context.to_string(), GOOD);
        let not_sampled = GOOD.replace("-01", "-00");
        let context = Context::parse(&not_sampled).expect("valid");
        assert_eq!(context.to_string(), not_sampled);
        let random_id = GOOD.replace("-01", "-03");
        let context = Context::parse(&random_id).expect("unknown flags are ignored");
        assert_eq!(context.to_string(), GOOD);
        let later = format!("{}-future-field", GOOD.replacen("00", "01", 1));
        let context = Context::parse(&later).expect("a later version has the same prefix");
        assert_eq!(context.to_string(), GOOD);
    }

    #[test]
    fn ignores_invalid_traceparents() {
        let cases = [
            String::new(),
            GOOD[..53].to_owned(),
            format!("{GOOD}00"),
            format!("{GOOD}-more"),
            GOOD.to_uppercase(),
            GOOD.replacen("00", "ff", 1),
            GOOD.replace("4bf92f3577b34da6a3ce929d0e0e4736", &"0".repeat(32)),
            GOOD.replace("00f067aa0ba902b7", &"0".repeat(16)),
            GOOD.replace("4bf9", "xbf9"),
            GOOD.replace('-', "_"),
            GOOD.replace("4bf9", "4b-9"),
            "é".repeat(28),
        ];
        for case in cases {
            assert_eq!(Context::parse(&case), None, "{case}");
        }
    }

    #[test]
    fn creates_no_spans_without_an_exporter() {
        let parent = Context::parse(GOOD).expect("valid");
        let begun = begin(Some(parent), || unreachable!("a span costs something"));
        assert!(begun.is_none());
        let now = SystemTime::now();
        assert_eq!(record("never", parent, (now, now), Vec::new()), None);
        assert_eq!(Context::sampled(GOOD), None);
        assert_eq!(page_ppm(), None);
    }
}
