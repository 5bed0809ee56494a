// A server with a trusted certificate whose answers are not those of LDAP. A panic in the library that
// reads them would end the gateway.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  attribute,
  BIND,
  BOUND,
  DONE,
  element,
  ENTRY,
  entry,
  SEARCH,
  sequence,
  startScriptedLdap,
  success,
  text,
} from "../../../support/servers/scripted-ldap.mjs";
import { addProvider, checkHidden, diagnose } from "../providers.mjs";
import { team } from "./team.mjs";

/** @typedef {import("../../../support/servers/scripted-ldap.mjs").Bytes} Bytes */
/** @typedef {import("../../../support/servers/scripted-ldap.mjs").Reply} Reply */

/** @type {(...parts: Bytes[]) => Buffer} */
const controls = (...parts) => element(0xa0, sequence(...parts));
const PAGED = text("1.2.840.113556.1.4.319");
const ANN = entry(attribute("entryUUID", text("1")), attribute("uid", text("ann")));
const NOT_UTF8 = [0xff, 0xfe];
// Building this during a request could outlast the gateway's timeout.
const DEEP = Array.from({ length: 20_000 }).reduce((inner) => sequence(inner), text(""));

/** @type {Record<number, (reply: Reply) => Bytes[]>} */
const RIGHT = {
  [BIND]: (reply) => [reply(success(BOUND))],
  [SEARCH]: (reply) => [reply(ANN), reply(success(DONE))],
};

/** @type {[string, number, (reply: Reply) => Bytes[]][]} */
const WRONG = [
  ["text", BIND, () => ["HTTP/1.1 400 Bad Request\r\n\r\n"]],
  ["an empty message", BIND, () => [sequence()]],
  ["a message without an id", BIND, () => [sequence(success(BOUND))]],
  ["a message of 4 GiB", BIND, () => [[0x30, 0x84, 0xff, 0xff, 0xff, 0xff]]],
  ["half a message", BIND, (reply) => [reply(success(BOUND)).subarray(0, 12)]],
  ["a result without fields", BIND, (reply) => [reply(element(BOUND))]],
  ["a result code that is a text", BIND, (reply) => [reply(element(BOUND, text(""), text(""), text("")))]],
  ["an empty result code", BIND, (reply) => [reply(element(BOUND, element(0x0a), text(""), text("")))]],
  ["a referral that is no list", BIND, (reply) => [reply(success(BOUND, element(0xa3, sequence())))]],
  ["an entry for a bind", BIND, (reply) => [reply(ANN)]],
  ["an empty control", BIND, (reply) => [reply(success(BOUND), controls())]],
  ["the result of a bind for a search", SEARCH, (reply) => [reply(success(BOUND))]],
  ["an entry without fields", SEARCH, (reply) => [reply(element(ENTRY))]],
  ["a name that is not UTF-8", SEARCH, (reply) => [reply(element(ENTRY, text(NOT_UTF8), sequence()))]],
  ["an attribute that is not UTF-8", SEARCH, (reply) => [reply(entry(attribute(NOT_UTF8, text("a"))))]],
  ["an attribute without a set", SEARCH, (reply) => [reply(entry(sequence(text("uid"))))]],
  ["a value that is a list", SEARCH, (reply) => [reply(entry(attribute("uid", sequence())))]],
  ["a reference that is no text", SEARCH, (reply) => [reply(element(0x73, sequence()))]],
  ["an entry without the end of the search", SEARCH, (reply) => [reply(ANN)]],
  ["a page without its value", SEARCH, (reply) => [reply(success(DONE), controls(PAGED))]],
  ["a page with a broken value", SEARCH, (reply) => [reply(success(DONE), controls(PAGED, text("x")))]],
  ["lists within lists, 20,000 deep", SEARCH, (reply) => [reply(DEEP)]],
];

/** The request that gets the wrong answer, after which the connection ends. */
let fault;
const directory = await startScriptedLdap(({ operation, reply }) =>
  fault?.operation === operation
    ? { send: fault.answer(reply), close: true }
    : { send: RIGHT[operation]?.(reply) ?? [] },
);
after(directory.stop);

test("signs in while this server answers correctly", async (t) => {
  await addProvider(team, t, directory);
  assert.equal(await team.visitor().signIn("ann", "any password"), "signed_in");
});

for (const [what, operation, answer] of WRONG) {
  test(`survives ${what}`, async (t) => {
    fault = { operation, answer };
    await addProvider(team, t, directory);
    const { steps } = await diagnose(team, directory.settings());
    assert.equal(steps[operation === BIND ? "service_account" : "people"], "bad_answer");
    assert.equal(await team.visitor().signIn("ann", "any password"), "provider_failed");
  });
}

test("has shown no password", async () => {
  await checkHidden(team, ["secret of the service", "any password"]);
});
