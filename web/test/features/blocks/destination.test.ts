// A bot's link shows the host that it really leads to.

import assert from "node:assert/strict";
import test from "node:test";

import { destinationOf } from "../../../src/features/blocks/destination.ts";

test("shows the host with its port, and look-alike letters as Punycode", () => {
  assert.deepEqual(destinationOf("HTTPS://CI.example.org:8443/run?id=7"), {
    address: "https://ci.example.org:8443/run?id=7",
    host: "ci.example.org:8443",
  });
  assert.match(destinationOf("https://b\u0430nk.example/")?.host ?? "", /^xn--/);
});

test("makes no link of other schemes, relative addresses, or a name before the host", () => {
  const refused = [
    "javascript:void(0)",
    "mailto:a@b.example",
    "/api/v1/me",
    "https://a.example@b.example",
    "",
  ];
  for (const url of [...refused, undefined]) assert.equal(destinationOf(url), undefined, url);
});
