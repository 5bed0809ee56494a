// Chromium chooses the track of a progress bar by its contrast with the accent colour. With the darker
// `--accent-fill`, the track is white in the dark scheme, and an empty bar looks full.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const SOURCES = new URL("../../src/", import.meta.url);

test("progress bars have the accent colour that is light in the dark scheme", () => {
  const colours = readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".css"))
    .map((file) => readFileSync(new URL(file, SOURCES), "utf8"))
    .flatMap((css) => [...css.matchAll(/\sprogress \{[^}]*accent-color: ([^;]+)/g)])
    .map(([, colour]) => colour);
  assert.deepEqual([...new Set(colours)], ["var(--accent)"]);
});
