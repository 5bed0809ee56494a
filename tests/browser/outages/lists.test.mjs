// Open lists, counts and notes are right after a new leader, a restart and a restore from a backup.

import { rm } from "node:fs/promises";
import { before, test } from "node:test";

import { newCid } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { callLater } from "../src/later.mjs";
import { deviceAt, idOf, post, roomWith } from "../src/lists.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["ben", "ann"] });
const [ben, ann] = users;
const AFTER_OUTAGE = { timeout: 45_000 };
const devices = {};

/** Ben calls Ann in a new thread, which she saves. */
async function discuss(subject) {
  const send = async (body, fields) => {
    const request = { cid: newCid(), ...fields };
    let seq;
    await expect(async () => {
      seq = await post(ben, 1, body, request);
    }).toPass(AFTER_OUTAGE);
    return seq;
  };
  const root = await send(subject);
  await send(`@ann about ${subject}`, { reply_to: root });
  await callLater(ann, "PUT", `/saved/1/${root}`);
}

/** `subjects`: the newest first. */
async function expectLists(...subjects) {
  for (const [list, row] of Object.entries({
    mentions: "mention-row",
    threads: "thread-row",
    later: "later-row",
  })) {
    await expect(devices[list].id(row)).toHaveText(
      subjects.map((one) => new RegExp(one)),
      AFTER_OUTAGE,
    );
    await expect(devices[list].id("list-threads").locator(".call-count")).toHaveText(`${subjects.length}`);
  }
}

/** A page that wakes up connects without waiting for its back-off. */
async function startCluster() {
  await cluster.ctl("up", "--port", String(cluster.port));
  for (const { page } of users) await page.evaluate(() => dispatchEvent(new Event("online")));
}

before(async () => {
  await ann.id("list-mentions").click();
  devices.mentions = ann;
  for (const list of ["threads", "later"]) {
    devices[list] = await deviceAt(browser, cluster, ann, list);
    users.push(devices[list]);
  }
});

test("goes on after the leader is killed, and after a restart of everything", async () => {
  await discuss("apples");
  await cluster.kill(await cluster.leader());
  await discuss("pears");
  await expectLists("pears", "apples");
  await cluster.ctl("down");
  await startCluster();
  await discuss("plums");
  await expectLists("plums", "pears", "apples");
});

test("forgets what a restored backup lacks, although new messages take its numbers", async (t) => {
  const backup = `${cluster.data}-backup`;
  t.after(() => rm(backup, { recursive: true, force: true }));
  await roomWith(ben, "board");
  await cluster.ctl("backup", backup);
  await discuss("lost");
  await api(ben, "POST", "/groups", { name: "design", members: [await idOf(ann)] });
  await ben.enter("board");
  await ben.opened("board");
  await ben.send("@design please look");
  await ben.id("mention-notice").waitFor();
  await expectLists("lost", "plums", "pears", "apples");

  await cluster.ctl("down");
  await rm(cluster.data, { recursive: true });
  await cluster.ctl("restore", backup, "--keep-access", "--port", String(cluster.port));
  await startCluster();
  await discuss("cherries");
  await expectLists("cherries", "plums", "pears", "apples");
  await expect(ben.id("message")).toHaveCount(0);
  await ben.id("composer").waitFor();
  await expect(ben.id("mention-notice")).toHaveCount(0);
});
