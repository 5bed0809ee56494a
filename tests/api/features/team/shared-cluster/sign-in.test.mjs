// What sign-in promises to scripts, and against someone who has read a backup. The sign-in methods
// themselves are tested in tests/api/sign-in and tests/browser/sign-in.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid, newSecret, PASSWORD } from "../../../../support/credentials.mjs";
import { STEP_MS, totpCode } from "../../../../support/totp.mjs";
import { expectStatus } from "../../src/checks.mjs";
import { createToken, postJson, postRaw } from "../../src/steps.mjs";
import { localUrl } from "../../src/team.mjs";
import { readClusterKey, reencryptPendingSignIn, signLink } from "../src/cluster-key.mjs";
import { team } from "./team.mjs";

/** A new user with an authenticator app, and the credentials without a code. */
async function userWithApp() {
  const ann = await team.signUp();
  const { key, state } = await ann.ok("POST", "/me/totp-secret");
  const { recovery_codes } = await ann.ok("PUT", "/me/totp", {
    state,
    secret: newSecret(),
    code: totpCode(key, Date.now()),
  });
  return {
    id: ann.id,
    key,
    recoveryCodes: recovery_codes,
    credentials: { name: ann.name, password: PASSWORD },
  };
}

test("signs in with a password and an authenticator code, which works once", async () => {
  const { id, key, credentials } = await userWithApp();
  const [browser, another] = [team.visitor(), team.visitor()];
  assert.equal(await browser.signIn(credentials.name, "wrong horse battery"), "wrong_credentials");
  assert.equal(await browser.signIn(credentials.name, PASSWORD), "second_factor_needed");
  await expectStatus(browser, 401, "POST /sign-in/second-factor", {
    code: totpCode(key, Date.now() + 10 * STEP_MS),
  });
  assert.equal(await browser.me(), undefined);
  // The current code was used to add the app. The gateway accepts the next one, too.
  const code = totpCode(key, Date.now() + STEP_MS);
  await expectStatus(browser, 200, "POST /sign-in/second-factor", { code });
  assert.equal((await browser.me()).id, id);
  await expectStatus(another, 401, "POST /sign-in", { ...credentials, code });
});

test("tells a released client what an account with a second factor needs", async () => {
  const { recoveryCodes, credentials } = await userWithApp();
  const signIn = (fields) =>
    postJson(`${team.cluster.url}/api/v1/sign-in`, { cid: newCid(), ...credentials, ...fields });
  const refusal = await signIn();
  for (const part of [/^403 /, /second_factor_needed/, /use an access token/]) assert.match(refusal, part);
  for (const status of [/^200 /, /^401 /]) assert.match(await signIn({ code: recoveryCodes[0] }), status);
});

test("rejects a pending sign-in that was encrypted with a leaked key", async () => {
  const { recoveryCodes, credentials } = await userWithApp();
  const browser = team.visitor();
  await expectStatus(browser, 403, "POST /sign-in", credentials);
  const [[name, genuine]] = browser.cookies;
  await team.cluster.restart();

  const forged = reencryptPendingSignIn(await readClusterKey(team), genuine);
  for (const [cookie, status] of [
    [forged, 401],
    [genuine, 200],
  ]) {
    browser.cookies.set(name, cookie);
    await expectStatus(browser, status, "POST /sign-in/second-factor", { code: recoveryCodes[0] });
  }
});

test("rejects an email address whose link was signed with a leaked key", async () => {
  await expectStatus(await team.signUp(), 204, "PUT /me/email", { email: "ann@example.org" });
  const genuine = localUrl(team, (await team.mail.emails.take("an email")).link);
  const [, route, encoded] = /^(.+)\/([\w-]+)\.[\w-]+$/.exec(genuine);
  await team.cluster.restart();

  const key = await readClusterKey(team);
  const content = String(Buffer.from(encoded, "base64url"));
  assert.equal(`${route}/${signLink(key, content)}`, genuine);
  assert.match(await postRaw(`${route}/${signLink(key, content.replace("ann@", "thief@"))}`), /^404 /);
  assert.match(await postRaw(genuine), /^200 /);
});

test("needs the password on both routes that deactivate the own account", async () => {
  const ann = await team.signUp(team.newName("Admin"), { role: "admin" });
  const patch = `PATCH /people/${ann.id}`;
  for (const caller of [ann, await createToken(team, ann, "all")]) {
    await expectStatus(caller, 401, "POST /me/deactivate", {});
    await expectStatus(caller, 401, patch, { active: false });
  }
  await expectStatus(ann.copy(), 204, patch, { active: false, current: PASSWORD });
  await expectStatus(ann, 401, "GET /me");
});
