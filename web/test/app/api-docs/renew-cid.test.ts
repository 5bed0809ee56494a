import assert from "node:assert/strict";
import { test } from "node:test";

import { renewCid } from "../../../src/app/api-docs/renew-cid.ts";

test("changes a cid that was sent before", () => {
  const renew = renewCid(() => "new");
  assert.equal(renew('{"cid": "a"}'), '{"cid": "a"}');
  assert.equal(renew('{"cid": "a", "body": "again"}'), '{"cid": "new", "body": "again"}');
  assert.equal(renew('{"cid": "b"}'), '{"cid": "b"}');
  assert.equal(renew("text"), "text");
  assert.equal(renew(undefined), undefined);
});
