// The libraries that integrators use, from npm, against the cluster: Slack's client for webhooks and
// the client of tus.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { createRequire } from "node:module";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { IncomingWebhook } from "@slack/webhook";
import { Upload } from "tus-js-client";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["ann"] });
const [ann] = users;

await ann.id("open-hooks").click();
await ann.id("hook-name").fill("Builds");
await ann.id("hook-create").click();
const webhook = new IncomingWebhook(await ann.id("hook-address").inputValue());
await ann.page.keyboard.press("Escape");

const api = `${cluster.url}/api/v1`;
const session = (await ann.context.cookies()).find(({ name }) => name === "chatterbox_session");
const headers = { Authorization: `Bearer ${session.value}` };

/** The stored texts in `general` that begin with a word, the oldest first. */
async function texts(word) {
  const { events } = await (await fetch(`${api}/rooms/1/events?limit=200`, { headers })).json();
  return events.map(({ body }) => body).filter((body) => body?.startsWith(word));
}

test("gives each name of an emoji the same meaning in the page and in webhooks", async () => {
  const page = createRequire(new URL("../../../web/package.json", import.meta.url));
  const { gemoji } = await import(pathToFileURL(page.resolve("gemoji")));
  // Where the two tables disagree, Slack's meaning applies.
  const inSlack = {
    bride_with_veil: "👰",
    email: "✉️",
    guardsman: "💂",
    man_with_turban: "👳",
    ok_woman: "🙆",
    satellite: "🛰️",
    snowman: "☃️",
    umbrella: "☂️",
  };
  const named = gemoji.flatMap(({ emoji, names }) => names.map((name) => [name, inSlack[name] ?? emoji]));
  // Two that only Slack has.
  named.push(["robot_face", "🤖"], ["large_green_circle", "🟢"]);
  const perMessage = 400;
  for (let first = 0; first < named.length; first += perMessage) {
    const part = named.slice(first, first + perMessage);
    const word = `part${first} `;
    const text = word + part.map(([name]) => `:${name}:`).join(" ");
    const wanted = word + part.map(([, emoji]) => emoji).join(" ");
    await webhook.send({ text });
    await ann.send(text, { button: true });
    await expect.poll(() => texts(word)).toEqual([wanted, wanted]);
  }
});

test("posts an alert of Slack's client that ends in half an emoji", async () => {
  const { text } = await webhook.send({ text: "Build failed 🔥".slice(0, 14) });
  assert.equal(text, "ok");
  await ann.sees("Build failed \ufffd");
});

test("shows the signs of a text whose formatting is turned off", async () => {
  await webhook.send({ text: "Deleted *tmp* and _old_", mrkdwn: false });
  await ann.sees("Deleted *tmp* and _old_");
});

for (const [how, path, overridePatchMethod] of [
  ["by PATCH", "uploads", false],
  ["by POST, at an endpoint that ends with a slash", "uploads/", true],
]) {
  test(`continues an upload of the tus client ${how}`, async () => {
    const content = randomBytes(300_000);
    const chunkSize = 100_000;
    const options = { endpoint: `${api}/${path}`, headers, chunkSize, overridePatchMethod };
    const uploadUrl = await new Promise((resolve, onError) => {
      const upload = new Upload(content, {
        ...options,
        metadata: { filename: "Größe.bin" },
        onError,
        onChunkComplete: () => upload.abort().then(() => resolve(upload.url), onError),
      });
      upload.start();
    });

    const responses = [];
    await new Promise((onSuccess, onError) => {
      const onAfterResponse = (_, response) => void responses.push(response);
      new Upload(content, { ...options, uploadUrl, onAfterResponse, onSuccess, onError }).start();
    });
    const offsets = responses.map((response) => response.getHeader("Upload-Offset"));
    assert.deepEqual(offsets, ["100000", "200000", "300000"]);
    for (const response of responses) assert.ok(Date.parse(response.getHeader("Upload-Expires")) > 0);
    assert.equal(
      responses[0].getHeader("Upload-Metadata"),
      `filename ${Buffer.from("Größe.bin").toString("base64")}`,
    );

    const file = `${api}/files/${uploadUrl.split("/").at(-1)}`;
    const whole = await fetch(file, { headers: { ...headers, Range: `bytes=-${content.length + 1}` } });
    assert.equal(whole.status, 206);
    assert.ok(content.equals(Buffer.from(await whole.arrayBuffer())));

    const head = { method: "HEAD", headers: { ...headers, "Tus-Resumable": "1.0.0" } };
    assert.equal((await fetch(uploadUrl, head)).status, 200);
    await Upload.terminate(uploadUrl, { headers });
    assert.equal((await fetch(uploadUrl, head)).status, 404);
  });
}
