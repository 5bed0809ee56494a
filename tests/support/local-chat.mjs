// A cluster of `chatterbox up` and its users, for scripts that put a load on a build of the program.
// Unlike `Team`, it keeps the real password hashing and needs no npm package, because `make dist` uses it.
// Node.js 20 needs --experimental-websocket for it.

import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";

import { newCid } from "./credentials.mjs";

export const PORT = Number(process.env.PORT ?? 1450);
export const GENERAL = 1;
const UNLIMITED = {
  CHATTERBOX_GATEWAY_SENDS_PER_SECOND: "1000000",
  CHATTERBOX_GATEWAY_SENDS_BURST: "1000000",
};

/** Calls `work` with the data directory of a new cluster, which is removed afterwards. */
export async function withCluster(program, work) {
  const data = mkdtempSync(path.join(tmpdir(), "chatterbox-builds-"));
  const options = { env: { ...process.env, ...UNLIMITED }, stdio: ["ignore", "ignore", "inherit"] };
  try {
    execFileSync(program, ["up", "--data", data, "--port", String(PORT)], options);
    return await work(data);
  } finally {
    // Not synchronous, so that `fetch` sees its connections close and does not use them for the next cluster.
    await promisify(execFile)(program, ["down", "--data", data], options);
    rmSync(data, { recursive: true });
  }
}

async function call(route, options) {
  const response = await fetch(`http://127.0.0.1:${PORT}/api/v1${route}`, options);
  if (!response.ok) throw new Error(`${route} failed: ${await response.text()}`);
  return response;
}

/**
 * Signs up and connects as the page does. `request` sends a frame and waits for its answer, `tell` sends
 * one that has none, and `http` returns the bytes of a route.
 */
export async function signUp(name, password) {
  const response = await call("/sign-up", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ cid: newCid(), name, password }),
  });
  const [, token] = response.headers.get("set-cookie").match(/chatterbox_session=([^;]*)/);
  const headers = { authorization: `Bearer ${token}` };
  const address = `ws://127.0.0.1:${PORT}/ws?cluster=changes&markers=wait`;
  const socket = new WebSocket(address, { protocols: ["chatterbox.v1.json"], headers });
  const waiting = new Map();
  const tell = (frame) => socket.send(JSON.stringify(frame));
  const answerTo = (key, frame) => {
    tell(frame);
    const answer = new Promise((resolve, reject) => waiting.set(key, { resolve, reject }));
    return answer.finally(() => waiting.delete(key));
  };
  socket.onmessage = ({ data }) => {
    const frame = JSON.parse(data);
    if (frame.t === "err") waiting.get(frame.ref)?.reject(new Error(data));
    if (["live", "ack", "done"].includes(frame.t)) waiting.get(frame.cid ?? "live")?.resolve(frame);
  };
  socket.onclose = ({ code, reason }) => {
    for (const { reject } of waiting.values()) reject(new Error(`the socket closed: ${code} ${reason}`));
  };
  await new Promise((resolve, reject) => Object.assign(socket, { onopen: resolve, onerror: reject }));
  await answerTo("live", { t: "start", useq: 0, min_slot: 0, rooms: {} });
  return {
    tell,
    request: (frame, cid = newCid()) => answerTo(cid, { ...frame, cid }),
    http: async (route, options) =>
      Buffer.from(await (await call(route, { ...options, headers })).arrayBuffer()),
  };
}
