// The published selection of the figures that tests/bench/team measures.

import { table } from "./table.mjs";

const P99 = "delivery: p99, ms";
const LIVE = "all live, s";
const FAILED = "requests that failed for good";

/** Label, step and figure. */
const ROWS = [
  ["working day: p99 delivery latency, ms", "day", P99],
  ["working day: gateway, % of a core", "day", "gateways, % of a core"],
  ["working day: three replicas, % of a core", "day", "replicas, % of a core"],
  ["the only gateway restarts: all users online, s", "restart", LIVE],
  ["one of two gateways is killed: p99 delivery latency on the other, ms", "failover", P99],
  ["half of the users open the web app at once: all online, s", "open", LIVE],
  ["half of the users open the web app at once: failed requests", "open", FAILED],
  ["more people connect: connected users", "capacity", "last stage: connected"],
  ["more people connect: p99 delivery latency, ms", "capacity", P99],
  ["100 sign-ups in 10 s: succeeded", "sign-ups", "of 100, succeeded at the first try"],
  ["100 sign-ups in 10 s: p99 delivery latency, ms", "sign-ups", P99],
  ["`@channel`: time to notify all offline users by push, s", "channel", "last push, s"],
  ["first visit: requests until the room shows", "first-visit", "requests until the room shows"],
  ["first visit: time until the room shows, ms", "first-visit", "room shown with 0 ms of latency, ms"],
  ["overload at three times the capacity: multiple of the working day", "overload", "load, in working days"],
  ["overload: p99 delivery latency, ms", "overload", P99],
  ["overload: a quiet user's message, p99, ms", "overload", "witness: message p99, ms"],
  ["overload: a quiet user's page of history, p99, ms", "overload", "witness: page p99, ms"],
  ["overload: failed requests", "overload", FAILED],
  ["overload: caused an election", "overload", "election"],
  ["overload: time to recover, s", "overload", "normal again, s"],
  ["one client opens the web app: kB", "costs", "one start: kB"],
  ["one client opens the web app: server CPU, ms", "costs", "one start: server CPU, ms"],
  ["one client reconnects: kB", "costs", "one reconnect: kB"],
  ["one client reconnects: server CPU, ms", "costs", "one reconnect: server CPU, ms"],
];

/** @param {Record<string, {program?: Record<string, number | string>}>} steps */
export function teamTable(steps) {
  const rows = ROWS.map(([label, step, figure]) => {
    const figures = steps[step]?.program;
    return [label, figures?.failed ? "failed" : figures?.[figure]];
  });
  const wrong = Object.values(steps).flatMap(
    ({ program }) => program?.["lost, duplicated or reordered"] ?? [],
  );
  rows.push(["lost, duplicated or reordered deliveries in the worst step", Math.max(...wrong)]);
  return table(["", "Result"], rows);
}
