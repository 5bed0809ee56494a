// A team of any size gets its links, and a failed request loses none of those that were made.

import assert from "node:assert/strict";
import test from "node:test";

import {
  type ClaimLink,
  collectLinks,
  LINKS_PER_REQUEST,
  linksCsv,
} from "../../../src/features/import-export/claim-links.ts";

const PEOPLE = Array.from({ length: 120 }, (_, index) => index + 1);
const linkOf = (id: number): ClaimLink => ({ id, name: `p${id}`, secret: `s${id}`, mailed: false });

test("asks for each person once, within the limit of a request", async () => {
  const sizes: number[] = [];
  const progress: number[] = [];
  const ask = async (ids: number[]): Promise<ClaimLink[]> => {
    sizes.push(ids.length);
    return ids.map(linkOf);
  };
  const collected = await collectLinks(PEOPLE, LINKS_PER_REQUEST, ask, (done) => progress.push(done));
  assert.deepEqual(collected, { links: PEOPLE.map(linkOf) });
  assert.deepEqual(sizes, [50, 50, 20]);
  assert.deepEqual(progress, [0, 50, 100]);
});

test("stops at a failed request, and keeps the earlier links", async () => {
  const error = new Error("no quorum");
  const ask = async (ids: number[]): Promise<ClaimLink[]> => {
    if (ids.includes(51)) throw error;
    return ids.map(linkOf);
  };
  const collected = await collectLinks(PEOPLE, LINKS_PER_REQUEST, ask, () => {});
  assert.deepEqual(collected, { links: PEOPLE.slice(0, 50).map(linkOf), error });
});

test("lists only those who have got a link, with the path of the page", () => {
  const links = [
    { ...linkOf(1), email: "a@example.org" },
    { id: 2, name: "p2", mailed: false, error: "no" },
    linkOf(3),
  ];
  assert.deepEqual(linksCsv(links, "https://example.org/chat/").split("\r\n"), [
    '\ufeff"name","email","link"',
    '"p1","a@example.org","https://example.org/chat/#/password/s1"',
    '"p3","","https://example.org/chat/#/password/s3"',
    "",
  ]);
});
