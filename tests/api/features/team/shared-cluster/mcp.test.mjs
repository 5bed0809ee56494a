// The Model Context Protocol over plain HTTP: who is admitted, and the rules of the transport. The official
// SDKs try the tools in tests/api/bots.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, column } from "../../src/checks.mjs";
import { bodies, createToken } from "../../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

const VERSION = "mcp-protocol-version";
const NEWEST = "2026-07-28";

const request = (method, params) => ({ jsonrpc: "2.0", id: 7, method, params });
const call = (name, args) => request("tools/call", { name, arguments: args });
const post = (client, message, headers) => client.http("POST", "/mcp", message, { headers });
const PING = request("ping", {});

test("admits only access tokens in the header and from no other website", async () => {
  const { url } = team.cluster;
  const ann = await team.signUp();
  const assistant = await createToken(team, ann, "read");
  const withCookie = { origin: url, cookie: `chatterbox_session=${assistant.token}` };
  assert.equal((await fetch(`${url}/api/v1/me`, { headers: withCookie })).status, 200);
  const device = await team.withToken(ann.cookies.get("chatterbox_session"));
  for (const credentials of [{}, { authorization: `Bearer ${"x".repeat(43)}` }, withCookie, device.headers]) {
    const headers = { "content-type": "application/json", ...credentials };
    const response = await fetch(`${url}/mcp`, { method: "POST", headers, body: JSON.stringify(PING) });
    assert.deepEqual([response.status, response.headers.get("www-authenticate")], [401, "Bearer"]);
  }
  for (const [origin, status] of [
    [url, 200],
    ["https://elsewhere.example", 403],
    ["null", 403],
  ])
    assert.equal((await post(assistant, PING, { origin })).status, status, origin);
  for (const method of ["GET", "DELETE"]) {
    const { status, headers } = await assistant.http(method, "/mcp");
    assert.deepEqual([status, headers.allow], [405, "POST"]);
  }
});

test("negotiates a revision and rejects malformed messages", async () => {
  const { admin, room } = await adminWithRoom();
  const assistant = await createToken(team, admin, "write");
  for (const [protocolVersion, agreed] of [
    ["2025-06-18", "2025-06-18"],
    ["2024-11-05", "2025-11-25"],
    [NEWEST, "2025-11-25"],
  ]) {
    const { body } = await post(assistant, request("initialize", { protocolVersion }));
    assert.equal(body.result.protocolVersion, agreed);
  }
  const unknown = await post(assistant, PING, { [VERSION]: "1999-01-01" });
  assert.deepEqual([unknown.status, unknown.code], [400, -32022]);
  assert.equal(unknown.body.error.data.supported[0], NEWEST);

  const changed = (fields) => JSON.stringify({ ...PING, ...fields });
  for (const [text, ...expected] of [
    ["{", 400, -32700, null],
    [JSON.stringify([PING]), 400, -32600, null],
    [changed({ id: null }), 400, -32600, null],
    [changed({ jsonrpc: "1.0" }), 400, -32600, 7],
    [changed({ method: 1 }), 400, -32600, 7],
    [changed({ params: [] }), 400, -32600, 7],
    [changed({ method: "prompts/list" }), 200, -32601, 7],
    [changed({ method: "initialize" }), 200, -32602, 7],
    [changed({ method: "tools/call" }), 200, -32602, 7],
    [JSON.stringify(call("rooms", [])), 200, -32602, 7],
  ]) {
    const { status, code, body } = await post(assistant, Buffer.from(text));
    assert.deepEqual([status, code, body.id ?? null], expected, text);
  }

  const accepted = await post(assistant, {
    ...call("send", { room: room.id, body: "unanswered" }),
    id: undefined,
  });
  assert.deepEqual([accepted.status, accepted.body], [202, ""]);
  assert.deepEqual(await bodies(admin, room), []);
});

test("compares headers and body in the revision without a handshake", async () => {
  const assistant = await createToken(team, await team.signUp(), "read");
  const ask = (method, params, [version, inHeader, name]) =>
    post(assistant, request(method, params), {
      [VERSION]: version,
      "mcp-method": inHeader,
      "mcp-name": name,
    });
  const params = {
    _meta: {
      "io.modelcontextprotocol/protocolVersion": NEWEST,
      "io.modelcontextprotocol/clientCapabilities": {},
    },
    name: "rooms",
  };
  const { result } = (await ask("tools/list", params, [NEWEST, "tools/list", ""])).body;
  assertFields(result, { resultType: "complete", cacheScope: "private" });
  assert.deepEqual(column(result.tools, "name"), ["search", "rooms", "history", "thread", "unread", "news"]);

  for (const [method, sent, headers, ...expected] of [
    ["tools/call", params, [NEWEST, "tools/call", "rooms"], 200, undefined],
    ["tools/call", params, [NEWEST, "tools/call", "=?base64?cm9vbXM=?="], 200, undefined],
    ["tools/call", params, [NEWEST, "tools/call", "search"], 400, -32020],
    ["tools/call", params, [NEWEST, "tools/list", "rooms"], 400, -32020],
    ["tools/call", params, ["2025-11-25", "tools/call", "rooms"], 400, -32020],
    ["tools/list", {}, [NEWEST, "tools/list", ""], 400, -32602],
    ["prompts/list", params, [NEWEST, "prompts/list", ""], 404, -32601],
  ]) {
    const { status, code } = await ask(method, sent, headers);
    assert.deepEqual([status, code], expected, `${method} with ${headers}`);
  }
});
