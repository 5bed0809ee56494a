// Checks JSON values against the types of Slack's SDKs, with the web app's TypeScript compiler.

import { execFile } from "node:child_process";
import { mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";

const ROOT = path.resolve(import.meta.dirname, "../../../..");

// `loose` keeps literal types but allows extra fields, as Slack does. `Has` makes optional fields required.
// Unlike `Omit`, `Without` keeps the named fields of a type with an index signature.
const PRELUDE = `import type * as bolt from "@slack/bolt";
import type * as slack from "@slack/types";
import type * as api from "@slack/web-api";
type Has<T, K extends keyof NonNullable<T>> = T & Required<Pick<NonNullable<T>, K>>;
type Without<T, N> = { [K in keyof T as Exclude<K, N>]: T[K] };
type Keys<T> = T extends unknown ? keyof T : never;
type ArgumentsOf<M extends (options: never) => unknown> = Keys<NonNullable<Parameters<M>[0]>>;
type Mutable<T> = { -readonly [K in keyof T]: Mutable<T[K]> };
declare function loose<const T>(value: T): Mutable<T>;
`;

/** A plain message's type requires `subtype: undefined`, which JSON cannot express. @param {unknown} value */
function literal(value) {
  if (Array.isArray(value)) return `[${value.map(literal)}]`;
  if (value === null || typeof value !== "object") return String(JSON.stringify(value));
  const fields = Object.entries(value.type === "message" ? { subtype: undefined, ...value } : value);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}: ${literal(field)}`)}}`;
}

/**
 * Returns the compiler's errors, or "" if each value has its type. `folder` must not exist yet.
 * @type {(folder: string, samples: [type: string, value: unknown][]) => Promise<string>}
 */
export async function typeErrors(folder, samples) {
  await mkdir(folder);
  await symlink(`${ROOT}/tests/node_modules`, `${folder}/node_modules`);
  const lines = samples.map(
    ([type, value]) => `{ const value = loose(${literal(value)}); value satisfies ${type}; }`,
  );
  await writeFile(`${folder}/samples.ts`, PRELUDE + lines.join("\n"));
  const options = ["--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "samples.ts"];
  try {
    await promisify(execFile)(`${ROOT}/web/node_modules/.bin/tsc`, options, { cwd: folder });
    return "";
  } catch (error) {
    const first = PRELUDE.split("\n").length;
    const typeAt = (place, line) => samples[line - first]?.[0] ?? place;
    return (error.stdout || error.message).replace(/^samples\.ts\((\d+),\d+\)/gm, typeAt);
  }
}
