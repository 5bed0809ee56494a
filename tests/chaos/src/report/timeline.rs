//! The timeline as SVG: lanes of bars on one time axis, which show what the clients got while each
//! fault lasted. The tooltip of a bar has its details.

use super::figures::{headline, kinds, outcome_word, summary};
use super::words::{length, moment, xml};
use crate::record::Record;

const WIDTH: f64 = 1_080.0;
/// The ends of the time axis. The names of the lanes stand before it.
const LEFT: f64 = 190.0;
const RIGHT: f64 = 1_050.0;
/// A fault without a duration must be visible.
const BAR_WIDTH_MIN: f64 = 2.0;
const LANE_HEIGHT: f64 = 14.0;
const LANE_GAP: f64 = 6.0;
const THROUGHPUT_HEIGHT: f64 = 100.0;
/// The time axis is labelled at the ends of this many equal parts.
const AXIS_PARTS: u64 = 10;

/// Outcomes differ by their outline, so that they can be told apart without colour.
const STYLE: &str =
    "svg { color-scheme: light dark; background: Canvas; font: 11px system-ui, sans-serif; }
text { fill: CanvasText; } line { stroke: #8884; } rect { fill: #68717f; }
.acknowledged { fill: #5b6bd6; } .waiting { fill: #d6453a; } .mark { fill: #b7791f; }
.skipped, .indeterminate { fill: transparent; stroke: #68717f; } .skipped { stroke-dasharray: 2; }";

const LEGEND: &str = "Faults: filled if installed, outlined if indeterminate, dashed if skipped. Point at a bar for details.";

struct Lane {
    name: String,
    height: f64,
    bars: Vec<Bar>,
}

struct Bar {
    class: &'static str,
    from_ms: u64,
    to_ms: u64,
    /// Its part of the lane's height, from 0 to 1.
    share: f64,
    tooltip: String,
}

impl Lane {
    fn new(name: &str, bars: impl IntoIterator<Item = Bar>) -> Self {
        Self {
            name: name.to_owned(),
            height: LANE_HEIGHT,
            bars: bars.into_iter().collect(),
        }
    }
}

impl Bar {
    fn new(class: &'static str, from_ms: u64, length_ms: u64, words: &str) -> Self {
        Self {
            class,
            from_ms,
            to_ms: from_ms.saturating_add(length_ms),
            share: 1.0,
            tooltip: format!("{}: {words}", moment(from_ms)),
        }
    }
}

fn throughput(record: &Record) -> Lane {
    let most = record.samples.iter().map(|sample| sample.acked).max();
    let most = most.unwrap_or(0);
    let bars = record.samples.iter().map(|sample| {
        let words = format!(
            "{} sent, {} acknowledged; latency: median {} µs, p99 {} µs",
            sample.sent, sample.acked, sample.p50_us, sample.p99_us
        );
        Bar {
            share: sample.acked as f64 / most.max(1) as f64,
            ..Bar::new("acknowledged", sample.at_ms, 1_000, &words)
        }
    });
    Lane {
        height: THROUGHPUT_HEIGHT,
        ..Lane::new(&format!("acknowledged, 0 to {most}/s"), bars)
    }
}

fn lanes(record: &Record) -> Vec<Lane> {
    let waiting = |from_ms, ms| Bar::new("waiting", from_ms, ms, &length(ms));
    let gaps = record.failovers.iter().map(|f| waiting(f.at_ms, f.gap_ms));
    let verdict = &record.verdict;
    let pause = waiting(verdict.longest_pause_at_ms, verdict.longest_pause_ms);
    let wait = waiting(verdict.longest_gap_at_ms, verdict.longest_gap_ms);
    let mut lanes = vec![
        throughput(record),
        Lane::new("failover gap", gaps),
        Lane::new("longest pause", [pause]),
        Lane::new("longest wait of a client", [wait]),
    ];
    for kind in kinds(record.marks.iter().map(|mark| &mark.kind)) {
        let marks = record.marks.iter().filter(|mark| mark.kind == kind);
        let bars = marks.map(|mark| Bar::new("mark", mark.at_ms, 0, &mark.words));
        lanes.push(Lane::new(kind, bars));
    }
    for kind in kinds(record.faults.iter().map(|fault| &fault.kind)) {
        let faults = (1..).zip(&record.faults).filter(|(_, f)| f.kind == kind);
        let bars = faults.map(|(number, fault)| {
            let (outcome, target) = (outcome_word(fault.outcome), &fault.target);
            let words = format!("fault {number} ({target}), {outcome}: {}", fault.words);
            let length_ms = fault.to_ms.saturating_sub(fault.from_ms);
            Bar::new(outcome, fault.from_ms, length_ms, &words)
        });
        lanes.push(Lane::new(kind, bars));
    }
    lanes
}

/// The timeline as a document of its own, which the page embeds unchanged.
#[must_use]
pub fn svg(record: &Record) -> String {
    let lanes = lanes(record);
    let ends = lanes
        .iter()
        .flat_map(|lane| &lane.bars)
        .map(|bar| bar.to_ms);
    let span_ms = ends.fold(record.length_ms.max(1_000), u64::max);
    let x = |ms: u64| LEFT + (RIGHT - LEFT) * (ms as f64 / span_ms as f64);
    let (mut body, mut bottom) = (String::new(), 0.0);
    for lane in &lanes {
        bottom += LANE_GAP + lane.height;
        body.push_str(&text("end", LEFT - 8.0, bottom - 3.0, &lane.name));
        for bar in &lane.bars {
            let (left, height) = (x(bar.from_ms), lane.height * bar.share);
            let (top, width) = (bottom - height, (x(bar.to_ms) - left).max(BAR_WIDTH_MIN));
            body.push_str(&format!(
                "<rect class=\"{}\" x=\"{left:.2}\" y=\"{top:.2}\" width=\"{width:.2}\" \
                 height=\"{height:.2}\"><title>{}</title></rect>\n",
                bar.class,
                xml(&bar.tooltip)
            ));
        }
    }
    let mut axis = text("start", LEFT, bottom + 36.0, LEGEND);
    for at_ms in (0..=AXIS_PARTS).map(|part| span_ms / AXIS_PARTS * part) {
        let x = x(at_ms);
        axis.push_str(&format!(
            "<line x1=\"{x:.2}\" x2=\"{x:.2}\" y2=\"{bottom}\"/>\n"
        ));
        axis.push_str(&text("middle", x, bottom + 16.0, &moment(at_ms)));
    }
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {}\" role=\"img\">\n\
         <title>{}. {}</title>\n<style>{STYLE}</style>\n{axis}{body}</svg>\n",
        bottom + 44.0,
        xml(&headline(record)),
        xml(&summary(record)),
    )
}

fn text(anchor: &str, x: f64, y: f64, words: &str) -> String {
    let words = xml(words);
    format!("<text text-anchor=\"{anchor}\" x=\"{x:.2}\" y=\"{y:.2}\">{words}</text>\n")
}
