// Screen readers and notifications get words for every message, also for one without text.

import assert from "node:assert/strict";
import test from "node:test";

import { switchTo } from "../../../src/core/i18n/language.ts";
import { contentOf } from "../../../src/features/message-view/summary.ts";

const PAGE = "https://chat.example/";
Object.assign(globalThis, { location: { href: PAGE } });

test("describes files, forwards and dividers", async () => {
  await switchTo("en");
  const files = [{ name: "plan.pdf" }, { name: "logo.png" }];
  assert.equal(contentOf({ body: "", files: files.slice(1) }), "File: logo.png");
  assert.equal(contentOf({ body: "**Both** drafts", files }), "Both drafts. 2 files: plan.pdf, logo.png");
  assert.equal(contentOf({ body: `${PAGE}#/rooms/1/7` }), "Forwarded message");
  assert.equal(contentOf({ body: "---" }), "---");
});
