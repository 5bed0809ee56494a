// Steps that set and read a user's email address.

import assert from "node:assert/strict";

import { call, get, postTo } from "./checks.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */

/**
 * Enters the address `NAME@example.org`, and returns the link that confirms it.
 * @type {(scene: import("./scene.mjs").Scene, user: Client) => Promise<string>}
 */
export async function enterAddress(scene, user) {
  const address = `${user.name}@example.org`;
  await call(user, 204, "PUT /me/email", { email: address });
  const email = await scene.nextEmail();
  assert.deepEqual([email.recipient, email.header("To")], [address, address]);
  assert.equal(email.header("From"), "Chat <chat@example.org>");
  assert.equal(email.header("MIME-Version"), "1.0");
  assert.equal(email.header("Content-Type"), "text/plain; charset=utf-8");
  assert.equal(email.header("Auto-Submitted"), "auto-generated");
  assert.match(email.header("Message-ID"), /^<.*@example\.org>$/);
  return scene.localUrl(email.link);
}

/** Presses the button on a link's page, and returns the status. @param {string} link */
export const follow = async (link) => Number.parseInt(await postTo(link), 10);

/** The confirmed address, or `null`. @param {Client} user */
export const addressOf = async (user) => (await get(user, "/me/notifications")).email ?? null;
