//! The standard variables that take effect, for the table in docs/operate/monitoring.md and for
//! warnings about mistyped ones.

use std::ffi::OsString;

use super::Variables;

/// Variables with their defaults and meanings. The OTLP variables also exist for traces alone:
/// `OTEL_EXPORTER_OTLP_TRACES_…`.
const SUPPORTED: [(&str, &str, &str); 25] = [
    (
        "OTEL_EXPORTER_OTLP_ENDPOINT",
        "empty",
        "Collector URL, such as `http://HOST:4317`; use `https` for TLS. Tracing is off when \
         empty. With `http/protobuf`, `/v1/traces` is appended. To give the full URL, set \
         `OTEL_EXPORTER_OTLP_TRACES_ENDPOINT` instead.",
    ),
    (
        "OTEL_EXPORTER_OTLP_PROTOCOL",
        "depends on the port",
        "`grpc` or `http/protobuf`. The default is `http/protobuf` for port 4318 and `grpc` otherwise.",
    ),
    (
        "OTEL_EXPORTER_OTLP_HEADERS",
        "empty",
        "Headers to send with each request, such as `authorization=Bearer%20TOKEN,tenant=chat`.",
    ),
    (
        "OTEL_EXPORTER_OTLP_COMPRESSION",
        "`none`",
        "`none` or `gzip`.",
    ),
    (
        "OTEL_EXPORTER_OTLP_TIMEOUT",
        "`10000`",
        "Timeout for exporting a batch, including retries, in milliseconds. 0 means no limit.",
    ),
    (
        "OTEL_EXPORTER_OTLP_INSECURE",
        "`false`",
        "`true` turns TLS off for an endpoint that has no `http://` or `https://` prefix.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CERTIFICATE",
        "system CAs",
        "PEM file with the CA certificates used to verify the collector.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE",
        "empty",
        "PEM file with the client certificate for mutual TLS.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CLIENT_KEY",
        "empty",
        "PEM file with the client certificate's private key.",
    ),
    (
        "OTEL_TRACES_SAMPLER",
        "`parentbased_always_on`",
        "`always_on`, `always_off` or `traceidratio`, optionally prefixed with `parentbased_`.",
    ),
    (
        "OTEL_TRACES_SAMPLER_ARG",
        "`1`",
        "Fraction of messages that a `traceidratio` sampler traces, from 0 to 1.",
    ),
    (
        "OTEL_SERVICE_NAME",
        "the service's name",
        "Service name shown in traces. Overrides `service.name` in `OTEL_RESOURCE_ATTRIBUTES`.",
    ),
    (
        "OTEL_RESOURCE_ATTRIBUTES",
        "empty",
        "Resource attributes, such as `deployment.environment.name=prod,team=a%2Cb`.",
    ),
    ("OTEL_SDK_DISABLED", "`false`", "`true` turns traces off."),
    ("OTEL_TRACES_EXPORTER", "`otlp`", "`none` turns traces off."),
    (
        "OTEL_BSP_SCHEDULE_DELAY",
        "`5000`",
        "Delay between batches, in milliseconds.",
    ),
    (
        "OTEL_BSP_EXPORT_TIMEOUT",
        "empty",
        "Same as `OTEL_EXPORTER_OTLP_TIMEOUT`. The shorter of the two timeouts applies.",
    ),
    (
        "OTEL_BSP_MAX_QUEUE_SIZE",
        "`2048`",
        "Maximum number of spans queued for export. Additional spans are dropped.",
    ),
    (
        "OTEL_BSP_MAX_EXPORT_BATCH_SIZE",
        "`512`",
        "Maximum number of spans per batch.",
    ),
    (
        "OTEL_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Maximum number of attributes per span, event or link.",
    ),
    (
        "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Maximum number of attributes per span.",
    ),
    (
        "OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Maximum number of attributes per event.",
    ),
    (
        "OTEL_LINK_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Maximum number of attributes per link.",
    ),
    (
        "OTEL_SPAN_EVENT_COUNT_LIMIT",
        "`128`",
        "Maximum number of events per span.",
    ),
    (
        "OTEL_SPAN_LINK_COUNT_LIMIT",
        "`128`",
        "Maximum number of links per span.",
    ),
];

/// The name of a variable for all signals instead of that for traces.
pub(crate) fn general(name: &str) -> String {
    name.replace("OTEL_EXPORTER_OTLP_TRACES_", "OTEL_EXPORTER_OTLP_")
}

pub(crate) fn supported() -> impl Iterator<Item = &'static str> {
    SUPPORTED.iter().map(|(name, ..)| *name)
}

/// Beginnings of names that the standard uses for traces, and all languages alike. Other variables
/// are meant for other programs of the same platform.
const FOR_TRACES: [&str; 7] = [
    "OTEL_BSP_",
    "OTEL_EXPORTER_OTLP_",
    "OTEL_RESOURCE_ATTR",
    "OTEL_SDK_",
    "OTEL_SERVICE_",
    "OTEL_SPAN_",
    "OTEL_TRACES_",
];
/// Known names among them that need no warning.
const WITHOUT_EFFECT: [&str; 3] = [
    "OTEL_EXPORTER_OTLP_LOGS_",
    "OTEL_EXPORTER_OTLP_METRICS_",
    // The attributes of all spans are short.
    "OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT",
];

/// Warns of variables that look like settings for traces and are not, such as
/// `OTEL_EXPORTER_OTLP_TRACE_ENDPOINT`.
pub(crate) fn warn_of_unknown(variables: &Variables<'_>, set: impl Iterator<Item = OsString>) {
    let begins = |name: &str, beginnings: &[&str]| {
        let mut beginnings = beginnings.iter();
        beginnings.any(|beginning| name.starts_with(beginning))
    };
    let mut unknown: Vec<_> = set
        .filter_map(|name| name.into_string().ok())
        .filter(|name| begins(name, &FOR_TRACES) && !begins(name, &WITHOUT_EFFECT))
        .filter(|name| !supported().any(|known| known == general(name)))
        .collect();
    unknown.sort();
    if !unknown.is_empty() {
        variables.warn(format!(
            "unknown variables have no effect: {}",
            unknown.join(", ")
        ));
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use super::*;

    /// Relative to the folder of the crate, in which cargo runs its tests.
    const MANUAL: &str = "../../../docs/operate/monitoring.md";
    const START: &str = "<!-- Generated from services/lib/ops/src/otel/manual.rs: UPDATE=1 cargo test -p ops --lib manual -->";
    const END: &str = "<!-- End of the generated table -->";

    #[test]
    fn manual_is_up_to_date() {
        let mut table = "| Variable | Default | Meaning |\n|---|---|---|\n".to_owned();
        for (name, default, meaning) in SUPPORTED {
            writeln!(table, "| `{name}` | {default} | {meaning} |").unwrap();
        }
        let committed = std::fs::read_to_string(MANUAL).unwrap();
        let (before, rest) = committed.split_once(START).expect("the start of the table");
        let (_, after) = rest.split_once(END).expect("the end of the table");
        let wanted = format!("{before}{START}\n\n{table}\n{END}{after}");
        testkit::assert_generated(MANUAL, &wanted, "UPDATE=1 cargo test -p ops");
    }

    #[test]
    fn warns_of_mistyped_names_only() {
        let set = [
            "PATH",
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT",
            "OTEL_EXPORTER_OTLP_TRACE_ENDPOINT",
            "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT",
            "OTEL_BSP_DELAY",
            "OTEL_PROPAGATORS",
            "OTEL_PYTHON_LOG_CORRELATION",
        ];
        let nothing = |_: &str| None;
        let variables = Variables::new(&nothing);
        warn_of_unknown(&variables, set.into_iter().map(OsString::from));
        assert_eq!(
            variables.into_warnings(),
            ["unknown variables have no effect: OTEL_BSP_DELAY, OTEL_EXPORTER_OTLP_TRACE_ENDPOINT"]
        );
    }
}
