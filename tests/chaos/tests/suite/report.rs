//! Whatever a record contains, the report shows it completely, to scale, and escaped.

use std::path::Path;
use std::process::Command;

use chaos::record::{Fault, Mark, Outcome, Record, Sample};
use chaos::report;
use roxmltree::Document;

use crate::fixture;

/// The records for all tests, from an empty one to one with impossible values.
fn records() -> Vec<(&'static str, Record)> {
    vec![
        ("empty", fixture::empty()),
        ("one second", fixture::run(1, 1)),
        ("ten minutes", fixture::run(600, 200)),
        ("violated", fixture::violated(fixture::run(90, 12))),
        ("hostile", hostile()),
    ]
}

/// Text that contains markup, and numbers that no run can have.
fn hostile() -> Record {
    let text = "</svg><script>alert(1)</script> & \"' | `x`\n\u{0}\u{1b}\u{fffe} ]]> *b* <!--";
    let mut record = fixture::violated(fixture::run(5, 3));
    for part in [
        &mut record.command,
        &mut record.mode,
        &mut record.began,
        &mut record.version,
    ] {
        *part = text.to_owned();
    }
    record.faults.push(Fault {
        kind: text.repeat(3),
        target: text.to_owned(),
        from_ms: u64::MAX,
        to_ms: 0,
        outcome: Outcome::Installed,
        words: text.to_owned(),
    });
    record.marks.push(Mark {
        at_ms: u64::MAX,
        kind: text.to_owned(),
        words: text.to_owned(),
    });
    record.samples.push(Sample {
        at_ms: u64::MAX,
        sent: u64::MAX,
        acked: u64::MAX,
        p50_us: 1,
        p99_us: u64::MAX,
        max_us: u64::MAX,
    });
    record.failovers[0].gap_ms = u64::MAX;
    record.verdict.longest_gap_ms = u64::MAX;
    record.verdict.violations[0].words = text.to_owned();
    record
}

#[derive(Debug)]
struct Bar {
    left: f64,
    width: f64,
    height: f64,
    tooltip: String,
}

/// The bars of the timeline with this class. Fails if one is outside the picture.
fn bars(record: &Record, class: &str) -> Vec<Bar> {
    let svg = report::svg(record);
    let document = Document::parse(&svg).unwrap();
    let view = document.root_element().attribute("viewBox").unwrap();
    let view: Vec<f64> = view.split(' ').map(|n| n.parse().unwrap()).collect();
    let nodes = document.descendants();
    let nodes = nodes.filter(|node| node.attribute("class") == Some(class));
    let bars = nodes.map(|node| {
        let [left, top, width, height] = ["x", "y", "width", "height"]
            .map(|name| node.attribute(name).unwrap().parse::<f64>().unwrap());
        assert!(left >= 0.0 && left + width <= view[2], "{node:?}");
        assert!(top >= 0.0 && top + height <= view[3], "{node:?}");
        let tooltip = node.first_element_child().unwrap().text().unwrap();
        Bar {
            left,
            width,
            height,
            tooltip: tooltip.to_owned(),
        }
    });
    bars.collect()
}

/// A missing fault or event would hide what the run went through.
#[test]
fn draws_every_fault_and_event() {
    for (name, record) in records() {
        for (class, outcome) in [
            ("installed", Outcome::Installed),
            ("skipped", Outcome::Skipped),
            ("indeterminate", Outcome::Indeterminate),
        ] {
            let drawn = bars(&record, class);
            let faults = (1..).zip(&record.faults);
            let faults: Vec<_> = faults.filter(|(_, f)| f.outcome == outcome).collect();
            assert_eq!(drawn.len(), faults.len(), "{name}: {class}");
            for (number, _) in faults {
                let label = format!("fault {number} ");
                let is_visible = |bar: &Bar| bar.tooltip.contains(&label) && bar.width > 0.0;
                assert!(drawn.iter().any(is_visible), "{name}: {label}");
            }
        }
        for (class, count) in [
            ("acknowledged", record.samples.len()),
            ("mark", record.marks.len()),
            // The longest pause and the longest wait follow the failovers.
            ("waiting", record.failovers.len() + 2),
        ] {
            assert_eq!(bars(&record, class).len(), count, "{name}: {class}");
        }
    }
}

#[test]
fn draws_throughput_and_faults_on_one_scale() {
    let mut record = fixture::run(4, 1);
    for (sample, acked) in record.samples.iter_mut().zip([100, 200, 0, 400]) {
        sample.acked = acked;
    }
    (record.faults[0].from_ms, record.faults[0].to_ms) = (1_000, 3_000);
    let seconds = bars(&record, "acknowledged");
    let heights = seconds.iter().map(|bar| bar.height / seconds[0].height);
    assert_eq!(heights.collect::<Vec<_>>(), [1.0, 2.0, 0.0, 4.0]);
    let fault = &bars(&record, "installed")[0];
    assert_eq!(fault.left, seconds[1].left);
    assert!((fault.left + fault.width - seconds[3].left).abs() < 0.05);
    assert_eq!(bars(&record, "waiting")[2].tooltip, "0:21.0: 2.14 s");
}

#[test]
fn escapes_text_in_all_formats() {
    let record = hostile();
    let page = report::html(&record);
    for text in [&page, &report::svg(&record)] {
        assert!(!text.contains("<script"), "a script");
        assert!(!text.contains("<!--"), "a comment");
        assert!(
            !text.contains(['\u{0}', '\u{1b}', '\u{fffe}']),
            "characters that XML forbids"
        );
        assert!(text.contains("&lt;script&gt;"), "the text itself is shown");
    }
    assert_eq!(
        page.matches("</svg>").count(),
        1,
        "only the end of the timeline"
    );
    let markdown = report::markdown(&record);
    let (before, after) = markdown.split_once("\n```text\n").unwrap();
    let outside = format!("{before}{}", after.split_once("\n```\n").unwrap().1);
    assert!(!outside.contains('<'), "markup in the Markdown");
    assert!(
        !outside.contains(" `x`") && !outside.contains(" *b*"),
        "unescaped"
    );
}

/// A row with another number of cells would break the table.
#[test]
fn markdown_tables_are_complete() {
    for (name, record) in records() {
        let markdown = report::markdown(&record);
        let cells = |line: &str| line.replace("\\|", "").matches('|').count();
        let rows = |head: &str| {
            let table = markdown.lines().skip_while(|line| !line.starts_with(head));
            let table: Vec<&str> = table.take_while(|line| line.starts_with('|')).collect();
            let same = table.iter().all(|line| cells(line) == cells(table[0]));
            assert!(same, "{name}: {head}");
            table.len().saturating_sub(2)
        };
        assert_eq!(rows("| # | From"), record.faults.len(), "{name}");
        assert_eq!(rows("| At | Kind"), record.marks.len(), "{name}");
        assert!(rows("| Figure") >= 15, "{name}");
    }
}

/// The verdict is read first and must not claim more than the checker does.
#[test]
fn all_formats_show_the_verdict() {
    let passed = fixture::run(60, 9);
    let failed = fixture::violated(passed.clone());
    for (record, words) in [
        (&passed, "Passed: no violation"),
        (&failed, "Failed: 2 violations"),
        (
            &fixture::empty(),
            "Inconclusive: no message was acknowledged",
        ),
    ] {
        for text in [
            report::html(record),
            report::markdown(record),
            report::svg(record),
        ] {
            assert!(text.contains(words), "{words}");
        }
    }
    assert!(!report::html(&failed).contains("Passed"));
    for violation in &failed.verdict.violations {
        assert!(report::html(&failed).contains(&violation.words));
        assert!(report::markdown(&failed).contains(&violation.words));
    }
}

#[test]
fn key_figures_match_the_record() {
    let mut record = fixture::run(10, 0);
    record.verdict.sent = 100_007;
    record.verdict.acknowledged = 100_000;
    let failover = |gap_ms| chaos::record::Failover { at_ms: 10, gap_ms };
    record.failovers = (1..=100).map(|n| failover(n * 10)).collect();
    let markdown = report::markdown(&record);
    for row in [
        "| Messages sent | 100,007 |",
        "| Acknowledged | 100,000 |",
        "| Acknowledged per second, mean | 10,000 |",
        "| Failover gap, median | 500 ms (of 100) |",
        "| Failover gap, p99 | 990 ms (of 100) |",
        "| Refused | 3 |",
        "| Unknown at the end | 4 |",
        "| Seed | 1 |",
        "| Began | 2026-11-26 08:00:00 UTC |",
    ] {
        assert!(markdown.contains(row), "{row}\n{markdown}");
    }
}

/// The page is kept as evidence, so it must not depend on other files.
#[test]
fn loads_no_other_files_into_the_page() {
    let page = report::html(&fixture::run(600, 200));
    for foreign in ["<script", "<link", "src=", "@import", "url(http", "href="] {
        assert!(!page.contains(foreign), "{foreign}");
    }
    assert!(page.contains(&report::svg(&fixture::run(600, 200))));
}

/// The output stays in `target/tmp/report`, so that developers can view it.
#[test]
fn the_report_program_renders_an_earlier_run() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("report");
    std::fs::create_dir_all(&folder).unwrap();
    let run = folder.join("run.json");
    let record = fixture::run(600, 64);
    std::fs::write(&run, serde_json::to_string(&record).unwrap()).unwrap();
    let report = || {
        let mut command = Command::new(env!("CARGO_BIN_EXE_report"));
        command.arg(&run).output().unwrap()
    };
    assert!(report().status.success());
    let read = |name| std::fs::read_to_string(folder.join(name)).unwrap();
    assert_eq!(read("report.html"), report::html(&record));
    assert_eq!(read("report.svg"), report::svg(&record));
    assert_eq!(read("report.md"), report::markdown(&record));
    std::fs::write(&run, "{}").unwrap();
    let output = report();
    let error = String::from_utf8(output.stderr).unwrap();
    assert!(
        !output.status.success() && error.contains("run.json"),
        "{error}"
    );
}
