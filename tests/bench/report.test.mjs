// Selecting series, computing the tables and publishing them.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

import { selectSeries } from "./plan.mjs";
import { publish } from "./publish.mjs";
import { sections } from "./report.mjs";

const FILES = ["README.md", "docs/benchmarks.md", "docs/images/benchmarks/results.json"];
const VERSION = "chatterbox 9.0.0 (0123abcd)";

/** @type {(system: string, workload: string, figure: string, values: number[]) => object[]} */
const rounds = (system, workload, figure, values) =>
  values.map((value, index) => ({ system, workload, round: index + 1, figures: { [figure]: value } }));

/** @returns {import("./report.mjs").Results} */
function results() {
  const origin = { version: VERSION, sha256: "1", program: "chatterbox", machine: "2 cores" };
  const run = (data) => ({ ...origin, begun: "2030-01-01 10:00", variables: {}, problems: [], data });
  const records = [
    ...rounds("Chatterbox", "alone", "p50_us", [2_000, 8_000, 2_500]),
    ...rounds("ejabberd", "alone", "p50_us", [3_000, 10_000, 5_000]),
    ...rounds("Chatterbox", "senders", "per_s", [9_000, 3_000]),
    ...rounds("ejabberd", "senders", "per_s", [0, 1_000]).slice(1),
  ];
  const sizes = { 1000: { seconds: 7 } };
  return {
    chat: run({ records }),
    commit: { ...run({ records: [] }), problems: ["nats-server is not installed"] },
    failover: run({ records: [] }),
    team: run({ channel: { program: { "last push, s": "over 60" } } }),
    import: run({ sizes }),
    archive: run({ sizes, rounds: [{ cost: 1 }], idleRequests: [] }),
    history: run({
      columns: [
        { messages: 1_000, isBaseline: true, figures: {} },
        { messages: 1_000, isBaseline: false, figures: { "disk, %": 20 } },
      ],
    }),
  };
}

/** @param {import("node:test").TestContext} t */
function copyDocuments(t) {
  const root = mkdtempSync(path.join(tmpdir(), "chatterbox-bench-"));
  t.after(() => rmSync(root, { recursive: true }));
  for (const file of FILES) cpSync(path.join(import.meta.dirname, "../..", file), path.join(root, file));
  return { root, read: () => FILES.map((file) => readFileSync(path.join(root, file), "utf8")) };
}

test("selects series, and rejects unknown names and shortened runs for publishing", () => {
  assert.deepEqual(selectSeries({ PUBLISH: "1", SERIES: "" }), Object.keys(results()));
  assert.deepEqual(selectSeries({ SERIES: "commit,chat" }), ["chat", "commit"]);
  assert.throws(() => selectSeries({ SERIES: "chat,fanout" }), /'fanout' is unknown or was removed/);
  assert.throws(() => selectSeries({ SYSTEMS: "synapse" }), /choose from chatterbox, ejabberd/);
  assert.throws(() => selectSeries({ SERIES: "chat", SYSTEMS: "etcd" }), /measures none/);
  assert.throws(() => selectSeries({ PUBLISH: "1", QUICK: "1" }), /with QUICK/);
});

test("computes ratios per round, and never shows a timeout or a missing figure as a number", () => {
  const text = Object.values(sections(results())).join("\n");
  for (const part of [
    "median, ms | 2.50 | 5 | 1.50 | 1.25 – 2 | 3 |\n",
    "per second | 6,000 | 1,000 | 3 | 3 – 3 | 1 |\n",
    "ms to reach all | – | – | – | – | 0 |\n",
    "| over 60 |\n",
    "worst step | – |\n",
    "| Messages | 1,000, baseline | 1,000 |\n|---|--:|--:|\n| disk, % | – | 20 |",
    "**Incomplete:** nats-server is not installed.",
  ])
    assert.ok(text.includes(part), `${part} is not in:\n${text}`);
});

test("publishes the figures with their commit, and keeps the text around them", (t) => {
  const { root, read } = copyDocuments(t);
  const headings = () => read().map((text) => text.match(/^#.*/gm));
  const before = headings();
  publish(results(), root);
  for (const text of read()) assert.ok(text.includes(VERSION));
  assert.match(read()[0], /- 2.50 ms median latency in a room of 10 \(ejabberd: 5\)/);
  assert.deepEqual(headings(), before);
});

test("publishes no comparison with an older binary", (t) => {
  const { root, read } = copyDocuments(t);
  publish(results(), root);
  assert.ok(read()[1].includes("| Messages | 1,000 |\n|---|--:|\n| disk, % | 20 |"));
});

test("publishes nothing unless all series are full runs of one binary on one machine", (t) => {
  const { root, read } = copyDocuments(t);
  const before = read();
  const { chat, ...others } = results();
  assert.throws(() => publish(others, root), /also measure SERIES=chat$/);
  for (const [change, error] of [
    [{ version: "chatterbox 9.0.0 (4567abcd)" }, /different commits.*repeat SERIES=chat$/],
    [{ sha256: "2" }, /different builds/],
    [{ machine: "4 cores" }, /different machines/],
    [{ variables: { WINDOW: "20" } }, /with WINDOW/],
    [{ version: "chatterbox 9.0.0", begun: "2031" }, /names no commit/],
  ])
    assert.throws(() => publish({ ...others, chat: { ...chat, ...change } }, root), error);
  assert.deepEqual(read(), before);
});
