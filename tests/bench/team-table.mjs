// The published selection of the figures that tests/bench/team measures.

import { table, verdict } from "./table.mjs";

const P99 = "delivery: p99, ms";
const LIVE = "all live, s";
const FAILED = "requests that failed for good";

/** Label, step, figure and an optional goal. */
const ROWS = [
  ["working day: p99 delivery latency, ms", "day", P99],
  ["working day: gateway, % of a core", "day", "gateways, % of a core", "≤ 12"],
  ["working day: three replicas, % of a core", "day", "replicas, % of a core"],
  ["the only gateway restarts: all users online, s", "restart", LIVE, "≤ 15"],
  ["the same with clients on the `07c3d153` web app, s", "restart-released", LIVE, "≤ 60"],
  ["one of two gateways is killed: p99 delivery latency on the other, ms", "failover", P99, "≤ 1,000"],
  ["half of the users open the web app at once: all online, s", "open", LIVE, "≤ 60"],
  ["half of the users open the web app at once: failed requests", "open", FAILED, "≤ 0"],
  ["more people connect: connected users", "capacity", "last stage: connected"],
  ["more people connect: p99 delivery latency, ms", "capacity", P99],
  ["100 sign-ups in 10 s: succeeded", "sign-ups", "of 100, succeeded at the first try", "≥ 100"],
  ["100 sign-ups in 10 s: p99 delivery latency, ms", "sign-ups", P99, "≤ 1,000"],
  ["`@channel`: time to notify all offline users by push, s", "channel", "last push, s", "≤ 3"],
  ["first visit: requests until the room shows", "first-visit", "requests until the room shows", "≤ 25"],
  [
    "first visit: time until the room shows, ms",
    "first-visit",
    "room shown with 0 ms of latency, ms",
    "≤ 600",
  ],
  ["overload at three times the capacity: multiple of the working day", "overload", "load, in working days"],
  ["overload: p99 delivery latency, ms", "overload", P99],
  ["overload: failed requests", "overload", FAILED],
  ["overload: caused an election", "overload", "election"],
  ["overload: time to recover, s", "overload", "normal again, s", "≤ 10"],
  ["one client opens the web app: kB", "costs", "one start: kB"],
  ["one client opens the web app: server CPU, ms", "costs", "one start: server CPU, ms"],
  ["one client reconnects: kB", "costs", "one reconnect: kB"],
  ["one client reconnects: server CPU, ms", "costs", "one reconnect: server CPU, ms"],
];

/** @param {Record<string, {program?: Record<string, number | string>}>} steps */
export function teamTable(steps) {
  const row = (label, value, goal) => [label, value, ...(goal ? verdict(value, goal) : ["", ""])];
  const rows = ROWS.map(([label, step, figure, goal]) => {
    const figures = steps[step]?.program;
    return row(label, figures?.failed ? "failed" : figures?.[figure], goal);
  });
  const wrong = Object.values(steps).flatMap(
    ({ program }) => program?.["lost, duplicated or reordered"] ?? [],
  );
  rows.push(row("lost, duplicated or reordered deliveries in the worst step", Math.max(...wrong), "≤ 0"));
  return table(["", "Result", "Goal", ""], rows);
}
