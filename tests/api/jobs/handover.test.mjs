// Another gateway sends the notifications that a killed or stopped gateway has left.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sendAndAwaitPresence } from "../features/delivery/src/arrivals.mjs";
import { Browser } from "../features/delivery/src/recipients.mjs";
import { countNotifications } from "../features/delivery/src/replica.mjs";
import { Scene } from "../features/delivery/src/scene.mjs";
import { soon } from "../features/src/checks.mjs";
import { connect } from "../features/src/steps.mjs";

/** Waits until the recorded progress has passed all notifications, and lists this many as delayed. */
const waitForDelayed = ({ cluster }, delayed) =>
  soon(async () => assert.deepEqual(await countNotifications(cluster), { pending: 0, delayed }));

/** Ends the gateway, lets its lease expire, and starts another. */
async function replaceGateway(scene, signal) {
  await scene.cluster.halt(["gateway-1"], signal);
  scene.clock.advance(1);
  scene.onEnd(await scene.cluster.addGateway());
}

for (const signal of ["SIGKILL", "SIGTERM"])
  test(`sends a push that was deferred for an active user, after ${signal}`, async (t) => {
    const scene = await Scene.alone(t, { mail: false });
    const cy = await scene.member("Cy");
    const browser = await Browser.subscribe(scene, cy);
    const notified = await Browser.subscribe(scene, await scene.member("Wes"));
    await sendAndAwaitPresence(await connect(t, cy), { t: "watch", people: [cy.id] }, "online");
    await scene.post("@Cy @Wes hello");
    await notified.expect("@Cy @Wes hello");
    await waitForDelayed(scene, 1);

    await replaceGateway(scene, signal);
    await browser.expect("@Cy @Wes hello");
    await waitForDelayed(scene, 0);
    assert.equal(notified.unread, 0);
  });

test("retries a push only for the browser whose service was failing", async (t) => {
  const scene = await Scene.alone(t, { mail: false });
  const cy = await scene.member("Cy");
  const failing = await Browser.subscribe(scene, cy);
  const notified = await Browser.subscribe(scene, await scene.signIn(cy));
  await scene.post("@Cy hello");
  await notified.expect("@Cy hello");
  for (const seconds of ["0", "3600"])
    (await failing.hold("@Cy hello")).respond(503, { "retry-after": seconds });
  scene.clock.advance(2);
  await waitForDelayed(scene, 1);

  // The second crash interrupts the gateway that has taken over.
  await scene.cluster.crash();
  scene.clock.advance(1);
  await failing.hold("@Cy hello");
  await scene.cluster.crash();
  scene.clock.advance(1);
  await failing.expect("@Cy hello");
  await waitForDelayed(scene, 0);
  assert.equal(notified.unread, 0);
});

test("repeats an interrupted email with the same message id", async (t) => {
  const scene = await Scene.alone(t);
  const user = await scene.memberWithEmail("greylisted");
  scene.mail.greylist(user.email, new Promise(() => {}));
  await scene.post("@greylisted hello");
  scene.clock.advance(11);
  const [interrupted] = await scene.expectEmails(user);

  await replaceGateway(scene, "SIGKILL");
  const [repeated] = await scene.expectEmails(user);
  assert.ok(repeated.header("Message-ID"));
  assert.equal(repeated.header("Message-ID"), interrupted.header("Message-ID"));
});
