// Wrong passwords keep nobody else from signing in, and guessing stays limited. The test plays the local proxy.

import assert from "node:assert/strict";
import { test } from "node:test";

import { gatewayEnv } from "../../support/cluster.mjs";
import { newCid, PASSWORD } from "../../support/credentials.mjs";
import { Directory, DIRECTORY_PASSWORD, needDirectory } from "../../support/servers/directory.mjs";
import { Team } from "../../support/team.mjs";
import { upTo } from "../../support/waiting.mjs";

/** So low that no bucket refills while a test runs. */
const LIMITS = gatewayEnv({ sign_ins_per_minute: 3, sign_ins_per_minute_address: 3 });
const start = (t, options) => Team.start({ t, env: LIMITS, mail: true, ...options });

/** Returns the status. Without `address`, the proxy forwards none. */
async function signIn(client, name, password, address) {
  const headers = address && { "x-forwarded-for": address };
  const body = { cid: newCid(), name, password };
  return (await client.http("POST", "/api/v1/sign-in", body, { headers })).status;
}

/** Guesses in parallel, and returns how many guesses the gateway has answered. `guess` gives the name and address. */
async function answeredGuesses(team, count, guess) {
  const statuses = await Promise.all(
    upTo(count).map((number) => {
      const [name, address] = guess(number);
      return signIn(team.visitor(), name, "a wrong guess", address);
    }),
  );
  assert.deepEqual(new Set(statuses), new Set([401, 429]));
  return statuses.filter((status) => status === 401).length;
}

test("a stranger behind a local proxy uses up only their own attempts", async (t) => {
  const team = await start(t);
  assert.equal(await answeredGuesses(team, 10, () => ["Owner", "192.0.2.1"]), 2);
  assert.equal(await signIn(team.visitor(), "Owner", PASSWORD, "192.0.2.1"), 429);
  assert.equal(await signIn(team.visitor(), "Owner", PASSWORD, "192.0.2.2"), 200);
});

for (const [proxy, env, addressOf] of [
  ["forwards no address", {}, () => undefined],
  ["passes on forged addresses", {}, (number) => `192.0.2.${number}`],
  ["is not trusted", gatewayEnv({ trusted_proxies: "198.51.100.1" }), () => "192.0.2.1"],
]) {
  test(`colleagues sign in behind a proxy that ${proxy}, and guessing stays limited`, async (t) => {
    const team = await start(t, { env: { ...LIMITS, ...env } });
    await team.signUp("Ann");
    // Every other guess is at Ann's password.
    const guess = (number) => [number % 2 ? "Ann" : `name${number}`, addressOf(number)];
    const answered = await answeredGuesses(team, 80, guess);
    assert.ok(answered < 30, `${answered} guesses`);
    assert.equal(await signIn(team.visitor(), "Ann", PASSWORD, addressOf(200)), 429);
    assert.equal(await signIn(team.visitor(), "Owner", PASSWORD), 200);
  });
}

test("a known device signs in while its account is under attack, on any gateway and after a restart", async (t) => {
  const team = await start(t, { gateways: 2 });
  const [ann, bob] = [await team.signUp("Ann"), await team.signUp("Bob")];
  const stolen = ann.copy();
  await ann.ok("POST", "/me/password", { current: PASSWORD, password: PASSWORD });
  await ann.ok("POST", "/sign-out", {});
  await team.cluster.restart();
  for (const url of team.cluster.urls) {
    team.cluster.url = ann.url = bob.url = stolen.url = url;
    assert.equal(await answeredGuesses(team, 10, (number) => ["Ann", `192.0.2.${number}`]), 3);
    assert.equal(await signIn(bob, "Ann", PASSWORD, "192.0.2.99"), 429, "Bob's cookie is not hers");
    assert.equal(await signIn(stolen, "Ann", PASSWORD, "192.0.2.99"), 429, "a cookie of her old password");
    assert.equal(await signIn(ann, "Ann", PASSWORD, "192.0.2.1"), 200);
    await ann.ok("POST", "/me/confirm", { password: PASSWORD });
  }
  await Promise.all(upTo(5).map(() => signIn(ann, "Ann", "a wrong guess", "192.0.2.1")));
  assert.equal(await signIn(ann, "Ann", PASSWORD, "192.0.2.1"), 429, "a known device has a limit too");
});

test("a password reset link lets a new device in while the account is under attack", async (t) => {
  const team = await start(t);
  await team.signUp("Ann", { email: "ann@example.org" });
  await answeredGuesses(team, 10, () => ["Ann"]);
  for (const number of upTo(5))
    await team.visitor().send("POST", "/sign-in/forgot", { name: `name${number}` });
  const device = team.visitor();
  await device.ok("POST", "/sign-in/forgot", { name: "Ann" });
  const [, link] = /#\/password\/(\S+)/.exec(await team.mail.next());
  await device.ok("POST", "/sign-in/password", { link, password: "a new sentence" });
  assert.equal(await signIn(device, "Ann", "a new sentence"), 200);
});

test("a common password is rejected wherever one is set", async (t) => {
  const team = await start(t);
  const password = "Password123";
  for (const [client, method, path, body] of [
    [team.visitor(), "POST", "/sign-up", { name: "Ann" }],
    [team.owner, "POST", "/me/password", { current: PASSWORD }],
    [team.visitor(), "POST", "/sign-in/password", { link: "x".repeat(43) }],
  ]) {
    const reply = await client.send(method, path, { ...body, password });
    assert.match(`${reply.status} ${reply.body.error?.message}`, /^400 password: is too common/, path);
  }
});

await needDirectory();

test("a known device signs in with LDAP while its entry is under attack", async (t) => {
  const directory = await Directory.start({ people: { ann: { cn: "Ann Lee" }, bob: { cn: "Bob Day" } } });
  t.after(() => directory.stop());
  const team = await start(t);
  await team.owner.ok("POST", "/providers", { provider: directory.settings() });
  const ann = team.visitor();
  assert.equal(await signIn(ann, "ann", DIRECTORY_PASSWORD), 200);
  await answeredGuesses(team, 10, (number) => ["ann", `192.0.2.${number}`]);
  assert.equal(await signIn(team.visitor(), "ann", DIRECTORY_PASSWORD, "192.0.2.99"), 429);
  assert.equal(await signIn(ann, "ann", DIRECTORY_PASSWORD), 200);
  await ann.ok("POST", "/me/confirm", { password: DIRECTORY_PASSWORD });

  await answeredGuesses(team, 10, (number) => [`name${number}`]);
  assert.equal(await signIn(team.visitor(), "bob", DIRECTORY_PASSWORD), 200, "his first sign-in");
});
