import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";

import { confirmation, request, withBody } from "../../../src/core/http/api.ts";
import { withNewCid } from "../../../src/features/sign-in/new-cid.ts";
import { RequestCancelled } from "../../../src/core/sync/requests.ts";

/** Starts a server that answers with these errors, and then with success. It keeps the bodies that it gets. */
async function serve(t: TestContext, ...codes: string[]) {
  const bodies: string[] = [];
  const server = createServer(async (incoming, response) => {
    const code = codes[bodies.length];
    bodies.push(await text(incoming));
    response.setHeader("connection", "close");
    response.end(
      JSON.stringify(code ? { error: { code, message: code, temporary: false } } : { done: true }),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  confirmation.ask = async (refused) => withNewCid(refused, "new");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, bodies };
}

test("repeats a refused request with a new cid, and changes nothing else", async (t) => {
  const { url, bodies } = await serve(t, "confirmation_needed");
  const body = { name: '"cid":"old"', cid: "old", inner: { cid: "old" } };
  assert.deepEqual(await request(url, withBody("POST", body)), { done: true });
  assert.deepEqual(bodies, [JSON.stringify(body), JSON.stringify({ ...body, cid: "new" })]);
});

test("a retry by the caller has the new cid too", async (t) => {
  const { url, bodies } = await serve(t, "confirmation_needed", "internal");
  const init = withBody("POST", { cid: "old" });
  await assert.rejects(request(url, init), { code: "internal" });
  await request(url, init);
  assert.equal(bodies.at(-1), '{"cid":"new"}');
});

test("adds no cid to a request without one", () => {
  for (const init of [{ method: "DELETE" }, withBody("POST", { purpose: "link" })])
    assert.deepEqual(withNewCid(init, "new"), init);
});

test("asks once, and reports a second refusal", async (t) => {
  const { url, bodies } = await serve(t, "confirmation_needed", "confirmation_needed");
  await assert.rejects(request(url, { method: "DELETE" }), { code: "confirmation_needed" });
  assert.equal(bodies.length, 2);
});

test("sends nothing more after another error, or if the user declines", async (t) => {
  const { url, bodies } = await serve(t, "forbidden", "confirmation_needed");
  await assert.rejects(request(url, { method: "DELETE" }), { code: "forbidden" });
  confirmation.ask = () => Promise.reject(new RequestCancelled());
  await assert.rejects(request(url, { method: "DELETE" }), RequestCancelled);
  assert.equal(bodies.length, 2);
});
