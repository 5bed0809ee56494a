import assert from "node:assert/strict";
import { test } from "node:test";

import type { ProviderName } from "../../../src/generated/api.ts";
import { offerOf } from "../../../src/features/sign-in/offer.ts";

const OPEN = { has_accounts: true, sign_up: "open" } as const;
const COMPANY: ProviderName = { id: 1, name: "Company", kind: "openid" };
const DIRECTORY: ProviderName = { id: 2, name: "Office", kind: "directory" };

test("offers sign-up and passwords while nothing is known", () => {
  assert.deepEqual(offerOf(undefined, undefined, false), {
    needsSetupLink: false,
    maySignUp: true,
    beginsWithSignUp: false,
    showsPassword: true,
    providers: [],
    directories: [],
  });
});

test("follows the mode of sign-up, also for the first account", () => {
  const may = (sign_up: "open" | "invitation" | "closed", has_accounts: boolean, isInvited: boolean) =>
    offerOf({ sign_up, has_accounts }, undefined, isInvited).maySignUp;
  assert.equal(may("open", true, false), true);
  assert.equal(may("invitation", true, false), false);
  assert.equal(may("invitation", true, true), true);
  assert.equal(may("closed", true, true), false);
  assert.equal(may("invitation", false, false), false);
  assert.equal(may("invitation", false, true), true);
  assert.equal(may("open", false, false), true);
});

test("a server without an owner needs a setup link, unless it is a trial", () => {
  const needs = (sign_up: "open" | "invitation", has_accounts: boolean) =>
    offerOf({ sign_up, has_accounts }, undefined, false).needsSetupLink;
  assert.equal(needs("invitation", false), true);
  assert.equal(needs("open", false), false);
  assert.equal(needs("invitation", true), false);
});

test("with passwords off no one signs up, and only a directory keeps the form", () => {
  assert.deepEqual(offerOf(OPEN, { passwords: false, providers: [COMPANY] }, true), {
    needsSetupLink: false,
    maySignUp: false,
    beginsWithSignUp: false,
    showsPassword: false,
    providers: [COMPANY],
    directories: [],
  });
  assert.equal(
    offerOf(OPEN, { passwords: false, providers: [COMPANY, DIRECTORY] }, false).showsPassword,
    true,
  );
});

test("sign-in comes first, unless the visitor is invited or the team is empty", () => {
  assert.equal(offerOf(OPEN, undefined, false).beginsWithSignUp, false);
  assert.equal(offerOf(OPEN, undefined, true).beginsWithSignUp, true);
  assert.equal(offerOf({ ...OPEN, has_accounts: false }, undefined, false).beginsWithSignUp, true);
});
