// Writes the page's types from the gateway's description of its API. With --check it writes nothing, and
// fails if they are stale. The generator is installed in tests/lint, because it needs TypeScript 5.

import { readFileSync, writeFileSync } from "node:fs";
import openapiTS, { astToString } from "../lint/node_modules/openapi-typescript/dist/index.mjs";

const source = new URL("../../services/gateway/src/openapi.json", import.meta.url);
const target = new URL("../../web/src/generated/api.ts", import.meta.url);
const command = "node tests/api/web-types.mjs";

// The page's own names for some schemas.
const aliases = {
  Author: "Person",
  BreakReplica: "InjectFault",
  DemoFault: 'InjectFault["fault"]',
  Notice: "ClusterEvent",
  PasskeyAssertion: 'SignInWithPasskey["passkey"]',
  ProviderToSave: 'SaveProvider["provider"]',
  RoomWishes: "NotificationSettings",
};

const { openapi, info, components } = JSON.parse(readFileSync(source, "utf8"));
const { schemas } = components;
// The API may add reasons, but the type checker must reject a misspelt one.
schemas.ErrorReason.enum = schemas.ErrorReason["x-extensible-enum"];
const types = astToString(await openapiTS({ openapi, info, components: { schemas } }));
const wanted = [
  `// Generated from the gateway's openapi.json by \`${command}\`; do not edit.`,
  types.trimEnd(),
  ...Object.keys(schemas).map((name) => `export type ${name} = components["schemas"]["${name}"];`),
  ...Object.entries(aliases).map(([name, type]) => `export type ${name} = ${type};`),
  "",
].join("\n");

if (!process.argv.includes("--check")) {
  writeFileSync(target, wanted);
} else if (readFileSync(target, "utf8") !== wanted) {
  console.error(`web/src/generated/api.ts differs from openapi.json: \`${command}\` writes it`);
  process.exitCode = 1;
}
