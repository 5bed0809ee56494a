// An email stays short however many conversations are unread.

import assert from "node:assert/strict";
import { test } from "node:test";

import { upTo } from "../../support/waiting.mjs";
import { localUrl, startTeam } from "../features/src/team.mjs";

const team = await startTeam({ mail: true });

test("lists the 20 latest rooms and counts the others", async () => {
  const [sender, colleague] = [await team.signUp(), await team.signUp("Carol")];
  await colleague.ok("PUT", "/me/email", { email: "carol@example.org", language: "en" });
  const [link] = /^http\S+$/m.exec(await team.mail.next());
  assert.equal((await fetch(localUrl(team, link), { method: "POST" })).status, 200);
  await sender.stayConnected();
  for (const number of upTo(23))
    await sender.post(await sender.create(`room${number}`, { members: [colleague] }), "@Carol look");

  team.clock.advance(11);
  await sender.post({ id: 1 }, "time passes");
  const text = await team.mail.next();
  const listed = [...text.matchAll(/^#room(\d+) /gm)].map((match) => Number(match[1]));
  assert.deepEqual(listed, upTo(23).slice(3).reverse());
  assert.match(text, /3 more conversations have unread messages\./);
});
