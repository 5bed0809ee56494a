//! Starts logs and traces.
//!
//! Logs go to stderr: text, or JSON with `CHATTERBOX_LOG_FORMAT=json`, filtered by `RUST_LOG`.
//! Traces ([`crate::traces`]) are exported by OTLP only if `OTEL_EXPORTER_OTLP_ENDPOINT` (or
//! `…_TRACES_ENDPOINT`) is set, and cost nothing otherwise. `RUST_LOG` does not filter traces.
//! Tests: tests/environment.rs

use std::io::IsTerminal;
use std::time::Duration;

use opentelemetry::trace::TracerProvider;
use opentelemetry_sdk::trace::{BatchSpanProcessor, SdkTracerProvider};
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer};

use crate::otel::{self, Sampling, Variables, manual};
use crate::otlp;
use crate::shutdown::Token;
use crate::traces::{self, Exporting};

/// The variable that filters the log.
const FILTER: &str = "RUST_LOG";
/// Hides the `info` messages of libraries, which do not help operators.
const FILTER_DEFAULT: &str = "info,h2=warn,hyper=warn,tower=warn,opentelemetry=warn";

/// How long a process that ends may take to export its last spans.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, thiserror::Error)]
#[error("telemetry is already started: {0}")]
pub struct Error(#[from] tracing_subscriber::util::TryInitError);

/// Must be kept until the end of `main`: dropping it exports the last spans.
#[must_use = "spans are lost when this is dropped early"]
#[derive(Debug)]
pub struct Guard {
    provider: Option<SdkTracerProvider>,
    /// Ends the attempts to reach a receiver that is down.
    stop: Token,
}

/// Starts logging, and tracing if an endpoint is configured. `service` is the name in traces unless
/// the environment sets another. Call it once, inside a multi-threaded runtime.
///
/// # Errors
///
/// If it was called before. An invalid variable is only logged: telemetry must not prevent a
/// service from running.
pub fn start(service: &'static str) -> Result<Guard, Error> {
    let environment = |name: &str| std::env::var(name).ok();
    let variables = Variables::new(&environment);
    let filter = filter(&variables);
    let log = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    let formats = [("text", false), ("json", true)];
    let log = match variables.one_of("CHATTERBOX_LOG_FORMAT", &formats) {
        Some(true) => log.json().flatten_event(true).boxed(),
        _ => log.with_ansi(std::io::stderr().is_terminal()).boxed(),
    };
    let stop = Token::new();
    let exporting = exporting(&variables, service, &stop);
    manual::warn_of_unknown(&variables, std::env::vars_os().map(|(name, _)| name));
    let traces = exporting.as_ref().map(|(provider, _)| {
        let exported = Targets::new().with_target(traces::TARGET, LevelFilter::TRACE);
        tracing_opentelemetry::layer()
            .with_tracer(provider.tracer(service))
            // These attributes would describe where the span object was created, not where the work
            // ran.
            .with_location(false)
            .with_threads(false)
            .with_tracked_inactivity(false)
            .with_target(false)
            .with_filter(exported)
    });
    tracing_subscriber::registry()
        .with(traces)
        .with(log.with_filter(filter))
        .try_init()?;
    log_panics();
    for warning in variables.into_warnings() {
        tracing::warn!("{warning}");
    }
    let provider = exporting.map(|(provider, page_ppm)| {
        let tracer = provider.tracer(service);
        traces::set_exporting(Exporting { tracer, page_ppm });
        provider
    });
    Ok(Guard { provider, stop })
}

/// Reads `RUST_LOG`. A misspelt level such as `warning` would be taken for a module name and
/// silence everything else, so the default filter then stays active.
fn filter(variables: &Variables<'_>) -> EnvFilter {
    let Some(value) = variables.text(FILTER) else {
        return EnvFilter::new(FILTER_DEFAULT);
    };
    let is_plain_word =
        |part: &str| !part.is_empty() && !part.contains(['=', '[', ']', '{', '}', '"']);
    let words = value
        .split(',')
        .map(str::trim)
        .filter(|part| is_plain_word(part));
    let (levels, others): (Vec<_>, Vec<_>) =
        words.partition(|word| word.parse::<LevelFilter>().is_ok());
    let filter = match others.is_empty() || !levels.is_empty() {
        true => value.clone(),
        false => format!("{FILTER_DEFAULT},{value}"),
    };
    for word in others {
        variables.warn(format!(
            "{FILTER}: `{word}` is not a level (off, error, warn, info, debug, trace) and is used as the \
             name of a module"
        ));
    }
    EnvFilter::try_new(&filter).unwrap_or_else(|error| {
        variables.warn(format!(
            "{FILTER}=`{value}` is invalid and ignored: {error}"
        ));
        EnvFilter::new(FILTER_DEFAULT)
    })
}

/// The span provider, and how many of a million messages pages should trace. `None` if nothing is
/// exported.
fn exporting(
    variables: &Variables<'_>,
    service: &'static str,
    stop: &Token,
) -> Option<(SdkTracerProvider, u32)> {
    if !otlp::has_endpoint(variables) || !otel::is_enabled(variables) {
        return None;
    }
    let exporter = otlp::exporter(variables, stop.clone())?;
    let Sampling { sampler, page_ppm } = otel::sampling(variables);
    let batches = BatchSpanProcessor::builder(exporter)
        .with_batch_config(otel::batches(variables))
        .build();
    let provider = otel::limits(variables, SdkTracerProvider::builder())
        .with_resource(otel::resource(variables, service))
        .with_sampler(sampler)
        .with_span_processor(batches)
        .build();
    Some((provider, page_ppm))
}

/// Logs panics, so that they also appear in JSON logs.
fn log_panics() {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        tracing::error!("bug: {panic}");
        before(panic);
    }));
}

impl Drop for Guard {
    fn drop(&mut self) {
        self.stop.cancel();
        if let Some(provider) = self.provider.take()
            && let Err(error) = provider.shutdown_with_timeout(FLUSH_TIMEOUT)
        {
            tracing::warn!(%error, "the last spans were not exported");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::collections::BTreeSet;

    use super::*;

    /// The manual lists exactly the variables that are read. The values below lead to all of them.
    #[tokio::test]
    async fn reads_the_variables_of_the_manual() {
        let read = RefCell::new(BTreeSet::new());
        let environment = |name: &str| {
            read.borrow_mut().insert(manual::general(name));
            let value = match name {
                "OTEL_EXPORTER_OTLP_ENDPOINT" => "127.0.0.1:1",
                "OTEL_TRACES_SAMPLER" => "traceidratio",
                _ => return None,
            };
            Some(value.to_owned())
        };
        let variables = Variables::new(&environment);
        let exporting = exporting(&variables, "gateway", &Token::new());
        assert!(exporting.is_some(), "{:?}", variables.into_warnings());
        let listed: BTreeSet<_> = manual::supported().map(str::to_owned).collect();
        assert_eq!(read.into_inner(), listed);
    }
}
