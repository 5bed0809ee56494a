import assert from "node:assert/strict";
import { test } from "node:test";

import { fieldsOf, withEdits } from "../../../src/features/notifications/preferences-form.ts";

const STORED = {
  paused_until_ms: 5,
  quiet_from: 20 * 60,
  quiet_until: 6 * 60 + 30,
  time_zone: "Asia/Tokyo",
  keywords: ["outage"],
  hide_text: true,
};

test("saves only the fields that the user has changed", () => {
  assert.deepEqual(withEdits(STORED, {}, "UTC"), STORED);
  assert.deepEqual(withEdits(STORED, { keywords: " a、b, " }, "UTC"), { ...STORED, keywords: ["a", "b"] });
  assert.deepEqual(withEdits(STORED, { hidesText: false }, "UTC"), { ...STORED, hide_text: false });
});

test("quiet hours take the time zone of the device that changes them", () => {
  const here = { ...STORED, time_zone: "UTC" };
  assert.deepEqual(withEdits(STORED, { movesZone: true }, "UTC"), here);
  assert.deepEqual(withEdits(STORED, { from: "21:15" }, "UTC"), { ...here, quiet_from: 21 * 60 + 15 });
  assert.deepEqual(withEdits(STORED, { hasQuiet: false }, "UTC"), { ...here, quiet_from: 0, quiet_until: 0 });
});

test("keeps a typed time when another device turns quiet hours off", () => {
  const { hasQuiet, from, until } = fieldsOf({ ...STORED, quiet_from: 0, quiet_until: 0 }, { from: "21:15" });
  assert.deepEqual([hasQuiet, from, until], [true, "21:15", "07:00"]);
});
