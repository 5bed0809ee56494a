// The tables that compare Chatterbox with other systems, from the records of tests/bench/load.

import { format, median, range, table } from "./table.mjs";

/** @typedef {{workload: string, system: string, round: number, figures: Record<string, number>}} Measurement */

const OURS = "Chatterbox";
const CPU = "server_us_per_message";
const ABOVE_IDLE = "above_idle_us_per_message";
const WRITTEN = "written_bytes_per_message";

/**
 * A figure by round. Microseconds become ms, and bytes become kB.
 * @type {(records: Measurement[], system: string, workload: string, figure: string) => Map<number, number>}
 */
function byRound(records, system, workload, figure) {
  const divisor = /_(us|bytes)(_|$)/.test(figure) ? 1_000 : 1;
  const found = records.filter(
    (one) => one.system === system && one.workload === workload && figure in one.figures,
  );
  return new Map(found.map(({ round, figures }) => [round, figures[figure] / divisor]));
}

/** @param {Parameters<typeof byRound>} selection */
export const medianOf = (...selection) => median([...byRound(...selection).values()]);

/** Label, workload, figure, and the system and figure to compare with. */
const RATIOS = [
  ["one sender vs ejabberd: CPU per message, ms", "alone", CPU, "ejabberd"],
  ["one sender vs ejabberd: latency, median, ms", "alone", "p50_us", "ejabberd"],
  ["one sender vs ejabberd: latency, p99, ms", "alone", "p99_us", "ejabberd"],
  ["50 senders vs ejabberd, messages per second", "senders", "per_s", "ejabberd"],
  ["500 readers vs ejabberd, ms to reach all", "readers", "p50_us", "ejabberd"],
  ["idle memory (PSS) vs ejabberd, MiB", "idle", "pss_mib", "ejabberd"],
  ["1 in flight vs etcd, messages per second", "1 in flight", "per_s", "etcd"],
  ["256 in flight vs etcd, messages per second", "256 in flight", "per_s", "etcd"],
  ["nine read markers vs none: CPU above idle, ms", "slow", `marked_${ABOVE_IDLE}`, OURS, ABOVE_IDLE],
  ["nine read markers vs none: CPU including idle, ms", "slow", `marked_${CPU}`, OURS, CPU],
];

/** @param {Measurement[]} records */
export function ratiosTable(records) {
  const rows = RATIOS.map(([label, workload, figure, other, otherFigure = figure]) => {
    const ours = byRound(records, OURS, workload, figure);
    const theirs = byRound(records, other, workload, otherFigure);
    // A cost is inverted, so that a ratio above 1 always means that Chatterbox beats the other system.
    const isInverted = other !== OURS && figure !== "per_s";
    const ratio = ([round, value]) => (isInverted ? theirs.get(round) / value : value / theirs.get(round));
    const ratios = [...ours].filter(([round]) => theirs.has(round)).map(ratio);
    const medians = [[...ours.values()], [...theirs.values()], ratios].map(median);
    return [label, ...medians, range(ratios), ratios.length];
  });
  return table(["", OURS, "Other", "Ratio", "Lowest – highest", "Rounds"], rows);
}

/** A label, a figure, and an optional factor. @typedef {[string, string, number?]} Row */

/** @type {Row} */
const CPU_US = ["CPU per message, µs", CPU, 1_000];
/** @type {Row[]} */
const LATENCY = [
  ["median, ms", "p50_us"],
  ["p99, ms", "p99_us"],
];
/** @type {Row[]} */
const THROUGHPUT = [["messages per second", "per_s"], ...LATENCY, CPU_US];

/** A workload, its title and its rows. @typedef {[string, string, Row[]]} Group */

/** @type {Group[]} */
const CHAT = [
  ["alone", "One sender", [...LATENCY, CPU_US, ["messages measured", "messages"]]],
  ["senders", "50 senders", [...THROUGHPUT, ["generator, % of a core", "generator_percent"]]],
  ["readers", "500 readers", [["median time to reach all, ms", "p50_us"], CPU_US]],
  [
    "idle",
    "Idle",
    [
      ["messages stored", "messages"],
      ["memory (PSS), MiB", "pss_mib"],
      ["the same 20 s later, MiB", "later_pss_mib"],
      ["of which code and other mapped files, MiB", "mapped_files_mib"],
      ["CPU, % of a core", "cpu_percent"],
      ["wake-ups per second", "wake_ups_per_s"],
    ],
  ],
  [
    "slow",
    "A message every 2 s",
    [
      ["syncs per message", "syncs_per_message"],
      ["kB written per message", WRITTEN],
      ["with read markers: syncs", "marked_syncs_per_message"],
      ["with read markers: kB written", `marked_${WRITTEN}`],
      ["markers confirmed per message", "markers_per_message"],
      ["CPU while nobody writes, % of a core", "idle_cpu_percent"],
      ["frames per minute to an idle web app, excluding heartbeats", "quiet_frames_per_min"],
    ],
  ],
];

/** @type {Group[]} */
const COMMIT = [1, 256, 1_000].map((count) => [
  `${count} in flight`,
  `${format(count)} in flight`,
  THROUGHPUT,
]);

/** @type {(records: Measurement[], systems: string[], groups: Group[]) => string} */
function sideBySide(records, systems, groups) {
  const lines = groups.flatMap(([workload, title, rows]) => [
    [`**${title}**`, ...systems.map(() => "")],
    ...rows.map(([label, figure, factor = 1]) => [
      label,
      ...systems.map((system) => factor * medianOf(records, system, workload, figure)),
    ]),
  ]);
  return table(["", ...systems], lines);
}

/** @param {{records: Measurement[]}} data */
export const chatTable = ({ records }) => sideBySide(records, [OURS, "ejabberd"], CHAT);

/** @param {{records: Measurement[]}} data */
export const commitTable = ({ records }) => sideBySide(records, [OURS, "etcd", "NATS"], COMMIT);

/** @param {{records: Measurement[]}} data */
export function failoverTable({ records }) {
  const rows = [OURS, "etcd"].map((system) => {
    const pauses = [...byRound(records, system, "failover", "pause_us").values()];
    return [system, median(pauses), range(pauses), pauses.length];
  });
  return table(["Pause after `kill -9` of the leader, ms", "Median", "Lowest – highest", "Rounds"], rows);
}
