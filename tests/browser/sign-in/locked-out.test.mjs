// The only owner has lost password and second factor. The commands come from docs/runbooks/locked-out.md.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";
import { addPasskey, enterPassword, expectSignedIn, takeRecoveryCodes } from "../src/sign-in-steps.mjs";
import { Authenticator } from "../src/authenticator.mjs";

const { browser, cluster, users } = await setUp({ users: ["Ada Lovelace", "Grace Hopper"] });
const [lostDevice, grace] = users;
const runbook = await readFile(
  path.resolve(import.meta.dirname, "../../../docs/runbooks/locked-out.md"),
  "utf8",
);

/** Runs the runbook's line with this subcommand in a shell, and returns its output. @param {string} name */
async function follow(name) {
  const [line] = new RegExp(`^ *chatterbox user ${name}\\b.*$`, "m").exec(runbook);
  const command = `${line.replace("https://chat.example.org/", `${cluster.url}/`)} --data "$1"`;
  const env = { ...process.env, PATH: `${path.dirname(CHATTERBOX)}:${process.env.PATH}` };
  return (await promisify(execFile)("sh", ["-c", command, "sh", cluster.data], { env })).stdout;
}

/** What operators have done, the oldest first. @param {Person} reader */
async function operatorsEntries(reader) {
  const { entries } = await api(reader, "GET", "/audit");
  return entries
    .filter((entry) => entry.by_operator)
    .map((entry) => `${entry.action} ${entry.user.name}`)
    .reverse();
}

test("the only owner gets back in, although the team requires a second factor", async () => {
  await addPasskey(lostDevice);
  const { policy } = await api(lostDevice, "GET", "/sign-in/settings");
  await api(lostDevice, "PUT", "/sign-in/policy", { policy: { ...policy, second_factor: "admins" } });
  const ada = await Person.visit(browser, cluster);
  users.push(ada);

  assert.match(await follow("list"), /Ada Lovelace.*owner/);
  await follow("clear-second-factor");
  await expect(lostDevice.id("sign-up-lead")).toContainText("You've been signed out");
  const [link] = /http\S+/.exec(await follow("reset-password"));

  await ada.page.goto(link);
  await ada.id("link-password").fill("a brand new sentence");
  await ada.id("link-submit").click();
  await Authenticator.attach(ada.page);
  await ada.id("passkey-add").click();
  await takeRecoveryCodes(ada);
  await expectSignedIn(ada, "Ada Lovelace");
  assert.deepEqual(await operatorsEntries(ada), [
    "second_factor_cleared Ada Lovelace",
    "password_link_created Ada Lovelace",
  ]);
  await api(ada, "PUT", "/sign-in/policy", { policy });

  await enterPassword(lostDevice, "Ada Lovelace");
  await expect(lostDevice.id("sign-in-password-hint")).toHaveText("Wrong name or password.");
  await lostDevice.page.goto(link);
  await lostDevice.id("link-dead").waitFor();
});

test("a member takes over from an owner who has left", async () => {
  await follow("make-owner");
  await expect.poll(async () => (await api(grace, "GET", "/me")).user.role).toBe("owner");
  assert.equal((await operatorsEntries(grace)).at(-1), "role_changed Grace Hopper");
});
