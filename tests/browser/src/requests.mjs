// Many requests over a socket of their own: much faster than through the elements of the page.

import assert from "node:assert/strict";

import { Client } from "../../support/client.mjs";
import { newCid } from "../../support/credentials.mjs";

/**
 * Sends the frames in order and waits for their answers. `room` may be the name of a room.
 * `in_flight`: how many requests wait for an answer at once.
 */
export async function request({ page }, frames, in_flight = 1) {
  const client = new Client(new URL(page.url()).origin, { query: "" });
  for (const { name, value } of await page.context().cookies(`${client.url}/ws`)) client.cookies.set(name, value);
  const socket = await client.connect();
  try {
    assert.ok(!socket.isClosed, "the gateway closed the socket");
    const ready = await socket.find(({ t }) => t === "ready");
    const rooms = new Map(ready.rooms.map(({ id, name }) => [name, id]));
    socket.stopRecording();
    // The error for a malformed frame names no request.
    const error = socket.find(({ t }) => t === "err");
    const unsent = frames.values();
    const sendInTurn = async () => {
      for (const { room, ...frame } of unsent) {
        const asked = socket.ask({ ...frame, cid: newCid(), ...(room && { room: rooms.get(room) ?? room }) });
        const reply = await Promise.race([asked, error]);
        assert.ok(reply, "the gateway closed the socket");
        assert.ok(reply.t !== "err", JSON.stringify(reply));
      }
    };
    await Promise.all(Array.from({ length: in_flight }, sendInTurn));
  } finally {
    await socket.close();
  }
}

/** Sends one message after the other; with `in_flight`, only roughly in this order. */
export function sendAll(person, room, texts, in_flight = 1) {
  return request(person, texts.map((body) => ({ t: "send", room, body })), in_flight);
}

/** `line 1.`, `line 2.` and so on. */
export function numbered(text, count, { from = 1, end = "" } = {}) {
  return Array.from({ length: count }, (_, index) => `${text} ${from + index}${end}`);
}
