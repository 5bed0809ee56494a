// Signing in against an Active Directory domain controller.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { needSamba, Samba, SAMBA_ENV, SAMBA_PASSWORD } from "../../support/servers/samba.mjs";
import { addProvider, checkHidden, diagnose, signInResponse, startTeam } from "../sign-in/providers.mjs";

await needSamba();
const samba = await Samba.start();
after(() => samba.stop());
const team = await startTeam({ env: SAMBA_ENV });

/** `NAME: ROLE` of the account, or the error code. @type {(name: string, password?: string) => Promise<string>} */
async function signIn(name, password = SAMBA_PASSWORD) {
  const client = team.visitor();
  const result = await client.signIn(name, password);
  const me = await client.me();
  return me === undefined ? result : `${me.name}: ${me.role}`;
}

test("accepts each form of a Windows logon name, but no other domain", async (t) => {
  await samba.addPeople({ ann: { userPrincipalName: "ann.lee@corp.test", mail: "lee@example.org" } });
  const provider = await addProvider(team, t, samba);
  for (const name of [
    "ann",
    "ann.lee@corp.test",
    "ann@corp.test",
    "CORP\\ann",
    "corp\\ANN",
    "corp.test\\ann",
    "lee@example.org",
  ]) {
    assert.equal(await signIn(name), "ann: member", name);
    assert.equal(await signIn(name, "a guessed password"), "wrong_credentials", name);
    assert.equal((await diagnose(team, samba.settings(), { person: name })).details.person, samba.dn("ann"));
  }
  for (const name of ["OTHER\\ann", "ann@other.test", "*\\ann", "CORP\\an*", "CORP\\", "\\ann"]) {
    assert.equal(await signIn(name), "wrong_credentials", name);
  }
  assert.equal(
    await signIn("CORP\\chat", samba.bindPassword),
    "wrong_credentials",
    "outside the search base",
  );

  await provider.save({ trusts_addresses: false, directory: { url: samba.startTlsUrl } });
  assert.equal(await signIn("ann.lee@corp.test"), "ann: member");
  assert.equal(await signIn("lee@example.org"), "wrong_credentials");
  await provider.save({ directory: { filter: "(!(cn=ann))" } });
  assert.equal(await signIn("CORP\\ann"), "wrong_credentials", "outside the filter");
});

test("does not guess between one user's UPN and another's email address", async (t) => {
  await samba.addPeople({ bea: {}, bob: { mail: "bea@corp.test" } });
  await addProvider(team, t, samba);
  assert.equal(await signIn("bea@corp.test"), "wrong_credentials");
  assert.match((await team.lastAudit("sign_in_failed")).reason, /matches more than one LDAP entry/);
  assert.equal(await signIn("CORP\\bea"), "bea: member");
});

test("counts nested and primary groups at sign-in, in Test and in the sync", async (t) => {
  await samba.addPeople({ cal: {}, dee: {} });
  await samba.setGroup("ops (Köln)", ["cal"]);
  await samba.setGroup("it", [], ["ops (Köln)"]);
  await samba.setGroup("chat-admins", [], ["it"]);
  // Active Directory allows a cycle.
  await samba.setGroup("ops (Köln)", ["cal"], ["chat-admins"]);
  await samba.setGroup("all-staff", [], ["Domain Users"]);
  const settings = {
    allowed_groups: ["Domain Users"],
    default_role: "guest",
    roles: [
      { group: "chat-admins", role: "admin" },
      { group: samba.groupDn("all-staff"), role: "member" },
    ],
  };
  const provider = await addProvider(team, t, samba, settings);
  assert.deepEqual([await signIn("cal"), await signIn("dee")], ["cal: admin", "dee: member"]);
  const { steps } = await diagnose(team, samba.settings(settings), { person: "dee" });
  assert.deepEqual([steps.groups, steps.person], ["ok", "ok"]);

  await samba.setGroup("it", ["dee"]);
  await provider.save({ ...settings, directory: { compare_minutes: 60 } });
  await expect.poll(async () => (await team.settings()).providers[0].compared_ms).toBeDefined();
  expect(await team.person("cal")).toMatchObject({ active: true, role: "member" });
  expect(await team.person("dee")).toMatchObject({ active: true, role: "admin" });
});

test("takes the primary group from the user, who need not be in Domain Users", async (t) => {
  await samba.addPeople({ eli: {} });
  await samba.setGroup("contractors", ["eli"]);
  await samba.tool("user", "setprimarygroup", "eli", "contractors");
  await samba.setGroup("Domain Users", []);
  const provider = await addProvider(team, t, samba, { allowed_groups: ["Domain Users"] });
  assert.equal(await signIn("eli"), "not_admitted");
  await provider.save({ allowed_groups: ["contractors"] });
  assert.equal(await signIn("eli"), "eli: member");
});

test("tells admins, but not the visitor, who was rejected and why", async (t) => {
  await samba.addPeople({ fay: {}, gil: {}, hal: {}, ida: {} });
  await samba.change("fay", { pwdLastSet: "0" });
  await samba.expire("gil");
  await samba.disable("hal");
  await addProvider(team, t, samba, { directory: { filter: "(objectClass=user)" } });
  const unknown = await signInResponse(team, "nobody", SAMBA_PASSWORD);
  for (const [name, password, why] of [
    ["fay", SAMBA_PASSWORD, "the password must be changed first"],
    ["gil", SAMBA_PASSWORD, "the account has expired"],
    ["hal", SAMBA_PASSWORD, "the account is disabled"],
    ["ida", "a guessed password", "the server rejected the password"],
  ]) {
    assert.deepEqual(await signInResponse(team, name, password), unknown);
    const { provider, reason } = await team.lastAudit("sign_in_failed");
    assert.deepEqual([provider, reason], ["Active Directory", `${name}: ${why}`]);
  }
  const lookup = await diagnose(team, samba.settings(), { person: "gil" });
  assert.deepEqual(
    [lookup.steps.person, lookup.details.person],
    ["person_not_allowed", "the account has expired"],
  );
  const asService = samba.settings({ secret: SAMBA_PASSWORD, directory: { bind_dn: samba.dn("gil") } });
  assert.match((await diagnose(team, asService)).details.service_account, /the account has expired/);
});

test("says to replace the certificate that Samba generates", async (t) => {
  t.after(() => samba.down().then(() => samba.up()));
  await samba.down();
  await samba.up({ generatedCertificate: true });
  for (const pasted of ["ca", "cert"]) {
    const { steps, details } = await diagnose(
      team,
      samba.settings({ certificate: await samba.generated(pasted) }),
    );
    assert.equal(steps.connection, "certificate");
    assert.match(details.connection, /no subjectAltName: issue a new certificate/, pasted);
  }
});

test("no answer or log contains a password", async () => {
  await checkHidden(team, [SAMBA_PASSWORD, samba.bindPassword, "a guessed password"]);
});
