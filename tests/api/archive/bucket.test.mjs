// The archiver's use of a bucket while the team is idle, and while the bucket is down.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Team } from "../../support/team.mjs";
import { until, upTo } from "../../support/waiting.mjs";
import { Archive, startBucket } from "./archive.mjs";

/** Several times as long as the archiver takes to write a segment. */
const QUIET_MS = 3_000;
/** The time between two checks of a bucket that is written to. */
const CHECK_INTERVAL_MS = 60_000;

const bucket = await startBucket();
const team = await Team.start();
const { owner } = team;
const archive = new Archive(team, { bucket });
archive.start();
await archive.archived();

const OUTAGES = {
  hangs: (isDown) => (isDown ? bucket.stall() : bucket.resume()),
  disconnects: (isDown) => Object.assign(bucket, { unreachable: isDown }),
};

for (const [name, setDown] of Object.entries(OUTAGES)) {
  test(`the chat works while the bucket ${name}, and the archive catches up`, async () => {
    const requests = bucket.requests.length;
    setDown(true);
    const room = await owner.create(name);
    await until("a request to the bucket", () => bucket.requests.length > requests);
    const [names, content, texts] = [await archive.names(), randomBytes(2_500_000), upTo(50).map(String)];
    for (const text of texts) await owner.post(room, text);
    const file = await owner.upload("plan.bin", content);
    const last = await owner.post(room, "plan", { files: [file] });
    await sleep(QUIET_MS);
    assert.deepEqual(await archive.names(), names);

    setDown(false);
    await archive.archived(last);
    const restored = await archive.restore();
    assert.deepEqual(await restored.owner.texts(room), [...texts, "plan"]);
    assert.ok(content.equals(await restored.owner.bytes(`/files/${file}`)));
  });
}

test("an idle team causes no request once its last change is verified", async () => {
  await owner.stayConnected();
  const last = await owner.post(await owner.create("idle"), "Good night");
  await archive.archived(last);
  const written = Date.now();
  await until("the check of the last write", async () => (await archive.healthy(last)).verified_ms > written);
  const requests = bucket.requests.length;
  await sleep(CHECK_INTERVAL_MS + QUIET_MS);
  assert.deepEqual(bucket.requests.slice(requests), []);
});
