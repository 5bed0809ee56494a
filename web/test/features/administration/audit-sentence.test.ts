// Entries of the audit log read as sentences, for each kind of author and subject.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { AuditAction, AuditEntry } from "../../../src/generated/api.ts";

const fake = (name: string, value: unknown) =>
  Object.defineProperty(globalThis, name, { value, configurable: true });
fake("localStorage", { getItem: () => null });
fake("navigator", { languages: ["en-GB"] });
const { switchTo } = await import("../../../src/core/i18n/language.ts");
const { administration } = await import("../../../src/core/i18n/administration/words.ts");
const { memberChangesOf, sentenceOf } = await import("../../../src/features/administration/audit-sentence.ts");

const ann = { id: 1, name: "Ann" };
const ben = { id: 2, name: "Ben" };

function written(action: AuditAction, about: Partial<AuditEntry> = {}): string {
  return sentenceOf({ id: "1", ts: 0, author: ann, action, ...about });
}

test("writes what an admin did to whom", async () => {
  await switchTo("en");
  for (const [sentence, action, about] of [
    ["Ann made Ben an admin", "role_changed", { user: ben, role: "admin" }],
    ["Ann is now a member", "role_changed", { user: ann, role: "member" }],
    ["An operator reset Ann's password", "password_reset", { author: { id: 0, name: "" }, user: ann }],
    ["Ann deactivated Ben", "deactivated", { user: ben }],
    ["Ann deactivated their own account", "deactivated", { user: ann }],
    ["Ann created an invitation", "invitation_created", { role: "member" }],
    ["Ann created an invitation for guests to #lab", "invitation_created", { role: "guest", room_name: "lab" }],
    ["Ann created the group @design", "group_created", { group: "design" }],
    ["Ann deleted the group @design", "group_deleted", { group: "design" }],
    ["Ann started an import from slack", "import_started", { detail: "slack" }],
    ["Ann set messages to be deleted after 1 day", "retention_changed", { detail: "1" }],
    ["Ann set messages to be kept forever", "retention_changed", { detail: "0" }],
    ["Ann set messages in #lab to be deleted after 30 days", "retention_changed", { detail: "30", room_name: "lab" }],
    ["Ann set #lab to use the team's retention policy", "retention_changed", { detail: "0", room_name: "lab" }],
    ["Ann put a private room on legal hold", "retention_changed", { detail: "hold", room_name: "" }],
    ["Ann erased Ben's account", "account_erased", { user: ben }],
    ["Ann erased Ben's account and deleted the rooms that it created", "account_erased", { user: ben, detail: "rooms" }],
    ["Ann placed a legal hold on all conversations of Ben", "legal_hold_placed", { user: ben }],
    ["Ann placed a legal hold on “lab”", "legal_hold_placed", { room_name: "lab" }],
    ["Ann lifted the legal hold on a private room", "legal_hold_lifted", { room_name: "" }],
    ["Ann erased their own account", "account_erased", { user: ann }],
    ["Ann exported #lab", "exported_room", { room_name: "lab" }],
    ["Ann exported a private conversation", "exported_room", { room_name: "" }],
    ["The server berlin-1 joined the cluster", "server_joined", { detail: "berlin-1" }],
    ["Ann sent a test email", "test_mail_sent", {}],
    ["Ann archived a private room", "room_archived", { room_name: "" }],
    ["Ann removed Ben's profile photo", "picture_removed", { user: ben }],
    ["Ann deleted the emoji :ship:, added by Ben", "emoji_deleted", { user: ben, emoji: "ship" }],
    ["Ann deleted the emoji :ship:", "emoji_deleted", { user: ann, emoji: "ship" }],
    ["Ann removed Ben from #lab", "member_removed", { user: ben, room_name: "lab" }],
  ] as const)
    assert.equal(written(action, about), sentence);
  await switchTo("de");
  for (const [sentence, action, about] of [
    ["Ann hat Ben die Rolle Admin gegeben", "role_changed", { user: ben, role: "admin" }],
    ["Ann hat Ben aus einem privaten Raum entfernt", "member_removed", { user: ben, room_name: "" }],
    ["Ann hat die Gruppe @design geändert", "group_changed", { group: "design" }],
    ["Ann hat eine Test-E-Mail gesendet", "test_mail_sent", {}],
    ["Ann hat einen privaten Raum archiviert", "room_archived", { room_name: "" }],
  ] as const)
    assert.equal(written(action, about), sentence);
});

test("writes what happened to guests, managers and the members of a group", async () => {
  await switchTo("en");
  const nobody = { id: 0, name: "" };
  const lab = { user: ben, room_name: "lab" };
  for (const [sentence, action, about] of [
    ["Ann added the guest Ben to #lab", "guest_added", lab],
    ["Ben joined a private room as a guest", "guest_added", { author: ben, user: ben, room_name: "" }],
    ["The guest Ben was added to #lab through the group @ops", "guest_added", { ...lab, author: nobody, group: "ops" }],
    ["Ann made Ben a manager of #lab", "manager_appointed", lab],
    ["Ann dismissed Ben as manager of #lab", "manager_dismissed", lab],
    ["Ben stepped down as manager of #lab", "manager_dismissed", { ...lab, author: ben }],
    ["Ann renamed a private room", "room_renamed", { room_name: "" }],
    ["Ann removed Ben's end date", "end_date_changed", { user: ben }],
    ["The guest Ben was deactivated on their end date", "guest_expired", { author: nobody, user: ben }],
  ] as const)
    assert.equal(written(action, about), sentence);
  const detail = String(Date.UTC(2031, 5, 15));
  assert.match(written("end_date_changed", { user: ben, detail }), /^Ann set Ben's access to end on .*June 2031/);
  const change: AuditEntry = { id: "1", ts: 0, author: ann, action: "group_changed" };
  assert.deepEqual(memberChangesOf(change), []);
  assert.deepEqual(memberChangesOf({ ...change, added: [ann, ben], removed: [ben] }), ["Added: Ann and Ben", "Removed: Ben"]);
});

test("writes how people signed in, and names visitors, providers and operators as authors", async () => {
  const nobody = { author: { id: 0, name: "" } };
  const company = { ...nobody, user: ben, provider: "Company" };
  await switchTo("en");
  for (const [sentence, action, about] of [
    ["Ann signed in", "signed_in", {}],
    ["Ann signed in through Company", "signed_in", { method: "provider", provider: "Company" }],
    ["Ann signed in through Company with a passkey", "signed_in", { method: "passkey", provider: "Company" }],
    ["A visitor failed to sign in with a password", "sign_in_failed", { ...nobody, method: "password" }],
    ["A visitor failed to sign in as Ben through Company", "sign_in_failed", { ...company, method: "provider" }],
    ["A visitor requested a password reset email for Ben", "password_link_created", { ...nobody, user: ben }],
    [
      "An operator created a password reset link for Ben",
      "password_link_created",
      { ...nobody, user: ben, by_operator: true },
    ],
    ["An operator unlinked Ben from Company", "provider_unlinked", { ...company, by_operator: true }],
    ["Ann unlinked their account from Company", "provider_unlinked", { provider: "Company" }],
    ["Ann linked their account to Company", "provider_linked", { user: ann, provider: "Company" }],
    ["The identity provider Company was linked to Ben by email address", "provider_linked", company],
    ["The identity provider Company deactivated Ben", "deactivated", company],
    ["The identity provider Company changed Ben's email address", "address_changed", company],
    ["Ann changed their email address", "address_changed", {}],
    ["Ann added an authenticator app", "second_factor_added", { method: "totp" }],
  ] as const)
    assert.equal(written(action, about), sentence);
  await switchTo("de");
  for (const [sentence, action, about] of [
    ["Ann hat sich mit einem Passkey angemeldet", "signed_in", { method: "passkey" }],
    ["Ein Besucher konnte sich nicht als Ben über Company anmelden", "sign_in_failed", company],
    ["Der Identitätsanbieter Company hat Ben die Rolle Gast gegeben", "role_changed", { ...company, role: "guest" }],
  ] as const)
    assert.equal(written(action, about), sentence);
});

test("keeps the order of the words around a name in Arabic or Hebrew", async () => {
  await switchTo("en");
  const user = { id: 3, name: "نور" };
  assert.equal(written("deactivated", { user }), "Ann deactivated \u2068نور\u2069");
});

test("writes a sentence for a change that only a newer gateway knows", async () => {
  await switchTo("en");
  const sentence = written("moon_landed" as AuditAction);
  assert.equal(sentence, administration.value.audit.sentences.other("Ann"));
});

test("a restore names the time of the restored state", async () => {
  await switchTo("en");
  const about = { author: { id: 0, name: "" }, by_operator: true, detail: String(Date.UTC(2026, 11, 20, 12)) };
  assert.match(written("cluster_restored", about), /^An operator restored the chat to its state of .*2026/);
});
