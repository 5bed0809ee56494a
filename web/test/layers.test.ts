// Imports point down the layers, and no folders import each other in a circle.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { posix, sep } from "node:path";
import { test } from "node:test";

const SOURCES = new URL("../src/", import.meta.url);
/** From the top down. */
const LAYERS = ["main.tsx", "app", "features", "ui", "core", "generated"];

type Import = [from: string, to: string];

/** Includes type imports, dynamic imports, re-exports and `@import` in CSS. */
function importsIn(file: string, text: string): Import[] {
  const matches = text.matchAll(/\b(?:from|import)[\s(]*["'](\.[^"']+)["']/g);
  return [...matches].map(([, path = ""]) => [file, posix.join(file, "..", path)]);
}

const layerOf = (file: string) => LAYERS.indexOf(file.split("/")[0] ?? "");
const pointsUp = ([from, to]: Import) => layerOf(to) < layerOf(from);

/** The import between the sibling folders that contain the two files, if there are such folders. */
function betweenFolders([from, to]: Import): Import[] {
  const [source, target] = [from.split("/"), to.split("/")];
  const depth = source.findIndex((name, index) => name !== target[index]) + 1;
  if (depth === source.length || depth === target.length) return [];
  return [[source.slice(0, depth).join("/"), target.slice(0, depth).join("/")]];
}

/** The shortest cycle through each folder that is part of one. */
function cyclesIn(imports: Import[]): string[] {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of imports.flatMap(betweenFolders))
    targets.set(from, (targets.get(from) ?? new Set<string>()).add(to));
  return [...targets.keys()].flatMap((start) => {
    const paths = new Map([[start, start]]);
    for (const [folder, path] of paths) {
      for (const next of targets.get(folder) ?? []) {
        if (next === start) return [`${path} > ${next}`];
        if (!paths.has(next)) paths.set(next, `${path} > ${next}`);
      }
    }
    return [];
  });
}

const files = readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
  .filter((file) => /\.(tsx?|css)$/.test(file))
  .map((file) => file.replaceAll(sep, "/"));
const read = (file: string) => readFileSync(new URL(file, SOURCES), "utf8");
const imports = files.flatMap((file) => importsIn(file, read(file)));

test("every file is in a layer, and the core has no components or styles", () => {
  const misplaced = files.filter((file) => layerOf(file) < 0 || /^core\/.*\.(tsx|css)$/.test(file));
  assert.deepEqual(misplaced, []);
});

// tsconfig.core.json rejects `document`, `window` and DOM types, but not the names that a worker has too.
test("the core does not use the window through the global scope", () => {
  const globalScope = /(?<![.\w])(addEventListener\(|dispatchEvent\(|self\.|globalThis\b)/;
  assert.match(read("app/window-events.ts"), globalScope);
  const offenders = files.filter((file) => file.startsWith("core/") && globalScope.test(read(file)));
  assert.deepEqual(offenders, []);
});

test("no layer imports a layer above it", () => {
  assert.ok(imports.length > files.length, "the imports were not recognised");
  assert.deepEqual(imports.filter(pointsUp), []);
});

test("no folders import each other in a circle", () => {
  assert.deepEqual(cyclesIn(imports), []);
});

test("finds an upward import and a cycle, whatever the kind of import", () => {
  const planted = [
    ...importsIn("app/a.ts", 'import type { B } from "../ui/b.ts";'),
    ...importsIn("ui/b.ts", 'import "../core/c.ts";'),
    ...importsIn("core/c.ts", 'const load = () => import("../app/a.ts");'),
  ];
  assert.deepEqual(planted.filter(pointsUp), [["core/c.ts", "app/a.ts"]]);
  assert.equal(cyclesIn(planted)[0], "app > ui > core > app");
});
