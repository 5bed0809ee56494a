// Windows Server sends a long `memberOf` in ranges. Samba does so only on request, so the server is scripted.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import {
  attribute,
  BIND,
  BOUND,
  DONE,
  entry,
  startScriptedLdap,
  success,
  text,
} from "../../support/servers/scripted-ldap.mjs";
import { addProvider, diagnose, startTeam } from "./providers.mjs";

/** @type {(range: string, ...groups: string[]) => Buffer} */
const memberOf = (range, ...groups) => attribute(`memberOf;range=${range}`, ...groups.map(text));
const ANN = [attribute("entryUUID", text("1")), attribute("uid", text("ann")), attribute("memberOf")];
const SETTINGS = { allowed_groups: ["a"], roles: [{ group: "e", role: "admin" }] };

/** The attributes in the answer to each further range, by its start. @type {Record<string, Buffer[]>} */
let further;
const team = await startTeam();
const directory = await startScriptedLdap(({ operation, bytes, reply }) => {
  if (operation === BIND) return { send: [reply(success(BOUND))] };
  const start = /memberOf;range=(\d+)-\*/.exec(bytes.toString())?.[1];
  const attributes = start === undefined ? [...ANN, memberOf("0-1", "a", "b")] : further[start];
  return { send: [reply(entry(...attributes)), reply(success(DONE))] };
});
after(directory.stop);

test("reads every range, at sign-in and in the sync", async (t) => {
  further = { 2: [memberOf("2-3", "c", "d")], 4: [memberOf("4-*", "e")] };
  const provider = await addProvider(team, t, directory, SETTINGS);
  assert.equal(await team.visitor().signIn("ann", "any password"), "signed_in");
  assert.equal((await team.person("ann")).role, "admin");
  await provider.save({ roles: [{ group: "d", role: "moderator" }], directory: { compare_minutes: 60 } });
  await expect.poll(async () => (await team.person("ann")).role).toBe("moderator");
});

test("fails if a range is missing, empty, repeated or skipped", async (t) => {
  await addProvider(team, t, directory, SETTINGS);
  for (const answer of [[], [memberOf("2-3")], [memberOf("0-1", "a", "b")], [memberOf("4-*", "e")]]) {
    further = { 2: answer };
    assert.equal((await diagnose(team, directory.settings())).steps.people, "incomplete");
    assert.equal(await team.visitor().signIn("ann", "any password"), "provider_failed");
  }
});
