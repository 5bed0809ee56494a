// Read markers take no slot of their own while messages are being sent.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WebSocket } from "ws";

import { newCid } from "../../../../support/credentials.mjs";
import { Socket } from "../../../../support/socket.mjs";
import { call, soon } from "../src/checks.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

/** Opens a socket whose markers may wait, as the web app does. */
async function connect(scene, { url, headers }) {
  const socket = new Socket(new WebSocket(`${url}/ws?markers=wait`, "chatterbox.v1.json", { headers }));
  scene.onEnd(() => socket.close());
  await socket.find((frame) => frame.t === "hello");
  socket.send({ t: "start", useq: 0, min_slot: 0, rooms: {} });
  await socket.find((frame) => frame.t === "live" && frame.room === scene.room.id);
  return socket;
}

test("commits read markers in the slot of the next message", async (t) => {
  const scene = await Scene.on(t, team);
  const room = scene.room.id;
  const readers = [];
  for (const name of ["Ann", "Ben", "Cy"]) readers.push(await connect(scene, await scene.member(name)));
  // On a busy machine, the markers' delay can end before the message is sent.
  await soon(async () => {
    const seq = await scene.post("first");
    const cids = readers.map(newCid);
    for (const [index, reader] of readers.entries()) {
      await reader.find((frame) => frame.t === "ev" && frame.room === room && frame.ev.seq === seq);
      reader.send({ t: "read", cid: cids[index], room, seq });
      await reader.ping();
    }
    const { slot } = await call(team.owner, 201, `POST /rooms/${room}/messages`, { body: "second" });
    for (const [index, reader] of readers.entries()) {
      const done = await reader.find((frame) => frame.t === "done" && frame.cid === cids[index]);
      assert.equal(done.slot, slot);
    }
  });
});
