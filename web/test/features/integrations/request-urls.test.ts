import assert from "node:assert/strict";
import test from "node:test";

import {
  requestUrls,
  toFields,
  toUrls,
  withSeparate,
} from "../../../src/features/integrations/request-urls.ts";

const [A, B] = ["https://bot.example.org/a", "https://bot.example.org/b"];
const NONE = { command_urls: {}, redirects: [] };
const SINGLE = { ...NONE, events: A, interactions: A, commands: A };

test("one URL serves events, interactions and commands", () => {
  assert.deepEqual(toUrls({ ...toFields(), events: ` ${A} ` }), SINGLE);
  assert.equal(toFields(SINGLE).isSeparate, false);
});

test("saving an unchanged form keeps every URL", () => {
  for (const urls of [
    { ...NONE, events: A },
    { ...NONE, commands: A, server: B },
    { ...SINGLE, options: B },
    { ...SINGLE, command_urls: { deploy: B } },
    { ...NONE, redirects: [A, B] },
  ])
    assert.deepEqual(toUrls(toFields(urls)), urls);
});

test("switching between one URL and separate URLs keeps the first URL", () => {
  assert.deepEqual(toUrls(withSeparate(toFields(SINGLE), true)), SINGLE);
  assert.deepEqual(
    toUrls(withSeparate(toFields({ commands: A, command_urls: { deploy: B } }), false)),
    SINGLE,
  );
});

test("redirect URLs alone leave a bot in Socket Mode", () => {
  assert.deepEqual(requestUrls({ redirects: [A], server: B }), []);
  assert.deepEqual(requestUrls({ command_urls: { deploy: B } }), [B]);
});
