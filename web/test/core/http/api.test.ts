import assert from "node:assert/strict";
import { test } from "node:test";

import { get, request } from "../../../src/core/http/api.ts";

test("retries a read once, and only if the gateway is overloaded", async (t) => {
  const codes = ["overloaded", undefined, "overloaded", "overloaded", "no_quorum"];
  t.mock.method(Math, "random", () => 0);
  t.mock.method(globalThis, "fetch", async () => {
    const code = codes.shift();
    return Response.json(code ? { error: { code, temporary: true, retry_ms: 1 } } : "loaded");
  });
  assert.equal(await get("path"), "loaded");
  await assert.rejects(get("path"), { code: "overloaded" });
  await assert.rejects(get("path"), { code: "no_quorum" });
});

test("repeats a write after a short pause for the rate limit, but reports a long one", async (t) => {
  const pauses = [1, 1, undefined, 60_000, ...Array<number>(11).fill(1)];
  t.mock.method(globalThis, "fetch", async () => {
    const retry_ms = pauses.shift();
    return Response.json(retry_ms ? { error: { code: "rate_limited", temporary: true, retry_ms } } : "saved");
  });
  const write = () => request("path", { method: "PUT" });
  assert.equal(await write(), "saved");
  await assert.rejects(write(), { code: "rate_limited" });
  await assert.rejects(write(), { code: "rate_limited" });
  assert.equal(pauses.length, 1);
});
