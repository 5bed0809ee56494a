// Saving the settings of a directory, and each problem that their test reports.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { Directory, DIRECTORY_PASSWORD, needDirectory } from "../../support/servers/directory.mjs";
import { addProvider, checkHidden, diagnose, startTeam } from "./providers.mjs";

await needDirectory();
const team = await startTeam();
const people = { ann: {}, kim1: { uid: ["kim1", "kim"] }, kim2: { uid: ["kim2", "kim"] } };
const directory = await Directory.start({ people, groups: { staff: ["ann"] } });
after(() => directory.stop());

/**
 * The last step of a test as `STEP: PROBLEM`.
 * @type {(changes?: object, options?: {person?: string, of?: Directory}) => Promise<string>}
 */
async function outcome(changes, { person, of = directory } = {}) {
  const { steps } = await diagnose(team, of.settings(changes), { person });
  return Object.entries(steps).at(-1).join(": ");
}

/** @type {(t: import("node:test").TestContext, options: object) => Promise<Directory>} */
async function another(t, options) {
  const started = await Directory.start(options);
  t.after(() => started.stop());
  return started;
}

test("passes right settings, counts the people, and finds one", async () => {
  for (const url of [directory.url, directory.startTlsUrl]) {
    const settings = directory.settings({ allowed_groups: ["staff"], directory: { url } });
    const { steps, details } = await diagnose(team, settings, { person: "ann" });
    assert.deepEqual(steps, {
      connection: "ok",
      service_account: "ok",
      people: "ok",
      groups: "ok",
      person: "ok",
    });
    assert.deepEqual([details.people, details.person], ["3", directory.dn("ann")]);
  }
});

test("reports a directory that is down or hangs", async (t) => {
  const of = await another(t, {});
  of.pause();
  assert.equal(await outcome({}, { of }), "connection: timeout");
  await of.down();
  assert.equal(await outcome({}, { of }), "connection: unreachable");
});

test("reports a certificate of an unknown authority, or for another name", async (t) => {
  const of = await another(t, { names: "DNS:ldap.example.org" });
  assert.equal(await outcome({ certificate: "" }), "connection: certificate");
  assert.equal(await outcome({ certificate: of.certificate }), "connection: certificate");
  assert.equal(await outcome({}, { of }), "connection: certificate");
});

test("never goes on without TLS", async (t) => {
  assert.equal(await outcome({}, { of: await another(t, { tls: false }) }), "connection: no_tls");
  for (const url of [
    directory.startTlsUrl.replace("ldap:", "ldaps:"),
    directory.url.replace("ldaps:", "ldap:"),
  ]) {
    assert.equal(await outcome({ directory: { url } }), "connection: no_tls", url);
  }
});

test("reaches no directory outside of outgoing_networks", async () => {
  const closed = await startTeam({ env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "" } });
  assert.deepEqual((await diagnose(closed, directory.settings())).steps, { connection: "address_refused" });
});

test("tells apart why no people are found", async (t) => {
  assert.equal(await outcome({ secret: "a mistyped password" }), "service_account: bind_refused");
  for (const [changes, problem] of [
    [{ base_dn: "dc=example,dc=net" }, "base_missing"],
    [{ filter: "(uid=ann" }, "filter_invalid"],
    [{ filter: "(objectClass=device)" }, "no_people"],
    [{ id_attribute: "objectGUID" }, "attribute_missing"],
    [{ login_attribute: "sAMAccountName" }, "attribute_missing"],
  ]) {
    assert.equal(await outcome({ directory: changes }), `people: ${problem}`);
  }
  assert.equal(await outcome({}, { of: await another(t, { people, sizeLimit: "2" }) }), "people: incomplete");
});

test("names the groups in which no one is", async () => {
  const settings = directory.settings({
    allowed_groups: ["staff"],
    roles: [{ group: "admins", role: "admin" }],
  });
  const { steps, details } = await diagnose(team, settings);
  assert.deepEqual([steps.groups, details.groups], ["groups_missing", "admins"]);
});

test("says why a person could not sign in", async () => {
  assert.equal(await outcome({}, { person: "an*" }), "person: person_not_found");
  assert.equal(await outcome({}, { person: "kim" }), "person: person_ambiguous");
  assert.equal(
    await outcome({ allowed_groups: ["staff"] }, { person: "kim1" }),
    "person: person_not_allowed",
  );
});

test("refuses to save what cannot work, or would mix people up", async (t) => {
  const { id } = await addProvider(team, t, directory);
  assert.equal(await team.visitor().signIn("ann", DIRECTORY_PASSWORD), "signed_in");
  for (const [changes, message] of [
    [{ secret: "" }, /^secret:/],
    [{ secret: undefined, directory: { url: directory.startTlsUrl } }, /^secret:/],
    [{ certificate: "not one" }, /^certificate:/],
    [{ allowed_domains: ["example.org"] }, /trusts_addresses/],
    [{ directory: { url: "127.0.0.1" } }, /^url:/],
    [{ directory: { filter: "(uid=ann" } }, /^filter:/],
    [{ directory: { login_attribute: "uid=*)(cn" } }, /^login_attribute:/],
    [{ directory: { id_attribute: "uid" } }, /same_people/],
  ]) {
    const { status, body } = await team.owner.send("PUT", `/providers/${id}`, {
      provider: directory.settings(changes),
    });
    assert.equal(status, 400, JSON.stringify(changes));
    assert.match(body.error.message, message);
  }
});

test("has shown no password", async () => {
  await checkHidden(team, [directory.bindPassword, DIRECTORY_PASSWORD, "a mistyped password"]);
});
