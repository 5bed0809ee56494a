// The gateway's log tells the operator about a problem once, however many requests run into it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";

const { cluster, owner } = await Team.start({ env: { CHATTERBOX_GATEWAY_PUBLIC_URL: "chat.example.org" } });

/** Waits until the gateway has logged the text, and returns all lines that contain it. */
function logged(text) {
  return until(text, async () => {
    const log = await cluster.ctl("logs", "g1", "--lines", "1000");
    const lines = log.split("\n").filter((line) => line.includes(text));
    return lines.length > 0 && lines;
  });
}

test("starts with an unusable public_url, and names it in a warning", async () => {
  const [line] = await logged("public_url is ignored");
  assert.match(line, /public_url\W+chat\.example\.org/);
});

test("warns once about many failed reads", async () => {
  await cluster.pauseRestarts();
  await cluster.kill("r1");
  const replies = await Promise.all(Array.from({ length: 10 }, () => owner.send("GET", "/rooms")));
  for (const { status } of replies) assert.ok(status >= 500, `status ${status}`);
  assert.equal((await logged("no replica responded to a read")).length, 1);
});
