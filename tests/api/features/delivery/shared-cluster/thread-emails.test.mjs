// Emails about replies in threads.

import { test } from "node:test";

import { assertStarts, expectStatus } from "../../src/checks.mjs";
import { PUBLIC_URL } from "../../src/team.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock } = team;

test("emails a link to a reply unless its thread is read or left", async (t) => {
  const scene = await Scene.on(t, team);
  const { room } = scene;
  const reader = await scene.memberWithEmail("reader");
  const leaver = await scene.memberWithEmail("leaver");
  const ann = await scene.memberWithEmail("ann");
  const root = await scene.post("a plan");
  const reply = async (text) => (await owner.post(room, text, { reply_to: root })).seq;
  const first = await reply(`@${reader.name} @${leaver.name} hello`);
  const thread = `POST /rooms/${room.id}/messages/${root}`;
  await expectStatus(reader, 204, `${thread}/read`, { seq: first });
  await expectStatus(leaver, 204, `${thread}/follow`, { on: false });

  // An email to those two would be due before the one to Ann.
  clock.advance(3);
  const seq = await reply(`@${ann.name}, please approve`);
  await ann.request({ t: "read", room: room.id, seq });
  clock.advance(10);
  const [email] = await scene.expectEmails(ann);
  const link = `${PUBLIC_URL}/#/rooms/${room.id}/${seq}`;
  assertStarts(email.body, `#${room.name} (1)\n  Olga: @${ann.name}, please approve\n    ${link}\n`);
});
