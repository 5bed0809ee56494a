// The audit log: who changed accounts, rights and integrations, when and from where.
// Each test compares a whole log, so it needs an empty cluster.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret, PASSWORD } from "../../../support/credentials.mjs";
import { column, expectStatus } from "../src/checks.mjs";
import { changeAccount, createBot, createToken, expectAdminOnly } from "../src/steps.mjs";
import { GENERAL, startTeam } from "../src/team.mjs";
import { createHook } from "./src/steps.mjs";

/** The entries of a page, the oldest first, each as its author, action, user, room and role. */
const summary = (page) =>
  page.entries
    .toReversed()
    .map(({ author, action, user, room_name, role }) =>
      [author.name, action, user?.name, room_name, role].filter((part) => part !== undefined).join(" | "),
    );

const entries = async (admin, query) => summary(await admin.ok("GET", `/audit?${query}`));

test("records changes over HTTP and the socket with time and address", async (t) => {
  const team = await startTeam({ t });
  const { clock } = team;
  const ada = await team.signUp("Ada", { role: "admin" });
  const mia = await team.signUp("Mia");
  assert.equal(await team.visitor().signIn("Mia", PASSWORD), "signed_in");
  await createToken(team, mia, "read");
  await expectStatus(mia, 204, "POST /me/password", { current: PASSWORD, password: "another horse" });
  const { seq } = await mia.post(GENERAL, "spam");
  // A rejected request changes nothing, so it has no entry.
  await expectStatus(mia, 403, `PATCH /people/${mia.id}`, { role: "admin" });

  const lab = await ada.create("lab");
  await ada.request({ t: "take_away", room: GENERAL.id, seq });
  await ada.request({ t: "invite", room: lab.id, user: mia.id });
  await ada.request({ t: "remove", room: lab.id, user: mia.id });
  await ada.request({ t: "archive", room: lab.id, archived: true });
  await ada.request({ t: "archive", room: lab.id, archived: false });

  const hook = await createHook(team, ada, lab, { name: "CI" });
  await expectStatus(ada, 204, `DELETE /hooks/${hook.id}`);
  const invitation = await expectStatus(ada, 201, "POST /invitations", {
    secret: newSecret(),
    uses: 1,
    role: "guest",
  });
  await expectStatus(ada, 204, `DELETE /invitations/${invitation.id}`);
  await expectStatus(team.owner, 204, `POST /people/${mia.id}/password`, { password: PASSWORD });
  await createBot(team, "Deploy");
  await changeAccount(team, mia, { active: false });
  await changeAccount(team, mia, { active: true });

  await team.cluster.restart();
  clock.advance(24 * 60);
  const beforeMs = clock.now();
  await expectStatus(team.owner, 204, "PATCH /settings", { sign_up: "closed" });

  const log = await ada.ok("GET", "/audit");
  const expected = [
    "Olga | signed_up",
    "Ada | signed_up",
    "Olga | role_changed | Ada | admin",
    "Mia | signed_up",
    "Mia | signed_in",
    "Mia | token_created",
    "Mia | password_changed",
    "Ada | message_removed | Mia | general",
    "Ada | member_removed | Mia | lab",
    "Ada | room_archived | lab",
    "Ada | room_restored | lab",
    "Ada | hook_created | CI | lab",
    "Ada | hook_deleted | CI",
    "Ada | invitation_created | guest",
    "Ada | invitation_revoked",
    "Olga | password_reset | Mia",
    "Olga | bot_created | Deploy",
    "Olga | deactivated | Mia",
    "Olga | reactivated | Mia",
    "Olga | settings_changed",
  ];
  assert.deepEqual(summary(log), expected);
  assert.deepEqual(
    column(log.entries, "address"),
    expected.map(() => "127.0.0.1"),
  );
  const { ts } = log.entries[0];
  assert.ok(beforeMs <= ts && ts <= clock.now(), `${ts - beforeMs} ms after the request began`);
});

test("filters, pages and exports the log for admins only", async (t) => {
  const team = await startTeam({ t });
  const { owner } = team;
  const ada = await team.signUp("Ada", { role: "admin" });
  const formula = await team.signUp("=1+1");
  const board = await owner.create("board", { private: true });
  await owner.request({ t: "archive", room: board.id, archived: true });

  const signUps = ["Olga | signed_up", "Ada | signed_up", "=1+1 | signed_up"];
  assert.deepEqual(await entries(ada, "action=signed_up"), signUps);
  assert.deepEqual(await entries(ada, `person=${ada.id}`), [signUps[1], "Olga | role_changed | Ada | admin"]);
  const page = await ada.ok("GET", "/audit?action=signed_up&limit=2");
  assert.deepEqual(summary(page), signUps.slice(1));
  assert.equal(typeof page.next, "string");
  assert.deepEqual(await entries(ada, `action=signed_up&before=${page.next}`), signUps.slice(0, 1));

  // Only its members learn the name of a private room.
  assert.deepEqual(await entries(owner, "action=room_archived"), ["Olga | room_archived | board"]);
  assert.deepEqual(await entries(ada, "action=room_archived"), ["Olga | room_archived | "]);

  const file = await ada.ok("GET", `/audit.csv?action=signed_up&person=${formula.id}`);
  const [head, line, ...rest] = file.split("\r\n");
  assert.equal(
    head,
    "\ufefftime,author,author_id,action,user,user_id,room,role,address,method,provider,reason,detail",
  );
  assert.deepEqual(rest, [""]);
  const [time, ...cells] = line.split(",");
  assert.match(time, /T.*Z"$/);
  assert.equal(cells.join(), `"'=1+1","3","signed_up","","","","","127.0.0.1","","","",""`);

  await expectAdminOnly(team, GENERAL, ["GET /audit"], ["GET /audit.csv"]);
  await changeAccount(team, ada, { role: "member" });
  await expectStatus(ada, 403, "GET /audit");
});
