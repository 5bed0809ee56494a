// Background jobs do not delay each other, and admins see why one has failed. These tests need an empty job
// history or other settings, so each has its own cluster.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MINUTE_MS } from "../../../support/moved-clock.mjs";
import { serverCertificate } from "../../../support/servers/certificate.mjs";
import {
  assertFields,
  assertIncludes,
  assertLacks,
  assertStarts,
  column,
  expectStatus,
} from "../src/checks.mjs";
import { bodies, expectAdminOnly } from "../src/steps.mjs";
import { refusingUrl } from "./src/addresses.mjs";
import { directRoom, waitForJob } from "./src/arrivals.mjs";
import { Browser, Integration } from "./src/recipients.mjs";
import { readLease } from "./src/replica.mjs";
import { Scene } from "./src/scene.mjs";

const OLGA = { email: "olga@example.org" };

const sendTestEmail = ({ owner }, language) =>
  expectStatus(owner, 200, "POST /jobs/test-mail", { ...OLGA, language });

function setSmtpUrl({ cluster }, url) {
  cluster.env.CHATTERBOX_GATEWAY_SMTP_URL = url;
  return cluster.restart();
}

/** Stops the gateway gracefully, reads the lease from the replica, and starts the gateway again. */
async function leaseAfterStop({ cluster }) {
  await cluster.halt(["gateway-1"], "SIGTERM");
  const lease = await readLease(cluster);
  await cluster.revive();
  return lease;
}

test("takes the lease only for work and frees it with a last report", async (t) => {
  const scene = await Scene.alone(t, { mail: false });
  const cy = await scene.member("Cy");
  await scene.post("@Cy has no browser");
  assert.equal((await leaseAfterStop(scene)).hasHolder, false);

  const browser = await Browser.subscribe(scene, cy);
  await scene.post("@Cy one");
  await browser.expect("@Cy one");
  const lease = await leaseAfterStop(scene);
  assert.ok(lease.hasHolder && lease.untilMs <= scene.clock.now(), JSON.stringify(lease));
  // A repetition would come first, or be counted in this notification.
  await scene.post("@Cy two");
  await browser.expect("@Cy two");
});

test("delays no other job while the mail server is silent", async (t) => {
  const scene = await Scene.alone(t);
  const { owner, clock } = scene;
  const greylisted = await scene.memberWithEmail("greylisted");
  const ann = await scene.memberWithEmail("ann");
  const browser = await Browser.subscribe(scene, ann);
  const integration = await Integration.register(scene, "CI", { room: scene.room.id, words: ["build"] });

  // The gateway waits a minute for this reply, which is longer than the test waits.
  scene.mail.greylist(greylisted.email, new Promise((resolve) => scene.onEnd(resolve)));
  await scene.post("@greylisted hello");
  clock.advance(11);
  await scene.expectEmails(greylisted);

  await expectStatus(owner, 204, "POST /reminders", { at_ms: clock.now() + MINUTE_MS, text: "tea" });
  await scene.post("build for @ann");
  await browser.expect("build for @ann");
  await integration.expect("build for @ann");
  clock.advance(11);
  await scene.expectEmails(ann);
  for (const kind of ["push", "mail", "webhook", "reminder"])
    assertFields(await waitForJob(owner, kind, "succeeded_ms"), { enabled: true, error: undefined });
  assert.deepEqual(await bodies(owner, await directRoom(owner, "Reminders")), ["⏰ tea"]);
});

test("shows admins the last error without addresses or messages", async (t) => {
  const scene = await Scene.alone(t, { mail: false });
  const { owner } = scene;
  await expectAdminOnly(
    scene.team,
    scene.room,
    ["GET /jobs"],
    ["POST /jobs/test-mail", { ...OLGA, language: "en" }],
  );
  assert.deepEqual(column((await owner.ok("GET", "/jobs")).jobs, "error"), Array(8).fill(undefined));
  assert.equal((await waitForJob(owner, "mail", "enabled")).enabled, false);

  const cy = await scene.member("Cy");
  const { subscription } = await Browser.subscribe(scene, cy);
  await expectStatus(cy, 204, "PUT /me/push", {
    ...subscription,
    endpoint: `${await refusingUrl(t)}/secret`,
  });
  const integration = await Integration.register(scene, "CI", { room: scene.room.id });
  await scene.post("@Cy secret");
  (await integration.hold("@Cy secret")).respond(503, {}, "secret");
  await integration.expect("@Cy secret");

  const expected = "The webhook “CI” returned 503 Service Unavailable.";
  assert.equal((await waitForJob(owner, "webhook", "succeeded_ms")).error, expected);
  const { error } = await waitForJob(owner, "push", "failed_ms");
  const cause = "Cannot reach the push service 127.0.0.1: Connection refused";
  assertStarts(error, cause);
  assertLacks(error, "secret");
  assertIncludes(scene.log("gateway-1"), cause);

  await scene.cluster.restart();
  assert.equal((await waitForJob(owner, "webhook", "error")).error, expected);
});

test("explains why a test email fails and sends no password in clear", async (t) => {
  const scene = await Scene.alone(t);
  scene.mail.rejectsPasswords = true;
  assert.deepEqual(await sendTestEmail(scene, "de"), { sent: true });
  const [email] = await scene.expectEmails(OLGA);
  assert.equal(email.header("Subject"), "Test-E-Mail");
  assertIncludes(email.body, "prüft");

  const { port } = new URL(scene.mail.url);
  const rejected = "(535): rejected: AUTH PLAIN ***. Check the user and password";
  const noTls = "STARTTLS is not supported on this server. Use a port with TLS";
  // The resolver reads this name as 127.0.0.1, and the gateway takes it for another machine.
  const remote = "0x7f000001";
  for (const [host, query, expected] of [
    ["127.0.0.1", "", rejected],
    ["127.0.0.1", "?starttls=true", noTls],
    [remote, "", noTls],
    [remote, "?tls=none", rejected],
  ]) {
    await setSmtpUrl(scene, `smtp://chat:hunter2@${host}:${port}${query}`);
    const { sent, error } = await sendTestEmail(scene, "en");
    assert.equal(sent, false, host + query);
    assertIncludes(error, expected);
  }
  assertLacks(scene.log("gateway-1"), "hunter2");
});

test("keeps an email until a wrong password is corrected", async (t) => {
  const scene = await Scene.alone(t);
  scene.mail.rejectsPasswords = true;
  const ann = await scene.memberWithEmail("ann");
  await setSmtpUrl(scene, scene.mail.url.replace("//", "//chat:wrong@"));
  await scene.post("@ann hello");
  scene.clock.advance(11);
  await waitForJob(scene.owner, "mail", "failed_ms");

  await setSmtpUrl(scene, scene.mail.url);
  const [email] = await scene.expectEmails(ann);
  assertIncludes(email.body, "@ann hello");
});

test("uses STARTTLS if the mail server offers it, and verifies the certificate if TLS is required", async (t) => {
  const scene = await Scene.alone(t);
  scene.mail.certificate = serverCertificate(["mail.example.org"]);
  assert.equal((await sendTestEmail(scene, "en")).error, undefined);
  for (const [tls, error] of [
    ["required", /invalid peer certificate.*trust store/],
    ["none", /encrypt first/],
  ]) {
    await setSmtpUrl(scene, `${scene.mail.url}?tls=${tls}`);
    assert.match((await sendTestEmail(scene, "en")).error, error);
  }
});
