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
        "The receiver, `http://HOST:4317`, or `https` for TLS; traces are off when it is empty. Over \
         HTTP, `/v1/traces` is added, but not to `OTEL_EXPORTER_OTLP_TRACES_ENDPOINT`.",
    ),
    (
        "OTEL_EXPORTER_OTLP_PROTOCOL",
        "by port",
        "`grpc` or `http/protobuf`, which is the default for port 4318.",
    ),
    (
        "OTEL_EXPORTER_OTLP_HEADERS",
        "empty",
        "Headers of each request, such as `authorization=Bearer%20TOKEN,tenant=chat`.",
    ),
    (
        "OTEL_EXPORTER_OTLP_COMPRESSION",
        "`none`",
        "`none` or `gzip`.",
    ),
    (
        "OTEL_EXPORTER_OTLP_TIMEOUT",
        "`10000`",
        "Milliseconds for a batch, with all attempts to send it. 0: no limit.",
    ),
    (
        "OTEL_EXPORTER_OTLP_INSECURE",
        "`false`",
        "`true`: an endpoint without `http://` or `https://` is one without TLS.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CERTIFICATE",
        "the system's",
        "PEM file of the authorities that may sign the receiver's certificate.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE",
        "empty",
        "PEM file of the certificate for mutual TLS.",
    ),
    (
        "OTEL_EXPORTER_OTLP_CLIENT_KEY",
        "empty",
        "PEM file of its key.",
    ),
    (
        "OTEL_TRACES_SAMPLER",
        "`parentbased_always_on`",
        "`always_on`, `always_off`, `traceidratio`, or one of them after `parentbased_`.",
    ),
    (
        "OTEL_TRACES_SAMPLER_ARG",
        "`1`",
        "The part of all messages that a `traceidratio` sampler selects, from 0 to 1.",
    ),
    (
        "OTEL_SERVICE_NAME",
        "the service",
        "Name of the sender. Takes precedence over `service.name` in the next variable.",
    ),
    (
        "OTEL_RESOURCE_ATTRIBUTES",
        "empty",
        "Attributes of the sender, such as `deployment.environment.name=prod,team=a%2Cb`.",
    ),
    ("OTEL_SDK_DISABLED", "`false`", "`true` turns traces off."),
    ("OTEL_TRACES_EXPORTER", "`otlp`", "`none` turns traces off."),
    (
        "OTEL_BSP_SCHEDULE_DELAY",
        "`5000`",
        "Milliseconds between two batches.",
    ),
    (
        "OTEL_BSP_EXPORT_TIMEOUT",
        "empty",
        "As `OTEL_EXPORTER_OTLP_TIMEOUT`; the shorter one counts.",
    ),
    (
        "OTEL_BSP_MAX_QUEUE_SIZE",
        "`2048`",
        "Spans that wait for a batch; further ones are dropped.",
    ),
    (
        "OTEL_BSP_MAX_EXPORT_BATCH_SIZE",
        "`512`",
        "Spans in a batch.",
    ),
    (
        "OTEL_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Attributes of a span, an event or a link.",
    ),
    (
        "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Attributes of a span.",
    ),
    (
        "OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Attributes of an event.",
    ),
    (
        "OTEL_LINK_ATTRIBUTE_COUNT_LIMIT",
        "`128`",
        "Attributes of a link.",
    ),
    ("OTEL_SPAN_EVENT_COUNT_LIMIT", "`128`", "Events of a span."),
    ("OTEL_SPAN_LINK_COUNT_LIMIT", "`128`", "Links of a span."),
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
    const MANUAL: &str = "../../docs/operate/monitoring.md";
    const START: &str = "<!-- Generated from services/ops/src/otel/manual.rs: UPDATE=1 cargo test -p ops --lib manual -->";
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
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(MANUAL, wanted).unwrap();
        } else {
            assert!(committed == wanted, "{MANUAL} is stale: {START}");
        }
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
