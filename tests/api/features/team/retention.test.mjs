// What retention and the erasure of an account delete leaves every file of every replica, although no user
// writes afterwards. Each test has its own cluster, so that no other deletion starts the wipe.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PASSWORD } from "../../../support/credentials.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { column, expectStatus, soon } from "../src/checks.mjs";
import { bodies } from "../src/steps.mjs";
import { GENERAL, startTeam } from "../src/team.mjs";
import { exportFolder, importReport } from "./src/commands.mjs";
import { untilStored, untilWiped } from "./src/disk.mjs";

/** Waits until the messages in #general have these bodies. That of an expired message is empty. */
const untilLeft = (user, expected) =>
  soon(async () => assert.deepEqual(await bodies(user, GENERAL), expected));

const attachment = (slack) => ({ files: [slack.upload("bassoonist.txt", Buffer.from("harpsichordist"))] });

test("removes expired texts and files from all replicas", async (t) => {
  const team = await startTeam({ t, replicas: 3 });
  const { owner } = team;
  const slack = new SlackExport();
  const hanna = slack.user("Hanna", { email: "hanna@example.org" });
  slack.post(slack.channel("general", [hanna]), hanna, "xylophonist", attachment(slack));
  slack.post(slack.channel("evidence", [hanna]), hanna, "trombonist");
  await importReport(team, ["slack", await exportFolder(team, slack)]);
  await owner.post(GENERAL, "percussionist");
  const expired = ["xylophonist", "bassoonist", "harpsichordist"];
  await untilStored(team, expired);

  const evidence = (await owner.rooms()).find(({ name }) => name === "evidence");
  await expectStatus(owner, 204, `PUT /rooms/${evidence.id}/retention`, { days: 0, hold: true });
  assert.deepEqual(column((await owner.ok("GET", "/retention?days=2")).rooms, "due"), [1, 1]);
  await expectStatus(owner, 204, "PUT /retention", { days: 2 });
  await untilLeft(owner, ["", "percussionist"]);
  await untilWiped(team, expired);

  // Here only the time makes a message due.
  team.clock.advance(2 * 24 * 60);
  await untilLeft(owner, ["", ""]);
  await untilWiped(team, ["percussionist"]);
  // The hold keeps a hidden copy.
  await untilStored(team, ["trombonist"]);
});

test("removes an erased account from all replicas", async (t) => {
  const team = await startTeam({ t, replicas: 3 });
  const { owner } = team;
  const slack = new SlackExport();
  const zebulon = slack.user("Zebulon", { email: "zebulon@example.org" });
  const hanna = slack.user("Hanna", { email: "hanna@example.org" });
  const general = slack.channel("general", [zebulon, hanna]);
  slack.post(general, zebulon, "xylophonist", attachment(slack));
  slack.post(general, hanna, "kept");
  slack.post(slack.dm([zebulon, hanna]), zebulon, "percussionist");
  await importReport(team, ["slack", await exportFolder(team, slack)]);
  const names = ["zebulon", "zebulon@example.org"];
  const texts = ["xylophonist", "bassoonist", "harpsichordist", "percussionist"];
  await untilStored(team, [...names, ...texts]);

  // No message is deleted, so the erasure alone has to start the wipe.
  const { id } = await owner.person("Zebulon");
  await expectStatus(owner, 204, `POST /people/${id}/erase`, { messages: false });
  await untilWiped(team, names);
  const message = (await owner.messages(GENERAL)).find(({ body }) => body === "xylophonist");
  assert.equal(message.author.name, `Former member ${id}`);
  assert.deepEqual(column(await owner.people(), "erased"), [undefined, true, undefined]);

  assert.equal(await owner.signIn("Olga", PASSWORD), "signed_in");
  await expectStatus(owner, 204, `POST /people/${id}/erase`, { messages: true });
  await untilLeft(owner, ["", "kept"]);
  await untilWiped(team, texts);
});
