import assert from "node:assert/strict";
import { test } from "node:test";

import { parseLink } from "../../../src/features/bot-installation/link.ts";

const linkOf = (query: string): string =>
  btoa(query).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

test("an OAuth link keeps its state and drops unknown parameters", () => {
  assert.deepEqual(parseLink(linkOf("client_id=7&scope=a,b&user_scope=&team=T1&state=%C3%A4%26???~~~")), {
    query: { client_id: "7", scope: "a,b", redirect_uri: "", state: "ä&???~~~" },
    wantsUserToken: false,
  });
  assert.equal(parseLink(linkOf("user_scope=chat:write")).wantsUserToken, true);
});

test("a damaged OAuth link names no bot", () => {
  assert.equal(parseLink("x").query.client_id, "");
});
