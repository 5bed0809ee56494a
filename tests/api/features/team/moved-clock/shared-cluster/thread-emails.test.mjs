// Emails about replies in threads.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expectStatus } from "../../steps.mjs";
import { clock, team } from "./team.mjs";

test("mails a link to a reply unless its thread is read or left", async () => {
  const member = (name) => team.signUp(name, { email: `${name}@example.org` });
  const [reader, leaver, ann] = [await member("reader"), await member("leaver"), await member("ann")];
  const author = await team.signUp();
  const room = await author.create(team.newName("room"), { members: [reader, leaver, ann] });
  const root = (await author.post(room, "a plan")).seq;
  const first = await author.post(room, "@reader @leaver hello", { reply_to: root });
  const thread = `POST /rooms/${room.id}/messages/${root}`;
  await expectStatus(reader, 204, `${thread}/read`, { seq: first.seq });
  await expectStatus(leaver, 204, `${thread}/follow`, { on: false });
  // An email to those two would be due before the one to Ann.
  clock.advance(3);
  const { seq } = await author.post(room, "@ann, please approve", { reply_to: root });
  await ann.request({ t: "read", room: room.id, seq });
  clock.advance(10);

  const mail = await team.mail.next();
  assert.match(mail, /^To: ann@example\.org$/m);
  const link = `${team.cluster.url}/#/rooms/${room.id}/${seq}`;
  const expected = `#${room.name} (1)\n  ${author.name}: @ann, please approve\n    ${link}\n`;
  assert.ok(mail.startsWith(expected, mail.indexOf("\n\n") + 2), mail);
});
