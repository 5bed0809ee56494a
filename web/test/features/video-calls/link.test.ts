// The link of a call, and which messages count as one.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { callIn, callLink, callMessage, randomCallName } from "../../../src/features/video-calls/link.ts";
import { inlines } from "../../../src/core/markdown/inline.ts";

const JITSI = "https://meet.example.org";
const LINKS = [
  [JITSI, "https://meet.example.org/abc"],
  ["https://Meet.Example.org:443/", "https://meet.example.org/abc"],
  ["https://example.org/jitsi/?lang=de#config.x=true", "https://example.org/jitsi/abc?lang=de#config.x=true"],
  ["https://example.org/join?id={room}&title={room}", "https://example.org/join?id=abc&title=abc"],
  ["https://{room}.example.org", "https://abc.example.org/"],
  ["https://example.org/{room}-call", "https://example.org/abc-call"],
  ["https://example.org/büro", "https://example.org/b%C3%BCro/abc"],
  ['https://example.org#buttons=["chat"]', "https://example.org/abc#buttons=%5B%22chat%22%5D"],
  ["https://example.org/{room}?say=*hi*!", "https://example.org/abc?say=%2Ahi%2A%21"],
] as const;

test("puts the name in place of the placeholder, or at the end of the path", () => {
  for (const [address, link] of LINKS) assert.equal(callLink(address, "abc"), link);
  assert.equal(callLink("https://", "abc"), undefined);
  assert.equal(callLink("javascript:{room}", "abc"), undefined);
});

test("writes a message whose whole link is clickable without the card", () => {
  for (const [, link] of LINKS) {
    const links = inlines(callMessage("Call started", link)).filter((part) => part.kind === "link");
    assert.deepEqual(
      links.map(({ address }) => address),
      [link],
    );
  }
});

test("recognises a call in each language, and its link alone", () => {
  for (const [address, link] of LINKS)
    for (const body of [callMessage("Call started", link), callMessage("Anruf gestartet", link), link])
      assert.equal(callIn(body, address), link, body);
});

test("takes no other address and no other words for a call", () => {
  const others = [
    "https://meet.example.org.other.example/abc",
    "https://meet.example.org@other.example/abc",
    "https://meet.example.org:8443/abc",
    "http://meet.example.org/abc",
    "https://meet.example.org/",
    "https://meet.example.org/abc?next=https://other.example",
    "https://meet.example.org/abc is cancelled",
    "https://meet.example.org/abc\n",
    "[https://meet.example.org/abc](https://other.example)",
  ];
  for (const link of others) assert.equal(callIn(callMessage("Call started", link), JITSI), undefined, link);
  assert.equal(callIn(`Don't join: ${JITSI}/abc`, JITSI), undefined);
  assert.equal(callIn("https://example.org/jitsi/../admin", "https://example.org/jitsi"), undefined);
  assert.equal(callIn("https://other.example/.example.org/", "https://{room}.example.org"), undefined);
});

test("makes names of 120 random bits", () => {
  const names = Array.from({ length: 200 }, () => randomCallName(randomBytes));
  for (const name of names) assert.match(name, /^[a-z0-9]{24}$/);
  assert.equal(new Set(names).size, names.length);
  assert.equal(new Set(names.join("")).size, 32);
});
