// Only links to messages of this very chat get a card.

import assert from "node:assert/strict";
import { test } from "node:test";

import { messageLinks } from "../../../src/features/link-previews/message-links.ts";

const CHAT = "https://example.org/chat/";
const found = (text: string) =>
  messageLinks(text, `${CHAT}#/rooms/1`).map(({ room, seq }) => `${room}/${seq}`);

test("finds links to messages, threads and replies in every kind of text", () => {
  assert.deepEqual(found(`See ${CHAT}#/rooms/2/7.`), ["2/7"]);
  assert.deepEqual(found(`> **[this](${CHAT}#/rooms/2/threads/7)**`), ["2/7"]);
  assert.deepEqual(found(`- a\n- ${CHAT}#/rooms/2/threads/7/19`), ["2/19"]);
  assert.deepEqual(found(`| a | b |\n|---|---|\n| c | ${CHAT}#/rooms/2/7 |`), ["2/7"]);
});

test("ignores code, rooms, other chats and impossible numbers", () => {
  for (const text of [
    `\`${CHAT}#/rooms/2/7\``,
    `\`\`\`\n${CHAT}#/rooms/2/7\n\`\`\``,
    `${CHAT}#/rooms/2`,
    `${CHAT}#/rooms/2/0`,
    `${CHAT}#/rooms/2/${"9".repeat(30)}`,
    "https://example.org/other/#/rooms/2/7",
    "https://example.org.example.com/chat/#/rooms/2/7",
    "ann@example.org",
  ])
    assert.deepEqual(found(text), [], text);
});

test("takes each message once, and only the first three", () => {
  const text = ["1", "threads/1", "2", "3", "4"].map((end) => `${CHAT}#/rooms/5/${end}`).join(" ");
  assert.deepEqual(found(text), ["5/1", "5/2", "5/3"]);
});
