// Read markers take no slot of their own while messages are being sent.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../../../support/credentials.mjs";
import { expectStatus, soon } from "../../src/checks.mjs";
import { connect } from "../../src/steps.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

test("commits read markers in the slot of the next message", async (t) => {
  const scene = await Scene.on(t, team);
  const room = scene.room.id;
  const readers = [];
  for (const name of ["Ann", "Ben", "Cy"]) readers.push(await connect(t, await scene.member(name)));
  // On a busy machine, the markers' delay can end before the message is sent.
  await soon(async () => {
    const seq = await scene.post("first");
    const cids = readers.map(newCid);
    for (const [index, reader] of readers.entries()) {
      await reader.find((frame) => frame.t === "ev" && frame.room === room && frame.ev.seq === seq);
      reader.send({ t: "read", cid: cids[index], room, seq });
      await reader.ping();
    }
    const { slot } = await expectStatus(team.owner, 201, `POST /rooms/${room}/messages`, { body: "second" });
    for (const [index, reader] of readers.entries()) {
      const done = await reader.find((frame) => frame.t === "done" && frame.cid === cids[index]);
      assert.equal(done.slot, slot);
    }
  });
});
