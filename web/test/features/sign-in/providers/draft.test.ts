// The form of a provider sends what its user meant, and refuses what cannot work.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  type Draft,
  draftOf,
  firstMistake,
  settingsOf,
} from "../../../../src/features/sign-in/providers/draft.ts";
import { presetDraft, withPreset } from "../../../../src/features/sign-in/providers/presets.ts";

const openId: Draft = { ...presetDraft("keycloak"), issuer: "https://id.example.org/", client_id: "chat" };
const directory: Draft = { ...presetDraft("openldap"), url: "ldaps://ldap.example.org", base_dn: "o=x" };

test("tidies what was pasted, but keeps the slash of an issuer and the commas of a group", () => {
  const settings = settingsOf({
    ...openId,
    issuer: " https://id.example.org/ ",
    scopes: "openid, email  groups",
    allowed_domains: "@Example.org; *@example.com\nexample.org,example.com、example.org，",
    allowed_groups: " cn=a,o=x \n\nSales team\n",
    roles: [
      { group: " leads ", role: "admin" },
      { group: " ", role: "member" },
    ],
  });
  assert.equal(settings.openid?.issuer, "https://id.example.org/");
  assert.equal(settings.openid?.scopes, "openid email groups");
  assert.deepEqual(settings.allowed_domains, ["example.org", "example.com"]);
  assert.deepEqual(settings.allowed_groups, ["cn=a,o=x", "Sales team"]);
  assert.deepEqual(settings.roles, [{ group: "leads", role: "admin" }]);
  const issuer = "https://id.example.org/realms/a/.well-known/openid-configuration";
  assert.equal(settingsOf({ ...openId, issuer }).openid?.issuer, "https://id.example.org/realms/a");
});

test("keeps a stored secret unless another one is typed or it is removed", () => {
  assert.equal("secret" in settingsOf(openId), false);
  assert.equal(settingsOf({ ...openId, secret: " a " }).secret, " a ");
  assert.equal(settingsOf({ ...openId, removes_secret: true }).secret, "");
});

test("saves a provider that was only opened as it was", () => {
  for (const draft of [openId, directory]) {
    const stored = settingsOf({
      ...draft,
      allowed_domains: "a.example b.example",
      allowed_groups: "cn=a,o=x\nb",
      groups: [{ group: "b", id: 4 }],
      compare_minutes: 7,
    });
    assert.deepEqual(settingsOf(draftOf(stored)), stored);
  }
});

test("names the first field that cannot work", () => {
  const pem = (label: string) => `-----BEGIN ${label}-----\nAA==\n-----END ${label}-----\n`;
  for (const [draft, expected] of [
    [openId, undefined],
    [{ ...directory, certificate: pem("CERTIFICATE") }, undefined],
    [{ ...openId, name: " ", issuer: "" }, ["name", "empty"]],
    [{ ...openId, issuer: "id.example.org" }, ["issuer", "noWebAddress"]],
    [{ ...directory, url: "https://ldap.example.org" }, ["url", "noDirectoryAddress"]],
    [
      { ...directory, allowed_domains: "a.example", trusts_addresses: false },
      ["allowed_domains", "needsTrust"],
    ],
    [{ ...directory, certificate: "ca.pem" }, ["certificate", "noCertificate"]],
    [{ ...openId, certificate: pem("CERTIFICATE") + pem("EC PRIVATE KEY") }, ["certificate", "privateKey"]],
  ] as const)
    assert.deepEqual(firstMistake(draft), expected);
});

test("replaces the values of a preset by those of another, but not what was typed", () => {
  const changed = withPreset({ ...directory, name: "Office" }, "openldap", "activeDirectory");
  assert.deepEqual(
    [changed.name, changed.url, changed.id_attribute],
    ["Office", directory.url, "objectGUID"],
  );
  assert.deepEqual(withPreset(presetDraft("google"), "google", "other"), presetDraft("other"));
});
