// A bot that replies "pong" to the message "ping" in all its rooms: bots.md.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const RETRY_MS = 1000;
/** From this close code on, connecting again does not help. */
const FINAL_CLOSE_CODE = 4500;

const url = (process.env.CHATTERBOX_URL ?? "http://localhost:1050").replace(/\/$/, "");
const token = process.env.CHATTERBOX_TOKEN;
if (!token) throw new Error("Set CHATTERBOX_TOKEN to the bot's token.");
const headers = { Authorization: `Bearer ${token}` };

/** The `seq` of the last event that was handled, by room. A new connection resumes from there. */
let handled = {};
/** The cluster and its restore generation, within which a `seq` keeps its meaning. */
let generation;

/** A UUIDv7: the time in milliseconds, followed by random digits. */
function newCid() {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}

/** Every attempt has the same `cid`, so the reply appears once, however many are needed. */
async function reply(room, seq, body) {
  const request = {
    method: "POST",
    headers: { ...headers, "Content-Type": "application/json" },
    body: JSON.stringify({ cid: newCid(), body, reply_to: seq }),
  };
  for (;;) {
    const response = await fetch(`${url}/api/v1/rooms/${room}/messages`, request).catch(() => undefined);
    if (response !== undefined && response.status < 429) {
      if (!response.ok) console.error("cannot reply:", await response.text());
      return;
    }
    await sleep(RETRY_MS);
  }
}

function connect() {
  const socket = new WebSocket(`${url.replace(/^http/, "ws")}/ws`, {
    protocols: ["chatterbox.v1.json"],
    headers,
  });
  const send = (frame) => socket.send(JSON.stringify(frame));
  socket.onmessage = ({ data }) => {
    const frame = JSON.parse(data);
    if (frame.t === "hello") {
      if (generation !== `${frame.cluster} ${frame.epoch}`) handled = {};
      generation = `${frame.cluster} ${frame.epoch}`;
      send({ t: "start", useq: 0, min_slot: 0, rooms: handled });
    } else if (frame.t === "ready") {
      // A room that is new to the bot replays its latest messages, which need no reply.
      for (const room of frame.rooms) handled[room.id] ??= room.head;
      console.log(`Connected as ${frame.user.name}`);
    } else if (frame.t === "uev" && frame.joined) {
      handled[frame.joined.id] ??= frame.joined.head;
    } else if (frame.t === "lag") {
      send({ t: "resume", rooms: handled });
    } else if (frame.t === "ev" && frame.ev.seq > handled[frame.room]) {
      const { seq, kind, body, reply_to } = frame.ev;
      handled[frame.room] = seq;
      if (kind === "message" && body.toLowerCase() === "ping") reply(frame.room, reply_to ?? seq, "pong");
    }
  };
  // Some versions of Node.js report a failed connection by `error` alone, others by `close` as well.
  const ended = new Promise((resolve) => {
    socket.onclose = resolve;
    socket.onerror = resolve;
  });
  return ended;
}

for (;;) {
  const { code, reason } = await connect();
  if (code >= FINAL_CLOSE_CODE) throw new Error(`The server closed the connection: ${code} ${reason}`);
  console.error(`no connection to ${url}, will retry`);
  await sleep(RETRY_MS);
}
