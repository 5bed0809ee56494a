// A click reaches the gateway at most once, and its control works again whatever the answer was.

import assert from "node:assert/strict";
import test from "node:test";

import { Actions } from "../../../src/features/blocks/actions.ts";
import type { BlockAction, BlockActionAnswer } from "../../../src/generated/api.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";

const STORED = { room: 1, seq: 5, bot: "Deploy" };

function gateway() {
  const requests: {
    action: BlockAction;
    resolve(answer: BlockActionAnswer): void;
    reject(error: Error): void;
  }[] = [];
  const actions = new Actions(
    (_, action) => new Promise((resolve, reject) => requests.push({ action, resolve, reject })),
  );
  return { actions, requests };
}

test("sends nothing while the same control waits, but serves the others", async () => {
  const { actions, requests } = gateway();
  const first = actions.run(STORED, "go");
  assert.deepEqual(await actions.run({ ...STORED }, "go"), { kind: "busy" });
  void actions.run(STORED, "stop");
  void actions.run({ ...STORED, seq: 6 }, "go");
  void actions.run({ ...STORED, room: 2 }, "go");
  assert.equal(requests.length, 4);
  requests[0]?.resolve({});
  assert.deepEqual(await first, { kind: "acknowledged" });
  assert.deepEqual([actions.isBusy(STORED, "go"), actions.isBusy(STORED, "stop")], [false, true]);
});

test("names a stored message by its seq and a private one by its proof, and keeps the option 0", () => {
  const { actions, requests } = gateway();
  void actions.run(STORED, "go");
  void actions.run({ room: 1, proof: "signed", bot: "Deploy" }, "pick", { option: 0 });
  assert.deepEqual(
    requests.map(({ action }) => action),
    [
      { seq: 5, id: "go" },
      { proof: "signed", id: "pick", option: 0 },
    ],
  );
});

test("reports failures and refusals without repeating the request", async () => {
  const { actions, requests } = gateway();
  const failed = actions.run(STORED, "go");
  requests[0]?.resolve({ failure: "timed_out" });
  assert.deepEqual(await failed, { kind: "failed", failure: "timed_out" });
  const refused = actions.run(STORED, "go");
  requests[1]?.reject(new RequestFailed("overloaded", "busy", true));
  assert.deepEqual(await refused, { kind: "refused", code: "overloaded" });
  assert.deepEqual([requests.length, actions.isBusy(STORED, "go")], [2, false]);
});
