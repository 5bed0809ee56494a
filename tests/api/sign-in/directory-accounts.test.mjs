// Signing in with the name and the password of a directory.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { runImport } from "../../support/exports/steps.mjs";
import { Directory, DIRECTORY_PASSWORD, needDirectory } from "../../support/servers/directory.mjs";
import { addProvider, checkHidden, groupMembers, signInResponse, startTeam } from "./providers.mjs";

await needDirectory();
const team = await startTeam();
const directory = await Directory.start({ people: { ann: { cn: "Ann Lee" } } });
after(() => directory.stop());

/** @type {(name: string, password?: string) => Promise<{result: string, client: any, me: any}>} */
async function enter(name, password = DIRECTORY_PASSWORD) {
  const client = team.visitor();
  const result = await client.signIn(name, password);
  return { result, client, me: await client.me() };
}

test("signs in over ldaps and StartTLS, and finds the account by the entry's id", async (t) => {
  await directory.addPeople({ bea: { cn: "Béa Groß", userPassword: "pässword with spaces " } });
  const provider = await addProvider(team, t, directory);
  const { me } = await enter("bea", "pässword with spaces ");
  assert.deepEqual([me.name, me.role], ["Béa Groß", "member"]);

  await provider.save({ directory: { url: directory.startTlsUrl } });
  await directory.rename("bea", "beatrice");
  await directory.change("beatrice", { userPassword: DIRECTORY_PASSWORD });
  assert.equal((await enter(" BEATRICE ")).me.id, me.id);
  assert.equal((await enter("beatrice", "pässword with spaces ")).result, "wrong_credentials");

  await directory.addPeople({ bea: { cn: "Béa Groß" } });
  assert.equal((await enter("bea")).me.name, "Béa Groß 2", "who inherits a login gets an own account");
});

test("refuses an empty password, which the directory would accept", async (t) => {
  await addProvider(team, t, directory);
  for (const password of ["", " ", "\0", `${DIRECTORY_PASSWORD}\0`]) {
    assert.equal((await enter("ann", password)).result, "wrong_credentials", JSON.stringify(password));
  }
  assert.equal(await team.person("Ann Lee"), undefined);
});

test("takes the characters of filters in a name as they are", async (t) => {
  await directory.addPeople({ "o*(x)\\": { cn: "Odd" } });
  await addProvider(team, t, directory);
  for (const name of [
    "*",
    "an*",
    "ann)(uid=*",
    "*)(|(uid=ann",
    "\\61nn",
    "ann\0",
    "(",
    directory.dn("ann"),
  ]) {
    assert.equal((await enter(name)).result, "wrong_credentials", name);
  }
  assert.equal((await enter("o*(x)\\")).me.name, "Odd");
});

test("lets no one in by a name that two entries have", async (t) => {
  await directory.addPeople({ kim1: { uid: ["kim1", "kim"] }, kim2: { uid: ["kim2", "kim"] } });
  await addProvider(team, t, directory);
  assert.equal((await enter("kim")).result, "wrong_credentials");
  assert.equal((await enter("kim2")).me.name, "kim2");
});

test("answers alike for an unknown name, a wrong password and an entry outside of the filter", async (t) => {
  await directory.addPeople({ temp: { employeeType: "extern" } });
  await addProvider(team, t, directory, { directory: { filter: "(&(uid=*)(!(employeeType=extern)))" } });
  const unknown = await signInResponse(team, "nobody", DIRECTORY_PASSWORD);
  assert.equal(unknown.code, "wrong_credentials");
  assert.deepEqual(await signInResponse(team, "ann", "a guessed password"), unknown);
  assert.deepEqual(await signInResponse(team, "temp", DIRECTORY_PASSWORD), unknown);
  assert.equal((await team.lastAudit("sign_in_failed")).method, "password");
});

test("keeps an account of the chat apart from an entry with its name", async (t) => {
  await directory.addPeople({ owner: { cn: "Owner" } });
  await addProvider(team, t, directory);
  const { me } = await enter("owner");
  assert.deepEqual([me.name, me.role], ["Owner 2", "member"]);
  assert.equal((await enter("owner", PASSWORD)).me.role, "owner");
});

test("uses the addresses of a directory only if they are trusted", async (t) => {
  const cal = await (await team.signUp("Cal", { email: "cal@example.org" })).me();
  await directory.addPeople({ mallory: { mail: "cal@example.org" } });
  const provider = await addProvider(team, t, directory, { links_by_address: true });
  assert.equal((await enter("cal@example.org")).result, "wrong_credentials");
  assert.equal((await enter("mallory")).me.name, "mallory");
  await directory.remove("mallory");

  await directory.addPeople({ cal: { mail: "cal@example.org" }, dee: { mail: "dee@example.net" } });
  await provider.save({ trusts_addresses: true });
  assert.equal((await enter("cal")).result, "link_needed");
  await provider.save({ trusts_addresses: true, links_by_address: true, allowed_domains: ["example.org"] });
  assert.equal((await enter("cal@example.org")).me.id, cal.id);
  assert.equal((await enter("dee")).result, "not_admitted");
});

test("says when a sign-in claims an imported account", async (t) => {
  const slack = new SlackExport();
  slack.user("Imported", { email: "imp@example.org" });
  await runImport(team, slack);
  await directory.addPeople({ imp: { mail: "imp@example.org" } });
  await addProvider(team, t, directory, { trusts_addresses: true, links_by_address: true });
  for (const expected of [true, undefined]) {
    const { user, claimed } = await team
      .visitor()
      .ok("POST", "/sign-in", { name: "imp", password: DIRECTORY_PASSWORD });
    assert.deepEqual([user.name, claimed], ["Imported", expected]);
  }
});

test("admits and maps by groups, named in full or by their first value", async (t) => {
  await directory.addPeople({ eli: {}, flo: {}, gus: {} });
  await directory.setGroup("Staff", ["eli", "flo"]);
  await directory.setGroup("it", ["eli", "gus"]);
  const { id } = await team.owner.ok("POST", "/groups", { name: "helpdesk" });
  await addProvider(team, t, directory, {
    allowed_groups: ["staff"],
    default_role: "guest",
    roles: [{ group: directory.groupDn("it"), role: "admin" }],
    groups: [{ group: "it", id }],
  });
  assert.equal((await enter("eli")).me.role, "admin");
  assert.equal((await enter("flo")).me.role, "guest");
  assert.equal((await enter("gus")).result, "not_admitted");
  assert.equal((await enter("gus", "a guessed password")).result, "wrong_credentials");
  assert.deepEqual(await groupMembers(team, id), ["eli"]);
});

test("links an account by the entry's password, which then confirms its sessions", async (t) => {
  await directory.addPeople({ hana: {} });
  const { id } = await addProvider(team, t, directory, { creates_accounts: false });
  const [hannah, ivo] = [await team.signUp("Hannah"), await team.signUp("Ivo")];
  /** @type {(client: any, password: string) => Promise<string | undefined>} */
  const link = async (client, password) =>
    (await client.send("POST", `/me/providers/${id}`, { name: "hana", password })).code;
  assert.equal((await enter("hana")).result, "not_admitted");
  assert.equal(await link(hannah, ""), "wrong_credentials");
  assert.equal(await link(hannah, DIRECTORY_PASSWORD), undefined);
  assert.equal(await link(ivo, DIRECTORY_PASSWORD), "name_taken");
  assert.equal((await enter("hana")).me.name, "Hannah");

  await hannah.ok("POST", "/me/confirm", { password: DIRECTORY_PASSWORD });
  assert.equal((await hannah.send("POST", "/me/confirm", { password: "" })).code, "wrong_credentials");
  assert.equal(
    (await ivo.send("POST", "/me/confirm", { password: DIRECTORY_PASSWORD })).code,
    "wrong_credentials",
  );
});

test("takes the passwords of a directory while those of the chat are off", async (t) => {
  await team.signUp("Jon");
  t.after(() => team.setPolicy({ passwords: true }));
  await addProvider(team, t, directory);
  await team.setPolicy({ passwords: false });
  assert.equal((await enter("Jon", PASSWORD)).result, "passwords_off");
  assert.equal((await enter("ann")).result, "signed_in");
});

test("sends no password to a server whose certificate is not trusted", async (t) => {
  const provider = await addProvider(team, t, directory, { certificate: "" });
  assert.equal((await enter("ann")).result, "provider_failed");
  await provider.save({ certificate: "", directory: { url: directory.startTlsUrl } });
  assert.equal((await enter("ann")).result, "provider_failed");
});

for (const [state, fail, mend] of [
  ["is down", () => directory.down(), () => directory.up()],
  ["hangs", () => directory.pause(), () => directory.resume()],
]) {
  test(`says that the directory ${state}, and lets the others in`, async (t) => {
    await addProvider(team, t, directory);
    t.after(mend);
    await fail();
    const waiting = Promise.all(["ann", "nobody", "Owner"].map((name) => enter(name)));
    assert.equal((await enter("Owner", PASSWORD)).result, "signed_in");
    assert.deepEqual(new Set((await waiting).map(({ result }) => result)), new Set(["provider_failed"]));
    await mend();
    assert.equal((await enter("ann")).result, "signed_in");
  });
}

test("has shown no password", async () => {
  await checkHidden(team, [directory.bindPassword, DIRECTORY_PASSWORD, "a guessed password"]);
});
