// The link that confirms an email address. This test moves the clock by a month, so it has its own cluster.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertIncludes, expectStatus } from "../src/checks.mjs";
import { addressOf, enterAddress, follow } from "./src/emails.mjs";
import { Scene } from "./src/scene.mjs";

test("accepts an address only through a valid link that was sent to it", async (t) => {
  const scene = await Scene.alone(t);
  const [ann, bob] = [await scene.member("ann"), await scene.member("bob")];
  const other = { email: "other@example.org" };
  await expectStatus(ann, 400, "PUT /me/email", { email: "nobody" });
  await expectStatus(await scene.bot("Robot"), 403, "PUT /me/email", other);

  const link = await enterAddress(scene, ann);
  // The chat must not be a way to flood other people's mailboxes.
  await expectStatus(ann, 429, "PUT /me/email", other);
  const bobsLink = await enterAddress(scene, bob);

  // Email filters open every link, so opening one changes nothing.
  const response = await fetch(link);
  assert.equal(response.status, 200);
  const page = await response.text();
  assertIncludes(page, "<button>");
  assertIncludes(page, "emails about unread messages");
  const withBobsSignature = link.slice(0, link.lastIndexOf(".")) + bobsLink.slice(bobsLink.lastIndexOf("."));
  assert.equal(await follow(withBobsSignature), 404);
  assert.equal(await addressOf(ann), null);

  scene.clock.advance(29 * 24 * 60);
  assert.equal(await follow(link), 200);
  assert.equal(await addressOf(ann), "ann@example.org");
  scene.clock.advance(24 * 60);
  assert.equal(await follow(bobsLink), 404);
  assert.equal(await addressOf(bob), null);
});
