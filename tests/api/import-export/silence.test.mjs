// History is not news: it is read, and neither people nor programs hear of it.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { SlackExport, START, ts } from "../../support/exports/slack.mjs";
import { importAndCheck, pick } from "../../support/exports/steps.mjs";
import { FileServer } from "../../support/servers/file-server.mjs";
import { Program } from "../../support/servers/program.mjs";
import { PushService } from "../../support/servers/push-service.mjs";
import { Team } from "../../support/team.mjs";

const SECRET = "a secret of the team";
const [push, program] = [await PushService.start(), await Program.start(SECRET)];
after(() => {
  for (const server of [push, program]) server.stop();
});
const team = await Team.start({
  mail: true,
  env: {
    CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS: "127.0.0.1/32",
    CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0",
    CHATTERBOX_GATEWAY_MAIL_HOURS: "0",
  },
});
const { owner, mail } = team;

/** The stamp of a moment ago, so that a message cannot be ignored for its age. @param {number} number */
const justNow = (number) => ts(Math.floor(Date.now() / 1_000) - START - 1, number);

test("sends no push, mail or webhook, and fetches no preview", async (t) => {
  const site = await FileServer.start(t);
  const eve = await team.signUp("Eve");
  await eve.ok("PUT", "/me/email", { email: "eve@example.org", language: "en" });
  await fetch(/^http\S+$/m.exec(await mail.next())[0], { method: "POST" });
  await eve.ok("PUT", "/me/push", push.subscription("eve"));
  const general = await owner.room("general");
  await owner.ok("POST", "/outgoing-hooks", {
    name: "CI",
    url: program.url,
    secret: SECRET,
    room: general.id,
  });
  await owner.ok("PUT", "/link-previews", { enabled: true });

  const slack = new SlackExport("news");
  const [sam, listed] = [slack.user("Sam"), slack.user("Eve", { email: "eve@example.org" })];
  const room = slack.channel("general", [sam, listed]);
  const page = (name) => site.serve(name, `<title>${name}</title>`, "text/html");
  const root = slack.post(room, listed, `history <${page("history")}>`, { ts: justNow(1) });
  slack.reply(room, root, sam, `history for <@${listed.id}>`, { ts: justNow(2) });
  const edited = slack.post(room, sam, "history for <!channel>", { ts: justNow(3) });
  slack.post(slack.dm([sam, listed]), sam, "direct history", { ts: justNow(4) });
  await importAndCheck(team, slack);
  slack.edit(edited, `history for <@${listed.id}> <${page("edited")}>`, 1);
  await importAndCheck(team, slack);

  // Each job works in the order of the log, so what it had made of the history would arrive first.
  await owner.post(general, `news for @Eve ${page("news")}`);
  assert.match((await program.next()).text, /^news/);
  const { payload } = await push.next();
  assert.deepEqual([payload.count, /news/.test(payload.body)], [1, true]);
  const letter = await mail.next();
  assert.match(letter, /news/);
  assert.doesNotMatch(letter, /history/);
  await expect.poll(() => site.requests).toContain("/news");
  assert.deepEqual(
    [site.requests.filter((one) => /history|edited/.test(one)), push.received, program.count],
    [[], [], 0],
  );
});

test("counts as read for everyone, and leaves unread what was unread", async () => {
  const slack = new SlackExport("unread");
  const [una, uwe] = [slack.user("Una"), slack.user("Uwe")];
  const [room, direct] = [slack.channel("unread", [una, uwe]), slack.dm([una, uwe])];
  const addHistory = () => {
    slack.reply(room, slack.post(room, una, "A question"), uwe, `An answer for <@${una.id}>`);
    slack.post(room, uwe, `<!channel> and <@${una.id}>`);
    slack.post(direct, uwe, "Hello");
  };
  addHistory();
  await importAndCheck(team, slack);
  const reader = await team.claim("Una");
  const unread = async () => {
    const { rooms } = await reader.ok("GET", "/unread");
    const { hits } = await reader.ok("GET", "/mentions");
    const { threads } = await reader.ok("GET", "/threads");
    const sum = (field) => rooms.reduce((total, one) => total + (one[field] ?? 0), 0);
    return {
      messages: sum("unread"),
      mentions: [sum("mentions"), hits.filter((hit) => hit.unread).length],
      threads:
        threads.filter((thread) => thread.state?.unread > 0).length +
        rooms.flatMap((one) => one.threads ?? []).length,
    };
  };
  assert.deepEqual(await unread(), { messages: 0, mentions: [0, 0], threads: 0 });

  await owner.post(await owner.room("unread"), "News for @Una");
  addHistory();
  await importAndCheck(team, slack);
  assert.deepEqual(await unread(), { messages: 1, mentions: [1, 1], threads: 0 });
  assert.deepEqual(pick((await reader.visibleMessages("unread")).at(-1), "imported"), { imported: true });
});
