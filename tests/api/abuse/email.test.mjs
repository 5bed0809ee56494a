// An email stays short however many conversations are unread, and one account cannot keep it from others.

import assert from "node:assert/strict";
import { test } from "node:test";

import { upTo } from "../../support/waiting.mjs";
import { localUrl, startTeam } from "../features/src/team.mjs";

const team = await startTeam({ mail: true });

async function withEmail(name) {
  const user = await team.signUp(name);
  await user.ok("PUT", "/me/email", { email: `${name.toLowerCase()}@example.org`, language: "en" });
  const [link] = /^http\S+$/m.exec(await team.mail.next());
  assert.equal((await fetch(localUrl(team, link), { method: "POST" })).status, 200);
  return user;
}

async function nextEmail(sender) {
  team.clock.advance(11);
  await sender.post({ id: 1 }, "time passes");
  return team.mail.next();
}

test("lists the 20 latest rooms and counts the others", async () => {
  const [sender, colleague] = [await team.signUp(), await withEmail("Carol")];
  await sender.stayConnected();
  for (const number of upTo(23))
    await sender.post(await sender.create(`room${number}`, { members: [colleague] }), "@Carol look");

  const text = await nextEmail(sender);
  const listed = [...text.matchAll(/^#room(\d+) /gm)].map((match) => Number(match[1]));
  assert.deepEqual(listed, upTo(23).slice(3).reverse());
  assert.match(text, /3 more conversations have unread messages\./);
});

test("leaves out a blocked person's messages, which push out no others", async () => {
  const [victim, friend, blocked] = [await withEmail("Vera"), await team.signUp(), await team.signUp()];
  for (const user of [friend, blocked]) await user.stayConnected();
  const groupWith = async ({ id }) => ({
    id: (await blocked.request({ t: "direct", people: [victim.id, id] })).room,
  });
  const shared = await groupWith(friend);
  const others = [];
  for (const _ of upTo(21)) others.push(await groupWith(await team.signUp()));
  await victim.ok("PUT", `/me/blocked/${blocked.id}`, { blocked: true });
  await friend.post({ id: 1 }, "@Vera in the room");
  const root = await friend.post(shared, "in the group");
  const inThread = { reply_to: root.seq };
  for (const _ of upTo(210)) await blocked.post(shared, "spam", inThread);
  await friend.post(shared, "in the thread", inThread);
  for (const room of [shared, ...others]) await blocked.post(room, "spam");

  const text = await nextEmail(friend);
  assert.deepEqual(text.match(/in the (room|group|thread)/g), [
    "in the room",
    "in the group",
    "in the thread",
  ]);
  assert.doesNotMatch(text, /spam|more conversations/);
});

test("emails a user who has too many rooms for one read, and a colleague", async () => {
  const [busy, , sender] = [await withEmail("Bea"), await withEmail("Sam"), await team.signUp()];
  await busy.stayConnected();
  for (const batch of upTo(201))
    await Promise.all(upTo(10).map((number) => busy.create(`many-${batch}-${number}`, { private: true })));
  await busy.socket.close();
  await sender.stayConnected();
  await sender.post({ id: 1 }, "@Bea @Sam look");
  for (const text of [await nextEmail(sender), await team.mail.next()]) assert.match(text, /@Bea @Sam look/);
});
