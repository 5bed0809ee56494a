// A pasted list finds the people that it means, and guesses nobody.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Directory } from "../../../src/features/bulk/pasted-people.ts";

const TEAM = [
  ["Ann Lee", "ann@x.org"],
  ["Ann Roe", "roe@x.org"],
  ["Ben", "ben@x.org"],
  ["Cleo Díaz", "cleo@x.org"],
  ["dora.buoy"],
  ["René"],
  ["Renè"],
  ["Smith, Jo"],
  ["山田 太郎"],
].map(([name = "", email], id) => ({ id, name, email }));
const forAdmin = new Directory(TEAM);
const forMember = new Directory(TEAM.map(({ id, name }) => ({ id, name })));

/** A found person's name, `text?candidates` or `text?`. */
function read(text: string, directory: Directory<{ id: number; name: string }> = forAdmin): string[] {
  return directory
    .find(text)
    .map((one) => one.person?.name ?? `${one.text}?${one.candidates.map(({ name }) => name).join("|")}`);
}

test("finds the same people in every common form of a list", () => {
  for (const text of [
    "Ann Lee\nBen\nCleo Díaz",
    "\r\nAnn Lee\r\n\r\nBen\r\nCleo Díaz\r\n",
    "Ann Lee, Ben,Cleo Díaz,",
    "Ann Lee; Ben；Cleo Díaz",
    "ANN\u00a0LEE, \u200bben\u200e, cleo  diaz",
    "@Ann Lee @Ben @Cleo Díaz",
    "- Ann Lee\n• @ben\n3. Cleo Di\u0301az",
    "ann.lee, Ben, Díaz Cleo",
    "ANN@X.ORG ben@x.org mailto:cleo@x.org",
    "Ann Lee, ben@x.org, Cleo Díaz, Ben, ann@x.org",
    'Ann Lee <ann@x.org>, Ben <ben@x.org>, "Díaz, Cleo" <cleo@x.org>',
    "Lee, Ann <ann@x.org>; Ben <ben@x.org>; Díaz, Cleo <cleo@x.org>",
    "Ann\tLee\tSales\nBen\t\tLegal\nCleo\tDíaz\tSales",
    "Ann Lee\tann@x.org\tAnn Roe\nBen\tben@x.org\tAnn Roe\nCleo\tcleo@x.org\tAnn Roe",
    "Ann Lee,ann@x.org,Sales\nBen,ben@x.org,Legal\nCleo Díaz,cleo@x.org,Sales",
  ])
    assert.deepEqual(read(text), ["Ann Lee", "Ben", "Cleo Díaz"], JSON.stringify(text));
});

test("finds names with separators, dots and other scripts", () => {
  assert.deepEqual(read("Smith, Jo\nDora Buoy\n山田\u3000太郎、Ben"), [
    "Smith, Jo",
    "dora.buoy",
    "山田 太郎",
    "Ben",
  ]);
});

test("asks instead of guessing", () => {
  assert.deepEqual(read("Ann, @cleo, Rene, René"), [
    "Ann?Ann Lee|Ann Roe",
    "@cleo?Cleo Díaz",
    "Rene?René|Renè",
    "René",
  ]);
  assert.deepEqual(read("Ann Lee <ann@other.org>"), ["Ann Lee <ann@other.org>?Ann Lee"]);
});

test("reports what it cannot find, but not a spreadsheet's other columns", () => {
  assert.deepEqual(read("Ben, Zed, zed, zed@x.org"), ["Ben", "Zed?", "zed@x.org?"]);
  assert.equal(read("ann@x.org, ben@x.org\nroe@x.org, cleo@x.org", forMember).length, 4);
  assert.deepEqual(read("Zed, Ann Lee <ann@x.org>"), ["Zed?", "Ann Lee"]);
  assert.deepEqual(read("Ben\tSales\nZed\tLegal"), ["Ben", "Zed?"]);
});

test("adds nobody from a spreadsheet's other columns without asking", () => {
  for (const separator of ["\t", ",", ";"])
    for (const [rows, expected] of [
      ["Staff/Name|Manager/Ben|Ann Roe/Cleo Díaz|Ann Roe", "Staff?/Name?/Ben/Ann Roe?Ann Roe/Cleo Díaz"],
      ["Zed|Ann Roe/Yan|Ann Roe", "Zed?/Ann Roe?Ann Roe/Yan?"],
      ["Ann Lee||roe@x.org/Cleo|cleo@x.org|roe@x.org", "Ann Lee/roe@x.org?Ann Roe/Cleo Díaz"],
      ["Ben|roe@x.org/Zed|roe@x.org", "Ben/roe@x.org?Ann Roe/Zed?"],
      ["Name|Email|Manager/Ben|ben@x.org|Ann Roe", "Name?/Ben"],
      ["Staff/Ben|Sales|Ann Roe", "Staff?/Ben/Ann Roe?Ann Roe"],
      ["Ben|Sales, EMEA|Ann Roe/Cleo Díaz|Legal", "Ben/Ann Roe?Ann Roe/Cleo Díaz"],
      ["Ben|Sales/|Ann Roe/||cleo@x.org", "Ben/Ann Roe?Ann Roe/cleo@x.org?Cleo Díaz"],
      ["Ben|Stranger/Ann|Lee", "Ben Stranger?/Ann Lee"],
      ["17|Ben|Ann Roe/18|cleo@x.org|Cleo Díaz", "Ben/Ann Roe?Ann Roe/Cleo Díaz"],
    ] as const)
      assert.equal(read(rows.replaceAll("/", "\n").replaceAll("|", separator)).join("/"), expected);
  assert.deepEqual(read("Ben\tSales\tAnn Roe\r\n"), ["Ben", "Ann Roe?Ann Roe"]);
});

test("asks about a namesake", () => {
  const namesakes = new Directory(["Ann Lee", "Ann Lee 2"].map((name, id) => ({ id, name })));
  assert.deepEqual(read("Ann Lee\nAnn Lee 2", namesakes), ["Ann Lee?Ann Lee|Ann Lee 2", "Ann Lee 2"]);
  assert.deepEqual(read("René <rene@supplier.org>"), ["René <rene@supplier.org>?René"]);
});

test("uses the name beside an email address if the addresses are not known", () => {
  const text = "Lee, Ann <ann@x.org>; ben@x.org\nCleo\tDíaz\tcleo@x.org";
  assert.deepEqual(read(text, forMember), ["Ann Lee", "ben@x.org?", "Cleo Díaz"]);
});

test("reads the team only once, however long the list is", () => {
  let reads = 0;
  const team = Array.from({ length: 20_000 }, (_, id) => ({
    id,
    get name() {
      reads++;
      return `Ann Number${id}`;
    },
  }));
  const list = team.map(({ name }) => name).join(", ");
  const directory = new Directory(team);
  reads = 0;
  assert.equal(directory.find(list).filter(({ person }) => person).length, team.length);
  assert.equal(reads, 0);
});
