// Reads and changes a user's "Later" past the page, as another device would.

import { newCid } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";

/** `path` follows `/api/v1/later`. Repeats the request, as clients do, until the cluster accepts it. */
export async function callLater(person, method, path = "", body = undefined) {
  const { origin } = new URL(person.page.url());
  const request = { method, headers: { origin }, data: body && { cid: newCid(), ...body } };
  let text;
  await expect(async () => {
    const response = await person.page.request.fetch(`${origin}/api/v1/later${path}`, request);
    text = await response.text();
    expect(response.ok(), text).toBe(true);
  }).toPass({ timeout: 30_000, intervals: [100] });
  return text === "" ? undefined : JSON.parse(text);
}

export function openRoomId(person) {
  return Number(/rooms\/(\d+)/.exec(person.page.url())[1]);
}

/** Lets the next request reach the gateway, and loses its answer. */
export function loseNextAnswer(person, address) {
  const lose = async (route) => {
    await route.fetch();
    await route.abort();
  };
  return person.page.route(address, lose, { times: 1 });
}

/** Schedules what is in the field of the room. */
export async function scheduleForTomorrow(person, button = "send-later") {
  await person.id(button).click();
  await person.id("time-tomorrow").click();
}
