// Compares the CPU time that a message costs two builds of the program, in alternating rounds:
//
//   node --experimental-websocket tests/compare-builds.mjs target/release/chatterbox target/quick/chatterbox
//
// Each round starts three replicas as `make up` does. One user sends over a WebSocket, and the time of all
// services counts until they have indexed the messages. Linux only.

import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const PORT = Number(process.env.PORT ?? 1450);
const ROUNDS = Number(process.env.ROUNDS ?? 3);
const LOADS = [
  { inFlight: 1, messages: 1_500 },
  { inFlight: 16, messages: 6_000 },
];
const TEXT = "Team chat that never loses, duplicates or reorders a message. ".repeat(2);
const MICROSECONDS_PER_TICK = 1e6 / Number(execFileSync("getconf", ["CLK_TCK"]));

/** A UUID of version 7, which the gateway requires. */
function newCid() {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}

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

/** Signs up, and returns a function that sends a message and waits for its acknowledgement. */
async function connect() {
  const response = await fetch(`http://127.0.0.1:${PORT}/api/v1/sign-up`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ cid: newCid(), name: "Sender" }),
  });
  if (!response.ok) throw new Error(`the sign-up failed: ${await response.text()}`);
  const [, token] = response.headers.get("set-cookie").match(/chatterbox_session=([^;]*)/);
  const headers = { authorization: `Bearer ${token}` };
  const socket = new WebSocket(`ws://127.0.0.1:${PORT}/ws`, { protocols: ["chatterbox.v1.json"], headers });
  const waiting = new Map();
  const request = (key, frame) =>
    new Promise((resolve, reject) => {
      waiting.set(key, { resolve, reject });
      socket.send(JSON.stringify(frame));
    });
  socket.onmessage = ({ data }) => {
    const frame = JSON.parse(data);
    if (frame.t === "err") waiting.get(frame.ref)?.reject(new Error(data));
    if (frame.t === "live" || frame.t === "ack") waiting.get(frame.cid ?? "live")?.resolve();
  };
  await new Promise((resolve, reject) => Object.assign(socket, { onopen: resolve, onerror: reject }));
  await request("live", { t: "start", useq: 0, min_slot: 0, rooms: {} });
  return (cid) => request(cid, { t: "send", cid, room: 1, body: TEXT });
}

/** The CPU time per message under each load. */
async function measure(program) {
  const data = mkdtempSync(path.join(tmpdir(), "chatterbox-builds-"));
  const unlimited = {
    CHATTERBOX_GATEWAY_SENDS_PER_SECOND: "1000000",
    CHATTERBOX_GATEWAY_SENDS_BURST: "1000000",
  };
  const options = { env: { ...process.env, ...unlimited }, stdio: ["ignore", "ignore", "inherit"] };
  try {
    execFileSync(program, ["up", "--data", data, "--port", String(PORT)], options);
    const send = await connect();
    const costs = [];
    for (const { inFlight, messages } of LOADS) {
      const before = cpuMicroseconds(data);
      const sender = async () => {
        for (let sent = 0; sent < messages / inFlight; sent += 1) await send(newCid());
      };
      await Promise.all(Array.from({ length: inFlight }, sender));
      // The search index follows the state with a delay.
      await sleep(1_500);
      costs.push((cpuMicroseconds(data) - before) / messages);
    }
    return costs;
  } finally {
    execFileSync(program, ["down", "--data", data], options);
    rmSync(data, { recursive: true });
  }
}

const programs = process.argv.slice(2);
if (programs.length < 2) throw new Error("name two programs or more; the first is the one to compare with");
const rounds = [];
while (rounds.length < ROUNDS) {
  const round = [];
  for (const program of programs) round.push(await measure(program));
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
