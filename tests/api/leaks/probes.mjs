// Calls operations as a reader, and scans all that comes back for markers.

import assert from "node:assert/strict";

import { PASSWORD } from "../../support/credentials.mjs";
import { readZip } from "../../support/exports/archive.mjs";
import { png } from "../../support/exports/contents.mjs";
import { argumentsFor } from "./arguments.mjs";
import { connectIdle } from "./readers.mjs";
import { imageKind } from "./receivers.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("../../support/client.mjs").Reply} Reply */
/** @typedef {import("./scene.mjs").Scene} Scene */
/** @typedef {import("./surface.mjs").Operation} Operation */

/** These would hide a leak from the probes after them. */
const DESTRUCTIVE =
  /^DELETE |^POST \/bots\/\{id\}\/token$|\b(delete|remove|take_away|leave|erase|deactivate|password|sign-out|kick|conversations\.(un)?archive)$/;
const JOINS = ["frame join", "POST /rooms/{room}/join", "slack conversations.join"];
const BOT_JOINS = [...JOINS, "slack chat.postMessage", "slack chat.scheduleMessage"];
const LAST = [
  ...["archive", "unarchive", "kick", "leave"].map((method) => `slack conversations.${method}`),
  "frame remove",
  "POST /rooms/{room}/members/{user}/remove",
  "frame leave",
  "POST /rooms/{room}/leave",
  "POST /people/{id}/erase",
  "POST /sign-out",
];

/** @type {(client: Client, operation: Operation, values: Json) => Promise<Reply>} */
export function call(client, { name, parameters, prefix, mediaType }, values) {
  const [method, target] = name.split(" ");
  if (method === "slack") return client.http("POST", `/slack/api/${target}`, values);
  if (method === "mcp") return client.mcp("tools/call", { name: target, arguments: values });
  const part = (place) => {
    const given = parameters.filter((one) => one.in === place && one.name in values);
    return Object.fromEntries(given.map((one) => [one.name, values[one.name]]));
  };
  const path = `${prefix}${target.replace(/\{(.+?)\}/g, (_, key) => values[key])}?${new URLSearchParams(part("query"))}`;
  const body = mediaType && (mediaType === "application/json" ? part("body") : png("red", 1));
  const headers = { ...part("header"), ...(mediaType && { "content-type": mediaType }) };
  return client.http(method, path, body, { headers });
}

/**
 * A confirmation lasts ten minutes. A session that can renew it does, or late probes would prove nothing.
 * @type {typeof call}
 */
async function callConfirmed(client, operation, values) {
  const reply = await call(client, operation, values);
  if (reply.body?.error?.code !== "confirmation_needed") return reply;
  await client.send("POST", "/me/confirm", { password: PASSWORD });
  return call(client, operation, values);
}

/** The headers and the unpacked body. @type {(reply: Reply, scene: Scene) => Promise<string>} */
export async function textOf({ headers, bytes }, { markers }) {
  const files = headers["content-type"] === "application/zip" ? [...(await readZip(bytes))].flat() : [bytes];
  const image = imageKind(bytes);
  return [...Object.values(headers), ...files, image && markers.of(image)].join("\n");
}

/** Undefined for a success. @type {(reply: Reply) => string | undefined} */
function errorOf({ status, body, bytes }) {
  if (status >= 400 || body?.error || body?.result?.isError) return `${status} ${bytes}`;
}

/**
 * Returns the errors of the operations for which no request succeeded.
 * @type {(scene: Scene, reader: string, operations: Operation[]) => Promise<Map<string, string>>}
 */
export async function probe(scene, reader, operations) {
  const client = scene.clients[reader];
  const errors = new Map();
  const scanFrame = (text) => scene.markers.scan(reader, "new WebSocket", text);
  let socket;
  for (const operation of operations) {
    if (scene.loss.mayJoin && (reader === "bot" ? BOT_JOINS : JOINS).includes(operation.name)) continue;
    const results = [];
    for (const values of argumentsFor(operation, scene)) {
      if (operation.name === "frame start") {
        await socket?.close();
        socket = await connectIdle(client, scanFrame, values);
        results.push(socket.isClosed && "closed");
      } else if (operation.name.startsWith("frame ")) {
        socket ??= await connectIdle(client, scanFrame);
        const reply = await socket.ask(values);
        results.push(reply?.t === "err" && JSON.stringify(reply));
      } else {
        const reply = await callConfirmed(client, operation, values);
        assert.notEqual(reply.status, 500, `${operation.name}: ${reply.bytes}`);
        scene.markers.scan(reader, operation.name, await textOf(reply, scene));
        results.push(errorOf(reply));
      }
    }
    if (results.every(Boolean)) errors.set(operation.name, results[0]);
  }
  assert.equal(
    socket?.frames.find((frame) => frame.t === "err" && !frame.ref),
    undefined,
    "a probe sent a malformed frame",
  );
  await socket?.close();
  return errors;
}

/** Splits the operations into the groups that are probed one after the other. @param {Operation[]} operations */
export function phasesOf(operations) {
  const others = operations.filter((one) => !one.reads);
  return {
    reads: operations.filter((one) => one.reads),
    writes: others.filter(({ name }) => !DESTRUCTIVE.test(name)),
    destructive: others
      .filter(({ name }) => DESTRUCTIVE.test(name))
      .sort((a, b) => LAST.indexOf(a.name) - LAST.indexOf(b.name)),
  };
}
