//! Reads the [standard variables][1] of OpenTelemetry, which platforms set for all their workloads.
//!
//! Must hold: no value prevents a service from starting. An empty value counts as unset. An invalid
//! one is ignored, with a warning that names the variable.
//!
//! [1]: https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/

pub(crate) mod manual;

use std::cell::RefCell;
use std::fmt::Display;
use std::ops::RangeInclusive;
use std::time::Duration;

use opentelemetry::KeyValue;
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::TelemetryResourceDetector;
use opentelemetry_sdk::trace::{BatchConfig, BatchConfigBuilder, Sampler, TracerProviderBuilder};
use percent_encoding::percent_decode_str;

/// Longest timeout in milliseconds; 0 in a variable means no limit.
const MS_MAX: u64 = i32::MAX as u64;
/// Most spans in the export queue, whose memory is allocated at the start.
const QUEUE_MAX: u64 = 1 << 17;
const MILLION: f64 = 1_000_000.0;

/// Reads environment variables and collects warnings about invalid ones.
pub(crate) struct Variables<'a> {
    read: &'a dyn Fn(&str) -> Option<String>,
    warnings: RefCell<Vec<String>>,
}

impl<'a> Variables<'a> {
    pub(crate) fn new(read: &'a dyn Fn(&str) -> Option<String>) -> Self {
        Self {
            read,
            warnings: RefCell::default(),
        }
    }

    /// Warnings are returned, because logging starts after the variables are read.
    pub(crate) fn into_warnings(self) -> Vec<String> {
        self.warnings.into_inner()
    }

    pub(crate) fn warn(&self, warning: impl Into<String>) {
        self.warnings.borrow_mut().push(warning.into());
    }

    pub(crate) fn text(&self, name: &str) -> Option<String> {
        let value = (self.read)(name)?;
        let value = value.trim();
        (!value.is_empty()).then(|| value.to_owned())
    }

    /// Parses a variable. If `parse` rejects its value, warns that it must be `expected`.
    pub(crate) fn parsed<T>(
        &self,
        name: &str,
        expected: impl Display,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Option<T> {
        let value = self.text(name)?;
        let parsed = parse(&value);
        if parsed.is_none() {
            self.warn(format!(
                "{name}=`{value}` is invalid and ignored; it must be {expected}"
            ));
        }
        parsed
    }

    /// Parses one of several words, ignoring case.
    pub(crate) fn one_of<T: Copy>(&self, name: &str, known: &[(&str, T)]) -> Option<T> {
        let words: Vec<String> = known.iter().map(|(word, _)| format!("`{word}`")).collect();
        self.parsed(name, format!("one of {}", words.join(", ")), |value| {
            let found = known
                .iter()
                .find(|(word, _)| word.eq_ignore_ascii_case(value));
            found.map(|(_, meaning)| *meaning)
        })
    }

    pub(crate) fn is_true(&self, name: &str) -> bool {
        self.one_of(name, &[("true", true), ("false", false)]) == Some(true)
    }

    fn number(&self, name: &str, range: RangeInclusive<u64>) -> Option<u64> {
        let expected = format!("a whole number from {} to {}", range.start(), range.end());
        self.parsed(name, expected, |value| {
            value.parse().ok().filter(|number| range.contains(number))
        })
    }

    pub(crate) fn timeout(&self, name: &str) -> Option<Duration> {
        let ms = self.number(name, 0..=MS_MAX)?;
        Some(Duration::from_millis(if ms == 0 { MS_MAX } else { ms }))
    }
}

/// Whether the variables allow traces at all. The exporter has its own.
pub(crate) fn is_enabled(variables: &Variables<'_>) -> bool {
    // May be a list. Other exporters of the standard are not supported.
    let exporter = variables.parsed("OTEL_TRACES_EXPORTER", "`otlp` or `none`", |value| {
        let mut words = value.split(',').map(str::trim);
        if words.clone().any(|word| word.eq_ignore_ascii_case("otlp")) {
            return Some(true);
        }
        words
            .all(|word| word.eq_ignore_ascii_case("none"))
            .then_some(false)
    });
    !variables.is_true("OTEL_SDK_DISABLED") && exporter != Some(false)
}

#[derive(Debug)]
pub(crate) struct Sampling {
    pub(crate) sampler: Sampler,
    /// How many of a million messages a page should trace. With a parent-based sampler the page
    /// decides, so it applies the ratio; otherwise the sampler decides about each trace.
    pub(crate) page_ppm: u32,
}

/// Samples everything by default, as the standard requires.
pub(crate) fn sampling(variables: &Variables<'_>) -> Sampling {
    #[derive(Clone, Copy)]
    enum Choice {
        On,
        Off,
        ParentOrOn,
        ParentOrOff,
        Ratio,
    }
    let chosen = variables.one_of(
        "OTEL_TRACES_SAMPLER",
        &[
            ("always_on", Choice::On),
            ("always_off", Choice::Off),
            // Treated as parent-based. The SDK compares the last bytes of the trace id with the
            // ratio, but pages derive that id from the message's UUID, whose last bytes are not
            // random enough.
            ("traceidratio", Choice::Ratio),
            ("parentbased_always_on", Choice::ParentOrOn),
            ("parentbased_always_off", Choice::ParentOrOff),
            ("parentbased_traceidratio", Choice::Ratio),
        ],
    );
    let parent_or = |sampler| Sampler::ParentBased(Box::new(sampler));
    let (sampler, ratio) = match chosen {
        Some(Choice::On) => (Sampler::AlwaysOn, 1.0),
        Some(Choice::Off) => (Sampler::AlwaysOff, 1.0),
        Some(Choice::ParentOrOn) | None => (parent_or(Sampler::AlwaysOn), 1.0),
        Some(Choice::ParentOrOff) => (parent_or(Sampler::AlwaysOff), 0.0),
        Some(Choice::Ratio) => {
            let ratio =
                variables.parsed("OTEL_TRACES_SAMPLER_ARG", "a number from 0 to 1", |value| {
                    let ratio = value.parse().ok();
                    ratio.filter(|ratio| (0.0..=1.0).contains(ratio))
                });
            let ratio = ratio.unwrap_or(1.0);
            (parent_or(Sampler::TraceIdRatioBased(ratio)), ratio)
        }
    };
    let page_ppm = (ratio * MILLION).round() as u32;
    Sampling { sampler, page_ppm }
}

/// Configures the export queue. Sets every option, because the SDK would read the same variables
/// without checking their range.
pub(crate) fn batches(variables: &Variables<'_>) -> BatchConfig {
    let size = |number: Option<u64>, default| number.map_or(default, |number| number as usize);
    let delay = variables.number("OTEL_BSP_SCHEDULE_DELAY", 1..=MS_MAX);
    let queue = variables.number("OTEL_BSP_MAX_QUEUE_SIZE", 1..=QUEUE_MAX);
    let batch = variables.number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1..=QUEUE_MAX);
    BatchConfigBuilder::default()
        .with_scheduled_delay(Duration::from_millis(delay.unwrap_or(5_000)))
        .with_max_queue_size(size(queue, 2_048))
        .with_max_export_batch_size(size(batch, 512))
        .build()
}

/// Limits the size of spans.
pub(crate) fn limits(
    variables: &Variables<'_>,
    mut builder: TracerProviderBuilder,
) -> TracerProviderBuilder {
    type Set = fn(TracerProviderBuilder, u32) -> TracerProviderBuilder;
    // The general limit comes first, so that specific ones override it.
    let limits: [(&str, Set); 6] = [
        ("OTEL_ATTRIBUTE_COUNT_LIMIT", |builder, max| {
            builder
                .with_max_attributes_per_span(max)
                .with_max_attributes_per_event(max)
                .with_max_attributes_per_link(max)
        }),
        (
            "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT",
            TracerProviderBuilder::with_max_attributes_per_span,
        ),
        (
            "OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT",
            TracerProviderBuilder::with_max_attributes_per_event,
        ),
        (
            "OTEL_LINK_ATTRIBUTE_COUNT_LIMIT",
            TracerProviderBuilder::with_max_attributes_per_link,
        ),
        (
            "OTEL_SPAN_EVENT_COUNT_LIMIT",
            TracerProviderBuilder::with_max_events_per_span,
        ),
        (
            "OTEL_SPAN_LINK_COUNT_LIMIT",
            TracerProviderBuilder::with_max_links_per_span,
        ),
    ];
    for (name, set) in limits {
        if let Some(max) = variables.number(name, 0..=MS_MAX) {
            builder = set(builder, max as u32);
        }
    }
    builder
}

/// Identifies the sender. Its name is `OTEL_SERVICE_NAME`, else the attribute `service.name`, else
/// `service`.
pub(crate) fn resource(variables: &Variables<'_>, service: &'static str) -> Resource {
    let attributes = variables.parsed(
        "OTEL_RESOURCE_ATTRIBUTES",
        "KEY=VALUE,KEY=VALUE with percent-encoded values",
        attributes,
    );
    let attributes = attributes.unwrap_or_default();
    let listed = attributes
        .iter()
        .rfind(|(key, value)| key == "service.name" && !value.is_empty());
    let name = variables
        .text("OTEL_SERVICE_NAME")
        .or_else(|| listed.map(|(_, name)| name.clone()))
        .unwrap_or_else(|| service.to_owned());
    let attributes = attributes
        .into_iter()
        .map(|(key, value)| KeyValue::new(key, value));
    // The SDK's detector of the environment decodes no values.
    Resource::builder_empty()
        .with_detector(Box::new(TelemetryResourceDetector))
        .with_attributes(attributes)
        .with_service_name(name)
        .build()
}

/// `None` if any entry is malformed: the standard discards the whole variable then.
fn attributes(list: &str) -> Option<Vec<(String, String)>> {
    let decode = |text: &str| {
        let decoded = percent_decode_str(text.trim()).decode_utf8().ok()?;
        Some(decoded.into_owned())
    };
    list.split_terminator(',')
        .map(|entry| {
            let (key, value) = entry.split_once('=')?;
            Some((decode(key).filter(|key| !key.is_empty())?, decode(value)?))
        })
        .collect()
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn vars<'a>(set: &'a [(&str, &str)]) -> impl Fn(&str) -> Option<String> + 'a {
        move |chosen| {
            let found = set.iter().find(|(name, _)| *name == chosen);
            found.map(|(_, value)| (*value).to_owned())
        }
    }

    #[test]
    fn exports_unless_disabled() {
        let enabled = |set: &[(&str, &str)]| is_enabled(&Variables::new(&vars(set)));
        assert!(enabled(&[]));
        assert!(enabled(&[("OTEL_SDK_DISABLED", "")]));
        assert!(enabled(&[("OTEL_SDK_DISABLED", "yes")]));
        assert!(!enabled(&[("OTEL_SDK_DISABLED", "True")]));
        assert!(enabled(&[("OTEL_TRACES_EXPORTER", "console,otlp")]));
        assert!(enabled(&[("OTEL_TRACES_EXPORTER", "zipkin")]));
        assert!(!enabled(&[("OTEL_TRACES_EXPORTER", "none")]));
    }

    #[test]
    fn derives_the_page_ratio_from_the_sampler() {
        let ppm = |name, arg| {
            let set = [
                ("OTEL_TRACES_SAMPLER", name),
                ("OTEL_TRACES_SAMPLER_ARG", arg),
            ];
            sampling(&Variables::new(&vars(&set))).page_ppm
        };
        assert_eq!(ppm("", ""), 1_000_000);
        assert_eq!(ppm("parentbased_traceidratio", "0.01"), 10_000);
        assert_eq!(ppm("parentbased_traceidratio", "7"), 1_000_000);
        assert_eq!(ppm("parentbased_always_off", ""), 0);
        assert_eq!(ppm("traceidratio", "0.01"), 10_000);
        assert_eq!(ppm("always_off", "0.01"), 1_000_000);
    }

    #[test]
    fn prefers_the_service_name_variable() {
        let name = |set: &[(&str, &str)]| {
            let resource = resource(&Variables::new(&vars(set)), "gateway");
            let name = resource.get(&opentelemetry::Key::new("service.name"));
            name.map(|name| name.to_string()).unwrap_or_default()
        };
        let attribute = ("OTEL_RESOURCE_ATTRIBUTES", "a=b,service.name=theirs");
        assert_eq!(name(&[]), "gateway");
        assert_eq!(name(&[attribute]), "theirs");
        assert_eq!(name(&[attribute, ("OTEL_SERVICE_NAME", "")]), "theirs");
        assert_eq!(name(&[attribute, ("OTEL_SERVICE_NAME", "first")]), "first");
        let none = ("OTEL_RESOURCE_ATTRIBUTES", "service.name=");
        assert_eq!(name(&[none, ("OTEL_SERVICE_NAME", " ")]), "gateway");
    }

    /// A malformed entry discards the whole list, as the standard requires.
    #[test]
    fn decodes_attributes() {
        let pairs = |list: &[(&str, &str)]| {
            let owned = |(key, value): &(&str, &str)| ((*key).to_owned(), (*value).to_owned());
            Some(list.iter().map(owned).collect::<Vec<_>>())
        };
        let found = attributes("team=a%2Cb%3D%C3%A4, region = eu-1 ,empty=,");
        let wanted = [("team", "a,b=ä"), ("region", "eu-1"), ("empty", "")];
        assert_eq!(found, pairs(&wanted));
        for malformed in ["a=b,c", "=b", "a=%FF"] {
            assert_eq!(attributes(malformed), None, "{malformed}");
        }
    }
}
