// Searches through the search panel.

import assert from "node:assert/strict";

import { expect } from "../../support/expect.mjs";
import { settle } from "./settle.mjs";

export async function search(person, query) {
  if ((await person.id("search-field").count()) === 0) await person.id("search").click();
  await person.id("search-field").fill(query);
  await person.id("search-field").press("Enter");
}

/** Searches until there are `count` hits, because the index is a little behind the log. */
export async function finds(person, query, count) {
  await expect(async () => {
    // The hits of the previous search stay on the screen until the response arrives.
    const responding = person.page.waitForResponse(/\/api\/v1\/search\?/, { timeout: 10_000 });
    const [response] = await Promise.all([responding, search(person, query)]);
    assert.equal(response.status(), 200);
    await response.finished();
    await settle(person.page);
    const hits = await person.id("search-hit").allTextContents();
    assert.equal(hits.length, count, `${person.name} searches for "${query}" and finds: ${hits}`);
  }).toPass({ timeout: 30_000, intervals: [100] });
}
