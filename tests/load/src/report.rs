//! Renders the results as Markdown tables with ratios.

use std::fmt::Write as _;

use crate::record::{Origin, Results};
use crate::series::memory::STAGES;

mod chat;
mod costs;
mod goals;
mod headlines;
mod sizes;
mod sources;
mod table;

pub use headlines::headlines;
pub use table::rounded;
use table::{CHATTERBOX, Table, count, grouped, ms};

/// The marker before the generated part of a document.
pub const BEGIN: &str = "<!-- begin: written by `load report`, do not edit -->";
/// The marker after the generated part.
pub const END: &str = "<!-- end -->";

/// The summary for a document: the goals, the comparisons, the deliveries and the costs. Each table is
/// followed by the runs that it comes from.
#[must_use]
pub fn summary(results: &Results) -> String {
    let mut out = String::new();
    goals::table(&mut out, results);
    chat::table(&mut out, results);
    comparison(&mut out, results);
    let fanout = Table {
        results,
        series: "fanout",
        replicas: 1,
        bytes: 128,
    };
    out.push_str("Deliveries per second in one room:\n\n");
    out.push_str(&fanout.rows("readers", |system, level| {
        fanout.figure(system, level, "deliveries_per_s").map(count)
    }));
    sources::write(&mut out, results, fanout.cells());
    costs::table(&mut out, results);
    out
}

fn comparison(out: &mut String, results: &Results) {
    let table = |series, bytes| Table {
        results,
        series,
        replicas: 3,
        bytes,
    };
    let (commit, open) = (table("commit", 128), table("open", 128));
    let (failover, idle) = (table("failover", 128), table("idle", 0));
    let kills = failover.levels().last().copied().unwrap_or_default();
    let systems = commit.systems();
    if systems.is_empty() {
        return;
    }
    let mut cells = Vec::new();
    let _ = writeln!(
        out,
        "## Replicated logs and brokers\n\n| Three voters, 128 bytes | {} |\n|---|{}",
        systems.join(" | "),
        "--:|".repeat(systems.len())
    );
    let mut row = |label: &str, table: &Table<'_>, level: u64, figure: &str, unit: f64| {
        if systems
            .iter()
            .all(|system| table.figure(system, level, figure).is_none())
        {
            return;
        }
        let _ = write!(out, "| {label} |");
        for system in &systems {
            cells.push(table.cell(system, level));
            let value = table.figure(system, level, figure);
            let field = value.map_or_else(|| "–".to_owned(), |value| rounded(value * unit));
            let _ = write!(out, " {field} |");
        }
        out.push('\n');
    };
    for (label, level) in [("1", 1), ("256", 256), ("1,000", 1000)] {
        // The goals table has a newer value of this measurement.
        if goals::commits(results, CHATTERBOX, level) != commit.cell(CHATTERBOX, level) {
            continue;
        }
        let label = format!("messages per second, {label} in flight");
        row(&label, &commit, level, "per_s", 1.0);
    }
    let latency = "latency with 1 in flight, median, ms";
    row(latency, &commit, 1, "p50_us", 1e-3);
    for (label, figure) in [("median", "p50_us"), ("p99", "p99_us")] {
        let label = format!("latency at 2,000 per second, {label}, ms");
        row(&label, &open, 2000, figure, 1e-3);
    }
    let cpu = "CPU of all servers per message, 256 in flight, µs";
    row(cpu, &commit, 256, "server_us_per_message", 1.0);
    let pause = "pause after `kill -9` of the leader, median, ms";
    row(pause, &failover, kills, "gap_p50_us", 1e-3);
    let asleep = table("idle-failover", 128);
    if let Some(kills) = asleep.levels().last() {
        let pause = "failover pause after an idle minute, ms";
        row(pause, &asleep, *kills, "gap_p50_us", 1e-3);
    }
    row(
        "memory of an idle cluster (PSS), MiB",
        &idle,
        0,
        "pss_mib",
        1.0,
    );
    out.push('\n');
    sources::write(out, results, &cells);
}

/// All tables.
#[must_use]
pub fn markdown(results: &Results) -> String {
    let mut out = String::new();
    for run in &results.runs {
        origin(&mut out, run);
    }
    goals::table(&mut out, results);
    chat::table(&mut out, results);
    costs::table(&mut out, results);
    commits(&mut out, results);
    open(&mut out, results);
    web(&mut out, results);
    fanout(&mut out, results);
    idle(&mut out, results);
    sizes::tables(&mut out, results);
    memory(&mut out, results);
    failover(&mut out, results);
    out
}

fn origin(out: &mut String, run: &Origin) {
    let _ = writeln!(
        out,
        "## The run of {} UTC\n\n- `{}`",
        run.began, run.command
    );
    for label in &run.machine {
        let _ = writeln!(out, "- {label}");
    }
    out.push_str("\n| System | Version | On disk at the acknowledgement |\n|---|---|---|\n");
    for subject in &run.subjects {
        let _ = writeln!(
            out,
            "| {} | {} | {} |",
            subject.system, subject.version, subject.durability
        );
    }
    out.push('\n');
    if !run.skipped.is_empty() {
        out.push_str("Skipped:\n\n");
        for label in &run.skipped {
            let _ = writeln!(out, "- {}", label.replace('\n', " "));
        }
        out.push('\n');
    }
}

fn commits(out: &mut String, results: &Results) {
    out.push_str("## Committed messages\n\n");
    for (replicas, bytes) in [(3, 128), (3, 1024), (5, 128)] {
        let table = Table {
            results,
            series: "commit",
            replicas,
            bytes,
        };
        let _ = write!(
            out,
            "### {replicas} voters, {bytes} bytes\n\nPer second, by messages in flight:\n\n"
        );
        let rate = |system: &str, level| Some(count(table.figure(system, level, "per_s")?));
        out.push_str(&table.rows("in flight", rate));
        out.push_str("Chatterbox divided by the other system, in messages per second:\n\n");
        out.push_str(&table.ratios("per_s", "over"));
        out.push_str(
            "Milliseconds until the acknowledgement, p50 / p99 / p99.9 of the closed loop:\n\n",
        );
        out.push_str(&table.rows("in flight", |system, level| {
            table.latencies("", system, level)
        }));
        if (replicas, bytes) == (3, 128) {
            out.push_str(
                "Microseconds of CPU per message, all servers together + the generator:\n\n",
            );
            out.push_str(&table.rows("in flight", |system, level| {
                let servers = table.figure(system, level, "server_us_per_message")?;
                let own = table.figure(system, level, "generator_us_per_message")?;
                Some(format!("{} + {}", rounded(servers), rounded(own)))
            }));
        }
        out.push_str("Cores that servers and generator keep busy:\n\n");
        out.push_str(&table.rows("in flight", |system, level| {
            table.figure(system, level, "busy_cores").map(rounded)
        }));
        out.push_str("Lowest and highest round, per second:\n\n");
        out.push_str(&table.rows("in flight", |system, level| {
            let (low, high) = results.spread(&table.cell(system, level), "per_s")?;
            Some(format!("{} – {}", count(low), count(high)))
        }));
    }
}

fn open(out: &mut String, results: &Results) {
    out.push_str(
        "## Latency at a fixed rate\n\nOpen loop, three voters, 128 bytes, measured from the time at \
         which a message was due: milliseconds, p50 / p99 / p99.9, by messages per second.\n\n",
    );
    let table = Table {
        results,
        series: "open",
        replicas: 3,
        bytes: 128,
    };
    out.push_str(&table.rows("per second", |system, level| {
        let label = table.latencies("", system, level)?;
        let overrun = table.figure(system, level, "overrun")? > 0.0;
        Some(if overrun {
            format!("{label} (cannot keep up)")
        } else {
            label
        })
    }));
}

fn web(out: &mut String, results: &Results) {
    out.push_str(
        "## Over WebSocket\n\nOne socket per user at one gateway, four users per room, as many users \
         as messages in flight. `ack`: the sender is notified; `last`: the last of the four has the \
         message. Milliseconds, p50 / p99 / p99.9.\n\n",
    );
    for bytes in [128, 1024] {
        let table = Table {
            results,
            series: "web",
            replicas: 3,
            bytes,
        };
        let _ = write!(
            out,
            "{bytes} bytes:\n\n| in flight | per second | ack | last |\n|---|---|---|---|\n"
        );
        for level in table.levels() {
            let rate = table.figure(CHATTERBOX, level, "per_s").map(count);
            let ack = table.latencies("", CHATTERBOX, level);
            let last = table.latencies("last_", CHATTERBOX, level);
            let fields = [rate, ack, last].map(|field| field.unwrap_or_else(|| "–".to_owned()));
            let _ = writeln!(out, "| {} | {} |", grouped(level), fields.join(" | "));
        }
        out.push('\n');
    }
    let table = Table {
        results,
        series: "open-web",
        replicas: 3,
        bytes: 128,
    };
    out.push_str("The same at a fixed rate (open loop, 64 sockets, 128 bytes):\n\n");
    out.push_str(&table.rows("ack, per second", |system, level| {
        table.latencies("", system, level)
    }));
    out.push_str(&table.rows("last, per second", |system, level| {
        table.latencies("last_", system, level)
    }));
}

fn fanout(out: &mut String, results: &Results) {
    let table = Table {
        results,
        series: "fanout",
        replicas: 1,
        bytes: 128,
    };
    out.push_str(
        "## One room, many readers\n\n\
          128 bytes, messages without pause, at most 100 undelivered. Deliveries per second, and in \
          brackets the microseconds of CPU time per delivery of the delivering process (for \
          Chatterbox, the gateway) + the generator:\n\n"
    );
    out.push_str(&table.rows("readers", |system, level| {
        let rate = table.figure(system, level, "deliveries_per_s")?;
        let server = table.figure(system, level, "server_us_per_delivery")?;
        let own = table.figure(system, level, "generator_us_per_delivery")?;
        Some(format!(
            "{} ({} + {})",
            count(rate),
            rounded(server),
            rounded(own)
        ))
    }));
    out.push_str("Chatterbox divided by the other system, in deliveries per second:\n\n");
    out.push_str(&table.ratios("deliveries_per_s", "over"));
    out.push_str(
        "Milliseconds until the last reader has a message, p50 / p99 / p99.9, at 20,000 deliveries \
         per second (for Chatterbox including the commit by three voters):\n\n",
    );
    out.push_str(&table.rows("readers", |system, level| {
        table.latencies("last_", system, level)
    }));
    let table = Table {
        results,
        series: "connections",
        replicas: 1,
        bytes: 0,
    };
    out.push_str(
        "Idle connections: KiB per connection, and percent of a core for all of them:\n\n",
    );
    out.push_str(&table.rows("connections", |system, level| {
        let kib = table.figure(system, level, "kib_per_connection")?;
        let cpu = table.figure(system, level, "cpu_percent")?;
        Some(format!("{kib:.1} KiB, {cpu:.1} %"))
    }));
}

fn idle(out: &mut String, results: &Results) {
    out.push_str(
        "## Idle\n\nThree voters without load (Chatterbox with gateway and membership):\n\n",
    );
    let table = Table {
        results,
        series: "idle",
        replicas: 3,
        bytes: 0,
    };
    out.push_str("| System | MiB (PSS) | Percent of a core |\n|---|---|---|\n");
    for system in table.systems() {
        let pss = table.figure(&system, 0, "pss_mib").unwrap_or_default();
        let cpu = table.figure(&system, 0, "cpu_percent").unwrap_or_default();
        let _ = writeln!(out, "| {system} | {pss:.0} | {cpu:.1} |");
    }
    out.push('\n');
}

fn memory(out: &mut String, results: &Results) {
    out.push_str(
        "## Memory after an hour of requests\n\nMemory (PSS) of Chatterbox in MiB after each stage, \
         one after the other in the same cluster; the sum of all replicas:\n\n\
         | After | Requests | Gateway | Replicas | Membership |\n|---|---|---|---|---|\n",
    );
    let table = Table {
        results,
        series: "memory",
        replicas: 3,
        bytes: 0,
    };
    for level in table.levels() {
        for (stage, label) in STAGES {
            let figures = ["count", "gateway_mib", "replicas_mib", "membership_mib"].map(|name| {
                let figure = table.figure(CHATTERBOX, level, &format!("{stage}_{name}"));
                figure.map_or_else(|| "–".to_owned(), count)
            });
            let _ = writeln!(out, "| {label} | {} |", figures.join(" | "));
        }
    }
    out.push('\n');
}

fn failover(out: &mut String, results: &Results) {
    out.push_str(
        "## Failover\n\n`kill -9` of the leader under load from 16 writers (for Chatterbox through the \
         gateway): milliseconds without an acknowledgement to any of them.\n\n\
         | System | Kills | Shortest | p50 | p99 | Longest |\n|---|---|---|---|---|---|\n",
    );
    let records = results.records.iter();
    for record in records.filter(|record| record.cell.series == "failover") {
        let at = |name: &str| {
            record
                .figures
                .get(name)
                .map_or_else(|| "–".to_owned(), |us| ms(*us))
        };
        let _ = writeln!(
            out,
            "| {} | {} | {} | {} | {} | {} |",
            record.cell.system,
            record.cell.level,
            at("gap_min_us"),
            at("gap_p50_us"),
            at("gap_p99_us"),
            at("gap_max_us")
        );
    }
    out.push('\n');
}

/// Replaces the text between the markers of a document.
pub fn replace(document: &str, tables: &str) -> anyhow::Result<String> {
    let parts = document.split_once(BEGIN).and_then(|(before, rest)| {
        let (_, after) = rest.split_once(END)?;
        Some((before, after))
    });
    let Some((before, after)) = parts else {
        anyhow::bail!("the document has no markers `{BEGIN}` … `{END}`");
    };
    Ok(format!("{before}{BEGIN}\n\n{tables}{END}{after}"))
}

#[cfg(test)]
mod tests;
