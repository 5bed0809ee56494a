// Filters become operators that the gateway understands, and its refusals are explained.

import assert from "node:assert/strict";
import test from "node:test";

import { textsIn } from "../../texts.ts";
import { panelWords } from "../../../src/core/i18n/panels/words.ts";
import { NO_FILTERS, searchQuery } from "../../../src/features/search/search-query.ts";
import { refusalText } from "../../../src/features/search/search-refusal.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import type { ErrorReason } from "../../../src/generated/api.ts";

const de = await textsIn("de", panelWords);
const now = new Date(2026, 10, 26, 12);

test("adds an operator for each filter", () => {
  assert.equal(searchQuery(" start page ", NO_FILTERS, now), "start page");
  assert.equal(
    searchQuery("plan", { room: "#design", from: "Ann Lee ", days: 0 }, now),
    'plan in:"design" from:"Ann Lee"',
  );
});

test("searches by filters alone", () => {
  assert.equal(searchQuery(" ", { ...NO_FILTERS, from: "Ben" }, now), 'from:"Ben"');
  assert.equal(searchQuery(" ", NO_FILTERS, now), "");
});

test("names the days of the user's calendar, east and west of Greenwich", () => {
  for (const zone of ["Europe/Berlin", "Pacific/Kiritimati", "America/Los_Angeles"]) {
    process.env["TZ"] = zone;
    for (const hour of [0, 23]) {
      const then = new Date(2026, 11, 3, hour, 30);
      assert.equal(searchQuery("", { ...NO_FILTERS, days: 1 }, then), "after:2026-12-03", zone);
      assert.equal(searchQuery("", { ...NO_FILTERS, days: 7 }, then), "after:2026-11-27", zone);
    }
  }
});

test("translates an error by its reason, and quotes one that has no translation", () => {
  const textOf = (reason: ErrorReason, param = "") =>
    refusalText(RequestFailed.of({ code: "bad_request", reason, param, message: "q: too many" }), de.search);
  assert.equal(textOf("search_filter_unknown", "has:x"), de.search.unknownHas("has:x"));
  assert.equal(textOf("search_invalid_date", "before"), de.search.noDate("before"));
  assert.equal(textOf("search_empty"), de.search.noWord);
  assert.equal(textOf("search_too_many_words"), de.search.refused("too many"));
});
