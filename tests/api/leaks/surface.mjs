// Lists everything that a client can call, from the running gateway and from its source.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";

/** @typedef {import("../../support/client.mjs").Json} Json */
/**
 * @typedef {{name: string, in: "path" | "query" | "header" | "body", required?: boolean, schema?: Json}} Parameter
 */
/**
 * @typedef {object} Operation
 * @property {string} name such as `GET /rooms`, `slack pins.list`, `mcp search` or `frame join`
 * @property {boolean} reads whether it changes nothing
 * @property {Parameter[]} parameters
 * @property {string} [prefix] of a route's path
 * @property {string} [mediaType] of a route's request body
 */

const GATEWAY = path.resolve(import.meta.dirname, "../../../services/gateway");

/** @type {(file: string) => string} */
export const gatewaySource = (file) => readFileSync(path.join(GATEWAY, file), "utf8");

/** These routes are probed through their frames, methods or tools. */
const PROTOCOLS = ["/ws", "/slack/socket", "/slack/api/{method}", "/mcp"];

/** @type {(schema?: Json) => Parameter[]} */
const fieldsOf = (schema) =>
  Object.entries(schema?.properties ?? {}).map(([name, field]) => ({
    name,
    in: "body",
    required: schema.required?.includes(name),
    schema: field,
  }));

/** @type {(description: Json) => Operation[]} */
function describedOperations({ paths, components: { schemas } }) {
  const resolve = (schema) => schemas[schema?.$ref?.split("/").pop()] ?? schema;
  const routes = Object.entries(paths).flatMap(([route, methods]) =>
    Object.entries(methods).map(([method, { parameters = [], requestBody }]) => {
      const [mediaType, body] = Object.entries(requestBody?.content ?? {})[0] ?? [];
      return {
        name: `${method.toUpperCase()} ${route}`,
        reads: method === "get",
        parameters: [...parameters, ...fieldsOf(resolve(body?.schema))],
        prefix: "/api/v1",
        mediaType,
      };
    }),
  );
  const frames = Object.entries(schemas.ClientFrame.discriminator.mapping).map(([type, $ref]) => ({
    name: `frame ${type}`,
    reads: type === "start",
    parameters: fieldsOf(resolve({ $ref })),
  }));
  return [...routes, ...frames];
}

/**
 * The routes in the source that OpenAPI lacks. Some are added to axum directly. Others are new: the gateway serves
 * the committed description, which may be out of date.
 * @type {(described: Operation[]) => Operation[]}
 */
function undescribedRoutes(described) {
  const files = readdirSync(GATEWAY, { recursive: true }).filter((file) => /\bsrc\/.*\.rs$/.test(file));
  const source = files.map(gatewaySource).join("\n");
  const calls = [
    ...source.matchAll(/\.(route|route_service|nest|nest_service)\(\s*(?:"([^"]+)")?([^;]*?)\)\s*[;\n]/g),
  ];
  const routes = calls.map(([call, kind, route, handlers]) => {
    assert.ok(
      kind === "route" && route && !handlers.includes(".route("),
      `teach surface.mjs to read ${call}`,
    );
    return { route, methods: handlers.match(/\b(get|post|put|patch|delete)(?=\()/g) ?? ["get", "post"] };
  });
  for (const known of PROTOCOLS)
    assert.ok(
      routes.some(({ route }) => route === known),
      `cannot find ${known} in the source`,
    );
  const declared = [...source.matchAll(/^\s*(\w+)\s+"(\/[^"]*)"\s*=>/gm)];
  const missing = new Map(
    declared.map(([, method, route]) => [`${method.toUpperCase()} ${route}`, { route, methods: [method] }]),
  );
  for (const { name, prefix } of described.filter((one) => one.prefix))
    assert.ok(missing.delete(name.replace(" ", ` ${prefix}`)), `cannot find ${name} in the source`);
  assert.equal(source.match(/\.api_route(_with)?\(/g).length, 1, "declare routes with api_routes!");
  assert.equal(source.match(/Router::route\(/g).length, 1, "only Routes may add a computed path");
  routes.push(...missing.values());
  // The router's fallback serves the web app.
  routes.push({ route: "/", methods: ["get"] });
  return routes
    .filter(({ route }) => !PROTOCOLS.includes(route))
    .flatMap(({ route, methods }) =>
      methods.map((method) => ({
        name: `${method.toUpperCase()} ${route}`,
        reads: method === "get",
        parameters: [
          ...[...route.matchAll(/\{(.+?)\}/g)].map(([, name]) => ({ name, in: "path", required: true })),
          ...(method === "get" ? [] : [{ name: "text", in: "body", required: true }]),
        ],
        prefix: "",
        mediaType: method === "get" ? undefined : "application/json",
      })),
    );
}

/** @returns {Operation[]} */
function slackMethods() {
  const [, table] = /^methods! \{(.*?)^\}/ms.exec(gatewaySource("features/slack/src/methods.rs"));
  const row = /"([\w.]+)",\s*(\w+),\s*[\w:]+,\s*"([^"]*)",\s*"(?:[^"\\]|\\.)*";/gs;
  assert.equal(table.replace(row, "").trim(), "", "teach surface.mjs to read these Slack methods");
  return [...table.matchAll(row), ["", "api.test", "Read", ""]].map(([, method, access, names]) => ({
    name: `slack ${method}`,
    reads: access === "Read",
    // The table does not say which arguments are optional, so each one needs an entry in arguments.mjs.
    parameters: (names.match(/\w+/g) ?? []).map((name) => ({ name, in: "body", required: true })),
  }));
}

/** `client` needs a token that may write. @type {(client: import("../../support/client.mjs").Client) => Promise<Operation[]>} */
export async function listOperations(client) {
  const tools = (await client.mcp("tools/list")).body.result.tools.map((tool) => ({
    name: `mcp ${tool.name}`,
    reads: tool.annotations.readOnlyHint,
    parameters: fieldsOf(tool.inputSchema),
  }));
  const described = describedOperations(await client.ok("GET", "/openapi.json"));
  return [...described, ...undescribedRoutes(described), ...slackMethods(), ...tools];
}
