// Requests to the HTTP API with the session of a user's page.

import assert from "node:assert/strict";

import { newCid } from "../../support/credentials.mjs";

/** `path` follows `/api/v1`. A body gets a `cid`. Returns the parsed response, and fails on an error. */
export async function api({ page }, method, path, body) {
  const response = await page.request.fetch(new URL(`api/v1${path}`, page.url()).href, {
    method,
    headers: { origin: new URL(page.url()).origin },
    data: body && { cid: newCid(), ...body },
  });
  const text = await response.text();
  assert.ok(response.ok(), `${method} ${path}: ${text}`);
  return text === "" ? undefined : JSON.parse(text);
}
