import assert from "node:assert/strict";
import { test } from "node:test";

import { describe, partsOf } from "../../../src/app/api-docs/description.ts";

test("sends requests to the chat of the page, also below a path", () => {
  const description = {
    servers: [{ url: "/api/v1" }],
    security: [{ token: [] }, { cookie: [] }],
    components: { securitySchemes: { token: {}, cookie: {} } },
  };
  const shown = describe(description, new URL("https://example.org/team/api/v1/"));
  assert.deepEqual(shown.servers, [{ url: "https://example.org/team/api/v1" }]);
  assert.deepEqual(shown.security, [{ token: [] }]);
  assert.deepEqual(Object.keys(shown.components.securitySchemes), ["token"]);
});

test("finds code in a text", () => {
  assert.deepEqual(partsOf("`seq` of a room"), [
    { code: true, text: "seq" },
    { code: false, text: " of a room" },
  ]);
  assert.deepEqual(partsOf("<b>"), [{ code: false, text: "<b>" }]);
  assert.deepEqual(partsOf(""), []);
});
