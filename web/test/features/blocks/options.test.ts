// Headings do not change the index by which the bot knows an option.

import assert from "node:assert/strict";
import test from "node:test";

import { grouped } from "../../../src/features/blocks/options.ts";

test("groups only neighbours, and counts through all groups", () => {
  const groups = grouped([
    { label: "none" },
    { label: "Oslo", group: "Europe" },
    { label: "Rome", group: "Europe" },
    { label: "Lima", group: "America" },
    { label: "Bern", group: "Europe" },
  ]);
  assert.deepEqual(
    groups.map(({ heading, options }) => [
      heading,
      ...options.map(({ index, label }) => `${index} ${label}`),
    ]),
    [
      ["", "0 none"],
      ["Europe", "1 Oslo", "2 Rome"],
      ["America", "3 Lima"],
      ["Europe", "4 Bern"],
    ],
  );
});
