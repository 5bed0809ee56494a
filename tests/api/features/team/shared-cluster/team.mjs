// The team that all tests in this folder use. The tests run one after another, so they may restart it.

import { startTeam } from "../../src/team.mjs";

export const team = await startTeam({ mail: true });

/**
 * A new admin, and a room that has only this admin and `members`.
 * @type {(...members: {id: number}[]) => Promise<{admin: import("../../../../support/client.mjs").Client, room: {id: number, name: string}}>}
 */
export async function adminWithRoom(...members) {
  const admin = await team.signUp(team.newName("Admin"), { role: "admin" });
  return { admin, room: await admin.create(team.newName("room"), { members }) };
}

/** Undoes a test's changes to groups and to `/team` when it ends. @param {import("node:test").TestContext} t */
export async function restoreTeamAfter(t) {
  const { owner } = team;
  const { default_rooms = [], call_url = "" } = await owner.ok("GET", "/team");
  t.after(async () => {
    await owner.ok("PATCH", "/team", { default_rooms, call_url });
    for (const { id } of (await owner.ok("GET", "/groups")).groups) await owner.ok("DELETE", `/groups/${id}`);
  });
}
