// Steps that set and read a user's email address.

import assert from "node:assert/strict";

import { expectStatus } from "../../src/checks.mjs";
import { postRaw } from "../../src/steps.mjs";
import { localUrl } from "../../src/team.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */

/**
 * Enters the address `NAME@example.org`, and returns the link that confirms it.
 * @type {(scene: import("./scene.mjs").Scene, user: Client) => Promise<string>}
 */
export async function enterAddress(scene, user) {
  const address = `${user.name}@example.org`;
  await expectStatus(user, 204, "PUT /me/email", { email: address });
  const email = await scene.nextEmail();
  assert.deepEqual([email.recipient, email.header("To")], [address, address]);
  assert.equal(email.header("From"), "Chat <chat@example.org>");
  assert.equal(email.header("MIME-Version"), "1.0");
  assert.equal(email.header("Content-Type"), "text/plain; charset=utf-8");
  assert.equal(email.header("Auto-Submitted"), "auto-generated");
  assert.match(email.header("Message-ID"), /^<.*@example\.org>$/);
  return localUrl(scene.team, email.link);
}

/** Presses the button on a link's page, and returns the status. @param {string} link */
export const follow = async (link) => Number.parseInt(await postRaw(link), 10);

/** The confirmed address, or `null`. @param {Client} user */
export const addressOf = async (user) => (await user.ok("GET", "/me/notifications")).email ?? null;
