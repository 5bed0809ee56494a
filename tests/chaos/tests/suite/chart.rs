//! The lines, the longest gaps and the legend of the chart.

use chaos::record::{Record, Sample};
use roxmltree::Document;

use crate::fixture::{self, charts, has_class};

/// The points of the longest path with this class, because the legend has a short one as well; and
/// the number of its pieces. `h0` draws a dot and adds no point.
fn curve(document: &Document<'_>, class: &str) -> (Vec<(f64, f64)>, usize) {
    let paths = document.descendants().filter(|n| has_class(n, class));
    let data = paths.filter_map(|n| n.attribute("d"));
    let path = data.max_by_key(|d| d.len()).unwrap_or_default();
    let steps = path.split(['M', 'L']).skip(1);
    let points = steps.map(|step| {
        let (x, y) = step.trim_end_matches("h0").split_once(' ').unwrap();
        (x.parse().unwrap(), y.parse().unwrap())
    });
    (points.collect(), path.matches('M').count())
}

/// Four seconds in which the latency grows tenfold, one of them without acknowledgements.
fn growing() -> Record {
    let mut record = fixture::empty();
    let figures = [(100, 1_000), (200, 10_000), (0, 0), (300, 100_000)];
    record.samples = (0..)
        .zip(figures)
        .map(|(second, (acked, p50_us))| Sample {
            at_ms: second * 1_000,
            sent: 300,
            acked,
            p50_us,
            p99_us: p50_us * 10,
            max_us: p50_us * 10,
        })
        .collect();
    record
}

/// The lines must not claim a latency for the second without acknowledgements.
#[test]
fn draws_the_samples_to_scale() {
    for chart in charts(&growing()) {
        let document = Document::parse(&chart).unwrap();
        let of = |class| curve(&document, class);
        let near = |a: f64, b: f64| (a - b).abs() < 0.05;
        for (class, seconds, pieces) in [
            ("sent", &[0, 1, 2, 3][..], 1),
            ("acked", &[0, 1, 2, 3], 1),
            ("p50", &[0, 1, 3], 2),
            ("p99", &[0, 1, 3], 2),
        ] {
            let (points, drawn) = of(class);
            assert_eq!((points.len(), drawn), (seconds.len(), pieces), "{class}");
            let times = of("sent").0;
            let shared = |(point, second): (&(f64, f64), &usize)| near(point.0, times[*second].0);
            assert!(
                points.iter().zip(seconds).all(shared),
                "{class}: {points:?}"
            );
        }
        let (sent, acked) = (of("sent").0, of("acked").0);
        let second = sent[1].0 - sent[0].0;
        let even = sent
            .windows(2)
            .all(|pair| near(pair[1].0 - pair[0].0, second));
        assert!(second > 1.0 && even, "the time axis is linear: {sent:?}");
        let step = acked[2].1 - acked[0].1;
        assert!(step > 1.0, "more is higher: {acked:?}");
        assert!(near(acked[0].1 - acked[1].1, step), "linear: {acked:?}");
        assert!(near(acked[3].1, sent[3].1), "300 of 300: {acked:?}");
        let (p50, p99) = (of("p50").0, of("p99").0);
        let decade = p50[0].1 - p50[1].1;
        assert!(decade > 1.0, "slower is higher: {p50:?}");
        assert!(near(p50[1].1 - p50[2].1, decade), "logarithmic: {p50:?}");
        assert!(near(p50[0].1 - p99[0].1, decade), "one scale: {p99:?}");
    }
}

#[test]
fn draws_the_longest_gaps() {
    // They are drawn whatever the verdict is.
    let record = fixture::violated(fixture::run(60, 28));
    let longest = record.failovers.iter().max_by_key(|f| f.gap_ms).unwrap();
    let label = format!("{} ms", longest.gap_ms);
    for chart in charts(&record) {
        let document = Document::parse(&chart).unwrap();
        let all = |name| document.descendants().filter(move |n| has_class(n, name));
        let notes: Vec<&str> = all("note").filter_map(|n| n.text()).collect();
        let has = |words: &str| notes.iter().any(|note| note.contains(words));
        assert!(has("longest") && has(&label), "{label} in {notes:?}");
        assert!(has("2.14 s"), "the wait of a client in {notes:?}");
        let lines: Vec<_> = all("longest").filter_map(|n| n.attribute("d")).collect();
        let gap = all("failover").find(|n| {
            let title = n.first_element_child().and_then(|t| t.text());
            title.is_some_and(|words| words.ends_with(&label))
        });
        let x = gap.and_then(|n| n.attribute("x")).unwrap();
        assert_eq!(lines.len(), 1);
        assert!(lines[0].starts_with(&format!("M{x} ")), "{x}: {lines:?}");
        // The dimension line begins with an end mark, then has the length: 2.14 of 60 seconds.
        let spans = all("span").filter_map(|n| n.attribute("d")?.split_once("m0 -4h"));
        let widths = spans.filter_map(|(_, rest)| rest.split_once('m')?.0.parse::<f64>().ok());
        let widths: Vec<f64> = widths.collect();
        let plot = {
            let lines = all("grid").filter_map(|n| n.attribute("d")?.split_once('L'));
            let ends = lines.map(|(from, to)| {
                let x = |text: &str| text.split(' ').next().unwrap().parse::<f64>().unwrap();
                x(to) - x(&from[1..])
            });
            ends.fold(0.0, f64::max)
        };
        let right = |width: &f64| (width - plot * 2.14 / 60.0).abs() < 0.05;
        assert_eq!(widths.len(), 2, "one in the legend, one measured");
        assert!(right(&widths[1]), "{widths:?} of {plot}");
    }
}

#[test]
fn explains_every_symbol_in_the_legend() {
    for chart in charts(&fixture::run(60, 28)) {
        let document = Document::parse(&chart).unwrap();
        let keys = document.descendants().filter(|n| has_class(n, "key"));
        let keys: Vec<&str> = keys.filter_map(|n| n.text()).collect();
        for words in [
            "acknowledged",
            "sent",
            "median",
            "p99",
            "election",
            "suspicion",
            "replacement",
            "failover gap",
            "longest wait of a client",
            "installed",
            "skipped",
            "indeterminate",
        ] {
            assert!(keys.contains(&words), "{words} in {keys:?}");
        }
    }
}
