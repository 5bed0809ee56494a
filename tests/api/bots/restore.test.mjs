// A restored cluster uses the numbers of lost events again. Nothing that a program has kept may mean the new ones.

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { eventually } from "../../support/waiting.mjs";
import { actions, button } from "./src/blocks.mjs";
import { botInRoom, startTeam } from "./src/bots.mjs";
import { sendClick } from "./src/conversation.mjs";
import { seqOf } from "./src/ids.mjs";
import { respond } from "./src/slack-client.mjs";

const team = await startTeam();
const { owner, cluster } = team;

async function news(token, input) {
  const response = await fetch(`${cluster.url}/mcp`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
    body: JSON.stringify({
      jsonrpc: "2.0",
      id: 1,
      method: "tools/call",
      params: { name: "news", arguments: input },
    }),
  });
  return (await response.json()).result;
}

test("an event_id, a response_url and a position of MCP from before a restore mean nothing after it", async (t) => {
  const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-backup-"));
  t.after(() => rm(folder, { recursive: true }));
  const backup = path.join(folder, "backup");
  const { bot, room } = await botInRoom(team);
  const before = await bot.connect(t);
  await cluster.ctl("backup", backup);

  const lost = await bot.post(room, "lost", { blocks: [actions(button("go"))] });
  const { payload: event } = await before.envelope("events_api");
  const [{ seq, blocks }] = await owner.messages(room);
  const clicked = sendClick(owner, room, { seq, id: blocks[0].elements[0].id });
  const click = await before.envelope("interactive");
  before.acknowledge(click);
  await clicked;
  const { next } = (await news(bot.token, {})).structuredContent;

  // The second of a message tells it from the lost one. A real restore takes longer than that.
  await Promise.all([cluster.ctl("down"), sleep(1000)]);
  await rm(cluster.data, { recursive: true });
  await cluster.ctl("restore", backup, "--keep-access", "--port", String(cluster.port));
  await cluster.ctl("up", "--port", String(cluster.port));

  const after = await eventually(() => bot.connect(t));
  const { ts } = await bot.post(room, "new");
  assert.equal(seqOf(ts), seqOf(lost.ts));
  const { payload } = await after.envelope("events_api");
  assert.equal(payload.event.text, "new");
  assert.notEqual(payload.event_id, event.event_id);
  const replaced = await respond(click.payload.response_url, { text: "old", replace_original: true });
  assert.deepEqual(replaced, [400, "message_not_found"]);
  assert.match((await news(bot.token, { after: next })).content[0].text, /^after: .*server was restored/);
});
