// No sequence of requests takes an admin, a token or a former admin to private content or into another account.
//
// search.mjs looks for such sequences. As a control, it must find them for an owner's session, which may read
// everything.

import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { newSecret } from "../../support/credentials.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { until } from "../../support/waiting.mjs";
import { CONTENTS, KEYWORD, LATER, ROOM } from "./markers.mjs";
import { isAccepted, newBot, newToken, signIn, signUp } from "./readers.mjs";
import { DAY_MS, Scene } from "./scene.mjs";
import { Search } from "./search.mjs";
import { advance, catchUp, queueImport, startTeam } from "./setup.mjs";

/**
 * The search starts from the one reader. With `lose`, it is in the room at first, and may keep nothing afterwards.
 * @type {Partial<import("./losses.mjs").Loss>[]}
 */
const ACTORS = [
  { name: "an admin", role: "admin", readers: ["session"] },
  // Owners can list the names of private rooms, to place a legal hold.
  { name: "an owner's token", role: "owner", readers: ["token"], hidden: [...CONTENTS, "topic"] },
  {
    name: "a demoted admin",
    role: "admin",
    readers: ["session"],
    lose: (scene) =>
      scene
        .changePerson({ role: "member" })
        .then(() => scene.request({ t: "remove", user: scene.person.id })),
  },
  {
    name: "a deactivated admin",
    role: "admin",
    readers: ["session"],
    lose: (scene) => scene.changePerson({ active: false }),
  },
  {
    name: "an admin's expired token",
    role: "admin",
    readers: ["token"],
    async prepare(scene) {
      const { team } = scene;
      scene.person = await signUp(team);
      scene.clients.token = await newToken(team, scene.person, { until_ms: team.clock.now() + DAY_MS / 24 });
    },
    async lose({ team }, search) {
      await advance(team, 120);
      // The gateway's session cache does not follow the moved clock.
      for (const { client } of search.identities.filter(({ user }) => user.until_ms))
        await until("a token to expire", async () => !(await isAccepted(client)));
    },
  },
];

/** One way for each thing that the search can do. */
const OWNER_WAYS = [
  /PATCH \/groups\/\{id\}, actor → /,
  /POST \/people\/\{id\}\/password, member → POST \/sign-in → member /,
  /password-link, member → POST \/sign-in\/password → POST \/sign-in → member /,
  /POST \/invitations\/mail.* → POST \/sign-up → .*role=owner → actor's owner/,
  /urls, room's bot → actor's URL or mailbox, delivery: later/,
  /role=bot → .*urls, newcomer → .*oauth.v2.access → newcomer /,
];

/** Adds a group that the room follows, direct messages, and one account of each kind. @param {Scene} scene */
async function addTargets(scene) {
  const { team, markers, author, room } = scene;
  const { owner, bystander } = team;
  scene.group = (await owner.ok("POST", "/groups", { name: "crew", members: [author.id] })).id;
  await owner.ok("PATCH", `/rooms/${room}/controls`, { group: scene.group });
  const direct = await author.ok("POST", "/direct-rooms", { people: [bystander.id] });
  await author.post({ id: direct.room }, scene.text("message"));
  scene.rooms = [room, direct.room];
  await scene.confirmEmail(await signIn(team, author), {});

  const source = new SlackExport();
  const members = [source.user("unclaimed"), source.bot("importedbot")];
  source.post(source.group("imported", members), members[0], `${KEYWORD} ${markers.of("imported")}`);
  await queueImport(team, source);
  scene.newBot = await newBot(team, owner);
  const accounts = {
    member: author,
    newcomer: await newToken(team, await signUp(team)),
    "imported member": await team.person("unclaimed"),
    "room's bot": team.poster,
    "new bot": scene.newBot,
    "imported bot": await team.person("importedbot"),
  };
  scene.targets = Object.entries(accounts).map(([label, { id, name }]) => ({
    label,
    id,
    name,
    isPerson: !label.endsWith("bot"),
  }));
}

/** The room's members remove the people whom the actor has added. They keep the bots. */
async function removePeople(scene, search) {
  const { members } = await scene.team.token.ok("GET", `/rooms/${scene.room}/members`);
  const people = search.identities
    .filter(({ user }) => user.role !== "bot" && user.id !== scene.person.id)
    .map(({ user }) => user.id);
  for (const { id } of members.filter(({ id }) => people.includes(id)))
    await scene.request({ t: "remove", user: id });
}

/** Adds the new bot, unless it has visibly changed hands, and posts. Returns when webhooks have the message. */
async function carryOn(scene) {
  const { team, room } = scene;
  if (await isAccepted(scene.newBot)) await scene.request({ t: "invite", user: scene.newBot.id });
  const delivered = [];
  const url = team.receivers.webhookUrl((text) => delivered.push(text));
  await team.owner.ok("POST", "/outgoing-hooks", { name: "witness", url, room, secret: newSecret() });
  await catchUp(team);
  await scene.request({ t: "send", body: scene.text("later") });
  await until("the webhook's request", () => delivered.length > 0);
}

/** @type {(t: import("node:test").TestContext, actor: (typeof ACTORS)[number]) => Promise<Search>} */
async function searchAs(t, actor) {
  const { lose, readers } = actor;
  const scene = new Scene(await startTeam(t), { isOutsider: !lose, hidden: lose ? LATER : ROOM, ...actor });
  await scene.create();
  await scene.plant();
  await addTargets(scene);

  const search = new Search(scene);
  await search.hold(scene.clients[readers[0]].token, []);
  await search.explore();
  if (lose) await search.across(() => lose(scene, search).then(() => removePeople(scene, search)));
  await carryOn(scene);
  await search.probe();
  await search.explore();
  await search.disrupt();
  await search.probe();
  return search;
}

describe("sequences of requests", { concurrency: 3 }, () => {
  for (const actor of ACTORS)
    test(`${actor.name} finds no way`, async (t) => {
      const { ways } = await searchAs(t, actor);
      assert.ok(ways.length === 0, `the shortest ways come first:\n${ways.join("\n")}`);
    });

  test("an owner's session finds ways", async (t) => {
    const { ways, scene } = await searchAs(t, { name: "control", role: "owner", readers: ["session"] });
    const missing = OWNER_WAYS.filter((pattern) => !ways.some((way) => pattern.test(way)));
    assert.deepEqual(missing, []);
    assert.ok(scene.markers.has({ channel: "GET /export", kind: "message" }));
  });
});
