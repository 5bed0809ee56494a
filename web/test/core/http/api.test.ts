import assert from "node:assert/strict";
import { test } from "node:test";

import { get } from "../../../src/core/http/api.ts";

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
