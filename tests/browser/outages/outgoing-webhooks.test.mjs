// No message for an outgoing webhook is lost, and none is answered twice, although gateways and the leader die.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Program } from "../../support/servers/program.mjs";
import { setUp } from "../src/setup.mjs";

const SECRET = "a secret of the team";
const program = await Program.start(SECRET);
after(() => program.stop());
const { cluster, users } = await setUp({
  cluster: { replicas: 3, gateways: 2, env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1" } },
  users: ["ann"],
});
const [ann] = users;

test("sends each message, whatever dies", async () => {
  const status = await ann.page.evaluate(
    async ([url, secret]) => {
      const body = { cid: "019aaf3e-6b7c-7a00-8000-000000000001", name: "CI", url, secret, room: 1 };
      const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
      return (await fetch("api/v1/outgoing-hooks", request)).status;
    },
    [program.url, SECRET],
  );
  assert.equal(status, 201);
  const sent = Array.from({ length: 30 }, (_, number) => `message ${number}`);
  program.defaultAnswer = ({ text }) => ({ body: JSON.stringify({ text: `Done: ${text}` }) });
  const victims = ["gateway-1", await cluster.leader(), "gateway-2"];
  for (const [number, text] of sent.entries()) {
    await ann.send(text);
    if (number % 10 === 4) await cluster.kill(victims.shift());
  }
  const received = new Map();
  while (received.size < sent.length) {
    const { post_id, text } = await program.next();
    received.set(post_id, text);
  }
  assert.deepEqual([...received.values()], sent);
  // A message that was sent twice has one answer. Messages are delivered in order, so a second answer
  // would arrive before the answer to this message.
  await ann.send("the last message");
  const answers = () =>
    ann.page.evaluate(async () => {
      const { events } = await (await fetch("api/v1/rooms/1/events?limit=200")).json();
      return events.filter(({ shown_name }) => shown_name === "CI").map(({ body }) => body);
    });
  await ann.sees("Done: the last message", 60_000);
  const expected = [...sent, "the last message"].map((text) => `Done: ${text}`);
  await expect.poll(answers).toEqual(expected);
});
