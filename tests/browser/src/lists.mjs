// Steps for the tests of the lists Mentions, Threads and Later.

import { api } from "./http.mjs";
import { PASSWORD, Person } from "./page.mjs";
import { request } from "./requests.mjs";

/** Posts over HTTP, and returns the `seq`. */
export async function post(person, room, body, fields = {}) {
  return (await api(person, "POST", `/rooms/${room}/messages`, { body, ...fields })).seq;
}

export async function idOf(person) {
  return (await api(person, "GET", "/me")).user.id;
}

/** Creates a private room with these members, and returns its id. */
export async function roomWith(owner, name, ...members) {
  await request(owner, [{ t: "create", name, private: true }]);
  for (const member of members) await request(owner, [{ t: "invite", room: name, user: await idOf(member) }]);
  return (await api(owner, "GET", "/rooms")).rooms.find((room) => room.name === name).id;
}

/** Another device of a user, which shows the list. */
export async function deviceAt(browser, cluster, { name }, list) {
  const device = await Person.signIn(browser, cluster, name, PASSWORD);
  await device.id(`list-${list}`).click();
  return device;
}
