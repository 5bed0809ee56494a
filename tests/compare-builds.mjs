// Compares the CPU time that a message costs two builds of the program, in alternating rounds:
//
//   node --experimental-websocket tests/compare-builds.mjs target/release/chatterbox target/quick/chatterbox
//
// Each round starts three replicas as `make up` does. One user sends over a WebSocket, and the time of all
// services counts until they have indexed the messages. Linux only.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { GENERAL, signUp, withCluster } from "./support/local-chat.mjs";

const ROUNDS = Number(process.env.ROUNDS ?? 3);
const LOADS = [
  { inFlight: 1, messages: 1_500 },
  { inFlight: 16, messages: 6_000 },
];
const TEXT = "Team chat that never loses, duplicates or reorders a message. ".repeat(2);
const MICROSECONDS_PER_TICK = 1e6 / Number(execFileSync("getconf", ["CLK_TCK"]));

function cpuMicroseconds(data) {
  const { supervisor } = JSON.parse(readFileSync(path.join(data, "cluster.json"), "utf8"));
  const services = execFileSync("pgrep", ["-P", String(supervisor)], { encoding: "utf8" });
  let ticks = 0;
  for (const pid of services.trim().split("\n")) {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    // utime and stime, as in proc(5).
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * MICROSECONDS_PER_TICK;
}

/** The CPU time per message under each load. */
async function measure(data) {
  const user = await signUp("Sender");
  const costs = [];
  for (const { inFlight, messages } of LOADS) {
    const before = cpuMicroseconds(data);
    const sender = async () => {
      for (let sent = 0; sent < messages / inFlight; sent += 1) {
        await user.request({ t: "send", room: GENERAL, body: TEXT });
      }
    };
    await Promise.all(Array.from({ length: inFlight }, sender));
    // The search index follows the state with a delay, and a search makes one replica catch up.
    await user.http("/search?q=message");
    await sleep(1_500);
    costs.push((cpuMicroseconds(data) - before) / messages);
  }
  return costs;
}

const programs = process.argv.slice(2);
if (programs.length < 2) throw new Error("name two programs or more; the first is the one to compare with");
const rounds = [];
while (rounds.length < ROUNDS) {
  const round = [];
  for (const program of programs) round.push(await withCluster(program, measure));
  rounds.push(round);
}
const median = (program, load) =>
  rounds.map((round) => round[program][load]).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)];
programs.forEach((program, index) => {
  const cells = LOADS.map(({ inFlight }, load) => {
    const ratio = median(index, load) / median(0, load);
    return `${inFlight} in flight: ${Math.round(median(index, load))} µs (${ratio.toFixed(2)} times)`;
  });
  console.log(`${program}  ${cells.join(", ")}`);
});
